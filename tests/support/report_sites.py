"""Made-up accounts, queues and histories of a site, and a reader of the monthly report.

    report_sites.py TEAMS USERS     writes the report of such a site, with long names, to standard output
"""

import json
import random
import subprocess
import sys
from datetime import UTC, datetime, timedelta
from html.parser import HTMLParser
from typing import Any

from builders import MUSTER, document, make
from kept_accounts import config_map
from stand_in import stand_in

Json = dict[str, Any]
MODELS = ["NVIDIA-H100-80GB-HBM3", "NVIDIA-A100-SXM4-80GB"]
UNTIL = datetime(2026, 11, 20, tzinfo=UTC)
FIELDS = ["computational-fluid-dynamics-and-turbulence-modelling-group", "llm", "protein-structure-prediction",
          "institutefortheoreticalastrophysicsandcosmologysurvey", "vision"]


def team_name(i: int) -> str:
    return f"{FIELDS[i % len(FIELDS)]}-{i}"


def head(since: str, until: str) -> Json:
    return {"accounts.json": json.dumps({"version": 1, "since": since, "until": until, "gaps": [], "interrupted": []})}


def usage(spending: Json | None = None, **args: object) -> Json:
    published = {"spending.json": json.dumps(spending)} if spending else {}
    return make("ConfigMap", "kube-system/muster-queue-usage",
                data={"args": json.dumps({"source": "ConfigMap"} | args), **published})


def accounts(teams: int, users: int) -> Json:
    """13 months. The first two are from 0.12.0, and the third has details for its second half."""
    rng, data = random.Random(1), head("2025-11-01T00:00:00Z", f"{UNTIL:%Y-%m-%dT%H:%M:%SZ}")
    weights = [1 / (i + 2) for i in range(teams)]
    for n in range(13):
        start, end = (datetime(2025 + (10 + k) // 12, (10 + k) % 12 + 1, 1, tzinfo=UTC) for k in (n, n + 1))
        seconds, gpus = int((min(end, UNTIL) - start).total_seconds()), 256 if n < 7 else 384
        detailed = seconds // 2 if n == 2 else seconds
        month, details = {}, {}
        for i in range(teams):
            each = gpus * seconds * rng.uniform(0.55, 1) * weights[i] / sum(weights) / (users // teams)
            month[team_name(i)] = {
                f"firstname.lastname-{u}" + ".of.the.very.long.double-barrelled.name" * (u % 3 == 0):
                [int(each * rng.uniform(0.5, 1.5)), rng.randint(1, 90), 0, rng.randint(0, 2)]
                for u in range(i, users, teams)}
            used = sum(row[0] for row in month[team_name(i)].values()) * detailed // seconds
            details[team_name(i)] = [40, 40 * rng.randint(20, 20000), used // rng.randint(20, 200),
                                     1, used * 2 // 3, 2, used - used * 2 // 3]
        data[f"{start:%Y-%m}"] = json.dumps(month)
        if n >= 2:
            data[f"{start:%Y-%m}.details"] = json.dumps({
                "seconds": detailed, "models": MODELS, "teams": details,
                "capacity": [1, (gpus - 128) * detailed, 2, 128 * detailed]})
    return config_map(data)


def queues(teams: int) -> list[Json]:
    """Three departments. Every sixth team has no allocation of its own."""
    total = sum(1 / (i + 2) for i in range(teams))
    names = ["faculty-of-natural-sciences-mathematics-and-engineering", "medicine", "computer-science"]
    return [{"name": name, "allocation": 1_500_000} for name in names] + [
        {"name": team_name(i), "parent": names[i % 3]}
        | ({"allocation": int(2600 * (1 + i % 4 / 4) / (i + 2) / total) * 1000} if i % 6 < 5 else {})
        for i in range(teams)]


def history(jobs: int, teams: int, users: int) -> str:
    rng, lines = random.Random(2), ["job,team,user,submit,start,duration_s,gpus,gpu_model,result"]
    for n in range(jobs):
        submit, user = UNTIL - timedelta(seconds=rng.randrange(380 * 86400)), rng.randrange(users)
        start = submit + timedelta(seconds=rng.randrange(7200))
        lines.append(f"j{n},{team_name(user % teams)},user{user},{submit:%FT%TZ},{start:%FT%TZ},"
                     f"{rng.randrange(60, 200000)},{rng.choice([1, 2, 8])},{rng.choice([*MODELS, ''])},"
                     + rng.choice(["Completed"] * 9 + ["Evicted"]))
    return "\n".join(lines) + "\n"


class Report(HTMLParser):
    """`tables` has the rows of each table by the title of its first column, and `tiles` the summary."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.tags: set[str] = set()
        self.tables: dict[str, list[dict[str, str]]] = {}
        self.tiles: dict[str, str] = {}
        self.text = self.last = self.title = ""
        self.row: dict[str, str] = {}
        self.feed(page[page.index("<body>"):])

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.add(tag)
        self.last = ""
        if tag == "td":
            self.title = dict(attrs).get("data-title") or ""

    def handle_data(self, data: str) -> None:
        self.text += data
        self.last += data

    def handle_endtag(self, tag: str) -> None:
        if tag == "dt":
            self.title = self.last
        elif tag == "dd":
            self.tiles[self.title] = self.last
        elif tag == "td" and self.title:
            self.row[self.title] = self.last
        elif tag == "tr" and self.row:
            self.tables.setdefault(next(iter(self.row)), []).append(self.row)
            self.row = {}

    def rows(self, titles: str) -> list[str]:
        return [" ".join(row[title] for title in titles.split()) for row in self.tables[titles.split()[0]]]


def main() -> None:
    teams, users = map(int, sys.argv[1:])
    items = [accounts(teams, users), document(queues(teams)), usage(poolWeights={MODELS[0]: 1.5})]
    with stand_in(UNTIL.timestamp(), items) as server:
        subprocess.run([MUSTER, "history", server.flag, "-o", "html"], check=True)


if __name__ == "__main__":
    main()
