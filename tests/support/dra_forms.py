"""Rewrites objects whose GPUs come from a device plugin, so that they come by DRA."""

import json

from builders import GPU, make

DRA, DRIVER = "resource.k8s.io/v1", "gpu.nvidia.com"


def published(objects, chosen=lambda node: True):
    """Moves the GPUs of each version of the chosen nodes to a ResourceSlice. A DeviceClass provides nvidia.com/gpu."""
    selector = {"cel": {"expression": f"device.driver == '{DRIVER}'"}}
    out = [make("DeviceClass", DRIVER, DRA, spec={"selectors": [selector], "extendedResourceName": GPU})]
    for o in json.loads(json.dumps(objects)):  # The copy shares no parts, as the pods of a gang do.
        if o["kind"] == "Node" and chosen(name := o["metadata"]["name"]):
            spec = {"driver": DRIVER, "nodeName": name,
                    "pool": {"name": name, "generation": 1, "resourceSliceCount": 1}}
            spec["devices"] = [{"name": f"gpu-{i}"} for i in range(o["status"]["allocatable"].pop(GPU))]
            out.append(make("ResourceSlice", f"{name}-gpus", DRA, spec=spec))
            out[-1]["metadata"]["annotations"] = {key: when for key, when in o["metadata"]["annotations"].items()
                                                  if key.endswith(("/arrive-at", "/delete-at"))}
        out.append(o)
    return out


def pod_specs(value):
    if isinstance(value, dict) and "containers" in value:
        yield value
    elif isinstance(value, (dict, list)):
        for part in value.values() if isinstance(value, dict) else value:
            yield from pod_specs(part)


def template(name, **request):
    requests = [{"name": "gpus", "exactly": {"deviceClassName": DRIVER} | request}]
    return make("ResourceClaimTemplate", name, DRA, spec={"spec": {"devices": {"requests": requests}}})


def claimed(objects):
    """Publishes all GPUs, and lets the pods claim them through templates."""
    out, templates = published(objects), {}
    for o in out:
        for spec in pod_specs(o):
            resources = spec["containers"][0]["resources"]
            if count := resources["limits"].pop(GPU, 0):
                resources["claims"] = [{"name": "gpus"}]
                spec["resourceClaims"] = [{"name": "gpus", "resourceClaimTemplateName": f"gpus-{count}"}]
                templates[f"{o['metadata'].get('namespace', '')}/gpus-{count}"] = count
    return [template(name, count=count) for name, count in templates.items()] + out
