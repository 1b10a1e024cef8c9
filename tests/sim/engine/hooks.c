/*
 * hooks.c - the tables of generators and checks, and the report of a failure.
 */
#include <stdarg.h>

#include "sim.h"

const struct sim_feature *const sim_features[] = {
#define SIM_FEATURE(name) &sim_feature_##name,
#include "features.def"
#undef SIM_FEATURE
    NULL
};

const struct sim_check *const sim_checks[] = {
#define SIM_CHECK(name) &sim_check_##name,
#include "checks.def"
#undef SIM_CHECK
    NULL
};

static struct mst_str queues_text(struct sim *s, const struct sim_pod *p)
{
    const unsigned maybe = p->charge.maybe;
    return mst_arena_printf(&s->world.event, " cpu %lld memory %lld in q%d%s", (long long)p->cpu,
                            (long long)p->memory, maybe ? __builtin_ctz(maybe) : SIM_NONE,
                            maybe == p->charge.surely ? "" : " or another");
}

static void print_world(struct sim *s)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_GROUPS; i++) {
        const struct sim_group *g = &w->groups[i];
        if (g->live)
            printf("#   now g%d: form %d %s %d%s%s%s%s\n", i, g->form, g->gang ? "gang" : "basic",
                   g->min, g->roles ? " roles" : "", g->whole ? " whole" : "",
                   g->one_zone ? " one zone" : "", g->reserves ? " reserves" : "");
    }
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->live || p->succeeded)
            printf("#   now p%d: g%d role %d prio %d n%d%s nominated %d%s%s%s%s%s%s\n", i, p->group,
                   p->role, p->priority, p->node,
                   p->node != SIM_NONE && !w->nodes[p->node].live ? " (deleted)" : "", p->nominated,
                   p->succeeded ? " succeeded" : "", p->deleting ? " terminating" : "",
                   p->gated ? " gated" : "", p->other_scheduler ? " other" : "",
                   s->attempts[i].preparing ? " preparing" : "",
                   w->queues.on ? queues_text(s, p).p : "");
    }
}

void sim_fail(struct sim *s, const char *format, ...)
{
    if (s->failed)
        return;
    va_list args;
    va_start(args, format);
    (void)vsnprintf(s->failure, sizeof(s->failure), format, args);
    va_end(args);
    s->failed = s->unsafe = true;
    if (s->o.trace)
        print_world(s);
    sim_trace(s, "  FAILED: %s\n", s->failure);
}

void sim_flaw(struct sim *s, enum sim_flaw flaw, const char *format, ...)
{
    if (s->failed || s->flaws >> flaw & 1)
        return;
    char text[sizeof(s->failure)];
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    if (!s->flaws)
        memcpy(s->failure, text, sizeof(text));
    s->flaws |= 1u << flaw;
    s->failed = flaw == SIM_FLAW_SCRIPT;
    if (s->o.trace)
        print_world(s);
    sim_trace(s, "  FLAW: %s\n", text);
}

bool sim_excuse(struct sim *s, enum sim_count excuse, bool applies)
{
    s->counts[excuse] += applies;
    return applies;
}
