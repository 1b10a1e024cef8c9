/*
 * reader_internal.h - the state that the header, row and file readers share.
 */
#ifndef MST_TRACE_READER_INTERNAL_H
#define MST_TRACE_READER_INTERNAL_H

#include "codec/encoding.h"
#include "codec/json.h"
#include "trace/csv.h"
#include "trace/values.h"

#define MST_SACCT_COMMAND                                                                          \
    "sacct -a -D -X -P -o JobID,Account,User,Submit,Eligible,Start,Elapsed,Timelimit,AllocTRES"

#define MST_MIG_REMARK "MIG partitions, rounded up to whole GPUs if no node offers them"
#define MST_DAMAGED_JSON "the JSON is damaged or cut off: %s; export it again"

/* Times come first, and the resources are in the order of mst_trace_resource. */
typedef enum {
    F_SUBMIT,
    F_ELIGIBLE,
    F_START,
    F_END,
    F_DURATION,
    F_LIMIT,
    F_WAIT,
    F_GPUS,
    F_CPU,
    F_MEMORY,
    F_PODS,
    F_NODES,
    F_PRIORITY,
    F_TEAM,
    F_USER,
    F_MODEL,
    F_ID,
    F_ALLOC_TRES,
    F_REQ_TRES,
    F_RESULT,
    FIELDS
} mst_trace_field;

typedef enum { SCOPE_UNSTATED, SCOPE_POD, SCOPE_JOB } mst_trace_scope;

/* The column that provides a field. */
struct mst_trace_source {
    bool present;
    uint32_t column;
    uint32_t rank; /* of its title among the field's; the lowest wins */
    double unit;   /* that its title states, or 0 */
    mst_trace_scope scope;
};

/* Slurm's database numbers GPUs, licences and the like from 1001, in another order at each site. */
struct mst_site_tres {
    struct mst_str id;
    bool gpus, seen;
};

static inline bool mst_trace_is_site_tres(struct mst_str id)
{
    double number;
    return id.n == 4 && mst_trace_bare_number(id, '.', &number) && number > 1000;
}

struct mst_trace_reader {
    struct mst_trace *trace;
    struct mst_diags *diags;
    struct mst_csv csv;
    struct mst_notation notation;
    struct mst_trace_source sources[FIELDS];
    bool accounting;           /* as in the options */
    mst_trace_format detected; /* from the first file; MST_TRACE_CSV for all with a header */
    bool has_moment;
    bool cells_have_units;       /* a time is written like 11h */
    mst_moment_kind moment_kind; /* of the first time in the file */
    struct mst_buf scratch;
    struct mst_diags odd; /* one error for each row that cannot be read */
    bool refused;         /* The last of them concerns the whole file. */
    bool ignores_models;
    struct mst_trace_source other_team; /* This is the best column apart from `queue`. */
    bool queue_holds_waits;
    struct mst_str gpu_title; /* This unknown title mentions GPUs. */
    MST_VEC(struct mst_site_tres) site_tres;
    bool gpu_tres_given;
    const char *gpu_tres_guess; /* This is the remark, once an id was taken for GPUs. */
};

/* A few such rows are skipped, and more refuse the file. */
#define MST_ODD_ROW(r, line, col, ...)                                                             \
    mst_diag_add_at(&(r)->odd, MST_DIAG_ERROR, line, col, __VA_ARGS__)

/* Returns true if times are as Slurm stores them: limits are minutes, and 0 is no time. */
static inline bool mst_trace_is_raw_slurm(const struct mst_trace *trace)
{
    return trace->format == MST_TRACE_SACCT_JSON || trace->format == MST_TRACE_SLURM_TABLE;
}

/* Selects the wording of a remark. Either may be NULL. */
static inline const char *mst_trace_wording(const struct mst_trace_reader *r,
                                            const char *for_replay, const char *for_accounting)
{
    return r->accounting ? for_accounting : for_replay;
}

/* Finds the header, fills `sources` and the trace's columns, and leaves `csv` after it. */
bool mst_trace_header_read(struct mst_trace_reader *r, struct mst_str text,
                           const struct mst_trace_options *options);
/* Does the same for a format without a header, whose `titles` are separated by commas. */
bool mst_trace_header_set(struct mst_trace_reader *r, mst_trace_format format, const char *titles,
                          const struct mst_trace_options *options);
/* Turns the current row into a job, a remark or an error. */
void mst_trace_row_read(struct mst_trace_reader *r);

/* These formats put each job into the cells of `csv`, in the order of their titles. */
extern const char mst_swf_titles[], mst_sacct_json_titles[];
bool mst_swf_begins(struct mst_str text);
void mst_swf_read(struct mst_trace_reader *r, struct mst_str text);
void mst_sacct_json_read(struct mst_trace_reader *r, struct mst_str text);
void mst_parts_read(struct mst_trace_reader *r, mst_trace_format format,
                    struct mst_trace_stream *stream, const struct mst_trace_options *options);

/* Moves on to the next file, which must have the same format. False at the end or after errors. */
bool mst_trace_next_file(struct mst_trace_reader *r, struct mst_trace_stream *stream);
/* Sets the file that remarks and odd rows are about, unless that is NULL. */
void mst_trace_set_file(struct mst_trace_reader *r, const char *file);

/* After a whole value, starts `js` on the next one of its text. False at the end. */
bool mst_trace_next_export(struct mst_json *js);

/* These name a format that is not read and the remedy, or return NULL. */
const char *mst_trace_binary_advice(struct mst_str text);
const char *mst_trace_text_advice(struct mst_str text);

/* Takes another column for the team if `queue` holds waits. It runs before the rows are read. */
void mst_trace_doubt_queue(struct mst_trace_reader *r);
/* Adds remarks on whole columns. It runs before the jobs are sorted. */
void mst_trace_doubt_jobs(struct mst_trace_reader *r);

/* Counts a row for the remark `text`, which must live as long as the trace, or be NULL. */
void mst_trace_remark(struct mst_trace *trace, const char *text, bool skipped, uint32_t line);
/* Returns the `partition` of a job that uses this MIG resource, or 0 for an empty name. */
uint32_t mst_trace_partition(struct mst_trace *trace, struct mst_str name);
/* `text` as UTF-8 without NULs, in `scratch`. Bytes that are not UTF-8 are taken as Latin-1. */
struct mst_str mst_trace_text(struct mst_trace_reader *r, struct mst_str text);

#endif
