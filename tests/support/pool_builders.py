"""Nodes, jobs and the queues a and b of a cluster with the node pools H and T."""

from builders import GPU, document, make

H, T = f"{GPU}@H", f"{GPU}@T"


def node(name, has=None, at=0, **labels):
    """Its pool is its first letter."""
    o = make("Node", name, at=at, status={"allocatable": {"cpu": 64, "pods": 99} | ({GPU: 8} if has is None else has)})
    o["metadata"]["labels"] = {k: v for k, v in ({"model": name[0].upper()} | labels).items() if v}
    return o


def pod(name, pool=None, wants=None, at=0, run=0, **spec):
    container = {"name": "c", "image": "i", "resources": {"limits": wants or {GPU: 8}}}
    o = make("Pod", name, at=at, spec={"containers": [container], **spec})
    o["spec"] |= {"nodeSelector": {"model": pool}} if pool else {}
    o["metadata"]["annotations"] |= {"simulate.muster/run-for": f"{run}s"} if run else {}
    return o


def gang(name, size=2, minimum=None, group=None, **how):
    policy = {"basic": {}} if minimum == 0 else {"gang": {"minCount": minimum or size}}
    spec = {"schedulingPolicy": policy} | (group or {})
    head = make("PodGroup", name, "scheduling.k8s.io/v1beta1", how.get("at", 0), spec=spec)
    return [head] + [pod(f"{name}{i}", schedulingGroup={"podGroupName": name[2:]}, **how) for i in range(size)]


def queues(**of_a):
    common = {"pools": ["H", "T"], "guarantee": {H: 8, T: 8}}
    return document([{"name": n, "namespaces": [n]} | common | own for n, own in (("a", of_a), ("b", {}))])
