/*
 * scope.h - which namespaces a command shows, or which job.
 */
#ifndef MST_SCOPE_H
#define MST_SCOPE_H

#include "base/mem.h"

struct mst_ns_scope {
    bool all;
    struct mst_str ns;  /* when not all */
    struct mst_str job; /* If set, only this job of `ns` is shown, as in "job/train". */
    const bool *pods;   /* With `job`: marks its unfinished pods, by index of `served`. */
};

/* Whether objects of the namespace are shown. */
static inline bool mst_scope_has(const struct mst_ns_scope *scope, struct mst_str ns)
{
    return scope->all || mst_str_eq(scope->ns, ns);
}

/* Whether the job is shown. `job` may end in the "+PART" of one of its groups. */
static inline bool mst_scope_has_job(const struct mst_ns_scope *scope, struct mst_str ns,
                                     struct mst_str job)
{
    const char *part = job.n ? memchr(job.p, '+', job.n) : NULL;
    if (part)
        job.n = (size_t)(part - job.p);
    return mst_scope_has(scope, ns) && (!scope->job.n || mst_str_eq(scope->job, job));
}

#endif
