"""Whose GPU hours they are and how many are left: after renames, under departments, with weights and after damage."""

import csv
import json
import subprocess
import time
import unittest
from datetime import UTC, datetime
from pathlib import Path

import kept_accounts
import published
import stored_jobs
import timeline
from allocation_views import monthly, rows, spending
from allocations import DAY, START, closing, edit
from builders import GPU, MUSTER, document, muster
from jobs_map import lines, rights, site, tenant
from published import PRESENT
from report_sites import Report, head
from stand_in import stand_in
from stored_jobs import MINUTE, Cluster, date
from timeline import HOUR, Case, Run, node, nodes, pod, team

STORED = Path(__file__).resolve().parent / "stored"
PRODUCT = "nvidia.com/gpu.product"
WEIGHTS = {"H100": 2.5, "T4": 0.5}
SAYS_WEIGHTS = "an hour counts as 2.5 on H100, 0.5 on T4, and otherwise as 1"
SOURCE = {"source": "ConfigMap"}


def department(name="dept", hours=50, **rest):
    return {"name": name, "allocation": hours, "whenSpent": "Close"} | rest


def queues_at(run, seconds):
    """Returns the queues of `top queues -o json` for a dump of that time."""
    with stand_in(START.timestamp() + seconds, run.snapshot(seconds)) as server:
        return {q["name"]: q for q in json.loads(muster("top", "queues", server.flag, "-o", "json"))["queues"]}


def values(teams, **args):
    Path("values.yaml").write_text(json.dumps({"queues": {"list": teams} | args}))
    return "--config", "values.yaml"


def accounts(months, **keys):
    """Takes the GPU hours by month and team."""
    data = {month: json.dumps({name: {"ann": [hours * HOUR, 1, 0, 0]} for name, hours in teams.items()})
            for month, teams in months.items()}
    return stored_jobs.stored("v1", "ConfigMap", "kube-system/muster-accounts",
                              data=head("2027-01-01T00:00:00Z", date(-MINUTE)) | data | keys)


class Edits(Case):
    def test_a_department_keeps_the_hours_of_a_team_that_is_removed_or_renamed(self):
        stays, before = team("q", parent="dept"), team("p", parent="dept")
        for after in [], [before | {"name": "renamed"}]:
            run = Run(nodes(1), document([department(), before, stays]), pod("p/old", run=10 * HOUR),
                      edit([department(), *after, stays], 11 * HOUR), pod("q/new", at=12 * HOUR), queues=SOURCE,
                      until=13 * HOUR)
            self.expect(run, old=[0], new=[])
            self.assertEqual(queues_at(run, 13 * HOUR)["dept"]["allocation"]["used"], 80)

    def test_they_pass_on_if_that_department_goes_too(self):
        rest = [department("top"), team("q", parent="top")]
        run = Run(nodes(1), document([*rest, {"name": "lab", "parent": "top"}, team("p", parent="lab")]),
                  pod("p/old", run=10 * HOUR), edit(rest, 11 * HOUR), pod("q/new", at=12 * HOUR), queues=SOURCE,
                  until=13 * HOUR)
        self.expect(run, new=[])

    def test_a_team_that_has_moved_leaves_its_hours_to_its_last_department(self):
        both = [department(), department("other", 500)]
        run = Run(nodes(1), document([*both, team("p", parent="dept")]), pod("p/old", run=10 * HOUR),
                  edit([*both, team("p", parent="other")], 11 * HOUR), edit(both, 12 * HOUR),
                  queues=SOURCE, until=13 * HOUR)
        found = queues_at(run, 13 * HOUR)
        self.assertEqual([found[name]["allocation"]["used"] for name in ("dept", "other")], [0, 80])

    def test_a_running_job_charges_the_new_name_from_the_rename_on(self):
        renamed = [department(hours=999), closing("a", 30, parent="dept") | {"name": "new"}]
        run = Run(nodes(2), document([department(hours=999), team("a", parent="dept")]), pod("a/x", run=10 * HOUR),
                  edit(renamed, 5 * HOUR + 1), pod("a/late", at=11 * HOUR), queues=SOURCE)
        self.expect(run, late=[])
        found = queues_at(run, 12 * HOUR)
        self.assertEqual([found[name]["allocation"]["used"] for name in ("new", "dept")], [40, 80])

    def test_a_pod_with_a_node_name_counts_for_its_queue_unless_it_names_another_scheduler(self):
        teams = [closing("a", 5) | {"name": "vision"}]
        pinned = pod("a/pinned", at=HOUR, run=2 * HOUR, nodeName="n0")
        run = Run(nodes(2), pinned, pod("a/late", at=4 * HOUR), teams=teams)
        self.expect(run, late=[])
        self.assertEqual(queues_at(run, 5 * HOUR)["vision"]["allocation"]["used"], 16)
        log = subprocess.run([MUSTER, "simulate", "-f", "in.yaml", "--config", "config.yaml", "--until", "5h", "-v",
                              "2", "--log-format", "json"], capture_output=True, text=True, check=False).stderr
        started = [json.loads(line) for line in log.splitlines() if '"Job started"' in line]
        self.assertEqual([(line["team"], line["reason"]) for line in started], [("vision", "HadNode")])
        pinned["spec"]["schedulerName"] = "another"
        self.expect(Run(nodes(2), pinned, pod("a/late", at=4 * HOUR), teams=teams), late=[4 * HOUR])

    def test_a_further_pod_in_another_queue_pays_only_for_itself(self):
        gang = timeline.members("a/g", 2, run=10 * HOUR)
        extra = timeline.members("a/g", 2, [2], gpus=1, at=120, run=10 * HOUR - 120, nodeName="n2")
        extra[0]["metadata"]["labels"]["scheduling.muster/queue"] = "spare"
        teams = [closing("a", 50), {"name": "spare", "namespaces": ["*"], "allocation": 999}]
        run = Run(nodes(3), gang, extra, pod("a/late", at=11 * HOUR), teams=teams)
        self.expect(run, late=[])
        found = queues_at(run, 12 * HOUR)
        self.assertEqual([round(found[name]["allocation"]["used"]) for name in ("a", "spare")], [160, 10])


class Burst(Case):
    def test_a_large_job_after_quiet_weeks_sets_the_date(self):
        # 32 GPUs use 5,000 hours in 156 hours and 15 minutes.
        jobs = [pod(f"lab/p{i}", at=1300 * HOUR, run=400 * HOUR) for i in range(4)]
        run = Run(nodes(4), jobs, teams=[team("lab", allocation=5000)], until=1420 * HOUR)
        end = datetime.fromisoformat(queues_at(run, 1420 * HOUR)["lab"]["allocation"]["runsOut"])
        self.assertEqual((end - START).total_seconds(), 1456.25 * HOUR)

    def test_a_pause_leaves_the_recent_rate_and_a_department_adds_up_what_its_teams_hold(self):
        counted = json.loads(spending({"a": 0, "b": 0}, {"a": 48})) | {"held": [["b", "H100", 400]]}
        teams = [department(hours=480), team("a", parent="dept", allocation=96), team("b", parent="dept")]
        for milli, days in (400, 10), (8000, 1):
            counted["held"][0][2] = milli
            shown = Cluster(stored_jobs.nodes(1), monthly(teams, json.dumps(counted), poolWeights=WEIGHTS))
            found = json.loads(shown.run("top", "queues", "-o", "json"))["queues"]
            self.assertEqual([q["allocation"]["runsOut"] for q in found if "allocation" in q],
                             [date(days * DAY), date(2 * DAY)])


class Departments(unittest.TestCase):
    TEAMS = (department(hours=5000), team("a", parent="dept", allocation=20000), team("b", parent="dept"), team("c"))
    SPENT = ("dept 5000.00 6702.00 0.00 spent 2027-04-01 starts no new GPU jobs -",
             "a 20000.00 3206.00 0.00 spent 2027-04-01 starts no new GPU jobs dept",
             "b - 3496.00 0.00 spent 2027-04-01 starts no new GPU jobs dept")

    def objects(self, used, daily=None, teams=TEAMS, **args):
        return [*stored_jobs.nodes(1), *monthly(teams, spending(used, daily), **args)]

    def test_the_teams_of_a_spent_department_have_nothing_left(self):
        cluster = Cluster(self.objects({"a": 3206, "b": 3496}, {"a": 1000}))
        shown = cluster.run("top", "queues")
        self.assertEqual(tuple(rows(shown)[-4:-1]), self.SPENT)
        self.assertRegex(shown, r"\ndept +5000.*\n  a +20000")
        own = json.loads(cluster.run("top", "queues", "-o", "json"))["queues"][-2]
        self.assertEqual((own["allocation"]["left"], own["allocation"]["spent"]), (16794, False))
        self.assertEqual(own["hours"], {"limitedBy": "dept", "used": 3206, "left": 0, "countedUntil": date(),
                                        "renews": "2027-04-01T00:00:00Z", "spent": True, "whenSpent": "Close"})

    def test_the_allocation_that_ends_first_binds(self):
        teams = [department(hours=1000), team("a", parent="dept", allocation=300), team("b", parent="dept")]
        for used, daily, row in (
                ({"a": 100, "b": 0}, {"a": 100}, "200.00 2027-03-11 2027-04-01 gets spare GPUs last -"),
                ({"a": 100, "b": 0}, {"a": 20, "b": 280}, "200.00 2027-03-12 2027-04-01 starts no new GPU jobs dept"),
                ({"a": 100, "b": 850}, {}, "50.00 - 2027-04-01 starts no new GPU jobs dept"),
                ({"a": 300, "b": 0}, {}, "0.00 spent 2027-04-01 gets spare GPUs last -"),
                ({"a": 300, "b": 700}, {}, "0.00 spent 2027-04-01 starts no new GPU jobs dept")):
            shown = rows(Cluster(self.objects(used, daily, teams)).run("top", "queues"))
            self.assertIn(f"a 300.00 {used['a']}.00 {row}", shown)

    def test_a_tenant_reads_the_same_with_the_weights(self):
        objects = self.objects({"a": 3206, "b": 3496}, poolWeights=WEIGHTS)
        with site([*objects, accounts({"2027-03": {"b": 7}}), *stored_jobs.job("b/x", MINUTE)]) as server:
            told = {self.SPENT[0], self.SPENT[2], f"These hours are weighted: {SAYS_WEIGHTS}."}
            self.assertLessEqual(told, set(lines(server, "b")))
            self.assertLessEqual(told, set(rows(tenant(server, "top", "queues", ns="b").stdout)))
            self.assertRegex("\n".join(lines(server, "b")), "use this month, without weights")
            self.assertNotIn("3206", "".join(lines(server, "b")))

    def test_explain_says_that_the_hours_are_weighted(self):
        cluster = Cluster(self.objects({"a": 6000}, poolWeights=WEIGHTS), stored_jobs.job("a/x", MINUTE))
        self.assertIn("allocation of 5000 weighted GPU hours", " ".join(rows(cluster.explain("x", "-n", "a"))))
        self.assertEqual(json.loads(cluster.run("top", "queues", "-o", "json"))["poolWeights"], WEIGHTS)

    def test_the_report_of_a_department_has_its_teams_and_also_the_removed_ones(self):
        used = {"a": 3206, "b": 3000, "gone": 496, "c": 9}
        stored = accounts({"2027-03": used}, **{"parents.json": '{"gone":"dept"}'})
        with stand_in(PRESENT, [*self.objects({}), stored]) as server:
            page = Report(published.muster(server, "history", "--team", "dept", "-o", "html").stdout)
        self.assertEqual(page.rows("TEAM GPU-HOURS"), ["a 3206.00", "b 3000.00", "gone 496.00"])
        self.assertEqual(page.rows("QUEUE USED LEFT RUNS-OUT LIMITED-BY"),
                         ["dept 6702.00 0.00 spent -", "a 3206.00 0.00 spent dept", "b 3000.00 0.00 spent dept"])

    def test_the_report_goes_by_what_the_teams_hold(self):
        counted = json.loads(spending({"a": 200})) | {"held": [["a", "", 100000]]}
        objects = [*monthly(self.TEAMS, json.dumps(counted)), accounts({"2027-03": {"a": 200}})]
        with stand_in(PRESENT, objects) as server:
            page = Report(published.muster(server, "history", "-o", "html").stdout)
        self.assertEqual(page.rows("QUEUE RUNS-OUT")[0], "dept 2027-03-11")


class Preview(unittest.TestCase):
    MONTHS = (("2027-01", {"a": 4000}), ("2027-03", {"a": 1000, "b": 30}))

    def site(self, teams, counted=None, usage=True, **args):
        maps = stored_jobs.queues(*teams, **{"last-valid.yaml": json.dumps(teams)})
        maps[1]["data"] |= {"spending.json": counted} if counted else {}
        running = stored_jobs.job("b/now", HOUR, on=[0], deadline=2 * HOUR)
        return stand_in(PRESENT, [*stored_jobs.nodes(1), *maps[:1 + usage], accounts(dict(self.MONTHS), **args),
                                  *running, *stored_jobs.job("a/x", MINUTE)])

    def used(self, server, *flags):
        found = json.loads(published.muster(server, "top", "queues", "-o", "json", *flags).stdout)["queues"]
        return {q["name"]: q["allocation"].get("used") for q in found if "allocation" in q}

    def test_a_first_allocation_counts_the_hours_in_the_accounts(self):
        for usage in True, False:
            with self.subTest(usage), self.site([team("a"), team("b")], usage=usage) as server:
                flags = values([closing("a", 50), team("b")])
                done = published.muster(server, "jobs", "-A", "-o", "json", *flags)
                starts = {row["job"]: row.get("expectedStart") for row in json.loads(done.stdout)["items"]}
                self.assertEqual((starts["job/x"], done.stderr), ("2028-01-01T00:00:00Z", ""))
                self.assertEqual(self.used(server, *flags), {"a": 5000})
                self.assertEqual(self.used(server, "--queues", flags[1]), {"a": 5000})

    def test_so_do_another_period_and_one_whose_last_count_is_old(self):
        teams = [closing("a", 50), team("b")]
        for counted, terms, hours in ((spending({"a": 1000}), {}, 5000),
                                      (spending({"a": 3}, age=7 * DAY), {"allocationPeriod": "Month"}, 1000)):
            with self.site(teams, counted) as server:
                self.assertEqual(self.used(server, *values(teams, **terms)), {"a": hours})

    def test_without_new_settings_the_accounts_are_not_read(self):
        with self.site([closing("a", 50), team("b")]) as server:
            self.assertEqual(self.used(server), {"a": None})
            self.assertNotIn("muster-accounts", "".join(server.requests))

    def test_doctor_warns_of_a_queue_whose_hours_would_be_left_behind(self):
        def said(*new):
            flags = values(list(new)) if new else ()
            done = subprocess.run([MUSTER, "doctor", "-A", server.flag, "-o", "json", *flags], capture_output=True,
                                  text=True, check=False)
            return [(f["object"], f["message"].partition(", so ")[2]) for f in json.loads(done.stdout)["findings"]
                    if "new list" in f["message"]]

        a, b, idle = team("a", parent="dept"), team("b"), team("idle")
        with self.site([department(hours=9999), a, b, idle]) as server:
            self.assertEqual(said(department(hours=9999), a | {"name": "new"}, b), [
                ("queue a", "its 5000.00 GPU hours of this period count only for dept and the queues above it")])
            self.assertEqual(said(department("school"), a | {"parent": "school"}, idle), [
                ("queue b", "its 30.00 GPU hours of this period count against no allocation")])
            self.assertEqual(said(), [])


class Damage(unittest.TestCase):
    def test_a_viewer_is_told(self):
        with stand_in(PRESENT, [accounts({}, **{"2027-03": "{"})]) as server, rights(server, "/muster-accounts"):
            said = published.muster(server, "history", "--by", "team", code=1).stderr
        self.assertIn("muster-accounts is damaged in the key 2027-03", " ".join(said.split()))

    def test_doctor_says_that_the_count_is_old(self):
        for age, warns in (20 * MINUTE, False), (DAY, True):
            cluster = Cluster(stored_jobs.nodes(1), monthly([closing("a", 50)], spending({"a": 60}, age=age)))
            self.assertEqual(f"last counted at {date(-age)}" in " ".join(rows(cluster.run("doctor", "-A"))), warns)


MODELS = ("H100", "A100", "T4")


def lead(jobs, now=None):
    """A leader runs jobs of one GPU, which are given as (namespace, user, model, start, seconds). Returns its log."""
    machines = [node(model.lower(), gpus=999, labels={PRODUCT: model}) for model in MODELS]
    for o in machines:
        o["status"]["allocatable"] |= {"cpu": 999, "pods": 999, GPU: 999}
        if now:
            o["status"]["conditions"] = [{"type": "Ready", "status": "True",
                                          "lastHeartbeatTime": time.strftime("%FT%TZ", time.gmtime(now))}]
    pods = [pod(f"{ns}/p{i}", gpus=1, at=at, run=seconds, on=model.lower())
            for i, (ns, _, model, at, seconds) in enumerate(jobs)]
    for o, (_, user, *_) in zip(pods, jobs, strict=True):
        o["metadata"]["labels"] = {"scheduling.muster/user": user}
        o["spec"]["schedulerName"] = "muster"
    Path("in.json").write_text("\n".join(map(json.dumps, machines + pods)))
    # With an allocation, the simulator's own count would take the entries away from the accounts.
    teams = [{"name": "dept"}, team("a", parent="dept"), team("b", parent="dept")]
    flags = "simulate", "-f", "in.json", *values(teams, poolWeights=WEIGHTS), "-v", "2"
    return subprocess.run([*kept_accounts.leader(), *flags], capture_output=True, text=True, check=True).stderr


def table(*flags):
    with stand_in(items=[kept_accounts.config_map(kept_accounts.stored())]) as server:
        done = published.muster(server, "history", *flags, "-o", "csv")
    return list(csv.DictReader(done.stdout.splitlines())), done.stderr


def hours(found, *keys):
    return {tuple(row[key] for key in keys): (float(row["gpuHours"]), float(row["weightedGPUHours"] or "nan"))
            for row in found}


class UsersAndModels(unittest.TestCase):
    def setUp(self):
        kept_accounts.FILE.unlink(missing_ok=True)

    def test_200_users_with_long_names_and_three_models(self):
        users = [f"firstname.lastname-{i}_at_institute.example.org".ljust(63, "x") for i in range(200)]
        jobs = [("ab"[i % 9 == 0], user, model, 0, (1 + (i + k) % 4) * HOUR // 4)
                for i, user in enumerate(users) for k, model in enumerate(MODELS)]
        lead(jobs)
        found, notes = table("--by", "user,model")
        self.assertEqual(hours(found, "user", "model"),
                         {(user, model): (s / HOUR, WEIGHTS.get(model, 1) * s / HOUR) for _, user, model, _, s in jobs})
        self.assertEqual(list(found[0])[-2:], ["lostGPUHours", "weightedGPUHours"])
        self.assertIn(SAYS_WEIGHTS, " ".join(notes.split()))
        self.assertNotIn("unknown", notes)
        own = [job for job in jobs if job[1] == users[1]]
        self.assertEqual(hours(table("--by", "model", "-u", users[1])[0], "model").keys(), {(m,) for m in MODELS})
        self.assertEqual(hours(table("--by", "user")[0], "user")[users[1],][1],
                         sum(WEIGHTS.get(model, 1) * s / HOUR for _, _, model, _, s in own))
        self.assertEqual(hours(table("--by", "month")[0])[()][1], sum(float(row["weightedGPUHours"]) for row in found))

    def test_the_source_that_a_note_recommends_for_other_periods_answers(self):
        Path("log").write_text(lead([("a", "ann", "H100", DAY, HOUR), ("a", "ann", "T4", DAY, 2 * HOUR)]))
        flags = "--by", "user,model", "--since", "2026-05-25", "--until", "2026-06-08"
        self.assertIn("give muster's log to -f", " ".join(table(*flags)[1].split()))
        found = json.loads(muster("history", "-f", "log", "-o", "json", *flags))["totals"]
        self.assertEqual([(row["user"], row["model"], row["gpuHours"]) for row in found],
                         [("ann", "T4", 2), ("ann", "H100", 1)])

    def test_the_row_of_the_smallest_users_has_the_rest_of_each_model(self):
        lead([("a", "ann", "H100", 0, HOUR), ("a", "bob", "H100", 0, HOUR), ("a", "bob", "T4", 0, 2 * HOUR)])
        data = kept_accounts.stored()
        kept_accounts.FILE.write_text(json.dumps({"data": data | {"2026-06": data["2026-06"].replace("bob", "")}}))
        self.assertEqual(hours(table("--by", "user,model")[0], "user", "model"),
                         {("ann", "H100"): (1, 2.5), ("(others)", "H100"): (1, 2.5), ("(others)", "T4"): (2, 1)})


class Release13(unittest.TestCase):
    """Release 0.13.0 has written both files for JOBS. Never regenerate them."""

    JOBS = (("a", "ann", "H100", 29 * DAY, 48 * HOUR), ("a", "bob", "T4", 30 * DAY, 10 * HOUR),
            ("b", "cem", "A100", 29 * DAY, 30 * HOUR), ("b", "dee", "A100", 30 * DAY, HOUR))

    def setUp(self):
        kept_accounts.FILE.write_text((STORED / "0.13.0-accounts.json").read_text())

    def test_the_accounts_open_whole(self):
        self.assertEqual([" ".join(row[key] for key in ("month", "team", "model", "gpuHours", "weightedGPUHours"))
                          for row in table("--by", "month,team,model")[0]],
                         ["2026-06 a H100 24 ", "2026-06 b A100 24 ", "2026-07 a H100 24 ", "2026-07 a T4 10 ",
                          "2026-07 b A100 7 "])

    def test_a_new_leader_adds_to_them_and_a_team_of_one_model_gives_that_to_its_users(self):
        before = kept_accounts.stored()
        lead([("a", "ann", "T4", 0, 2 * HOUR)], now=datetime(2026, 7, 2, 0, 1, tzinfo=UTC).timestamp())
        self.assertLessEqual({(key, text) for key, text in before.items() if key.startswith("2026-06")},
                             kept_accounts.stored().items())
        found, notes = table("--by", "user,model")
        self.assertEqual(hours(found, "user", "model"), {
            ("ann", "H100"): (24, 60), ("ann", "(unknown)"): (24, 24), ("ann", "T4"): (2, 1),
            ("bob", "(unknown)"): (10, 10), ("cem", "A100"): (30, 30), ("dee", "A100"): (1, 1)})
        self.assertIn("of an unknown one for their user", " ".join(notes.split()))
        self.assertEqual(hours(table("--by", "team")[0], "team"), {("a",): (60, 126), ("b",): (31, 31)})

    def test_the_spending_opens_whole(self):
        usage = json.loads((STORED / "0.13.0-queue-usage.json").read_text())
        queues = document([department(hours=150), team("a", parent="dept"), team("b", parent="dept")])
        with stand_in(datetime(2026, 7, 2, 0, 1, tzinfo=UTC).timestamp(), [node("n"), usage, queues]) as server:
            found = json.loads(published.muster(server, "top", "queues", "-o", "json").stdout)["queues"]
        self.assertEqual({q["name"]: (q["hours"]["used"], q["hours"]["spent"]) for q in found if "hours" in q},
                         {"dept": (156, True), "a": (125, True), "b": (31, True)})


if __name__ == "__main__":
    timeline.main()
