/*
 * sim.c - see sim.h.
 */
#include "sim.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/map.h"
#include "base/time_text.h"

enum { TEXT_BYTES_MAX = 4096 };

struct sim sim;

int64_t sim_between(int64_t low, int64_t high)
{
    return low + (int64_t)mst_rng_below(&sim.rng, (uint64_t)(high - low) + 1);
}

bool sim_chance(int64_t percent)
{
    return sim_between(0, 99) < percent;
}

void sim_trace(const char *format, ...)
{
    char line[TEXT_BYTES_MAX];
    va_list args;
    va_start(args, format);
    (void)vsnprintf(line, sizeof(line), format, args);
    va_end(args);
    sim.hash = mst_hash_mix(sim.hash, (uint64_t)sim.now_ns ^ mst_hash(line, strlen(line)));
    if (sim.verbose)
        printf("%9.4f %s\n", (double)sim.now_ns / SECOND, line);
}

void sim_fail(const char *format, ...)
{
    if (sim.failure[0])
        return;
    const int n =
        snprintf(sim.failure, sizeof(sim.failure), "at %.3f s: ", (double)sim.now_ns / SECOND);
    va_list args;
    va_start(args, format);
    (void)vsnprintf(sim.failure + n, sizeof(sim.failure) - (size_t)n, format, args);
    va_end(args);
}

struct mst_str sim_json(const char *format, ...)
{
    char text[TEXT_BYTES_MAX];
    va_list args;
    va_start(args, format);
    const int n = vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    mst_assert(n >= 0 && n < TEXT_BYTES_MAX);
    for (char *p = text; (p = strchr(p, '\''));)
        *p = '"';
    return mst_arena_str(&sim.arena, (struct mst_str){ text, (size_t)n });
}

const char *sim_timestamp(void)
{
    return sim_timestamp_in(0);
}

const char *sim_timestamp_in(int64_t ns)
{
    MST_AUTO(mst_buf) text = { 0 };
    mst_time_print(EPOCH_S + (sim.now_ns + ns) / SECOND, 0, &text);
    return mst_arena_str(&sim.arena, mst_buf_span(&text)).p;
}
