"""`jobs` and `explain` use what `forecast --publish` has stored, and compute whenever that could give a wrong row."""

import contextlib
import json
import os
import re
import subprocess
import tempfile
import unittest
from datetime import timezone
from pathlib import Path

import campus_pods
from campus import Campus
from stand_in import ANSWERS, stand_in
from stored_jobs import HOUR, MINUTE, NOW, Cluster, by, date, eviction, job, nodes, queues, stored
from timeline import main, team

MUSTER = os.environ["MUSTER"]
PRESENT = NOW.replace(tzinfo=timezone.utc).timestamp()
# These were published for busy(). Never regenerate them.
FIXTURES = [Path(__file__).parent / "stored" / name for name in ("answers-1.json", "0.10.0-answers.json")]
WITH_ROWS = Path(__file__).parent / "stored" / "answers-1-rows.json"  # as 0.12.0 writes it
DRA = "resource.k8s.io/v1"


def padding(count=96):
    """Nodes that make the cluster large, and take no job."""
    status = {"allocatable": {"cpu": "1", "pods": "9"}, "conditions": [{"type": "Ready", "status": "True"}]}
    return [stored("v1", "Node", f"spare{i}", 999 * HOUR, status=status) for i in range(count)]


def busy():
    """train borrows, and is evicted for fit once its minRuntime has passed. next waits for base."""
    return [*nodes(4), *queues(team("a", 16, minRuntime="3h"), team("b", 16)),
            *job("a/base", 5 * HOUR, on=[0, 1], deadline=9 * HOUR),
            *job("a/train", HOUR, on=[2, 3], deadline=12 * HOUR),
            *job("a/next", 30 * MINUTE, size=2, deadline=HOUR),
            *job("b/fit", 10 * MINUTE, size=2, deadline=12 * HOUR)]


def muster(server, *words, code=0):
    server.requests.clear()
    done = subprocess.run([MUSTER, *words, server.flag], capture_output=True, text=True, check=False)
    assert done.returncode == code, done
    return done


@contextlib.contextmanager
def serving(objects, publish=True, now=PRESENT):
    with stand_in(now) as server:
        for item in objects:
            server.put(item)
        server.add_answer_maps()
        if publish:
            done = muster(server, "forecast", "-A", "--publish")
            assert done.stdout.endswith(" configMaps=16\n") and not done.stderr, done
        yield server


def jobs(server, *flags, ns="a"):
    return json.loads(muster(server, "jobs", "-n", ns, "-o", "json", *flags).stdout)


def timeless(text):
    """A command's clock runs on from the server's, so two runs can differ by a second."""
    return json.loads(text, object_hook=lambda o: {k: v for k, v in o.items() if not re.search("^now$|econds", k)})


def same(server, ns="a"):
    return timeless(json.dumps(rows(server, ns=ns))) == timeless(json.dumps(rows(server, "--fresh", ns=ns)))


def rows(server, *flags, ns="a"):
    answer = jobs(server, *flags, ns=ns)
    assert answer["source"] == ("forecast" if "--fresh" in flags else "published"), answer
    return {row["name"]: row for row in answer["items"]}


def map_of(server, ns="a"):
    maps = (json.loads(server.objects["v1", "configmaps"]["kube-system", name].text) for name in ANSWERS)
    return next(m for m in maps if ns in json.loads(m["data"]["answers"])["namespaces"])


def add(server, objects):
    for item in objects:
        server.put(item)


class Same(unittest.TestCase):
    def test_the_rows_are_those_of_the_whole_cluster_and_only_the_namespace_is_read(self):
        with serving(busy() + padding()) as server:
            quick = rows(server)
            beyond = {r.split("?")[0].rpartition("/")[2] for r in server.requests if "/namespaces/a/" not in r}
            assert beyond - {"apis"} == {map_of(server)["metadata"]["name"], "priorityclasses", "deviceclasses"}
            assert same(server) and same(server, "b")
            assert quick["train"]["risk"]["expectedEviction"]["byJob"] == "job/fit", quick
            assert (quick["next"]["position"], quick["next"]["team"]) == (1, "a") and quick["next"]["expectedStart"]
            for words in ["-n", "a"], ["-n", "a", "-o", "wide"], ["job/a/next"], ["-n", "c"], ["-n", "a", "-u", "x"]:
                assert muster(server, "jobs", *words).stdout == muster(server, "jobs", *words, "--fresh").stdout, words

    def test_the_age_is_told_and_times_count_from_the_present(self):
        with serving(busy() + padding()) as server:
            before = rows(server)
            server.now += 5 * MINUTE
            answer, after = jobs(server), rows(server)
            assert answer["publishedAt"] == map_of(server)["data"]["time"] and 280 < answer["ageSeconds"] < 320, answer
            assert 280 < before["next"]["startsInSeconds"] - after["next"]["startsInSeconds"] < 320
            assert after["train"]["risk"]["summary"] == "eviction expected in 1h55m, for job/b/fit"
            assert same(server)
            assert re.fullmatch(r"\nSTART .*\n"
                                r"muster: states are live; places, starts and risks are [45]m\w* old; --fresh .*\n",
                                muster(server, "jobs", "-n", "a").stderr)

    def test_a_start_that_has_passed_is_unknown(self):
        objects = [*nodes(1), *job("a/old", HOUR, on=[0], deadline=HOUR + MINUTE), *job("a/next", MINUTE)]
        with serving(objects + padding(99)) as server:
            assert rows(server)["next"]["startsInSeconds"] < 2 * MINUTE
            server.now += 3 * MINUTE
            assert rows(server)["next"]["reason"] == "the published start has passed"

    def test_users_have_the_label_of_the_scheduler(self):
        objects, late = busy(), job("a/late", 0)
        usage = next(o for o in objects if o["metadata"]["name"] == "muster-queue-usage")["data"]
        usage["args"] = json.dumps(json.loads(usage["args"]) | {"userLabel": "example.com/owner"})
        late[1]["metadata"]["labels"] = {"example.com/owner": "ana"}
        with serving(objects + padding()) as server:
            add(server, late)
            assert list(rows(server, "-u", "ana")) == ["late"]

    def test_a_node_that_is_lost_or_not_ready_shows_until_its_pods_change(self):
        objects = [*nodes(2), *job("a/sick", HOUR, on=[0, 1]), *job("a/lost", HOUR, on=[7])]
        objects[0]["status"] = objects[0]["status"] | {"conditions": [{"type": "Ready", "status": "Unknown"}]}
        objects += job("a/unstarted", HOUR, on=[0], gpus=0)
        objects[-1]["status"] = {"phase": "Pending", "containerStatuses": [
            {"name": "c", "state": {"waiting": {"reason": "ContainerCreating"}}}]}
        member = objects[3]
        member["status"]["conditions"] = [{"type": "Ready", "status": "False"}]
        with serving(objects + padding(98)) as server:
            assert same(server) and rows(server)["sick"]["state"] == "Failing"
            member["status"]["conditions"][0]["status"] = "True"
            server.put(member)
            assert rows(server)["sick"]["state"] == "Running"

    def test_causes_are_tried_for_each_namespace_however_long_the_line_of_another(self):
        flood = [job(f"b/p{i}", HOUR, gpus=9)[1] for i in range(1000)]
        for pod in flood:
            del pod["metadata"]["ownerReferences"]
        with serving([*nodes(1), *flood, *job("a/last", MINUTE, gpus=9)]) as server:
            assert same(server) and "many jobs" not in rows(server)["last"]["cause"]


class Changes(unittest.TestCase):
    def test_states_are_live_and_nothing_is_taken_for_other_pods(self):
        with serving(busy() + padding()) as server:
            namesake = job("a/train", 0, on=[2, 3])
            for item in namesake:
                item["metadata"]["uid"] += "-again"
            for pod in namesake[1:]:
                pod["metadata"]["ownerReferences"][0]["uid"] += "-again"
            for item in job("a/base", 0, on=[0, 1]):
                server.remove(item)
            add(server, [*job("a/next", 30 * MINUTE, on=[0, 1]), *job("a/new", 0), *namesake])
            found = rows(server)
            assert {name: (row["state"], row["source"], row.get("team")) for name, row in found.items()} == {
                "next": ("Running", "events", "a"), "train": ("Running", "events", None),
                "new": ("Waiting", "events", None)}
            assert not any(key in row for row in found.values() for key in ("risk", "position", "expectedStart"))
            assert "leave out 3 jobs that are new or have changed;" in muster(server, "jobs", "-n", "a").stderr

    def table(self, server, *words):
        lines = muster(server, "jobs", "-n", "a", *words).stdout.splitlines()[1:]
        return {cells[0]: " ".join(cells[4:5] + cells[6:]) for cells in map(str.split, lines)}

    def test_a_new_job_and_its_teammates_do_not_look_safe(self):
        objects = [*nodes(4), *queues(team("a", 8), team("b", 24)), *job("a/old", HOUR, on=[0])]
        with serving(objects + padding()) as server:
            assert rows(server)["old"]["risk"]["safeFromOtherTeams"]
            add(server, job("a/young", 0, size=2))
            assert not rows(server)["old"]["risk"]["safeFromOtherTeams"]
            assert self.table(server)["job/old"] == "Running - - -"
            add(server, job("a/young", 0, on=[1, 2]))
            assert self.table(server) == dict.fromkeys(["job/old", "job/young"], "Running - - risk unknown")
            assert self.table(server, "old") == {"job/old": "Running - - risk unknown"}
            assert not rows(server, "old")["old"]["risk"]["safeFromOtherTeams"]
            assert self.table(server, "--fresh") == {
                "job/old": "Running - - -", "job/young": "Running - - at risk: over team's guarantee"}

    def test_no_place_appears_twice(self):
        objects = [*nodes(1), *job("b/busy", HOUR, on=[0], deadline=2 * HOUR), *job("a/first", 600, deadline=600)]
        event = stored("v1", "Event", "a/place", 5, type="Normal", reason="WaitingToStart", lastTimestamp=date(-5),
                       involvedObject={"kind": "Job", "namespace": "a", "name": "urgent", "uid": "Job-a-urgent"},
                       message="place 1 of 2 in line: not enough free nvidia.com/gpu", source={"component": "muster"})
        for teams in [], queues(team("a"), team("b", 8)):
            with serving(objects + teams + padding(99)) as server:
                add(server, [*job("a/urgent", 20, deadline=600), event])
                places = {name: (row["position"], row["waitingJobs"]) for name, row in rows(server).items()}
                assert places == {"first": (1, 2), "urgent": (2, 2)}, places

    def test_a_gang_that_is_marked_as_broken_does_not_run(self):
        mark = {"type": "scheduling.muster/Healthy", "status": "False", "reason": "Broken",
                "message": "2 of 3 required members are live"}
        inferred, grouped = job("a/train", HOUR, on=[0, 1, 2]), job("a/train", HOUR, on=[0, 1, 2])
        group = stored("scheduling.k8s.io/v1beta1", "PodGroup", "a/train", HOUR, status={},
                       spec={"schedulingPolicy": {"gang": {"minCount": 3}}})
        for pod in grouped[1:]:
            pod["spec"]["schedulingGroup"] = {"podGroupName": "train"}
        for objects, carrier in (inferred, inferred[1]), ([*grouped, group], group):
            with serving([*nodes(4), *objects, *padding()]) as server:
                assert rows(server)["train"]["state"] == "Running"
                carrier["status"] = carrier["status"] | {"conditions": [mark]}
                server.put(carrier)
                alone = json.loads(Cluster(objects).run("jobs", "-o", "json"))["items"][0]
                for row in rows(server)["train"], rows(server, "--fresh")["train"], alone:
                    assert (row["state"], row["cause"]) == ("Partial", "broken: 2 of 3 required members are live"), row

    def test_a_preempted_group_without_pods_keeps_its_row(self):
        mark = {"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler",
                "message": "muster: preempting", "lastTransitionTime": date(MINUTE)}
        group = stored("scheduling.k8s.io/v1beta1", "PodGroup", "a/train", HOUR, status={"conditions": [mark]},
                       spec={"schedulingPolicy": {"gang": {"minCount": 3}}})
        with serving([*nodes(4), group, *padding()]) as server:
            everywhere = json.loads(muster(server, "jobs", "-A", "-o", "json").stdout)
            assert everywhere["source"] == "published", everywhere
            for row in everywhere["items"][0], rows(server)["train"], rows(server, "--fresh")["train"]:
                assert (row["state"], row["cause"]) == ("Evicted", f"preempted at {date(MINUTE)}"), row

    def test_without_nodes_no_risk_is_known(self):
        assert Cluster(job("a/train", HOUR, on=[0])).run("jobs").splitlines()[1].endswith("  risk unknown")

    def test_a_container_that_begins_to_crash_shows_at_once(self):
        with serving(busy() + padding()) as server:
            pod = job("a/train", HOUR, on=[2, 3], deadline=12 * HOUR)[1]
            pod["status"]["containerStatuses"] = [{
                "name": "c", "restartCount": 9, "state": {"waiting": {"reason": "CrashLoopBackOff"}},
                "lastState": {"terminated": {"exitCode": 1, "reason": "Error"}}}]
            server.put(pod)
            assert same(server) and rows(server)["train"]["state"] == "Failing"

    def test_claims_have_their_published_size_or_none(self):
        def claiming(name, driver, count, **how):
            owner, pod = job(f"a/{name}", HOUR, gpus=0, **how)
            pod["spec"]["resourceClaims"] = [{"name": "d", "resourceClaimName": name}]
            return [owner, pod, stored(DRA, "ResourceClaim", f"a/{name}", spec={"devices": {"requests": [
                {"name": "d", "exactly": {"deviceClassName": driver, "count": count}}]}})]

        def devices(driver):
            return [stored(DRA, "DeviceClass", driver, spec={"selectors": [
                        {"cel": {"expression": f'device.driver == "{driver}"'}}]}),
                    stored(DRA, "ResourceSlice", driver, spec={
                        "driver": driver, "nodeName": "n0", "devices": [{"name": f"d{i}"} for i in range(4)],
                        "pool": {"name": "n0", "generation": 1, "resourceSliceCount": 1}})]

        with serving([*nodes(1), *devices("gpu.example.com"), *claiming("old", "gpu.example.com", 3),
                      *padding(99)]) as server:
            add(server, claiming("new", "gpu.example.com", 2))
            assert {name: row["gpus"] for name, row in rows(server).items()} == {"old": 3, "new": None}
            assert re.search(r"job/new .* \?  Waiting", muster(server, "jobs", "-n", "a").stdout)


class FallBack(unittest.TestCase):
    def computes(self, server, why):
        done = muster(server, "jobs", "-n", "a", "-o", "json")
        fresh = muster(server, "jobs", "-n", "a", "-o", "json", "--fresh")
        assert timeless(done.stdout) == timeless(fresh.stdout)
        assert json.loads(done.stdout)["source"] == "forecast"
        assert re.fullmatch(f"muster: this answer had to read the whole cluster, since .*{why}.*\n" if why else "",
                            done.stderr), done.stderr

    def test_without_a_publisher_or_the_right_to_read(self):
        with serving(busy() + padding(), publish=False) as server:
            self.computes(server, "no answers are published; the chart's value forecast.enabled")
            for code, why in (404, "no answers"), (500, "no answers"), (403, "forecast.enabled and its role"):
                server.refusals = {"muster-answers": code}
                self.computes(server, why)

    def test_old_damaged_and_foreign_answers(self):
        with serving(busy() + padding()) as server:
            good = map_of(server)
            answers = good["data"]["answers"]
            for why, change in [("10 minutes old", {"time": date(-610)}), ("damaged", {"time": date(HOUR)}),
                                ("damaged", {"time": "soon"}), ("damaged", {"answers": answers[:-9]}),
                                ("damaged", {"answers": answers.replace('"place":1', '"place":7')}),
                                ("damaged", {"checksum": ""}), ("damaged", {"version": ""}),
                                ("another format", {"version": "2"})]:
                server.put(good | {"data": good["data"] | change})
                self.computes(server, why)
            server.put(good | {"data": good["data"] | {"time": date(-570)}})
            assert jobs(server)["source"] == "published"

    def test_a_small_cluster_is_computed_without_a_word(self):
        with serving(busy() + padding(95)) as server:
            self.computes(server, "")

    def test_other_questions_are_computed(self):
        with serving(busy() + padding()) as server:
            for flags in "--seed=1", "--queues=none", "--nodes=1:like=n0", "--no-expand":
                assert jobs(server, flags)["source"] == "forecast", flags
            assert jobs(server, "--scheduler-namespace=kube-system")["source"] == "published"
            assert jobs(server, "--scheduler-namespace=other")["source"] == "forecast"

    def test_a_failed_list_of_the_namespace(self):
        with serving(busy() + padding()) as server:
            server.refusals = {"namespaces/a/pods": 400}
            self.computes(server, "")

    def test_a_tenants_own_config_maps_do_not_count(self):
        with serving(busy() + padding()) as server:
            forged = map_of(server)
            server.remove(forged)
            server.put(forged | {"metadata": forged["metadata"] | {"namespace": "a"}})
            self.computes(server, "no answers")

    def test_the_stored_format(self):
        for fixture in [*FIXTURES, WITH_ROWS]:
            with serving(busy() + padding(), publish=False) as server:
                server.put(json.loads(fixture.read_text()))
                found = rows(server)
                assert (found["next"]["team"], found["next"]["position"], found["next"]["expectedStart"]) == (
                    "a", 1, "2027-03-09T16:00:00Z"), found
                assert found["train"]["risk"]["summary"] == "eviction expected in 2h, for job/b/fit", found
                assert not any("source" in row for row in found.values())


def varied():
    """Adds a tree of teams, users, and jobs in further states and ConfigMaps to busy()."""
    crashing = job("c/crash", HOUR, on=[0, 2], gpus=0, deadline=20 * HOUR)
    leaving = job("d/leave", HOUR, on=[1], gpus=0, priority=-5, deadline=20 * HOUR)
    crashing[1]["status"]["containerStatuses"] = [{
        "name": "c", "restartCount": 9, "state": {"waiting": {"reason": "CrashLoopBackOff"}},
        "lastState": {"terminated": {"exitCode": 1, "reason": "Error"}}}]
    leaving[1]["metadata"]["deletionTimestamp"] = date(HOUR)
    paused = job("default/paused", HOUR)[0]
    paused |= {"spec": paused["spec"] | {"suspend": True}, "status": {}}
    teams = queues({"name": "lab"}, team("a", 16, minRuntime="3h", parent="lab"), team("b", 16), team("idle"),
                   team("default"))
    return [*(o for o in busy() if o["kind"] != "ConfigMap"), *teams, *crashing, *leaving, paused,
            *by("ana", job("e/huge", HOUR, gpus=9, priority=7)), *job("f/lost", HOUR, on=[7], deadline=20 * HOUR),
            *eviction("a/next-zzzzz", 31 * MINUTE), *padding()]


def everything(server, *flags):
    return timeless(muster(server, "jobs", "-A", "-o", "json", *flags).stdout)


def facts(answer):
    """Leaves out the forecast, which can differ if two runs are a second apart."""
    keys = "job", "team", "user", "state", "grouped", "priority", "pods", "gpus", "gpusInUse", "nodes"
    return {(row["namespace"], row["name"]): [row[key] for key in keys] for row in answer["items"]}


class AllNamespaces(unittest.TestCase):
    def computes(self, server, why, *flags):
        done = muster(server, "jobs", "-A", "-o", "json", *flags)
        self.assertEqual(facts(json.loads(done.stdout)), facts(everything(server, "--fresh", *flags)))
        self.assertEqual(json.loads(done.stdout)["source"], "forecast")
        self.assertRegex(done.stderr, f"^muster: this answer had to read the whole cluster, since .*{why}.*\n$"
                         if why else "^$")

    def test_each_filter_and_format_has_the_fresh_rows_and_only_the_answers_are_read(self):
        with serving(varied(), now=PRESENT + 10) as server:  # No span is then about to be rounded otherwise.
            whole = everything(server, "--fresh")["items"]
            self.assertLessEqual({"Running", "Ending", "Failing", "Waiting", "Suspended"}, {r["state"] for r in whole})
            for words, names in [("-A", "base train leave crash lost fit next huge paused"),
                                 ("-A --team lab", "base train next"), ("-A --team b,idle", "fit"),
                                 ("-A --team idle", ""), ("--team default", "paused"), ("--team lab -n b", ""),
                                 ("-A -u ana,b", "fit huge"), ("-A --state pending,failing -u c,ana", "crash huge"),
                                 ("-A --node n1,n7", "base leave lost")]:
                with self.subTest(words):
                    quick = timeless(muster(server, "jobs", *words.split(), "-o", "json").stdout)
                    self.assertCountEqual([r.rpartition("/")[2] for r in server.requests], ANSWERS)
                    self.assertCountEqual([row["name"] for row in quick["items"]], names.split())
                    self.assertEqual(quick["items"], [row for row in whole if row["name"] in names.split()])
            for words in ["-A"], ["-A", "-o", "wide"], ["-A", "--no-headers"], ["--team", "a", "-n", "a"]:
                table = muster(server, "jobs", *words).stdout
                self.assertEqual(table, muster(server, "jobs", *words, "--fresh").stdout)

    def test_an_untidy_site_has_the_fresh_rows(self):
        lines = []
        Campus(["24", "--dra", "--without=bulk,daemons", "--tasks=10", "--cordoned=0.1"], lines.append)
        with serving([*map(json.loads, lines), *padding(76)], now=campus_pods.NOW) as server:
            quick = everything(server)
            self.assertEqual(quick["source"], "published")
            self.assertEqual(facts(quick), facts(everything(server, "--fresh")))

    def test_the_states_are_as_old_as_the_answers_and_each_format_says_so(self):
        with serving(busy() + padding()) as server:
            add(server, job("c/new", 0))
            server.now += 5 * MINUTE
            answer = json.loads(muster(server, "jobs", "-A", "-o", "json").stdout)
            assert answer["source"] == "published" and 280 < answer["ageSeconds"] < 320, answer
            self.assertEqual([row["name"] for row in answer["items"]], ["base", "train", "fit", "next"])
            assert 280 < answer["items"][1]["ranSeconds"] - HOUR < 320, answer
            for words in [], ["-o", "wide"], ["--no-headers"], ["-u", "c"]:
                self.assertRegex(muster(server, "jobs", "-A", *words).stderr,
                                 r"muster: this list and its states are [45]m\w* old; --fresh reads the cluster\n$")
            self.assertIn("job/c/new\n", muster(server, "jobs", "-A", "-o", "name").stdout)

    def test_further_input_settings_and_what_the_rows_lack_get_a_whole_answer(self):
        with serving(busy() + padding()) as server, tempfile.TemporaryDirectory() as folder:
            Path(folder, "job.json").write_text(json.dumps(job("c/more", 0)[0]))
            Path(folder, "config.json").write_text(
                '{"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}')
            for flag in ("--fresh", f"-f={folder}/job.json", f"--config={folder}/config.json", "--reclaim=Never",
                         "--queues=none", "--nodes=1:like=n0", "--seed=1", "--scheduler-namespace=other",
                         "--selector=!x", "train", "--node=spare0"):
                self.assertEqual(everything(server, flag)["source"], "forecast", flag)
            for flag, said in ("--team=typo", 'no team "typo"'), ("--node=typo", 'no node "typo"'):
                self.assertIn(said, muster(server, "jobs", "-A", flag, code=2).stderr)
        with serving(busy() + padding(95)) as server:
            self.computes(server, "")

    def test_one_config_map_that_is_amiss_gives_a_whole_answer(self):
        with serving(varied()) as server:
            for good in map_of(server), json.loads(server.objects["v1", "configmaps"]["kube-system", ANSWERS[0]].text):
                data, name = good["data"], good["metadata"]["name"]
                for why, change in [("10 minutes old", {"time": date(-610)}), ("only a part", {"time": date(-180)}),
                                    ("damaged", {"answers": data["answers"][:-9]}), ("format", {"version": "2"})]:
                    server.put(good | {"data": data | change})
                    self.computes(server, why)
                server.put(good | {"data": {}})
                self.computes(server, "no answers")
                server.remove(good)
                server.put(good | {"metadata": {"name": name, "namespace": "a"}})  # A tenant may write there.
                self.computes(server, "no answers")
                server.put(good)
                server.refusals = {f"{name}$": 403}
                self.computes(server, "you may not read", "--team=lab")
                server.refusals = {}
                self.assertEqual(everything(server)["source"], "published")

    def test_a_flood_of_jobs_gives_a_whole_answer_and_leaves_other_namespaces_quick(self):
        flood = [job(f"b/{'x' * 200}{i}", HOUR, on=[0], gpus=0)[1] for i in range(2500)]
        for pod in flood:
            del pod["metadata"]["ownerReferences"]
        with serving([*nodes(1), *flood, *job("a/one", HOUR, on=[0]), *padding(99)]) as server:
            done = muster(server, "jobs", "-A", "--no-headers")
            self.assertEqual(done.stdout.count("\n"), 2501)
            self.assertIn("too many jobs for the published answers", done.stderr)
            self.assertEqual(list(rows(server)), ["one"])

    def test_a_tenant_is_told_what_it_may_not_read(self):
        with serving(busy() + padding()) as server:
            server.refusals = {"GET /api(?!s$)(?!.*/namespaces/a/)": 403}
            self.assertIn("The chart's ClusterRole muster-reader", muster(server, "jobs", "-A", code=1).stderr)

    def test_stored_answers_with_and_without_rows(self):
        with serving([o for o in busy() if "train" not in o["metadata"]["name"]] + padding()) as server:
            def join_the_round(fixture):
                kept = json.loads(fixture.read_text())
                server.put(kept | {"data": kept["data"] | {"time": map_of(server)["data"]["time"]}})

            join_the_round(WITH_ROWS)
            train = everything(server)["items"][1]
            self.assertEqual((train["name"], train["nodes"], train["pods"], train["grouped"]),
                             ("train", ["n2", "n3"], 2, True))
            for fixture in FIXTURES:
                join_the_round(fixture)
                self.computes(server, "another format")


class Publisher(unittest.TestCase):
    def test_a_released_chart_is_no_failure_but_a_broken_server_is(self):
        with serving(busy() + padding(), publish=False) as server:
            for status, code in (403, 0), (404, 0), (500, 3):
                server.refusals = {"PATCH .*configmaps": status}
                done = muster(server, "forecast", "-A", "--publish", code=code)
                assert "waiting=2 " in done.stdout and "configMaps=0" in done.stdout, done
                assert done.stderr.count("\n") == 1 and "muster-answers-0" in done.stderr, done
            assert len(server.objects["v1", "events"]) == 2

    def test_a_part_of_the_cluster_replaces_no_answers(self):
        with serving(busy() + padding()) as server:
            for words in ["-n", "b"], ["-A", "fit"]:
                assert "configMaps=0" in muster(server, "forecast", "--publish", *words).stdout


class OtherNamespaces(unittest.TestCase):
    def test_the_events_name_no_object_of_another_namespace(self):
        """The publisher reads all namespaces, so it knows the names behind the UIDs in the scheduler's messages."""
        held, winner = job("acme/merger", HOUR, on=[0], deadline=9 * HOUR), job(
            "acme/takeover", MINUTE, on=[1], deadline=9 * HOUR, priority=99)
        urgent, again = job("lab/urgent", MINUTE, priority=9, deadline=HOUR), job("lab/again", HOUR, deadline=HOUR)
        urgent[1]["status"]["nominatedNodeName"] = "n0"
        urgent[1]["status"]["conditions"][0]["message"] = (
            f"cannot evict pod of another namespace (UID {held[1]['metadata']['uid']}): "
            "the scheduler's log has the API server's answer")
        evicted = eviction("lab/again-zzzzz", MINUTE)[0] | {
            "message": f"Preempted by a job of another namespace (UID {winner[0]['metadata']['uid']}) on node n1"}
        objects = [*nodes(2), *held, *winner, *urgent, *again, evicted,
                   *job("acme/buyout", 2 * HOUR, size=2, deadline=HOUR)]
        for teams in [], queues(team("lab", 8), team("acme", 8) | {"name": "deals"}):
            with self.subTest(teams=bool(teams)), serving(objects + teams, publish=False) as server:
                for name, said in ("urgent", "pod acme/merger-"), ("again", "job acme/takeover"):
                    self.assertIn(said, muster(server, "explain", "-n", "lab", f"job/{name}", code=3).stdout)
                muster(server, "forecast", "-A", "--publish")
                events = [json.loads(event.text) for event in server.objects["v1", "events"].values()]
                told = {e["involvedObject"]["name"]: json.dumps(e) for e in events if e["reason"] == "ExpectedStart"}
                self.assertLessEqual({"again", "buyout"}, told.keys())
                self.assertNotRegex(told.pop("buyout"), "lab|urgent|again")
                self.assertNotRegex("".join(told.values()), "acme|merger|takeover|buyout")


class RunningJob(unittest.TestCase):
    def risk(self, server, target, *flags):
        return json.loads(muster(server, "explain", "-n", "a", target, "-o", "json", *flags).stdout)["risk"]

    def test_explain_takes_the_published_eviction_while_the_pods_are_the_same(self):
        with serving(busy() + padding()) as server:
            whole = self.risk(server, "train", "--fresh")
            for item in job("b/fit", 0, size=2):
                server.remove(item)
            server.now += MINUTE
            for target in "train", "job/train", "pod/train-bbbbb":
                risk = self.risk(server, target)
                assert risk["publishedAt"] == map_of(server)["data"]["time"], risk
                assert risk["expectedEviction"]["at"] == whole["expectedEviction"]["at"], risk
                assert re.search(r"from the forecast of \d\ds ago \(--fresh makes a new one\)$", risk["text"]), risk
            assert "no eviction is expected by the forecast of " in self.risk(server, "base")["text"]
            assert "expectedEviction" not in self.risk(server, "train", "--fresh")
            replaced = job("a/train", 0, on=[2, 3])[1]
            replaced["metadata"]["uid"] = "replaced"
            server.put(replaced)
            assert not {"publishedAt", "expectedEviction"} & set(self.risk(server, "train"))

    def test_without_answers_the_forecast_is_brief_and_says_how_far_it_has_looked(self):
        """Short jobs of c take turns on a fifth node before train is evicted."""
        turns = [o for i in range(400) for o in job(f"c/turn{i}", HOUR, deadline=10)]
        objects = [o for o in busy() if o["kind"] not in ("Node", "ConfigMap") and "next" not in o["metadata"]["name"]]
        teams = queues(team("a", 16, minRuntime="3h"), team("b", 16), team("c", 8))
        large, small = (Cluster(nodes(5), teams, objects, turns, padding(count)) for count in (95, 94))

        def risk(cluster, *flags):
            return json.loads(cluster.explain("train", "-n", "a", "-o", "json", *flags))["risk"]

        brief = risk(large)
        assert "expectedEviction" not in brief and date() < brief["forecastStoppedAt"] < date(2 * HOUR), brief
        assert re.search(r"no eviction is expected in the next \w+ \(--fresh looks further\)$", brief["text"]), brief
        assert risk(large, "--fresh") == risk(small) and risk(small)["expectedEviction"]["byJob"] == "job/fit"
        assert large.run("jobs", "-n", "a") and "Evictions were forecast only " in large.stderr
        for flags in ["-n", "a", "--fresh"], ["-A"]:
            table = large.run("jobs", *flags)
            assert "eviction expected in 2h" in table and "forecast only" not in large.stderr, table

    def test_a_brief_forecast_that_reaches_its_end_is_whole(self):
        cluster = Cluster(busy(), padding())
        for name in "base", "train":
            assert cluster.explain(name, "-n", "a") == cluster.explain(name, "-n", "a", "--fresh")


if __name__ == "__main__":
    main()
