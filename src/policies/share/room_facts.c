/*
 * room_facts.c - keeps room, pauses and the turn within a team in the conditions of their jobs.
 *
 * The facts are read whenever the ledger is built: by a new leader, or after queues are edited.
 */
#include "backlog/facts.h"
#include "backlog/reservation.h"
#include "share/reclaim.h"
#include "share/share_internal.h"

static const char *label_of(const struct mst_share *s, uint32_t team, struct mst_arena *arena)
{
    const struct mst_str name = team == MST_TEAM_ROOT
                                    ? MST_STR("the cluster")
                                    : mst_sym_str(s->engine->syms, s->teams[team].name);
    return mst_arena_printf(arena, "in %.*s, passable until ", MST_ARG(name)).p;
}

bool mst_has_room_facts(const struct mst_share *s, struct mst_ref job)
{
    const struct mst_reserved_message m = mst_reserved_message_of(&s->engine->cluster, job);
    return m.facts[MST_FACT_ROOM].n || m.facts[MST_FACT_PAUSE].n || m.facts[MST_FACT_TURN].n;
}

void mst_room_facts_touch(struct mst_share *s, uint32_t slot)
{
    mst_group_log_add(&s->room_jobs, slot);
    s->review_ns = MST_MIN(s->review_ns, s->engine->now_ns);
}

static void write_job(struct mst_share *s, uint32_t slot)
{
    const struct mst_share_job *job = mst_pending_job(s, slot);
    const int64_t now_ns = s->engine->now_ns;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) rooms = { 0 };
    MST_EACH_ANCESTOR (team, s, job ? job->leaf : MST_TEAM_NONE) {
        const struct mst_room *room = &s->teams[team].room;
        if (room->holder == slot && room->silent_ns <= now_ns)
            mst_buf_printf(&rooms, "%s%s%s", rooms.n ? " and " : "", label_of(s, team, &arena),
                           mst_message_time_text(room->passable_ns, &arena).p);
    }
    struct mst_str facts[MST_FACTS] = { [MST_FACT_ROOM] = mst_buf_span(&rooms) };
    if (job && job->pause_ns > now_ns)
        facts[MST_FACT_PAUSE] = mst_message_time_text(job->pause_ns, &arena);
    const struct mst_ref entity = mst_slot_entity(s, slot);
    const bool shown =
        rooms.n || mst_reserved_message_of(&s->engine->cluster, entity).facts[MST_FACT_NODES].n;
    if (shown && mst_job_keeps_turn(s, slot))
        facts[MST_FACT_TURN] = MST_STR("its team");
    mst_reserved_set_room(s->engine, entity, facts);
}

void mst_room_facts_write(struct mst_share *s)
{
    MST_EACH_ITEM (slot, s->room_jobs.rows)
        write_job(s, *slot);
    mst_group_log_clear(&s->room_jobs);
}

static void read_job(struct mst_share *s, struct mst_ref entity)
{
    if (!mst_has_room_facts(s, entity))
        return;
    const struct mst_reserved_message m = mst_reserved_message_of(&s->engine->cluster, entity);
    const uint32_t slot = mst_entity_slot(entity);
    const struct mst_share_job *job = mst_pending_job(s, slot);
    mst_room_facts_touch(s, slot); /* What no longer holds is removed. */
    if (!job || job->leaf == MST_TEAM_NONE)
        return;
    const struct mst_reservation_args *args = &s->engine->frameworks[job->profile].reservation;
    const int64_t now_ns = s->engine->now_ns, max_ns = now_ns + 2 * mst_patience_max(args);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_EACH_ANCESTOR (team, s, job->leaf) {
        const int64_t passable_ns =
            mst_message_time(m.facts[MST_FACT_ROOM], label_of(s, team, &arena), max_ns);
        if (passable_ns)
            mst_room_resume(s, slot, team, passable_ns);
    }
    const int64_t pause_ns = mst_message_time(m.facts[MST_FACT_PAUSE], "", max_ns);
    if (pause_ns > MST_MAX(now_ns, job->pause_ns))
        mst_room_pause(s, slot, pause_ns);
}

void mst_room_facts_read(struct mst_share *s)
{
    const struct mst_cluster *c = &s->engine->cluster;
    if (s->room_layout == mst_ledger_of(s->engine)->layout)
        return;
    s->room_layout = s->ledger.layout;
    for (uint32_t row = 0; row < c->groups.n; row++)
        if (c->groups.v[row].reserved.status.n && mst_tree_first_pod(c, row) != MST_ROW_NONE)
            read_job(s, mst_group_ref(c, row));
    for (uint32_t row = 0; row < c->pods.n; row++)
        if (c->pods.v[row].reserved && c->pods.v[row].group == MST_ROW_NONE)
            read_job(s, mst_pod_ref(row));
}

void mst_rooms_load(struct mst_engine *engine)
{
    if (engine->share)
        mst_room_facts_read(engine->share);
}
