"""On busy clusters, `muster jobs` warns of at most a quarter of the running jobs. safe_jobs.py checks its promises."""

import json
import random
from collections import Counter

from timeline import HOUR, Case, Run, job, main, nodes, team
from timeline_dumps import ask, dump

GUARANTEES = {"a": 48, "b": 32, "c": 32, "d": 16}
SIZES = [(1, 1)] * 6 + [(1, 2), (1, 4)] * 2 + [(1, 8)] * 3 + [(2, 8)] * 2 + [(4, 8)]
ASKED = 16 * HOUR


def busy_day(seed):
    """The teams submit about a third more work than 16 nodes can do, whatever their guarantees."""
    rng, jobs = random.Random(seed), []
    for i in range(80):
        (size, gpus), run = rng.choice(SIZES), rng.randint(HOUR, 12 * HOUR)
        jobs.append(job(f"{rng.choice('aabbccd')}/j{i}", size, at=rng.randint(1, ASKED), gpus=gpus, run=run,
                        deadline=rng.choice([None, int(run * rng.uniform(1, 2))]),
                        rank="high" if rng.random() < 0.1 else None))
    return jobs


class Busy(Case):
    def test_most_running_jobs_have_no_warning(self):
        for teams in [team(*each) for each in GUARANTEES.items()], []:
            seen = Counter()
            for seed in range(10):
                run = Run(nodes(16), busy_day(seed), teams=teams, until=ASKED)
                for item in json.loads(ask(dump(run, ASKED), "jobs", "-A", "-o", "json"))["items"]:
                    seen[item["state"]] += 1
                    seen["warned"] += item["state"] == "Running" and "summary" in item["risk"]
            print(f"{len(teams)} teams: {seen['warned']} of {seen['Running']} running jobs have a warning")
            assert seen["Waiting"] >= 50 and 0 < 4 * seen["warned"] <= seen["Running"], seen


if __name__ == "__main__":
    main()
