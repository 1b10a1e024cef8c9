"""The cause and the remedy for a gang whose parts differ, and doctor's findings for mistakes that nothing refuses."""

import json
import random
import subprocess
from pathlib import Path

from builders import GPU, MUSTER, make
from planted_jobs import API, Site, name_of
from timeline import HOUR, Case, Run, job, main, nodes


def site(form="pods"):
    return Site(form, random.Random(1))


def ask(objects, *words):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
    return subprocess.run([MUSTER, *words, "-f", "in.yaml"], capture_output=True, text=True, check=False)


def explain(objects):
    return json.loads(ask(objects, "explain", "-o", "json").stdout)


class Remedies(Case):
    def advises(self, s, cause, text, *notes, tried=True):
        entry = explain(s.objects())
        [fix] = entry["fixes"]
        self.assertRegex(entry["cause"], f"^{cause}$")
        self.assertEqual((fix["text"], fix["editNotes"], fix["tried"]),
                         (text, [f"edit and recreate {note}" for note in notes], tried))

    def test_the_group_gets_the_class_of_its_pods(self):
        s = site("job")
        s.specs()[0]["priorityClassName"] = "express"
        self.advises(s, rf"the PodGroup {s.name} has priority 0, but its pod run-{s.name}-\S+ has 2400",
                     f"give podgroup/{s.name} the priorityClassName express",
                     f"podgroups.scheduling.k8s.io/{s.name}: spec.priorityClassName = express")

    def test_the_pods_get_the_class_of_their_group(self):
        s = site("job")
        s.groups[0]["spec"]["priorityClassName"] = "express"
        self.advises(s, rf"the PodGroup {s.name} has priority 2400, but its pod \S+ has 0",
                     f"give job/run-{s.name} the priorityClassName express",
                     f"job/run-{s.name}: spec.template.spec.priorityClassName = express")

    def test_only_the_pod_that_differs_is_named(self):
        s = site()
        s.set_class("express")
        s.specs()[1]["priorityClassName"] = "normal"
        self.advises(s, f"the PodGroup {s.name} has priority 2400, but its pod {s.name}-1 has 130",
                     f"give pod/{s.name}-1 the priorityClassName express",
                     f"pod/{s.name}-1: spec.priorityClassName = express")

    def test_it_says_that_a_running_pod_would_end(self):
        s = site()
        s.specs()[1]["priorityClassName"] = "express"
        s.specs()[0]["nodeName"] = next(name_of(o) for o in s.objects() if o["kind"] == "Node")
        self.assertRegex(explain(s.objects())["fixes"][0]["text"], "express, which ends 1 running pod$")

    def test_a_class_below_zero_is_removed(self):
        s = site()
        s.specs()[1]["priorityClassName"] = "basement"
        self.advises(s, f"the PodGroup {s.name} has priority 0, but its pod {s.name}-1 has -5",
                     f"remove the priorityClassName of pod/{s.name}-1", f"pod/{s.name}-1: spec.priorityClassName")

    def test_a_child_group_that_differs(self):
        s = site("tree")
        s.set_class("normal")
        del s.groups[1]["spec"]["priorityClassName"]
        child = name_of(s.groups[1])
        self.advises(s, f"the CompositePodGroup {s.name} has priority 130, but its PodGroup {child} has 0",
                     f"give podgroup/{child} the priorityClassName normal",
                     f"podgroups.scheduling.k8s.io/{child}: spec.priorityClassName = normal")

    def test_a_group_from_a_template_is_changed_in_its_workload(self):
        s = site("annotated")
        s.members[0][0]["metadata"]["annotations"] = {"scheduling.k8s.io/workload-name": "plan",
                                                      "scheduling.k8s.io/group-template-name": "workers"}
        s.specs()[0]["priorityClassName"] = "express"
        template = {"name": "workers", "schedulingPolicy": {"gang": {"minCount": s.size}}}
        s.extra.append(s.make(API, "Workload", "plan", {"podGroupTemplates": [template]}))
        self.assertEqual(explain(s.objects())["fixes"][0]["editNotes"], [
            ("edit and recreate workloads.scheduling.k8s.io/plan: "
             "spec.podGroupTemplates[0].priorityClassName = express")])

    def test_the_preemption_policy(self):
        s = site()
        s.set_class("normal")
        s.specs()[0]["priorityClassName"] = "polite"
        self.advises(s, f"the PodGroup {s.name} has preemptionPolicy PreemptLowerPriority, but its pod {s.name}-0 has "
                        "Never", f"give pod/{s.name}-0 the priorityClassName normal",
                     f"pod/{s.name}-0: spec.priorityClassName = normal")

    def test_the_odd_scheduler_may_be_that_of_the_first_pod(self):
        """No profile takes a pod of `mustre`, so the scheduler sees a gang that lacks a member."""
        for odd in "default-scheduler", "mustre":
            s = site()
            s.specs()[0]["schedulerName"] = odd
            self.advises(s, rf"its pod \S+ has schedulerName muster, but its pod {s.name}-0 has {odd}",
                         f"give pod/{s.name}-0 the schedulerName muster",
                         f"pod/{s.name}-0: spec.schedulerName = muster", tried=odd != "mustre")

    def test_the_remedy_says_whom_the_class_evicts(self):
        s = site()
        s.nodes = s.size * s.gpus // 8 + 1
        for spec in s.specs():
            spec["priorityClassName"] = "express"
        full = {"containers": [{"name": "main", "image": "i", "resources": {"limits": {GPU: 8}}}]}
        s.extra += [s.make("v1", "Pod", f"low-{i}", full | {"nodeName": f"n{i}"}) for i in range(s.nodes)]
        entry = explain(s.objects())
        [fix] = entry["fixes"]
        self.assertNotIn("not enough", entry["cause"])
        self.assertRegex(fix["text"], f"^give podgroup/{s.name} the priorityClassName express, and let it evict .*low-")

    def test_a_missing_group_gets_the_highest_class(self):
        s = site()
        s.groups.clear()
        s.specs()[-1]["priorityClassName"] = "express"
        self.assertRegex(explain(s.objects())["fixes"][0]["text"],
                         "with the priorityClassName of its pods, and give pod/.* the priorityClassName express$")

    def test_two_fields_are_two_changes(self):
        s = site()
        s.specs()[0]["schedulerName"] = "default-scheduler"
        s.specs()[1]["priorityClassName"] = "basement"
        changes = explain(s.objects())["fixes"][0]["changes"]
        self.assertEqual([(c["key"], c["pods"]) for c in changes], [("priorityClassName", [f"{s.ns}/{s.name}-1"]),
                                                                    ("schedulerName", [f"{s.ns}/{s.name}-0"])])


class Room(Case):
    def test_a_preemptor_needs_fewer_new_nodes(self):
        for rank, more in ("high", ", or only 1 if it may evict pods of lower priority"), ("meek", ""), (None, ""):
            Run(nodes(2), job("train", 2), job("urgent", 3, at=60, rank=rank), until=HOUR)
            text = subprocess.run([MUSTER, "simulate", "-f", "in.yaml", "--explain"], capture_output=True, text=True,
                                  check=False).stdout
            self.assertIn(f"add 3 nodes like n0{more}\n", text)
        self.assertEqual(Run(nodes(3), job("train", 2), job("urgent", 3, at=60, rank="high")).starts["urgent"], [90])

    def test_claims_are_counted_by_their_class(self):
        s = site()
        for spec in s.specs():
            spec["resourceClaims"] = [{"name": "gpu", "resourceClaimTemplateName": "cards"}]
            spec["containers"][0]["resources"] = {"claims": [{"name": "gpu"}]}
        request = {"name": "gpu", "exactly": {"deviceClassName": "gpu.nvidia.com", "count": 8}}
        selector = {"cel": {"expression": "device.driver == 'gpu.nvidia.com'"}}
        claim = {"spec": {"devices": {"requests": [request]}}}
        s.nodes, s.extra = 0, [
            make("DeviceClass", "gpu.nvidia.com", "resource.k8s.io/v1", spec={"selectors": [selector]}),
            s.make("resource.k8s.io/v1", "ResourceClaimTemplate", "cards", claim)]
        text = ask(s.objects(), "explain", "--nodes", "1:device:gpu.nvidia.com=8").stdout
        self.assertIn(f"it needs {8 * s.size} gpu.nvidia.com devices, and all nodes have 8", text)
        self.assertNotIn(GPU, text)

    def test_a_reserved_start_names_its_condition(self):
        run = Run(nodes(2), job("first", run=4 * HOUR, deadline=4 * HOUR), job("wide", 2, at=60), until=HOUR)
        [note] = [line for line in run.text.splitlines() if '"reason":"Reserved"' in line]
        self.assertRegex(note, r"it should start at \S+, if no other job arrives; 1 of 2 pods have room")


class Doctor(Case):
    def warnings(self, s, *flags):
        done = ask(s.objects(), "doctor", "-o", "json", *flags)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return {f["check"]: f for f in json.loads(done.stdout)["findings"] if f["level"] == "warning"}

    def test_a_warning_of_the_reader_is_counted(self):
        s = site()
        s.groups[0]["spec"] = {"schedulingPolicy": {"basic": {}}, "disruptionMode": {"all": {}}}
        self.assertRegex(self.warnings(s)["input"]["message"], r"requires the gang policy \(in.yaml:\d+\)$")
        self.assertIn("0 blockers, 1 warning\n", ask(s.objects(), "doctor").stdout)

    def test_a_misspelt_template(self):
        for name, remedy in ("workers", None), ("wrokers", "did you mean workers?"), ("other", "correct spec."):
            s = site()
            s.groups[0]["spec"]["workloadRef"] = {"workloadName": "plan", "templateName": name}
            self.assertEqual(self.warnings(s), {})
            template = {"name": "workers", "schedulingPolicy": {"gang": {"minCount": 2}}}
            s.extra.append(s.make(API, "Workload", "plan", {"podGroupTemplates": [template]}))
            found = self.warnings(s)
            self.assertEqual(list(found), ["missing-template"] if remedy else [])
            if remedy:
                self.assertIn(f"names the template {name}, which the Workload plan",
                              found["missing-template"]["message"])
                self.assertIn(remedy, found["missing-template"]["remedy"])

    def test_a_gang_without_a_scheduler_name(self):
        Path("config.yaml").write_text("apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration")
        for form in "pods", "job", "tree", "scheduling":
            s = site(form)
            self.assertEqual(self.warnings(s), {})
            for spec in s.specs():
                del spec["schedulerName"]
            self.assertIn("add schedulerName: muster", self.warnings(s)["default-scheduler"]["remedy"])
            self.assertEqual(self.warnings(s, "--config", "config.yaml"), {})


main()
