"""The answers about trimmed dumps of a cluster with NVIDIA's device plugin and DRA driver, on simulated cards."""

import json
import unittest
from pathlib import Path
from typing import Any

from dumps import cluster, muster

Json = dict[str, Any]


def items_of(name: str) -> list[Json]:
    items: list[Json] = json.loads((Path(__file__).parent / "nvidia" / f"{name}.json").read_text())["items"]
    return items


def ask(items: list[Json], *words: str, code: int = 3) -> str:
    return " ".join(muster(*words, items=items, code=code).stdout.split())


def named(items: list[Json], prefix: str, kind: str = "Pod") -> Json:
    return next(o for o in items if o["kind"] == kind and o["metadata"]["name"].startswith(prefix))


class LostCard(unittest.TestCase):
    def test_doctor_and_jobs_name_a_job_of_one_pod(self) -> None:
        for name, job, code in ("lost-card-plugin", "unlucky", 3), ("lost-card-dra", "dunlucky", 0):
            with self.subTest(name):
                report = json.loads(ask(items_of(name), "doctor", "-A", "-o", "json", code=code))
                (found,) = [one for one in report["findings"] if one["check"] == "device"]
                self.assertEqual((found["level"], found["object"]), ("warning", f"Job default/{job}"))
                self.assertRegex(ask(items_of(name), "jobs", "-A", code=0),
                                 f"job/{job} .*a device has failed on node-1")

    def test_a_card_that_the_driver_provides_as_a_resource_is_judged_by_its_claim(self) -> None:
        """The node still has the capacity of the device plugin that ran before, and none of it is allocatable."""
        items = items_of("extended-resource")
        with cluster(items) as live:
            snapshot = muster("snapshot", live, code=0).stdout
        for text in ask(items, "jobs", "-A", code=0), muster("jobs", "-A", text=snapshot, code=0).stdout:
            self.assertNotIn("failed", text)
        named(items, "", "ResourceSlice")["spec"]["devices"][0]["taints"] = [{"key": "lost", "effect": "NoSchedule"}]
        self.assertRegex(ask(items, "jobs", "-A", code=0), "job/exthigh .*a device has failed on node-1")

    def test_the_kubelets_notice_is_no_evidence_and_hides_none(self) -> None:
        items = items_of("lost-card-plugin")
        self.assertNotIn("cgroup", ask(items, "explain", "job/behind").lower())
        notice = named(items, "node-1", "Event")
        older = notice | {"reason": "XidError", "message": "GPU has fallen off the bus",
                          "metadata": notice["metadata"] | {"name": "xid", "uid": "xid"}}
        self.assertIn("Node node-1 reports XidError", ask([older, *items], "explain", "job/behind"))


class Remedies(unittest.TestCase):
    def test_a_stop_frees_what_the_job_lacks(self) -> None:
        items = items_of("waiting")
        text = ask(items, "explain", "-A")
        self.assertIn("free 1 nvidia.com/gpu on node-1: stop job/first", text)
        self.assertNotIn("cpu", text)
        status = named(items, "node-1", "Node")["status"]
        for amounts in status["capacity"], status["allocatable"]:
            amounts |= {"cpu": "500m", "nvidia.com/gpu": "2"}
        self.assertIn("free 500m cpu on node-1: stop job/first", ask(items, "explain", "-A"))

    def test_a_removed_driver_is_named(self) -> None:
        as_resource = [o for o in items_of("extended-resource") if o["kind"] != "ResourceSlice"]
        for items in items_of("driver-gone"), as_resource:
            text = ask(items, "explain", "-A")
            self.assertIn("no node publishes any device of the class gpu.nvidia.com", text)
            self.assertIn("remedy have the DRA driver for gpu.nvidia.com installed or repaired", text)


class DynamicMig(unittest.TestCase):
    def usage(self, *devices: str) -> str:
        """Returns the columns of whole cards and of partitions, once those devices are allocated."""
        items = items_of("dynamic-mig")
        pool = named(items, "", "ResourceSlice")["spec"]["pool"]["name"]
        for device in devices:
            class_name = "mig.nvidia.com" if "mig" in device else "gpu.nvidia.com"
            request = {"name": "r", "exactly": {"deviceClassName": class_name}}
            result = {"request": "r", "driver": "gpu.nvidia.com", "pool": pool, "device": device}
            items.append({"apiVersion": "resource.k8s.io/v1", "kind": "ResourceClaim", "metadata": {"name": device},
                          "spec": {"devices": {"requests": [request]}},
                          "status": {"allocation": {"devices": {"results": [result]}}}})
        row = muster("top", "nodes", items=items, code=0).stdout.splitlines()[1].split()
        return f"{row[-4]} {row[-2]}"

    def test_top_counts_the_partitions_that_a_card_holds_together(self) -> None:
        self.assertEqual(self.usage(), "0/1 0/7")
        self.assertEqual(self.usage("gpu-0-mig-1g10gb-19-0"), "1/1 1/7")
        self.assertEqual(self.usage("gpu-0-mig-4g40gb-5-0"), "1/1 4/7")
        self.assertEqual(self.usage("gpu-0"), "1/1 7/7")


unittest.main()
