"""Times for people follow TZ. Everything else stays in UTC, and no decision depends on the zone."""

import json
import os
import re
import subprocess
import unittest
from datetime import datetime
from pathlib import Path

from published import MUSTER, PRESENT, busy, padding, serving
from stored_jobs import HOUR, Cluster, date, job, nodes
from timeline import main

INDIA = "IST-5:30"  # POSIX's form needs no database of zones.
BERLIN = "CET-1CEST,M3.5.0,M10.5.0/3"
TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d)")


def run(zone, *words, text=None):
    done = subprocess.run([MUSTER, *words], input=text, env=os.environ | {"TZ": zone}, text=True, capture_output=True,
                          check=False)
    assert done.returncode in (0, 3), done
    return done


def closing():
    """The cause of this wait has a time that the core has written."""
    made = nodes(2, {"scheduling.muster/maintenance-time": str(int(PRESENT) + HOUR // 2)})
    return Cluster(made, job("a/long", HOUR, deadline=9 * HOUR))


def ask(zone, cluster, *words):
    return run(zone, *words, "-f", "-", text=cluster.text)


def instants(text):
    """The text without its layout, and with each time as a number."""
    return TIME.sub(lambda m: str(datetime.strptime(m[0], "%Y-%m-%dT%H:%M:%S%z").timestamp()), text).split()


class People(unittest.TestCase):
    def test_each_time_is_the_same_instant_with_its_offset(self):
        for cluster, line in [(Cluster(busy()), "jobs -o wide"), (Cluster(busy()), "forecast"),
                              (Cluster(busy()), "explain job/a/next"), (closing(), "explain job/a/long"),
                              (closing(), "top"), (closing(), "top --unavailable"), (closing(), "doctor"),
                              (closing(), "simulate --explain")]:
            utc, local = (ask(zone, cluster, *line.split()).stdout for zone in ("", INDIA))
            assert {time[19:] for time in TIME.findall(utc)} == {"Z"}, (line, utc)
            assert {time[19:] for time in TIME.findall(local)} == {"+05:30"}, (line, local)
            assert instants(local) == instants(utc), line

    def test_a_time_within_a_word_is_text(self):
        pod = job("a/crash", 2 * HOUR, on=[0], ran=HOUR)[1]
        pod["metadata"] |= {"name": "crash", "ownerReferences": []}
        pod["status"]["phase"] = "Failed"
        for form in "/ckpt/run-{}/model.pt", "/ckpt/{}", "{}/model.pt", "{}.pt", "{}_1", "run:{}", "--at={}", "'{}'":
            message = f"cannot open {form.format(date())}"
            pod["status"]["containerStatuses"][0]["state"]["terminated"] |= {"exitCode": 1, "message": message}
            text = ask(INDIA, Cluster(nodes(1), [pod]), "explain", "pod/crash").stdout
            assert message in text and "at 2027-03-09T16:30:00+05:30: container" in text, text

    def test_columns_stay_aligned(self):
        head, *rows = ask(INDIA, Cluster(busy()), "jobs", "-o", "wide").stdout.splitlines()
        assert len(rows) == 4 and {row[head.index("NODES"):].split()[0] for row in rows} == {"n0,n1", "n2,n3", "-"}
        assert {row[head.index("NODES") - 1] for row in rows} == {" "}

    def test_each_time_has_the_offset_of_its_own_day(self):
        c = Cluster(nodes(1), job("a/old", HOUR, on=[0], deadline=(30 * 24 + 1) * HOUR), job("a/next", HOUR))
        assert TIME.findall(ask(BERLIN, c, "forecast").stdout) == [
            "2027-04-08T14:00:00+02:00", "2027-03-09T13:00:00+01:00"]

    def present(self, zone):
        done = ask(zone, Cluster(busy()), "forecast")
        return TIME.findall(done.stdout)[-1], done.stderr

    def test_the_forms_of_a_zone(self):
        for zone, want in {"UTC": date(), "<-0330>3:30": "2027-03-09T08:30:00-03:30",
                           "<+13>-13": "2027-03-10T01:00:00+13:00"}.items():
            assert self.present(zone) == (want, ""), zone

    @unittest.skipUnless(Path("/usr/share/zoneinfo/Asia/Tokyo").exists(), "needs tzdata")
    def test_named_zones(self):
        for zone in "Asia/Tokyo", ":Asia/Tokyo", ":/usr/share/zoneinfo/Asia/Tokyo":
            assert self.present(zone) == ("2027-03-09T21:00:00+09:00", ""), zone

    def test_an_unknown_zone_gives_utc(self):
        for zone in "Asia/Tokio", "Asia", "JST", "+09:00", "<+09", "zone.tab":
            assert self.present(zone) == (date(), ""), zone

    def test_history_converts_only_times_that_have_a_zone(self):
        for submit, want in {"2026-03-04T09:30:00Z": "2026-03-04T15:00+05:30", "1772616600": "2026-03-04T15:00+05:30",
                             "2026-03-04 09:30": "2026-03-04T09:30"}.items():
            trace = f"job,submit,duration,gpus\nx,{submit},1h,1\n"
            assert want in run(INDIA, "history", "-f", "-", text=trace).stdout.split(), submit
            for flags in ["-o", "csv"], ["-o", "json", "--by", "month", "--since", "2026-03-04T10:00"]:
                assert len({run(zone, "history", "-f", "-", *flags, text=trace).stdout for zone in ("", INDIA)}) == 1

    def test_history_reads_its_period_in_the_zone_of_the_table(self):
        def listed(zone, submit, *flags):
            trace = f"job,submit,duration,gpus\nx,{submit},10m,1\n"
            return bool(run(zone, "history", "-f", "-", "-o", "name", *flags, text=trace).stdout)

        for zone, submit, shown in ((INDIA, "2026-03-04T09:30:00Z", "2026-03-04T15"),
                                    (INDIA, "2026-03-04 15:00", "2026-03-04T15"),
                                    (BERLIN, "2026-07-04T13:00:00Z", "2026-07-04T15"),
                                    ("", "2026-03-04T15:00:00Z", "2026-03-04T15")):
            assert listed(zone, submit, "--since", f"{shown}:00", "--until", f"{shown}:05"), (zone, submit)
            assert not listed(zone, submit, "--since", f"{shown}:15"), (zone, submit)
        assert listed(INDIA, "2026-03-04T09:30:00Z", "--since", "2026-03-04T09:30Z", "--until", "2026-03-04T09:35Z")


class Machines(unittest.TestCase):
    def test_other_formats_and_the_decisions_in_them_are_the_same_bytes(self):
        for line in ("jobs -o json", "forecast -o json", "explain -o json", "doctor -o json", "status -o yaml",
                     "top -o yaml", "simulate -o json", "simulate -o effects", "simulate -o html"):
            for cluster in Cluster(busy()), closing():
                utc, local = (ask(zone, cluster, *line.split()) for zone in ("", INDIA))
                assert utc.stdout and (local.stdout, local.stderr) == (utc.stdout, utc.stderr), line

    def test_recordings_and_logs_are_the_same_bytes(self):
        logs = [ask(zone, Cluster(busy()), "simulate", "-v", "5", "--record", name).stderr
                for zone, name in (("", "utc"), (INDIA, "local"))]
        assert logs[0] and logs[0] == logs[1]
        assert Path("utc").read_bytes() == Path("local").read_bytes()

    def test_events_answers_and_snapshots_stay_in_utc_and_their_reader_converts_them(self):
        with serving(busy() + padding(), publish=False) as server:
            written = [run(INDIA, "forecast", "-A", "--publish", server.flag).stdout,
                       run(INDIA, "snapshot", server.flag).stdout]
            for plural in "events", "configmaps":
                written.append(json.dumps([stored.text.decode() for stored in server.objects["v1", plural].values()]))
            for text in written:
                assert {time[19:] for time in TIME.findall(text)} == {"Z"}, text
            done = run(BERLIN, "jobs", "-n", "a", "-o", "wide", server.flag)
            assert "states are live" in done.stderr
            assert {time[19:] for time in TIME.findall(done.stdout)} == {"+01:00"}, done


if __name__ == "__main__":
    main()
