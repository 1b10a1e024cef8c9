/*
 * loader.h - streams a file into decoded objects, keeping their documents but not the file's text.
 *
 * Invariants: an object's `source` and texts live as long as the loader and the arena of its
 *             mst_api. After the first MST_LOADER_UNPACKED_PODS pods that a server has stored, the
 *             source of such a pod is packed: read it with mst_doc_of or mst_value_unpack.
 */
#ifndef MST_LOADER_H
#define MST_LOADER_H

#include "api/api.h"
#include "base/map.h"
#include "manifest/files.h"

enum { MST_LOADER_UNPACKED_PODS = 1000 };

/* Zero-initialised is valid. */
struct mst_loader {
    /* Called after each read; may be NULL. */
    void (*on_progress)(const struct mst_loader *loader);
    bool drops_managed_fields; /* about half of a stored object; no decision reads them */
    uint64_t read_bytes;
    uint32_t document_count, stored_pod_count;
    bool read_empty_list; /* as kubectl prints when it finds nothing */
    struct mst_syms *texts;
    MST_VEC(const struct mst_value *) volume_sources; /* shared by packed pods */
    struct mst_map volume_source_by_hash;
};

/* Passes the objects of `file` to `each`, which must copy the struct. Errors go to api->diags. */
void mst_loader_read(struct mst_loader *loader, const struct mst_file *file,
                     const struct mst_api *api, bool (*each)(void *ctx, struct mst_object *object),
                     void *ctx);
void mst_loader_done(struct mst_loader *loader);

#endif
