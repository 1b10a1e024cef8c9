/*
 * explain_target.h - the argument of explain and doctor: a pod, a group or a workload.
 */
#ifndef MST_EXPLAIN_TARGET_H
#define MST_EXPLAIN_TARGET_H

#include "cli/command.h"
#include "cluster/entity.h"
#include "controllers/plan.h"

struct mst_explain_target {
    bool any;       /* no target: everything that is pending */
    bool bare;      /* The argument has only a name; job_argument.h finds its kind. */
    bool qualified; /* The argument names a namespace. */
    mst_entity_kind kind;
    const struct mst_workload_kind *workload; /* if set, instead of `kind` */
    struct mst_workload_kind other; /* the `workload` of an owner that cannot be expanded */
    char other_name[64];
    struct mst_str ns, name;
    uint32_t adapter; /* of a foreign kind, else MST_ADAPTER_COUNT */
};

/* Reads "pod/NAME" or "podgroup/NS/NAME". False after a usage error was printed. */
bool mst_explain_target_read(const struct mst_args *args, struct mst_str context_ns,
                             struct mst_explain_target *out);
/* Reads `text` into a target whose namespace is set. Returns false if the text is invalid. */
bool mst_explain_target_parse(const char *text, struct mst_explain_target *out);
/* Prints that usage error, and returns its exit code. */
int mst_explain_target_invalid(const struct mst_args *args);

#endif
