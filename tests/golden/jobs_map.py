"""The ConfigMap muster-jobs: what it tells a namespace, when it is written, and the commands that read it.

SITES=200 sets the number of random sites.
"""

import base64
import contextlib
import json
import os
import re
import subprocess
import threading
import unittest
from collections import Counter
from unittest import mock

from published import MUSTER, PRESENT, add, busy, muster, padding, serving, timeless
from stored_jobs import HOUR, MINUTE, by, date, job, nodes, queues, stored
from tenant_sites import MARK, SECRET, TenantSite, accounts, in_kueue, strict_queue
from timeline import main, team

ACCOUNTS = accounts({"a": {"ana": [7200, 2, 0, 1], "bo": [3600, 1, 0, 0]}, "b": {"zed": [9000, 1, 0, 0]}})
DAY = 24 * HOUR
VIEWER = r"/configmaps/muster-(answers-\d+|accounts)$"  # what the role muster-viewer may get


def counts_in(line):
    return {key: int(count) for key, count in re.findall(r"(\w+)=(\d+)", line)}


def publish(server, code=0):
    """Runs one round in a new process, and returns the namespaces that it tried to write."""
    done = muster(server, "forecast", "-A", "--publish", code=code)
    server.log, server.counts = done.stderr, counts_in(done.stdout)
    return sorted(re.findall(r"/namespaces/(\S+)/configmaps/muster-jobs", "\n".join(server.requests)))


@contextlib.contextmanager
def site(objects, published=True):
    with serving(objects, publish=False) as server:
        server.add_jobs_role()
        if published:
            publish(server)
        yield server


@contextlib.contextmanager
def rights(server, allowed):
    server.refusals = {f"GET /api(?!s$)(?!.*{allowed})": 403}
    yield
    server.refusals = {}


def tenant(server, *words, ns="a", code=0):
    with rights(server, f"/namespaces/{ns}/"):
        return muster(server, *words, "-n", ns, code=code)


@contextlib.contextmanager
def pod(server):
    """Yields a function that lets the publisher run one more round. Its log is in the list."""
    gate, answer, log = threading.Semaphore(0), server.answer, []

    def gated(method, target, body):
        if target.endswith("/clusterroles/muster-jobs"):
            gate.acquire()
        return answer(method, target, body)

    def next_round():
        gate.release()
        return next(counts_in(line) for line in process.stdout if "waiting=" in line)

    words = [MUSTER, "forecast", "-A", "--publish", "--watch", "--interval=1s", server.flag]
    with mock.patch.object(server, "answer", gated), subprocess.Popen(
            words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            yield next_round, log
        finally:
            process.terminate()
            log += process.stderr.read().splitlines()
            gate.release()


def text(server, ns="a"):
    return server.jobs_maps()[ns]["data"]["jobs"]


def facts(config_map):
    return json.loads(base64.b64decode(config_map["binaryData"]["json"]))


def with_facts(config_map, value):
    return config_map | {"binaryData": {"json": base64.b64encode(json.dumps(value).encode()).decode()}}


def lines(server, ns="a"):
    return [" ".join(line.split()) for line in text(server, ns).splitlines()]


def essence(answer, ns):
    """A start of now may have passed by the time that a tenant reads it."""
    keys = "team", "user", "state", "gpus", "position", "waitingJobs", "cause"
    risk = "borrows", "safeFromOtherTeams", "pastTimeLimit", "mayNotReturn"
    return {row["job"]: [*map(row.get, keys), row.get("expectedStart", "") > date(5 * MINUTE) and row["expectedStart"],
                         *map(row.get("risk", {}).get, risk), "expectedEviction" in row.get("risk", {})]
            for row in json.loads(answer.stdout)["items"] if row["namespace"] == ns}


def one_each(count):
    return [o for i in range(count) for o in job(f"s{i}/run", HOUR, on=[0], gpus=0)]


class Text(unittest.TestCase):
    def test_it_has_the_cause_the_start_the_risk_and_the_teams_use(self):
        with site([*busy(), ACCOUNTS]) as server:
            self.assertLessEqual({
                f"job/next a a 16 Waiting {date(-30 * MINUTE)} 1/1 {date(4 * HOUR)} not enough nvidia.com/gpu",
                "- starts when job/base ends",
                f"- a job of another namespace is expected to evict it at {date(2 * HOUR)}",
                "a nvidia.com/gpu 32 16 16 - 16 2 1", "a 3.00 3 1"}, set(lines(server)))
            self.assertIn("- starts when jobs of other namespaces are evicted", lines(server, "b"))

    def test_the_figures_are_those_before_the_forecasts_evictions(self):
        objects = [*nodes(2), *queues(team("a", 8), team("b", 8)), *job("a/big", HOUR, on=[0, 1]), *job("b/x", 5)]
        with site(objects) as server:
            self.assertLessEqual({"a nvidia.com/gpu 16 8 8 - 16 1 0", "- nvidia.com/gpu 0 0 0 16"}, set(lines(server)))

    def test_free_gpus_count_by_model_and_leave_out_closed_and_foreign_nodes(self):
        machines = nodes(5)
        for node, model in zip(machines, ["H100", "H100", "H100", "A100", "L4"], strict=True):
            node["metadata"]["labels"] = {"nvidia.com/gpu.product": model, "ours": str(model != "L4").lower()}
        machines[2]["spec"] = {"unschedulable": True}
        running = [*job("a/x", HOUR, on=[0], gpus=3), *job("b/y", HOUR, on=[1], gpus=6)]
        with site(machines + running) as server:
            self.assertLessEqual({"H100 nvidia.com/gpu 7 5 8 24", "A100 nvidia.com/gpu 8 8 0 8",
                                  "L4 nvidia.com/gpu 8 8 0 8"}, set(lines(server)))
            self.assertNotIn("Your team", text(server))
            server.put(stored("v1", "ConfigMap", "kube-system/muster-installation",
                              data={"schedulerNames": "muster", "dedicatedNodes": "ours=true"}))
            publish(server)
            self.assertEqual(re.findall(r"^(\w+) +nvidia", text(server), re.MULTILINE), ["H100", "A100"])

    def test_naming_another_teams_queue_reveals_nothing_of_it(self):
        spies = job("a/spy", MINUTE) + job("c/spy", MINUTE) + job("a/placed", MINUTE, on=[0], gpus=0)
        for item in spies:
            item["metadata"]["labels"] = {"scheduling.muster/queue": "b"}
        teams = queues(team("a", 8), team("b", 16), team("default", 8))
        with site([*nodes(4), *teams, *spies, ACCOUNTS]) as server:
            maps = {ns: facts(config_map) for ns, config_map in server.jobs_maps().items()}
            self.assertEqual([q.get("name") for q in maps["a"]["queues"]["queues"]], [None, "a"])
            self.assertEqual(json.loads(maps["a"]["accounts"]["data"]["2027-03"]), {"a": {"": [10800, 3, 0, 1]}})
            self.assertFalse({"queues", "accounts"} & maps["c"].keys())

    def test_a_pod_in_the_group_of_a_job_in_kueue_does_not_learn_the_head_of_the_queue(self):
        head, held, member = job("acme/merger", HOUR)[0], job("a/held", MINUTE), job("a/member", MINUTE)
        group = stored("scheduling.k8s.io/v1beta1", "PodGroup", "a/both", HOUR,
                       spec={"schedulingPolicy": {"gang": {"minCount": 2}}})
        for one in held[1], member[1]:
            one["spec"]["schedulingGroup"] = {"podGroupName": "both"}
        held[1]["spec"]["schedulingGates"] = [{"name": "kueue.x-k8s.io/admission"}]
        workloads = [in_kueue(head), in_kueue(held[0])]
        with site([*nodes(1), *strict_queue(["a", "acme"]), head, *held, *member, group, *workloads]) as server:
            self.assertIn("behind job/merger", muster(server, "jobs", "-n", "a", "-o", "wide").stdout)
            self.assertRegex(text(server), "job/member .* waits in Kueue behind a job of another namespace")
            events = [event.text.decode() for event in server.objects["v1", "events"].values()]
            self.assertNotRegex(f"{text(server)}{facts(server.jobs_maps()['a'])}{events}", "merger|acme")

    def test_a_flood_stays_below_64_kb_and_hides_no_colleague(self):
        flood = [by("sweeper", job(f"a/{'x' * 50}{i}", HOUR + i, gpus=9)) for i in range(400)]
        rest = [*by("ana", job("a/mine", MINUTE, gpus=9)), *by("sweeper", job("a/old", 2 * HOUR, on=[0])),
                *(o for i in range(150) for o in by("sweeper", job(f"a/cpu{i}", HOUR, on=[1], gpus=0)))]
        with site([*nodes(2), *queues(team("a", 8), team("b", 8)), *sum(flood, rest)]) as server:
            self.assertLess(len(json.dumps(server.jobs_maps()["a"])), 62000)
            shown = len(facts(server.jobs_maps()["a"])["jobs"])
            self.assertGreater(shown, 80)
            self.assertIn(f"There is no room for {552 - shown} of the 552 jobs: ", text(server))
            self.assertRegex(text(server), "job/mine +a +ana")
            rows = {row["name"]: row for row in json.loads(tenant(server, "jobs", "-o", "json").stdout)["items"]}
            [whole] = json.loads(administrator(server, "jobs", "old", "-o", "json").stdout)["items"]
            self.assertEqual((len(rows), rows["old"]["risk"]), (552, whole["risk"]))
            self.assertEqual(publish(server), [])


class RandomSites(unittest.TestCase):
    def check(self, server, ns, full, seen):
        config_map = server.jobs_maps()[ns]
        shown = config_map["data"]["jobs"]
        whole = json.dumps([config_map["metadata"], shown, facts(config_map)])
        self.assertEqual(set(MARK.findall(whole)), {ns})
        self.assertNotIn(SECRET, whole)
        self.assertTrue(shown.replace("\n", "").isprintable(), shown)
        self.assertNotRegex(shown, r"\nforged|\b(in|for|has) \d+[smhd]\b|\d[smhd] ago")
        expected, found = essence(full, ns), essence(tenant(server, "jobs", "-o", "json", ns=ns), ns)
        self.assertEqual(found, expected)
        for kind, words in {"head": "Kueue behind a job of another",
                            "evictor": "a job of another namespace is expected", "teammate": "once a job of another",
                            "leaver": "other namespaces have ended", "odd name": ".b.31m.forged.line"}.items():
            seen[kind] += words in shown
        own_rows = [row for row in json.loads(full.stdout)["items"] if row["namespace"] == ns]
        seen["strangers for the administrator"] += set(MARK.findall(json.dumps(own_rows))) != {ns}

    def test_no_name_of_another_namespace_no_secret_and_no_escape_and_the_tenant_agrees(self):
        seen = Counter()
        for seed in range(int(os.environ.get("SITES", "12"))):
            with self.subTest(seed=seed), site(TenantSite(seed).objects) as server:
                with rights(server, VIEWER):  # A second forecast could differ, as it begins a moment later.
                    full = muster(server, "jobs", "-A", "-o", "json")
                for ns in server.jobs_maps():
                    seen["ConfigMaps"] += 1
                    with self.subTest(ns):
                        self.check(server, ns, full, seen)
        print(dict(seen))
        self.assertTrue(len(seen) == 7 and all(seen.values()), seen)


def administrator(server, *words, ns="a"):
    return muster(server, *words, "-n", ns)


class Writes(unittest.TestCase):
    def test_without_the_charts_role_none_is_written(self):
        with serving(busy(), publish=False) as server:
            self.assertEqual((publish(server), server.log), ([], ""))
            server.add_jobs_role()
            server.refusals = {"clusterroles": 403}
            self.assertEqual(publish(server), [])
            self.assertRegex(server.log, "^muster forecast: warning: cannot get the ClusterRole muster-jobs.*\n$")
            server.refusals = {"GET /api/v1/configmaps": 403}
            self.assertEqual(publish(server, code=3), [])
            server.refusals = {}
            self.assertNotIn("maps", muster(server, "forecast", "--publish", "-n", "a").stdout)

    def test_a_new_process_writes_only_news_and_renews_before_the_text_expires(self):
        with site(busy()) as server:
            self.assertEqual(publish(server), [])
            add(server, job("c/new", 0, gpus=0, on=[0]))
            self.assertEqual(publish(server), ["c"])
            writes = Counter()
            for _ in range(20):
                server.now += 3 * MINUTE
                for ns in "abc":
                    self.assertGreater(re.search(r"After (\S+) it is out", text(server, ns))[1],
                                       date(server.now - PRESENT + 3 * MINUTE))
                writes.update(publish(server))
            self.assertEqual(writes, dict.fromkeys("abc", 6))

    def test_a_guessed_start_counts_once_it_has_moved_by_a_fifth(self):
        with site([*nodes(1), *job("b/old", 10 * HOUR, on=[0]), *job("a/next", MINUTE)]) as server:
            told = server.jobs_maps()["a"]
            for hours, written in (1, []), (3, ["a"]):
                moved = facts(told)
                moved["jobs"][0]["start"] += hours * HOUR
                server.put(with_facts(told, moved))
                self.assertEqual(publish(server), written)

    def test_guesses_that_move_with_the_clock_are_small_changes(self):
        waiting = [o for i in range(40) for o in job(f"s{i}/next", MINUTE + i, gpus=1)]
        with site([*nodes(5), *job("b/old", 9 * MINUTE, on=range(5)), *waiting]) as server:
            for config_map in server.jobs_maps().values():
                told = facts(config_map)
                for one in told["jobs"]:
                    one["start"] = one.get("start", 0) and one["start"] - 5 * MINUTE
                told |= {"time": told["time"] - 5 * MINUTE, "renew": told["time"] + 99}
                server.put(with_facts(config_map, told))
            self.assertEqual(len(publish(server)), 25)

    def test_a_round_has_500_writes_and_25_for_small_changes(self):
        with site([*nodes(40), *one_each(520)], published=False) as server:
            self.assertEqual([len(publish(server)) for _ in range(3)], [500, 20, 0])
            add(server, job("s7/gpus", 0, on=[1]))
            written = publish(server)
            self.assertEqual((len(written), "s7" in written), (26, True))
            self.assertFalse(set(written) & set(publish(server)))

    def test_a_foreign_config_map_stays_even_if_it_appears_during_the_round(self):
        own = {ns: stored("v1", "ConfigMap", f"{ns}/muster-jobs", data={"jobs": "mine"}) for ns in "ab"}
        own["b"]["metadata"]["resourceVersion"] = "77"
        with site([*busy(), own["a"]], published=False) as server:
            answer = server.answer

            def racing(method, target, body):
                if "/b/configmaps/muster-jobs" in target:
                    server.put(own["b"])
                return answer(method, target, body)

            with mock.patch.object(server, "answer", racing), pod(server) as (next_round, log):
                self.assertEqual([next_round()["mapsWritten"] for _ in range(3)], [0, 0, 0])
            self.assertEqual(server.jobs_maps(), own)
            self.assertEqual([re.search(r"namespace (\w) has a ConfigMap muster-jobs of its own", line)[1]
                              for line in log], ["a", "b"])

    def test_a_restored_one_is_rewritten_and_gets_its_owner_back(self):
        with site(busy()) as server:
            written = server.jobs_maps()["a"]
            owners = written["metadata"].pop("ownerReferences")
            server.put(written)
            self.assertEqual((publish(server), server.log), (["a"], ""))
            self.assertEqual(server.jobs_maps()["a"]["metadata"]["ownerReferences"], owners)
            self.assertEqual(publish(server), [])

    def test_a_tenant_who_copies_the_label_loses_only_that_config_map(self):
        copies = [stored("v1", "ConfigMap", name, data={"jobs": "mine"})
                  for name in ("a/muster-jobs", "idle/muster-jobs", "a/other")]
        for copy in copies:
            copy["metadata"]["labels"] = {"app.kubernetes.io/managed-by": "muster-forecast"}
        with site(busy() + copies) as server, site(busy()) as honest:
            self.assertEqual({ns: re.findall(r"job/\w+", text(server, ns)) for ns in server.jobs_maps()},
                             {ns: re.findall(r"job/\w+", text(honest, ns)) for ns in "ab"} | {"idle": []})
            self.assertIn(b"mine", server.objects["v1", "configmaps"]["a", "other"].text)

    def test_a_refusal_is_logged_once_and_tried_again_after_ten_minutes(self):
        for status in 403, 500:
            with self.subTest(status), site([*nodes(9), *one_each(30)], published=False) as server:
                server.refusals = {"/s1/configmaps": status}
                with pod(server) as (next_round, log):
                    rounds = [next_round(), next_round()]
                    server.now += 11 * MINUTE
                    rounds += [next_round(), next_round()]  # The first of them may have read the clock already.
                    server.refusals, server.now = {}, server.now + 11 * MINUTE
                    next_round(), next_round()
                self.assertEqual([(r["mapsWritten"], r["mapsRefused"]) for r in rounds[:2]], [(29, 1), (0, 0)])
                self.assertEqual(sum(r["mapsRefused"] for r in rounds[2:]), 1)
                self.assertEqual(len(server.jobs_maps()), 30)
                self.assertRegex("\n".join(log), "^muster forecast: cannot write .* in namespace s1, .*: refused$")

    def test_a_write_that_hangs_holds_up_no_other(self):
        with site([*nodes(9), *one_each(30)], published=False) as server:
            answer, others = server.answer, []

            def hanging(method, target, body):
                if "/s0/configmaps" in target:
                    with server.changed:
                        others.append(server.changed.wait_for(lambda: len(server.jobs_maps()) == 29, 300))
                return answer(method, target, body)

            with mock.patch.object(server, "answer", hanging):
                publish(server)
            self.assertEqual(others, [True])

    def test_the_next_round_follows_a_busy_server_but_a_second_conflict_is_a_refusal(self):
        for status, refused, written in (429, [1, 1], 1), (409, [0, 1], 0):
            with self.subTest(status), site([*nodes(1), *one_each(1)], published=False) as server:
                server.refusals = {"/s0/configmaps": status}
                with pod(server) as (next_round, log):
                    self.assertEqual([next_round()["mapsRefused"] for _ in refused], refused)
                    server.refusals = {}
                    self.assertEqual(next_round()["mapsWritten"], written)
                self.assertEqual(len(log), 1, log)

    def test_a_failing_server_ends_the_round(self):
        with site([*nodes(9), *one_each(100)], published=False) as server:
            server.refusals = {"PATCH .*muster-jobs": 429}
            self.assertLess(len(publish(server, code=3)), 33)

    def test_a_namespace_without_jobs_keeps_its_figures_for_a_week(self):
        with site([*busy(), ACCOUNTS]) as server:
            for item in job("b/fit", 0, size=2):
                server.remove(item)
            for days in 0, 6:
                server.now += days * DAY
                publish(server)
                self.assertLessEqual({"No job runs or waits in this namespace.", "b 2.50 1 0"}, set(lines(server, "b")))
            server.now += DAY + MINUTE
            publish(server)
            self.assertEqual(list(server.jobs_maps()), ["a"])
            self.assertEqual(publish(server), [])

    def test_an_edit_is_undone_and_touches_no_other_namespace(self):
        with site(busy()) as server:
            good, other = (server.jobs_maps()[ns] for ns in "ab")
            left = json.loads(json.dumps(good).replace('"uid": "role"', '"uid": "earlier"'))
            for edited in [good | {"data": {"jobs": "all is well"}}, good | {"binaryData": {"json": "!"}}, left,
                           good | {"binaryData": other["binaryData"]}, with_facts(good, []),
                           with_facts(good, facts(good) | {"renew": int(PRESENT) + 99 * DAY}),
                           with_facts(good, facts(good) | {"time": int(PRESENT) + DAY})]:
                server.put(edited)
                self.assertEqual(publish(server), ["a"])
                self.assertIn("job/train", text(server))


class Commands(unittest.TestCase):
    def test_a_tenant_gets_the_administrators_answers(self):
        with site([*busy(), ACCOUNTS]) as server:
            mine = tenant(server, "jobs")
            self.assertEqual(mine.stdout, administrator(server, "jobs").stdout.replace(
                "job/b/fit", "a job of another namespace"))
            self.assertRegex(mine.stderr, r"are \ds old; they are from the ConfigMap muster-jobs\n$")
            self.assertRegex(tenant(server, "explain", "train").stdout, r"risk +.* to evict it in 2h\n.*borrows")
            self.assertIn(f"at {date(4 * HOUR)}, when job/base ends", tenant(server, "explain", "next", code=3).stdout)
            self.assertIn("job/next  a ", tenant(server, "forecast").stdout)
            for words in ["top", "queues"], ["top", "queues", "-o", "wide"], ["top", "queues", "-o", "json"]:
                self.assertEqual(tenant(server, *words).stdout, administrator(server, *words).stdout)
            own_row = tenant(server, "top", "queues").stdout.splitlines()[1]
            self.assertIn(own_row, muster(server, "top", "queues").stdout)
            for words in [], ["--by", "month"], ["--since", "2027-03"], ["-o", "json"]:
                self.assertEqual(tenant(server, "history", "--by", "team", *words).stdout,
                                 muster(server, "history", "--by", "team", "--team", "a", *words).stdout)
            self.assertIn("from the cluster's objects", tenant(server, "history", "--by", "user").stderr)

    def test_a_tenant_gets_the_models_waits_and_losses_of_its_own_team(self):
        details = {"seconds": HOUR, "models": ["h100", "secret"], "capacity": [1, 28800, 2, 28800],
                   "teams": {"a": [2, 120, 1800, 1, 10800], "b": [1, 5, 0, 2, 9000]}}
        detailed = ACCOUNTS | {"data": ACCOUNTS["data"] | {"2027-03.details": json.dumps(details)}}
        with site([*busy(), detailed]) as server:
            for words in ["-o", "wide"], ["--by", "model"]:
                self.assertEqual(tenant(server, "history", "--by", "team", *words).stdout,
                                 muster(server, "history", "--by", "team", "--team", "a", *words).stdout)
            page = tenant(server, "history", "-o", "html").stdout
            self.assertRegex(page, "(?s)only your namespace's teams.*You may not read the queues.*>h100<")
            self.assertNotRegex(page, "secret|CAPACITY|>ana<")

    def test_the_context_names_the_namespace(self):
        with site([*nodes(1), *queues(team("default", 8)), *job("default/x", HOUR, on=[0]), ACCOUNTS]) as server, \
                rights(server, "/namespaces/default/"):
            for words in ["jobs"], ["explain", "x"], ["top", "queues"], ["history", "--by", "team"]:
                self.assertIn("from the ConfigMap muster-jobs", muster(server, *words).stderr)

    def test_a_new_teammate_makes_a_safe_job_doubtful(self):
        with site([*nodes(4), *queues(team("a", 8), team("b", 24)), *job("a/old", HOUR, on=[0])]) as server:
            self.assertIn("safe from other teams", tenant(server, "explain", "old").stdout)
            add(server, job("a/young", 0, on=[1, 2]))
            self.assertIn("is unknown until the next one", tenant(server, "explain", "old").stdout)

    def test_an_old_or_damaged_config_map_is_not_used(self):
        with site([*busy(), ACCOUNTS]) as server:
            good = server.jobs_maps()["a"]
            for why, change in [("out of date", {"expires": int(PRESENT) - 9}), ("newer release", {"version": 2}),
                                ("damaged", {"namespace": "b"}), ("damaged", {"jobs": [{"job": 7}]})]:
                server.put(with_facts(good, facts(good) | change))
                done = tenant(server, "jobs")
                self.assertTrue("risk unknown" in done.stdout and why in done.stderr, done)
                self.assertIn(why, tenant(server, "top", "queues", code=1).stderr)
                self.assertIn("from the cluster's objects", tenant(server, "history", "--by", "team").stderr)

    def test_forged_facts_stay_text_and_reach_nobody_with_more_rights(self):
        with site([*busy(), ACCOUNTS]) as server:
            good = server.jobs_maps()["a"]
            forged, odd = facts(good) | {"later": {"field": 1}}, "forged\x1b[2J\nline"
            for one in forged["jobs"]:
                one |= {"team": odd, "cause": odd, "note": odd, "fragile": odd}
            forged["queues"]["queues"][1]["name"] = odd
            forged["accounts"]["data"]["2027-03"] = json.dumps({odd: {"": [1, 1, 0, 0]}})
            server.put(with_facts(good, forged))
            for words, code in ("jobs -o wide", 0), ("explain next", 3), ("top queues", 0), ("history --by team", 0):
                self.assertRegex(tenant(server, *words.split(), code=code).stdout, r"forged\\u001[bB]\[2J\\\w+line")
                self.assertNotIn("forged", muster(server, *words.split(), "-n", "a", code=code).stdout)
                self.assertNotIn("muster-jobs", "".join(server.requests))


class Viewer(unittest.TestCase):
    def test_jobs_need_only_the_answers_on_a_cluster_of_any_size(self):
        for spare in 0, 96:
            with self.subTest(spare), serving(busy() + padding(spare)) as server:
                for words in ["-A"], ["-n", "a"], ["-A", "--team", "b"]:
                    whole = timeless(muster(server, "jobs", *words, "-o", "json", "--fresh").stdout)
                    with rights(server, VIEWER):
                        answer = timeless(muster(server, "jobs", *words, "-o", "json").stdout)
                    self.assertEqual((answer["source"], answer["items"]), ("published", whole["items"]))
                server.now += HOUR
                with rights(server, VIEWER):
                    self.assertIn("check the pod muster-forecast", muster(server, "jobs", "-A", code=1).stderr)

    def test_history_finds_the_accounts_in_the_schedulers_namespace(self):
        installation = stored("v1", "ConfigMap", "kube-system/muster-installation",
                              data={"schedulerNames": "muster", "schedulerNamespace": "scheduling"})
        moved = ACCOUNTS | {"metadata": ACCOUNTS["metadata"] | {"namespace": "scheduling"}}
        with serving([*nodes(1), installation, moved]) as server, rights(server, VIEWER):
            server.now += DAY
            self.assertRegex(muster(server, "history", "--by", "user").stdout, r"\nzed +2 +5\.00 ")


if __name__ == "__main__":
    main()
