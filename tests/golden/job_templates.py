"""The commands model the Job controller of Kubernetes v1.38, which gives a Job its Workload and PodGroup."""
import json
import shlex
import tempfile
import unittest

from dumps import GPU, cluster, muster, stored

API = "scheduling.k8s.io/v1beta1"
WORKLOAD, TEMPLATE = "scheduling.k8s.io/workload-name", "scheduling.k8s.io/group-template-name"
NAMES = {WORKLOAD: "training", TEMPLATE: "workers"}
GANG = {"schedulingPolicy": {"gang": {}}}
GATES = "GenericWorkload=true,TopologyAwareWorkloadScheduling=true,CompositePodGroup=true,WorkloadWithJob=true"
PROFILES = (), ("--profile", "upstream", "--feature-gates", GATES)
OWNER = [{"apiVersion": "example.com/v1", "kind": "Parent", "name": "p", "uid": "p", "controller": True}]
MISSING = "Workload lab/training not found for Job train"


def written(version, kind, name, at=None, **fields):
    notes = {"simulate.muster/arrive-at": at} if at else {}
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "lab", "annotations": notes},
            **fields}


def nodes(count=2):
    return [stored("v1", "Node", f"n{i}", labels={"rack": f"r{i}"},
                   status={"allocatable": {"cpu": "8", "pods": "9", GPU: "8"}}) for i in range(count)]


def workload(minimum=4, at=None, **fields):
    templates = [{"name": "other", "schedulingPolicy": {"basic": {}}},
                 {"name": "workers", "schedulingPolicy": {"gang": {"minCount": minimum}}, **fields}]
    return written(API, "Workload", "training", at, spec={"podGroupTemplates": templates})


def job(notes=NAMES, name="train", pods=4, at=None, pod=None, **spec):
    containers = [{"name": "c", "image": "i", "resources": {"limits": {GPU: "8"}}}]
    made = written("batch/v1", "Job", name, at, spec={
        "parallelism": pods, "completions": pods, **spec,
        "template": {"spec": {"restartPolicy": "Never", "containers": containers, **(pod or {})}}})
    made["metadata"]["annotations"] |= notes
    return made


def as_stored(o):
    o["metadata"] |= stored("v1", o["kind"], o["metadata"]["name"])["metadata"]
    return o


def blocked(reason="SchedulingDependencyNotFound", message=MISSING, status="True", **options):
    conditions = [{"type": "SchedulingBlocked", "status": status, "reason": reason, "message": message}]
    return as_stored(job(**options)) | {"status": {"conditions": conditions}}


def flat(done):
    return " ".join((done.stdout + done.stderr).split())


def objects(items, *flags, code=0):
    """Returns what the simulation ends with, by kind."""
    found = {"Workload": [], "PodGroup": [], "Pod": []}
    for o in json.loads(muster("simulate", "-o", "json", *flags, items=items, code=code).stdout)["items"]:
        found.setdefault(o["kind"], []).append(o)
    return found


def bound(found):
    return sum("nodeName" in o["spec"] for o in found["Pod"])


class Templates(unittest.TestCase):
    def test_a_job_without_an_owner_takes_its_gang_from_the_workload(self):
        for flags in PROFILES:
            found = objects([*nodes(), workload(), job()], *flags, code=3)
            (group,) = found["PodGroup"]
            self.assertEqual((len(found["Pod"]), bound(found), len(found["Workload"])), (4, 0, 1))
            self.assertEqual(group["spec"]["workloadRef"], {"workloadName": "training", "templateName": "workers"})
            self.assertEqual(bound(objects([*nodes(4), workload(), job()], *flags)), 4)

    def test_two_jobs_of_one_template_are_two_gangs(self):
        found = objects([*nodes(5), workload(), job(), job(name="more")], code=3)
        self.assertEqual((len(found["PodGroup"]), bound(found)), (2, 4))

    def test_a_cron_job_passes_the_names_on(self):
        inner = job()
        cron = written("batch/v1", "CronJob", "nightly", spec={
            "schedule": "@daily", "jobTemplate": {"metadata": {"annotations": NAMES}, "spec": inner["spec"]}})
        found = objects([*nodes(), workload(), cron], code=3)
        self.assertEqual((len(found["Pod"]), bound(found)), (4, 0))

    def test_a_live_command_finds_the_workload_in_the_cluster_and_in_its_snapshot(self):
        with cluster([*nodes(), as_stored(workload())]) as live:
            self.assertIn("2 of 4 required pods fit", flat(muster("explain", "job/train", "-n", "lab", live,
                                                                  "-f", self.file(job()))))
            snapshot = json.loads(muster("snapshot", "-o", "json", live, code=0).stdout)["items"]
        self.assertIn("2 of 4 required pods fit", flat(muster("explain", "job/train", items=[*snapshot, job()])))

    def file(self, o):
        file = self.enterContext(tempfile.NamedTemporaryFile("w", suffix=".json"))
        json.dump(o, file)
        file.flush()
        return file.name

    def test_v137_finds_the_workload_of_an_owner(self):
        parent, child = workload(), job({TEMPLATE: "workers"})
        parent["spec"]["controllerRef"] = {"apiGroup": "example.com", "kind": "Parent", "name": "p"}
        child["metadata"]["ownerReferences"] = OWNER
        for flags in PROFILES:
            found = objects([*nodes(), parent, child], *flags, code=3)
            self.assertEqual((len(found["Pod"]), bound(found)), (4, 0))

    def test_a_job_gets_the_version_of_its_arrival(self):
        timeline = [*nodes(), workload(), workload(2, at="1m")]
        self.assertEqual(bound(objects([*timeline, job(at="2m")], code=3)), 2)
        self.assertIn("later versions are not followed", flat(muster("simulate", items=[*timeline, job()])))
        self.assertEqual(bound(objects([*timeline, job(), job(at="1m")], code=3)), 2)

    def test_a_later_workload_unblocks_a_job_that_is_repeated(self):
        self.assertEqual(bound(objects([*nodes(4), workload(at="1m"), job(), job(at="1m")])), 4)

    def test_without_the_gate_a_warning_says_so(self):
        done = muster("simulate", "--feature-gates", "WorkloadWithJob=false", items=[*nodes(), workload(), job()])
        self.assertIn("that it names is ignored: feature gate WorkloadWithJob is off", flat(done))
        self.assertIn("pods: 2 bound", done.stdout)


class Remedies(unittest.TestCase):
    def test_a_smaller_job_needs_a_smaller_minimum(self):
        text = flat(muster("explain", "job/train", items=[*nodes(), workload(), job()]))
        self.assertIn("spec.parallelism = 2, spec.completions = 2 edit workloads.scheduling.k8s.io/training: "
                      "spec.podGroupTemplates[1].schedulingPolicy.gang.minCount = 2", text)
        self.assertEqual(bound(objects([*nodes(), workload(2), job(pods=2)])), 2)

    def test_a_patch_changes_only_that_template(self):
        text = muster("explain", "job/train", items=[*nodes(), as_stored(workload(3)), job()]).stdout
        command, of_group = [shlex.split(line) for line in text.splitlines() if "kubectl patch" in line]
        self.assertIn("workloads.scheduling.k8s.io/training", command)
        self.assertEqual(json.loads(command[-1]), [
            {"op": "replace", "path": "/spec/podGroupTemplates/1/schedulingPolicy/gang/minCount", "value": 2}])
        self.assertRegex(" ".join(of_group), r'podgroups.scheduling.k8s.io/training-workers-\w+ .*"minCount":2')

    def test_the_topology_is_in_the_workload(self):
        racked = workload(2, schedulingConstraints={"topology": [{"key": "rack"}]})
        self.assertIn("workloads.scheduling.k8s.io/training: spec.podGroupTemplates[1].schedulingConstraints",
                      flat(muster("explain", "job/train", items=[*nodes(), racked, job(pods=2)])))

    def test_a_jobs_own_workload_is_not_edited(self):
        text = flat(muster("explain", "job/train", items=[*nodes(), job({}, scheduling=GANG)]))
        self.assertIn("spec.parallelism = 2", text)
        self.assertNotIn("podGroupTemplates", text)


class Blocked(unittest.TestCase):
    def all_say(self, text, *flags, items=None, target="job/train"):
        for words, code in (("explain", target), 3), (("doctor",), 3), (("jobs", "-o", "wide"), 0):
            said = flat(muster(*words, "-n", "lab", *flags, items=items, code=code))
            self.assertIn(text, said)
            self.assertNotRegex(said, "would fit|fits now|is not a gang")

    def test_a_missing_workload_or_template_leaves_the_job_without_pods(self):
        nested = written(API, "Workload", "training", spec={"compositePodGroupTemplates": [
            {"name": "root", "schedulingPolicy": {"basic": {}}, **workload()["spec"]}]})
        elsewhere = workload()
        elsewhere["metadata"]["namespace"] = "other"
        for items, text in (([job()], "the Workload lab/training does not exist"),
                            ([elsewhere, job()], "the Workload lab/training does not exist"),
                            ([workload(), job(NAMES | {TEMPLATE: "x"})], 'the Workload lab/training has no "x"'),
                            ([nested, job()], 'the Workload lab/training has no "workers"')):
            items = [*nodes(4), *items]
            self.all_say(text, items=items)
            for flags in PROFILES:
                self.assertEqual(objects(items, *flags, code=3)["Pod"], [])
                self.assertIn(text, flat(muster("simulate", *flags, items=items)))

    def test_the_condition_is_quoted_from_a_dump_a_cluster_and_its_snapshot(self):
        items = [*nodes(4), blocked()]
        self.all_say(MISSING, items=items)
        self.all_say(MISSING, "--profile", "upstream", items=items)
        self.assertEqual(objects(items, code=3)["Pod"], [])
        with cluster(items) as live:
            self.all_say(MISSING, live)
            snapshot = muster("snapshot", "--redact", "-o", "json", live, code=0).stdout
        self.all_say(MISSING, items=json.loads(snapshot)["items"])

    def test_an_object_in_the_way_blocks_although_the_template_exists(self):
        message = 'PodGroup lab/g does not reference Workload "training" template "workers"'
        items = [*nodes(4), as_stored(workload()), blocked("InvalidSchedulingObjects", message)]
        self.all_say(message, items=items)
        self.assertEqual(objects(items, code=3)["Pod"], [])

    def test_a_job_set_is_blocked_by_its_job(self):
        template = {"metadata": {"annotations": NAMES}, "spec": job()["spec"]}
        parent = stored("jobset.x-k8s.io/v1alpha2", "JobSet", "s",
                        spec={"replicatedJobs": [{"name": "w", "template": template}]})
        child = blocked(name="s-w-0")
        child["metadata"]["ownerReferences"] = [
            {"apiVersion": parent["apiVersion"], "kind": "JobSet", "name": "s", "uid": "s", "controller": True}]
        with cluster([*nodes(4), parent, child]) as live:
            self.all_say(MISSING, live, target="jobset/s")

    def test_adding_the_workload_to_the_dump_starts_the_job(self):
        self.assertEqual(bound(objects([*nodes(4), blocked(), workload()])), 4)

    def test_a_dump_without_the_condition_only_lacks_the_workload(self):
        done = muster("simulate", items=[*nodes(4), blocked(status="False")], code=0)
        self.assertIn("its PodGroup is not simulated", flat(done))
        self.assertIn("pods: 4 bound", done.stdout)


class OwnWorkload(unittest.TestCase):
    def test_a_suspended_job_has_no_pod_group(self):
        for start in [job({}, scheduling=GANG, suspend=True)], [workload(), job(suspend=True)]:
            for flags in PROFILES:
                found = objects([*nodes(), *start], *flags)
                self.assertEqual((len(found["Workload"]), found["PodGroup"], found["Pod"]), (1, [], []))
            self.assertIn("only 2 of 4", flat(muster("explain", "job/train", items=[*nodes(), *start], code=0)))

    def test_suspension_deletes_the_group_and_resumption_creates_it(self):
        versions = [job({}, scheduling=GANG, at=f"{i}m" if i else None, suspend=i == 1) for i in range(3)]
        for flags in PROFILES:
            found = objects([*nodes(4), *versions[:2]], *flags)
            self.assertEqual((len(found["Workload"]), found["PodGroup"], found["Pod"]), (1, [], []))
            found = objects([*nodes(4), *versions], *flags)
            self.assertEqual((len(found["PodGroup"]), bound(found)), (1, 4))

    def test_a_template_is_named_without_dots_and_within_63_characters(self):
        for name, template in ("a.b", "a-b-pgt-0"), ("n" * 63, "n" * 57 + "-pgt-0"):
            for flags in PROFILES:
                (group,) = objects([*nodes(4), job({}, name)], *flags)["PodGroup"]
                self.assertEqual(group["spec"]["workloadRef"]["templateName"], template)

    def test_an_owned_job_has_a_group_only_if_it_asks(self):
        for spec, groups in ({}, 0), ({"scheduling": GANG}, 1):
            owned = job({}, **spec)
            owned["metadata"]["ownerReferences"] = OWNER
            for flags in PROFILES:
                self.assertEqual(len(objects([*nodes(4), owned], *flags)["PodGroup"]), groups)


class Refusals(unittest.TestCase):
    def test_what_the_server_refuses_is_invalid_input(self):
        own_group = {"schedulingGroup": {"podGroupName": "g"}}
        for invalid, text in (
                (job(scheduling=GANG), f"spec.scheduling: Invalid value: must not be set together with the {TEMPLATE}"),
                (job({}, scheduling=GANG, pod=own_group), "together with template.spec.schedulingGroup"),
                (job({WORKLOAD: "training"}), f"Required value: set {TEMPLATE} too"),
                (job({TEMPLATE: "workers"}), f"Required value: set {WORKLOAD} too"),
                (job(NAMES | {WORKLOAD: ""}), f"Required value: set {WORKLOAD} too")):
            for flags in PROFILES:
                self.assertIn(text, flat(muster("simulate", *flags, items=[*nodes(), workload(), invalid], code=2)))

    def test_a_job_that_an_older_server_has_stored_still_opens(self):
        for old in job({TEMPLATE: "workers"}), job({TEMPLATE: "workers"}, scheduling=GANG):
            self.assertEqual(bound(objects([*nodes(4), as_stored(old)])), 4)


if __name__ == "__main__":
    unittest.main()
