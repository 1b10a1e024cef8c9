/*
 * write.c - see write.h.
 */
#include "api/write.h"

void mst_writes_add(struct mst_writes *writes, struct mst_write write)
{
    if (!(writes->n & (writes->n - 1))) { /* full at every power of two */
        struct mst_write *grown =
            MST_NEW_N(writes->arena, struct mst_write, MST_MAX(2 * (size_t)writes->n, 1u));
        if (writes->n)
            memcpy(grown, writes->v, writes->n * sizeof(*grown));
        writes->v = grown;
    }
    writes->v[writes->n++] = write;
}

uint32_t mst_write_texts(struct mst_write_payload *payload,
                         struct mst_str *out[MST_WRITE_TEXTS_MAX])
{
    if (payload->op == MST_WRITE_SELECT_NODE) {
        out[0] = &payload->pvc.node;
        out[1] = &payload->pvc.order;
        return 2;
    }
    if (payload->op != MST_WRITE_BIND_PV) {
        out[0] = &payload->json.body;
        return 1;
    }
    out[0] = &payload->pv.claim_ns;
    out[1] = &payload->pv.claim_name;
    out[2] = &payload->pv.claim_uid;
    return 3;
}
