"""The commands show the levels of compact placement, and the domains that gangs span."""
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

GPU, RACK, MODEL = "nvidia.com/gpu", "nvidia.com/gpu.clique", "nvidia.com/gpu.product"
ZONE, ROW = "topology.kubernetes.io/zone", "example.com/row"
Object = dict[str, Any]


def node(name: str, labels: dict[str, str], gpus: int = 8) -> Object:
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels},
            "status": {"allocatable": {"cpu": "8", "memory": "8Gi", "pods": "110", GPU: str(gpus)}}}


def gang(name: str, gpus_by_node: dict[str, int], **spec: object) -> list[Object]:
    return [{"apiVersion": "scheduling.k8s.io/v1beta1", "kind": "PodGroup", "metadata": {"name": name},
             "spec": {"schedulingPolicy": {"gang": {"minCount": len(gpus_by_node)}}, **spec}},
            *({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"{name}-{on}"},
               "spec": {"nodeName": on, "schedulingGroup": {"podGroupName": name},
                        "containers": [{"name": "c", "image": "i", "resources": {"limits": {GPU: str(gpus)}}}]}}
              for on, gpus in gpus_by_node.items())]


def config(*keys: str) -> Object:
    return {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration", "profiles": [
        {"schedulerName": "muster", "pluginConfig": [{"name": "GangScheduling", "args": {"compactLevels": keys}}]}]}


def muster(*args: str) -> str:
    done = subprocess.run([os.environ["MUSTER"], *args], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return done.stdout


def data(*args: str) -> Any:
    return json.loads(muster(*args, "-o", "json"))


NODES = [*(node(f"n{i}", {RACK: f"r{i // 2}", ZONE: f"z{i // 4}", ROW: f"w{i % 2}", MODEL: "H100" if i < 6 else "B200"})
           for i in range(8)), node("bare", {}), node("cpu", {ZONE: "z9", "example.com/cpu": "a"}, 0)]
PLAIN = [node("n0", {}), node("n1", {})]


class Views(unittest.TestCase):
    def file(self, *documents: Object | str) -> str:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = Path(folder.name, "input")
        path.write_text("\n---\n".join(d if isinstance(d, str) else "# YAML\n" + json.dumps(d) for d in documents))
        return str(path)

    def test_top(self) -> None:
        top = "top", "-f", self.file(*NODES)
        nodes = {"labelledNodes": 8, "acceleratorNodes": 9}
        self.assertEqual(data(*top)["levels"], [
            {"key": RACK, "domains": 4, **nodes}, {"key": ZONE, "domains": 2, **nodes},
            {"key": MODEL, "domains": 2, "models": ["B200", "H100"], **nodes}])
        self.assertIn(f"  {RACK}: 4 domains on 8 of 9 accelerator nodes\n", muster(*top))
        self.assertEqual([v["key"] for v in data(*top, "--config", self.file(config(ROW)))["levels"]], [ROW, MODEL])
        self.assertNotIn("levels", data(*top, "--config", self.file(config())))
        self.assertNotIn("Levels", muster("top", "-f", self.file(*PLAIN)))

    def test_status(self) -> None:
        status = "status", "-f", self.file(*NODES, *gang("a", {"n0": 1, "n1": 1, "n7": 0, "cpu": 0}),
                                           *gang("b", {"n0": 1, "n2": 1, "n7": 1, "bare": 1}), *gang("c", {"n0": 0}))
        a, b, c = data(*status)["groups"]
        self.assertEqual(a["domains"], [{"key": key, "count": 1, "unlabelledNodes": 0} for key in (RACK, ZONE)])
        self.assertEqual([(d["count"], d["unlabelledNodes"]) for d in b["domains"]], [(3, 1), (2, 1)])
        self.assertEqual((a["models"], b["models"], "domains" in c), (["H100"], ["B200", "H100"], False))
        lines = muster(*status, "-o", "wide").splitlines()
        self.assertEqual([line.split()[13:15] for line in lines[:3]],
                         [["DOMAINS", "MODELS"], ["1,1", "H100"], ["3+?,2+?", "B200,H100"]])
        self.assertEqual(lines[-1], f"DOMAINS: {RACK}, {ZONE}")
        self.assertEqual(data(*status, "--config", self.file(config(ROW)))["groups"][0]["domains"],
                         [{"key": ROW, "count": 2, "unlabelledNodes": 0}])
        self.assertRegex(muster("status", "-o", "wide", "-f", self.file(*PLAIN, *gang("a", {"n0": 1}))),
                         "NODES +CAUSE\n")

    def test_status_of_a_tree(self) -> None:
        ref = {"workloadName": "w", "templateName": "t"}
        root = {"apiVersion": "scheduling.k8s.io/v1alpha3", "kind": "CompositePodGroup", "metadata": {"name": "root"},
                "spec": {"schedulingPolicy": {"gang": {"minGroupCount": 2}}, "workloadRef": ref}}
        child = {"parentCompositePodGroupName": "root", "workloadRef": ref}
        path = self.file(*NODES, root, *gang("a", {"n0": 1, "n2": 1}, **child), *gang("b", {"n3": 1, "n4": 1}, **child))
        self.assertEqual([d["count"] for d in data("status", "-f", path)["compositeGroups"][0]["domains"]], [3, 2])

    def test_preflight(self) -> None:
        def found(*objects: Object) -> list[tuple[str, str, str]]:
            return [(f["level"], f.get("object", ""), f["message"])
                    for f in data("preflight", "-f", self.file(*objects))["findings"] if f["check"] == "levels"]

        on = "on 8 of 9 accelerator nodes"
        models = "ok", MODEL, f"2 models {on}: B200, H100"
        self.assertEqual(found(*NODES), [("ok", RACK, f"4 domains {on}"), ("ok", ZONE, f"2 domains {on}"), models])
        self.assertEqual(found(*NODES, config("example.com/cpu", ROW)), [
            ("warning", "example.com/cpu", "no accelerator node has this label"),
            ("ok", ROW, f"2 domains {on}"), models])
        self.assertEqual(found(*NODES, config()), [("info", "", "compact placement is off")])
        self.assertEqual(found(*PLAIN),
                         [("info", "", "no known label divides the 2 accelerator nodes into network domains")])
        without_gpus = [node(f"n{i}", {RACK: f"r{i % 2}"}, 0) for i in range(4)]
        self.assertEqual(found(*without_gpus), [])
        slices = [{"apiVersion": "resource.k8s.io/v1", "kind": "ResourceSlice", "metadata": {"name": f"n{i}"},
                   "spec": {"driver": "gpu.nvidia.com", "nodeName": f"n{i}", "devices": [{"name": "gpu"}],
                            "pool": {"name": f"n{i}", "generation": 1, "resourceSliceCount": 1}}} for i in range(4)]
        self.assertEqual(found(*slices, *without_gpus), [("ok", RACK, "2 domains on 4 of 4 accelerator nodes")])
        self.assertEqual(found({**slices[0], "spec": {}}, {**PLAIN[0], "status": 1}, {**PLAIN[0], "metadata": {}}), [])

    def test_trace(self) -> None:
        # The jobs fit one rack, two racks and one node. In the order of names, the first spans two racks.
        trace = "simulate", "--trace", self.file("submit,duration,pods,gpus\n0,1h,2,8\n9000,2h,3,8\n20000,1h,2,4\n")
        for key, flags in (RACK, []), (ROW, ["--config", self.file(config(ROW))]):
            args = *trace, f"--nodes=4:{GPU}=8,label:{key}=r%2", *flags, "--compare", f"config={self.file(config())}"
            self.assertEqual([(r["compactLevel"], r["compactShare"], round(r["multiNodeGPUHours"]))
                              for r in data(*args)["runs"]], [(key, 1, 64), (key, 0.75, 64)])
            self.assertRegex(muster(*args), r"Compact share +100\.0% +75\.0%")
            self.assertRegex(muster(*args, "-o", "html"), r"Compact share</td>.*>100\.0%<.*>75\.0%<")
        self.assertNotIn("Compact", muster(*trace, f"--nodes=4:{GPU}=8"))

    def test_trace_on_unequal_racks(self) -> None:
        trace = "simulate", "--trace", self.file("submit,duration,gpus\n0,1h,24\n"), "--config", self.file(config())
        for racks, share in ("aabbb", 0), ("aabbc", 1), ("abcaa", 0), ("aa-bb", 0):
            nodes = self.file(*(node(f"n{i}", {} if r == "-" else {RACK: r}) for i, r in enumerate(racks)))
            self.assertEqual(data(*trace, "-f", nodes)["runs"][0]["compactShare"], share, racks)


if __name__ == "__main__":
    unittest.main()
