"""The suggested --nodes also suit the pods that a job creates later, and its volumes."""

import json
import re
import shlex
from pathlib import Path

from builders import make, muster
from timeline import Case, job, job_set, main, service

ZONE = "topology.kubernetes.io/zone"


def spark(driver, executor):
    return make("SparkApplication", "nightly", "sparkoperator.k8s.io/v1beta2", spec={
        "type": "Scala", "mode": "cluster", "image": "i", "mainApplicationFile": "local:///a.jar",
        "sparkVersion": "3.5.0", "driver": {"cores": 1, "memory": "2g"} | driver,
        "executor": {"instances": 6, "cores": 4, "memory": "8g"} | executor})


def selects(capacity):
    return {"nodeSelector": {"capacity": capacity}}


class Suggestions(Case):
    def follow(self, objects, pods, *given):
        """Returns the suggested flags, after checking that so many pods run with them."""
        Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
        text = muster("explain", "-f", "in.yaml", *given)
        found = re.search(r"describe nodes that fit: (--nodes .*)", text)
        self.assertTrue(found, text)
        self.assertIn(f"pods: {pods} bound, 0 pending", muster("simulate", "-f", "in.yaml", *shlex.split(found[1])))
        return found[1]

    def test_executors_select_other_nodes_than_their_driver(self):
        o = spark(selects("on-demand"), selects("spot"))
        for given in [], ["--nodes", "1:cpu=8,memory=64Gi"]:
            flags = self.follow([o], 7, *given)
            self.assertEqual(re.findall(r"capacity=([\w-]+)", flags), ["on-demand", "spot"])
        self.assertIn(self.follow([o], 7), muster("simulate", "-f", "in.yaml"))

    def test_executors_need_more_than_the_usual_node(self):
        self.assertIn("capacity=spot", self.follow([spark({}, selects("spot"))], 7))
        self.assertIn("cpu=128", self.follow([spark({}, {"cores": 128, "instances": 1})], 2))

    def test_later_jobs_of_a_set(self):
        o = job_set(job("j", **selects("on-demand")))
        after = {"name": "later", "dependsOn": [{"name": "w", "status": "Ready"}]}
        o["spec"]["replicatedJobs"].append(after | {"template": {"spec": job("j", 2, **selects("spot"))["spec"]}})
        self.assertRegex(self.follow([o], 3), r"--nodes '?2:\S*capacity=spot")

    def test_a_class_allows_one_zone(self):
        o = service("StatefulSet", replicas=3)
        o["spec"]["volumeClaimTemplates"] = [{"metadata": {"name": "data"}, "spec": {
            "accessModes": ["ReadWriteOnce"], "storageClassName": "c", "resources": {"requests": {"storage": "1Gi"}}}}]
        for mode in "Immediate", "WaitForFirstConsumer":
            c = make("StorageClass", "c", "storage.k8s.io/v1", provisioner="example.com", volumeBindingMode=mode,
                     allowedTopologies=[{"matchLabelExpressions": [{"key": ZONE, "values": ["east"]}]}])
            self.assertIn(f"{ZONE}=east", self.follow([c, o], 3))


main()
