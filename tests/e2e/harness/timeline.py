"""timeline - plays the output of bench/untidy-load against an API server, and times the jobs that start."""
import math
import threading
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .api import Api

Json = dict[str, Any]
GPU = "nvidia.com/gpu"
# The kinds are created in this order.
PLURALS = {"PriorityClass": "priorityclasses", "Node": "nodes", "PodDisruptionBudget": "poddisruptionbudgets",
           "PodGroup": "podgroups", "Pod": "pods"}
QUIET_SECONDS = 12  # This exceeds the longest back-off of both schedulers.


def collection(item: Json) -> str:
    root = "/api/v1" if item["apiVersion"] == "v1" else f"/apis/{item['apiVersion']}"
    namespace = item["metadata"].get("namespace")
    return root + (f"/namespaces/{namespace}/" if namespace else "/") + PLURALS[item["kind"]]


def path(item: Json) -> str:
    return f"{collection(item)}/{item['metadata']['name']}"


def second(item: Json, event: str) -> int:
    return int(item["metadata"].get("annotations", {}).get(f"simulate.muster/{event}", "0s")[:-1])


def gpus(pod: Json) -> int:
    return int(pod["spec"]["containers"][0]["resources"]["limits"].get(GPU, 0))


def job_of(pod: Json) -> str:
    return pod["metadata"]["ownerReferences"][0]["name"]


def create(api: Api, item: Json) -> None:
    api.create(collection(item), item)
    if item.get("status") and item["kind"] != "Node":  # Only a node keeps the status that it is created with.
        api.patch(path(item) + "/status", {"status": item["status"] | {"observedGeneration": 1}})


def populate(api: Api, items: list[Json]) -> None:
    """Create what exists before the timeline begins."""
    for name in {item["metadata"].get("namespace", "default") for item in items}:
        api.create("/api/v1/namespaces", {"metadata": {"name": name}})
    with ThreadPoolExecutor(8) as pool:
        for kind in PLURALS:
            list(pool.map(lambda item: create(api, item),
                          [item for item in items if item["kind"] == kind and not second(item, "arrive-at")]))


class Timeline:
    """Follows the pods of a populated cluster from before its scheduler starts, and removes victims at once."""

    def __init__(self, api: Api, items: list[Json]) -> None:
        self.api, self.items = api, items
        pods = [item for item in items if item["kind"] == "Pod"]
        self.pods = {path(pod): pod for pod in pods if not second(pod, "arrive-at")}
        self.unbound = Counter(job_of(pod) for pod in pods if "nodeName" not in pod["spec"])
        self.arrived: dict[str, float] = defaultdict(float)  # The key is a job.
        self.freed: dict[str, float] = defaultdict(float)  # The key is a node.
        self.freed_for: dict[str, float] = defaultdict(float)  # The key is a job.
        self.removed: set[str] = set()
        self.latencies: list[float] = []
        self.begin, self.last_binding = math.inf, time.monotonic()
        self.started = self.started_gpus = self.evicted = 0
        self.slowest: Json | None = None
        self.kubelets = ThreadPoolExecutor(4)
        self.removals: list[Any] = []
        self.own_writes: list[str] = []  # These are of the kinds that schedulers also write.
        self.closed = False
        version = api.get("/api/v1/pods?limit=1")["metadata"]["resourceVersion"]
        self.watcher = threading.Thread(target=self.watch, args=(version,), daemon=True)
        self.watcher.start()

    def watch(self, version: str) -> None:
        while not self.closed:
            for change, pod in self.api.watch("/api/v1/pods", version, timeout=3600):
                if self.closed:
                    return
                if change == "ERROR":
                    raise RuntimeError(f"the watch of pods failed: {pod['message']}")
                version = pod["metadata"]["resourceVersion"]
                if change == "DELETED":
                    del self.pods[path(pod)]
                elif change != "BOOKMARK":
                    self.update(pod)

    def update(self, pod: Json) -> None:
        key, now = path(pod), time.monotonic()
        if "nodeName" in pod["spec"] and "nodeName" not in self.pods.get(key, pod)["spec"]:
            self.bound(pod, now)
        self.pods[key] = pod
        if "deletionTimestamp" in pod["metadata"] and key not in self.removed:
            self.removed.add(key)
            self.evicted += now > self.begin
            self.removals.append(self.kubelets.submit(self.remove, pod))

    def bound(self, pod: Json, now: float) -> None:
        job, self.last_binding = job_of(pod), now
        self.unbound[job] -= 1
        self.freed_for[job] = max(self.freed_for[job], self.freed[pod["spec"]["nodeName"]])
        self.started_gpus += gpus(pod) * (now >= self.begin)
        if self.unbound[job] or not gpus(pod) or now < self.begin:
            return
        self.started += 1
        if self.freed_for[job] > max(self.begin, self.arrived[job]):
            self.latencies.append(now - self.freed_for[job])
            if self.latencies[-1] == max(self.latencies):
                said = [c.get("message") for c in self.pods[path(pod)].get("status", {}).get("conditions", [])]
                self.slowest = {"job": job, "node": pod["spec"]["nodeName"], "conditions": said}

    def current(self) -> list[Json]:
        return list(self.pods.values())

    def gpus_in_use(self) -> int:
        return sum(gpus(pod) for pod in self.current()
                   if "nodeName" in pod["spec"] and pod.get("status", {}).get("phase") != "Succeeded")

    def unreported(self) -> int:
        """Count the pending pods about which the scheduler has said nothing."""
        return sum("nodeName" not in pod["spec"] and not pod.get("status", {}).get("conditions")
                   for pod in self.current())

    def settle(self, seconds: float) -> bool:
        """Wait until every pod was tried and bindings have ceased. Return whether that happened in time."""
        end = time.monotonic() + seconds
        while self.unreported() or time.monotonic() < self.last_binding + QUIET_SECONDS:
            if time.monotonic() > end:
                return False
            time.sleep(1)
        return True

    def arrive(self, item: Json) -> None:
        if item["kind"] == "Node":
            self.freed[item["metadata"]["name"]] = time.monotonic()
            if not second(item, "delete-at"):  # Every node that joins also leaves, so this one exists.
                self.api.patch(path(item), {"spec": item["spec"]})
                return
        elif item["kind"] == "Pod":
            self.arrived[job_of(item)] = time.monotonic()
            if item.get("status"):
                self.own_writes.append("PATCH pods/status")
        create(self.api, item)

    def remove(self, item: Json) -> None:
        if item["kind"] == "Node":
            self.api.delete(path(item))
            for pod in self.current():
                if pod["spec"].get("nodeName") == item["metadata"]["name"]:
                    self.remove(pod)
        elif path(item) in self.pods:
            self.removed.add(path(item))
            self.freed[item["spec"]["nodeName"]] = time.monotonic()
            self.own_writes.append("DELETE pods")
            self.api.delete(path(item), grace=0)

    def finish(self, pod: Json) -> None:
        """The pod succeeds. Deleting it would look like a failure, for whose restart muster holds the node."""
        if path(pod) in self.pods and path(pod) not in self.removed:
            self.freed[pod["spec"]["nodeName"]] = time.monotonic()
            self.own_writes.append("PATCH pods/status")
            self.api.patch(path(pod) + "/status", {"status": {"phase": "Succeeded"}})

    def play(self, seconds: int, speed: float) -> Json:
        """Only the jobs that ran from the start end, so that no event depends on the scheduler."""
        events = [(second(item, "arrive-at"), self.arrive, item) for item in self.items]
        events += [(second(item, "delete-at"), self.remove, item) for item in self.items]
        events += [(second(item, "run-for"), self.finish, item) for item in self.items
                   if "nodeName" in item.get("spec", {})]
        events = sorted((event for event in events if 0 < event[0] <= seconds), key=lambda event: event[0])
        self.begin, lag, in_use = time.monotonic(), 0.0, self.gpus_in_use()
        for at, action, item in events:
            early = self.begin + at / speed - time.monotonic()
            lag = max(lag, -early)
            time.sleep(max(0, early))
            action(item)
        time.sleep(QUIET_SECONDS)
        assert self.watcher.is_alive(), "the watch of pods ended early"
        self.closed = True
        for removal in self.removals:
            removal.result()
        waits = sorted(self.latencies)
        return {"node_events": sum(item["kind"] == "Node" for _, _, item in events), "timeline_lag_max_s": lag,
                "started_jobs": self.started, "evicted_pods": self.evicted, "latency_samples": len(waits),
                **{f"latency_p{p}_s": waits[len(waits) * p // 100] if waits else None for p in (50, 90, 99)},
                "slowest": self.slowest, "started_gpus": self.started_gpus,
                "settle_gpus_in_use": in_use, "gpus_in_use": self.gpus_in_use(),
                "unreported_pods": self.unreported()}
