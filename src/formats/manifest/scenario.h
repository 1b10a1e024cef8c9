/*
 * scenario.h - manifests with times: which object appears, changes, ends and vanishes when.
 *
 * A scenario is plain manifests. Annotations say what plain manifests cannot:
 *   simulate.muster/arrive-at  created then (default 0s); a later document of the same kind,
 *                              namespace and name is an update at its time
 *   simulate.muster/delete-at  deleted then
 *   simulate.muster/run-for    pods: Succeeded that long after they got a node (default: for ever)
 *   simulate.muster/fail-bind  pods: the first N bindings fail
 * Further ones describe failures; see struct mst_faults.
 *
 * Objects that a server has stored already (mst_manifest_is_stored, or listed by ourselves) are
 * taken as they are: their priority, say, was worked out from priority classes that may be gone.
 * What a person wrote replaces the stored object of its name, and what is in a file replaces what
 * was listed.
 *
 * Owns:       everything that was read: texts, tapes, objects.
 * Invariants: documents of one object have strictly growing times of arrival, in order; every
 *             object was decoded and completed; those that no server has stored were admitted and
 *             validated.
 */
#ifndef MST_SCENARIO_H
#define MST_SCENARIO_H

#include "api/api.h"
#include "base/map.h"
#include "controllers/admission.h"
#include "controllers/plan.h"
#include "framework/gates.h"
#include "manifest/evidence.h"
#include "manifest/loader.h"
#include "manifest/node_specs.h"
#include "manifest/priority_classes.h"

/* An input without dates begins on 2026-06-01T00:00:00Z, so that its runs are the same bytes. */
#define MST_SIM_START_S 1780272000LL

#define MST_SCENARIO_PREFIX "simulate.muster/"
#define MST_NEVER INT64_MAX

/* Where a document comes from; a later one replaces an earlier one of the same object. */
typedef enum { MST_DOC_LISTED, MST_DOC_STORED, MST_DOC_WRITTEN } mst_doc_origin;

/* The failures that a document asks for. Zero means none; times count from the start. */
struct mst_faults {
    int64_t fail_ns, unreachable_ns;
    int64_t peers_ns;     /* from the loss of a peer to the pod's own failure */
    int64_t provision_ns; /* from the selection of a node to a StorageClass's new volume */
    uint32_t exit_code, refusals;
    bool zonal; /* A StorageClass's volumes reach one zone, even if many nodes share them. */
    struct mst_str reason;
};

struct mst_scenario_doc {
    struct mst_object object;
    mst_doc_origin origin;
    struct mst_str file;
    int64_t arrive_ns; /* since the start */
    int64_t admit_ns;  /* the same, or for an update the arrival of the object */
    int64_t delete_ns; /* MST_NEVER: not by this document */
    int64_t run_ns;    /* MST_NEVER: for ever */
    uint32_t fail_binds;
    struct mst_faults faults;
    uint32_t next;  /* the next document of this object, UINT32_MAX: none */
    bool update;    /* not the first document of this object */
    bool implied;   /* nobody wrote it: a namespace that some object is in */
    bool generated; /* by a controller during a run; such documents follow all others */
};

enum {
    MST_SCENARIO_OBJECTS_MAX = 4000000,
    MST_FAIL_BINDS_MAX = 1000000,
};

/* A queue, cohort, flavor or Topology of Kueue, or a Queue of KAI. Only the diagnosis reads it. */
struct mst_queue_doc {
    const struct mst_value *source;
    struct mst_str kind, ns, name; /* `ns` is absent but for a LocalQueue */
    mst_doc_origin origin;
};

/* Zero-initialised is valid and empty. */
struct mst_scenario {
    struct mst_syms *syms; /* borrowed */
    struct mst_arena arena;
    struct mst_files files;
    struct mst_loader loader;
    MST_VEC(struct mst_scenario_doc) docs; /* in order of reading */
    struct mst_priority_classes classes;
    int64_t admits_ns;  /* Admission finds the classes of this time since the start. */
    struct mst_api api; /* without diags */
    struct mst_admission admission;
    mst_sym default_storage_class;
    mst_kind queue_kind; /* set after loading: the source of team queues, if they are on */
    struct mst_str scheduler_namespace; /* the installation's, unless set before loading */
    struct mst_str modelled_schedulers; /* set after loading; see queue_maps.h */
    struct mst_map missing_classes;     /* PriorityClasses whose definition was suggested */
    /* See workloads.h. */
    MST_VEC(struct mst_workload_doc) workloads;
    MST_VEC(struct mst_unexpanded) unexpanded;
    MST_VEC(struct mst_runtime_doc) runtimes;
    MST_VEC(struct mst_queue_doc) queues;
    MST_VEC(const struct mst_value *) leases; /* those with muster's name, in any namespace */
    struct mst_evidence evidence;
    int64_t read_s;  /* set before loading: the server's time, if a cluster is read */
    int64_t start_s; /* the present (present.h) */
    MST_VEC(struct mst_failure_event) failed_creates;
    bool has_autoscaler_status; /* The input has Cluster Autoscaler's ConfigMap. */
    struct mst_map ignored;     /* kind -> number of documents */
    uint32_t workload_count;
    uint64_t expanded_pods, expanded_values;
    struct mst_job_names *job_names; /* see job_names.h */
    struct {
        int64_t bytes, cpu_ns;
    } forecasts; /* what they have spent together; see forecast/budget.h */
    bool has_stored_pods;
    mst_node_specs node_specs; /* set before loading, in `arena`: nodes to generate */
    bool assumes_channels;     /* see compute_domains.h */
    bool no_expand;            /* set before loading: workloads create no pods */
    bool imaginary;            /* The input describes no cluster, apart from generated nodes. */
    bool submits;   /* simulate sets it before loading; nodes that are written out clear it. */
    bool has_input; /* a file of the user has a document, or is empty on purpose */
};

/*
 * Reads everything and says all that is wrong with it.
 *
 * paths    as mst_files_add; read after what is in scenario->files already.
 * Diags    an object that was listed and cannot be read costs itself: a warning.
 * Returns  false when there was an error in diags; the scenario must be freed all the same.
 */
bool mst_scenario_load(struct mst_scenario *scenario, struct mst_syms *syms,
                       const struct mst_gates *gates, bool upstream, const char *const *paths,
                       uint32_t path_count, struct mst_diags *diags);
void mst_scenario_done(struct mst_scenario *scenario);
/* An mst_class_lookup whose `ctx` is the scenario. Also finds a named class outside its time. */
bool mst_scenario_find_class(void *ctx, struct mst_str name, struct mst_class_ref *out);
/*
 * Decodes, defaults, admits and validates a manifest that a controller built. The manifest must
 * live as long as the scenario; `out` is not added to it. False after an error in diags.
 */
bool mst_scenario_admit(struct mst_scenario *scenario, const struct mst_value *manifest,
                        struct mst_diags *diags, struct mst_scenario_doc *out);

/*
 * The steps of a server for one decoded object that is created, for mst_scenario_load, replays and
 * whoever is told of objects by a real one. `upstream`: the profile.
 */
struct mst_api mst_scenario_api(struct mst_syms *syms, const struct mst_gates *gates, bool upstream,
                                struct mst_arena *arena, struct mst_diags *diags);
/* "Pod default/a". */
struct mst_str mst_object_label(struct mst_syms *syms, const struct mst_object *object,
                                struct mst_arena *arena);
/* "Pod/default/a": names an object within a run. */
struct mst_str mst_object_key(struct mst_syms *syms, const struct mst_object *object,
                              struct mst_arena *arena);

#endif
