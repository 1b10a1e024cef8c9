"""Rank 0 belongs to an elastic job's minimum: it starts first, goes last, and its place is held."""

import json
import re
from pathlib import Path

from builders import make, muster
from elastic_jobs import each, elastic, node, nodes
from timeline import GANG, HOUR, Case, Run, job, job_set, main, pod, team
from timeline_dumps import ask, dump

FORMS = ("job", "jobset", "jobs", "trainjob", "pytorch")
RACK = {"scheduling.muster/topology-key": "model"}


def indexed(size, least, notes=None, subdomain="j", **how):
    o = job("j", size, notes=notes, **how)
    o["spec"]["template"]["spec"] |= {"subdomain": subdomain} if subdomain else {}
    o["metadata"]["annotations"] = {}
    o["spec"] |= {"completionMode": "Indexed", "backoffLimitPerIndex": 9}
    o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": str(least)}
    return o


def train_job(model):
    model["spec"]["template"]["spec"]["containers"][0]["name"] = "node"
    step = {"labels": {"trainer.kubeflow.org/trainjob-ancestor-step": "trainer"}}
    roles = [{"name": "node", "template": {"metadata": step, "spec": model["spec"]}}]
    spec = {"mlPolicy": {"numNodes": 4, "torch": {}}, "template": {"spec": {"replicatedJobs": roles}}}
    version = "trainer.kubeflow.org/v1alpha1"
    return [make("ClusterTrainingRuntime", "r", version, spec=spec),
            make("TrainJob", "j", version, spec={"runtimeRef": {"name": "r"}})]


def training(form, least=2, notes=None):
    """The job has four ranks, and each takes a node."""
    if form == "pytorch":
        o = elastic("flat", "j", least, 4)
        o["metadata"]["annotations"] |= notes or {}
        return o
    if form == "jobs":
        o = job_set(indexed(2, least, notes))
        o["spec"]["replicatedJobs"][0]["replicas"] = 2
        return o
    o = indexed(4, least, notes)
    return o if form == "job" else {"jobset": job_set, "trainjob": train_job}[form](o)


def ranks(run, op):
    """Maps each time to the ranks that are bound or deleted then. A PyTorchJob's master is -1."""
    found = {}
    for e in map(json.loads, run.text.splitlines()):
        if e.get("op") == op and "/j-" in e["object"]:
            numbers = [int(n) for n in re.findall(r"-(\d)(?=-|$)", e["object"])]
            rank = -1 if "master" in e["object"] else 2 * sum(numbers[:-1]) + numbers[-1]
            found.setdefault(int(float(e["at"][:-1])), set()).add(rank)
    return found


def claims(**how):
    return [pod("owner/long", at=HOUR, run=4 * HOUR, **how), pod("owner/short", at=2 * HOUR, run=HOUR, **how)]


class SpareRank(Case):
    """The node of rank 0 leaves after an hour, and the other ranks fill the cluster."""

    def lost(self, o, *others, **args):
        return Run(node("a", delete=HOUR), nodes(3), o, *others, **args)

    def restarting(self, form="flat", least=2):
        o = elastic(form, "j", least, 4)
        for role in o["spec"]["pytorchReplicaSpecs"].values():
            role["restartPolicy"] = role["template"]["spec"]["restartPolicy"] = "OnFailure"
        return o

    def late(self, run, op):
        return [found for at, found in ranks(run, op).items() if at]

    def test_rank_zero_takes_the_node_of_the_highest_rank(self):
        for o in self.restarting(), indexed(4, 2):
            for teams in [], [team("default", 16)]:
                run = self.lost(o, job("other", at=60), teams=teams)
                assert (self.late(run, "delete"), self.late(run, "bind")) == ([{3}], [{0}]), ranks(run, "bind")

    def test_a_master_does_too(self):
        run = self.lost(self.restarting("master"))
        assert (self.late(run, "delete"), self.late(run, "bind")) == ([{2}], [{-1}])

    def test_a_free_node_or_a_lower_priority_spares_the_rank(self):
        high = indexed(4, 2, rank="high")
        for o, others in (self.restarting(), [node("z", at=60)]), (high, [node("z", at=60), job("low", at=60)]):
            run = self.lost(o, *others)
            assert (self.late(run, "delete"), self.late(run, "bind")) == ([], [{0}])

    def test_a_job_without_a_spare_rank_waits(self):
        short = Run(node("a", delete=HOUR), nodes(2), self.restarting(least=3))
        assert self.late(short, "delete") == []

    def test_an_eviction_that_could_fail_the_job_is_not_made(self):
        o = indexed(4, 2)
        del o["spec"]["backoffLimitPerIndex"]
        o["spec"]["backoffLimit"] = 1
        assert self.late(self.lost(o), "delete") == []

    def test_a_rank_that_has_used_its_retries_goes_and_returns(self):
        o = indexed(4, 2)
        o["spec"] |= {"backoffLimitPerIndex": 1, "maxFailedIndexes": 0}
        others = node("z", delete=600), node("y", at=700), node("x", at=2 * HOUR)
        run = Run(node("a", delete=HOUR), nodes(2), *others, o)
        assert self.late(run, "delete") == [{3}]
        assert ranks(run, "bind")[2 * HOUR] == {3}

    def test_a_disruption_budget_protects_the_rank(self):
        budget = make("PodDisruptionBudget", "b", "policy/v1", spec={"selector": {}, "minAvailable": 3},
                      status={"disruptionsAllowed": 0})
        assert self.late(self.lost(self.restarting(), budget), "delete") == []

    def test_a_new_leader_evicts_no_further_rank(self):
        items = json.loads(dump(self.lost(self.restarting()), HOUR + 45))["items"]
        resumed = Run([o for o in items if o["kind"] != "PriorityClass"])
        assert (ranks(resumed, "delete"), list(ranks(resumed, "bind").values())) == ({}, [{0}])


class Returns(Case):
    @each(*FORMS)
    def test_the_lowest_ranks_return_although_others_have_waited_longer(self, form):
        for notes in None, RACK:
            for rank, teams in (None, [team("owner", 16)]), ("high", []):
                run = Run(nodes(3), training(form, notes=notes), claims(rank=rank), teams=teams)
                assert ranks(run, "bind") == {0: {0, 1, 2}, 3 * HOUR + 30: {0, 1}, 5 * HOUR + 30: {2}}
                assert 0 not in ranks(run, "delete")[HOUR]

    @each(*FORMS)
    def test_waiting_ranks_do_not_start_before_rank_zero_has_a_pod_again(self, form):
        late = [node(f"m{i}", at=HOUR + 5) for i in range(3)]
        starts = ranks(Run(nodes(2), late, training(form), pod("urgent", at=HOUR, rank="high")), "bind")
        assert 0 in starts[min(t for t in starts if t)], starts

    def test_a_pytorch_job_with_a_master_also_needs_its_first_worker(self):
        run = Run(nodes(3), elastic("master", "j", 2, 4), claims(rank="high"))
        assert ranks(run, "bind")[3 * HOUR + 30] == {-1, 0}

    def test_a_coordinator_without_gpus_does_not_replace_rank_zero(self):
        o, coordinator = training("jobset", 3), indexed(1, 3, gpus=0)
        o["spec"]["replicatedJobs"].insert(0, {"name": "master", "template": {"spec": coordinator["spec"]}})
        run = Run(nodes(2), node("m", at=HOUR + 5), o, pod("urgent", at=HOUR, rank="high"))
        assert [started >= {-1, 0} for started in ranks(run, "bind").values()] == [True, True]

    def test_the_topology_still_leaves_out_a_master_without_gpus(self):
        o = elastic("master", "j", 2, 4)
        o["metadata"]["annotations"] |= RACK
        master = o["spec"]["pytorchReplicaSpecs"]["Master"]["template"]["spec"]
        master |= {"nodeSelector": {"model": "C"}, "containers": [{"name": "pytorch", "image": "i"}]}
        assert Run(node("c", gpus=0), nodes(2), node("m"), o).nodes["j"] == ["c", "n0", "n1"]


class Losses(Case):
    @each(*FORMS)
    def test_rank_zero_goes_last(self, form):
        run = Run(nodes(4), training(form, 1), job("urgent", 3, at=HOUR, rank="high"))
        assert ranks(run, "delete") == {HOUR: {1, 2, 3}}

    @each(*FORMS)
    def test_no_rank_stays_if_the_node_of_rank_zero_is_needed(self, form):
        run = Run(nodes(4), training(form), pod("urgent", at=HOUR, rank="high", on="n0"))
        assert ranks(run, "delete") == {HOUR: {0, 1, 2, 3}}

    @each(*FORMS)
    def test_a_lost_rank_zero_gets_the_next_node(self, form):
        cluster = node("n0", delete=HOUR), node("n1"), node("n2"), node("n3", at=HOUR + 2)
        run = Run(*cluster, training(form), pod("other", at=60))
        assert list(ranks(run, "bind").values()) == [{0, 1, 2}, {0}] and not run.starts["other"], ranks(run, "bind")


class Remedies(Case):
    def test_a_lower_minimum_counts_rank_zero(self):
        for least in 2, 3:
            text = ask(dump(Run(nodes(least - 1), training("job", least)), 60), "explain", "job/j")
            assert f"lower min-available from {least} to {least - 1}" in text, text


class Sweeps(Case):
    def test_the_other_tasks_start_once_index_zero_has_succeeded(self):
        self.expect(Run(nodes(2), indexed(6, 2, run=100)), j=[0, 100, 200])

    def test_only_a_job_whose_pods_meet_has_ranks(self):
        def env(name, value):
            return {"env": [{"name": name, "value": value}]}

        def script(text):
            return {"command": ["sh", "-c", text]}

        meeting = [{"args": ["--nnodes=1:4"]}, {"args": ["--nnodes", "$(N)"]}, {"args": ["--num_machines=2"]},
                   {"args": ["--rdzv-endpoint", "first:29400"]}, env("PET_NNODES", "2:4"), env("MASTER_ADDR", "first"),
                   script("export MASTER_ADDR=first; train")]
        apart = [{}, {"args": ["--nnodes=1", "--rdzv-endpoint=$(POD_IP)"]}, {"args": ["--rdzv_endpoint=localhost:0"]},
                 env("PET_NNODES", "1:1"), env("MASTER_ADDR", "127.0.0.1"), script("MASTER_ADDR='localhost' train"),
                 script("train # --nnodes=4")]
        for container in meeting + apart:
            with self.subTest(container):
                o = indexed(4, 1, subdomain=None)
                o["spec"]["template"]["spec"]["containers"][0] |= container
                victims = {0, 1, 2, 3} if container in meeting else {0}
                run = Run(nodes(4), o, pod("urgent", at=HOUR, rank="high", on="n0"))
                assert ranks(run, "delete") == {HOUR: victims}
                run.at(2 * HOUR, "--record", "run.jsonl")
                kept = re.findall(r'pods-meet":"(\w+)', Path("run.jsonl").read_text())
                assert set(kept) == {json.dumps(container in meeting)}
                assert "same effects" in muster("simulate", "--replay", "run.jsonl")

    def test_a_release_spares_the_healthy_tasks_if_task_zero_is_lost(self):
        cluster = node("n0", delete=HOUR), [node(f"n{i}") for i in (1, 2, 3)]
        for subdomain, released in (None, []), ("j", [{3}]):
            run = Run(*cluster, indexed(4, 2, subdomain=subdomain), releaseBrokenAfter="10m")
            assert list(ranks(run, "delete").values())[:1] == released, ranks(run, "delete")

    def test_a_job_with_waves_has_no_master(self):
        o = indexed(4, 1)
        o["spec"]["completions"] = 8
        assert ranks(Run(nodes(4), o, pod("urgent", at=HOUR, rank="high", on="n0")), "delete") == {HOUR: {0}}

    @each(*FORMS)
    def test_disruption_mode_single_keeps_the_other_tasks(self, form):
        o = training(form, 1, {"scheduling.muster/disruption-mode": "single"})
        for teams in [], [team("default")]:
            run = Run(nodes(4), o, pod("urgent", at=HOUR, rank="high", on="n0"), teams=teams, releaseBrokenAfter="10m")
            assert ranks(run, "delete") == {HOUR: {0}}

    def test_the_wait_for_a_pod_of_rank_zero_ends(self):
        dump = Run(node("c", gpus=0), indexed(4, 2)).snapshot(1)
        kept = [o for o in dump if o["kind"] != "PriorityClass" and not o["metadata"]["name"].startswith("j-0-")]
        assert ranks(Run(nodes(2), kept), "bind") == {900: {1, 2}}


if __name__ == "__main__":
    main()
