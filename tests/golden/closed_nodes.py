"""A reservation expects a node that has closed back for five minutes, and no longer."""

import json
from datetime import timedelta

from builders import GPU
from timeline import HOUR, Case, Run, job, main, node, nodes, team
from timeline_dumps import BEGIN, ask, dump, exact

T, MINUTE = 4 * HOUR, 60
GIVEN_UP = T + 5 * MINUTE + 1  # Plans are a second apart.
GPU_TAINT = {"key": GPU, "effect": "NoSchedule"}


def cordoned(name, at):
    return node(name, at) | {"spec": {"unschedulable": True}}


def tainted(name, at, key="repair"):
    return node(name, at) | {"spec": {"taints": [{"key": key, "effect": "NoSchedule"}]}}


def unready(name, at):
    return tainted(name, at, "node.kubernetes.io/not-ready")


def without_gpus(name, at):
    return node(name, at, gpus=0)


WAYS = cordoned, tainted, unready, without_gpus


def blink(name, at=T, lasts=20, way=cordoned):
    return [way(name, at), node(name, at + lasts)]


def site(*changes, teams=()):
    """`wide` has reserved all three nodes for 6:00. Only n2 is still busy at 4:00, and `later` wants one."""
    ns, other = ("a/", "b/") if teams else ("", "")
    before = [job(f"{ns}before{i}", on=f"n{i}", **exact(hours * HOUR)) for i, hours in enumerate((2, 3, 6))]
    waiting = job(f"{ns}wide", 3, 900, run=HOUR), job(f"{other}later", at=HOUR, run=20 * HOUR)
    return Run(nodes(3), before, *waiting, *changes, until=30 * HOUR, smallJobsFirst="Never", teams=teams)


class Blinks(Case):
    def test_a_gang_keeps_its_reservation(self):
        for way in WAYS:
            for name in "n0", "n2":
                with self.subTest(way=way.__name__, node=name):
                    self.expect(site(blink(name, way=way)), wide=[6 * HOUR], later=[7 * HOUR])

    def test_it_does_so_with_queues(self):
        """Lost GPUs are left out, because they also shrink the guarantee that covers the reservation."""
        for way in cordoned, tainted, unready:
            run = site(blink("n2", way=way), teams=[team("a", 24), team("b")])
            self.expect(run, wide=[6 * HOUR], later=[7 * HOUR])

    def test_it_does_so_on_nodes_with_the_usual_taint(self):
        def dedicated(o):
            return o | {"spec": {"taints": [GPU_TAINT, *o.get("spec", {}).get("taints", [])]}}

        tolerant = {"tolerations": [{"key": GPU, "operator": "Exists"}]}
        jobs = [job("before", on="n1", **exact(6 * HOUR), **tolerant), job("wide", 2, 900, run=HOUR, **tolerant)]
        jobs.append(job("later", at=HOUR, run=20 * HOUR, **tolerant))
        for way in tainted, without_gpus:
            machines = [dedicated(o) for o in nodes(2) + blink("n1", way=way)]
            self.expect(Run(machines, jobs), wide=[6 * HOUR], later=[7 * HOUR])

    def test_no_long_job_is_backfilled(self):
        """Without n2, the gang would plan for the end of `long`, and `later` would end by then."""
        running = job("long", on="n0", **exact(20 * HOUR)), job("before", on="n1", **exact(6 * HOUR))
        run = Run(nodes(4), *running, job("wide", 3, 900, run=HOUR), job("later", at=HOUR, **exact(9 * HOUR)),
                  blink("n2"), smallJobsFirst="Never")
        self.expect(run, wide=[6 * HOUR], later=[7 * HOUR])

    def test_the_last_pod_may_end_meanwhile(self):
        run = site(blink("n0", 6 * HOUR - MINUTE, 4 * MINUTE))
        self.expect(run, wide=[6 * HOUR + 3 * MINUTE], later=[7 * HOUR + 3 * MINUTE])

    def test_a_second_reservation_survives_too(self):
        running = [job(f"before{i}", on=f"n{i}", **exact(6 * HOUR)) for i in range(2)]
        waiting = job("first", 3, 900, run=HOUR), job("second", 3, 901, run=HOUR), job("later", at=HOUR, run=HOUR)
        short = [job(f"short{i}", on=f"n{i}", **exact((1 + i % 2) * HOUR)) for i in range(2, 4)]
        longer = [job(f"longer{i}", on=f"n{i}", **exact(5 * HOUR)) for i in range(4, 6)]
        common = nodes(6), running, short, longer, *waiting
        calm = Run(*common).starts
        for i in range(6):
            self.assertEqual(Run(*common, blink(f"n{i}")).starts, calm)

    def test_a_short_job_is_still_backfilled(self):
        run = site(blink("n2", lasts=4 * MINUTE), job("short", at=T + MINUTE, **exact(HOUR)))
        self.expect(run, short=[T + MINUTE], wide=[6 * HOUR])

    def test_a_node_may_blink_again(self):
        for second in blink("n2", T + 20 * MINUTE, 30), blink("n2", T + 61 * MINUTE, 4 * MINUTE):
            self.expect(site(blink("n2", lasts=4 * MINUTE), second), wide=[6 * HOUR], later=[7 * HOUR])

    def test_a_rolling_restart_costs_nothing(self):
        restarts = [o for i in range(3) for o in blink(f"n{i}", T + 4 * MINUTE * i, 3 * MINUTE)]
        self.expect(site(restarts), wide=[6 * HOUR], later=[7 * HOUR])


class Failures(Case):
    def test_the_others_idle_for_five_minutes(self):
        for way in WAYS:
            self.expect(site(way("n2", T)), wide=[], later=[GIVEN_UP])

    def test_a_further_taint_does_not_prolong_that(self):
        worse = tainted("n2", T + 4 * MINUTE)
        worse["spec"]["unschedulable"] = True
        self.expect(site(cordoned("n2", T), worse), later=[GIVEN_UP])

    def test_nor_do_nodes_that_close_in_turn(self):
        turns = blink("n1", lasts=4 * MINUTE) + blink("n2", T + 3 * MINUTE, 4 * MINUTE)
        self.expect(site(turns), later=[GIVEN_UP])

    def test_a_flapping_node_has_five_minutes_in_all(self):
        """It is open for ten seconds after four minutes."""
        flaps = [o for i in range(60) for o in blink("n2", T + 250 * i, 240)]
        self.expect(site(flaps), later=[GIVEN_UP + 10])

    def test_a_node_that_is_being_removed_is_not_awaited(self):
        for key in "ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "node.kubernetes.io/out-of-service":
            leaving = tainted("n0", T, key)
            leaving["spec"]["unschedulable"] = True
            self.expect(site(leaving), later=[T])

    def test_the_wait_ends_when_the_node_is_deleted(self):
        closed = node("n0", T, delete=T + MINUTE) | {"spec": {"unschedulable": True}}
        self.expect(site(closed), later=[T + MINUTE])

    def test_a_gang_that_loses_no_time_moves_at_once(self):
        """The gang plans for n0 and n1, and keeps `later` off the half of n2 that it then needs."""
        running = [job(f"before{i}", on=f"n{i}", gpus=4, **exact(6 * HOUR)) for i in range(3)]
        waiting = job("wide", 2, 900, run=HOUR), job("later", at=T + MINUTE, gpus=4, run=20 * HOUR)
        self.expect(Run(nodes(3), running, *waiting, cordoned("n0", T)), wide=[6 * HOUR], later=[7 * HOUR])

    def test_a_free_node_is_not_left_for_closed_ones(self):
        """Both reserved nodes are drained for good, and n2 ends early just then."""
        drained = [job(f"old{i}", on=f"n{i}", run=T + 10, deadline=6 * HOUR, grace=0) for i in range(2)]
        early = job("early", on="n2", run=T + MINUTE, deadline=9 * HOUR, grace=0)
        last = job("last", on="n3", **exact(6 * HOUR + 30 * MINUTE))
        waiting = job("wide", 2, 900, run=HOUR), job("later", at=HOUR, run=20 * HOUR)
        run = Run(nodes(4), drained, early, last, *waiting, cordoned("n0", T), cordoned("n1", T))
        self.expect(run, wide=[6 * HOUR + 30 * MINUTE], later=[7 * HOUR + 30 * MINUTE])


class NewLeader(Case):
    def state(self, since):
        """Returns a dump of 4:01, in which n2 has been unready since that time."""
        state = json.loads(dump(site(unready("n2", T)), T + MINUTE))
        closed = next(o for o in state["items"] if o["metadata"]["name"] == "n2")
        stamp = f"{BEGIN + timedelta(seconds=since):%FT%TZ}"
        closed["status"]["conditions"] = [{"type": "Ready", "status": "False", "lastTransitionTime": stamp}]
        return json.dumps(state)

    def test_it_takes_the_time_from_the_condition_ready(self):
        self.assertIn("reserved for", ask(self.state(T), "top"))
        self.assertNotIn("reserved for", ask(self.state(T - 5 * MINUTE), "top"))


if __name__ == "__main__":
    main()
