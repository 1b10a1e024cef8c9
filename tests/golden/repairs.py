"""A broken gang passes a reservation that awaits its end, with no more than it has lost."""

import json

from timeline import HOUR, Case, Run, job, main, members, node, team
from timeline_dumps import dump, exact, forecast

TEAMS = team("a"), team("b")


def cluster():
    """`train` loses a node after an hour. Two become free at 3:00, and `large` has reserved them."""
    waiting = job("b/short", 2, at=1, **exact(3 * HOUR)), job("b/large", 3, at=60, **exact(HOUR))
    return [node("n0"), node("n1", delete=HOUR), node("n2"), node("n3"), *waiting]


def train(*later, minimum=2, **how):
    """The pods of the `later` indexes arrive after the loss."""
    first = members("a/train", 2, **exact(11 * HOUR))
    first[1]["metadata"]["annotations"]["simulate.muster/delete-at"] = f"{HOUR}s"
    return first + members("a/train", minimum, later, at=HOUR + 10, **exact(11 * HOUR) | how)


def binds(run):
    effects = map(json.loads, run.text.splitlines())
    return [int(float(e["at"][:-1])) for e in effects if e.get("op") == "bind" and "/train-" in e["object"]][2:]


class Repairs(Case):
    def check(self, pods, repaired):
        """A new leader, who takes over at 2:00, expects the same."""
        run = Run(cluster(), pods, teams=TEAMS, until=4 * HOUR)
        assert binds(run) == ([3 * HOUR + 1] if repaired else []), binds(run)
        for now in 2 * HOUR, *([] if repaired else [4 * HOUR]):
            start = forecast(dump(run, now))["labels:train"]
            assert abs(start - 3 * HOUR) < 60 if repaired else start >= 11 * HOUR, (now, start)

    def test_a_replacement_passes(self):
        self.check(train(2), repaired=True)

    def test_a_spare_member_does_not(self):
        self.check(train(2, 3), repaired=True)

    def test_a_higher_minimum_does_not(self):
        self.check(train(2, 3, minimum=3), repaired=False)

    def test_a_longer_run_does_not(self):
        self.check(train(2, **exact(20 * HOUR)), repaired=False)

    def test_a_gang_that_replaces_its_members_in_turn_starves_nobody(self):
        for hours, gap in (3, 5), (3, 900), (9, 5), (9, 900):
            step = hours * HOUR // 3
            pods = [members("a/train", 2, [i], at=(i - 1) * step + gap if i > 1 else 0, delete=(i + 1) * step,
                            **exact(hours * HOUR)) for i in range(24)]
            run = Run(node("n0"), node("n1"), *pods, job("b/large", 2, at=60, **exact(HOUR)), teams=TEAMS,
                      until=22 * step)
            assert run.starts["large"] and run.starts["large"][0] <= 2 * hours * HOUR, (hours, gap)

    def after_failover(self, first, *later):
        """Returns the pods of `train` that a leader binds who takes over at 2:00. `train-2` leaves at 2:30."""
        items = json.loads(dump(Run(cluster(), first, teams=TEAMS, until=4 * HOUR), 2 * HOUR))["items"]
        for o in items:
            name = o["metadata"]["name"]
            if o["kind"] == "Pod" and (name == "train-2" or name.startswith("short")):
                o["metadata"]["annotations"]["simulate.muster/delete-at"] = "1800s" if name == "train-2" else "3600s"
        run = Run([o for o in items if o["kind"] != "PriorityClass"], *later, teams=TEAMS, until=2 * HOUR)
        effects = map(json.loads, run.text.splitlines())
        return [e["object"] for e in effects if e.get("op") == "bind" and "/train-" in e["object"]]

    def replacement(self, cpu):
        return members("a/train", 2, [3], cpu=cpu, at=1810, **exact(11 * HOUR))

    def test_a_new_leader_repairs_a_gang_whose_replacement_is_corrected(self):
        assert self.after_failover(train(2, cpu=2), self.replacement(1)) == ["a/train-3"]
        assert self.after_failover(train(2, cpu=2), self.replacement(2)) == []

    def test_a_new_leader_knows_a_lost_member_that_was_larger_than_the_rest(self):
        first = members("a/train", 2, [0], **exact(11 * HOUR))
        first += members("a/train", 2, [1], cpu=4, delete=HOUR, **exact(11 * HOUR))
        assert self.after_failover(first, self.replacement(4)) == ["a/train-3"]
        assert self.after_failover(first, self.replacement(5)) == []

    def test_a_job_that_replaces_its_own_pods_passes(self):
        o = job("a/train", 2, **exact(11 * HOUR))
        assert binds(Run(cluster(), o, teams=TEAMS, until=4 * HOUR)) == [3 * HOUR + 1]


if __name__ == "__main__":
    main()
