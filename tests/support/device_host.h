/*
 * device_host.h - DRA for a host of engine_helper.h: manifests, claim writes and the claim
 * controller. Devices belong to the driver d.io and to the DeviceClass gpu.
 */
#ifndef MST_DEVICE_HOST_H
#define MST_DEVICE_HOST_H

#include "engine_helper.h"

#define DRA_KIND "apiVersion: resource.k8s.io/v1\nkind: "

/* Profile muster without the periodic flush, which would hide lost events. */
struct host *device_host_new(void);
/* The same for a host that was made otherwise. */
void device_host_prepare(struct host *h);
void device_host_applyf(struct host *h, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* `access` and `devices` are flow YAML. Devices may consume the 4 `cores` of counter set `s`. */
void device_host_pool(struct host *h, const char *name, const char *access, const char *devices);
/* A node with 8 CPUs and its local pool. */
void device_host_node(struct host *h, const char *name, const char *rack, const char *devices);
/* `request` has further fields of the claim's only request. */
void device_host_claim(struct host *h, const char *name, const char *request);
/* A pod with a claim of its own name. */
void device_host_pod(struct host *h, struct host_pod_spec pod, const char *request);
/* What the claim controller does some time after the pod has gone. */
void device_host_deallocate(struct host *h, const char *claim);
/* "pool/device" of the claim's first device, or "". */
struct mst_str device_host_device(struct host *h, const char *claim);

#endif
