"""An entry without a value, such as "cpu:", is dropped, as kubectl apply does."""
import json
import unittest
from pathlib import Path

from builders import muster
from timeline import main

TEMPLATE = """
        spec:
          restartPolicy: Never
          nodeSelector:
            zone:
          containers:
          - name: pytorch
            image: i
            resources:
              requests:
                cpu: 3
                memory:
              limits:
                cpu:
                memory: 1Gi
"""
HEADS = {
    "Job": "apiVersion: batch/v1\nkind: Job\nmetadata: {name: w}\nspec:\n  template:",
    "PyTorchJob": "apiVersion: kubeflow.org/v1\nkind: PyTorchJob\nmetadata: {name: w}\n"
                  "spec:\n  pytorchReplicaSpecs:\n    Master:\n      template:",
    "RayCluster": "apiVersion: ray.io/v1\nkind: RayCluster\nmetadata: {name: w}\n"
                  "spec:\n  headGroupSpec:\n    template:"}


def simulate(text, *flags):
    Path("in.yaml").write_text(text)
    return muster("simulate", "-f", "in.yaml", "--nodes", "1:cpu=4,memory=8Gi", "-o", "json", *flags)


class EmptyEntries(unittest.TestCase):
    def test_the_pod_runs_and_requests_its_limit(self):
        for kind, head in HEADS.items():
            with self.subTest(kind):
                (spec,) = (o["spec"] for o in json.loads(simulate(head + TEMPLATE))["items"] if o["kind"] == "Pod")
                self.assertEqual((spec["nodeName"], spec["containers"][0]["resources"]),
                                 ("node-0", {"requests": {"cpu": "3", "memory": "1Gi"}, "limits": {"memory": "1Gi"}}))

    def test_a_later_error_keeps_its_place(self):
        self.assertIn("in.yaml:19:25: error:", simulate(HEADS["Job"] + TEMPLATE.replace("1Gi", "much")))

    def test_an_empty_text_stays(self):
        self.assertNotIn("nodeName", simulate(HEADS["Job"] + TEMPLATE.replace("zone:", 'zone: ""')))

    def test_profile_upstream_reads_zero(self):
        self.assertIn("must be less than or equal to cpu limit of 0",
                      simulate(HEADS["Job"] + TEMPLATE, "--profile", "upstream"))


if __name__ == "__main__":
    main()
