/*
 * document.c - see document.h.
 */
#include "teams/document.h"

#include "api/api.h"
#include "api/names.h"
#include "codec/doc.h"
#include "codec/yaml.h"
#include "teams/draft.h"

static const char *const FIELDS[] = {
    "name",     "parent",         "guarantee",  "unlent",      "limit",     "weight",
    "priority", "maxRuntime",     "minRuntime", "reclaimable", "closed",    "namespaces",
    "pools",    "maxRunningJobs", "userLimit",  "allocation",  "whenSpent",
};

static void check_field(struct mst_team_drafts *drafts, struct mst_team_draft *draft,
                        const struct mst_value *key)
{
    enum { TYPOS_MAX = 2 };
    const struct mst_str name = mst_value_str(key);
    const char *similar = NULL;
    size_t fewest = TYPOS_MAX;
    for (size_t i = 0; i < MST_COUNT(FIELDS); i++) {
        if (mst_str_is(name, FIELDS[i]))
            return;
        const size_t typos = mst_edit_distance(name, mst_str_of(FIELDS[i]), TYPOS_MAX);
        similar = typos <= fewest ? FIELDS[i] : similar;
        fewest = MST_MIN(fewest, typos);
    }
    if (similar)
        mst_team_fault(drafts, draft, key, "unknown field %s; did you mean \"%s\"?",
                       mst_team_quote(drafts, name), similar);
    else
        mst_team_fault(
            drafts, draft, key,
            "unknown field %s; a queue has name, parent, guarantee, unlent, limit, userLimit, "
            "weight, priority, minRuntime, maxRuntime, maxRunningJobs, reclaimable, "
            "closed, allocation, whenSpent, namespaces and pools",
            mst_team_quote(drafts, name));
}

static void read_namespaces(struct mst_team_input in)
{
    if (!in.value || !mst_team_expect(in, in.value->type == MST_ARRAY, "a list such as [a, b]"))
        return;
    in.draft->lists_namespaces = true;
    in.draft->namespaces.v = MST_NEW_N(&in.drafts->arena, mst_sym, in.value->n);
    MST_EACH_ELEMENT (name, in.value) {
        const struct mst_team_input one = { in.drafts, in.draft, in.field, name };
        if (mst_team_expect(one, name->type == MST_STRING, "a string"))
            mst_team_add_namespace(one, mst_value_str(name));
    }
}

static void read_queue(struct mst_team_drafts *drafts, const struct mst_value *queue)
{
    if (queue->type != MST_OBJECT) {
        mst_diag_add(drafts->diags, MST_DIAG_ERROR, queue,
                     "expected a queue such as {name: vision}, got %s", mst_value_type_name(queue));
        return;
    }
    const struct mst_str name = mst_value_text(queue, "name");
    struct mst_team_draft *draft = mst_team_draft_add(drafts, name.n ? name : MST_STR(""), queue);
    const struct mst_team_input given = mst_team_input_at(drafts, draft, "name");
    if (!given.value)
        mst_team_fault(drafts, draft, queue, "name: required");
    else
        (void)mst_team_expect(given, name.n && mst_name_ok(MST_NAME_LABEL_VALUE, name),
                              "a string of at most 63 letters, digits, '-', '_' and '.'");
    MST_EACH_MEMBER (key, queue)
        check_field(drafts, draft, key);
    bool reclaimable = true;
    (void)mst_team_read_parent(mst_team_input_at(drafts, draft, "parent"));
    mst_team_read_amounts(mst_team_input_at(drafts, draft, "guarantee"), MST_GUARANTEE);
    mst_team_read_amounts(mst_team_input_at(drafts, draft, "unlent"), MST_UNLENT);
    mst_team_read_amounts(mst_team_input_at(drafts, draft, "limit"), MST_LIMIT);
    mst_team_read_amounts(mst_team_input_at(drafts, draft, "userLimit"), MST_USER_LIMIT);
    (void)mst_team_read_weight(mst_team_input_at(drafts, draft, "weight"), &draft->weight);
    (void)mst_team_read_priority(mst_team_input_at(drafts, draft, "priority"));
    (void)mst_team_read_min_runtime(mst_team_input_at(drafts, draft, "minRuntime"));
    mst_team_read_max_runtime(mst_team_input_at(drafts, draft, "maxRuntime"));
    mst_team_read_max_running_jobs(mst_team_input_at(drafts, draft, "maxRunningJobs"));
    mst_team_read_allocation(mst_team_input_at(drafts, draft, "allocation"),
                             mst_team_input_at(drafts, draft, "whenSpent"));
    (void)mst_team_read_bool(mst_team_input_at(drafts, draft, "reclaimable"), &reclaimable);
    (void)mst_team_read_bool(mst_team_input_at(drafts, draft, "closed"), &draft->closed);
    read_namespaces(mst_team_input_at(drafts, draft, "namespaces"));
    mst_team_read_pools(mst_team_input_at(drafts, draft, "pools"), true);
    draft->protected_ = !reclaimable;
}

/* The one document of the text, or NULL. A repeated key is an error here. */
static const struct mst_value *parse(struct mst_team_drafts *drafts, struct mst_str text)
{
    struct mst_yaml_reader yaml;
    const struct mst_value *root = NULL, *second = NULL;
    MST_AUTO(mst_diags) found = { 0 };
    mst_yaml_init(&yaml, text);
    const mst_rc rc = mst_yaml_next(&yaml, &drafts->arena, &found, &root);
    for (uint32_t i = 0; i < found.list.n; i++) {
        const struct mst_diag *d = &found.list.v[i];
        const char *remark = d->level == MST_DIAG_WARNING
                                 ? memmem(d->text.p, d->text.n, ", the last", strlen(", the last"))
                                 : NULL;
        mst_diag_add_at(drafts->diags, MST_DIAG_ERROR, d->line, d->col, "%.*s",
                        (int)(remark ? (size_t)(remark - d->text.p) : d->text.n), d->text.p);
    }
    if (rc == MST_ENOTFOUND)
        mst_diag_add_at(drafts->diags, MST_DIAG_ERROR, 1, 1,
                        "the document is empty; write [] for no queues");
    if (rc)
        return NULL;
    const mst_rc more = mst_yaml_next(&yaml, &drafts->arena, &found, &second);
    if (more != MST_ENOTFOUND)
        mst_diag_add(drafts->diags, MST_DIAG_ERROR, more ? root : second,
                     "expected one list of queues, got several documents");
    return root;
}

static void read_list(struct mst_team_drafts *drafts, const struct mst_value *root)
{
    if (root->type != MST_ARRAY)
        mst_diag_add(drafts->diags, MST_DIAG_ERROR, root,
                     "expected a list of queues, each as \"- name: vision\", got %s",
                     mst_value_type_name(root));
    else if (root->n > MST_TEAMS_MAX)
        mst_diag_add(drafts->diags, MST_DIAG_ERROR, root, "%u queues; at most %d are supported",
                     root->n, MST_TEAMS_MAX);
    else
        MST_EACH_ELEMENT (queue, root)
            read_queue(drafts, queue);
}

void mst_team_list_check(struct mst_syms *syms, const struct mst_value *list,
                         struct mst_diags *diags)
{
    MST_AUTO(mst_team_drafts) drafts = { .syms = syms, .diags = diags };
    read_list(&drafts, list);
    mst_team_tree_free(mst_team_tree_build(&drafts));
}

static struct mst_team_tree *read_document(struct mst_team_drafts *drafts, struct mst_str text)
{
    struct mst_diags *diags = drafts->diags;
    if (text.n > MST_TEAM_DOCUMENT_MAX) {
        mst_diag_add_at(diags, MST_DIAG_ERROR, 1, 1, "%zu bytes; a ConfigMap holds at most %d",
                        text.n, MST_TEAM_DOCUMENT_MAX);
        return NULL;
    }
    const uint32_t errors = diags->error_count;
    const struct mst_value *root = parse(drafts, text);
    if (!root)
        return NULL;
    read_list(drafts, root);
    struct mst_team_tree *tree = mst_team_tree_build(drafts);
    if (diags->error_count == errors)
        return tree;
    mst_team_tree_free(tree);
    return NULL;
}

struct mst_team_tree *mst_team_document_read(struct mst_syms *syms, struct mst_str text,
                                             struct mst_diags *diags)
{
    MST_AUTO(mst_team_drafts) drafts = { .syms = syms, .diags = diags };
    return read_document(&drafts, text);
}

struct mst_team_tree *mst_team_document_read_leniently(struct mst_syms *syms, struct mst_str text,
                                                       struct mst_diags *diags)
{
    MST_AUTO(mst_team_drafts) drafts = { .syms = syms, .diags = diags, .keeps_near_misses = true };
    return read_document(&drafts, text);
}
