/*
 * offers.c - what the nodes offer in place of an extended resource that a pod cannot get: a variant
 * of it, devices that are not advertised, or only some of the pod's resources on each node.
 */
#include "packing/accelerators.h"
#include "remedy/remedy_internal.h"

enum { ASSUMED_DEVICES_MAX = 8 }; /* on a node that advertises none, unless one pod needs more */

static bool names_gpu(const char *name)
{
    return strstr(name, "gpu") || strstr(name, "/mig-");
}

static bool is_accelerator(const struct mst_advisor *a, mst_sym resource)
{
    return mst_accelerator_counts(a->syms, (mst_sym_list){ 0 },
                                  (struct mst_accelerator){ .name = resource });
}

/* Healthy or not. */
static bool has(const struct mst_advisor *a, uint32_t r, uint32_t row)
{
    return a->nodes->allocatable[r][row] > 0 || mst_advisor_capacity(a, r, row);
}

static mst_row_list nodes_with(struct mst_advisor *a, uint32_t r)
{
    mst_row_list rows = mst_advisor_rows(a, a->node_count);
    for (uint32_t row = 0; row < a->node_count; row++)
        if (has(a, r, row))
            rows.v[rows.n++] = row;
    return rows;
}

/* The offer lowers the count to what is needed. */
static struct mst_edit advertise(const struct mst_advisor *a, const struct mst_amount *want,
                                 mst_row_list rows)
{
    int64_t sum = 0, largest = 0;
    for (uint32_t i = 0; i < a->pods.n; i++) {
        const int64_t own = mst_advisor_request(a, a->pods.v[i], want->resource);
        sum += MST_MIN(own, (int64_t)ASSUMED_DEVICES_MAX);
        largest = MST_MAX(largest, MST_MIN(own, (int64_t)INT32_MAX));
    }
    sum = MST_MIN(sum, (int64_t)ASSUMED_DEVICES_MAX);
    return (struct mst_edit){ MST_FIX_ADVERTISE, .key = want->name, .nodes = rows,
                              .count = (uint32_t)MST_MAX(sum, largest) };
}

/* ---- a resource that no node has ---- */

/* A GPU resource of the same vendor; first one whose name extends the requested one. */
static uint32_t find_variant(struct mst_advisor *a, const struct mst_usage *u, mst_sym wanted)
{
    const char *name = mst_advisor_text(a, wanted), *best_name = "";
    uint32_t best = MST_RES_NONE;
    bool best_extends = false;
    for (uint32_t r = MST_RES_FIXED; names_gpu(name) && r < a->nodes->resource_count; r++) {
        const char *other = mst_advisor_text(a, a->nodes->resource_name[r]);
        const bool extends = strncmp(other, name, strlen(name)) == 0;
        /* Names such as gpumem and gpu-core count parts of a device, not devices. */
        if (!names_gpu(other) || strstr(other, "mem") || strstr(other, "core") ||
            strncmp(other, name, strcspn(name, "/") + 1) != 0 || mst_usage_amount(u, r) ||
            !nodes_with(a, r).n)
            continue;
        if (best != MST_RES_NONE &&
            (extends != best_extends ? best_extends : strcmp(other, best_name) < 0))
            continue;
        best = r;
        best_name = other;
        best_extends = extends;
    }
    return best;
}

static const char *vendor_in(const char *text)
{
    static const char *const vendors[] = { "nvidia", "amd.com", "intel.com" };
    for (size_t i = 0; i < MST_COUNT(vendors); i++)
        if (strstr(text, vendors[i]))
            return vendors[i];
    return strstr(text, "pci-10de") ? vendors[0] : NULL;
}

static bool hints_at(const struct mst_advisor *a, mst_sym text, const char *resource)
{
    const char *hint = mst_advisor_text(a, text);
    if (vendor_in(hint) && vendor_in(resource) && vendor_in(hint) != vendor_in(resource))
        return false;
    return strstr(hint, resource) ||
           (names_gpu(resource) &&
            (strstr(hint, "gpu") || strstr(hint, "accelerator") || strstr(hint, "pci-10de")));
}

/* What suggests that the node has such devices, or NULL. */
static const char *evidence(struct mst_advisor *a, const struct mst_amount *want, uint32_t row)
{
    const char *name = mst_advisor_text(a, want->name);
    for (uint32_t r = MST_RES_FIXED; is_accelerator(a, want->name) && r < a->nodes->resource_count;
         r++)
        if (a->nodes->resource_extended[r] && has(a, r, row) &&
            is_accelerator(a, a->nodes->resource_name[r]))
            return NULL; /* its device plugin works */
    const struct mst_object *node =
        mst_advisor_find(a, MST_KIND_NODE, MST_SYM_NONE, mst_sym_str(a->syms, a->nodes->name[row]))
            .object;
    for (uint32_t i = 0; node && i < node->u.node.capacity.n; i++)
        if (node->u.node.capacity.v[i].name == want->name)
            return "a capacity of 0";
    MST_EACH_ITEM (t, a->nodes->taint_sets.v[a->nodes->taint_set[row]])
        if (hints_at(a, t->key, name) || hints_at(a, t->value, name))
            return MST_PHRASE(a, "the taint %s", mst_advisor_text(a, t->key));
    MST_EACH_ITEM (label, a->nodes->label_sets.v[a->nodes->label_set[row]]) {
        const char *value = mst_advisor_text(a, label->value);
        if (hints_at(a, label->key, name) && strcmp(value, "false") != 0 &&
            strcmp(value, "none") != 0 && strcmp(value, "0") != 0)
            return MST_PHRASE(a, "the label %s", mst_advisor_text(a, label->key));
    }
    return NULL;
}

struct mst_choices mst_remedy_absent(struct mst_advisor *a, const struct mst_usage *u,
                                     const struct mst_amount *want)
{
    struct mst_choices out = { .cause = MST_ADVICE(a, "no node has the resource %s",
                                                   mst_advisor_text(a, want->name)) };
    const bool extended = a->nodes->resource_extended[want->resource];
    const uint32_t variant = extended ? find_variant(a, u, want->name) : (uint32_t)MST_RES_NONE;
    if (variant != MST_RES_NONE) {
        out.v[out.n++] = (struct mst_edit){ MST_FIX_RESOURCE_NAME, .key = want->name,
                                            .new_key = a->nodes->resource_name[variant],
                                            .amount = want->amount };
        out.cause = MST_ADVICE(a, "%s (there is %s on %s)", out.cause.p,
                               mst_advisor_text(a, a->nodes->resource_name[variant]),
                               mst_advisor_node_names(a, nodes_with(a, variant)));
    }
    mst_row_list silent = mst_advisor_rows(a, a->node_count);
    for (uint32_t row = 0; extended && row < a->node_count; row++)
        if (evidence(a, want, row))
            silent.v[silent.n++] = row;
    if (silent.n) {
        out.v[out.n++] = advertise(a, want, silent);
        out.cause =
            MST_ADVICE(a, "%s; %s seem%s to have the devices (%s) but advertise%s none",
                       out.cause.p, mst_advisor_node_names(a, silent), silent.n == 1 ? "s" : "",
                       evidence(a, want, silent.v[0]), silent.n == 1 ? "s" : "");
    }
    if (!out.n || (out.n == 1 && !is_accelerator(a, want->name)))
        out.v[out.n++] = (struct mst_edit){ MST_FIX_REQUEST, .key = want->name };
    return out;
}

/* ---- two resources that no node has together ---- */

static bool are_apart(const struct mst_advisor *a, uint32_t x, uint32_t y)
{
    for (uint32_t row = 0; row < a->node_count; row++)
        if (has(a, x, row) && has(a, y, row))
            return false;
    return true;
}

/* The nodes of `kept` get the other resource, or the pod does without it. */
static struct mst_choices join(struct mst_advisor *a, const struct mst_amount *kept,
                               const struct mst_amount *other)
{
    const mst_row_list rows = nodes_with(a, kept->resource);
    return (struct mst_choices){
        .v = { advertise(a, other, rows), { MST_FIX_REQUEST, .key = other->name } },
        .n = 2,
        .cause = MST_ADVICE(a, "no node has both %s (on %s) and %s (on %s)",
                            mst_advisor_text(a, kept->name), mst_advisor_node_names(a, rows),
                            mst_advisor_text(a, other->name),
                            mst_advisor_node_names(a, nodes_with(a, other->resource))),
    };
}

struct mst_choices mst_remedy_apart(struct mst_advisor *a, uint32_t pod, const struct mst_usage *u)
{
    const bool *extended = a->nodes->resource_extended;
    MST_EACH_ITEM (x, u->amounts)
        MST_EACH_ITEM (y, u->amounts)
            if (x < y && extended[x->resource] && extended[y->resource] &&
                are_apart(a, x->resource, y->resource) && mst_advisor_counts(a, pod, x) &&
                mst_advisor_counts(a, pod, y))
                return is_accelerator(a, x->name) ? join(a, x, y) : join(a, y, x);
    return (struct mst_choices){ 0 };
}
