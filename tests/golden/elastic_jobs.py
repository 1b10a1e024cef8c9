"""An elastic job is treated alike as a flat gang, as a tree, and with a minimum of one."""

import json

import timeline
from builders import document, make
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, pod, team

FORMS = ("flat", "master", "ray", "tasks")


def node(name, **how):
    """The operators add containers that request memory."""
    o = timeline.node(name, **how)
    o["status"]["allocatable"]["memory"] = "1Ti"
    return o


def nodes(count):
    return [node(f"n{i}") for i in range(count)]


def elastic(form, name, least, most, at=0, user="u"):
    """`least` and `most` count all pods, and each pod takes a node."""
    def role(count, **rest):
        spec = pod("p", grace=30)["spec"]
        spec["containers"][0]["name"] = "pytorch"
        template = {"metadata": {"labels": {"scheduling.muster/user": user}}, "spec": spec}
        return {"replicas": count, "template": template} | rest

    if form == "ray":
        workers = role(most - 1, groupName="w", minReplicas=least - 1, maxReplicas=most - 1)
        spec = {"enableInTreeAutoscaling": True, "headGroupSpec": {"template": role(1)["template"]}}
        o = make("RayCluster", name, "ray.io/v1", at, spec=spec | {"workerGroupSpecs": [workers]})
        o["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        return o
    if form in ("task", "tasks"):
        tasks = [role(1, name="head", minAvailable=1)] if form == "tasks" else []
        tasks.append(role(most - len(tasks), name="w", minAvailable=least - len(tasks)))
        spec = {"schedulerName": "default-scheduler", "minAvailable": least, "tasks": tasks}
        return make("Job", name, "batch.volcano.sh/v1alpha1", at, spec=spec)
    masters = int(form == "master")
    roles = {"Master": role(1)} if masters else {}
    policy = {"minReplicas": least - masters, "maxReplicas": most - masters}
    spec = {"elasticPolicy": policy, "pytorchReplicaSpecs": roles | {"Worker": role(most - masters)}}
    return make("PyTorchJob", name, "kubeflow.org/v1", at, spec=spec)


def sizes(run, *names):
    """Returns how many pods of each job run after an hour."""
    pods = [o["metadata"]["name"] for o in run.snapshot(HOUR) if o["kind"] == "Pod" and o["spec"].get("nodeName")]
    return [sum(p.startswith(name + "-") for p in pods) for name in names]


def each(*forms):
    def decorate(test):
        def run(self):
            for form in forms:
                with self.subTest(form):
                    test(self, form)
        return run
    return decorate


class Guarantees(Case):
    teams = (team("a", 24), team("b", 24))

    def test_a_team_that_uses_its_guarantee_reserves_no_other_teams_node(self):
        """`next` ranks ahead of what its team runs, but may not evict that."""
        cases = [(elastic(form, "a/wide", 1, 3), None) for form in ("flat", "ray")] + [(job("a/wide", 3), "meek")]
        for wide, rank in cases:
            with self.subTest(wide["kind"]):
                jobs = wide, job("b/old", 2), job("a/next", 2, at=60, rank=rank), job("b/late", at=1200)
                self.expect(Run(nodes(6), *jobs, teams=self.teams), late=[1200])

    @each(*FORMS)
    def test_two_jobs_do_not_evict_each_other(self, form):
        jobs = elastic(form, "a/rose", 2, 3), elastic(form, "b/navy", 2, 3, 60)
        objects = [*nodes(7), *jobs, job("a/ruby", at=120), job("b/teal", at=180)]
        for written in objects, claimed(objects):
            run = Run(written, teams=self.teams, until=HOUR)
            assert list(run.evictions.values()) == [[180]], run.evictions

    @each(*FORMS)
    def test_a_job_that_wants_more_than_the_guarantee_gets_the_guarantee(self, form):
        others = [job(f"b/other{i}") for i in range(6)]
        assert sizes(Run(nodes(6), others, elastic(form, "a/big", 2, 6, 60), teams=self.teams), "big") == [3]


class Turns(Case):
    def freed(self, form, least, **args):
        """Two jobs wait for twice their minimum."""
        jobs = elastic(form, "a/older", least, 4, 10), elastic(form, "a/younger", least, 4, 20)
        late = [node(f"n{i}", at=100) for i in range(2 * least)]
        return sizes(Run(node("c", gpus=0), late, *jobs, **args), "older", "younger")

    @each(*FORMS)
    def test_starts_go_before_spare_workers(self, form):
        assert self.freed(form, 2) == self.freed(form, 2, teams=[team("a")]) == [2, 2]

    @each("flat", "task")  # A Ray worker's init container makes it differ from its head.
    def test_starts_go_first_with_a_minimum_of_one(self, form):
        assert self.freed(form, 1) == [1, 1]

    @each(*FORMS)
    def test_teams_share_the_nodes_that_become_free(self, form):
        jobs = elastic(form, "a/one", 2, 10, 10), elastic(form, "b/two", 2, 10, 10)
        late = [node(f"m{i}", at=100) for i in range(6)]
        assert sizes(Run(nodes(4), late, *jobs, teams=[team("a"), team("b")]), "one", "two") == [5, 5]

    @each(*FORMS)
    def test_users_share_the_nodes_that_become_free(self, form):
        jobs = elastic(form, "a/one", 2, 10, 10), elastic(form, "a/two", 2, 10, 20, user="v")
        late = [node(f"m{i}", at=100 if i < 4 else 200) for i in range(10)]
        assert sizes(Run(node("c", gpus=0), late, *jobs, teams=[team("a")]), "one", "two") == [5, 5]

    @each(*FORMS)
    def test_waiting_workers_are_not_retried_while_nothing_changes(self, form):
        run = Run(nodes(2), elastic(form, "j", 2, 4), node("m", at=HOUR))
        self.expect(run, j=[0, HOUR])
        assert run.text.count('"op":"attempt"') <= 6

    @each("flat", "master")
    def test_a_closed_queue_restores_only_the_minimum(self, form):
        closed = document([team("a", closed=True)])
        closed["metadata"]["annotations"] = timeline.times(at=60)
        cluster = [node("n0"), node("n1", delete=120), *(node(f"m{i}", at=300) for i in range(3))]
        run = Run(cluster, document([team("a")]), closed, elastic(form, "a/j", 2, 4), queues={"source": "ConfigMap"})
        assert sizes(run, "j") == [2]

    def test_spare_members_get_a_condition_if_another_group_does_not_fit(self):
        tree = elastic("tasks", "j", 3, 3, 10)
        tree["spec"]["tasks"][0]["replicas"] = 3
        pods = [o for o in Run(nodes(2), job("huge", 3), tree).snapshot(11) if o["kind"] == "Pod"]
        assert ["Unschedulable" in json.dumps(p.get("status")) for p in pods] == [True] * 8


class Victims(Case):
    @each("flat", "ray", "task")
    def test_each_job_keeps_its_minimum_of_one(self, form):
        jobs = elastic(form, "older", 1, 2), elastic(form, "younger", 1, 2, 60)
        objects = [*nodes(4), *jobs, job("urgent", 2, at=120, rank="high")]
        for written in objects, claimed(objects):
            assert sizes(Run(written), "older", "younger", "urgent") == [1, 1, 2]

    @each(*FORMS)
    def test_the_smaller_job_is_evicted(self, form):
        run = Run(nodes(6), job("large", 4), elastic(form, "small", 2, 3, 60), pod("urgent", at=120, rank="high"))
        self.expect(run, {"small": [120]})

    def test_a_native_composite_is_spared_before_a_larger_gang(self):
        def group(kind, name, version, gang, **spec):
            spec |= {"workloadRef": {"workloadName": "w", "templateName": name}, "disruptionMode": {"all": {}}}
            return make(kind, name, f"scheduling.k8s.io/{version}", spec=spec | {"schedulingPolicy": {"gang": gang}})

        tree = [group("CompositePodGroup", "root", "v1alpha3", {"minGroupCount": 1}),
                group("PodGroup", "leaf", "v1beta1", {"minCount": 2}, parentCompositePodGroupName="root")]
        tree += [pod(f"small-{i}", at=60, schedulingGroup={"podGroupName": "leaf"}) for i in range(2)]
        self.expect(Run(nodes(6), job("large", 4), tree, pod("urgent", at=120, rank="high")), {"large": [120]})


if __name__ == "__main__":
    main()
