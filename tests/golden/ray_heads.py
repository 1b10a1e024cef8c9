"""A Ray head without accelerators starts with its workers, and outlives their eviction."""

import copy
import itertools
import json
from collections import Counter

from builders import GPU, make
from elastic_jobs import each, elastic, node, nodes
from timeline import GANG, HOUR, Case, Run, job, main, pod, team
from timeline_dumps import ask, dump
from volume_builders import ZONE

HEAD = {"ray.io/node-type": "head"}
FORMS = ("fixed", "autoscaling", "rack", "labels")


def without_gpus(template):
    del template["spec"]["containers"][0]["resources"]["limits"][GPU]


def ray(form="fixed", least=2, most=2, at=0, on=None):
    """`least` and `most` count the workers, and `on` is the head's node."""
    o = elastic("ray", "a/ray", least + 1, most + 1, at)
    o["spec"]["enableInTreeAutoscaling"] = form == "autoscaling"
    head = o["spec"]["headGroupSpec"]["template"]
    without_gpus(head)
    head["spec"] |= {"nodeSelector": {"kubernetes.io/hostname": on}} if on else {}
    if form == "rack":
        o["metadata"]["annotations"]["scheduling.muster/topology-key"] = "model"
    if form == "labels":
        for template in head, o["spec"]["workerGroupSpecs"][0]["template"]:
            template["metadata"]["labels"] = {GANG + "name": "ray", GANG + "min-available": str(least + 1)}
    return o


def as_job(cluster):
    """Returns a RayJob that runs the cluster, and needs no pod to submit it."""
    spec = {"entrypoint": "x", "submissionMode": "HTTPMode", "rayClusterSpec": cluster["spec"]}
    return cluster | {"kind": "RayJob", "spec": spec}


def steps(run):
    effects = [e for e in map(json.loads, run.text.splitlines()) if e.get("op") in ("bind", "delete")]
    return Counter((int(float(e["at"][:-1])), e["op"], "head" if "head" in e["object"] else "worker")
                   for e in effects if "/ray-" in e["object"])


START = {(0, "bind", "head"): 1, (0, "bind", "worker"): 2}
PAUSE = START | {(HOUR, "delete", "worker"): 2, (2 * HOUR + 30, "bind", "worker"): 2}
END = START | {(HOUR, "delete", "worker"): 2, (HOUR, "delete", "head"): 1}


class LostHead(Case):
    """A drain takes the head's node after an hour, and with it one worker."""

    def drained(self, form, *others, workers=2, owned=as_job, **args):
        cluster = ray(form, workers, workers)
        cluster["spec"]["headGroupSpec"]["template"]["spec"]["affinity"] = {"nodeAffinity": {
            "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": {
                "matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n0"]}]}}]}}
        left = [node(f"n{i}") for i in range(1, workers)]
        return Run(node("n0", delete=HOUR), left, owned(cluster), *others, **args)

    def binds(self, run, role):
        return sorted(at for at, op, who in steps(run) if op == "bind" and who == role and at)

    @each("fixed", "autoscaling", "labels")
    def test_the_new_head_starts_before_the_worker_has_a_node(self, form):
        for teams, owned in itertools.product(([], [team("a", 16)]), (as_job, dict)):
            run = self.drained(form, node("n9", at=2 * HOUR), owned=owned, teams=teams)
            assert (self.binds(run, "head"), self.binds(run, "worker")) == ([HOUR + 5], [2 * HOUR])

    def test_it_does_not_wait_long_for_ending_pods_before_it_evicts(self):
        """Its victim takes three of the five minutes that KubeRay allows."""
        o = elastic("ray", "a/ray", 2, 2)
        o["spec"]["enableInTreeAutoscaling"] = False
        for template in o["spec"]["headGroupSpec"]["template"], o["spec"]["workerGroupSpecs"][0]["template"]:
            template["spec"]["priorityClassName"] = "high"
        later = [node(name, at=60) for name in ("n2", "h0", "h1")]
        train = job("a/train", 2, at=90, grace=120, crash=HOUR - 1, rank="high", nodeSelector={"model": "H"})
        low = job("low", at=90, grace=180, on="n2")
        run = Run(node("n0", delete=HOUR), node("n1"), later, as_job(o), low, train)
        assert (run.evictions["low"], self.binds(run, "head")) == ([HOUR], [HOUR + 180])

    def test_it_starts_once_it_has_room_although_no_worker_is_left(self):
        run = self.drained("fixed", node("c", gpus=0, at=HOUR + 120), workers=1)
        assert (self.binds(run, "head"), self.binds(run, "worker")) == ([HOUR + 125], [])

    def test_without_a_ray_job_or_a_worker_it_leaves_its_teams_slot_to_others(self):
        others = node("c", gpus=0, at=HOUR + 120), pod("a/small", 0, at=2 * HOUR)
        run = self.drained("fixed", *others, workers=1, owned=dict, teams=[team("a", maxRunningJobs=1)])
        assert (self.binds(run, "head"), run.starts["small"]) == ([], [2 * HOUR])

    def beside_large_workers(self, *others):
        """An urgent job has the workers' nodes from before the drain until hour 3. A new CPU node comes late."""
        o = ray()
        o["spec"]["headGroupSpec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["cpu"] = 8
        o["spec"]["workerGroupSpecs"][0]["template"]["spec"]["containers"][0]["resources"]["limits"]["cpu"] = 60
        heads = node("c0", gpus=0, delete=HOUR), node("c1", gpus=0, at=HOUR + 180)
        urgent = [pod(f"urgent-{i}", at=1770, run=9000, rank="high", on=f"n{i}") for i in range(2)]
        return Run(*heads, nodes(2), as_job(o), urgent, *others)

    def test_it_takes_no_node_that_its_workers_need(self):
        run = self.beside_large_workers()
        assert self.binds(run, "head") == [HOUR + 185] and len(self.binds(run, "worker")) == 1, steps(run)

    def test_it_takes_such_a_node_if_enough_others_suit_them(self):
        run = self.beside_large_workers(node("n2"), pod("other", on="n2", rank="high", run=3 * HOUR))
        assert self.binds(run, "head") == [HOUR + 5] and len(self.binds(run, "worker")) == 1, steps(run)

    def test_a_new_leader_starts_it_too(self):
        items = json.loads(dump(self.drained("fixed", workers=1), HOUR + 60))["items"]
        resumed = Run([o for o in items if o["kind"] != "PriorityClass"], node("c", gpus=0))
        assert [who for _, op, who in steps(resumed) if op == "bind"] == ["head"]

    def test_the_first_head_waits_for_its_workers(self):
        assert steps(Run(nodes(1), node("n1", at=HOUR), ray())) == {(HOUR, *key[1:]): n for key, n in START.items()}

    def test_no_worker_starts_without_it(self):
        lost = node("c", gpus=0, delete=HOUR), node("n0", delete=HOUR)
        run = Run(*lost, node("n1", at=2 * HOUR), ray(least=1, most=1, on="c"))
        assert self.binds(run, "worker") == []

    def test_the_gang_still_reclaims_for_a_head_that_fits_nowhere(self):
        borrower = job("b/wide", cpu=64, at=60)
        run = self.drained("fixed", node("m0", at=30), borrower, workers=1, teams=[team("a", 8), team("b")])
        assert self.binds(run, "head") == self.binds(run, "worker") == [HOUR + 30]

    def large_head(self, name):
        o = ray(least=1, most=1)
        o["metadata"]["name"] = name
        head = o["spec"]["headGroupSpec"]["template"]["spec"]
        head["nodeSelector"] = {"model": "C"}
        head["containers"][0]["resources"]["limits"]["cpu"] = 40
        return as_job(o)

    def two_heads(self, *others, **args):
        """Both lose their nodes. One head has room a minute later, and both workers after an hour."""
        lost = [[node(f"c{i}", gpus=0, delete=HOUR), node(f"n{i}", delete=HOUR)] for i in range(2)]
        new = node("c2", gpus=0, at=HOUR + 60), node("n2", at=2 * HOUR), node("n3", at=2 * HOUR)
        return Run(*lost, *new, self.large_head("ray-x"), self.large_head("ray-y"), *others, **args)

    def test_a_head_that_loses_its_room_to_another_returns_to_its_gang(self):
        run = self.two_heads()
        assert (self.binds(run, "head"), self.binds(run, "worker")) == ([HOUR + 65], [2 * HOUR])

    def test_its_gang_then_reclaims_for_it(self):
        borrower = node("c3", gpus=0, at=10), pod("b/fill", 0, 64, at=20, on="c3")
        run = self.two_heads(*borrower, teams=[team("a", 16), team("b")])
        assert self.binds(run, "head") == [HOUR + 65, 2 * HOUR + 1]
        assert self.binds(run, "worker") == [2 * HOUR, 2 * HOUR + 1]

    def test_no_worker_starts_while_a_limit_refuses_the_head(self):
        lost = node("c0", gpus=0, delete=HOUR), node("n0", delete=HOUR)
        new = node("c2", gpus=0, at=HOUR + 60), node("n2", at=2 * HOUR)
        hog = node("m", gpus=0, at=5), pod("a/hog", 0, 40, at=HOUR + 1, run=2 * HOUR, on="m", rank="meek")
        run = Run(*lost, *new, *hog, self.large_head("ray-x"), teams=[team("a", limit={"cpu": 50})])
        assert self.binds(run, "head") == self.binds(run, "worker") == [3 * HOUR + 1]

    def test_explain_names_the_head_that_takes_the_room_of_a_worker(self):
        cluster = ray()
        for group, cpu in (cluster["spec"]["headGroupSpec"], 8), (cluster["spec"]["workerGroupSpecs"][0], 60):
            group["template"]["spec"]["containers"][0]["resources"]["limits"]["cpu"] = cpu
        lost = node("c0", gpus=0, delete=HOUR), node("n0", delete=HOUR)
        new = node("n9", at=HOUR + 120), node("c1", gpus=0, at=HOUR + 240)
        taken = node("n2", at=5), pod("b/serve", cpu=60, at=10, on="n2", deadline=99 * HOUR)
        run = Run(*lost, *new, node("n1"), *taken, as_job(cluster))
        assert self.binds(run, "worker") == []
        items = json.loads(dump(run, 2 * HOUR))
        head = next(o for o in items["items"] if o["kind"] == "Pod" and "head" in o["metadata"]["name"])
        text = ask(json.dumps(items), "explain", "-n", "a", "rayjob/ray")
        assert "delete its head" in text and f"kubectl delete -n a pod/{head['metadata']['name']}" in text, text
        del head["spec"]["nodeName"], head["status"]
        effects = map(json.loads, ask(json.dumps(items), "simulate", "-o", "effects").splitlines())
        assert sorted(e["node"] for e in effects if e.get("op") == "bind") == ["c1", "n9"]

    def test_a_ray_job_outlives_the_drain(self):
        cluster = ray()
        o = make("RayJob", "a/ray", "ray.io/v1", spec={"entrypoint": "x", "rayClusterSpec": cluster["spec"]})
        o["metadata"]["annotations"] = cluster["metadata"]["annotations"]
        o["spec"]["rayClusterSpec"]["headGroupSpec"]["template"]["spec"]["nodeSelector"] = {"model": "C"}
        heads = node("c0", gpus=0, delete=HOUR), node("c1", gpus=0, at=HOUR + 120)
        run = Run(*heads, node("n0", delete=HOUR), node("n1"), node("n2", at=2 * HOUR), o)
        assert "gives up" not in run.at(3 * HOUR) and self.binds(run, "worker")[-1] == 2 * HOUR


def zoned(name, **how):
    return node(name, labels={ZONE: name[0]}, **how)


class Affinity(Case):
    """After an hour, a drain takes the head's node a-cpu and the node a0 of one of two workers."""

    def drained(self, *others, selector=HEAD, kind="podAffinity", key=ZONE):
        o = ray()
        term = {"topologyKey": key, "labelSelector": {"matchLabels": selector}}
        o["spec"]["workerGroupSpecs"][0]["template"]["spec"]["affinity"] = {
            kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
        o["spec"]["headGroupSpec"]["template"]["spec"]["nodeSelector"] = {"heads": "yes"}
        run = Run(self.cpu_node("a-cpu", delete=HOUR), zoned("a0", delete=HOUR), zoned("a1"), as_job(o), *others)
        return [LostHead.binds(self, run, role) for role in ("head", "worker")]

    def cpu_node(self, name, **how):
        return node(name, gpus=0, labels={ZONE: name[0], "heads": "yes"}, **how)

    def test_the_head_waits_for_a_zone_in_which_workers_can_join_it(self):
        new = self.cpu_node("b-cpu", at=600), self.cpu_node("a-new", at=HOUR + 180), zoned("a2", at=HOUR + 180)
        self.assertEqual(self.drained(*new), [[HOUR + 180], [HOUR + 180]])

    def test_it_starts_at_once_in_their_own_zone(self):
        new = self.cpu_node("a-new", at=600), zoned("a2", at=2 * HOUR)
        self.assertEqual(self.drained(*new), [[HOUR + 5], [2 * HOUR]])

    def test_it_starts_in_another_zone_that_could_take_the_missing_worker(self):
        new = self.cpu_node("b-cpu", at=600), zoned("b0", at=600), pod("other", at=600, on="b0", run=2 * HOUR)
        self.assertEqual(self.drained(*new), [[HOUR + 5], [2 * HOUR + 600]])

    def test_it_starts_anywhere_if_the_worker_can_join_a_running_one(self):
        new = self.cpu_node("b-cpu", at=600), zoned("a2", at=600), pod("other", at=600, on="a2", run=2 * HOUR)
        self.assertEqual(self.drained(*new, selector={"ray.io/is-ray-node": "yes"}), [[HOUR + 5], [2 * HOUR + 600]])

    def test_workers_that_repel_only_each_other_do_not_hold_it_back(self):
        new = self.cpu_node("b-cpu", at=600), zoned("a2", at=2 * HOUR)
        apart = {"selector": {"ray.io/node-type": "worker"}, "kind": "podAntiAffinity", "key": "kubernetes.io/hostname"}
        self.assertEqual(self.drained(*new, **apart), [[HOUR + 5], [2 * HOUR]])

    def test_it_takes_no_needed_node_from_workers_that_repel_it(self):
        shared = node("a2", at=600, labels={ZONE: "a", "heads": "yes"}), pod("other", at=600, on="a2", run=2 * HOUR)
        self.assertEqual(self.drained(*shared, self.cpu_node("b-cpu", at=HOUR + 180), kind="podAntiAffinity",
                                      key="kubernetes.io/hostname"), [[HOUR + 185], [2 * HOUR + 600]])


class Evictions(Case):
    def check(self, expected, *parts, own=None, **claim):
        for rank, teams in (None, [team("owner", 16), own or team("a")]), ("high", []):
            run = Run(*parts, pod("owner/claim", at=HOUR, rank=rank, **claim), teams=teams)
            assert steps(run) == expected and "Broken" not in run.text, (rank, steps(run))

    @each(*FORMS)
    def test_the_workers_leave_and_return_together(self, form):
        self.check(PAUSE, nodes(2), ray(form), run=HOUR)

    @each("n0", "n1")
    def test_a_whole_node_is_taken_where_the_head_is_not(self, on):
        self.check(PAUSE, nodes(2), ray(on=on), run=HOUR, cpu=64)

    @each(*FORMS)
    def test_all_go_if_the_heads_room_is_needed(self, form):
        self.check(END, nodes(2), ray(form, on="n0"), cpu=64, on="n0")

    def test_the_workers_do_not_stay_without_their_head(self):
        run = Run(node("c", gpus=0), nodes(2), ray(on="c"), pod("urgent", 0, 64, at=HOUR, rank="high", on="c"))
        assert steps(run) == END

    def test_an_older_pod_goes_rather_than_the_head(self):
        cluster = node("c0", gpus=0), node("c1", gpus=0), nodes(2)
        urgent = pod("urgent", 0, 64, at=HOUR, rank="high", nodeSelector={"model": "C"})
        self.expect(Run(*cluster, pod("plain", 0, on="c1"), ray(at=60, on="c0"), urgent), {"plain": [HOUR]})

    def test_a_guarantee_for_the_workers_protects_the_head(self):
        claim = pod("owner/claim", cpu=64, at=HOUR, on="n2")
        parts = nodes(3), pod("brief", run=60, on="n2"), ray(at=1, on="n2"), claim
        self.expect(Run(*parts, teams=[team("a", 16), team("owner", 8)]), ray=[1], claim=[])

    def test_a_head_beyond_the_guarantee_does_not_hide_behind_its_workers(self):
        o = ray(on="c")
        o["spec"]["headGroupSpec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["cpu"] = 60
        teams = [team("a", {"cpu": 2, GPU: 16}), team("b", {"cpu": 150})]
        assert steps(Run(node("c", gpus=0), nodes(2), o, pod("b/claim", 0, 30, at=HOUR, on="c"), teams=teams)) == END

    @each(*FORMS)
    def test_another_teams_guarantee_of_cpus_leaves_the_workers_covered(self, form):
        teams = [team("a", 16), team("b", 8), team("idle", {"cpu": 16})]
        for queues in {}, {"protectCovered": True}:
            run = Run(nodes(2), node("m"), pod("b/small", 1, on="m"), ray(form, on="n0"),
                      pod("b/claim", 7, at=HOUR, nodeSelector={"model": "N"}), teams=teams, queues=queues)
            assert steps(run) == START, steps(run)

    def test_head_and_workers_are_one_running_job(self):
        self.check(PAUSE, nodes(2), ray(), own=team("a", maxRunningJobs=1), run=HOUR)
        row = next(line for line in Run(nodes(2), ray(), teams=[team("a")]).at(9).splitlines() if line[:2] == "a ")
        assert row.split()[7] == "1", row

    def test_disruption_mode_all_takes_the_head_too(self):
        o = ray()
        o["metadata"]["annotations"]["scheduling.muster/disruption-mode"] = "all"
        self.check(END, nodes(2), o)

    def test_a_head_with_gpus_goes_with_its_workers(self):
        self.check(END, nodes(3), elastic("ray", "a/ray", 3, 3))

    def test_a_remedy_counts_the_head_in_the_stated_minimum(self):
        run = Run(nodes(3), ray("labels", 3, 3), pod("urgent", at=HOUR, rank="high"))
        assert "min-available = 3" in ask(dump(run, 2 * HOUR), "explain", "raycluster/ray", "-n", "a", "-o", "wide")

    def test_a_new_leader_leaves_the_head_alone(self):
        for at in HOUR + 10, HOUR + 600:
            run = Run(nodes(2), ray(), pod("urgent", at=HOUR, rank="high"))
            found = [o for o in run.snapshot(at) if o["kind"] != "PriorityClass"]
            assert steps(Run(found, node("m", at=100))) == {(100, "bind", "worker"): 2}

    def test_a_new_leader_keeps_the_workers_of_an_evident_gang_together(self):
        cluster = ray()
        del cluster["metadata"]["annotations"]["scheduling.muster/gang"]
        for at in HOUR + 10, HOUR + 600:
            run = Run(nodes(2), cluster, pod("urgent", at=HOUR, rank="high"))
            found = [o for o in run.snapshot(at) if o["kind"] != "PriorityClass"]
            assert steps(Run(found, node("m", at=100))) == {(100, "bind", "worker"): 2}


class Starts(Case):
    @each(*FORMS)
    def test_no_worker_starts_before_the_head_can(self, form):
        self.expect(Run(nodes(2), node("c", gpus=0, at=HOUR), ray(form, on="c")), ray=[HOUR])

    @each(*FORMS)
    def test_the_workers_guarantee_reclaims_the_heads_cpus(self, form):
        teams = [team("a", 16), team("b"), team("idle", {"cpu": 16})]
        run = Run(nodes(2), node("c", gpus=0), pod("b/x", 0, 64, on="c"), ray(form, at=HOUR, on="c"), teams=teams)
        assert steps(run) == {(HOUR + 1, "bind", "head"): 1, (HOUR + 1, "bind", "worker"): 2}, steps(run)

    def test_that_holds_without_a_minimum_of_workers(self):
        self.expect(Run(nodes(2), node("c", gpus=0, at=HOUR), ray("autoscaling", 0, on="c")), ray=[HOUR])

    def test_an_optional_worker_without_gpus_is_no_minimum(self):
        o = ray("rack", 0, 1)
        huge = {"spec": pod("p", 0, 99)["spec"]}
        o["spec"]["enableInTreeAutoscaling"] = True
        o["spec"]["workerGroupSpecs"].append({"groupName": "cpu", "replicas": 1, "maxReplicas": 1, "template": huge})
        self.expect(Run(node("c", gpus=0), node("n", at=60), o), ray=[0, 60])

    def test_a_confined_head_awaits_no_optional_worker_of_another_priority(self):
        o = ray("rack", 0, 1)
        o["spec"]["enableInTreeAutoscaling"] = True
        o["spec"]["workerGroupSpecs"][0]["template"]["spec"]["priorityClassName"] = "high"
        self.expect(Run(node("c", gpus=0), node("n", at=60), o), ray=[0, 60])

    def test_the_first_worker_does_not_wait_for_an_old_head_to_terminate(self):
        o = ray("autoscaling", 0, 1)
        without_gpus(o["spec"]["workerGroupSpecs"][0]["template"])
        found = [o for o in Run(nodes(1), o).snapshot(60) if o["kind"] != "PriorityClass"]
        head, worker = (next(o for o in found if role in o["metadata"]["name"]) for role in ("head", "worker"))
        old = {"name": "ray-head-old", "uid": "old", "deletionTimestamp": "2026-06-01T01:00:00Z"}
        del worker["spec"]["nodeName"], worker["status"]
        run = Run(found, head | {"metadata": head["metadata"] | old})
        assert steps(run)[0, "bind", "worker"] == 1, steps(run)

    @each("w", "x")
    def test_optional_groups_of_workers_do_not_wait_for_each_other(self, late):
        o = ray("autoscaling", 0, 1)
        del o["metadata"]["annotations"]["scheduling.muster/gang"]
        groups = o["spec"]["workerGroupSpecs"]
        groups.append(copy.deepcopy(groups[0]) | {"groupName": "x"})
        subgroups = []
        for group in o["spec"]["headGroupSpec"], *groups:
            name = group.get("groupName", "head")
            subgroups.append({"name": name, "minMember": int(name == "head")})
            group["template"]["metadata"] = {"annotations": {"pod-group-name": "g"},
                                             "labels": {"kai.scheduler/subgroup-name": name}}
            group["template"]["spec"] |= {"nodeSelector": {"model": "L"}} if name == late else {}
        kai = {"apiVersion": "scheduling.run.ai/v2alpha2", "kind": "PodGroup",
               "metadata": {"name": "g", "namespace": "a"}, "spec": {"minMember": 1, "subGroups": subgroups}}
        for at, starts in (0, [0, HOUR]), (600, [0, 600, HOUR]):
            run = Run(node("c", gpus=0), node("n", at=at), node("l", at=HOUR), o, kai)
            self.expect(run, ray=starts)
            assert "Broken" not in run.text

    def stream(self):
        return [pod(f"small-{i}", 4, at=900 * i, run=1800) for i in range(40)]

    def test_the_first_worker_reserves_a_node(self):
        self.expect(Run(nodes(1), self.stream(), ray("autoscaling", 0, 1, at=1000)), ray=[1000, 2700])

    def volcano(self, at=0, **master):
        o = elastic("tasks", "j", 1, 2, at)
        without_gpus(o["spec"]["tasks"][0]["template"])
        o["spec"]["tasks"][0]["template"]["spec"] |= master
        for task in o["spec"]["tasks"]:
            del task["minAvailable"]
        return o

    def test_a_volcano_job_with_a_minimum_of_one_does_not_need_its_task_without_gpus(self):
        o = self.volcano(nodeSelector={"model": "C"})
        self.expect(Run(nodes(1), node("c", gpus=0, at=HOUR), o), j=[0, HOUR])
        run = Run(nodes(1), node("c", gpus=0), o, pod("urgent", 0, 64, at=HOUR, rank="high", on="c"))
        assert run.evictions == {"j": [HOUR]} and run.text.count('"op":"delete"') == 1, run.evictions

    def test_the_first_worker_of_such_a_job_reserves_a_node_too(self):
        o = self.volcano(1000)
        self.expect(Run(nodes(1), self.stream(), o), j=[2700])
        assert len(Run(nodes(1), o, teams=[team("default", maxRunningJobs=1)]).nodes["j"]) == 2

    def test_the_only_worker_is_not_evicted_before_a_younger_job(self):
        parts = ray("autoscaling", 0, 1), job("young", at=60), pod("urgent", at=HOUR, rank="high")
        self.expect(Run(nodes(2), *parts), {"young": [HOUR]})

    def test_a_worker_gets_its_whole_time_limit_beside_an_old_head(self):
        cluster = node("c", gpus=0), node("n", at=2 * HOUR)
        parts = ray("autoscaling", 0, 1), pod("a/next", at=2 * HOUR + 60)
        run = Run(*cluster, *parts, teams=[team("a", maxRuntime="1h")], until=4 * HOUR)
        self.expect(run, {"ray": [3 * HOUR]}, ray=[0, 2 * HOUR])


if __name__ == "__main__":
    main()
