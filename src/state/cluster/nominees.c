/*
 * nominees.c - see nominees.h.
 */
#include "cluster/nominees.h"

#include "cluster/reserved.h"

const struct mst_nominee_texts mst_nominee_texts[MST_NOMINEE_KINDS] = {
    [MST_NOMINEE_POD] = { NULL, "the free capacity is held for nominated pods" },
    [MST_NOMINEE_RESERVED] = { MST_REASON_RESERVED,
                               "the free capacity is reserved for a gang ahead of it" },
    [MST_NOMINEE_VACATED] = { "node(s) were being cleared for a waiting job",
                              "the free capacity is held for a job for which pods are moving" },
    [MST_NOMINEE_MOVE] = { "node(s) were held for a pod that is moving",
                           "the free capacity is held for a pod that is moving" },
    [MST_NOMINEE_RESTART] = { MST_REASON_HELD,
                              "the free capacity is held for a restarting gang or service" },
};

bool mst_job_is_nominated_to(const struct mst_cluster *c, struct mst_ref job, mst_sym node)
{
    const uint32_t row = mst_nodes_row(&c->nodes, node);
    uint32_t pod = row == MST_ROW_NONE ? row : mst_cluster_nominated_first(c, row);
    while (pod != MST_ROW_NONE &&
           (c->pods.v[pod].nominee != MST_NOMINEE_POD || !mst_nominee_is_of(c, pod, job)))
        pod = c->pods.v[pod].nominated_next;
    return pod != MST_ROW_NONE;
}
