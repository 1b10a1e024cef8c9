"""autoscaler - a stand-in for Cluster Autoscaler that acts only when a test calls it.

    with autoscaler(env, [NodeGroup("a", 4, {ZONE: "a"})], requests=True) as cloud:
        cloud.scale_up()    # answers requests, and orders nodes for Unschedulable pods
        cloud.deliver()     # the ordered nodes join the cluster
        cloud.scale_down()

Like the real one, it knows no gangs. Pods that fit singly cause no purchase and keep those nodes, and
nominated pods count as bound. Provisioned=True comes before the nodes, and an impossible request gets
Provisioned=False. It sees the test's namespace, CPU, GPUs, node selectors, and required node and pod affinity.
"""
import contextlib
import dataclasses
from collections.abc import Iterator
from typing import Any

from . import hollow, procs
from .autoscaling import CRDS, REQUESTS, install_request_api
from .env import PODS, Env, condition, milli

Object = dict[str, Any]
POOL = {"pool": "autoscaled"}  # Every node of the stand-in has this label.
ZONE = "topology.kubernetes.io/zone"
GPU = "nvidia.com/gpu"
SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


@dataclasses.dataclass
class NodeGroup:
    name: str
    maximum: int
    labels: dict[str, str] = dataclasses.field(default_factory=dict)
    initial: int = 0
    cpu: int = 4
    gpus: int = 8


@dataclasses.dataclass(eq=False)
class Node:
    group: NodeGroup
    name: str = ""  # A node has no name until it is delivered.

    @property
    def labels(self) -> dict[str, str]:
        return {**POOL, **self.group.labels}


Layout = dict[Node, list[Object]]


def demand(pods: list[Object], resource: str) -> int:
    amounts = [c.get("resources", {}) for pod in pods for c in pod["spec"]["containers"]]
    return sum(milli({**a.get("limits", {}), **a.get("requests", {})}.get(resource, "0")) for a in amounts)


def matches(selector: Object, labels: dict[str, str]) -> bool:
    def holds(key: str, operator: str, values: tuple[str, ...] = ()) -> bool:
        return {"In": labels.get(key) in values, "NotIn": labels.get(key) not in values,
                "Exists": key in labels, "DoesNotExist": key not in labels}[operator]
    return (selector.get("matchLabels", {}).items() <= labels.items()
            and all(holds(**e) for e in selector.get("matchExpressions", [])))


def near_peers(term: Object, pod: Object, node: Node, layout: Layout) -> bool:
    def selected(other: Object) -> bool:
        return matches(term["labelSelector"], other["metadata"].get("labels", {}))
    key = term["topologyKey"]
    domains = {n.labels.get(key) for n, pods in layout.items() if any(map(selected, pods))}
    return key in node.labels and (node.labels[key] in domains if domains else selected(pod))


def fits(pod: Object, node: Node, layout: Layout) -> bool:
    affinity, pods = pod["spec"].get("affinity", {}), [*layout.get(node, []), pod]
    terms = affinity.get("nodeAffinity", {}).get(REQUIRED, {}).get("nodeSelectorTerms", [{}])
    return (demand(pods, "cpu") <= node.group.cpu * 1000 and demand(pods, GPU) <= node.group.gpus * 1000
            and pod["spec"].get("nodeSelector", {}).items() <= node.labels.items()
            and any(matches(term, node.labels) for term in terms)
            and all(near_peers(t, pod, node, layout) for t in affinity.get("podAffinity", {}).get(REQUIRED, [])))


def place(pods: list[Object], layout: Layout, grow: NodeGroup | None = None) -> tuple[Layout, list[Object]]:
    """Returns a copy of the layout with each pod on the first node that fits, and the pods that fit none."""
    layout, left = {node: list(there) for node, there in layout.items()}, []
    for pod in pods:
        new = [Node(grow)] if grow and sum(n.group is grow for n in layout) < grow.maximum else []
        node = next((n for n in [*layout, *new] if fits(pod, n, layout)), None)
        if node:
            layout.setdefault(node, []).append(pod)
        else:
            left.append(pod)
    return layout, left


def booked(request: Object) -> bool:
    return condition(request, "Provisioned")[0] == "True" and condition(request, "BookingExpired")[0] != "True"


class Autoscaler:
    def __init__(self, env: Env, groups: list[NodeGroup], path: str | None) -> None:
        self.env, self.groups, self.path = env, groups, path
        self.nodes = [Node(group) for group in groups for _ in range(group.initial)]
        self.delivered = 0

    def sizes(self) -> dict[str, int]:
        """Counts each group's nodes, including those that are only ordered."""
        return {g.name: sum(n.group is g for n in self.nodes) for g in self.groups}

    def requests(self) -> list[Object]:
        return self.env.api.items(self.path) if self.path else []

    def scale_up(self) -> int:
        """Returns the number of nodes that it has ordered."""
        before = len(self.nodes)
        for request in self.requests():
            if condition(request, "Provisioned")[0] != "True":
                self._provision(request)
        layout, left = self._layout()
        for group in self.groups:
            layout, left = place(left, layout, group)
        self.nodes = list(layout)
        for pod in left:
            self._refuse(pod)
        return len(self.nodes) - before

    def deliver(self, count: int | None = None) -> list[str]:
        """Lets `count` ordered nodes join the cluster, or all of them, and waits until they lose their taint."""
        nodes = [n for n in self.nodes if not n.name][:count]
        for node in nodes:
            self.delivered += 1
            node.name, = self.env.hollow.add_nodes(
                1, f"{self.env.ns}-{node.group.name}{self.delivered}", cpu=str(node.group.cpu),
                labels=node.labels, extended={GPU: str(node.group.gpus)})
        procs.until("the new nodes are ready", 60, lambda: not any(
            self.env.api.get(f"/api/v1/nodes/{n.name}")["spec"].get("taints") for n in nodes))
        return [n.name for n in nodes]

    def expire_bookings(self) -> None:
        for request in filter(booked, self.requests()):
            self._answer(request, "BookingExpired", "True", "CapacityReservationTimeExpired")

    def scale_down(self) -> list[str]:
        """Removes the nodes that are under half full and whose pods may move, and returns their names."""
        layout, removed = self._layout()[0], []
        for node in [n for n in self.nodes if n.name]:
            pods = layout[node]
            if (demand(pods, "cpu") >= node.group.cpu * 500 or demand(pods, GPU) >= max(node.group.gpus, 1) * 500
                    or any(p["metadata"].get("annotations", {}).get(SAFE_TO_EVICT) == "false" for p in pods)):
                continue
            without, left = place(pods, {n: there for n, there in layout.items() if n is not node})
            if left:
                continue
            layout = without
            for name in [p["metadata"]["name"] for p in pods if p["spec"].get("nodeName") == node.name]:
                self.env.api.create(f"{PODS.format(self.env.ns)}/{name}/eviction",
                                    {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})
            self.remove(node)
            removed.append(node.name)
        return removed

    def remove(self, node: Node) -> None:
        self.nodes.remove(node)
        if node.name:
            self.env.hollow.nodes.remove(node.name)
            self.env.api.delete(f"/api/v1/nodes/{node.name}")

    def _layout(self) -> tuple[Layout, list[Object]]:
        """Returns the cluster as the autoscaler simulates it, and the Unschedulable pods that need new nodes."""
        by_node: dict[str | None, list[Object]] = {}
        for pod in self.env.pods():
            if pod["status"]["phase"] not in ("Succeeded", "Failed"):
                name = pod["spec"].get("nodeName") or pod["status"].get("nominatedNodeName")
                by_node.setdefault(name, []).append(pod)
        pending = [p for p in by_node.get(None, []) if condition(p, "PodScheduled")[1] == "Unschedulable"]
        layout, left = place(pending, {n: by_node.get(n.name, []) for n in self.nodes})
        for request in filter(booked, self.requests()):
            layout = place(self._pods_of(request), layout)[0]
        return layout, left

    def _pods_of(self, request: Object) -> list[Object]:
        path = f"/api/v1/namespaces/{self.env.ns}/podtemplates"
        return [pod for s in request["spec"]["podSets"]
                for pod in [self.env.api.get(f"{path}/{s['podTemplateRef']['name']}")["template"]] * s["count"]]

    def _provision(self, request: Object) -> None:
        layout, missing = place(self._pods_of(request), self._layout()[0])
        for group in self.groups:
            grown, left = place(missing, layout, group)
            if not left:
                self.nodes = list(grown)
                self._answer(request, "Provisioned", "True", "CapacityIsProvisioned" if missing else "CapacityIsFound")
                return
        self._answer(request, "Provisioned", "False", "CapacityIsNotFound")

    def _answer(self, request: Object, kind: str, status: str, reason: str) -> None:
        others = [c for c in request.get("status", {}).get("conditions", []) if c["type"] != kind]
        self.env.api.patch(f"{self.path}/{request['metadata']['name']}/status", {"status": {"conditions": [
            *others, {"type": kind, "status": status, "reason": reason, "message": "answered by the stand-in",
                      "lastTransitionTime": hollow.now()}]}})

    def _refuse(self, pod: Object) -> None:
        full = sum(self.sizes()[g.name] >= g.maximum for g in self.groups)
        cause = f"{full} max node group size reached" if full else "no node group fits"
        self.env.api.create(f"/api/v1/namespaces/{self.env.ns}/events", {
            "metadata": {"generateName": "scale-up-"}, "type": "Normal", "reason": "NotTriggerScaleUp",
            "message": f"pod didn't trigger scale-up: {cause}", "source": {"component": "cluster-autoscaler"},
            "firstTimestamp": hollow.now(), "lastTimestamp": hollow.now(), "count": 1,
            "involvedObject": {"apiVersion": "v1", "kind": "Pod",
                               **{key: pod["metadata"][key] for key in ("namespace", "name", "uid")}}})


@contextlib.contextmanager
def autoscaler(env: Env, groups: list[NodeGroup], requests: bool = False) -> Iterator[Autoscaler]:
    """Enter it after env.namespace() and before the scheduler starts. `requests` adds their CRD and RBAC."""
    if requests:
        env.plane.kubectl("apply", "-f", f"{env.root}/deploy/components/provisioning/rbac.yaml")
    cloud = Autoscaler(env, groups, install_request_api(env) if requests else None)
    try:
        cloud.deliver()
        yield cloud
    finally:
        for node in list(cloud.nodes):
            cloud.remove(node)
        if requests:
            env.api.delete(f"{CRDS}/{REQUESTS}")
            procs.until("the CRD is gone", 60, lambda: env.api.raw("GET", f"{CRDS}/{REQUESTS}")[0] == 404)
