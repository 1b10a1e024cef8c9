"""The forms in which a node offers its cards, each with what one unit should cost in GPU hours per hour."""

from typing import Any, NamedTuple

from builders import GPU, make
from dra_forms import DRA, DRIVER
from timeline import node

Json = dict[str, Any]
PRODUCT, H100 = "nvidia.com/gpu.product", "NVIDIA-H100-80GB-HBM3"
REPLICAS, GKE, ADMIN = "nvidia.com/gpu.replicas", "cloud.google.com/gke-", f"admin.{DRIVER}"
SMALL, HALF = "nvidia.com/mig-1g.10gb", "nvidia.com/mig-3g.40gb"


class Form(NamedTuple):
    resource: str  # With `device`, it names the ResourceClaimTemplate.
    units: int  # of one card
    price: float
    labels: dict[str, str]
    device: Json | None = None
    model: str = H100


def device(kind: str, product: str = H100, **attributes: str) -> Json:
    given = {"type": kind, "productName": product.replace("-", " ")} | attributes
    return {"attributes": {key: {"string": value} for key, value in given.items()}}


def sliced(count: int, strategy: str = "time-slicing") -> dict[str, str]:
    return {PRODUCT: f"{H100}-SHARED", REPLICAS: str(count), "nvidia.com/gpu.sharing-strategy": strategy}


SHARES = {"shares": {"value": "4", "requestPolicy": {"default": "1", "validRange": {"min": "1", "max": "4"}}}}
FORMS = {
    "whole": Form(GPU, 1, 1, {PRODUCT: H100, REPLICAS: "1"}),
    "slices": Form(GPU, 4, 1 / 4, sliced(4)),
    "thirds": Form(GPU, 3, 1 / 3, sliced(3)),
    "many": Form(GPU, 48, 1 / 48, sliced(48)),
    "renamed": Form(f"{GPU}.shared", 4, 1 / 4, sliced(4) | {PRODUCT: H100}),
    "mps": Form(GPU, 10, 1 / 10, sliced(10, "mps")),
    "single": Form(GPU, 7, 1 / 8, {PRODUCT: f"{H100}-MIG-1g.10gb", REPLICAS: "1", "nvidia.com/gpu.memory": "10240"}),
    "singleslices": Form(GPU, 4, 1 / 4, {PRODUCT: f"{H100}-MIG-3g.40gb-SHARED", REPLICAS: "2"}),
    "mixed": Form(SMALL, 7, 1 / 8, {PRODUCT: H100, REPLICAS: "1", f"{SMALL}.replicas": "1"}),
    "mixedsmallcard": Form(SMALL, 4, 1 / 4, {PRODUCT: "A100-SXM4-40GB"}, model="A100-SXM4-40GB"),
    "mixedslices": Form(HALF, 8, 1 / 8, {PRODUCT: H100, f"{HALF}.replicas": "4"}),
    "mixedrenamed": Form(f"{HALF}.shared", 8, 1 / 8, {PRODUCT: H100, f"{HALF}.replicas": "4"}),
    "gkeslices": Form(GPU, 8, 1 / 8, {f"{GKE}accelerator": "nvidia-l4", f"{GKE}max-shared-clients-per-gpu": "8"},
                      model="nvidia-l4"),
    "gkemig": Form(GPU, 7, 1 / 8, {f"{GKE}accelerator": "nvidia-h100-80gb", f"{GKE}gpu-partition-size": "1g.10gb"},
                   model="nvidia-h100-80gb"),
    "dra": Form("dra", 1, 1, {}, device("gpu")),
    "dramig": Form("dramig", 2, 1 / 2, {}, device("mig", profile="3g.40gb")),
    "drashares": Form("drashares", 4, 1 / 4, {},
                      device("shared") | {"allowMultipleAllocations": True, "capacity": SHARES}),
}


def device_class(name: str, kind: str) -> Json:
    rule = f"device.driver == '{DRIVER}' && device.attributes['{DRIVER}'].type == '{kind}'"
    return make("DeviceClass", name, DRA, spec={"selectors": [{"cel": {"expression": rule}}]})


def template(name: str, class_name: str, **request: object) -> Json:
    requests = [{"name": "g", "exactly": {"deviceClassName": class_name} | request}]
    return make("ResourceClaimTemplate", name, DRA, spec={"spec": {"devices": {"requests": requests}}})


def classes(*namespaces: str) -> list[Json]:
    """Returns the DeviceClasses of all forms, and in each namespace a template for one device."""
    names = {"dra": (DRIVER, "gpu"), "dramig": ("mig.nvidia.com", "mig"), "drashares": ("shares.example", "shared"),
             "admin": (ADMIN, "admin")}
    return [device_class(*pair) for pair in names.values()] + [
        template(f"{namespace}/{name}", pair[0]) for namespace in namespaces for name, pair in names.items()]


def machine(name: str, form: Form, cards: int = 1, at: int = 0) -> list[Json]:
    """Under DRA, the node's first device is the one for monitors."""
    o = node(name, at, labels=form.labels)
    o["status"]["allocatable"] = {"cpu": 999, "pods": 999}
    if not form.device:
        o["status"]["allocatable"][form.resource] = cards * form.units
        return [o]
    count = cards * (1 if form.device.get("allowMultipleAllocations") else form.units)
    devices = [{"name": "gpu-admin", "attributes": {"type": {"string": "admin"}}}]
    devices += [form.device | {"name": f"gpu-{i}"} for i in range(count)]
    pool = {"name": name, "generation": 1, "resourceSliceCount": 1}
    return [o, make("ResourceSlice", name, DRA, at, spec={"driver": DRIVER, "nodeName": name, "pool": pool,
                                                          "devices": devices})]


def using(o: Json, form: Form, units: int = 1) -> Json:
    """Lets the pod, or the pods of the Job, ask for units of the form."""
    spec = o["spec"].get("template", o)["spec"]
    resources: Json = {"limits": {"cpu": 1}}
    if form.device:
        spec["resourceClaims"] = [{"name": f"g{i}", "resourceClaimTemplateName": form.resource} for i in range(units)]
        resources["claims"] = [{"name": f"g{i}"} for i in range(units)]
    else:
        resources["limits"][form.resource] = units
    spec["containers"][0]["resources"] = resources
    return o
