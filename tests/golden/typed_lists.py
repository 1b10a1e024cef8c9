"""The items of a typed list lack apiVersion and kind. The commands answer as they do for whole manifests."""

import json
from datetime import timedelta
from email.utils import format_datetime
from itertools import groupby
from pathlib import Path

from builders import make, muster
from dumps import cluster
from timeline import HOUR, Case, Run, job, job_set, main, nodes, service
from timeline_dumps import BEGIN, whole_dump

NOW = 600
COMMANDS = "jobs", "explain", "doctor", "forecast", "status"
INDEXED = {"completionMode": "Indexed"}
# With each of these, a forecast writes the workload's status.
ENDINGS = {
    "success": INDEXED | {"successPolicy": {"rules": [{"succeededIndexes": "0"}]}},
    "failure": {"backoffLimit": 0},
    "index": INDEXED | {"backoffLimitPerIndex": 0},
}
FORMS = *ENDINGS, "jobset", "service"


def cluster_with(form):
    """The workload `j` has both nodes. A job waits, which a priority given after the run lets evict it."""
    o = job("j", 2, deadline=HOUR)
    o["spec"] |= ENDINGS.get(form, ENDINGS["failure"])
    if form == "jobset":
        o = job_set(o)
    if form == "service":
        spec = {"selector": {"matchLabels": {"app": "j"}}, "minAvailable": 1}
        o = [service("Deployment", "j"), make("PodDisruptionBudget", "j", "policy/v1", spec=spec)]
    items = whole_dump(Run(nodes(2), o, job("next", at=60), until=NOW), NOW)
    for item in items:
        if form != "success" and item["kind"] in ("Pod", "PodGroup") and item["metadata"]["name"].startswith("next-"):
            item["spec"]["priority"] = 10
    return items


def as_lists(items):
    """One typed list for each run of a kind, which keeps the order of the objects."""
    lists = [
        {"apiVersion": version, "kind": kind + "List",
         "items": [{key: value for key, value in o.items() if key not in ("apiVersion", "kind")} for o in run]}
        for (version, kind), run in groupby(items, lambda o: (o["apiVersion"], o["kind"]))
    ]
    return written("lists.json", lists)


def written(name, documents):
    Path(name).write_text("\n".join(map(json.dumps, documents)))
    return name


def rows(text):
    return {row["name"]: (row["state"], row.get("cause")) for row in json.loads(text)["items"]}


class Lists(Case):
    def test_typed_lists_in_a_file(self):
        for form in FORMS:
            items = cluster_with(form)
            files = written("whole.json", items), as_lists(items)
            for command in COMMANDS:
                with self.subTest(f"{form} {command}"):
                    whole, listed = (muster(command, "-A", "-o", "json", "-f", file) for file in files)
                    assert json.loads(listed) == json.loads(whole), (listed, whole)

    def test_the_lists_of_a_server(self):
        date = format_datetime(BEGIN + timedelta(seconds=NOW), usegmt=True)
        for form in FORMS:
            items = cluster_with(form)
            with self.subTest(form), cluster(items, date=date) as flag:
                live = {command: muster(command, "-A", "-o", "json", flag) for command in COMMANDS}
                assert all(json.loads(text) for text in live.values()), live
                filed = rows(muster("jobs", "-A", "-o", "json", "-f", written("whole.json", items)))
                assert rows(live["jobs"]) == filed and len(filed) == 2, (live["jobs"], filed)

    def test_preflight_finds_the_role_of_a_binding(self):
        version = "rbac.authorization.k8s.io/v1"
        account = {"kind": "ServiceAccount", "name": "muster", "namespace": "kube-system"}
        role = {"kind": "ClusterRole", "name": "r"}
        items = [make("ClusterRole", "r", version, rules=[]),
                 make("ClusterRoleBinding", "b", version, roleRef=role, subjects=[account])]
        text = muster("preflight", "-f", as_lists(items))
        assert "pods/binding" in text and text == muster("preflight", "-f", written("whole.json", items)), text


if __name__ == "__main__":
    main()
