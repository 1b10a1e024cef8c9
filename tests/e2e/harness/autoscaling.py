"""A reduced CRD for ProvisioningRequests."""
from . import procs

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
CLASS = "best-effort-atomic-scale-up.autoscaling.x-k8s.io"
REQUESTS = "provisioningrequests.autoscaling.x-k8s.io"


def install_request_api(env):
    path = f"/apis/autoscaling.x-k8s.io/v1/namespaces/{env.ns}/provisioningrequests"
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    env.api.create(CRDS, {"metadata": {"name": REQUESTS}, "spec": {
        "group": "autoscaling.x-k8s.io", "scope": "Namespaced",
        "names": {"kind": "ProvisioningRequest", "plural": "provisioningrequests"},
        "versions": [{"name": "v1", "served": True, "storage": True, "subresources": {"status": {}},
                      "schema": {"openAPIV3Schema": schema}}]}})
    procs.until("the API is served", 30, lambda: env.api.raw("GET", path)[0] == 200)
    return path
