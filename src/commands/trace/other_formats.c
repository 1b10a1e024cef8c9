/*
 * other_formats.c - recognises files that are not read, and says how to get one that is.
 */
#include <fnmatch.h>
#include <stdio.h>

#include "trace/reader_internal.h"

enum { LINES_MAX = 10, LINE_BYTES_MAX = 400 };

#define PIPE "; pipe this into --trace -: "
#define EXPORT "; export with " MST_SACCT_COMMAND
#define BEFORE_JSON "other text precedes the JSON; remove that text"
#define AWK_CPU_JOBS "'BEGIN {OFS=\",\"; print \"job,user,submit,start,end,cpus\"} "

const char *mst_trace_binary_advice(struct mst_str text)
{
    static const struct {
        size_t offset;
        const char *magic, *advice;
    } formats[] = {
        { 0, "\x1F\x8B", "the file is compressed with gzip" PIPE "gzip -dc FILE" },
        { 4, "1AY&SY", "the file is compressed with bzip2" PIPE "bzip2 -dc FILE" },
        { 0, "\3757zXZ", "the file is compressed with xz" PIPE "xz -dc FILE" },
        { 0, "\x28\xB5\x2F\xFD", "the file is compressed with zstd" PIPE "zstd -dc FILE" },
        { 0, "\x04\x22\x4D\x18", "the file is compressed with lz4" PIPE "lz4 -dc FILE" },
        { 0, "PK\x03\x04",
          "the file is a workbook or a zip archive; save a workbook as CSV, and for an archive "
          "pipe this into --trace -: unzip -p FILE" },
        { 0, "\xD0\xCF\x11\xE0", "the file is a workbook; save it as CSV" },
        { 0, "PAR1\x15",
          "the file is Parquet" PIPE "duckdb -csv -c \"FROM read_parquet('FILE')\"" },
        { 0, "SQLite format 3",
          "the file is an SQLite database" PIPE "sqlite3 -csv -header FILE 'SELECT * FROM NAME'" },
    };
    for (size_t i = 0; i < MST_COUNT(formats); i++) {
        const size_t at = formats[i].offset, n = strlen(formats[i].magic);
        if (text.n >= at + n && memcmp(text.p + at, formats[i].magic, n) == 0)
            return formats[i].advice;
    }
    if (text.n >= 512 && memcmp(text.p + 256, "\0ustar", 6) == 0)
        return "the file is a tar archive" PIPE "tar -xOf FILE";
    if (text.n >= 2 && !text.p[0] != !text.p[1])
        return "the file has zero bytes; UTF-16 needs a byte order mark, so save the file as UTF-8";
    return NULL;
}

/*
 * These shell patterns match one of the first lines. Those without advice match a first line that
 * is a row of sacct.
 */
static const struct {
    const char *pattern, *advice;
} texts[] = {
    { "[01]?/[0-3]?/???? ??:??:??;?;*",
      "the file is a PBS accounting log" PIPE "awk -F'[; ]' 'BEGIN {OFS=\",\"; print "
      "\"job,user,submit,start,end,nodes,cpus,gpus,time_limit\"} "
      "$3==\"E\" && !index($4,\"[]\") {gsub(/Resource_List./,\"\"); split(\"\",v); "
      "for (i=5;i<=NF;i++) {split($i,p,\"=\"); v[p[1]]=p[2]} print $4,v[\"user\"],v[\"etime\"],"
      "v[\"start\"],v[\"end\"],v[\"nodect\"],v[\"ncpus\"],v[\"ngpus\"],v[\"walltime\"]}' FILE" },
    { "\"JOB_FINISH\" \"*",
      "the file is LSF's lsb.acct; for its CPUs, without GPUs, pipe this into "
      "--trace -: awk " AWK_CPU_JOBS "/^\"JOB_FINISH\"/ {print $4,$12,$8,$11,$3,$7}' FILE" },
    { "\"JOB_*\" \"[0-9]*", "the file is LSF's event log; use lsb.acct from the same directory" },
    { "*:1?????????*:1?????????*:1?????????*:*:*:*:*:*:*:*:*:*:*",
      "the file is Grid Engine's accounting; for its CPUs, without GPUs, pipe this into --trace -: "
      "awk -F: " AWK_CPU_JOBS "NF>40 && $9 {print $6,$4,$9,$10,$11,$35}' FILE" },
    { "-- M* dump *", "the file is an SQL dump; load it, and for Slurm's database pipe this into "
                      "--trace -: mysql -B -e 'SELECT * FROM CLUSTER_job_table' slurm_acct_db" },
    { "JobId=*", "the file is from scontrol or Slurm's job completion log" EXPORT },
    { "*JOBID *PARTITION *", "the file is from squeue, which lists no ended jobs" EXPORT },
    { "*JobID *", "the columns are not separated" EXPORT },
    { "meta:", "the file looks like sacct --yaml; export with sacct -D --json" },
    { "jobs:", "the file looks like sacct --yaml; export with sacct -D --json" },
    { "*[IWE][01]??? ??:??:??.?????? *", "the log has no jobs; muster logs them at -v=2" },
    { "NAME*  *AGE*", "the file is a table of kubectl; add -o json" },
    { "{", BEFORE_JSON },
    { "{\"*", BEFORE_JSON },
    { "[0-9]*[| ]*:[0-9]*[| ]*cpu=*", NULL },
    { "[0-9]*|*|*[0-9]:[0-9]*", NULL },
    { "[0-9]*  *[0-9]:[0-9]*", NULL },
};

const char *mst_trace_text_advice(struct mst_str text)
{
    for (size_t i = 0; i < MST_COUNT(texts); i++) {
        struct mst_str rest = text;
        for (int k = 0; k < (texts[i].advice ? LINES_MAX : 1) && rest.n; k++) {
            char start[LINE_BYTES_MAX];
            const struct mst_str line = mst_csv_trim(mst_text_take_line(&rest));
            snprintf(start, sizeof(start), "%.*s", (int)MST_MIN(line.n, sizeof(start) - 1), line.p);
            if (fnmatch(texts[i].pattern, start, 0) == 0)
                return texts[i].advice ? texts[i].advice
                                       : "no header found, as after sacct -n" EXPORT;
        }
    }
    return NULL;
}
