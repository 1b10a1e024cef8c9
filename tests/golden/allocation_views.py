"""What the commands, the ConfigMap muster-jobs and the Events say about allocations of GPU hours."""

import copy
import json
import unittest
from datetime import UTC, datetime

from builders import muster
from guide_pages import inputs
from jobs_map import facts, lines, publish, site, tenant, text, with_facts
from published import PRESENT, busy
from stored_jobs import HOUR, MINUTE, Cluster, date, job, nodes, queues, stored
from timeline import Run, main, pod, team
from timeline import nodes as timeline_nodes

DAY = 24 * HOUR
SPENT = 'queue "a" has spent its allocation of 100 GPU hours, which renews on 2027-04-01'


def spending(used, daily=None, age=0):
    """Both maps have GPU hours by team. The period began on the first of March."""
    teams = {name: {"": [round(hours * HOUR), (daily or {}).get(name, 0) * HOUR]} for name, hours in used.items()}
    until = int(PRESENT) - age
    begin = int(datetime(2027, 3, 1, tzinfo=UTC).timestamp())
    return json.dumps({"from": begin, "recentFrom": until - DAY, "until": until, "teams": teams})


def monthly(teams, counted, **args):
    args = {"source": "ConfigMap", "reclaim": "Guarantee", "allocationPeriod": "Month"} | args
    return queues(*teams, args=json.dumps(args), **({} if counted is None else {"spending.json": counted}))


def rows(output):
    return [" ".join(line.split()) for line in output.splitlines()]


def job_rows(cluster):
    return {row["job"]: row for row in json.loads(cluster.run("jobs", "-A", "-o", "json"))["items"]}


TEAMS = [{"name": "lab", "allocation": 1000}, team("a", 8, parent="lab", allocation=100, whenSpent="Close"),
         team("b", 8, parent="lab", allocation=300), team("c", allocation=0), team("d", 8)]
USED = {"a": 120.5, "b": 100, "d": 7777}


class Top(unittest.TestCase):
    def test_the_table_has_the_hours_and_the_dates(self):
        shown = rows(Cluster(nodes(4), monthly(TEAMS, spending(USED, {"b": 20}))).run("top", "queues"))
        self.assertEqual(shown[-6:], [
            f"GPU hours as of {date()}, and when they run out at the recent or a higher present rate",
            "QUEUE ALLOCATION USED LEFT RUNS-OUT RENEWS WHEN-SPENT",
            "c 0.00 0.00 0.00 spent - gets spare GPUs last",
            "lab 1000.00 220.50 779.50 - 2027-04-01 gets spare GPUs last",
            "a 100.00 120.50 0.00 spent 2027-04-01 starts no new GPU jobs",
            "b 300.00 100.00 200.00 2027-03-19 2027-04-01 gets spare GPUs last"])
        self.assertIn("a (spent, closed) nvidia.com/gpu", "\n".join(shown))

    def test_json_has_the_same_and_the_declared_priorities(self):
        teams = [team("a", priority=5, allocation=100), team("b", priority=5, allocation=300), team("d", priority=-3)]
        cluster = Cluster(nodes(1), monthly(teams, spending(USED, {"b": 20})))
        found = {q["name"]: q for q in json.loads(cluster.run("top", "queues", "-o", "json"))["queues"]}
        self.assertEqual(found["b"]["allocation"], {
            "gpuHours": 300, "used": 100, "left": 200, "countedUntil": date(), "runsOut": date(10 * DAY),
            "renews": "2027-04-01T00:00:00Z", "spent": False, "whenSpent": "GoLast"})
        self.assertTrue(found["a"]["allocation"]["spent"])
        self.assertNotIn("allocation", found["d"])
        self.assertEqual([found[name]["priority"] for name in "abd"], [5, 5, -3])

    def test_a_large_number_as_helm_writes_it(self):
        objects = monthly([], spending({}))
        objects[0]["data"]["queues.yaml"] = "- {name: a, allocation: 1e+06}\n- {name: b, allocation: 1.2345675e+06}"
        shown = rows(Cluster(nodes(1), objects).run("top", "queues"))
        self.assertEqual([row.split()[1] for row in shown[-2:]], ["1000000.00", "1234567.50"])

    def test_unknown_accounts_are_not_shown_as_unused(self):
        for counted in None, "", "{damaged":
            with self.subTest(counted):
                cluster = Cluster(nodes(4), monthly(TEAMS, counted))
                self.assertIn("a 100.00 unknown unknown - 2027-04-01 starts no new GPU jobs",
                              rows(cluster.run("top", "queues")))
                self.assertNotIn('"used"', cluster.run("top", "queues", "-o", "json"))
                self.assertIn("the scheduler's accounts are unknown", cluster.run("doctor", "-A"))

    def test_a_cluster_without_the_schedulers_record_has_unknown_accounts(self):
        shown = Cluster(nodes(4), monthly(TEAMS, None)[:1], job("a/x", HOUR, on=[0])).run("top", "queues")
        self.assertIn("a 100.00 unknown unknown - 2028-01-01 starts no new GPU jobs", rows(shown))

    def test_a_site_without_allocations_hears_nothing_of_them(self):
        cluster = Cluster(nodes(1), monthly([team("a", 8)], spending(USED)))
        for words in ("top", "queues"), ("top", "queues", "-o", "json"), ("doctor", "-A"):
            self.assertNotRegex(cluster.run(*words), "(?i)allocation|GPU hours")


class NamespaceMap(unittest.TestCase):
    def test_it_has_only_the_namespaces_queues_and_a_tenant_reads_it(self):
        with site([*nodes(4), *monthly(TEAMS, spending(USED)), *job("a/x", MINUTE)]) as server:
            own = {"lab 1000.00 220.50 779.50 - 2027-04-01 gets spare GPUs last",
                   "a 100.00 120.50 0.00 spent 2027-04-01 starts no new GPU jobs"}
            self.assertLessEqual(own, set(lines(server)))
            self.assertIn(SPENT, text(server))
            self.assertLessEqual(own, set(rows(tenant(server, "top", "queues").stdout)))
            told = facts(server.jobs_maps()["a"])["queues"]["queues"]
            self.assertEqual([q["name"] for q in told if "allocation" in q], ["lab", "a"])
            self.assertNotRegex(text(server), r"300\.00|7777|7997")

    def test_it_is_rewritten_for_a_change_of_state_but_not_for_hours(self):
        def after(counted):
            server.put(monthly(TEAMS, counted)[1])
            return publish(server)

        with site([*nodes(4), *monthly(TEAMS, spending({"b": 1})), *job("b/x", HOUR, on=[0])]) as server:
            self.assertEqual(after(spending({"b": 299}, {"b": 50})), [])
            self.assertEqual(after(spending({"b": 299, "a": 101})), [])
            self.assertEqual(after(spending({"b": 300})), ["b"])
            self.assertEqual(after(spending({"b": 400})), [])
            self.assertEqual(after(spending({"b": 2})), ["b"])
            self.assertEqual(after(""), ["b"])

    def test_a_forged_allocation_is_refused(self):
        with site([*nodes(4), *monthly(TEAMS, spending(USED)), *job("a/x", MINUTE)]) as server:
            sound = copy.deepcopy(server.jobs_maps()["a"])
            for forged in 5, [1], {"used": -1}, {"renews": 2**62}, {"spent": "\x1b[2J"}, {"seconds": 1e300}:
                with self.subTest(forged):
                    value = facts(sound)
                    value["queues"]["queues"][-1]["allocation"] = forged
                    server.put(with_facts(sound, value))
                    self.assertIn("has no team queues", tenant(server, "top", "queues", code=2).stderr)


class Closed(unittest.TestCase):
    def cluster(self, used, *jobs, hours=100):
        teams = [team("a", allocation=hours, whenSpent="Close"), team("b")]
        return Cluster(nodes(1), monthly(teams, spending({"a": used})), *jobs)

    def test_the_job_starts_at_the_renewal(self):
        cluster = self.cluster(100, job("a/x", MINUTE))
        said = " ".join(rows(cluster.explain("x", "-n", "a")))
        self.assertIn(SPENT, said)
        self.assertIn("at 2027-04-01T00:00:00Z, when the allocation of queue a renews", said)
        self.assertIn("ask for a larger allocation", said)
        self.assertEqual(job_rows(cluster)["job/x"]["cause"], SPENT)
        self.assertIn("when the allocation of queue a renews", cluster.run("forecast", "-A"))

    def test_a_forecast_that_stops_earlier_names_the_renewal(self):
        said = self.cluster(100, job("a/x", MINUTE)).run("forecast", "-A", "--until", "2h")
        self.assertIn("not before 2027-04-01T00:00:00Z, when the allocation of queue a renews", said)

    def test_a_team_can_run_out_within_the_forecast(self):
        cluster = self.cluster(90, job("a/now", HOUR, on=[0], deadline=5 * HOUR), job("a/x", MINUTE))
        row = job_rows(cluster)["job/x"]
        self.assertEqual((row["cause"], row["expectedStart"]),
                         ("allocation will be spent until 2027-04-01", "2027-04-01T00:00:00Z"))
        self.assertIn(f"before its turn comes, {SPENT}", " ".join(rows(cluster.explain("x", "-n", "a"))))

    def test_nor_is_one_that_renews_long_before_the_start(self):
        teams = [team("a", allocation=100, whenSpent="Close"), team("b")]
        jobs = job("a/now", HOUR, on=[0], deadline=5 * HOUR), job("b/long", HOUR, on=[1], deadline=40 * DAY)
        cluster = Cluster(nodes(2), monthly(teams, spending({"a": 90})), *jobs, job("a/x", MINUTE, size=2))
        self.assertEqual(job_rows(cluster)["job/x"]["cause"], "not enough nvidia.com/gpu")

    def test_hours_that_suffice_are_no_cause(self):
        cluster = self.cluster(10, job("a/now", HOUR, on=[0], deadline=5 * HOUR), job("a/x", MINUTE))
        self.assertNotIn("allocation", cluster.explain("x", "-n", "a") + cluster.run("jobs", "-A"))

    def test_an_allocation_that_lasts_changes_no_forecast(self):
        def answers(**more):
            teams = monthly([team("a", 16, minRuntime="3h", **more), team("b", 16)], spending({}))
            return Cluster([o for o in busy() if o["kind"] != "ConfigMap"], teams).run("jobs", "-A", "-o", "json")

        self.assertIn("expectedEviction", answers())
        self.assertEqual(answers(allocation=10**6, whenSpent="Close"), answers())

    def test_an_allocation_of_zero_promises_no_start(self):
        cluster = self.cluster(0, job("a/x", MINUTE), hours=0)
        self.assertEqual(cluster.waits("-A"), [("x", None)])
        self.assertIn("an allocation of 0 GPU hours", cluster.run("forecast", "-A"))


class GoesLast(unittest.TestCase):
    RACE = (job("c/now", HOUR, on=[0], deadline=2 * HOUR), job("a/x", 30 * MINUTE, deadline=HOUR),
            job("b/y", MINUTE, deadline=5 * HOUR))

    def cluster(self, *jobs, used=None, count=1, own=0, reclaim="Guarantee", **other):
        teams = [team("a", own, allocation=100), team("b", **other), team("c", 8)]
        return Cluster(nodes(count), monthly(teams, spending(used or {"a": 100}), reclaim=reclaim), *jobs)

    def test_it_is_the_cause_behind_an_equal(self):
        cluster = self.cluster(*self.RACE)
        self.assertEqual(job_rows(cluster)["job/x"]["cause"], "allocation spent until 2027-04-01")
        said = " ".join(rows(cluster.explain("x", "-n", "a")))
        self.assertIn(f"1 waiting job goes ahead, because {SPENT}, so it gets spare GPUs after its equals", said)
        self.assertIn("otherwise it would start in about 1h", said)
        self.assertNotIn("priority", said)

    def test_it_is_no_cause_behind_a_higher_priority_a_guarantee_or_running_jobs(self):
        for cluster, cause in ((self.cluster(*self.RACE, priority=1), "behind preferred teams"),
                               (self.cluster(*self.RACE, guarantee=8), "behind guaranteed jobs"),
                               (self.cluster(*self.RACE[:2]), "not enough nvidia.com/gpu")):
            with self.subTest(cause):
                self.assertEqual(job_rows(cluster)["job/x"]["cause"], cause)
                self.assertNotIn("allocation", cluster.explain("x", "-n", "a"))

    def test_it_is_no_cause_if_both_have_spent_theirs(self):
        cluster = self.cluster(*self.RACE, used={"a": 100, "b": 100}, allocation=1)
        self.assertEqual([name for name, _ in cluster.waits("-A")], ["x", "y"])
        self.assertEqual(job_rows(cluster)["job/y"]["cause"], "behind other teams")

    def test_a_team_can_run_out_within_the_forecast(self):
        cluster = self.cluster(job("a/now", HOUR, on=[0], deadline=2 * HOUR), *self.RACE[1:], used={"a": 99})
        self.assertEqual(job_rows(cluster)["job/x"]["cause"], "allocation will be spent until 2027-04-01")

    def test_a_later_job_that_has_passed_it_is_named(self):
        cluster = self.cluster(self.RACE[1], job("b/y", MINUTE, on=[0], deadline=5 * HOUR))
        self.assertIn(f"later jobs of b have gone first, because {SPENT}", cluster.explain("x", "-n", "a"))

    def test_a_borrower_is_told_of_its_risk(self):
        running = job("a/x", HOUR, on=[0]), job("b/y", HOUR, on=[1])
        said = " ".join(rows(self.cluster(*running, count=2).explain("x", "-n", "a")))
        self.assertIn(f"{SPENT}, so it loses borrowed GPUs before its equals", said)
        for harmless in self.cluster(running[0], count=2), self.cluster(*running, count=2, own=8):
            self.assertNotIn("allocation", harmless.explain("x", "-n", "a"))
        with site(json.loads(self.cluster(*running, count=2).text)["items"]) as server:
            self.assertIn(SPENT, text(server))
            self.assertNotIn("allocation", text(server, "b"))
            self.assertIn("allocation spent", tenant(server, "jobs").stdout)

    def test_the_choice_of_a_victim_is_not_put_down_to_a_priority(self):
        teams = [team("a", allocation=100), team("b"), team("c", 16)]
        running = job("a/x", HOUR, on=[0]), job("b/y", HOUR, on=[1])
        cluster = Cluster(nodes(2), monthly(teams, spending({"a": 100})), *running, job("c/z", HOUR), job("c/w", 60))
        said = cluster.explain("z", "-n", "c", "--preemption", "-o", "wide")
        self.assertIn("the victim's queue has spent its allocation", said)

    def test_it_is_named_if_it_takes_the_right_to_a_share(self):
        running = [job(f"b/{name}", HOUR, on=[i], deadline=5 * HOUR) for i, name in enumerate("yz")]
        objects = self.cluster(job("a/x", MINUTE), *running, count=2, reclaim="Share")
        self.assertIn(f"{SPENT}; otherwise it would start in about 30s", objects.explain("x", "-n", "a"))

    def test_the_allocation_of_a_volcano_queue_is_tried_too(self):
        own, *others = (stored("scheduling.volcano.sh/v1beta1", "Queue", name, spec={"weight": 1}) for name in "abc")
        own["metadata"]["annotations"] = {"scheduling.muster/allocation": "100"}
        objects = copy.deepcopy([o for made in self.RACE for o in made])
        for o in objects:
            o["metadata"]["labels"] = {"scheduling.muster/queue": o["metadata"]["namespace"]}
        usage = monthly([], spending({"a": 100}), source="Volcano")[1:]
        said = Cluster(nodes(1), [own, *others], usage, objects).explain("x", "-n", "a")
        self.assertIn(f"{SPENT}; otherwise it would start in about 1h", said)

    def test_the_event_names_it_only_while_an_equal_waits(self):
        def event(*others):
            teams = [team("a", allocation=1), team("b"), team("c", 1)]
            run = Run(timeline_nodes(1), pod("a/first", run=DAY), pod("a/x", at=HOUR), *others, teams=teams,
                      until=HOUR + 60)
            return "".join(line for line in run.text.splitlines() if "WaitingToStart" in line)

        self.assertIn("place 1 of 1", event())
        self.assertNotIn("allocation", event())
        said = event(pod("b/y", at=HOUR))
        self.assertEqual(said.count("which renews on 2027-01-01, so it gets spare GPUs after its equals"), 1)


class DeadNode(unittest.TestCase):
    def test_jobs_counts_its_pod_only_until_the_grace_period_has_passed(self):
        for ready, deadline, gpus in ("Unknown", -MINUTE, 16), ("Unknown", MINUTE, 24), ("True", -MINUTE, 24):
            three, objects = nodes(3), job("a/x", HOUR, on=[0, 1, 2])
            three[2]["status"] = three[2]["status"] | {"conditions": [{"type": "Ready", "status": ready}]}
            objects[0]["spec"] |= {"parallelism": 2, "completions": 2}
            old = objects[-1]
            old["metadata"] |= {"deletionTimestamp": date(deadline), "deletionGracePeriodSeconds": 120}
            self.assertEqual(job_rows(Cluster(three, objects))["job/x"]["gpus"], gpus, (ready, deadline))


class Weights(unittest.TestCase):
    def test_doctor_names_a_weight_that_no_node_has(self):
        def said(labels, **args):
            teams = monthly([team("a", 8, allocation=5)], spending({}), poolWeights={"H100": 2}, **args)
            return " ".join(rows(Cluster(nodes(1, labels), teams).run("doctor", "-A")))

        self.assertIn('poolWeights names "H100", which is no node\'s pool or model; the nodes have "NVIDIA-H100"',
                      said({"nvidia.com/gpu.product": "NVIDIA-H100"}))
        self.assertNotIn("poolWeights", said({"nvidia.com/gpu.product": "H100"}))
        self.assertNotIn("poolWeights", said({"pool": "H100"}, poolLabel="pool"))

    def test_preflight_does_too(self):
        machines = nodes(1, {"nvidia.com/gpu.product": "NVIDIA-H100"})
        for name, warns in ("H100", True), ("NVIDIA-H100", False):
            values = json.dumps({"queues": {"list": [team("a")], "poolWeights": {name: 2}}})
            self.assertEqual("poolWeights names" in muster("preflight", *inputs(values, machines), "-o", "json"), warns)


if __name__ == "__main__":
    main()
