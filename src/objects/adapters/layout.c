/*
 * layout.c - reading foreign objects and pod metadata into a layout, with messages for bad values.
 */
#include "adapters/adapter_internal.h"
#include "api/names.h"
#include "api/unmodelled.h"
#include "base/utf8.h"

enum { SHOWN_MAX = 100, NOTES_MAX = 800 };

struct mst_str mst_member_label(const struct mst_syms *syms, const struct mst_gang_member *m,
                                const char *key)
{
    return mst_sym_str(syms, mst_labels_get(m->meta.labels, mst_sym_find(syms, mst_str_of(key))));
}

struct mst_str mst_member_text(const struct mst_syms *syms, const struct mst_gang_member *m,
                               const char *key)
{
    const struct mst_str label = mst_member_label(syms, m, key);
    return label.p ? label : mst_meta_annotation(&m->meta, key);
}

struct mst_str mst_annotated_gang(const struct mst_adapter *adapter, const struct mst_syms *syms,
                                  const struct mst_gang_member *pod, struct mst_arena *arena)
{
    const struct mst_str name = mst_meta_annotation(&pod->meta, adapter->annotation);
    if (name.n || pod->bound || !mst_str_is(mst_sym_str(syms, pod->scheduler), adapter->scheduler))
        return name;
    return mst_arena_printf(arena, "+%.*s", MST_ARG(pod->meta.name));
}

struct mst_str mst_next_item(struct mst_str *rest, char separator)
{
    const char *end = memchr(rest->p, separator, rest->n);
    struct mst_str item = { rest->p, end ? (size_t)(end - rest->p) : rest->n };
    const size_t used = item.n + (end != NULL);
    *rest = (struct mst_str){ rest->p + used, rest->n - used };
    while (item.n && item.p[0] == ' ')
        item = (struct mst_str){ item.p + 1, item.n - 1 };
    while (item.n && item.p[item.n - 1] == ' ')
        item.n--;
    return item;
}

/* ---- messages ---- */

static struct mst_str json_of(struct mst_layout *l, const struct mst_value *value)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_jw_value(&(struct mst_json_writer){ .out = &text }, value);
    const size_t n = mst_utf8_boundary(mst_buf_span(&text), MST_MIN(text.n, (size_t)SHOWN_MAX));
    return mst_arena_printf(l->arena, "%.*s%s", (int)n, text.p, n < text.n ? "..." : "");
}

static const char *quoted(struct mst_layout *l, struct mst_str text)
{
    const struct mst_value value = {
        .p = text.p ? text.p : "", .n = (uint32_t)text.n, .span = 1, .type = MST_STRING
    };
    return json_of(l, &value).p;
}

void mst_layout_invalid(struct mst_layout *l, const struct mst_value *value, const char *want)
{
    MST_HOLD(l, "%s: expected %s, got %s", mst_value_path(l->object, value, l->arena).p, want,
             json_of(l, value).p);
}

void mst_layout_invalid_key(struct mst_layout *l, const struct mst_gang_member *m, const char *key,
                            const char *want)
{
    const struct mst_str value = mst_member_text(l->syms, m, key);
    MST_HOLD(l, "%s: expected %s, got %s (pod %.*s)", key, want,
             value.p ? quoted(l, value) : "nothing", MST_ARG(m->meta.name));
}

void mst_layout_note(struct mst_layout *l, struct mst_str text)
{
    if (l->notes.n + text.n > NOTES_MAX)
        text = MST_STR("further settings are ignored");
    if (!l->notes.n)
        l->notes = text;
    else if (!memmem(l->notes.p, l->notes.n, text.p, text.n))
        l->notes = mst_arena_printf(l->arena, "%.*s; %.*s", MST_ARG(l->notes), MST_ARG(text));
}

void mst_layout_queue(struct mst_layout *l, struct mst_str queue)
{
    if (queue.n && !mst_str_is(queue, "default") && !mst_str_is(queue, "default-queue") &&
        !mst_str_is(queue, "root.default"))
        MST_NOTE(l, "ignored: queue %.*s", MST_ARG(queue));
}

void mst_layout_spec_queue(struct mst_layout *l)
{
    const struct mst_str queue = mst_layout_text(l, l->spec, "queue");
    if (!l->team_queues)
        mst_layout_queue(l, queue);
    else if (mst_spec_names_queue(queue))
        l->queue = queue;
}

void mst_layout_ignored(struct mst_layout *l, const char *const *fields)
{
    for (; *fields; fields++)
        if (mst_value_at(l->spec, *fields))
            MST_NOTE(l, "ignored: %s", *fields);
}

bool mst_layout_before(struct mst_layout *l, int64_t at_ns)
{
    if (l->now_ns >= at_ns)
        return false;
    l->wake_ns = MST_MIN(l->wake_ns, at_ns);
    return true;
}

/* ---- parts ---- */

uint32_t mst_layout_add(struct mst_layout *l, uint32_t parent, struct mst_str name, int64_t min)
{
    const uint32_t n = l->parts.n++;
    mst_assert(parent < n);
    if (!name.n || !mst_map_set(&l->part_ids, name, n))
        MST_HOLD(l, "subgroup name: expected a unique name, got %s", quoted(l, name));
    if (name.n > MST_GANG_NAME_MAX)
        MST_HOLD(l, "subgroup name: expected at most %d bytes, got %s", MST_GANG_NAME_MAX,
                 quoted(l, name));
    if (n > l->member_count + MST_EMPTY_PARTS_MAX)
        MST_HOLD(l, "more than %d subgroups have no pods", MST_EMPTY_PARTS_MAX);
    if (!(n & (n - 1))) /* the capacity is a power of two */
        l->parts.v = memcpy(MST_NEW_N(l->arena, struct mst_gang_part, (size_t)n * 2), l->parts.v,
                            n * sizeof(*l->parts.v));
    l->parts.v[n] = (struct mst_gang_part){ .name = name, .parent = parent, .min = min };
    if (!l->parts.v[parent].composite)
        l->parts.v[parent].min = MST_ALL_CHILDREN;
    l->parts.v[parent].composite = true;
    return n;
}

uint32_t mst_layout_leaf(struct mst_layout *l, uint32_t parent, struct mst_str name)
{
    if (parent)
        name = mst_arena_printf(l->arena, "%.*s+%.*s", MST_ARG(l->parts.v[parent].name),
                                MST_ARG(name));
    const uint32_t found = mst_layout_find(l, name);
    return found != MST_PART_NONE ? found : mst_layout_add(l, parent, name, 0);
}

void mst_layout_hide_split(struct mst_layout *l, uint32_t first)
{
    for (uint32_t i = first; i < l->parts.n; i++) {
        l->parts.v[i].hidden = true;
        l->parts.v[i].masters = i == first;
    }
}

uint32_t mst_layout_find(const struct mst_layout *l, struct mst_str name)
{
    uint64_t part;
    return name.n && mst_map_get(&l->part_ids, name, &part) ? (uint32_t)part : MST_PART_NONE;
}

void mst_layout_assign(struct mst_layout *l, const char *key)
{
    mst_assert(key);
    for (uint32_t i = 0; i < l->member_count; i++) {
        struct mst_gang_member *m = l->members[i];
        const struct mst_str name = mst_member_text(l->syms, m, key);
        const uint32_t part = mst_layout_find(l, name);
        if (part != MST_PART_NONE && !l->parts.v[part].composite)
            m->part = part;
        else if (l->parts.n > 1 && mst_gang_member_counts(m))
            MST_NOTE(l, "%s %s names no subgroup: such pods are optional", key, quoted(l, name));
    }
}

struct mst_str mst_layout_configured_key(const struct mst_layout *l, struct mst_str level)
{
    const struct mst_adapter_settings *settings = l->newest ? l->newest->settings : NULL;
    if (!settings)
        return MST_STR_NONE;
    for (uint32_t i = 0; i < settings->level_count; i++)
        if (mst_str_eq(mst_sym_str(l->syms, settings->levels[i].key), level))
            return mst_sym_str(l->syms, settings->levels[i].value);
    return MST_STR_NONE;
}

static struct mst_str key_of_level(const struct mst_layout *l, struct mst_str level,
                                   struct mst_str known)
{
    if (!l->newest || !l->newest->settings)
        return level; /* nothing will be placed */
    const struct mst_str configured = mst_layout_configured_key(l, level);
    if (configured.n)
        return configured;
    const bool is_key = mst_name_ok(MST_NAME_LABEL_KEY, level) && memchr(level.p, '/', level.n);
    return is_key && !known.n ? level : known;
}

void mst_layout_level(struct mst_layout *l, uint32_t part, struct mst_str level,
                      struct mst_str known, bool required)
{
    struct mst_gang_part *p = &l->parts.v[part];
    const struct mst_str key = key_of_level(l, level, known);
    l->lacks_level |= !key.n && required;
    if (!key.n && required)
        MST_HOLD(l,
                 "topology level %s has no node label, HyperNode or ClusterNetworkTopology: add it "
                 "to topologyLevels in the arguments of GangScheduling",
                 quoted(l, level));
    else if (!key.n || (!required && p->preferred.n))
        MST_NOTE(l, "ignored: preferred topology level %s", quoted(l, level));
    else if (required && p->required.n)
        MST_HOLD(l, "topology level %s is a second required level: keep only the narrowest",
                 quoted(l, level));
    else
        *(required ? &p->required : &p->preferred) = key;
}

/* ---- readers ---- */

const struct mst_value *mst_layout_get(struct mst_layout *l, const struct mst_value *parent,
                                       const char *field, mst_value_type type)
{
    if (parent && parent->type != MST_OBJECT)
        mst_layout_invalid(l, parent, "object");
    const struct mst_value *value = parent ? mst_value_get(parent, field) : NULL;
    if (!value || value->type == type)
        return value;
    if (value->type != MST_NULL)
        mst_layout_invalid(l, value, mst_value_type_name(&(struct mst_value){ .type = type }));
    return NULL;
}

const struct mst_value *mst_layout_list(struct mst_layout *l, const struct mst_value *parent,
                                        const char *field)
{
    static const struct mst_value empty = { .type = MST_ARRAY, .span = 1 };
    const struct mst_value *list = mst_layout_get(l, parent, field, MST_ARRAY);
    return list ? list : &empty;
}

struct mst_str mst_layout_text(struct mst_layout *l, const struct mst_value *parent,
                               const char *field)
{
    return mst_value_text(mst_layout_get(l, parent, field, MST_STRING), "");
}

struct mst_str mst_layout_key(struct mst_layout *l, const struct mst_value *parent,
                              const char *field)
{
    const struct mst_str key = mst_layout_text(l, parent, field);
    if (!key.n || mst_name_ok(MST_NAME_LABEL_KEY, key))
        return key;
    mst_layout_invalid(l, mst_value_get(parent, field), "a node label key");
    return MST_STR_NONE;
}

struct mst_label_selector mst_layout_selector(struct mst_layout *l, const struct mst_value *parent,
                                              const char *field)
{
    const struct mst_value *given = mst_layout_get(l, parent, field, MST_OBJECT);
    if (!given)
        return (struct mst_label_selector){ .set = true };
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = l->syms, .arena = l->arena, .diags = &diags };
    struct mst_doc *manifest = mst_doc_new(l->arena, MST_OBJECT);
    struct mst_workload_selector head = { 0 };
    mst_doc_put(l->arena, manifest, "spec.selector", given);
    if (!mst_api_decode_head(&api, mst_doc_tape(manifest, l->arena), true, &head))
        mst_layout_invalid(l, given, "a label selector");
    return head.selector;
}

int64_t mst_layout_count(struct mst_layout *l, const struct mst_value *parent, const char *field,
                         int64_t absent)
{
    const struct mst_value *value = mst_layout_get(l, parent, field, MST_NUMBER);
    int64_t count;
    if (!value)
        return absent;
    if (mst_value_int(value, &count) && count >= 0 && count <= INT32_MAX)
        return count;
    mst_layout_invalid(l, value, "a non-negative 32-bit integer");
    return absent;
}

int64_t mst_layout_minimum(struct mst_layout *l, const struct mst_gang_member *m, const char *key)
{
    const struct mst_str text = mst_member_text(l->syms, m, key);
    int64_t min;
    if (text.n && mst_str_int64(text, &min) && min > 0 && min <= INT32_MAX)
        return min;
    mst_layout_invalid_key(l, m, key, "a positive integer");
    return 0;
}

const struct mst_value *mst_layout_json(struct mst_layout *l, const char *key, struct mst_str text,
                                        mst_value_type type)
{
    const struct mst_value *value;
    struct mst_err err;
    if (mst_json_parse(text, NULL, l->arena, NULL, &value, &err) || value->type != type) {
        MST_HOLD(l, "%s: expected a JSON %s, got %s", key,
                 mst_value_type_name(&(struct mst_value){ .type = type }), quoted(l, text));
        return NULL;
    }
    struct mst_value *tape = MST_NEW_N(l->arena, struct mst_value, value->span + 2);
    tape[0] = (struct mst_value){ .type = MST_OBJECT, .n = 1, .span = value->span + 2 };
    tape[1] =
        (struct mst_value){ .type = MST_STRING, .p = key, .n = (uint32_t)strlen(key), .span = 1 };
    l->object = tape;
    return memcpy(tape + 2, value, value->span * sizeof(*value));
}

struct mst_str mst_layout_annotation(const struct mst_layout *l, const char *key)
{
    const struct mst_value *value = l->annotations ? mst_value_get(l->annotations, key) : NULL;
    if (value)
        return mst_value_str(value);
    return l->newest ? mst_meta_annotation(&l->newest->meta, key) : MST_STR_NONE;
}
