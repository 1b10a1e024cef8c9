"""The commands take the scheduler's settings from muster-installation, and never name their own modelling."""

import json
import subprocess
from pathlib import Path

import dumps
from builders import MUSTER, make
from timeline import HOUR, Case, Run, job, main, nodes, team
from timeline_dumps import dump, exact

STORED = Path(__file__).resolve().parent / "stored"
LATE = {"reserveAfter": "6h"}


def task(name, size=1, at=0, hours=4, **how):
    return job(name, size, at, **exact(hours * HOUR), **how)


def gangs(**args):
    return [{"name": "GangScheduling", "args": args}]


class Cluster:
    """A dump after an hour. All pods are muster's, apart from those of the jobs in `foreign`."""

    def __init__(self, run, foreign=(), **data):
        items = json.loads(dump(run, HOUR))["items"]
        for o in items:
            if o["kind"] == "Pod" and not o["metadata"]["name"].startswith(foreign):
                o["spec"]["schedulerName"] = "muster"
        texts = {key: value if isinstance(value, str) else json.dumps(value) for key, value in data.items()}
        items.append(make("ConfigMap", "kube-system/muster-installation", data={"schedulerNames": "muster"} | texts))
        self.text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        self.warnings = ""

    def ask(self, *args):
        done = subprocess.run([MUSTER, *args, "-f", "-"], input=self.text, capture_output=True, text=True, check=False)
        assert done.returncode in (0, 3), done.stderr
        self.warnings = done.stderr
        return done.stdout

    def row(self, name, *flags):
        return next(r for r in json.loads(self.ask("jobs", "-A", "-o", "json", *flags))["items"] if r["name"] == name)

    def hours_until(self, name, *flags):
        return round(self.row(name, *flags).get("startsInSeconds", -HOUR) / HOUR)


def passed_gang(**data):
    """`later` passes `big` after two hours, unless that has reserved the node by then."""
    jobs = task("first"), task("second", hours=2), task("big", 2, at=60), task("later", at=1800, hours=20)
    return Cluster(Run(nodes(2), *jobs, until=HOUR, **LATE), **data)


class Arguments(Case):
    def test_a_forecast_follows_them(self):
        self.assertEqual(passed_gang().hours_until("big"), 3)
        cluster = passed_gang(pluginConfig=gangs(**LATE))
        self.assertEqual((cluster.hours_until("big"), cluster.warnings), (21, ""))
        self.assertIn("the scheduler's argument reserveAfter delays it; otherwise it would start in about 3h",
                      cluster.ask("explain", "job/big"))

    def test_config_replaces_them(self):
        Path("values.yaml").write_text("scheduling: {drainAfter: 100h}")
        self.assertEqual(passed_gang(pluginConfig=gangs(**LATE)).hours_until("big", "--config", "values.yaml"), 3)

    def test_a_flag_for_queues_keeps_them(self):
        Path("queues.yaml").write_text(json.dumps([team("default", 16)]))
        self.assertEqual(passed_gang(pluginConfig=gangs(**LATE)).hours_until("big", "--queues", "queues.yaml"), 21)

    def test_a_redacted_snapshot_keeps_them(self):
        cluster = passed_gang(pluginConfig=gangs(**LATE))
        with dumps.cluster(json.loads(cluster.text)["items"]) as live:
            cluster.text = dumps.muster("snapshot", "--redact", "-o", "json", live, code=0).stdout
        self.assertEqual(cluster.hours_until("big"), 21)

    def test_those_of_a_newer_release_are_skipped_one_by_one(self):
        entries = gangs(assumedRuntime="30h", clusterGrows="Nightly", horizon="48h", newer=1, **LATE)
        cluster = passed_gang(pluginConfig=[*entries, {"name": "DefaultPreemption", "args": {"mood": "mild"}}])
        self.assertEqual(cluster.hours_until("big"), 21)
        self.assertIn("cannot use GangScheduling.clusterGrows, GangScheduling.newer, DefaultPreemption.mood of",
                      cluster.warnings)

    def test_a_damaged_key_costs_no_other(self):
        for key, text in ("plugins", "["), ("schedulerConfig", "[]"), ("evictions", "{}"):
            cluster = passed_gang(pluginConfig=gangs(**LATE), **{key: text})
            self.assertEqual(cluster.hours_until("big"), 21)
            self.assertIn(f"cannot use data.{key} of", cluster.warnings)
        for entries in "{", [None, 1, {"name": 1, "args": {"a": 1}}, {"args": []}]:
            self.assertEqual(passed_gang(pluginConfig=entries).hours_until("big"), 3)

    def test_only_the_fields_that_decide_are_taken_from_the_configuration(self):
        extenders = [{"urlPrefix": "http://127.0.0.1:1", "filterVerb": "filter"}]
        cluster = passed_gang(schedulerConfig={"podMaxBackoffSeconds": 77, "extenders": extenders})
        cluster.ask("simulate", "--until", "0", "--record", "run.jsonl")
        header = Path("run.jsonl").read_text().splitlines()[0].replace("\\", "")
        self.assertIn('"podMaxBackoffSeconds":77', header)
        self.assertNotIn("urlPrefix", header)

    def test_the_flags_that_are_missing_are_named(self):
        cluster = passed_gang(profile="upstream", featureGates="GenericWorkload=true")
        flags = "--profile", "upstream", "--feature-gates", "GenericWorkload=true"
        cluster.ask("jobs", "-A")
        self.assertIn("add " + " ".join(flags), cluster.warnings)
        cluster.ask("jobs", "-A", *flags)
        self.assertNotIn("as the cluster's scheduler decides", cluster.warnings)

    def test_the_config_map_of_0_11_0_opens(self):
        cluster = Cluster(Run(nodes(1), task("run"), task("fit", at=HOUR - 9, rank="high"), until=HOUR, evictions=[]))
        items = json.loads(cluster.text)["items"][:-1]
        for o in items:
            o["metadata"].setdefault("labels", {}).update({"pool": "gpu"} if o["kind"] == "Node" else {})
        cluster.text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        self.assertEqual(cluster.hours_until("fit"), 0)
        self.assertEqual((cluster.hours_until("fit", "-f", STORED / "0.11.0-installation.yaml"), cluster.warnings),
                         (3, ""))

    def test_the_settings_of_0_12_0_apply(self):
        """Its chart wrote the file, with `reserveAfter: 6h`, a gate and a field of the configuration."""
        cluster = passed_gang()
        cluster.text = json.dumps({"apiVersion": "v1", "kind": "List", "items": json.loads(cluster.text)["items"][:-1]})
        flags = "-f", STORED / "0.12.0-installation.yaml"
        self.assertEqual((cluster.hours_until("big"), cluster.hours_until("big", *flags)), (3, 21))
        self.assertIn("add --feature-gates AuditWaitingJobs=false", cluster.warnings)


class OtherSchedulers(Case):
    def pilot(self, foreign=("run", "next"), teams=True, **data):
        jobs = task("b/run"), task("b/next", at=5), task("a/fit", at=9)
        queues = [team("a", 8), team("b")] if teams else ()
        return Cluster(Run(nodes(1), *jobs, teams=queues, until=HOUR, evictions=[]), foreign, **data)

    def test_their_exemption_is_no_setting(self):
        cluster = self.pilot(foreign=("run",))
        self.assertEqual(cluster.row("fit")["cause"], "behind another scheduler's pods")
        self.assertNotIn("exemptSchedulers", cluster.ask("explain", "-n", "a", "job/fit"))

    def test_their_waiting_pods_go_first_by_no_rule_of_muster(self):
        self.assertEqual(self.pilot(teams=False).row("fit")["cause"], "behind another scheduler's pods")
        self.assertEqual(self.pilot(foreign=(), teams=False).row("fit")["cause"], "behind older jobs")

    def test_an_exemption_that_the_site_has_set_is_named(self):
        cluster = self.pilot(foreign=("run",), schedulerNames="muster default-scheduler")
        record = {"args": json.dumps({"source": "ConfigMap", "exemptSchedulers": ["default-scheduler"]})}
        Path("record.json").write_text(json.dumps(make("ConfigMap", "kube-system/muster-queue-usage", data=record)))
        self.assertIn("queues.exemptSchedulers delays it",
                      cluster.ask("explain", "-n", "a", "job/fit", "-f", "record.json"))

    def test_no_argument_of_muster_delays_their_jobs(self):
        text = passed_gang(foreign=("big",), pluginConfig=gangs(**LATE)).ask("explain", "job/big")
        self.assertNotIn("reserveAfter", text)
        self.assertNotIn("it has no reservation", text)

    def test_the_arguments_of_other_plugins_hold_only_for_muster(self):
        terms = [{"matchExpressions": [{"key": "absent", "operator": "Exists"}]}]
        affinity = {"addedAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}
        cluster = self.pilot(teams=False, pluginConfig=[{"name": "NodeAffinity", "args": affinity}])
        self.assertEqual((cluster.hours_until("next"), cluster.hours_until("fit")), (3, -1))


if __name__ == "__main__":
    main()
