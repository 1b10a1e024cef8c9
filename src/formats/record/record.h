/*
 * record.h - a run as a file: every input of the engine in order, and a hash of what it did.
 *
 * JSON lines. The first says how the engine was made, then one line per event and per step, then
 * the end. "body" is what an extender answered: a replay asks nobody. Effects are kept as hashes:
 * enough to say where a replay first differs. In a simulation, "stored":true marks an object that
 * comes from a real API server; the others have their spec as it was written. Objects are redacted
 * (mst_redact_for_replay).
 *
 *   {"muster":"recording","version":4,"profile":"muster","gates":"A=true,...","config":"...",
 *    "cluster":"live","rehearses":true,"rulesOff":"a,b","unschedulableSeconds":300,"seed":7}
 *   {"at":NS,"set":{object}}            {"at":NS,"remove":{"kind":..,"namespace":..,"name":..}}
 *   {"at":NS,"done":ID,"body":"..."}    {"at":NS,"failed":ID,"reason":"..."}
 *   {"at":NS,"aside":{"lineage":N,"gang":N,"until":NS,"unread":false}}
 *   {"at":NS,"step":N,"effects":COUNT,"hash":"..."}
 *   {"at":NS,"flush":N,"effects":COUNT,"hash":"..."}      what was left when attempts were over
 *   {"end":true,"steps":N,"effects":COUNT,"hash":"..."}
 */
#ifndef MST_RECORD_H
#define MST_RECORD_H

#include <stdio.h>

#include "base/log.h"
#include "engine/engine.h"

/* Older versions have the same lines, and come from engines that decided otherwise. */
enum { MST_RECORD_VERSION = 4, MST_RECORD_VERSION_MIN = 2 };

enum { MST_RECORD_MODE = 0600 };

/* Opens an empty file with that mode, even if it exists. Returns NULL and sets errno on failure. */
FILE *mst_record_create(const char *path);

/* A running hash over effects: same bytes, same value. Zero-initialised is the beginning. */
struct mst_effect_hash {
    uint64_t hash;
    uint64_t steps, effects;
    int64_t id_shift; /* A replay has made so many more effects than its recording. */
    struct mst_buf scratch;
};
/* The hash of this step alone; the running one takes it in. */
uint64_t mst_effect_hash_step(struct mst_effect_hash *hash, const struct mst_effects *effects,
                              int64_t now_ns);
void mst_effect_hash_done(struct mst_effect_hash *hash);

struct mst_recorder {
    FILE *file;       /* borrowed */
    const char *path; /* for errors */
    struct mst_syms *syms;
    struct mst_buf line;
    struct mst_arena arena;
    struct mst_effect_hash hash;
    bool live;   /* Each line is flushed, so that a crash loses none. */
    bool failed; /* a write failed; said once, by mst_recorder_end */
};

/* How the engine was made, as far as a replay must know. */
struct mst_recording_head {
    bool upstream;
    const struct mst_gates *gates;
    struct mst_str config; /* text of the configuration file, absent: the default one */
    bool random_ties;
    uint64_t seed;
    bool live, rehearses;                       /* See mst_engine_options. */
    struct mst_opt_int unschedulable_timeout_s; /* a flag of the scheduler, so not in `config` */
    struct mst_str rules_off;                   /* names, as mst_rules_parse reads them */
};

void mst_recorder_begin(struct mst_recorder *recorder, FILE *file, const char *path,
                        struct mst_syms *syms, const struct mst_recording_head *head);
void mst_recorder_event(struct mst_recorder *recorder, const struct mst_event *event,
                        int64_t now_ns);
void mst_recorder_step(struct mst_recorder *recorder, const struct mst_effects *effects,
                       int64_t now_ns);
void mst_recorder_flush(struct mst_recorder *recorder, const struct mst_effects *effects,
                        int64_t now_ns);
/* The last line. Errors MST_EIO when any line could not be written. */
mst_rc mst_recorder_end(struct mst_recorder *recorder, struct mst_err *err) MST_WARN_UNUSED;
void mst_recorder_done(struct mst_recorder *recorder);

/* What a replay found. */
struct mst_replay {
    uint64_t events, steps, effects;
    bool same;
    bool whole;                /* The recording has its last line. */
    struct mst_buf difference; /* for people, when not the same */
};

/*
 * Feeds a recording to a new engine and compares what it does.
 *
 * text      the whole file. It may break off, also within a line.
 * Errors    MST_EDECODE and the like: this is no recording, or it is damaged ("line N: ...").
 */
mst_rc mst_replay_run(struct mst_str text, const struct mst_registry *registry,
                      const struct mst_log *log, struct mst_replay *out, struct mst_err *err)
    MST_WARN_UNUSED;
void mst_replay_done(struct mst_replay *replay);

#endif
