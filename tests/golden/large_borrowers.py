"""A gang that is larger than its guarantee idles no GPUs in vain, and still gets its turn where it can.

Four nodes have 32 GPUs, of which blue and red are guaranteed half each. Jobs arrive for four days.
"""

import re
from collections import defaultdict

from builders import GPU
from timeline import HOUR, Case, Run, job, main, nodes, pod, team
from timeline_dumps import dump, forecast

TEAMS = [team("blue", 16), team("red", 16), team("green")]
LAST_ARRIVAL = 96


class Trace:
    """Each stream is its first arrival, its period and its run time in hours, and its GPUs. The gang comes at 4."""

    def __init__(self, gang=4, hours=1, declared=(), teams=TEAMS, others=(), last=LAST_ARRIVAL, **streams):
        def times(owner, at, run):
            seconds = round(run * HOUR)
            return {"at": round(at * HOUR), "run": seconds, "deadline": seconds + 1 if owner in declared else None}

        objects, self.arrivals = [job("blue/gang", gang, **times("blue", 4, hours))], {"gang": 4 * HOUR}
        for owner, (first, period, run, gpus) in streams.items():
            for i in range(int((last - first) / period - 1e-9) + 1):
                how = times(owner, first + i * period, run)
                objects.append(job(f"{owner}/{owner}{i}", gpus=gpus, **how))
                self.arrivals[f"{owner}{i}"] = how["at"]
        self.run = Run(nodes(4), *others, objects, teams=teams, until=400 * HOUR, queues={"protectCovered": True})
        assert "MissedRetry" not in self.run.text
        self.longest = defaultdict(float)
        for name, at in self.arrivals.items():
            owner = name.rstrip("0123456789")
            self.longest[owner] = max(self.longest[owner], (self.run.starts[name][0] - at) / HOUR)


class Waits(Case):
    def at_most(self, trace, **hours):
        assert all(trace.longest[owner] <= most for owner, most in hours.items()), dict(trace.longest)


def crowded(**how):
    """Red always runs one or two small jobs, so the gang cannot start."""
    return Trace(**{"red": (0, 4, 5, 1), "blue": (1.5, 3, 1, 4), "green": (2.5, 3, 1, 4)} | how)


class InVain(Waits):
    def test_crowded(self):
        trace = crowded()
        self.at_most(trace, blue=0.1, green=0.1, red=0.1, gang=94)

    def test_crowded_with_declared_run_times(self):
        self.at_most(crowded(declared=["red"]), blue=10, green=10)

    def test_crowded_by_short_jobs(self):
        self.at_most(crowded(red=(0, 0.5, 0.75, 1), last=48), blue=3, green=3)

    def test_crowded_within_other_kinds_of_guarantee(self):
        setups = {
            "department": [TEAMS[0], team("d", 16), team("red", parent="d"), team("pink", parent="d"), TEAMS[2]],
            "limit": [TEAMS[0], team("red", 16, 16), TEAMS[2]],
            "only blue names cores": [team("blue", {GPU: 16, "cpu": 128}), *TEAMS[1:]],
        }
        for name, teams in setups.items():
            with self.subTest(name):
                self.at_most(crowded(teams=teams, last=48), blue=3, green=3)

    def test_smaller(self):
        """The gang needs the three nodes that a colleague leaves, and red keeps landing on them."""
        trace = Trace(3, others=[job("blue/long", run=200 * HOUR)], red=(0.5, 4, 5, 1), blue=(1.5, 3, 1, 4))
        self.at_most(trace, blue=3, red=0.1, gang=95)

    def test_again(self):
        """Each reservation lapses behind long borrowers, and covered colleagues may pass the next one too."""
        self.at_most(Trace(green=(0, 12, 30, 8), blue=(1.5, 3, 1, 4)), blue=3, green=6, gang=117)


def nights(**how):
    return Trace(hours=4, green=(0, 3, 8, 8), red=(0, 24, 18, 4), **how)


class Turn(Waits):
    def test_colleagues(self):
        self.at_most(Trace(blue=(0, 1, 2.5, 4)), gang=12, blue=3)

    def test_blips(self):
        """Red runs a job of five minutes every two hours, among a flood of borrowers."""
        self.at_most(Trace(hours=0.5, green=(0, 1, 3.5, 8), red=(0.25, 2, 1 / 12, 1)), gang=12, green=4, red=0.1)

    def test_nights_with_declared_run_times(self):
        self.at_most(nights(declared=["blue", "red", "green"]), gang=15)

    def test_nights_without_them_cost_the_gang_its_turn(self):
        trace = nights()
        self.at_most(trace, green=10, gang=95)
        assert trace.longest["gang"] > 72, "the manual states this price"

    def test_a_flood_of_borrowers(self):
        self.at_most(Trace(green=(0, 2, 7, 8)), gang=36)

    def test_a_gang_that_fits_into_its_guarantee_keeps_its_patience(self):
        """Blue is at its guarantee, so the gang is not entitled. It needs the nodes on which red runs for a day."""
        old = [pod(f"blue/old{i}", on=f"n{i}") for i in range(2)]
        red = [pod(f"red/r{i}", 1, on=f"n{i}", at=19 * HOUR, run=6 * HOUR) for i in (2, 3)]
        first = [pod(f"red/first{i}", 7, on=f"n{i}", run=20 * HOUR) for i in (2, 3)]
        run = Run(nodes(4), old, first, red, job("blue/gang", 2, at=60), teams=TEAMS, until=30 * HOUR, drainAfter="0s",
                  queues={"protectCovered": True})
        assert "estimated start" in dump(run, 22 * HOUR)
        self.expect(run, gang=[25 * HOUR])


class NewLeader(Case):
    def test_it_lets_the_reservation_lapse_at_the_same_time(self):
        run = crowded(declared=["blue", "red", "green"], last=12).run
        now = 8 * HOUR + 1900
        told = forecast(dump(run, now))
        assert told and all(abs(at - run.starts[name][0]) <= 60 for name, at in told.items() if name != "gang"), told

    def test_a_lapse_forgets_until_when_teammates_may_pass(self):
        text = Trace(green=(0, 12, 30, 8), blue=(1.5, 3, 1, 4)).run.text
        lapses = re.findall(r'"reservation given up[^"]*', text)
        assert "[teammates may pass" in text and lapses and not any("teammates" in said for said in lapses), lapses


if __name__ == "__main__":
    main()
