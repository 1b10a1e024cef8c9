/*
 * cluster_helper.h - a cluster made from manifests, and short ways to ask one plugin about it.
 *
 *     struct mst_fixture *f = fixture_new("kind: Node ...");
 *     struct fixture_plugin p = fixture_plugin(f, &mst_plugin_node_name, NULL);
 *     t_str(t, fixture_verdict(f, &p, "a", "n1"), "Success");
 *     fixture_plugin_done(&p);
 *     fixture_free(f);
 *
 * Objects are decoded, defaulted and admitted as the API server does; anything wrong with them ends
 * the program. Pods without a node get profile 0. Pods are named "ns/name" or, in namespace
 * default, "name". Texts live as long as the fixture.
 */
#ifndef MST_CLUSTER_HELPER_H
#define MST_CLUSTER_HELPER_H

#include <stdio.h>

#include "api/api.h"
#include "cluster/affinity.h"
#include "cluster/cluster.h"
#include "codec/yaml.h"
#include "framework/plugin.h"

struct mst_fixture {
    struct mst_syms *syms;
    struct mst_arena arena;
    struct mst_diags diags;
    struct mst_cluster cluster;
    struct mst_gates gates;
    struct mst_api api;
    struct mst_view view;
};

void fixture_die(struct mst_fixture *f, const char *what);

/* The system classes are built in; a fixture has no others. */
bool fixture_no_class(void *ctx, struct mst_str name, struct mst_class_ref *out);

bool fixture_object(void *ctx, struct mst_object *object);

/* Adds or updates the objects of a text. */
void fixture_apply(struct mst_fixture *f, const char *yaml);

struct mst_fixture *fixture_new(const char *yaml);

void fixture_free(struct mst_fixture *f);

/* Rows by name; what does not exist ends the program. */
uint32_t fixture_pod(struct mst_fixture *f, const char *name);

uint32_t fixture_node(struct mst_fixture *f, const char *name);

uint32_t fixture_group(struct mst_fixture *f, const char *name);

const struct mst_class *fixture_class(struct mst_fixture *f, const char *pod);

/* ---- asking a plugin ---- */

struct fixture_plugin {
    const struct mst_plugin *plugin;
    void *instance;
};

/* `args` is YAML, NULL for none. An error goes to `err`, or ends the program when that is NULL. */
struct fixture_plugin fixture_plugin_try(struct mst_fixture *f, const struct mst_plugin *plugin,
                                         const char *args, struct mst_err *err);

struct fixture_plugin fixture_plugin(struct mst_fixture *f, const struct mst_plugin *plugin,
                                     const char *args);

void fixture_plugin_done(struct fixture_plugin *p);

enum { FIXTURE_REJECT = 5 << MST_VERDICT_SLOT_SHIFT };

/*
 * Verdicts of all rows, asked for in one range and row by row, which must agree. NULL when
 * PreFilter did not succeed; `out` has its answer.
 */
mst_verdict *fixture_filter(struct mst_fixture *f, const struct fixture_plugin *p, const char *pod,
                            struct mst_pre_filter *out);

/* "Success", "Skip", "PreFilter CODE: reason", or "CODE: reason, reason". */
struct mst_str fixture_verdict(struct mst_fixture *f, const struct fixture_plugin *p,
                               const char *pod, const char *node);

/* Raw scores of all rows, in one range and row by row; NULL when PreScore did not succeed. */
int64_t *fixture_scores(struct mst_fixture *f, const struct fixture_plugin *p, const char *pod,
                        struct mst_pre_score *out);

enum { FIXTURE_SKIPPED = -1000, FIXTURE_FAILED = -2000 };

int64_t fixture_score(struct mst_fixture *f, const struct fixture_plugin *p, const char *pod,
                      const char *node);

/* ---- events ---- */

struct mst_node_facts *fixture_facts(struct mst_fixture *f, const char *node);

/* The hint of the plugin's registration that has this resource and these actions. */
mst_hint fixture_hint(struct mst_fixture *f, const struct fixture_plugin *p, const char *pod,
                      const struct mst_cluster_event *event);

/* What the plugin says when `node` becomes what `yaml` says (NULL before: it is new). */
mst_hint fixture_node_hint(struct mst_fixture *f, const struct fixture_plugin *p, const char *pod,
                           const char *node, const char *yaml, uint32_t action);

#endif
