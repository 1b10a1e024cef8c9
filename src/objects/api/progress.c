/*
 * progress.c - see progress.h.
 */
#include "api/progress.h"

enum { LOOP_RESTARTS = 2 };

static const struct mst_pod_progress known[] = {
    { MST_PROGRESS_STARTING, "ContainerCreating", false },
    { MST_PROGRESS_STARTING, "PodInitializing", false },
    { MST_PROGRESS_CRASHING, "CrashLoopBackOff", false },
    { MST_PROGRESS_CRASHING, "RunContainerError", true },
    { MST_PROGRESS_FAILING, "ErrImagePull", false },
    { MST_PROGRESS_FAILING, "ImagePullBackOff", false },
    { MST_PROGRESS_FAILING, "ErrImageNeverPull", false },
    { MST_PROGRESS_FAILING, "InvalidImageName", false },
    { MST_PROGRESS_FAILING, "ImageInspectError", false },
    { MST_PROGRESS_FAILING, "RegistryUnavailable", false },
    { MST_PROGRESS_FAILING, "SignatureValidationFailed", false },
    { MST_PROGRESS_FAILING, "CreateContainerConfigError", false },
    { MST_PROGRESS_FAILING, "CreateContainerError", true },
};

static void take_worse(const struct mst_container_status *c, struct mst_pod_progress *worst)
{
    /* A container can stay terminated for much of its back-off. */
    const bool loops = c->exit_code && c->restarts >= LOOP_RESTARTS;
    const struct mst_str reason = loops ? MST_STR("CrashLoopBackOff") : c->waiting_reason;
    if (!reason.n)
        return;
    for (size_t i = 0; i < MST_COUNT(known); i++)
        if (known[i].state > worst->state && mst_str_is(reason, known[i].reason))
            *worst = known[i];
}

static bool has_devices(const struct mst_syms *syms, const struct mst_container *c)
{
    for (uint32_t i = 0; i < c->resources.limits.n; i++)
        if (mst_str_contains(mst_sym_str(syms, c->resources.limits.v[i].name), "/"))
            return true;
    return c->resources.claims.n > 0;
}

static bool runs(const struct mst_pod *pod, const struct mst_container *c)
{
    for (uint32_t i = 0; i < pod->status.container_statuses.n; i++)
        if (mst_str_eq(pod->status.container_statuses.v[i].name, c->name))
            return pod->status.container_statuses.v[i].running;
    return false;
}

static bool main_container_runs(const struct mst_syms *syms, const struct mst_pod *pod)
{
    bool devices = false;
    for (uint32_t i = 0; i < pod->spec.containers.n; i++) {
        if (!has_devices(syms, &pod->spec.containers.v[i]))
            continue;
        if (runs(pod, &pod->spec.containers.v[i]))
            return true;
        devices = true;
    }
    return !devices && pod->spec.containers.n && runs(pod, pod->spec.containers.v);
}

struct mst_pod_progress mst_pod_progress_of(const struct mst_syms *syms, const struct mst_pod *pod)
{
    struct mst_pod_progress worst = { 0 };
    for (uint32_t i = 0; i < pod->status.init_container_statuses.n; i++)
        take_worse(&pod->status.init_container_statuses.v[i], &worst);
    for (uint32_t i = 0; i < pod->status.container_statuses.n; i++)
        take_worse(&pod->status.container_statuses.v[i], &worst);
    if (worst.state != MST_PROGRESS_FINE && main_container_runs(syms, pod))
        return (struct mst_pod_progress){ 0 };
    return worst;
}
