"""Nodes, jobs, devices, queues and random loads of a cluster with the node pools H and T."""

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


def claim(name, device_class, count):
    request = {"name": "d", "exactly": {"deviceClassName": device_class, "count": count}}
    return make("ResourceClaim", name, "resource.k8s.io/v1", spec={"devices": {"requests": [request]}})


def claimant(name, **how):
    return pod(name, wants={"cpu": 1}, resourceClaims=[{"name": "d", "resourceClaimName": name[2:]}], **how)


def devices(device_class, *nodes):
    out = [make("DeviceClass", device_class, "resource.k8s.io/v1", spec={})]
    for name in nodes:
        spec = {"driver": device_class, "nodeName": name, "devices": [{"name": f"d{i}"} for i in range(4)]}
        spec["pool"] = {"name": name, "generation": 1, "resourceSliceCount": 1}
        out.append(make("ResourceSlice", name, "resource.k8s.io/v1", spec=spec))
    return out


def random_load(rng, resource, amount, selective, count=40):
    """The two functions give a pool's name of the resource in pods, and in queues."""
    nodes = [node(f"{p.lower()}{i}", {resource(p): 8}) for p in "HT" for i in range(rng.randint(2, 3))]
    teams = []
    for name in "abc":
        limit = {amount(p): rng.choice((12, 16)) for p in "HT" if rng.random() < 0.4}
        guarantee = {amount(p): rng.choice((0, 4, 8)) for p in "HT"}
        teams.append({"name": name, "namespaces": [name], "guarantee": guarantee, "limit": limit})
    jobs = []
    for i in range(count):
        pool, size, name = rng.choice("HT"), rng.choice((1, 1, 2, 3)), f"{rng.choice('abc')}/j{i}x"
        how = {"at": rng.randrange(3000), "run": rng.randrange(60, 2000)}
        how["wants"] = {resource(pool): rng.choice((1, 2, 4, 8 if size == 1 else 4))}
        how["pool"] = pool if rng.random() < selective else None
        jobs += gang(name, size, **how) if size > 1 else [pod(name, **how)]
    return teams, jobs, nodes
