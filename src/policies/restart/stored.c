/*
 * stored.c - writes and reads the message of stored.h.
 */
#include "restart/stored.h"

#include "api/api.h"
#include "base/time_text.h"

typedef enum { TEXT, TIME, COUNT, SIGNED, HASH } field_type;

#define FIELD(name, type)                                                                          \
    {                                                                                              \
#name, offsetof(struct mst_stored_hold, name), type                                        \
    }
static const struct field {
    const char *key;
    size_t offset;
    field_type type;
} fields[] = {
    FIELD(gang, TEXT),        FIELD(until, TIME),      FIELD(scheduler, TEXT),
    FIELD(created, TIME),     FIELD(since, TIME),      FIELD(credit, COUNT),
    FIELD(patience, TIME),    FIELD(vanished, TIME),   FIELD(workload, HASH),
    FIELD(replica, COUNT),    FIELD(wanted, COUNT),    FIELD(completing, COUNT),
    FIELD(part, HASH),        FIELD(minimum, SIGNED),  FIELD(priority, SIGNED),
    FIELD(fixed, COUNT),      FIELD(reclaimed, COUNT), FIELD(queue, TEXT),
    FIELD(pool, TEXT),        FIELD(requests, TEXT),   FIELD(started, TIME),
    FIELD(first_start, TIME), FIELD(runtime, COUNT),   FIELD(deadline, SIGNED),
    FIELD(grace, SIGNED),     FIELD(like, TEXT),       FIELD(uid, HASH),
    FIELD(leaves, TIME),      FIELD(wait, COUNT),      FIELD(index, HASH),
    FIELD(limit, TIME),       FIELD(advanced, TIME),   FIELD(begun, TIME),
    FIELD(devices, TEXT),     FIELD(progress, TIME),   FIELD(loss, COUNT),
    FIELD(node, TEXT),
};
#define NODE (&fields[MST_COUNT(fields) - 1])

bool mst_stored_print(const struct mst_stored_hold *last, const struct mst_stored_hold *next,
                      struct mst_buf *out)
{
    const size_t begin = out->n;
    bool valid = true;
    for (const struct field *f = fields; f <= NODE; f++) {
        const void *old = (const char *)last + f->offset, *value = (const char *)next + f->offset;
        const struct mst_str *text = value;
        const int64_t *number = value;
        if (f != NODE && (f->type == TEXT ? mst_str_eq(*text, *(const struct mst_str *)old)
                                          : *number == *(const int64_t *)old))
            continue;
        mst_buf_printf(out, " %s=", f->key);
        if (f->type == TEXT)
            mst_buf_str(out, *text);
        else if (f->type == TIME && *number)
            mst_time_print(*number, 0, out);
        else
            mst_buf_printf(out, "%lld", (long long)*number);
        /* A tenant chooses some of the names, and could add words of its own. */
        valid &= f->type != TEXT || !mst_str_contains(*text, " ");
    }
    if (!valid || out->n > MST_STORED_BYTES_MAX)
        out->n = begin;
    return out->n > begin;
}

struct mst_str mst_stored_cut(struct mst_str *rest, char separator)
{
    const char *end = rest->n ? memchr(rest->p, separator, rest->n) : NULL;
    const struct mst_str head = { rest->p, end ? (size_t)(end - rest->p) : rest->n };
    *rest = end ? (struct mst_str){ end + 1, rest->n - head.n - 1 } : MST_STR_NONE;
    return head;
}

/* The bounds let a time and a duration be added in nanoseconds. */
static bool read_number(struct mst_str text, field_type type, int64_t *out)
{
    struct mst_time time;
    if (type == TIME && mst_time_parse(text, &time))
        *out = time.unix_s;
    else if (!mst_str_int64(text, out))
        return false;
    return type == HASH || (type == SIGNED ? *out == (int32_t)*out : *out == (uint32_t)*out);
}

bool mst_stored_next(struct mst_str *rest, struct mst_stored_hold *hold)
{
    while (rest->n && rest->n <= MST_STORED_BYTES_MAX) {
        struct mst_str value = mst_stored_cut(rest, ' ');
        const struct mst_str key = mst_stored_cut(&value, '=');
        for (const struct field *f = fields; value.p && f <= NODE; f++) {
            void *to = (char *)hold + f->offset;
            if (!mst_str_is(key, f->key))
                continue;
            if (f->type == TEXT)
                *(struct mst_str *)to = value;
            else if (!read_number(value, f->type, to))
                return false;
            if (f == NODE)
                return hold->gang.n && (hold->since || hold->leaves) && hold->deadline >= 0 &&
                       hold->grace >= 0;
        }
    }
    return false;
}

const struct mst_condition *mst_stored_find(const mst_conditions *list,
                                            struct mst_stored_hold *ret_first)
{
    const struct mst_condition *found = mst_condition_find(list, MST_COND_RESTARTING);
    if (!found || !mst_str_is(found->status, "True"))
        return NULL;
    struct mst_str rest = found->message;
    *ret_first = (struct mst_stored_hold){ 0 };
    return mst_stored_next(&rest, ret_first) ? found : NULL;
}

struct mst_str mst_stored_by(const struct mst_object *object)
{
    const bool group =
        object->kind == MST_KIND_POD_GROUP || object->kind == MST_KIND_COMPOSITE_POD_GROUP;
    struct mst_stored_hold first;
    return (group || object->kind == MST_KIND_POD) &&
                   mst_stored_find(group ? &object->u.group.conditions
                                         : &object->u.pod.status.conditions,
                                   &first)
               ? first.scheduler
               : MST_STR_NONE;
}
