/*
 * quotas.h - what is left of a namespace's ResourceQuotas for pods that admission never sees.
 *
 * Usage is counted from the pods, so it never lags behind them. status.used, which comes by another
 * watch, limits only new holds, and amounts that ResourceClaims add to.
 *
 * Owns:   the quotas, what each unfinished pod is charged, and the holds.
 * Source: kubernetes pkg/quota/v1/evaluator/core/pods.go.
 */
#ifndef MST_QUOTAS_H
#define MST_QUOTAS_H

#include "api/api.h"

struct mst_quotas;
struct mst_quotas *mst_quotas_new(struct mst_syms *syms);
/*
 * Counts a pod only if its namespace has a quota at the time, so that the others cost nothing.
 * status.used stands in for the pods that it missed.
 */
struct mst_quotas *mst_quotas_new_lazy(struct mst_syms *syms);
void mst_quotas_free(struct mst_quotas *q);

/* Takes ResourceQuotas, pods and DeviceClasses; ignores the rest. */
void mst_quotas_object(struct mst_quotas *q, const struct mst_object *object, bool exists);

/* Returns whether the namespace has a ResourceQuota. */
bool mst_quotas_apply(const struct mst_quotas *q, mst_sym ns);

struct mst_quota_request {
    struct mst_str holder;     /* unique in the pod's namespace, and without a hold */
    const struct mst_pod *pod; /* defaulted */
    uint32_t count;
    bool renewal; /* it replaces a hold that was no smaller */
};
/*
 * Charges as many of the pods as fit, and returns that number. If it is less than `count`,
 * *ret_limit is as "ResourceQuota team (requests.cpu: 8)", in `arena`.
 */
uint32_t mst_quotas_hold(struct mst_quotas *q, const struct mst_quota_request *request,
                         struct mst_arena *arena, struct mst_str *ret_limit);
/*
 * Admission refuses a pod whose containers omit cpu or memory that a quota limits. Returns that
 * limit as mst_quotas_hold does, with what is missing, or an absent span.
 */
struct mst_str mst_quotas_unspecified(struct mst_quotas *q, const struct mst_pod *pod,
                                      struct mst_arena *arena);
/* No effect without such a hold. */
void mst_quotas_release(struct mst_quotas *q, mst_sym ns, struct mst_str holder);
/* Whether pods and holds together exceed a limit that some hold is charged to. */
bool mst_quotas_exceeded(const struct mst_quotas *q, mst_sym ns);

/* Keeps the charge of a pod that is leaving, until mst_quotas_release. It limits no hold. */
void mst_quotas_stand_in(struct mst_quotas *q, mst_sym ns, struct mst_str pod,
                         struct mst_str holder);
/* Returns whether the pods and holds leave too little of some limit for those charges. */
bool mst_quotas_displace(const struct mst_quotas *q, mst_sym ns);

#endif
