"""On an untidy site, a waiting job's cause depends neither on DRA nor on where the forecast stops.

Each seed draws a site of campus.py, with a device plugin and with DRA. `jobs` answers with a whole forecast, and with
forecasts that stop after a number of steps. The table counts the waiting jobs:

  kept      The cause is that of the whole forecast; in the row `whole, DRA`, that with the device plugin.
  unknown   The cause says that it is unknown.
  changed   Neither holds. At most 3 % may change, in all and in each row of 100 jobs or more.
  blamed    The cause is a cordon without which the job starts no sooner, or a volume although no other zone has room.
"""

import argparse
import json
import os
import subprocess
import sys
from collections import Counter, defaultdict

from builders import MUSTER
from campus import Campus
from campus_pods import HOUR

SAMPLE = [11]
STEPS_BY_NODE = {"cut early": 8, "cut late": 16}
COLUMNS = "jobs", "no start", "kept", "unknown", "changed", "blamed"


def waiting(objects, steps=None):
    env = os.environ | ({"MST_FORECAST_STEPS": str(steps)} if steps else {})
    done = subprocess.run([MUSTER, "jobs", "-A", "-f", "-", "-o", "json"], input="\n".join(objects), env=env,
                          capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return {row["name"]: row for row in json.loads(done.stdout)["items"] if row["state"] == "Waiting"}


def uncordoned(line):
    if not line.startswith('{"kind":"Node"'):
        return line
    node = json.loads(line)
    node["spec"] = {"taints": [t for t in node["spec"]["taints"] if not t["key"].endswith("/unschedulable")]}
    return json.dumps(node)


class Site:
    def __init__(self, words):
        self.objects = []
        self.campus = Campus(words, self.objects.append)
        self.whole = waiting(self.objects)
        self.healed = None

    def cordon_delays(self, job):
        if "startsInSeconds" not in self.whole[job.name]:
            return any(node.cordoned and node.has_room(job) for node in self.campus.nodes)
        self.healed = self.healed or waiting(map(uncordoned, self.objects))
        wait, then = self.whole[job.name]["startsInSeconds"], self.healed[job.name].get("startsInSeconds", float("inf"))
        step = 300 if wait < HOUR else 900 if wait < 4 * HOUR else HOUR
        return then < wait or (then == wait and wait / 5 < step)  # Rounding can hide a gain of a fifth.

    def volume_delays(self, job):
        return job.zone and any(node.zone != job.zone and node.fits(job) for node in self.campus.nodes)

    def blames_wrongly(self, job, cause):
        if "cordon" in cause:
            return not self.cordon_delays(job)
        return "volume" in cause and not self.volume_delays(job)

    def judge(self, title, rows, reference, tally):
        for job in self.campus.waiting:
            cause, wanted = rows[job.name]["cause"], reference[job.name]["cause"]
            verdicts = ["kept" if cause == wanted else "unknown" if cause.endswith(", then unknown") else "changed"]
            verdicts += ["blamed"] if self.blames_wrongly(job, cause) else []
            tally.update(["jobs", *verdicts] + ["no start"] * ("startsInSeconds" not in rows[job.name]))
            if verdicts[-1] in ("changed", "blamed"):
                print(f"seed {self.campus.args.seed}, {title}: {job.name} {verdicts[-1]}: {cause}; was: {wanted}")


def campaign(seeds, nodes, more):
    tallies = defaultdict(Counter)
    for seed in seeds:
        words = [str(nodes), f"--seed={seed}", "--without=bulk,daemons", "--tasks=20", "--cordoned=0.04", *more]
        plain = Site(words)
        for form, site in ("", plain), (", DRA", Site([*words, "--dra"])):
            site.judge("whole" + form, site.whole, plain.whole, tallies["whole" + form])
            for cut, steps in STEPS_BY_NODE.items():
                site.judge(cut + form, waiting(site.objects, steps * nodes), site.whole, tallies[cut + form])
    return {**tallies, "all": sum(tallies.values(), Counter())}


def faults_of(title, tally):
    if (title == "all" or tally["jobs"] >= 100) and tally["changed"] > 0.03 * tally["jobs"]:
        yield f"{title}: over 3 % of the causes change"
    if tally["blamed"]:
        yield f"{title}: a cordon or a volume is blamed wrongly"
    if title.startswith("cut early") and tally["no start"] < tally["jobs"] / 4:
        yield f"{title}: the forecast was hardly cut"
    if tally["unknown"] > (0 if title.startswith("whole") else tally["no start"]) + 0.03 * tally["jobs"]:
        yield f"{title}: causes are unknown although the forecast has reached their jobs"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog="Other flags go to campus.py.")
    parser.add_argument("--sites", type=int, help="run a campaign of this many sites instead of the sample")
    parser.add_argument("--from", type=int, default=1, dest="first", metavar="SEED", help="the first seed (1)")
    parser.add_argument("--nodes", type=int, default=40, help="the nodes of a site (40)")
    args, more = parser.parse_known_args()
    if args.nodes < 10 or (args.sites is not None and args.sites < 1):
        parser.error("--sites must be positive, and --nodes at least 10")
    tallies = campaign(range(args.first, args.first + args.sites) if args.sites else SAMPLE, args.nodes, more)
    print(f"{'':16}", *(f"{column:>8}" for column in COLUMNS))
    for title, tally in tallies.items():
        print(f"{title:16}", *(f"{tally[column]:8}" for column in COLUMNS))
    if faults := [fault for title, tally in tallies.items() for fault in faults_of(title, tally)]:
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    main()
