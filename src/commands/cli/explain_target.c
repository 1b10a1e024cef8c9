/*
 * explain_target.c - see explain_target.h.
 */
#include "cli/explain_target.h"

#include "adapters/adapters.h"

int mst_explain_target_invalid(const struct mst_args *args)
{
    return mst_usage_error(
        args->command,
        "invalid argument \"%s\"; allowed: pod/NAME, podgroup/NAME, pod/NAMESPACE/NAME,"
        " podgroup/NAMESPACE/NAME, cpg/NAME, cpg/NAMESPACE/NAME, or a workload: job/NAME,"
        " deployment/NAME, jobset/NAME, ...",
        args->words.v[0]);
}

bool mst_explain_target_parse(const char *text, struct mst_explain_target *out)
{
    static const struct {
        const char *prefix;
        mst_entity_kind kind;
    } kinds[] = { { "pod/", MST_ENTITY_POD },
                  { "pods/", MST_ENTITY_POD },
                  { "po/", MST_ENTITY_POD },
                  { "podgroup/", MST_ENTITY_GROUP },
                  { "podgroups/", MST_ENTITY_GROUP },
                  { "pg/", MST_ENTITY_GROUP },
                  { "compositepodgroup/", MST_ENTITY_COMPOSITE },
                  { "compositepodgroups/", MST_ENTITY_COMPOSITE },
                  { "cpg/", MST_ENTITY_COMPOSITE } };
    const struct mst_str word = mst_str_of(text);
    out->bare = !strchr(text, '/');
    if (out->bare) {
        out->name = word;
        return word.n > 0;
    }
    const size_t skip = strcspn(word.p, "/") + 1;
    out->workload = mst_workload_kind_named((struct mst_str){ word.p, skip - 1 });
    out->adapter = mst_adapter_of_resource((struct mst_str){ word.p, skip - 1 });
    if (out->adapter < MST_ADAPTER_COUNT)
        out->kind = MST_ENTITY_GROUP;
    bool known = out->workload || out->adapter < MST_ADAPTER_COUNT;
    for (size_t i = 0; i < MST_COUNT(kinds) && !known; i++) {
        known = mst_str_has_prefix(word, kinds[i].prefix);
        out->kind = kinds[i].kind;
    }
    if (!known && skip > 1 && skip <= sizeof(out->other_name)) {
        memcpy(out->other_name, word.p, skip - 1);
        out->other = (struct mst_workload_kind){ .name = out->other_name, .api_version = "" };
        out->workload = &out->other;
        known = true;
    }
    if (known && skip <= word.n) {
        struct mst_str rest = { word.p + skip, word.n - skip };
        const char *slash = rest.n ? memchr(rest.p, '/', rest.n) : NULL;
        out->name = rest;
        out->qualified = slash != NULL;
        if (slash) {
            out->ns = (struct mst_str){ rest.p, (size_t)(slash - rest.p) };
            out->name = (struct mst_str){ slash + 1, rest.n - out->ns.n - 1 };
        }
        if (out->ns.n && out->name.n && !memchr(out->name.p, '/', out->name.n))
            return true;
    }
    return false;
}

static bool is_manifest_name(const char *word)
{
    const char *dot = strrchr(word, '.');
    return dot && mst_is_alternative("yaml|yml|json", dot + 1);
}

bool mst_explain_target_read(const struct mst_args *args, struct mst_str context_ns,
                             struct mst_explain_target *out)
{
    const char *ns = mst_args_text(args, "namespace", NULL);
    out->ns = ns ? mst_str_of(ns) : context_ns.n ? context_ns : MST_STR("default");
    out->any = args->words.n == 0;
    if (out->any)
        return true;
    const char *word = args->words.v[0];
    const bool valid = mst_explain_target_parse(word, out);
    if ((!valid || out->bare || out->other.name) && is_manifest_name(word)) {
        mst_usage_error(args->command, "unexpected argument \"%s\"; files are given with -f %s",
                        word, word);
        return false;
    }
    if (!valid)
        mst_explain_target_invalid(args);
    return valid;
}
