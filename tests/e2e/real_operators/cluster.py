"""The fixture: six nodes of 8 GPUs, two in rack a and four in rack b, behind the real operators."""
import fcntl
import json
import socket
import struct
import time
from pathlib import Path

from harness import procs
from harness.controllers import OPERATORS, Controller, manifests
from harness.env import PODS, Env, condition
from harness.hollow import GracefulNodes, node_object
from harness.kubelet import Kubelets

from .workloads import GPU, RACK, URGENT

RACKS = {"a": 2, "b": 4}
MACHINE = {"cpu": "32", "memory": "256Gi", "extended": {GPU: "8"}}
QUIET_SECONDS = 2


def loopback_only():
    """Brings up the only interface of a new network namespace."""
    assert [name for _, name in socket.if_nameindex()] == ["lo"], "not in a network namespace of its own"
    siocsifflags, iff_up = 0x8914, 1
    with socket.socket() as s:
        fcntl.ioctl(s, siocsifflags, struct.pack("16sH22x", b"lo", iff_up))


class Cluster(Env):
    racks = RACKS

    def start_operators(self, addons, names, kubelet):
        self.kubelet, self.examples, self.submitted, self.rests = kubelet, {}, [], []
        self.replaced = []
        self.plane.apiserver.argv += ["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]
        self.plane.start(controllers=False)
        for name in names:
            OPERATORS[name](Controller(self, addons, name))
        # After the CRDs: the garbage collector looks for new kinds only every 30 s.
        self.plane.controllers.start()
        self.hollow = (Kubelets(self.plane) if kubelet else GracefulNodes(self.api)).start()
        for rack, count in self.racks.items():
            self.hollow.add_nodes(count, rack, labels={RACK: rack}, **MACHINE)
        self.api.create("/apis/scheduling.k8s.io/v1/priorityclasses", URGENT)
        self.deploy("second-scheduler")
        return self

    def example(self, file):
        if file not in self.examples:
            self.examples[file] = list(manifests(self, "-f", Path(self.root, "examples/operators", file)))
        return self.examples[file]

    def collection(self, item):
        return f"/apis/{item['apiVersion']}/namespaces/{self.ns}/{item['kind'].lower()}s"

    def submit(self, items):
        """Returns the path of the last item, which is the workload."""
        for item in items:
            item["metadata"]["namespace"] = self.ns
            if item["kind"] == "TrainJob":
                procs.until("Trainer's webhook has seen the runtime", 30, lambda item=item: (
                    "must be created" not in self.api.raw("POST", self.collection(item) + "?dryRun=All", item)[1]))
            self.api.create(self.collection(item) + "?fieldValidation=Strict", item)
            self.submitted.append(f"{self.collection(item)}/{item['metadata']['name']}")
        return self.submitted[-1]

    def cordon(self, nodes, unschedulable=True):
        for node in nodes:
            self.api.patch(f"/api/v1/nodes/{node}", {"spec": {"unschedulable": unschedulable}})

    def replace_node(self, name, meanwhile):
        """Deletes the node, and adds an equal one under a new name."""
        rack = name.split("-")[0]
        self.hollow.nodes.remove(name)
        self.api.delete(f"/api/v1/nodes/{name}")
        meanwhile()
        self.replaced.append((name, self.hollow.add_nodes(1, f"{rack}-new", labels={RACK: rack}, **MACHINE)[0]))

    def live(self, name):
        """The pods of a workload that have neither ended nor been deleted."""
        return [p for p in self.pods(name + "-") if not p["metadata"].get("deletionTimestamp")
                and p["status"]["phase"] in ("Pending", "Running")]

    def placed(self, name):
        """{uid: node}"""
        return {p["metadata"]["uid"]: p["spec"]["nodeName"] for p in self.live(name) if p["spec"].get("nodeName")}

    def rest(self, what, holds, seconds=90):
        """Waits until `holds()` is true and no pod has appeared, gone or been bound for QUIET_SECONDS."""
        last, since = None, 0.0

        def quiet():
            nonlocal last, since
            state = json.dumps([(p["metadata"]["uid"], p["spec"].get("nodeName"), p["status"]["phase"])
                                for p in self.pods()])
            if state != last or not holds():
                last, since = state, time.monotonic()
            return time.monotonic() - since >= QUIET_SECONDS
        procs.until(what, seconds, quiet, every=0.5)
        self.rests.append(time.time_ns())
        self.check_room()

    def check_room(self):
        gpus = {}
        for pod in self.bound():
            if pod["status"]["phase"] in ("Pending", "Running"):
                node = pod["spec"]["nodeName"]
                gpus[node] = gpus.get(node, 0) + sum(
                    int(c["resources"].get("requests", {}).get(GPU, 0)) for c in pod["spec"]["containers"])
        assert max(gpus.values(), default=0) <= 8, f"overcommitted: {gpus}"
        assert not self.kubelet or not self.hollow.refusals(), self.hollow.refusals()

    def evidence(self):
        for pod in self.pods():
            yield " ".join([pod["metadata"]["name"], pod["status"]["phase"], pod["spec"].get("nodeName", "-"),
                            "terminating" * ("deletionTimestamp" in pod["metadata"]),
                            condition(pod, "PodScheduled")[2]])
        yield from (one.program.log for one in self.schedulers)

    def clean(self):
        for path in reversed(self.submitted):
            self.api.delete(path + "?propagationPolicy=Background")  # A Job would orphan its pods.
        self.submitted, self.rests = [], []
        self.cordon([n["metadata"]["name"] for n in self.api.items("/api/v1/nodes") if n["spec"].get("unschedulable")],
                    False)
        # Their controllers would replace pods that are deleted before their owners.
        procs.until("the garbage collector has deleted the pods", 120, every=0.5,
                    condition=lambda: not self.ns or not self.api.items(PODS.format(self.ns)))
        for old, new in self.replaced:
            self.hollow.nodes[self.hollow.nodes.index(new)] = old
            self.api.delete(f"/api/v1/nodes/{new}")
            self.api.create("/api/v1/nodes", node_object(old, labels={RACK: old.split("-")[0]}, **MACHINE))
        self.replaced = []
        super().clean()
