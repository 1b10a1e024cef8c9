/*
 * preflight.h - the checks of muster preflight. Objects are inspected one at a time, as untyped
 * documents, because the interesting ones have versions that the decoder rejects.
 */
#ifndef MST_PREFLIGHT_H
#define MST_PREFLIGHT_H

#include "api/installation.h"
#include "base/map.h"
#include "client/client.h"
#include "codec/doc.h"
#include "codec/documents.h"
#include "packing/levels.h"
#include "teams/tree.h"
#include "view/findings.h"

enum { MST_SERVER_OLDEST = 29, MST_SERVER_NEWEST = 38 };
#define MST_ACCOUNT_PREFIX "system:serviceaccount:"

/* One verb on one resource, from deploy/base/rbac.yaml. */
struct mst_permission {
    struct mst_str group, resource, verb;
    struct mst_str name; /* of the only object; may be empty */
    bool namespaced, missing;
};

/* A running scheduler other than muster. */
struct mst_other_scheduler {
    struct mst_str object, ns;
    struct mst_str config_map; /* that holds its --config; may be empty */
    bool configured;           /* its names are in a --config file */
    bool same_name;
};

/* A Volcano PodGroup, by its object and its unfinished pods. */
struct mst_volcano_group {
    struct mst_str name, class_name;
    int32_t priority; /* the lowest of its pods */
    bool has_pods, pending, runs;
    bool waits; /* and may preempt */
};

struct mst_volcano_facts {
    MST_VEC(struct mst_volcano_group) groups;
    struct mst_map group_ids; /* "ns/name" -> index */
    struct mst_map classes;   /* name -> value; INT32_MIN if it never preempts */
    bool queues_listed, has_root, has_default;
};

/* An object that defines team queues. */
struct mst_defined_queue {
    mst_team_source source;
    struct mst_str object, rules;
};

struct mst_daemon {
    struct mst_str object;
    const struct mst_pod_spec *spec;
};

/* A pod or a pod template with devices or claims. */
struct mst_device_pod {
    struct mst_str workload;
    mst_sym ns;
    bool is_template;
    bool is_unknown; /* The workload does not show its pods, so `value` may get any device. */
    const struct mst_value *value; /* only the fields that admission policies read */
};

struct mst_limit_facts {
    bool awaited;    /* Files or values, which are read after the cluster, may bring the queues. */
    bool policy_off; /* by the chart's values */
    struct mst_team_tree *tree;
    const struct mst_value *args, *profiles; /* the argument `queues`, and its configuration's */
    struct mst_installation planned;         /* by the chart's values */
    struct mst_map namespace_queues;         /* namespace -> its label, or MST_SYM_NONE */
    struct mst_map owners;                   /* workload -> the symbol of its controller */
    struct mst_map kept;
    MST_VEC(struct mst_device_pod) pods;
};

/* Texts live in findings.arena. The maps are sets unless noted. */
struct mst_preflight {
    bool live;
    uint32_t from, to; /* minor versions; 0: unknown */
    struct mst_str scheduler_name, user, ns;
    struct mst_str file; /* being read; names documents without metadata */
    struct mst_findings findings;
    struct mst_map served;         /* "group/version/plural" and "group/plural" */
    struct mst_map config_maps;    /* "ns/name" of a scheduler configuration -> it has our name */
    struct mst_map node_users;     /* node -> which schedulers have pods there */
    struct mst_str shared_example; /* the first node that has both */
    uint32_t own_pods, shared_nodes;
    uint32_t components, monitors, pods, groups; /* how many of each were inspected */
    bool installed, discovery_failed;
    struct mst_str own_ns, own_config_map; /* with the --config of a muster pod; may be empty */
    uint32_t queue_sources;                /* bit i: a configuration has mst_team_source i */
    MST_VEC(struct mst_defined_queue) queues;
    struct mst_limit_facts limits;
    struct mst_volcano_facts volcano;
    struct mst_cluster cluster; /* It has only nodes and their devices. */
    struct mst_levels levels;
    struct mst_installation installation;
    struct mst_map adopted; /* These namespaces have the label. */
    MST_VEC(struct mst_daemon) daemons;
    MST_VEC(struct mst_other_scheduler) schedulers;
    MST_VEC(struct mst_permission) permissions;
    MST_VEC(const struct mst_value *) rbac; /* roles and bindings from files */
};

#define MST_PREFLIGHT_TEXT(p, ...) mst_arena_printf(&(p)->findings.arena, __VA_ARGS__)
/* Arguments in the order of struct mst_finding. */
#define MST_PREFLIGHT_ADD(p, level, ...)                                                           \
    mst_findings_add(&(p)->findings, (struct mst_finding){ MST_FINDING_##level, __VA_ARGS__ })

/* The array at a path, or an empty one. */
const struct mst_value *mst_preflight_list(const struct mst_value *v, const char *path);
void mst_preflight_serve(struct mst_preflight *p, struct mst_str group, struct mst_str version,
                         struct mst_str plural);
void mst_preflight_inspect(struct mst_preflight *p, const struct mst_document *document);
/* Returns a copy that outlives the document. */
const struct mst_value *mst_preflight_keep(struct mst_preflight *p, const struct mst_value *object);

/* Fills p->installation, p->adopted and p->daemons. */
void mst_preflight_inspect_dedicated(struct mst_preflight *p, const struct mst_document *document,
                                     struct mst_str object);
/* Reports on those, after all of the input. */
void mst_preflight_check_dedicated(struct mst_preflight *p);

/* Fill p->queue_sources from a scheduler profile, and p->queues. */
void mst_preflight_queue_source(struct mst_preflight *p, const struct mst_value *profile);
void mst_preflight_inspect_queue(struct mst_preflight *p, const struct mst_document *document);
/* Reports the queues that are not enforced, after all of the input. */
void mst_preflight_check_queues(struct mst_preflight *p);

/* These fill p->limits. The chart's values must be valid, and replace what the others found. */
void mst_preflight_inspect_limits(struct mst_preflight *p, const struct mst_document *document);
void mst_preflight_limit_config(struct mst_preflight *p, const struct mst_value *config);
void mst_preflight_limit_values(struct mst_preflight *p, const struct mst_value *values);
/* Reports the workloads that can pass a limit on devices, after all of the input. */
void mst_preflight_check_limits(struct mst_preflight *p);
void mst_preflight_limits_done(struct mst_preflight *p);

void mst_preflight_levels_init(struct mst_preflight *p);
void mst_preflight_levels_done(struct mst_preflight *p);
/* Reads the arguments of muster's scheduler profile that decide the levels. */
void mst_preflight_level_args(struct mst_preflight *p, const struct mst_value *profile);
/* Adds a Node, a ResourceSlice or a DeviceClass to p->cluster, if it can be decoded. */
void mst_preflight_inspect_hardware(struct mst_preflight *p, const struct mst_document *document);
/* Reports the levels, after all of the input. */
void mst_preflight_check_levels(struct mst_preflight *p);

/* Fills p->volcano. */
void mst_preflight_inspect_volcano(struct mst_preflight *p, const struct mst_document *document);
/* Reports possible evictions and missing Queues, after all of the input. */
void mst_preflight_check_volcano(struct mst_preflight *p);

extern const unsigned char mst_rbac_manifest[]; /* NUL-terminated; see cmake/rbac.cmake */
/* Fills p->permissions. */
void mst_preflight_need_permissions(struct mst_preflight *p);
struct mst_str mst_preflight_lease_namespace(const struct mst_preflight *p);
void mst_preflight_report_permissions(struct mst_preflight *p);
/* Checks and reports the permissions against p->rbac. */
void mst_preflight_check_roles(struct mst_preflight *p);

/* Fails only if the server's version cannot be read; other failures become findings. */
mst_rc mst_preflight_read_cluster(struct mst_preflight *p, struct event_base *loop,
                                  struct mst_client *client, struct mst_err *err) MST_WARN_UNUSED;
/* Adds the findings that depend on all of the input. */
void mst_preflight_conclude(struct mst_preflight *p);

#endif
