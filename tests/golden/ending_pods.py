"""A job evicts nothing while pods that are ending anyway make room for it."""

import copy

from builders import make
from timeline import HOUR, Case, Run, job, job_set, main, node, nodes, pod, service, team
from timeline_dumps import ask, dump

BLINK = 6 * HOUR
# The service's rights come from its priority, or from a guarantee that covers its peak.
RIGHTS = ("high", []), (None, [team("a", 32), team("b", 8)])


def scaled(o, at, replicas):
    o = copy.deepcopy(o)
    o["metadata"]["annotations"] = {"simulate.muster/arrive-at": f"{at}s"}
    o["spec"]["replicas"] = replicas
    return o


def deleted(o, at=BLINK):
    o["metadata"]["annotations"]["simulate.muster/delete-at"] = f"{at}s"
    return o


class SubmittedAgain(Case):
    """An important job has two of five nodes, and is replaced by a copy two seconds later."""

    def again(self, form=job, name="j", **how):
        def submit(name, at):
            o = job(name, 2, at, rank="high", **how)
            return o if form is job else job_set(o, at) | {"metadata": o["metadata"]}

        return Run(nodes(5), job("train", 3), deleted(submit("j", 180)), submit(name, BLINK + 2))

    def test_a_job_waits_for_its_old_pods(self):
        for form in job, job_set:
            self.expect(self.again(form), j=[180, BLINK + 30])

    def test_it_does_so_through_a_grace_period_of_two_minutes(self):
        self.expect(self.again(grace=120), j=[180, BLINK + 120])
        self.expect(self.again(name="k", grace=120), k=[BLINK + 120])

    def test_a_new_leader_waits_too(self):
        text = dump(self.again(grace=120), BLINK + 20)
        self.assertNotIn('"delete"', ask(text, "simulate", "--until", "60s", "-o", "effects"))

    def test_an_equal_of_another_namespace_does_not_wait_to_take_its_room(self):
        how = {"grace": 120, "rank": "high", "nodeSelector": {"model": "H"}}
        big = deleted(job("ann/big", 2, **how)), job("ann/big", 2, BLINK + 60, **how)
        run = Run(node("h0"), node("h1"), node("a0"), *big, job("cy/small", at=60),
                  job("bob/urgent", at=BLINK + 10, rank="high", run=5 * HOUR))
        self.expect(run, {"small": [BLINK + 10]}, big=[0, BLINK + 120])

    def test_it_evicts_at_once_if_they_need_longer(self):
        self.expect(self.again(grace=600), {"train": [BLINK + 2]}, j=[180, BLINK + 32])


class Limits(Case):
    """The pod `old` is deleted a second before an urgent job comes."""

    def urgent(self, form, *others, count=2, victim=None, **how):
        old = pod("old", delete=BLINK, **{"grace": 120, "rank": "high"} | how)
        return Run(nodes(count), old, victim or job("victim", at=60), *others, form)

    def test_a_job_that_needs_more_room_evicts_once_the_pod_has_gone(self):
        for rank in "high", None:
            run = self.urgent(job("urgent", 2, BLINK + 1, rank="high"), rank=rank)
            self.expect(run, {"victim": [BLINK + 120]}, urgent=[BLINK + 150])

    def test_a_stream_of_deletions_delays_it_by_135_seconds_at_most(self):
        stream = [pod(f"s{i}", delete=BLINK + 60 * i, grace=70, at=i) for i in range(1, 4)]
        run = self.urgent(job("urgent", 5, BLINK + 1, rank="high"), stream, count=5, rank=None)
        self.assertEqual(run.evictions["victim"], [BLINK + 130])

    def test_a_pod_that_makes_no_room_delays_nothing(self):
        run = self.urgent(job("urgent", 1, BLINK + 1, rank="high"), pod("rest", 4, rank="high"), gpus=4)
        self.expect(run, {"victim": [BLINK + 1]}, urgent=[BLINK + 31])

    def test_fillers_are_not_worth_the_long_wait(self):
        filler = make("PriorityClass", "filler", "scheduling.k8s.io/v1", value=-5)
        run = self.urgent(job("urgent", 1, BLINK + 1, rank="high"), filler, victim=job("victim", at=60, rank="filler"))
        self.expect(run, {"victim": [BLINK + 1]}, urgent=[BLINK + 31])

    def test_a_service_does_not_wait_long_for_the_pod_of_another(self):
        for kind in "Deployment", "StatefulSet", "LeaderWorkerSet":
            with self.subTest(kind):
                run = self.urgent(service(kind, replicas=1, at=BLINK + 1, rank="high"))
                self.expect(run, {"victim": [BLINK + 1]}, s=[BLINK + 31])

    def test_it_waits_briefly_for_one(self):
        self.expect(self.urgent(service("Deployment", replicas=1, at=BLINK + 1, rank="high"), grace=30), s=[BLINK + 30])


class Services(Case):
    """A service has two of five nodes, and a training the others."""

    def blink(self, rank, teams, low=1, **how):
        chat = service("Deployment", "a/chat", rank=rank, **how)
        return Run(nodes(5), chat, job("b/train", 3, at=180), scaled(chat, BLINK, low), scaled(chat, BLINK + 15, 2),
                   teams=teams)

    def test_a_replica_that_returns_takes_its_own_hold(self):
        for rank, teams in RIGHTS:
            for low in 0, 1:
                with self.subTest(rank=rank, low=low):
                    self.expect(self.blink(rank, teams, low), chat=[0, BLINK + 30])

    def test_so_does_one_that_is_applied_again(self):
        for rank, teams in RIGHTS:
            first, second = (service("Deployment", "a/chat", rank=rank, **when)
                             for when in ({"delete": BLINK}, {"at": BLINK + 15}))
            self.expect(Run(nodes(5), first, job("b/train", 3, at=180), second, teams=teams), chat=[0, BLINK + 30])

    def test_it_waits_two_minutes_for_its_own_pod(self):
        for rank, teams in RIGHTS:
            self.expect(self.blink(rank, teams, grace=120), chat=[0, BLINK + 120])

    def test_a_teammate_evicts_nothing_for_room_that_the_service_wants_back(self):
        chat = service("Deployment", "a/chat", grace=120)
        jobs = job("b/borrower", 2, at=60), job("a/waiting", 3, at=HOUR)
        run = Run(nodes(4), chat, *jobs, scaled(chat, BLINK, 1), scaled(chat, BLINK + 45, 2),
                  teams=[team("a", 32), team("b")])
        self.expect(run, chat=[0, BLINK + 120], waiting=[])

    def test_a_replica_of_equal_priority_still_keeps_its_node_from_a_waiting_job(self):
        chat = service("Deployment", "a/chat")
        run = Run(nodes(2), chat, job("waiting", at=180), scaled(chat, BLINK, 1), scaled(chat, BLINK + 15, 2))
        self.expect(run, chat=[0, BLINK + 30], waiting=[])


if __name__ == "__main__":
    main()
