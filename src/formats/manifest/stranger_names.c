/*
 * stranger_names.c - see stranger_names.h.
 */
#include "manifest/stranger_names.h"

#include <ctype.h>

#include "cluster/strangers.h"
#include "effects/stored_text.h"
#include "manifest/workloads.h"

struct known {
    struct mst_str kind, name;
    mst_sym ns;
};

struct naming {
    struct mst_scenario *scenario;
    struct mst_arena arena;
    struct mst_map by_uid; /* of struct known; it is filled for the first message that needs it */
    bool indexed;
};

static void add(struct naming *n, struct mst_str uid, struct known object)
{
    if (!uid.n || object.ns == MST_SYM_NONE || mst_map_has(&n->by_uid, uid))
        return;
    struct known *kept = MST_NEW(&n->arena, struct known);
    *kept = object;
    mst_map_set(&n->by_uid, uid, (uintptr_t)kept);
}

static void add_object(struct naming *n, const char *kind, const struct mst_meta *meta)
{
    add(n, meta->uid, (struct known){ mst_str_of(kind), meta->name, meta->namespace_ });
}

/* Owner references come last, because a tenant can put any UID into them. */
static void index_objects(struct naming *n)
{
    const struct mst_scenario *s = n->scenario;
    n->indexed = true;
    MST_EACH_ITEM (workload, s->workloads)
        add_object(n, workload->plan.kind->name, &workload->plan.head.meta);
    MST_EACH_ITEM (doc, s->docs)
        add_object(n, mst_kind_name(doc->object.kind), &doc->object.u.meta);
    MST_EACH_ITEM (doc, s->docs) {
        const struct mst_meta *meta = &doc->object.u.meta;
        MST_EACH_ITEM (owner, meta->owners)
            add(n, owner->uid, (struct known){ owner->kind, owner->name, meta->namespace_ });
    }
}

static const struct known *find(struct naming *n, struct mst_str uid)
{
    if (!n->indexed)
        index_objects(n);
    return uid.n ? mst_map_get_ptr(&n->by_uid, uid) : NULL;
}

static bool drop_ending(struct mst_buf *text, const char *ending)
{
    const size_t n = strlen(ending);
    const bool ends = text->n >= n && memcmp(text->p + text->n - n, ending, n) == 0;
    text->n -= ends ? n : 0;
    return ends;
}

/* The words are those that the scheduler uses within one namespace. */
static void print_name(const struct naming *n, const struct known *object, struct mst_buf *out)
{
    if (drop_ending(out, MST_STRANGER_JOB) || drop_ending(out, MST_STRANGER_POD)) {
        for (size_t i = 0; i < object->kind.n; i++)
            mst_buf_char(out, (char)tolower((unsigned char)object->kind.p[i]));
        mst_buf_char(out, ' ');
    }
    mst_buf_printf(out, "%.*s/%.*s", MST_ARG(mst_sym_str(n->scenario->syms, object->ns)),
                   MST_ARG(object->name));
}

static void rewrite(struct naming *n, struct mst_str *message)
{
    if (!mst_str_contains(*message, MST_STRANGER_UID))
        return;
    MST_AUTO(mst_buf) out = { 0 };
    struct mst_str rest = *message;
    mst_buf_str(&out, mst_message_take(&rest, MST_STRANGER_UID));
    while (rest.p) {
        const struct mst_str uid = mst_message_take(&rest, ")");
        const struct known *object = rest.p ? find(n, uid) : NULL;
        if (object)
            print_name(n, object, &out);
        else
            mst_buf_printf(&out, MST_STRANGER_UID "%.*s%s", MST_ARG(uid), rest.p ? ")" : "");
        mst_buf_str(&out, mst_message_take(&rest, MST_STRANGER_UID));
    }
    *message = mst_arena_str(&n->scenario->arena, mst_buf_span(&out));
}

void mst_strangers_name(struct mst_scenario *scenario)
{
    struct naming n = { .scenario = scenario };
    MST_EACH_ITEM (event, scenario->evidence.list)
        rewrite(&n, &event->message);
    MST_EACH_ITEM (doc, scenario->docs) {
        if (doc->object.kind != MST_KIND_POD)
            continue;
        MST_EACH_ITEM (condition, doc->object.u.pod.status.conditions)
            if (mst_str_is(condition->type, "PodScheduled"))
                rewrite(&n, &condition->message);
    }
    mst_map_done(&n.by_uid);
    mst_arena_done(&n.arena);
}
