/*
 * kinds.h - one descriptor per API kind: its names, how it is decoded, and how it is listed.
 *
 * Invariants: (group, name) is unique, and so is mst_kind_name. Higher layers key sparse tables by
 *             mst_kind and never switch over it, so they need no change for a kind they ignore.
 */
#ifndef MST_KINDS_H
#define MST_KINDS_H

#include "api/api.h"

struct mst_decoder;
struct mst_schema;
struct mst_validator;

enum { MST_KIND_VERSIONS_MAX = 2 };

/* Which readers of a live cluster fetch the kind. */
typedef enum {
    MST_FETCH_NEVER,      /* manifests only */
    MST_FETCH_SNAPSHOT,   /* listed by snapshot, explain, status and top */
    MST_FETCH_WATCH,      /* also watched by the scheduler, in its first version */
    MST_FETCH_DISCOVERED, /* also watched, if a feature gate and API discovery allow it */
    MST_FETCH_ADAPTER,    /* also watched, if an adapter reads it and it is served and permitted */
    MST_FETCH_OWNER,      /* the same, for a workload from which gangs are inferred */
} mst_kind_fetch;

struct mst_kind_info {
    const char *group; /* "" is the core group */
    const char *name;
    const char *qualified_name; /* "Kind.group" if an earlier kind has the same name, else NULL */
    const char *plural;
    const char *versions[MST_KIND_VERSIONS_MAX]; /* preferred first */
    bool namespaced;

    mst_kind_fetch fetch;
    bool optional;     /* may not be served: watched only once API discovery finds it */
    bool numerous;     /* the initial list is worth streaming */
    const char *query; /* extra list parameters, or NULL */

    /* Decodes into mst_object.u; its size is that of the kind's struct. */
    const struct mst_schema *schema;
    /* Every hook may be NULL. `decoded` runs after the schema and may convert to another kind. */
    void (*decoded)(struct mst_decoder *d, struct mst_object *object);
    void (*set_defaults)(struct mst_api *api, struct mst_object *object);
    bool (*admit)(struct mst_api *api, struct mst_object *object, mst_class_lookup *lookup,
                  void *ctx);
    /* NULL checks the metadata, with a DNS subdomain as the name. */
    void (*validate)(struct mst_validator *v, const struct mst_object *object);
};

#define MST_KIND(id, descriptor) extern const struct mst_kind_info descriptor;
#include "api/kinds.def"
#undef MST_KIND

#define MST_EACH_KIND(kind)                                                                        \
    for (mst_kind kind = MST_KIND_UNKNOWN + 1; kind < MST_KIND_COUNT; kind++)

/* Never NULL: MST_KIND_UNKNOWN has empty names and no schema. */
const struct mst_kind_info *mst_kind_info(mst_kind kind);
static inline bool mst_kind_is_owner(mst_kind kind)
{
    return mst_kind_info(kind)->fetch == MST_FETCH_OWNER;
}
/* Returns whether the scheduler watches the kind, and knows its objects as owners of pods. */
static inline bool mst_kind_is_workload(mst_kind kind)
{
    return mst_kind_is_owner(kind) || kind == MST_KIND_STATEFUL_SET || kind == MST_KIND_REPLICA_SET;
}
/* Most objects of these kinds are no gangs, and inputs from before muster read them lack them. */
static inline bool mst_kind_is_optional_owner(mst_kind kind)
{
    return kind == MST_KIND_JOB || kind == MST_KIND_RAY_CLUSTER ||
           kind == MST_KIND_SPARK_APPLICATION;
}
/* MST_KIND_UNKNOWN if no descriptor has this group and name. */
mst_kind mst_kind_find(struct mst_str group, struct mst_str name);
/* The inverse of mst_kind_name, or MST_KIND_UNKNOWN. */
mst_kind mst_kind_named(struct mst_str name);
/* Size of the kind's member of mst_object.u. */
size_t mst_kind_bytes(mst_kind kind);
/* Appends "group/version". A NULL `version` is the preferred one. */
void mst_kind_print_api_version(mst_kind kind, const char *version, struct mst_buf *out);
/* Appends the collection's URL path; an empty `ns` means all namespaces. */
void mst_kind_print_path(mst_kind kind, const char *version, struct mst_str ns,
                         struct mst_buf *out);

#endif
