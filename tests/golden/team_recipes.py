"""The guide's recipes for a shared cluster, with the values, manifests and arguments that its pages show."""

import json
import math
import re
import textwrap
from copy import deepcopy
from functools import partial

import timeline
from builders import make
from guide_pages import Practice, edited, guides_job, read, sample, two_teams
from timeline import HOUR, Case, Run, main, nodes, team, times

job = partial(timeline.job, schedulerName="muster")
pod = partial(timeline.pod, schedulerName="muster")
GRACE = 30


class UpdateService(Case):
    def update(self, deployment):
        """Takes the steps of the Deployment's controller, because simulate runs no rollouts."""
        fields = {key: int(n) for key, n in re.findall(r"(replicas|maxSurge|maxUnavailable): (\d+)", deployment)}
        size = fields["replicas"]
        surge, unavailable = fields.get("maxSurge", math.ceil(size / 4)), fields.get("maxUnavailable", size // 4)

        def replica_set(number, count, at):
            head = timeline.revision(number, count, size, at, surge, ns="speech/")["metadata"]
            head["name"] = f"chat-r{number}"
            body = deployment[deployment.index("  selector:"):].replace("app: chat", f"pod-template-hash: r{number}")
            spec = f"spec:\n  replicas: {count}\n{body}"
            return f"apiVersion: apps/v1\nkind: ReplicaSet\nmetadata: {json.dumps(head)}\n{spec}"

        steps, new, old, at = [replica_set(1, size, 0)], 0, size, HOUR
        while old or new < size:  # A new pod is ready five minutes after its creation.
            ready = new
            steps.append(replica_set(2, min(size, size + surge - old), at))
            old = max(0, size - unavailable - ready)
            new = min(size, size + surge - old)
            steps += [replica_set(1, old, at + 1), replica_set(2, new, at + 2)]
            at += 300
        busy = [job("vision/train", 14, at=60), job("speech/beside", 2, gpus=4, at=90)]
        return Practice(two_teams(), steps, busy, job("vision/waits", gpus=4, at=120))

    def test_only_a_surge_evicts_the_training(self):
        deployment = sample(("frameworks.md", "Run replicas that fit one node"))
        run = self.update(deployment)
        self.assertEqual(run.evicted, {})
        self.assertEqual(run.bound["chat"], [0, 0, HOUR + 1 + GRACE, HOUR + 301 + GRACE])
        self.assertEqual((run.bound["train"], run.bound["waits"]), ([60] * 14, []))
        self.assertEqual(self.update(edited(deployment, "maxSurge: 0, ", "")).evicted["train"], [HOUR] * 14)


class MoveAhead(Case):
    SECTION = "teams.md", "Move one waiting job ahead"

    def resubmitted(self):
        ((name, value, policy),) = read(self.SECTION, r"priorityclass (\w+) --value=(\d+) --preemption-policy=(\w+)")
        (line,) = read(self.SECTION, r"`(priorityClassName: \w+)`")
        rank = make("PriorityClass", name, "scheduling.k8s.io/v1", value=int(value), preemptionPolicy=policy)
        return [rank, edited(guides_job("vision", 900, HOUR), "schedulerName:", f"{line}\n      schedulerName:")]

    def test_the_job_starts_next_and_evicts_nothing(self):
        busy = [job(f"speech/s{i}", 8, at=i) for i in range(2)]
        busy += [job(f"vision/v{i}", 4, at=i, run=HOUR) for i in range(8)]
        plain, ahead = (Practice(two_teams(), busy, o) for o in (guides_job("vision", 900, HOUR), self.resubmitted()))
        self.assertEqual(plain.bound["train"], [4 * HOUR] * 4)
        self.assertEqual((ahead.bound["train"], ahead.evicted), ([HOUR] * 4, {}))

    def test_teammates_do_not_take_its_nodes_one_by_one(self):
        busy = [timeline.pod(f"t/busy{i}", run=i * HOUR, deadline=i * HOUR + 60) for i in (1, 2, 3)]
        line = [timeline.pod(f"t/line-{i}", at=300, run=8 * HOUR, deadline=8 * HOUR + 60) for i in range(6)]
        ahead = timeline.job("t/next", 3, 1200, rank="meek")
        for queue, mode in (team("t", 24), "Guarantee"), (team("t", 24), "Share"), (team("t", 24, 24), "Guarantee"):
            run = Run(nodes(3), busy, line, ahead, teams=[queue], queues={"reclaim": mode})
            self.expect(run, next=[3 * HOUR])

    def test_the_class_waits_for_borrowers(self):
        busy = [job(f"speech/s{i}", 4, run=5 * HOUR) for i in range(4)]
        runs = [Practice(two_teams(), busy, o) for o in (guides_job("vision", 900, HOUR), self.resubmitted())]
        self.assertEqual([run.bound["train"][0] for run in runs], [900 + GRACE, 5 * HOUR])


class IdleGpus(Case):
    SECTION = "teams.md", "Reclaim idle GPUs"

    def values(self):
        return edited(two_teams(), "  - name: speech", f"    {sample(self.SECTION)}  - name: speech")

    def annotate(self, values, claimant, undo=False):
        ((name, namespace, key, value),) = read(self.SECTION, r"kubectl annotate pod (\w+) -n (\w+) (\S+)=(\w+)")
        versions = [pod(f"{namespace}/{name}", at=at, grace=GRACE) for at in (0, HOUR, HOUR + 600)]
        versions[1]["metadata"]["annotations"][key] = value
        busy = job("vision/v", 7), job("speech/s", 8)
        run = Practice(values, *busy, versions if undo else versions[:2], job(f"{claimant}/next", at=2 * HOUR))
        return run.evicted, run.bound["next"]

    def test_the_pod_stays_until_its_team_needs_the_gpus(self):
        for undo in False, True:
            result = self.annotate(self.values(), "vision", undo)
            self.assertEqual(result, ({"notebook": [2 * HOUR]}, [2 * HOUR + GRACE]))

    def test_the_annotation_needs_a_time_limit_and_spares_the_guarantee(self):
        self.assertEqual(self.annotate(two_teams(), "vision"), ({}, []))
        self.assertEqual(self.annotate(self.values(), "speech"), ({}, []))

    def test_a_job_returns_with_a_full_turn_unless_it_is_suspended(self):
        forgotten = job("vision/forgotten", 8, notes={"scheduling.muster/max-runtime": "2h"})
        held = deepcopy(forgotten)
        held["spec"]["suspend"] = True
        held["metadata"]["annotations"] |= times(2 * HOUR)
        others = [job("speech/s", 8), job("vision/morning", at=2 * HOUR, run=HOUR), job("vision/noon", at=4 * HOUR)]
        runs = [Practice(self.values(), forgotten, others, edit) for edit in ([], held)]
        self.assertEqual([run.bound["noon"][0] // HOUR for run in runs], [5, 4])


class Course(Case):
    def teach(self, values):
        """The list changes at hour 1, the students come at hour 2, and the old list returns at hour 4."""
        lists = [
            make("ConfigMap", "kube-system/muster-queues", at=at,
                 data={"queues.yaml": textwrap.dedent(text.partition("  list:\n")[2])})
            for at, text in ((0, two_teams()), (HOUR, values), (4 * HOUR, two_teams()))
        ]
        busy = [job(f"{name}/{name}-{i}", at=i) for name in ("vision", "speech") for i in range(10)]
        students = [pod(f"course/student-{i}", gpus=1, at=2 * HOUR) for i in range(16)]
        return Practice("queues: {source: ConfigMap}", lists, busy, students)

    def test_the_students_start_at_once_and_the_teams_get_the_gpus_back(self):
        run = self.teach(sample(("teams.md", "Keep GPUs for a course")))
        self.assertEqual(run.bound["student"], [2 * HOUR + GRACE] * 16)
        self.assertEqual(run.evicted, {"vision": [2 * HOUR], "speech": [2 * HOUR], "student": [4 * HOUR] * 16})
        self.assertEqual(self.teach(two_teams()).bound["student"], [])


class PassedGang(Case):
    """The example of how-muster-decides.md, and its exceptions."""

    def start(self, declares=True, **how):
        def task(name, size, minute, hours):
            deadline = hours * HOUR + 60 if declares else None
            return timeline.job(name, size, at=60 * minute, run=hours * HOUR, deadline=deadline)

        jobs = task("a/one", 1, 0, 1), task("a/four", 1, 0, 4), task("a/large", 2, 10, 2), task("a/long", 1, 20, 6)
        return Run(nodes(2), *jobs, **how).starts["large"][0] // HOUR

    def test_a_guarantee_or_an_unknown_run_time_lets_a_later_job_pass(self):
        self.assertEqual(self.start(), 4)
        self.assertEqual(self.start(teams=[team("a", 16)]), 7)
        self.assertEqual(self.start(declares=False), 7)

    def test_a_young_pod_of_another_scheduler_idles_gpus_for_an_hour(self):
        shell = timeline.pod("shell", gpus=1, schedulerName="other", nodeName="n0")
        run = Run(nodes(2), shell, timeline.job("large", 2, at=60), timeline.job("probe", at=600))
        self.assertEqual(run.starts["probe"][0] // 600, 6)


main()
