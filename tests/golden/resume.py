"""A scheduler that begins from the cluster's objects decides as the one that wrote them.

Each timeline declares its run times exactly, and is dumped after its last arrival. The forecast on that dump takes over
as a new leader does, so it should give the starts of the uninterrupted run. RESUME_SEEDS sets the number of timelines.
"""

import json
import os
import random
import re
import sys

from builders import GPU, make
from timeline_dumps import ask, dump, exact, forecast
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team

SEEDS = range(int(os.environ.get("RESUME_SEEDS", "8")))
RESERVED = "scheduling.muster/Reserved"


def messages(text):
    found = (c for o in json.loads(text)["items"] for c in o.get("status", {}).get("conditions", []))
    return sorted(c["message"] for c in found if c["type"] == RESERVED and c.get("message"))


def unequal_gang(name, size, at, **how):
    roles = {"head": job(name, gpus=2, **how), "workers": job(name, size - 1, **how)}
    spec = {"replicatedJobs": [{"name": role, "template": {"spec": o["spec"]}} for role, o in roles.items()]}
    return make("JobSet", name, "jobset.x-k8s.io/v1alpha2", at, spec=spec)


def load(seed, until, ranks=(None,), unequal=0):
    r, at, objects = random.Random(seed), 0, [node(f"{pool}{i}") for pool in "ht" for i in range(6)]
    while at < until:
        name = f"{r.choice('aabc')}/j{len(objects)}"
        size, gpus = r.choice([(1, 1), (1, 2), (1, 4), (1, 8), (1, 8), (2, 8), (2, 8), (4, 8)])
        how = exact(r.randrange(HOUR // 3, 4 * HOUR)) | {"at": at, "rank": r.choice(ranks)}
        if size > 1 and r.random() < unequal:
            objects.append(unequal_gang(name, size, **how))
        else:
            objects.append(job(name, size, gpus=gpus, **how))
        at += r.randrange(1, 900)
    return objects


GUARANTEES = [team(name, 32) for name in "abc"]
LIMITS = [team(name, 32, 48) for name in "abc"]
DEPARTMENTS = [team("d", 64, 72), team("a", 32, 48, parent="d"), team("b", 32, parent="d"), team("c", 32)]
POOLS = [team(name, {GPU + "@H": 16, GPU + "@T": 16}, {GPU + "@H": 32}) for name in "abc"]


class Timelines(Case):
    def compare(self, teams, **how):
        jobs = agree = 0
        for seed in SEEDS:
            now = (4 + seed % 3) * HOUR
            run = Run(load(seed, now - 120, **how), teams=teams, pools=teams is POOLS, until=99 * HOUR)
            for name, told in forecast(dump(run, now)).items():
                start = min(at for at in run.starts[name] if at >= now)
                assert told > now + 60 or start <= now + 600, f"seed {seed}: {name} is told now, but starts at {start}"
                jobs += 1
                agree += abs(told - start) <= 300
        print(f"{self.id()}: {agree} of {jobs} starts agree", file=sys.stderr)
        # One tie that falls otherwise moves all later starts of its timeline. Without stored facts, about half agree.
        assert jobs >= 5 * len(SEEDS) and agree >= 0.8 * jobs

    def test_no_queues(self):
        self.compare(())

    def test_guarantees(self):
        self.compare(GUARANTEES)

    def test_limits(self):
        self.compare(LIMITS)

    def test_priorities(self):
        self.compare(LIMITS, ranks=(None, None, None, "high"))

    def test_departments(self):
        self.compare(DEPARTMENTS)

    def test_pools(self):
        self.compare(POOLS)

    def test_unequal_members(self):
        self.compare(GUARANTEES, unequal=0.7)


def reserved_nodes():
    jobs = [job("a/old", **exact(HOUR)), job("a/first", 2, at=10, **exact(HOUR)),
            job("b/second", 2, at=400, **exact(HOUR))]
    return Run(nodes(2), jobs, teams=[team("a"), team("b")])


def reserved_room():
    jobs = [job("a/old", **exact(HOUR)), job("a/large", 2, at=10, **exact(HOUR)), job("a/small", at=400, **exact(HOUR))]
    return Run(nodes(4), jobs, teams=[team("d", limit=16), team("a", limit=16, parent="d")])


class Facts(Case):
    def test_nodes(self):
        text = dump(reserved_nodes(), 900)
        assert messages(text)[0].endswith(" at most [nodes n0 n1]"), messages(text)
        assert "for this job" in ask(text, "explain", "-n", "a", "job/first", "-o", "wide")
        assert "[nodes" not in ask(text, "status", "-A", "-o", "wide")

    def test_unequal_members(self):
        gang = members("a/g", 3, [0], at=10) + members("a/g", 3, [1, 2], gpus=4, at=10)
        (message,) = messages(dump(Run(nodes(2), pod("a/old", **exact(HOUR)), gang, teams=[team("a")]), 900))
        assert re.search(r"\[nodes n\d for pods like g-0, n\d\*2 for pods like g-1\]$", message), message

    def test_the_message_of_a_large_gang_is_bounded(self):
        many = [node(f"n{i:060}") for i in range(100)]
        run = Run(many, job("a/old", **exact(HOUR)), job("a/g", 100, at=10), teams=[team("a")], until=400)
        (message,) = messages(dump(run, 400))
        assert len(message) < 2500 and message.endswith(", +66]"), message

    def test_room_under_nested_limits(self):
        run = reserved_room()
        text = dump(run, 900)
        until = "passable until 2026-06-01T01:00:00Z"
        assert messages(text) == [f"[room in a, {until} and in d, {until}]"], messages(text)
        assert "keeps room" in ask(text, "explain", "-n", "a", "job/small")
        assert forecast(text) == {"large": HOUR, "small": 2 * HOUR}

    def test_facts_end_with_the_wait(self):
        for scenario in reserved_nodes, reserved_room:
            assert messages(dump(scenario(), 2 * HOUR + 100)) == []

    def test_damaged_facts_are_ignored(self):
        damage = ("[nodes gone]", "[nodes n0*-1 n1*x *3]", "[nodes n0 n1", "[nodes n0 n1 for pods like nobody]",
                  "[room in nowhere, passable until 2026-06-01T01:00:00Z]", "[room in a, passable until soon]",
                  "[no room before 2020-01-01T00:00:00Z]", "[teammates may pass until ]", "[new fact]", "[nodes , ]")
        for scenario in reserved_nodes, reserved_room:
            text = dump(scenario(), 900)
            (fact,) = re.findall(r"\[(?:nodes|room) .*?\]", text)

            def answers(instead, text=text, fact=fact):
                changed = text.replace(fact, instead)
                return forecast(changed), "for this job" in ask(changed, "explain", "-n", "a", "-o", "wide")

            without = answers("")
            for instead in damage:
                assert answers(instead) == without, instead

    def test_a_stored_node_holds_no_more_than_the_gang_needs(self):
        text = dump(reserved_nodes(), 900)
        assert forecast(text.replace("[nodes n0 n1]", "[nodes n0*99999999999 n1]")) == forecast(text)


if __name__ == "__main__":
    main()
