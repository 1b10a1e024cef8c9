"""One login is one user, whichever launcher has recorded it, and that login finds the user's jobs and hours."""

import json
import unittest

import dumps
from jobs_map import VIEWER, rights
from published import muster, serving
from stored_jobs import GPU, HOUR, MINUTE, Cluster, job, nodes, queues
from tenant_sites import accounts
from timeline import Case, Run, main, pod, team
from timeline import nodes as machines

USER, HUB, SKY, FLOW = "scheduling.muster/user", "hub.jupyter.org/username", "skypilot-user", "metaflow/user"
LOGIN, NAMED = "ann@lab.example", "ann_at_lab.example"
MARKS = {"batch": ({USER: NAMED}, {}), "notebook": ({HUB: "ann-40lab-2eexample"}, {HUB: LOGIN}),
         "sky": ({SKY: "annlabexample"}, {SKY: LOGIN}), "flow": ({}, {FLOW: LOGIN})}


def marked(item, labels, annotations):
    for key, more in ("labels", labels), ("annotations", annotations):
        item["metadata"][key] = item["metadata"].get(key, {}) | more
    return item


def launched(marks, **how):
    made = [job(f"a/{name}", 2 * HOUR, on=[0], gpus=1, **how) for name in marks]
    return [item for (owner, member), mark in zip(made, marks.values(), strict=True)
            for item in (owner, marked(member, *mark))]


def users(text, key="items"):
    return {row["job"].rpartition("/")[2]: row["user"] for row in json.loads(text)[key]}


def users_everywhere(marks):
    """The scheduler, a snapshot and a history agree on each job's user."""
    with serving(nodes(1) + launched(marks), publish=False) as server:
        live = users(muster(server, "jobs", "-A", "-o", "json").stdout)
        snapshot = dumps.muster("jobs", "-A", "-o", "json", text=muster(server, "snapshot").stdout, code=0).stdout
    past = Cluster(launched(marks, ran=HOUR)).run("history", "-o", "json")
    assert live == users(snapshot) == users(past, "jobs"), (live, snapshot, past)
    return live


class Names(Case):
    def test_the_launchers_spell_a_login_alike(self):
        self.assertEqual(users_everywhere(MARKS), dict.fromkeys(MARKS, NAMED))

    def test_one_limit_covers_the_pods_of_all_launchers(self):
        pods = [marked(pod(f"a/{name}", at=i * MINUTE, run=HOUR), *mark)
                for i, (name, mark) in enumerate(MARKS.items())]
        self.expect(Run(machines(4), pods, teams=[team("a", 32, userLimit={GPU: 8})]),
                    batch=[0], notebook=[HOUR], sky=[2 * HOUR], flow=[3 * HOUR])

    def test_a_login_without_a_spelling_ends_in_the_hash_of_the_policy(self):
        """tests/e2e/test_users.py compares more logins with the policy itself."""
        logins = {"plain": "Ann_B-2", "oidc": f"oidc:{LOGIN}", "han": "张伟", "url": "https://id.example/v2#ann+gpu",
                  "twin": NAMED}
        found = users_everywhere({name: ({}, {HUB: login}) for name, login in logins.items()})
        self.assertEqual([found["plain"], found["oidc"], found["han"]],
                         ["Ann_B-2", f"oidc__{NAMED}", "user--3287696d0f6c"])
        self.assertRegex(found["url"], r"^ann\.gpu--[0-9a-f]{12}$")
        self.assertRegex(found["twin"], r"^ann\.at\.lab\.example--[0-9a-f]{12}$")

    def test_the_launchers_label_serves_without_a_usable_annotation(self):
        marks = {"empty": ({HUB: "bo"}, {HUB: ""}), "long": ({SKY: "bo"}, {SKY: "a" * 254})}
        self.assertEqual(users_everywhere(marks), dict.fromkeys(marks, "bo"))

    def test_no_annotation_overrides_the_label_that_name_users_writes(self):
        marks = {f"j{i}": ({USER: NAMED}, {key: "bo"}) for i, key in enumerate((USER, HUB, SKY, FLOW))}
        self.assertEqual(users_everywhere(marks), dict.fromkeys(marks, NAMED))


class Filters(unittest.TestCase):
    MARKS = MARKS | {"other": ({USER: "bo"}, {}), "hashed": ({}, {SKY: "ann+gpu@lab.example"})}
    WANTED = ((LOGIN, set(MARKS) - {"other", "hashed"}), (NAMED, set(MARKS) - {"other", "hashed"}),
              ("bo,ann+gpu@lab.example", {"other", "hashed"}), ("ann", set()))

    def test_jobs(self):
        with serving([*nodes(1), *launched(self.MARKS)]) as server:
            for login, wanted in self.WANTED:
                words = "jobs", "-A", "-o", "json", "--user", login
                self.assertEqual(set(users(muster(server, *words, "--fresh").stdout)), wanted)
                with rights(server, VIEWER):
                    self.assertEqual(set(users(muster(server, *words).stdout)), wanted)

    def test_history(self):
        for login, wanted in self.WANTED:
            found = Cluster(launched(self.MARKS, ran=HOUR)).run("history", "-o", "json", "--user", login)
            self.assertEqual(set(users(found, "jobs")), wanted)

    def test_the_accounts_also_where_they_hold_the_login_itself(self):
        kept = accounts({"a": {NAMED: [7200, 1, 0, 0], LOGIN: [3600, 1, 0, 0], "bo": [900, 1, 0, 0]}})
        with serving([*nodes(1), *queues(team("a", 8)), kept]) as server:
            answer = muster(server, "history", "--by", "user", "-o", "json", "--user", LOGIN).stdout
            totals = json.loads(answer)["totals"]
            self.assertEqual({row["user"]: row["gpuHours"] for row in totals}, {NAMED: 4, LOGIN: 2})  # two months


if __name__ == "__main__":
    main()
