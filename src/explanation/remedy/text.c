/*
 * text.c - a draft as sentences, kubectl commands, fields and manifest lines.
 */
#include "remedy/text_internal.h"

#include "cluster/copy.h"
#include "cluster/split.h"
#include "codec/doc.h"
#include "placement/solver.h"

enum { NAMES_SHOWN = 3 };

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
    const uint32_t column = mst_nodes_resource_find(a->nodes, resource);
    return mst_arena_str(&a->arena, mst_resource_text(column, amount, &a->arena)).p;
}

const char *mst_write_quoted(struct mst_writing *w, struct mst_str text)
{
    MST_AUTO(mst_buf) json = { 0 };
    mst_jw_str(&(struct mst_json_writer){ .out = &json }, text);
    return mst_arena_str(&w->a->arena, mst_buf_span(&json)).p;
}

const char *mst_some_names(mst_strs names, struct mst_arena *arena)
{
    const uint32_t shown = names.n <= NAMES_SHOWN + 1 ? names.n : NAMES_SHOWN;
    const char *text = "";
    for (uint32_t i = 0; i < shown; i++)
        text = mst_arena_printf(arena, "%s%s%.*s", text, i ? ", " : "", MST_ARG(names.v[i])).p;
    return shown < names.n ? mst_arena_printf(arena, "%s and %u more", text, names.n - shown).p
                           : text;
}

void mst_write_names(struct mst_writing *w, mst_strs list)
{
    mst_buf_text(&w->text, mst_some_names(list, &w->a->arena));
}

static mst_strs node_names(const struct mst_advisor *a, mst_row_list rows, struct mst_arena *arena)
{
    const mst_strs names = { MST_NEW_N(arena, struct mst_str, rows.n), rows.n };
    for (uint32_t i = 0; i < rows.n; i++)
        names.v[i] = mst_sym_str(a->syms, a->nodes->name[rows.v[i]]);
    return names;
}

const char *mst_advisor_node_names(struct mst_advisor *a, mst_row_list rows)
{
    return mst_some_names(node_names(a, rows, &a->arena), &a->arena);
}

/* ---- commands ---- */

void mst_command_begin(struct mst_writing *w, const char *verb, struct mst_str ns)
{
    w->command.n = 0;
    mst_buf_printf(&w->command, "kubectl %s%s", verb, ns.n ? " -n" : "");
    if (ns.n)
        mst_shell_word(&w->command, ns);
}

void mst_command_operand(struct mst_writing *w, const char *type, struct mst_str name)
{
    mst_shell_word(&w->command, MST_ADVICE(w->a, "%s/%.*s", type, MST_ARG(name)));
}

void mst_command_end(struct mst_writing *w, const char *flags)
{
    mst_buf_text(&w->command, flags);
    mst_vec_push(&w->commands, mst_arena_str(w->arena, mst_buf_span(&w->command)));
}

/* A merge patch would replace a whole list. */
static void end_with_json_patch(struct mst_writing *w, const char *path, const char *json)
{
    mst_buf_text(&w->command, " --type=json -p '[{\"op\":\"replace\",\"path\":\"/");
    for (; *path; path++)
        if (*path != ']')
            mst_buf_char(&w->command, (char)(*path == '.' || *path == '[' ? '/' : *path));
    mst_buf_printf(&w->command, "\",\"value\":%s}]", json);
    mst_command_end(w, "'");
}

void mst_command_patch(struct mst_writing *w, struct mst_str ns, struct mst_str object,
                       const char *path, const char *json)
{
    uint32_t depth = 0;
    mst_command_begin(w, "patch", ns);
    mst_shell_word(&w->command, object);
    if (strchr(path, '[')) {
        end_with_json_patch(w, path, json);
        return;
    }
    mst_buf_text(&w->command, " --type=merge -p '");
    for (; *path; depth++) {
        const struct mst_str step = mst_path_next(&path);
        mst_buf_printf(&w->command, "{\"%.*s\":", MST_ARG(step));
    }
    mst_buf_text(&w->command, json);
    while (depth--)
        mst_buf_char(&w->command, '}');
    mst_command_end(w, "'");
}

/* ---- fields ---- */

void mst_write_field(struct mst_writing *w, struct mst_field f)
{
    f = mst_outermost_field(w->a, f);
    f.change = (uint32_t)(w->edit - w->draft->v);
    for (const struct mst_field *old = w->fields.v; old && old < w->fields.v + w->fields.n; old++)
        if (old->change == f.change && mst_str_eq(old->object, f.object) &&
            mst_str_eq(old->path, f.path))
            return;
    f.object = mst_arena_str(w->arena, f.object);
    f.path = mst_arena_str(w->arena, f.path);
    f.container = f.container.n ? mst_arena_str(w->arena, f.container) : MST_STR_NONE;
    f.value = f.value.n ? mst_arena_str(w->arena, f.value) : MST_STR_NONE;
    mst_vec_push(&w->fields, f);
}

/* The fields from `first` on that have its object, which it marks as done. */
static struct mst_str note_of(struct mst_writing *w, uint32_t first, bool *done)
{
    MST_AUTO(mst_buf) paths = { 0 };
    const struct mst_field *head = &w->fields.v[first];
    bool recreate = false;
    for (uint32_t i = first; i < w->fields.n; i++) {
        const struct mst_field *f = &w->fields.v[i];
        if (!mst_str_eq(f->object, head->object))
            continue;
        done[i] = true;
        recreate |= f->recreate;
        mst_buf_printf(&paths, "%s%s", paths.n ? ", " : "", f->path.p);
        if (f->value.n && !strstr(f->path.p, ".resources"))
            mst_buf_printf(&paths, " = %s", f->value.p);
    }
    const char *others = head->others ? MST_PHRASE(w->a, " and %u like it", head->others) : "";
    return mst_arena_printf(w->arena, "edit %s%s%s: %.*s", recreate ? "and recreate " : "",
                            head->object.p, others, MST_ARG(mst_buf_span(&paths)));
}

static mst_strs notes_of(struct mst_writing *w)
{
    mst_strs notes = { MST_NEW_N(w->arena, struct mst_str, w->fields.n), 0 };
    bool *done = MST_NEW_N(&w->a->arena, bool, w->fields.n);
    for (uint32_t i = 0; i < w->fields.n; i++)
        if (!done[i])
            notes.v[notes.n++] = note_of(w, i, done);
    return notes;
}

/* ---- changes ---- */

static const struct {
    const char *name;
    mst_change_writer *write; /* NULL: never part of a draft */
    bool has_group;
} KINDS[] = {
    [MST_FIX_NOTHING_NEEDED] = { "nothingNeeded", NULL, false },
    [MST_FIX_GROUP_NAME] = { "correctGroupName", mst_write_group_name, true },
    [MST_FIX_CREATE_GROUP] = { "createGroup", mst_write_create_group, true },
    [MST_FIX_TREE] = { "repairGroup", NULL, false },
    [MST_FIX_GATES] = { "openGates", mst_write_gates, false },
    [MST_FIX_AGREE] = { "alignMembers", mst_write_agree, false },
    [MST_FIX_MEMBERS] = { "createMembers", mst_write_members, true },
    [MST_FIX_CLAIM_NAME] = { "correctClaimName", mst_write_claim_name, false },
    [MST_FIX_CLAIM] = { "provideClaim", mst_write_claim, false },
    [MST_FIX_TEMPLATE_NAME] = { "correctTemplateName", mst_write_template, false },
    [MST_FIX_TEMPLATE] = { "provideTemplate", mst_write_template, false },
    [MST_FIX_OBJECT] = { "provideObject", mst_write_object, false },
    [MST_FIX_REFERENCE] = { "correctReference", mst_write_reference, false },
    [MST_FIX_PORTS] = { "changeHostPorts", mst_write_ports, false },
    [MST_FIX_DROP_FIELD] = { "dropField", mst_write_drop_field, false },
    [MST_FIX_SELECTOR] = { "correctSelector", mst_write_selector, false },
    [MST_FIX_RESOURCE_NAME] = { "correctResourceName", mst_write_resource_name, false },
    [MST_FIX_WAIT] = { "wait", mst_write_wait, false },
    [MST_FIX_WAIT_RESTART] = { "waitForRestart", mst_write_wait_restart, false },
    [MST_FIX_WAIT_JOBS] = { "waitForJobs", mst_write_wait_jobs, false },
    [MST_FIX_RUNTIME] = { "declareRuntime", mst_write_runtime, false },
    [MST_FIX_UNCORDON] = { "uncordon", mst_write_repair, false },
    [MST_FIX_LABEL] = { "labelNodes", mst_write_label, false },
    [MST_FIX_RESTART] = { "restartGang", mst_write_restart, true },
    [MST_FIX_RECOVER] = { "repairNodes", mst_write_repair, false },
    [MST_FIX_RESTORE] = { "restoreResource", mst_write_repair, false },
    [MST_FIX_DEVICES] = { "repairDevices", mst_write_repair, false },
    [MST_FIX_SCALE] = { "scaleDown", mst_write_scale, false },
    [MST_FIX_ADVERTISE] = { "advertiseResource", mst_write_repair, false },
    [MST_FIX_CONSOLIDATE] = { "consolidate", mst_write_consolidate, false },
    [MST_FIX_MOVE] = { "movePods", mst_write_move, false },
    [MST_FIX_FREE] = { "freeResource", mst_write_free, false },
    [MST_FIX_PRIORITY] = { "raisePriority", mst_write_priority, false },
    [MST_FIX_MOVE_VOLUME] = { "moveVolume", mst_write_move_volume, false },
    [MST_FIX_NODES] = { "addNodes", mst_write_nodes, false },
    [MST_FIX_DOMAIN] = { "addDomain", mst_write_domain, false },
    [MST_FIX_LARGER_NODES] = { "addLargerNodes", mst_write_larger_nodes, false },
    [MST_FIX_TOLERATE] = { "tolerate", mst_write_tolerate, false },
    [MST_FIX_TOPOLOGY] = { "changeTopology", mst_write_topology, true },
    [MST_FIX_DROP_SELECTOR] = { "dropSelector", mst_write_drop, false },
    [MST_FIX_DROP_SPREAD] = { "softenSpread", mst_write_drop, false },
    [MST_FIX_DROP_AFFINITY] = { "dropPodAffinity", mst_write_drop, false },
    [MST_FIX_MIN_COUNT] = { "lowerMinCount", mst_write_min_count, true },
    [MST_FIX_NO_GANG] = { "declineGang", mst_write_no_gang, true },
    [MST_FIX_USER] = { "nameUser", mst_write_user, false },
    [MST_FIX_QUEUE] = { "joinQueue", NULL, false },
    [MST_FIX_OWN_QUEUE] = { "useOwnQueue", mst_write_own_queue, false },
    [MST_FIX_SHRINK] = { "shrinkJob", mst_write_shrink, true },
    [MST_FIX_SPLIT] = { "splitPods", mst_write_split, false },
    [MST_FIX_REQUEST] = { "lowerRequest", mst_write_request, false },
    [MST_FIX_EDIT_CLAIM] = { "editClaim", mst_write_edit_claim, false },
};

const char *mst_fix_kind_name(mst_fix_kind kind)
{
    return KINDS[kind].name;
}

static struct mst_change change_of(const struct mst_writing *w, const struct mst_edit *e)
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
        .nodes = node_names(w->a, e->nodes, w->arena),
        .pods = { MST_NEW_N(w->arena, struct mst_str, e->pods.n), e->pods.n },
    };
    if (KINDS[e->kind].has_group)
        out.group = mst_arena_str(w->arena, c->groups.v[mst_shown_group(c, e->group)].name);
    for (uint32_t i = 0; i < e->pods.n; i++)
        out.pods.v[i] = mst_engine_pod_key(w->a->preview->engine, w->arena, e->pods.v[i]);
    return out;
}

struct mst_fix mst_draft_describe(struct mst_advisor *a, const struct mst_draft *d,
                                  struct mst_arena *arena)
{
    mst_assert(d->n && !a->whatif.log.n);
    struct mst_writing w = { .a = a,
                             .draft = d,
                             .arena = arena,
                             .ns = mst_sym_str(a->syms, mst_ref_meta(a->cluster, a->subject).ns) };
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
    struct mst_fix fix = {
        .kind = last->kind,
        .count = last->count,
        .node = last->nodes.n ? last->nodes.v[0] : MST_STR_NONE,
        .resource =
            last->kind == MST_FIX_FREE || last->kind == MST_FIX_REQUEST ? last->key : MST_STR_NONE,
        .amount = last->amount,
        .text = mst_arena_str(arena, mst_buf_span(&w.text)),
        .tried = !a->approximate && mst_draft_is_triable(d),
        .changes = { changes, d->n },
        .fields = { mst_copy_bytes(arena, w.fields.v, w.fields.n * sizeof(*w.fields.v)),
                    w.fields.n },
        .notes = notes_of(&w),
        .commands = { mst_copy_bytes(arena, w.commands.v, w.commands.n * sizeof(*w.commands.v)),
                      w.commands.n },
        .manifest = mst_arena_str(arena, mst_buf_span(&w.manifest)),
    };
    mst_fix_find_owners(a, d, &fix);
    mst_buf_done(&w.text);
    mst_buf_done(&w.command);
    mst_buf_done(&w.manifest);
    mst_vec_done(&w.commands);
    mst_vec_done(&w.fields);
    return fix;
}
