/*
 * store.h - the model server's objects, as JSON, with every version they have had.
 *
 * Invariants: one counter gives all resource versions. Versions are immutable and in the arena.
 */
#ifndef MST_DAEMON_SIM_STORE_H
#define MST_DAEMON_SIM_STORE_H

#include "api/kinds.h"
#include "base/map.h"
#include "codec/doc.h"
#include "sim.h"

#define KIND_LEASE MST_KIND_COUNT

struct version {
    struct object *object;
    const struct version *previous; /* NULL: the first */
    uint64_t number;
    bool deleted; /* the content is then the last there was */
    struct mst_str json;
    const struct mst_value *value;
};

/* A name. An object that is deleted and created again has the same one. */
struct object {
    mst_kind kind;
    const char *ns, *name;
    const struct version *newest; /* NULL: it never existed */
    void *owner;                  /* for whoever creates it */
};

struct store {
    struct mst_map by_key;
    MST_VEC(struct object *) objects[KIND_LEASE + 1];
    MST_VEC(const struct version *) log; /* version number - 1 */
    uint64_t compacted;                  /* watches cannot start before this version */
    struct mst_arena scratch;            /* of the edit in progress */
};

extern struct store store;

void store_done(void);

/* Made if it is new. `ns` is empty for a cluster-scoped kind. */
struct object *store_object(mst_kind kind, struct mst_str ns, struct mst_str name);
/* NULL unless it exists now. */
const struct mst_value *store_value(const struct object *object);
/* An absent span unless it exists and has text at the path. */
struct mst_str store_text(const struct object *object, const char *path);

/* NULL unless it exists and has a condition of this type. */
const struct mst_value *store_condition(const struct object *object, const char *type);
const struct mst_value *condition_of(const struct mst_value *object, const char *type);

/* `json` has neither type nor identity: both are filled in. */
void store_create(struct object *object, struct mst_str json);
/* An editable copy of an object that exists, in `store.scratch`, for store_update. */
struct mst_doc *store_edit(const struct object *object);
/* As in Kubernetes, an update that changes nothing makes no version. */
void store_update(struct object *object, struct mst_doc *doc);
/* store_update with a strategic merge patch. */
void store_patch(struct object *object, struct mst_str patch);
/* Does nothing unless it exists. */
void store_delete(struct object *object);

/* In `store.scratch`. */
const struct mst_value *store_parse(struct mst_str json);
/* A strategic merge patch, with the merge keys of conditions, reservedFor and finalizers. */
void patch_apply(struct mst_doc *doc, const struct mst_value *patch);

#endif
