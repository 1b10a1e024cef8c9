"""The order of the line: a job's age, the head start of small jobs, users' turns, and more of a running job."""

import copy
import json
import random
import subprocess
import re
from pathlib import Path

from builders import GPU, MUSTER, muster
from timeline_dumps import ask, dump, exact, forecast
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, service, team

DAY = 24 * HOUR
USER = "scheduling.muster/user"
NO_GROUPS = "--feature-gates", "WorkloadWithJob=false"


def tasks(name, parallelism, completions=0, **how):
    o = job(name, **how)
    o["spec"] |= {"parallelism": parallelism, "completions": completions or parallelism}
    return o


def of(user, o, key=USER):
    (o["spec"]["template"] if o["kind"] == "Job" else o)["metadata"]["labels"] = {key: user}
    return o


def edited(o, at, **spec):
    o = copy.deepcopy(o)
    o["metadata"]["annotations"]["simulate.muster/arrive-at"] = f"{at}s"
    o["spec"] |= spec
    return o


def binds(run, *flags):
    effects = map(json.loads, run.at(12 * HOUR, "-o", "effects", *flags).splitlines())
    return [(int(float(e["at"][:-1])), e["object"].partition("-")[0]) for e in effects if e.get("op") == "bind"]


def replay(rows, count, teams=(), *flags):
    Path("t.csv").write_text("\n".join(rows) + "\n")
    Path("q.yaml").write_text(json.dumps(teams))
    flags += ("--queues", "q.yaml") if teams else ()
    answer = muster("simulate", "--trace", "t.csv", "--nodes", f"{count}:{GPU}=8", "-o", "json", *flags)
    return json.loads(answer)["runs"][0]


class Age(Case):
    def interrupted(self, old, *more, **args):
        """Returns whether `old` goes before a younger job after an eviction."""
        later = job("a/later", at=600, run=HOUR)
        run = Run(nodes(1), old, *more, later, pod("a/urgent", at=HOUR, run=600, rank="high"), **args)
        assert run.evictions["old"][0] == HOUR
        return next(at for at in run.starts["old"] if at > HOUR) < (run.starts["later"] or [DAY])[0]

    def test_an_evicted_job_keeps_its_turn(self):
        for teams in (), [team("a", 8)]:
            for old in job("a/old"), job("a/old", 2, gpus=4), service("StatefulSet", "a/old", 1):
                assert self.interrupted(old, teams=teams), old
                assert not self.interrupted(old, teams=teams, keepAge=False), old

    def test_an_array_and_an_edited_job_begin_anew(self):
        assert not self.interrupted(tasks("a/old", 1, 5))
        old = service("StatefulSet", "a/old", 0)
        assert not self.interrupted(old, edited(old, 5, replicas=1))

    def test_more_retries_cost_no_age(self):
        for old in job("a/old"), job("a/old", 2, gpus=4):
            assert self.interrupted(old, edited(old, 900, backoffLimit=2000), edited(old, 950, backoffLimit=3000))

    def test_a_job_that_is_scaled_up_begins_anew_also_for_a_new_leader(self):
        old = tasks("old", 1, gpus=4, **exact(2 * HOUR))
        grown = edited(old, 900, parallelism=2, completions=2)
        others = job("later", at=600, **exact(HOUR)), pod("urgent", at=HOUR, rank="high", **exact(600))
        run = Run(nodes(1), old, grown, *others)
        assert run.starts["later"] == [HOUR + 600], run.starts
        assert forecast(dump(run, HOUR + 100))["later"] == HOUR + 600

    def test_an_eviction_is_no_crash(self):
        urgent = [pod(f"u{i}", at=i * HOUR, run=600, rank="high") for i in (1, 2)]
        run = Run(nodes(1), job("old"), job("later", at=600, run=30 * HOUR), urgent)
        assert run.starts["old"] == [0, HOUR + 630, 2 * HOUR + 630], run.starts

    def test_a_job_that_is_older_than_its_time_limit_begins_anew(self):
        assert self.interrupted(job("a/old"), teams=[team("a", maxRuntime="2h")])
        assert not self.interrupted(job("a/old"), teams=[team("a", maxRuntime="3610s")])

    def test_a_job_returns_with_its_node(self):
        cluster = node("n0", delete=HOUR), node("n1", at=HOUR + 180)
        self.expect(Run(*cluster, job("old"), tasks("grid", 3, at=60)), old=[0, HOUR + 180], grid=[])

    def test_a_workspace_returns_to_its_drained_node(self):
        workspace = service("StatefulSet", "old", 1, on="n0")
        workspace["spec"]["template"]["metadata"]["annotations"] = {"simulate.muster/delete-at": "3660s"}
        cordon = node("n0", at=HOUR) | {"spec": {"unschedulable": True}}
        run = Run(nodes(1), cordon, node("n0", at=2 * HOUR), workspace, tasks("grid", 3, at=60))
        self.expect(run, old=[0, 2 * HOUR], grid=[])

    def test_a_snapshot_gives_the_same_order_before_and_after_the_eviction(self):
        jobs = job("old", **exact(2 * HOUR)), job("later", at=600, **exact(HOUR))
        urgent = pod("urgent", rank="high", **exact(600))
        run = Run(nodes(1), *jobs, edited(urgent, HOUR))
        before = json.loads(dump(run, HOUR - 1))
        before["items"].append(urgent)
        for text in json.dumps(before), dump(run, HOUR + 100):
            assert abs(forecast(text)["later"] - (3 * HOUR + 600)) < 5, forecast(text)

    def test_a_resumed_job_counts_from_its_resumption(self):
        jobs = job("old", **exact(2 * HOUR)), job("later", at=600, **exact(HOUR))
        stored = json.loads(dump(Run(nodes(1), *jobs, pod("urgent", at=HOUR, rank="high", **exact(600))), HOUR + 100))
        old = next(o for o in stored["items"] if o["kind"] == "Job" and o["metadata"]["name"] == "old")
        for generation, minute, first in (2, "05", "old"), (2, "15", "later"), (4, "05", "old"):
            old["metadata"]["generation"] = generation
            resumed = {"type": "Suspended", "status": "False", "lastTransitionTime": f"2026-06-01T00:{minute}:00Z"}
            old["status"] = {"conditions": [resumed]}
            starts = forecast(json.dumps(stored))
            assert min(starts, key=starts.get) == first, (generation, minute, starts)

    def test_a_gang_that_keeps_crashing_goes_to_the_back(self):
        crashes = [node("n0", at=at) for at in (60, HOUR + 200)]
        for o in crashes:
            notes = o["metadata"]["annotations"]
            notes["simulate.muster/fail-at"] = notes["simulate.muster/arrive-at"]
        line = [job(f"j{i}", at=10 + i, **exact(HOUR)) for i in range(5)]
        run = Run(nodes(1), crashes, job("loop", 2, gpus=4), line, holdForRestart="0s", until=6 * HOUR)
        assert len([at for at in run.starts["loop"] if at < run.starts["j4"][0]]) == 2, run.starts
        told = forecast(dump(run, 2 * HOUR))
        assert told["loop"] > told["j4"], told

    def test_a_released_gang_goes_to_the_back(self):
        cluster = node("n0"), node("n1", delete=HOUR), node("n2", at=3 * HOUR)
        run = Run(*cluster, job("old", 2), job("later", 2, at=60, run=HOUR), releaseBrokenAfter="10m")
        assert (run.starts["later"], run.starts["old"]) == ([3 * HOUR], [0, 4 * HOUR]), run.starts


class Guarantee(Case):
    def test_a_job_as_large_as_the_guarantee_is_not_evicted_again_and_again(self):
        rows = ["team,submit,duration,time_limit,gpus", "a,15000,7200,7200,16"]
        for at in range(0, 3 * DAY, 2 * HOUR):
            rows += [f"a,{at},18000,18000,1", f"b,{at + 420},13800,13800,8"]
        run = replay(rows, 4, [{"name": name, "guarantee": {GPU: 16}} for name in "ab"])
        assert run["evictions"] <= 5 and run["waits"]["all"]["longestSeconds"] < 6 * HOUR, run

    def test_a_sleeping_job_does_not_take_the_guarantee_of_a_teammate(self):
        suspended, empty = edited(job("a/old"), 1, suspend=True), service("StatefulSet", "a/old", 0)
        gated = pod("a/old", schedulingGates=[{"name": "wait"}])
        for old, change in (suspended, {"suspend": False}), (empty, {"replicas": 1}), (gated, {"schedulingGates": []}):
            others = job("a/long", at=60), pod("b/claim", at=2 * HOUR)
            run = Run(nodes(2), old, edited(old, HOUR, **change), *others, teams=[team("a", 8), team("b", 8)])
            self.expect(run, {"old": [2 * HOUR]}, old=[HOUR], long=[60])

    def test_a_job_that_has_just_started_does_not_take_it_from_a_long_run(self):
        gang, workspace = job("a/old", 2, nodeSelector={"model": "X"}), service("StatefulSet", "a/old", 1, on="x0")
        for size, old in (1, gang), (2, workspace):
            late = [node(f"x{i}", at=2 * DAY) for i in range(3 - size)]
            run = Run(nodes(size), late, old, job("a/long", size, at=60), pod("b/claim", at=2 * DAY + HOUR),
                      teams=[team("a", 16), team("b", 8)], until=2 * DAY + 2 * HOUR)
            self.expect(run, {"old": [2 * DAY + HOUR]}, long=[60])

    def test_a_teammate_that_borrowed_later_goes_first_if_that_is_enough(self):
        jobs = job("a/old", on="x0"), job("a/long", 4, at=60)
        for size, protects, victim in (1, False, "old"), (2, False, "long"), (1, True, "long"):
            run = Run(nodes(4), node("x0", at=HOUR), *jobs, job("b/claim", size, at=5 * HOUR),
                      teams=[team("a", 32), team("b", 16)], queues={"protectCovered": protects})
            self.expect(run, {victim: [5 * HOUR]}, claim=[5 * HOUR + 30])


class Shells(Case):
    def test_a_few_do_not_make_short_tasks_look_long(self):
        shells = [pod(f"shell{i}", gpus=2) for i in range(3)]
        sweeps = [tasks(f"s{i}", 8, 800, gpus=1, at=2 * DAY, run=2 * HOUR + 540 * i) for i in range(4)]
        run = Run(nodes(4), shells, sweeps, job("mine", at=50 * HOUR, run=HOUR), until=50 * HOUR + DAY)
        assert run.starts["mine"], run.starts

    def test_nodes_idle_behind_one_for_a_day_however_long_a_gang_has_waited(self):
        shells = pod("a/first", gpus=1, delete=6 * DAY + HOUR), pod("a/second", gpus=1, at=6 * DAY)
        jobs = job("a/whole", 4, at=2 * HOUR), job("a/next", gpus=1, at=6 * DAY + 2 * HOUR)
        for count, teams in (4, ()), (6, [team("a", limit=32)]):
            run = Run(nodes(count), *shells, *jobs, teams=teams, until=8 * DAY)
            assert [at // HOUR for at in run.starts["next"]] == [7 * 24], (teams, run.starts)

    def test_a_large_job_still_starts_among_a_few_long_jobs(self):
        for gap, hours, gpus, days in (20, 30, 8, 4), (36, 72, 8, 13), (60, 72, 4, 13), (20, 30, 1, 14):
            stream = [pod(f"a/s{i}", at=i * gap * HOUR, run=hours * HOUR, gpus=gpus) for i in range(30)]
            for count, teams in (4, ()), (6, [team("a", limit=32)]):
                run = Run(nodes(count), stream, job("a/whole", 4, at=4 * DAY), teams=teams, until=(4 + days) * DAY)
                assert run.starts["whole"], (gap, hours, gpus, teams)


class HeadStart(Case):
    def small_start(self, size=8, gpus=1, **args):
        cluster = [node(f"n{i}", gpus=size) for i in range(3)]
        running = [pod(f"r{i}", gpus=size, run=(8 + i) * HOUR) for i in range(3)]
        sweep = [pod(f"w{i}", gpus=size, at=6 * HOUR, run=DAY) for i in range(3)]
        return Run(cluster, running, sweep, pod("small", gpus=gpus, at=7 * HOUR), **args).starts["small"]

    def test_a_small_job_passes_a_sweep_of_whole_nodes(self):
        assert self.small_start() == self.small_start(teams=[team("default")]) == [8 * HOUR]

    def test_the_size_of_a_node_comes_from_the_cluster(self):
        assert self.small_start(size=16, gpus=8) == [8 * HOUR]
        assert self.small_start(size=4, gpus=4) == []

    def test_small_jobs_first_replaces_the_head_start(self):
        assert self.small_start(smallJobsFirst="Never") == self.small_start(smallJobsFirst="4h") == []

    def test_a_large_job_starts_among_jobs_that_outlast_the_horizon(self):
        rng, rows = random.Random(1), ["team,submit,duration,gpus", f"large,{5 * DAY},3600,32"]
        rows += [f"small,{at},{rng.randrange(2 * DAY, 4 * DAY)},2" for at in range(0, 60 * DAY, 8700)]
        Path("c.yaml").write_text("scheduling: {horizon: 24h}")
        days = [replay(rows, 8, (), *flags)["waits"]["byTeam"]["large"]["meanSeconds"] / DAY
                for flags in ((), ("--config", "c.yaml"))]
        assert days[0] < 7 + 6 * 4 and days[1] > 50, days


class Users(Case):
    TEAM = ({"name": "a", "namespaces": ["a", "b"]},)

    def check_start(self, check, count=2, **queues):
        sweep = tasks("a/grid", 8, run=HOUR)
        return Run(nodes(count), sweep, check, teams=self.TEAM, queues=queues).starts["check"]

    def test_a_colleague_gets_the_first_room(self):
        for count in 1, 2:
            for check in job("b/check", at=HOUR - 9), of("bo", job("a/check", at=900)):
                assert self.check_start(check, count) == [HOUR]

    def test_the_site_names_the_label_or_turns_users_off(self):
        check = of("bo", job("a/check", at=900), "owner")
        assert self.check_start(check, userLabel="owner") == [HOUR]
        assert self.check_start(check) == self.check_start(job("b/check", at=900), withinTeam="ByAge") == [4 * HOUR]

    def test_two_sweeps_share_the_room_that_becomes_free_at_once(self):
        sweeps = tasks("a/x", 20, gpus=1, at=1), tasks("b/y", 20, gpus=1, at=2)
        started = binds(Run(nodes(1), pod("a/old", run=HOUR), *sweeps, teams=self.TEAM))
        assert started.count((HOUR, "a/x")) == started.count((HOUR, "b/y")) == 4, started

    def test_two_large_sweeps_start_in_few_attempts(self):
        sweeps = tasks("a/x", 200, gpus=1, at=1), tasks("b/y", 200, gpus=1, at=2)
        run = Run(nodes(40), job("a/old", 40, run=600), *sweeps, teams=self.TEAM, until=700)
        assert run.text.count('"op":"attempt"') < 100
        assert abs(len(run.nodes["x"]) - 160) <= 160 / 16 and len(run.nodes["x"]) + len(run.nodes["y"]) == 320

    def test_an_array_counts_with_all_its_running_tasks(self):
        cluster = [node(f"n{i}", at=300 * i, gpus=1) for i in range(8)]
        sweeps = tasks("a/x", 8, 200, gpus=1, run=HOUR), tasks("b/y", 20, gpus=1, at=2 * HOUR - 60)
        run = Run(cluster, *sweeps, teams=self.TEAM)
        for started in binds(run), binds(run, *NO_GROUPS):
            assert [at for at, name in started if name == "b/y"][:4] == [2 * HOUR + 300 * i for i in range(4)], started

    def test_users_who_submit_pod_by_pod_get_no_more_than_an_array(self):
        for drivers in 1, 2:
            pods = [of(f"u{i % drivers}", pod(f"a/x-{i}", gpus=1, at=240 * i, run=HOUR)) for i in range(180)]
            run = Run(nodes(2), pods, tasks("b/y", 16, 400, gpus=1, at=2 * HOUR, run=HOUR), teams=self.TEAM)
            started = [name for at, name in binds(run) if at > 3 * HOUR]
            assert started.count("b/y") >= 0.8 * len(started) / (drivers + 1), (drivers, started.count("b/y"))

    def test_what_a_user_already_runs_does_not_cost_every_turn(self):
        notebook = service("StatefulSet", "b/notebook", 1, gpus=1)
        for old, size, users, width, gpus, hours in (notebook, 1, 3, 2, 8, 4), (job("b/long"), 2, 4, 8, 1, 8):
            starts = []
            for rounds in 10, 20:
                sweeps = [of(f"u{i}", tasks(f"a/s{i}", width, width * rounds, gpus=gpus, at=360, run=7200 + 360 * i))
                          for i in range(users)]
                mine = job("b/mine", size, at=HOUR, run=900)
                starts += Run(nodes(3), old, sweeps, mine, teams=self.TEAM).starts["mine"]
            assert len(starts) == 2 and starts[0] == starts[1] <= (1 + hours) * HOUR, starts

    def test_only_one_gpu_of_the_oldest_job_is_free(self):
        others = of("cy", job("a/other", run=4 * HOUR)), job("a/more", at=HOUR), job("b/mine", at=2 * HOUR)
        self.expect(Run(nodes(4), job("a/big", 3), *others, teams=self.TEAM), mine=[4 * HOUR])
        self.expect(Run(nodes(2), job("a/notebook", gpus=1), *others, teams=self.TEAM), more=[4 * HOUR])

    def test_a_gang_lends_its_turn_to_no_later_sweep(self):
        running = [of("cy", pod(f"a/long-{i}", **exact(30 * HOUR))) for i in range(3)]
        running += [pod(f"a/old-{i}", gpus=1, at=1, **exact(9 * HOUR + 600 * i)) for i in range(8)]
        gang, quick = job("a/gang", 2, at=8 * HOUR, run=HOUR), job("b/quick", gpus=1, at=30600, run=600, deadline=900)
        for width in 60, 8:
            sweep = tasks("a/sweep", width, 60, gpus=1, at=8 * HOUR + 900, run=3 * HOUR)
            run = Run(nodes(4), running, gang, sweep, quick, teams=self.TEAM, until=31 * HOUR)
            self.expect(run, quick=[9 * HOUR + 1], gang=[30 * HOUR])

    def test_a_gang_that_has_reserved_keeps_its_turn(self):
        running = [pod(f"a/r{i}", **exact(hours * HOUR)) for i, hours in enumerate((1, 2, 9))]
        jobs = job("a/big", 2, at=1, **exact(HOUR)), job("b/small", at=900, **exact(5 * HOUR))
        for count, limit in (3, {}), (9, {"limit": {GPU: 24}}):
            run = Run(nodes(count), running, *jobs, teams=[self.TEAM[0] | limit])
            self.expect(run, big=[2 * HOUR], small=[3 * HOUR])
            for now in 1800, HOUR + 600:
                assert forecast(dump(run, now)) == {"big": 2 * HOUR, "small": 3 * HOUR}, (limit, now)

    def test_a_replay_of_the_log_has_the_same_turns(self):
        sweep = [of("ana", job(f"a/w{i}", at=i, run=5 * HOUR + i)) for i in range(6)]
        Run(nodes(2), sweep, of("bo", job("a/own", at=60, run=HOUR)), teams=self.TEAM)
        words = [MUSTER, "simulate", "-f", "in.yaml", "--config", "config.yaml", "-v", "2"]
        Path("log").write_text(subprocess.run(words, capture_output=True, text=True, check=True).stderr)
        Path("queues.yaml").write_text(json.dumps(self.TEAM))
        got = json.loads(muster("simulate", "--trace", "log", "--nodes", f"2:cpu=9,{GPU}=8", "--queues", "queues.yaml",
                                "-o", "json"))
        assert abs(got["runs"][0]["waits"]["all"]["meanSeconds"] - got["recordedWaits"]["all"]["meanSeconds"]) < 5, got

    def test_a_sweep_of_gangs_lets_a_colleague_in(self):
        sweep = [job(f"a/w{i}", 2, at=i, **exact(HOUR + 60 * i)) for i in range(20)]
        for size in 1, 4:
            run = Run(nodes(4), sweep, job("b/own", size, at=900), teams=self.TEAM)
            assert run.starts["own"][0] < 2.1 * HOUR, run.starts

    def test_events_and_commands_give_the_places_in_which_jobs_start(self):
        cluster = [node(f"n{i}", at=i * HOUR) for i in range(5)]
        waiting = [job(name, at=1 + i) for i, name in enumerate(["a/a1", "a/a2", "b/b1", "b/b2"])]
        run, order = Run(cluster, pod("a/runs", 1), waiting, teams=self.TEAM), ["a1", "b1", "a2", "b2"]
        assert sorted(order, key=run.starts.get) == order, run.starts
        places = {name: str(i + 1) for i, name in enumerate(order)}
        assert dict(re.findall(r'"[ab]/(\w+)".*place (\d) of 4', run.at(60, "-o", "effects"))) == places
        assert dict(re.findall(r"job/(\w+) +a +(\d) of 4", ask(dump(run, 60), "status", "-A"))) == places

    def test_a_history_names_users(self):
        rows = ["team,user,submit,duration,gpus", *["a,ana,0,3600,8"] * 8, "a,bo,1800,60,1"]
        for flags, hours in ((), 1), (("--trace-column", "ignore=user"), 4):
            waits = replay(rows, 2, [{"name": "a"}], *flags)["waits"]
            assert waits["byGPUs"]["1"]["meanSeconds"] == hours * HOUR - 1800, waits


class WithoutGpus(Case):
    cpu_nodes = tuple(node(f"c{i}", gpus=0) for i in range(2))

    def sweep(self, user, count, **how):
        how = {"gpus": 0, "cpu": 16, "nodeSelector": {"model": "C"}, "run": HOUR} | how
        return tasks(user, count, **how)

    def test_a_small_job_gets_the_first_room(self):
        jobs = self.sweep("bob/sweep", 40), self.sweep("ann/small", 2, at=600)
        run = Run(*self.cpu_nodes, *jobs, teams=[{"name": "default"}])
        self.expect(run, small=[HOUR], sweep=[i * HOUR for i in range(6)])

    def test_a_sweep_on_other_nodes_does_not_delay_its_users_training(self):
        jobs = tasks("bob/sweep", 40, gpus=1, run=HOUR), self.sweep("ann/prepare", 12, at=1200, run=DAY)
        run = Run(*self.cpu_nodes, nodes(1), *jobs, job("ann/fit", at=1800, gpus=1), teams=[{"name": "default"}])
        self.expect(run, fit=[HOUR])

    def test_a_sweep_of_a_user_with_many_gpus_does_not_pass_a_colleagues_training(self):
        running = tasks("ann/long", 2, cpu=32, run=DAY), pod("bob/first", cpu=48, run=HOUR)
        waiting = tasks("ann/sweep", 5, gpus=0, cpu=48, at=600, run=4 * HOUR), job("cy/tune", cpu=32, at=1200)
        self.expect(Run(nodes(3), *running, *waiting, teams=[{"name": "default"}]), tune=[HOUR])

    def test_a_users_gpus_do_not_keep_their_small_job_behind_a_sweep(self):
        trainings = tasks("ann/long", 2, run=DAY), job("cy/tune", at=60)
        jobs = self.sweep("bob/sweep", 40), self.sweep("ann/small", 1, at=600)
        self.expect(Run(*self.cpu_nodes, nodes(2), *trainings, *jobs, teams=[{"name": "default"}]), small=[HOUR])

    def test_starts_and_places_are_those_of_jobs_with_gpus(self):
        def line(gpus, cpu):
            users = ("bob", 0), ("ann", 60)
            jobs = [pod(f"{user}/{user}{i}", gpus, cpu, at=at + i, run=HOUR) for user, at in users for i in range(4)]
            run = Run(nodes(1), jobs, teams=[{"name": "default"}])
            return run.starts, re.findall(r"pod/(\w+) .* (\d)/7", ask(dump(run, 600), "jobs", "-A"))

        starts, places = line(0, 64)
        assert (starts, places) == line(8, 1)
        assert starts["ann0"] == [HOUR] and len(places) == 7


class Services(Case):
    """Pods have 16 cores, so a node takes four. Tasks run for an hour."""

    def run_with(self, count, *jobs, lost=0):
        cluster = [node(f"c{i}", gpus=0, delete=0 if i else lost) for i in range(count)]
        return Run(cluster, *jobs, teams=[{"name": "default"}], until=DAY)

    def sweep(self, count, **how):
        return tasks("bob/sweep", count, gpus=0, cpu=16, run=HOUR, **how)

    def api(self, replicas, kind="Deployment", **how):
        return service(kind, "ann/api", replicas, **{"gpus": 0, "cpu": 16} | how)

    def test_a_lost_replica_gets_the_first_room(self):
        run = self.run_with(5, self.api(12), self.sweep(100, at=60), lost=2 * HOUR)
        self.expect(run, api=[0, 2 * HOUR + 60])

    def test_a_new_leader_gives_it_that_room_too(self):
        run = self.run_with(5, self.api(12), self.sweep(100, at=60), lost=2 * HOUR)
        places = re.findall(r"(deployment/api|job/sweep) .* (\d+)/\d+ ", ask(dump(run, 2 * HOUR + 30), "jobs", "-A"))
        self.assertEqual(min(places, key=lambda row: int(row[1]))[0], "deployment/api")

    def test_a_new_deployment_that_is_too_large_takes_turns(self):
        self.expect(self.run_with(2, self.sweep(16), self.api(20, at=600)), sweep=[0, HOUR, 2 * HOUR])

    def test_so_does_one_that_is_scaled_up(self):
        small = self.api(0)
        run = self.run_with(2, small, self.sweep(16), edited(small, 600, replicas=20))
        self.expect(run, sweep=[0, HOUR, 2 * HOUR])

    def test_a_trainers_small_service_does_not_wait_for_a_sweep(self):
        training = node("n0"), job("ann/train", cpu=64, on="n0")
        self.expect(self.run_with(2, *training, self.sweep(100, at=60), self.api(1, cpu=4, at=600)), api=[HOUR + 60])

    def test_the_driver_of_an_application_still_counts(self):
        """Without the drivers' load, all four of one user's would start before the colleague's."""
        drivers = [pod(f"{user}/{user}{i}", 0, 32, at=at + i, run=HOUR) for user, at in (("ann", 60), ("cy", 120))
                   for i in range(4)]
        for driver in drivers:
            driver["metadata"]["labels"] = {"spark-role": "driver"}
        self.expect(self.run_with(1, pod("bob/first", 0, 64, run=HOUR), drivers), ann0=[HOUR], cy0=[HOUR])


class MoreOfAJob(Case):
    def test_spare_workers_yield_to_a_minimum(self):
        for busy, begins in (3, 60), (5, HOUR):
            cluster = [node("n0", gpus=40), pod("short", gpus=8 * busy, run=HOUR)]
            jobs = members("wide", 2, range(5), at=60), job("rigid", 2, at=600, run=HOUR)
            self.expect(Run(cluster, *jobs), rigid=[HOUR], wide=sorted({begins, HOUR, 2 * HOUR}))
            self.expect(Run(cluster, *jobs, startsFirst=False), rigid=[])

    def test_the_first_workers_of_a_running_driver_are_not_spare(self):
        app = members("app", 1, gpus=0) + members("app", 1, [1], at=60)
        self.expect(Run(nodes(1), pod("old", run=HOUR), app, pod("later", at=600)), app=[0, HOUR], later=[])

    def test_later_tasks_of_an_array_count_from_their_creation(self):
        run = Run(nodes(1), tasks("tiles", 5, 20, gpus=2, run=HOUR), job("check", gpus=2, at=900, run=600))
        assert run.starts["check"] == [HOUR]
        assert sorted(binds(run)) == sorted(binds(run, *NO_GROUPS))

    def test_each_pod_of_a_plain_job_takes_a_slot(self):
        for rank in None, "high":
            low = [pod("a/low", run=HOUR)] if rank else []
            sweep = tasks("a/sweep", 12, gpus=1, at=1, run=HOUR, rank=rank)
            run = Run(nodes(1), low, sweep, teams=[team("a", maxRunningJobs=4)])
            for started in binds(run), binds(run, *NO_GROUPS):
                assert [at // HOUR for at, name in started if name == "a/sweep"] == [0] * 4 + [1] * 4 + [2] * 4


if __name__ == "__main__":
    main()
