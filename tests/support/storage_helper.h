/*
 * storage_helper.h - storage objects beside the pods and nodes of a fixture.
 */
#ifndef MST_STORAGE_HELPER_H
#define MST_STORAGE_HELPER_H

#include "cluster/volumes.h"
#include "cluster_helper.h"

#define NODE(name, labels)                                                                         \
    "---\nkind: Node\napiVersion: v1\nmetadata: {name: " name ", labels: {" labels "}}\n"
#define POD(name, volumes)                                                                         \
    "---\nkind: Pod\napiVersion: v1\nmetadata: {name: " name ", uid: u-" name "}\n"                \
    "spec: {containers: [{name: c, image: i}], volumes: [" volumes "]}\n"
#define POD_ON(name, node, volumes)                                                                \
    "---\nkind: Pod\napiVersion: v1\nmetadata: {name: " name ", uid: u-" name "}\n"                \
    "spec: {nodeName: " node ", containers: [{name: c, image: i}], volumes: [" volumes "]}\n"
#define PVC(name, spec, meta)                                                                      \
    "---\nkind: PersistentVolumeClaim\napiVersion: v1\nmetadata: {name: " name                     \
    ", namespace: default, uid: c-" name ", " meta "}\nspec: {" spec "}\n"
#define PV(name, spec, meta)                                                                       \
    "---\nkind: PersistentVolume\napiVersion: v1\nmetadata: {name: " name ", " meta                \
    "}\nspec: {" spec "}\nstatus: {phase: Available}\n"
#define CLASS(name, rest)                                                                          \
    "---\nkind: StorageClass\napiVersion: storage.k8s.io/v1\nmetadata: {name: " name "}\n" rest "\n"
#define BOUND "annotations: {pv.kubernetes.io/bind-completed: 'yes'}"
#define CLAIM(name) "{name: v-" name ", persistentVolumeClaim: {claimName: " name "}}"

bool storage_add(void *ctx, struct mst_object *object);

/* Adds or updates the objects of a text, storage objects too. */
void storage_apply(struct mst_fixture *f, const char *yaml);

const struct mst_object *storage_object(struct mst_fixture *f, mst_vol_kind kind, const char *key);

/* A stored object is only as long as its kind needs. */
struct mst_object storage_copy(struct mst_fixture *f, mst_vol_kind kind, const char *key);

/* As no API server leaves it: its defaults have a mode. */
void storage_class_without_mode(struct mst_fixture *f, const char *name);

#endif
