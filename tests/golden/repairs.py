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

    def test_a_job_that_replaces_its_own_pods_passes(self):
        o = job("a/train", 2, **exact(11 * HOUR))
        assert binds(Run(cluster(), o, teams=TEAMS, until=4 * HOUR)) == [3 * HOUR + 1]


if __name__ == "__main__":
    main()
