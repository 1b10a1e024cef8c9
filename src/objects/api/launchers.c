/*
 * launchers.c - see launchers.h.
 */
#include "api/launchers.h"

enum { USER_BYTES_MAX = 253 }; /* An annotation can have any length. */

static const struct mst_launcher launchers[] = {
    { .user_label = "hub.jupyter.org/username" },
    { .user_label = "skypilot-user",
      .job_label = "skypilot-cluster-name",
      .job_kind = "SkyPilot",
      .gang_advice = "set kubernetes.kueue.local_queue_name in SkyPilot's configuration, which "
                     "works without Kueue" },
    { .user_label = "k8s.dstack.ai/user" },
    { .user_annotation = MST_ANN_METAFLOW_USER },
};

const struct mst_launcher *mst_launchers(uint32_t *ret_count)
{
    *ret_count = MST_COUNT(launchers);
    return launchers;
}

static struct mst_str label_of(const struct mst_syms *syms, const struct mst_meta *pod,
                               const char *key)
{
    if (!key || !pod->labels.n)
        return MST_STR_NONE;
    const mst_sym value = mst_labels_get(pod->labels, mst_sym_find(syms, mst_str_of(key)));
    return value == MST_SYM_NONE ? MST_STR_NONE : mst_sym_str(syms, value);
}

struct mst_str mst_launched_by(const struct mst_syms *syms, const struct mst_meta *pod)
{
    for (size_t i = 0; i < MST_COUNT(launchers); i++) {
        const struct mst_launcher *l = &launchers[i];
        const struct mst_str user = l->user_label ? label_of(syms, pod, l->user_label)
                                                  : mst_meta_annotation(pod, l->user_annotation);
        if (user.n && user.n <= USER_BYTES_MAX)
            return user;
    }
    return MST_STR_NONE;
}

bool mst_launcher_retries(const struct mst_syms *syms, const struct mst_meta *pod)
{
    (void)syms;
    return mst_meta_annotation(pod, MST_ANN_METAFLOW_USER).n > 0;
}

struct mst_launched_job mst_launched_job_of(const struct mst_syms *syms, const struct mst_meta *pod)
{
    if (pod->owners.n || !pod->labels.n)
        return (struct mst_launched_job){ 0 };
    for (size_t i = 0; i < MST_COUNT(launchers); i++) {
        const struct mst_str name = label_of(syms, pod, launchers[i].job_label);
        if (name.n)
            return (struct mst_launched_job){ &launchers[i], name };
    }
    return (struct mst_launched_job){ 0 };
}
