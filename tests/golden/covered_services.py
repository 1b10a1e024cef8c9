"""A reclaim leaves each covered service running, and a service blocks no owner with what it borrows."""

from collections import Counter

from builders import make
from dra_forms import claimed
from eviction_risk import verdicts
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, service, team
from waiting_events import effects

CLAIM = 5 * HOUR


def chat(replicas, at=0, kind="Deployment", name="chat", gpus=4, **how):
    return service(kind, f"a/{name}", replicas, at=at, gpus=gpus, **how)


def budget(name):
    spec = {"minAvailable": 1, "selector": {"matchLabels": {"app": name}}}
    return make("PodDisruptionBudget", f"a/{name}", "policy/v1", spec=spec)


def running(run, at):
    """Returns how many pods of each job have a node."""
    return Counter(o["metadata"]["name"].partition("-")[0] for o in run.snapshot(at)
                   if o["kind"] == "Pod" and o["spec"].get("nodeName") and not o["metadata"].get("deletionTimestamp"))


def teams(owned):
    return [team("a", 8), team("b", owned)]


class Grown(Case):
    """The first two replicas fill the guarantee, on two nodes. Two more then join them there."""

    def grown(self, *more, kind="Deployment", form=list, **args):
        objects = [*nodes(3), chat(2, kind=kind), chat(4, 2 * HOUR, kind), *more]
        return Run(form(objects), teams=teams(16), **args)

    def test_the_owner_starts_and_the_covered_amount_stays(self):
        for kind, form in ("Deployment", list), ("StatefulSet", list), ("Deployment", claimed):
            with self.subTest(kind, form=form.__name__):
                run = self.grown(job("b/owner", 2, at=CLAIM), kind=kind, form=form)
                self.expect(run, {"chat": [CLAIM]}, owner=[CLAIM + 30])
                assert running(run, 6 * HOUR) == {"chat": 2, "owner": 2}

    def test_the_covered_victim_learns_why(self):
        run = self.grown(job("b/owner", 2, at=CLAIM))
        notes = [e["note"] for e in effects(run, "event") if e["reason"] == "Preempted"]
        assert sum("it was within the guarantee, but shared its node with" in note for note in notes) == 1, notes

    def test_the_first_replica_stays(self):
        first = self.grown().snapshot(HOUR)
        kept = min((o for o in first if o["kind"] == "Pod"), key=lambda o: o["spec"]["nodeName"])["spec"]["nodeName"]
        self.expect(self.grown(job("b/owner", at=CLAIM, on=kept)), owner=[])

    def test_a_higher_priority_keeps_every_replica(self):
        services = chat(2, rank="high"), [chat(1, HOUR, name=f"new{i}", on=f"n{i}") for i in range(2)]
        run = Run(nodes(2), *services, job("b/owner", at=CLAIM), teams=teams(8))
        self.expect(run, owner=[])
        assert verdicts(run, 2 * HOUR)["chat"] == "safe"

    def test_a_service_is_not_called_safe_while_its_waiting_replicas_could_borrow(self):
        short = [pod(f"b/short{i}", 4, run=3 * HOUR, on=f"n{i}") for i in range(2)]
        run = Run(nodes(2), short, chat(2, 60), chat(4, HOUR), job("b/owner", at=CLAIM), teams=teams(8))
        assert verdicts(run, HOUR - 60)["chat"] == "safe" and verdicts(run, 2 * HOUR)["chat"] != "safe"
        self.expect(run, {"chat": [CLAIM]}, owner=[CLAIM + 30])

    def test_two_claims_do_not_pass_the_cover_to_a_job(self):
        """The tasks are next in line, since the new replicas count as only a day old."""
        tasks = job("a/tasks", gpus=4, at=HOUR)
        tasks["spec"] |= {"parallelism": 2, "completions": 2, "completionMode": "Indexed"}
        claims = job("b/one", at=32 * HOUR, on="n0"), job("b/two", at=34 * HOUR)
        run = Run(nodes(3), chat(2, 60), tasks, chat(4, 30 * HOUR), *claims, teams=teams(24), until=36 * HOUR)
        assert running(run, 36 * HOUR)["chat"] >= 2

    def test_no_exchange_lets_a_large_notebook_take_the_cover_of_a_small_training(self):
        cluster = node("n0", gpus=4), node("n1", at=50, gpus=6), node("n2", at=100, gpus=4)
        own = chat(2, gpus=2), chat(1, 60, "StatefulSet", "nb", 6), budget("nb"), job("a/train", gpus=4, at=120)
        run = Run(*cluster, *own, job("b/one", gpus=2, at=2 * HOUR), job("b/two", gpus=4, at=3 * HOUR), teams=teams(6))
        self.expect(run, {"nb": [2 * HOUR]}, two=[3 * HOUR])
        assert verdicts(run)["train"] == "safe"

    def test_no_replica_goes_for_a_notebook_that_could_never_be_covered(self):
        own = chat(4, gpus=2), chat(1, HOUR, "StatefulSet", "nb", 8), budget("nb")
        claims = job("b/one", gpus=4, at=2 * HOUR), job("b/two", gpus=4, at=3 * HOUR)
        self.expect(Run(node("n0"), node("n1", at=HOUR), *own, *claims, teams=teams(8)), {"nb": [2 * HOUR]})

    def test_a_new_notebook_uncovers_no_training(self):
        old = chat(2, gpus=1, on="n0"), job("a/train", gpus=6, at=120, on="n0")
        claims = [job(f"b/owner{i}", gpus=4, at=CLAIM) for i in range(2)]
        run = Run(nodes(2), *old, chat(1, HOUR, "StatefulSet", "nb"), claims, teams=teams(8))
        self.expect(run, {"nb": [CLAIM]}, owner1=[CLAIM + 30])


class Budgets(Case):
    def test_each_service_keeps_a_replica(self):
        new = [chat(2, HOUR + i, name=f"new{i}", gpus=2) for i in range(2)]
        budgets = [budget(name) for name in ("chat", "new0", "new1")]
        run = Run(nodes(2), chat(4, gpus=2), new, budgets, job("b/owner", at=CLAIM), teams=teams(8))
        assert running(run, 6 * HOUR) == {"chat": 2, "new0": 1, "new1": 1, "owner": 1}

    def test_the_old_service_yields_a_node_of_its_own_for_that(self):
        new = [chat(2, HOUR + i, name=f"new{i}", gpus=2, on="n2") for i in range(2)]
        budgets = [budget(name) for name in ("chat", "new0", "new1")]
        run = Run(nodes(2), node("n2", at=HOUR), chat(8, gpus=2), new, budgets, job("b/owner", at=CLAIM),
                  teams=[team("a", 16), team("b", 8)])
        assert running(run, 6 * HOUR) == {"chat": 4, "new0": 2, "new1": 2, "owner": 1}


class Lost(Case):
    LOSS = 2 * HOUR

    def test_the_remaining_replicas_stay(self):
        """Three of five go with their node, so the team uses half of its guarantee."""
        cluster = node("n0", delete=self.LOSS), node("n1"), node("n2", at=1800)
        others = job("b/train", 3, gpus=2, at=600), job("b/other", at=2400)
        run = Run(*cluster, chat(5, gpus=2), *others, teams=teams(16))
        assert running(run, self.LOSS - 1)["chat"] == 5 and "chat" not in run.evictions, run.evictions

    def test_the_held_room_stays_too_and_the_borrower_goes_when_the_replacement_starts(self):
        cluster = node("n0", delete=self.LOSS), node("n1"), node("n2", at=self.LOSS + 60)
        run = Run(*cluster, chat(1, gpus=8, on=None), job("a/batch", at=60), job("b/owner", at=self.LOSS + 5),
                  teams=teams(8))
        self.expect(run, {"batch": [self.LOSS + 60]}, chat=[0, self.LOSS + 60], owner=[self.LOSS + 90])


if __name__ == "__main__":
    main()
