/*
 * check_names.c - no write to a job's namespace names another job's namespace or objects.
 *
 * Each of those names has the number of its job after a prefix (workload.c).
 */
#include <ctype.h>
#include <stdlib.h>

#include "check.h"

#define NAMESPACES "/namespaces/"

static bool names_other_job(const char *body, const char *prefix, long own)
{
    for (const char *at = body; (at = strstr(at, prefix)) != NULL;) {
        at += strlen(prefix);
        if (isdigit((unsigned char)*at) && strtol(at, NULL, 10) != own)
            return true;
    }
    return false;
}

void check_names(const struct exchange *x)
{
    static const char *const prefixes[] = { "team-", "job-", "pod-", "claim-" };
    const char *ns = strstr(x->path, NAMESPACES);
    /* No tenant reads kube-system. An Event about a node goes to default, which has no job. */
    if (!ns || !x->body.n || strstr(x->path, NAMESPACES "kube-system/"))
        return;
    const char *team = strstr(ns, "/team-");
    const long own = team ? strtol(team + strlen("/team-"), NULL, 10) : -1;
    MST_AUTO(mst_buf) body = { 0 };
    for (size_t i = 0; i < x->body.n; i++) /* Protobuf has zeros. */
        mst_buf_char(&body, x->body.p[i] ? x->body.p[i] : ' ');
    mst_buf_char(&body, '\0');
    for (size_t i = 0; i < MST_COUNT(prefixes); i++)
        if (names_other_job(body.p, prefixes[i], own))
            sim_fail("%s %s names another namespace's object: %s", x->method, x->path, body.p);
    sim.counts[COUNT_STRANGER] += strstr(body.p, "a job of another namespace (UID uid-") != NULL;
    sim.counts[COUNT_HIDDEN_REFUSAL] += strstr(body.p, "cannot evict pod of another") != NULL;
}
