/* The marks of launchers that retry by themselves, also after redaction. */
#include "api/launchers.h"

#include "api/redact.h"
#include "codec/yaml.h"
#include "tap.h"

static const struct {
    const char *metadata;
    bool retries;
} cases[] = {
    { "{ownerReferences: [{kind: Job, name: snakejob-0f3c}]}", true },
    { "{labels: {prefect.io/flow-run-id: 7a1b}}", true },
    { "{annotations: {metaflow/user: ada}}", true },
    { "{annotations: {metaflow/user: argo-workflows}}", true },
    { "{labels: {nextflow.io/app: nextflow}}", true },
    { "{labels: {app: a, dagster/run-id: 9c2d}}", true },
    { "{labels: {wandb.ai/monitor: 'true'}}", true },
    { "{name: bare}", false },
    { "{ownerReferences: [{kind: Job, name: train}], labels: {job-name: train}}", false },
    { "{ownerReferences: [{kind: Job, name: my-snakejob-1}]}", false },
    { "{labels: {app: snakemake}}", false }, /* a Job that runs Snakemake itself */
    { "{labels: {hub.jupyter.org/username: ada, skypilot-user: ada}}", false },
};

static const struct mst_value *parse(struct mst_api *api, struct mst_str text)
{
    struct mst_yaml_reader reader;
    const struct mst_value *value = NULL;
    mst_yaml_init(&reader, mst_arena_str(api->arena, text));
    const mst_rc rc = mst_yaml_next(&reader, api->arena, api->diags, &value);
    mst_assert(rc == MST_OK);
    return value;
}

static const struct mst_value *redacted(struct mst_api *api, const struct mst_value *pod)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_doc *doc = mst_doc_of(api->arena, pod);
    mst_redact(doc, MST_STR("v1"), MST_STR("Pod"));
    mst_doc_at(api->arena, doc, "apiVersion", MST_STRING)->text = MST_STR("v1");
    mst_doc_at(api->arena, doc, "kind", MST_STRING)->text = MST_STR("Pod");
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &text });
    return parse(api, mst_buf_span(&text));
}

static bool keep_meta(void *ctx, struct mst_object *object)
{
    *(struct mst_meta *)ctx = object->u.meta;
    return true;
}

static bool retries(struct mst_api *api, const struct mst_value *pod)
{
    struct mst_meta meta = { 0 };
    const uint32_t count = mst_api_decode(api, pod, keep_meta, &meta);
    mst_assert(count == 1);
    return mst_launcher_retries(api->syms, &meta);
}

static void test_launchers_that_retry(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = mst_syms_new(), .arena = &arena, .diags = &diags };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].metadata);
        const struct mst_value *pod =
            parse(&api, mst_arena_printf(&arena, "{apiVersion: v1, kind: Pod, metadata: %s}",
                                         cases[i].metadata));
        t_bool(t, retries(&api, pod), cases[i].retries);
        t_bool(t, retries(&api, redacted(&api, pod)), cases[i].retries);
    }
    mst_syms_free(api.syms);
}

MST_TEST_MAIN(T(test_launchers_that_retry))
