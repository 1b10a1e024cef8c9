"""`muster jobs`, the Events that it can answer from, and the ways in which the commands take a job's name."""

import json
import os
import signal
import subprocess
import unittest
import urllib.request
from pathlib import Path

import resume
import timeline
from stored_jobs import HOUR, MINUTE, Cluster, date, job, nodes, queues, stored
from timeline import Run, main, team

MUSTER = os.environ["MUSTER"]
GPU = "nvidia.com/gpu"


def of_user(user, objects):
    for pod in objects[1:]:
        pod["metadata"]["labels"] = {"scheduling.muster/user": user}
    return objects


def busy(*more):
    return Cluster(
        nodes(3),
        queues(team("d", 24), team("a", 16, parent="d"), team("b", 8, parent="d"), team("c")),
        of_user("ana", job("a/train", 5 * HOUR, on=[0, 1], deadline=6 * HOUR)),
        job("b/notebook", HOUR, on=[2], gpus=1, deadline=9 * HOUR),
        of_user("bo", job("a/next", 30 * MINUTE, size=2, deadline=6 * HOUR)),
        *more,
    )


def rows(cluster, *flags):
    return {row["name"]: row for row in json.loads(cluster.run("jobs", "-o", "json", *flags))["items"]}


def refusal(cluster, *words):
    done = subprocess.run([MUSTER, *words, "-f", "-"], input=cluster.text, text=True, capture_output=True, check=False)
    assert (done.returncode, done.stdout) == (2, ""), done
    return done.stderr


class Table(unittest.TestCase):
    def test_each_unfinished_job_has_a_row(self):
        c = busy(job("a/done", 9 * HOUR, on=[0], ran=HOUR))
        assert [" ".join(line.split()) for line in c.run("jobs").splitlines()] == [
            "NAMESPACE JOB TEAM USER GPUS STATE TIME PLACE START CAUSE",
            "a job/train a ana 16 Running 5h - - stops in 1h (deadline)",
            "b job/notebook b b 1 Running 1h - - -",
            "a job/next a bo 16 Waiting 30m 1/1 1h not enough nvidia.com/gpu",
        ]
        assert c.code == 0 and c.stderr.startswith("\nSTART is the wait that remains"), c.stderr

    def test_a_pipe_gets_only_rows_or_names(self):
        c = busy()
        for flags in [], ["-o", "wide"]:
            assert c.run("jobs", "--no-headers", *flags).splitlines() == c.run("jobs", *flags).splitlines()[1:]
        assert (c.run("jobs", "-o", "name"), c.stderr) == ("job/a/train\njob/b/notebook\njob/a/next\n", "")
        assert c.run("jobs", "-n", "a", "--state", "Pending", "-o", "name") == "job/next\n"
        for flags in [], ["--no-headers"], ["-o", "name"]:
            assert c.run("jobs", "-n", "c", *flags) == "" and c.stderr.startswith("no jobs found in namespace c")
        assert "-o json has no headers" in refusal(c, "jobs", "--no-headers", "-o", "json")

    def test_filters(self):
        for flags, names in {"--team b": "notebook", "--team d": "train notebook next", "--team c": "",
                             "--team b,a": "train notebook next", "-u ana,bo": "train next", "-u an,,b,": "notebook",
                             "--user bo": "next", "-n a": "train next", "-n a -u b": ""}.items():
            assert list(rows(busy(), *flags.split())) == names.split(), flags
        assert 'no team "typo"' in refusal(busy(), "jobs", "--team", "typo")
        assert 'no team "typo"' in refusal(busy(), "jobs", "--team", "a,typo")
        assert "no team queues" in refusal(Cluster(nodes(1)), "jobs", "--team", "a")

    def test_long_names_stay_whole(self):
        long = "x" * 50
        c = Cluster(nodes(1), queues(team(long, 8, 8)),
                    *(of_user(long, job(f"{long}/{long}-lr{i}", HOUR, size=2)) for i in range(2)))
        assert [line.split()[:4] for line in c.run("jobs").splitlines()[1:3]] == [
            [long, f"job/{long}-lr{i}", long, long] for i in range(2)]

    def test_other_tables_keep_names_whole_too(self):
        long = "x" * 50
        c = Cluster(nodes(3), job("a/train", HOUR, on=[0, 1, 2]))
        for i in range(3):
            c.text = c.text.replace(f'"n{i}"', f'"{long}{i}"')
        assert f" {long}0,{long}1,+1 " in c.run("status", "-o", "wide")
        trace = f"job,team,submit,duration,gpus\n{long}-job,a,0,60,64\nb,{long}-team,0,60,1\nc,a,0,60,1\n"
        text = subprocess.run([MUSTER, "simulate", "--trace", "-", "--nodes", f"1:{GPU}=8"], input=trace, text=True,
                              capture_output=True, check=False).stdout
        assert f"{long}-job " in text and f"{long}-team " in text, text

    def test_a_sweep_is_one_row(self):
        sweep = job("c/sweep", HOUR, size=3, total=3, gpus=4, deadline=2 * HOUR)
        sweep[1] = job("c/sweep", HOUR, on=[2], gpus=4, deadline=2 * HOUR)[1]
        row = rows(busy(sweep))["sweep"]
        assert (row["state"], row["gpus"], row["gpusInUse"], row["waitingPods"]) == ("Partial", 12, 4, 2), row

    def test_a_suspended_job_has_the_size_of_its_template(self):
        owner = job("a/later", HOUR, size=4)[0]
        owner["spec"]["suspend"], owner["status"] = True, {}
        row = rows(busy([owner]))["later"]
        assert (row["state"], row["gpus"], row["gpusInUse"], row["team"]) == ("Suspended", 32, 0, "a"), row

    def test_a_service_counts_only_with_gpus(self):
        pods = [job(f"c/s{gpus}", HOUR, on=[2], gpus=gpus)[1] for gpus in (0, 1)]
        for pod in pods:
            pod["metadata"]["ownerReferences"][0].update(apiVersion="apps/v1", kind="StatefulSet")
            pod["spec"]["restartPolicy"] = "Always"
        assert list(rows(busy(pods), "-n", "c")) == ["s1"]


def owned_by(kind, name, thing, version="v1"):
    thing["metadata"]["ownerReferences"] = [
        {"apiVersion": version, "kind": kind, "name": name, "uid": f"{kind}-a-{name}", "controller": True}]
    return thing


class Untidy(unittest.TestCase):
    FULL = (*nodes(1), *job("b/run", HOUR, on=[0], deadline=49 * HOUR))

    def test_an_endless_array_leaves_others_their_forecast(self):
        array = job("c/array", 5, on=[0] * 20, gpus=0, deadline=10, total=1000000)
        assert Cluster(self.FULL, array, job("a/next", MINUTE)).waits() == [("next", 48 * 60)]

    def test_a_long_array_does_not_end_early(self):
        array = job("a/array", 0, on=[0] * 8, gpus=1, deadline=HOUR, total=2400)
        c = Cluster(nodes(1), queues(team("a", 8), team("g")), array, job("g/next", MINUTE))
        assert c.waits()[0][1] // 60 == 300

    def test_a_long_array_cuts_no_other_short(self):
        long = job("a/cpu", 0, on=[0] * 20, gpus=0, deadline=10, total=5000)
        short = job("a/gpu", 0, on=[0], deadline=HOUR, total=10)
        c = Cluster(nodes(1), queues(team("a", 8), team("g")), long, short, job("g/next", MINUTE))
        assert c.waits() == [("next", 600)], c.waits()

    def test_an_array_under_a_quota_has_a_start(self):
        array = job("a/array", MINUTE, deadline=HOUR)
        array[0]["spec"] |= {"parallelism": 4, "completions": 8}
        one = {"pods": "1"}
        quota = stored("v1", "ResourceQuota", "a/q", spec={"hard": one}, status={"hard": one, "used": one})
        c = Cluster(self.FULL, array, [quota])
        row = rows(c)["array"]
        assert (row["position"], row["cause"]) == (1, "a ResourceQuota allows 1 of 4 pods"), row
        assert row["expectedStart"] == date(48 * HOUR) and c.waits() == [("array", 48 * 60)]
        text = c.explain("a/array")
        assert date(48 * HOUR) in text and "they run in turns" in text, text
        array[1] = job("a/array", MINUTE, gpus=16)[1]
        assert "larger than any node" in rows(Cluster(self.FULL, array, [quota]))["array"]["cause"]

    def test_a_pod_and_its_replacement_count_once(self):
        old = job("a/evicted", HOUR, on=[0])
        old[1]["metadata"]["deletionTimestamp"] = date(20)
        row = rows(Cluster(nodes(1), old, job("a/evicted", 1, size=2)[2:]))["evicted"]
        assert (row["gpus"], row["gpusInUse"]) == (8, 8), row

    def test_a_waiting_pod_hides_no_failing_one(self):
        both = job("a/typo", HOUR, size=2, total=2)
        both[1] = job("a/typo", HOUR, on=[0])[1]
        both[1]["status"] |= {"phase": "Pending", "containerStatuses": [
            {"name": "c", "state": {"waiting": {"reason": "ImagePullBackOff"}}}]}
        for visible in nodes(1), []:
            row = rows(Cluster(visible, both))["typo"]
            assert row["state"] == "Failing" and "image" in row["cause"].lower(), row

    def test_a_pod_that_a_pod_owns_is_explained(self):
        driver = job("a/driver", HOUR, on=[0])[1]
        del driver["metadata"]["ownerReferences"]
        c = Cluster(nodes(1), [driver, owned_by("Pod", "driver-bbbbb", job("a/worker", MINUTE)[1])])
        for name in "driver-bbbbb", "worker-bbbbb":
            assert c.run("explain", name) == c.run("explain", f"pod/a/{name}")
            assert c.run("explain", name).startswith("Pod a/worker-bbbbb: not enough")

    def test_the_job_of_a_cron_job_is_found_by_name(self):
        run = job("a/nightly-2", MINUTE)
        owned_by("CronJob", "nightly", run[0], "batch/v1")
        assert list(rows(Cluster(self.FULL, run), "nightly-2")) == ["nightly"]
        first = job("a/nightly-1", HOUR, on=[0])
        owned_by("CronJob", "nightly", first[0], "batch/v1")
        c = Cluster(nodes(1), first, run)
        assert c.run("explain", "nightly-1") == c.explain("a/nightly-1")

    def test_a_failed_job_is_found_by_name(self):
        failed = job("a/crashed", HOUR)[0]
        failed["status"] = {"failed": 1, "conditions": [
            {"type": "Failed", "status": "True", "reason": "BackoffLimitExceeded", "lastTransitionTime": date()}]}
        c = Cluster(self.FULL, [failed])
        assert c.run("explain", "crashed") == c.explain("a/crashed")
        assert "failed" in c.run("status", "crashed").lower()
        assert c.run("jobs", "crashed") == "" and "has failed; muster explain -n a job/crashed" in c.stderr
        twin = job("c/crashed", HOUR)[0] | {"status": failed["status"]}
        assert "ambiguous" in refusal(Cluster(self.FULL, [failed, twin]), "jobs", "crashed")


def said(reason, message, age=MINUTE):
    return [stored("v1", "Event", f"a/{reason}", age, reason=reason, type="Normal", message=message,
                   involvedObject={"kind": "Job", "namespace": "a", "name": "next"})]


class Events(unittest.TestCase):
    WAITS = said("WaitingToStart", "place 4 of 9 in its team's line: no room; nodes are reserved for it")

    def row(self, *events):
        c = Cluster(job("a/next", HOUR), job("a/runs", 0, on=[0]), *events)
        assert rows(c)["runs"]["gpusInUse"] == 8
        return tuple(rows(c)["next"].get(key) for key in ("team", "position", "cause", "expectedStart"))

    def start(self, seconds, age=2 * MINUTE):
        return said("ExpectedStart", f"place 2 of 3 in the line of team t: full; expected start {date(seconds)}", age)

    def test_the_forecast_goes_before_the_scheduler(self):
        assert self.row(self.WAITS) == (None, 4, "no room", None)
        assert self.row(self.WAITS, self.start(HOUR)) == ("t", 2, "full", date(HOUR))

    def test_an_earlier_wait_or_a_missed_start_gives_no_time(self):
        assert self.row(self.WAITS, self.start(HOUR, age=2 * HOUR)) == (None, 4, "no room", None)
        assert self.row(self.start(-10 * MINUTE)) == ("t", 2, "full", None)

    def test_the_scheduler_gives_no_time_and_the_lack_of_room_first(self):
        dead = timeline.node("dead")
        dead["spec"] = {"taints": [{"key": "dead", "effect": "NoSchedule"}]}
        for deadline in None, 10 * HOUR:
            run = Run(timeline.nodes(2), dead, timeline.job("a/old", 2, run=9 * HOUR, deadline=deadline),
                      timeline.job("a/new", 2, at=60))
            notes = [line for line in run.at(HOUR // 2, "-o", "effects").splitlines() if "WaitingToStart" in line]
            assert f"in line: not enough free {GPU}, some nodes have a taint" in notes[-1], notes
            assert "reserved for it" in notes[-1] and "2026" not in notes[-1], notes


class Habits(unittest.TestCase):
    def test_every_spelling_selects_the_job(self):
        c = busy(job("a/other", MINUTE, size=2, deadline=6 * HOUR))
        for command in "jobs", "status", "forecast", "explain":
            answers = {c.run(command, *words.split()) for words in ("next", "job next -n a", "job/a/next")}
            assert len(answers) == 1, answers
            assert all("next" in text and "job/other" not in text for text in answers), answers
        assert list(rows(c, "pod/next-bbbbb")) == ["next"]
        assert "job/notebook" in c.run("status", "notebook") and c.code == 0

    def test_wrong_names_get_a_remedy(self):
        for command in "jobs", "status", "forecast", "explain":
            assert "did you mean -n a?" in refusal(busy(), command, "job/next", "-n", "b")
            assert "job/next -n a, or job/next -n b" in refusal(busy(job("b/next", MINUTE)), command, "next")
            assert "files are given with -f x.yaml" in refusal(busy(), command, "x.yaml")

    def test_queues_can_be_the_values_of_the_chart_with_days(self):
        values = {"queues": {"reclaim": "Share", "list": [team("a", maxRuntime="2d")]}}
        Path("values.yaml").write_text(json.dumps(values))
        c = Cluster(nodes(1), job("a/old", HOUR, on=[0]), job("a/new", MINUTE))
        assert "reclaim Share" in c.run("top", "queues", "--queues", "values.yaml")
        assert c.waits("--queues", "values.yaml", "--until", "3d") == [("new", 47 * 60)]

    def test_a_watch_reads_again_and_ends_on_a_signal(self):
        for command in "jobs", "status":
            Path("watched.json").write_text(busy().text)
            words = [MUSTER, command, "-f", "watched.json", "-w", "--interval", "1s"]
            with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as watch:
                assert any("job/next" in line for line in watch.stdout)
                Path("watched.json").write_text(busy(job("b/fresh", 0)).text)
                assert any("job/fresh" in line for line in watch.stdout)
                watch.send_signal(signal.SIGTERM)
                watch.communicate()
            assert watch.returncode == 0
        assert "read only once" in refusal(busy(), "jobs", "-w")

    def test_a_guess_is_never_published(self):
        assert "takes no -f" in refusal(busy(), "forecast", "--publish")


def web_model():
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    words = [MUSTER, "ui", "-f", "dump.json", "--config", "config.yaml"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as server:
        try:
            with opener.open(server.stdout.readline().strip().replace("?", "state?version=&")) as reply:
                return json.load(reply)["model"]
        finally:
            server.terminate()


def starts(items):
    return {item["job"]: item["expectedStart"] for item in items if "expectedStart" in item}


def in_use(top):
    return sum(int(node["resources"][GPU]["requested"]) for node in top["nodes"])


class Agreement(unittest.TestCase):
    def test_all_commands_tell_the_same(self):
        compared = 0
        for seed in range(int(os.environ.get("JOBS_SEEDS", "8"))):
            teams = [(), resume.GUARANTEES, resume.LIMITS, resume.DEPARTMENTS][seed % 4]
            load = resume.load(seed, 5 * HOUR, ranks=(None, None, None, "high"), unequal=0.2)
            text = resume.dump(Run(load, teams=teams, until=5 * HOUR), 5 * HOUR)
            listed = json.loads(resume.ask(text, "jobs", "-o", "json"))["items"]
            top = json.loads(resume.ask(text, "top", "-o", "json"))
            assert sum(row["gpusInUse"] for row in listed) == in_use(top), seed
            explained = [json.loads(line) for line in resume.ask(text, "explain", "-o", "json").splitlines()]
            model = web_model()
            told = starts(listed)
            assert told == starts(json.loads(resume.ask(text, "forecast", "-o", "json"))["items"]), seed
            assert told == starts(explained), seed
            assert told == starts(model["status"].get("forecast", {"items": []})["items"]), seed
            assert {row["job"] for row in model["jobList"]["items"]} == {row["job"] for row in listed}, seed
            compared += len(told)
        print(f"{compared} starts agree")
        assert compared >= 40


if __name__ == "__main__":
    main()
