/*
 * remedy_text.c - a draft as sentences, kubectl commands and manifest lines.
 *
 * Invariants: text from objects enters a command only through mst_shell_word, and a manifest only
 *             as a quoted string.
 */
#include "adapters/adapters.h"
#include "cluster/copy.h"
#include "explain/remedy_internal.h"
#include "placement/solver.h"

enum { NAMES_SHOWN = 3 };

struct writing {
    struct mst_advisor *a;
    struct mst_arena *arena;
    const struct mst_edit *edit;
    struct mst_str ns;
    struct mst_buf text, command, manifest;
    MST_VEC(struct mst_str) commands;
};

void mst_shell_word(struct mst_buf *out, struct mst_str word)
{
    bool plain = word.n > 0;
    for (size_t i = 0; i < word.n; i++) {
        const char c = word.p[i];
        plain &=
            (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '-' && c <= ':') || c == '_';
    }
    mst_buf_text(out, plain ? " " : " '");
    for (size_t i = 0; i < word.n; i++)
        if (word.p[i] == '\'')
            mst_buf_text(out, "'\\''");
        else
            mst_buf_char(out, word.p[i]);
    mst_buf_text(out, plain ? "" : "'");
}

const char *mst_edit_pair(struct mst_advisor *a, const struct mst_edit *e)
{
    const char *value = mst_advisor_text(a, e->value), *effect = mst_advisor_text(a, e->effect);
    return mst_arena_printf(&a->arena, "%s%s%s%s%s", mst_advisor_text(a, e->key), *value ? "=" : "",
                            value, *effect ? ":" : "", effect)
        .p;
}

const char *mst_advisor_amount(struct mst_advisor *a, mst_sym resource, int64_t amount)
{
    const uint32_t column = mst_nodes_resource_find(&a->cluster->nodes, resource);
    return mst_arena_str(&a->arena, mst_resource_text(column, amount, &a->arena)).p;
}

static const char *quoted(struct writing *w, struct mst_str text)
{
    MST_AUTO(mst_buf) json = { 0 };
    mst_jw_str(&(struct mst_json_writer){ .out = &json }, text);
    return mst_arena_str(&w->a->arena, mst_buf_span(&json)).p;
}

static const char *plural(uint32_t n)
{
    return n == 1 ? "" : "s";
}

static void names(struct writing *w, mst_strs list)
{
    const uint32_t shown = list.n <= NAMES_SHOWN + 1 ? list.n : NAMES_SHOWN;
    for (uint32_t i = 0; i < shown; i++)
        mst_buf_printf(&w->text, "%s%s", i ? ", " : "", list.v[i].p);
    if (shown < list.n)
        mst_buf_printf(&w->text, " and %u more", list.n - shown);
}

/* ---- commands ---- */

static void begin_command(struct writing *w, const char *verb, struct mst_str ns)
{
    w->command.n = 0;
    mst_buf_printf(&w->command, "kubectl %s%s", verb, ns.n ? " -n" : "");
    if (ns.n)
        mst_shell_word(&w->command, ns);
}

/* As TYPE/NAME, so that no name can pass for a flag. */
static void operand(struct writing *w, const char *type, struct mst_str name)
{
    mst_shell_word(&w->command, mst_arena_printf(&w->a->arena, "%s/%s", type, name.p));
}

static void end_command(struct writing *w, const char *flags)
{
    mst_buf_text(&w->command, flags);
    mst_vec_push(&w->commands, mst_arena_str(w->arena, mst_buf_span(&w->command)));
}

/* One command per namespace. */
static void pod_commands(struct writing *w, const char *verb, const char *flags)
{
    const struct mst_cluster *c = w->a->cluster;
    const mst_row_list pods = w->edit->pods;
    bool *done = MST_NEW_N(&w->a->arena, bool, pods.n);
    for (uint32_t i = 0; i < pods.n; i++) {
        const mst_sym ns = c->pods.v[pods.v[i]].ns;
        if (done[i])
            continue;
        begin_command(w, verb, mst_sym_str(c->syms, ns));
        for (uint32_t k = i; k < pods.n; k++)
            if (c->pods.v[pods.v[k]].ns == ns) {
                operand(w, "pod", c->pods.v[pods.v[k]].name);
                done[k] = true;
            }
        end_command(w, flags);
    }
}

/* ---- one function per kind ---- */

static void write_wait(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "wait for %u terminating pod%s: ", c->pods.n, plural(c->pods.n));
    names(w, c->pods);
}

static void write_group_name(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "name the PodGroup %s in the pods", c->group.p);
    mst_buf_printf(&w->manifest, "schedulingGroup: {podGroupName: %s}\n", quoted(w, c->group));
}

static void write_create_group(struct writing *w, const struct mst_change *c)
{
    const struct mst_pod_row *pod = &w->a->cluster->pods.v[w->a->pending.v[0]];
    mst_buf_printf(&w->text, "create the PodGroup %s/%s%s", w->ns.p, c->group.p,
                   pod->priority || pod->never_preempts ? " with the priorityClassName of its pods"
                                                        : "");
    mst_buf_printf(&w->manifest,
                   "apiVersion: scheduling.k8s.io/v1beta1\nkind: PodGroup\n"
                   "metadata: {name: %s, namespace: %s}\n"
                   "spec: {schedulingPolicy: {gang: {minCount: %u}}}\n",
                   quoted(w, c->group), quoted(w, w->ns), c->count);
}

static void write_gates(struct writing *w, const struct mst_change *c)
{
    const char *gates = w->a->cluster->pods.v[w->edit->pods.v[0]].gates.p;
    if (c->count == 1)
        mst_buf_printf(&w->text, "remove the scheduling gates of %s: %s", c->pods.v[0].p, gates);
    else
        mst_buf_printf(&w->text, "remove the scheduling gates of %u pods (%s: %s, ...)", c->count,
                       c->pods.v[0].p, gates);
    pod_commands(w, "patch", " --type=merge -p '{\"spec\":{\"schedulingGates\":null}}'");
}

static void write_agree(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text,
                   "give all pods the group's PriorityClass (priority %lld) and schedulerName %s",
                   (long long)c->amount, mst_advisor_text(w->a, w->edit->value));
}

static void write_members(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "create %u more pod%s like %s", c->count, plural(c->count),
                   c->pods.v[0].p);
}

static void write_claim_name(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "use the claim %s instead of %s", c->new_value.p, c->value.p);
    mst_buf_printf(&w->manifest, "persistentVolumeClaim: {claimName: %s}\n",
                   quoted(w, c->new_value));
}

static void write_claim(struct writing *w, const struct mst_change *c)
{
    const struct mst_str key =
        mst_arena_printf(&w->a->arena, "%s/%s", w->ns.p, mst_advisor_text(w->a, w->edit->value));
    const bool exists = mst_volumes_get(w->a->cluster, MST_VOL_PVC, key) != NULL;
    mst_buf_printf(&w->text, "%s the PersistentVolumeClaim %s %s a volume that all nodes can mount",
                   exists ? "bind" : "create", key.p, exists ? "to" : "with");
    if (!exists)
        return;
    begin_command(w, "describe", w->ns);
    operand(w, "pvc", c->value);
    end_command(w, "");
}

static void write_selector(struct writing *w, const struct mst_change *c)
{
    bool plain = false;
    for (uint32_t i = 0; i < w->a->pending.n; i++)
        plain |= mst_labels_get(mst_advisor_class(w->a, w->a->pending.v[i])->node_selector,
                                w->edit->key) == w->edit->value;
    mst_buf_printf(&w->text, "select %s=%s instead of %s", c->new_key.p, c->new_value.p,
                   mst_edit_pair(w->a, w->edit));
    mst_buf_printf(&w->manifest,
                   plain ? "nodeSelector: {%s: %s}\n"
                         : "matchExpressions: [{key: %s, operator: In, values: [%s]}]\n",
                   quoted(w, c->new_key), quoted(w, c->new_value));
}

static void resource_lines(struct writing *w, mst_sym resource)
{
    const char *name = quoted(w, mst_sym_str(w->a->cluster->syms, resource));
    const char *amount = mst_advisor_amount(w->a, resource, w->edit->amount);
    mst_buf_printf(&w->manifest, "resources: {requests: {%s: %s}", name, amount);
    if (mst_nodes_resource_find(&w->a->cluster->nodes, resource) >= MST_RES_FIXED)
        mst_buf_printf(&w->manifest, ", limits: {%s: %s}", name, amount);
    mst_buf_text(&w->manifest, "}\n");
}

static void write_resource_name(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "request %s instead of %s", c->new_key.p, c->key.p);
    resource_lines(w, w->edit->new_key);
}

static void write_request(struct writing *w, const struct mst_change *c)
{
    if (!c->amount) {
        mst_buf_printf(&w->text, "remove the request for %s", c->key.p);
        return;
    }
    mst_buf_printf(&w->text, "request at most %s %s per pod",
                   mst_advisor_amount(w->a, w->edit->key, c->amount), c->key.p);
    resource_lines(w, w->edit->key);
}

static void write_runtime(struct writing *w, const struct mst_change *c)
{
    const long long minutes = c->amount / 60;
    mst_buf_printf(&w->text, "declare a run time of at most %lldm, if true, to be backfilled",
                   minutes);
    if (w->edit->enforced)
        mst_buf_printf(&w->manifest, "activeDeadlineSeconds: %lld\n", (long long)c->amount);
    else
        mst_buf_printf(&w->manifest, "annotations: {" MST_ANN_MAX_RUNTIME ": %lldm}\n", minutes);
}

static void write_node_repair(struct writing *w, const struct mst_change *c)
{
    const bool cordon = c->kind == MST_FIX_UNCORDON;
    mst_buf_text(&w->text, cordon ? "uncordon " : "repair ");
    names(w, c->nodes);
    if (!cordon)
        mst_buf_printf(&w->text, " (%s)", c->key.p);
    begin_command(w, cordon ? "uncordon" : "describe", MST_STR_NONE);
    for (uint32_t i = 0; i < c->nodes.n; i++)
        operand(w, "node", c->nodes.v[i]);
    end_command(w, "");
}

static void write_tolerate(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "tolerate %s", mst_edit_pair(w->a, w->edit));
    mst_buf_printf(&w->manifest, "tolerations: [{key: %s, value: %s, effect: %s}]\n",
                   quoted(w, c->key), quoted(w, c->value), quoted(w, c->effect));
}

static void write_topology(struct writing *w, const struct mst_change *c)
{
    if (!c->new_key.n) {
        mst_buf_printf(&w->text, "remove the topology constraint %s of %s", c->key.p, c->group.p);
        return;
    }
    mst_buf_printf(&w->text, "constrain %s to one %s instead of one %s", c->group.p, c->new_key.p,
                   c->key.p);
    if (!mst_name_is_adapted(c->group))
        mst_buf_printf(&w->manifest, "schedulingConstraints: {topology: [{key: %s}]}\n",
                       quoted(w, c->new_key));
}

static void write_drop(struct writing *w, const struct mst_change *c)
{
    if (c->kind == MST_FIX_DROP_SELECTOR) {
        mst_buf_printf(&w->text, "stop selecting nodes by %s", c->key.p);
    } else if (c->kind == MST_FIX_DROP_AFFINITY) {
        mst_buf_text(&w->text, "remove the pod affinity and anti-affinity");
    } else {
        mst_buf_text(&w->text, "make the topology spread constraints a preference");
        mst_buf_text(&w->manifest, "whenUnsatisfiable: ScheduleAnyway\n");
    }
}

static void write_move(struct writing *w, const struct mst_change *c)
{
    const mst_strs moves = { MST_NEW_N(&w->a->arena, struct mst_str, c->count), c->count };
    for (uint32_t i = 0; i < moves.n; i++)
        moves.v[i] = mst_arena_printf(&w->a->arena, "%s to %s", c->pods.v[i].p, c->nodes.v[i].p);
    mst_buf_printf(&w->text, "move %u pod%s: ", moves.n, plural(moves.n));
    names(w, moves);
}

static void write_min_count(struct writing *w, const struct mst_change *c)
{
    const struct mst_group_row *g = &w->a->cluster->groups.v[w->edit->group];
    mst_buf_printf(&w->text, "lower minCount%s%s", mst_in_tree(g) ? " of " : "",
                   mst_in_tree(g) ? c->group.p : "");
    if (g->known)
        mst_buf_printf(&w->text, " from %lld", (long long)g->min_count);
    mst_buf_printf(&w->text, " to %u", c->count);
    if (g->workload.n || g->adapted) /* derived from another object */
        return;
    begin_command(w, "patch", w->ns);
    operand(w, "podgroups.scheduling.k8s.io", c->group);
    mst_buf_printf(
        &w->command,
        " --type=merge -p '{\"spec\":{\"schedulingPolicy\":{\"gang\":{\"minCount\":%u}}}}'",
        c->count);
    end_command(w, "");
}

static void write_location(struct writing *w, mst_sym key)
{
    const mst_sym value = mst_nodes_label_of(&w->a->cluster->nodes, w->edit->nodes.v[0], key);
    if (value != MST_SYM_NONE)
        mst_buf_printf(&w->text, " in %s=%s", mst_advisor_text(w->a, key),
                       mst_advisor_text(w->a, value));
}

static void write_nodes(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(&w->text, "add %u node%s like %s", c->count, plural(c->count), c->nodes.v[0].p);
    write_location(w,
                   w->edit->key != MST_SYM_NONE
                       ? w->edit->key
                       : mst_sym_find(w->a->cluster->syms, MST_STR("topology.kubernetes.io/zone")));
}

static void write_free(struct writing *w, const struct mst_change *c)
{
    const struct mst_cluster *cluster = w->a->cluster;
    if (c->amount)
        mst_buf_printf(&w->text, "free %s %s on ",
                       mst_advisor_amount(w->a, w->edit->key, c->amount), c->key.p);
    else
        mst_buf_text(&w->text, "free capacity on ");
    names(w, c->nodes);
    mst_buf_text(&w->text, ": wait for or delete ");
    names(w, c->pods);
    for (uint32_t i = 0; i < c->pods.n; i++) {
        const uint32_t group = cluster->pods.v[w->edit->pods.v[i]].group;
        if (group != MST_ROW_NONE && cluster->groups.v[group].policy == MST_POLICY_GANG) {
            mst_buf_text(&w->text, " (deleting disrupts a running gang)");
            return;
        }
    }
    pod_commands(w, "delete", "");
}

static void write_priority(struct writing *w, const struct mst_change *c)
{
    mst_buf_printf(
        &w->text,
        "use a preempting PriorityClass of value %lld or more, which evicts pods such as %s",
        (long long)c->amount, c->pods.v[0].p);
}

static const struct {
    const char *name;
    void (*write)(struct writing *w, const struct mst_change *c); /* NULL: never part of a draft */
    bool has_group;
} KINDS[] = {
    [MST_FIX_NOTHING_NEEDED] = { "nothingNeeded", NULL, false },
    [MST_FIX_WAIT] = { "wait", write_wait, false },
    [MST_FIX_GROUP_NAME] = { "correctGroupName", write_group_name, true },
    [MST_FIX_CREATE_GROUP] = { "createGroup", write_create_group, true },
    [MST_FIX_TREE] = { "repairGroup", NULL, false },
    [MST_FIX_GATES] = { "openGates", write_gates, false },
    [MST_FIX_AGREE] = { "alignMembers", write_agree, false },
    [MST_FIX_MEMBERS] = { "createMembers", write_members, true },
    [MST_FIX_CLAIM_NAME] = { "correctClaimName", write_claim_name, false },
    [MST_FIX_CLAIM] = { "provideClaim", write_claim, false },
    [MST_FIX_SELECTOR] = { "correctSelector", write_selector, false },
    [MST_FIX_RESOURCE_NAME] = { "correctResourceName", write_resource_name, false },
    [MST_FIX_RUNTIME] = { "declareRuntime", write_runtime, false },
    [MST_FIX_UNCORDON] = { "uncordon", write_node_repair, false },
    [MST_FIX_RECOVER] = { "repairNodes", write_node_repair, false },
    [MST_FIX_TOLERATE] = { "tolerate", write_tolerate, false },
    [MST_FIX_TOPOLOGY] = { "changeTopology", write_topology, true },
    [MST_FIX_DROP_SELECTOR] = { "dropSelector", write_drop, false },
    [MST_FIX_DROP_SPREAD] = { "softenSpread", write_drop, false },
    [MST_FIX_DROP_AFFINITY] = { "dropPodAffinity", write_drop, false },
    [MST_FIX_MOVE] = { "movePods", write_move, false },
    [MST_FIX_REQUEST] = { "lowerRequest", write_request, false },
    [MST_FIX_MIN_COUNT] = { "lowerMinCount", write_min_count, true },
    [MST_FIX_NODES] = { "addNodes", write_nodes, false },
    [MST_FIX_FREE] = { "freeResource", write_free, false },
    [MST_FIX_PRIORITY] = { "raisePriority", write_priority, false },
};

const char *mst_fix_kind_name(mst_fix_kind kind)
{
    return KINDS[kind].name;
}

static struct mst_change change_of(const struct writing *w, const struct mst_edit *e)
{
    const struct mst_cluster *c = w->a->cluster;
    struct mst_change out = {
        .kind = e->kind,
        .key = mst_sym_str(c->syms, e->key),
        .value = mst_sym_str(c->syms, e->value),
        .effect = mst_sym_str(c->syms, e->effect),
        .new_key = mst_sym_str(c->syms, e->new_key),
        .new_value = mst_sym_str(c->syms, e->new_value),
        .count = e->count,
        .amount = e->amount,
        .nodes = { MST_NEW_N(w->arena, struct mst_str, e->nodes.n), e->nodes.n },
        .pods = { MST_NEW_N(w->arena, struct mst_str, e->pods.n), e->pods.n },
    };
    if (KINDS[e->kind].has_group)
        out.group = mst_arena_str(w->arena, c->groups.v[e->group].name);
    for (uint32_t i = 0; i < e->nodes.n; i++)
        out.nodes.v[i] = mst_sym_str(c->syms, c->nodes.name[e->nodes.v[i]]);
    for (uint32_t i = 0; i < e->pods.n; i++)
        out.pods.v[i] = mst_engine_pod_key(w->a->preview->engine, w->arena, e->pods.v[i]);
    return out;
}

struct mst_fix mst_draft_describe(struct mst_advisor *a, const struct mst_draft *d,
                                  struct mst_arena *arena)
{
    mst_assert(d->n && !a->whatif.log.n);
    struct writing w = { .a = a,
                         .arena = arena,
                         .ns = mst_sym_str(a->cluster->syms,
                                           mst_ref_meta(a->cluster, a->subject).ns) };
    struct mst_change *changes = MST_NEW_N(arena, struct mst_change, d->n);
    for (uint32_t i = 0; i < d->n; i++) {
        mst_buf_text(&w.text, i ? ", and " : "");
        const size_t start = w.text.n;
        w.edit = &d->v[i];
        changes[i] = change_of(&w, w.edit);
        KINDS[w.edit->kind].write(&w, &changes[i]);
        changes[i].text =
            mst_arena_str(arena, (struct mst_str){ w.text.p + start, w.text.n - start });
    }
    const struct mst_change *last = &changes[d->n - 1];
    const struct mst_fix fix = {
        .kind = last->kind,
        .count = last->count,
        .node = last->nodes.n ? last->nodes.v[0] : MST_STR_NONE,
        .resource =
            last->kind == MST_FIX_FREE || last->kind == MST_FIX_REQUEST ? last->key : MST_STR_NONE,
        .amount = last->amount,
        .text = mst_arena_str(arena, mst_buf_span(&w.text)),
        .tried = !a->approximate,
        .changes = { changes, d->n },
        .commands = { mst_copy_bytes(arena, w.commands.v, w.commands.n * sizeof(*w.commands.v)),
                      w.commands.n },
        .manifest = mst_arena_str(arena, mst_buf_span(&w.manifest)),
    };
    mst_buf_done(&w.text);
    mst_buf_done(&w.command);
    mst_buf_done(&w.manifest);
    mst_vec_done(&w.commands);
    return fix;
}
