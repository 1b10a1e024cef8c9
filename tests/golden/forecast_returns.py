#!/usr/bin/env python3
"""A forecast counts the pods that do not exist yet: the replacements of victims, and those that await a quota."""

import unittest

from foretold_runs import scene, seconds
from foretold_sites import Form, Job, Site
from stored_jobs import GPU, MINUTE, Cluster, job, nodes, stored
from timeline import HOUR, main

# j02 evicts j01 once j00 has ended at 1:00. j01 returns, and runs before j03.
EVICTING = Site(2, frozenset({"priorities"}), (
    Job("j00", "a", 1, HOUR, 1, 8, urgent=True), Job("j01", "a", 10, 9 * HOUR, 1, 8),
    Job("j02", "a", 60, HOUR, 2, 8, urgent=True), Job("j03", "a", 120, HOUR, 2, 8),
    Job("j99", "a", 180, HOUR, 3, 8)))


def hours_of_starts(site: Site, form: Form) -> dict[str, float]:
    with scene(site, form) as seen:
        rows = seen.ask("jobs", "-A")["items"]
    return {row["name"][:3]: round(at / HOUR, 1) for row in rows if (at := seconds(row.get("expectedStart")))}


def owned_by(version: str, kind: str, objects: list[dict]) -> list[dict]:
    _, pod = objects
    pod["metadata"]["ownerReferences"][0] |= {"apiVersion": version, "kind": kind}
    return [pod]


class Victims(unittest.TestCase):
    def test_without_templates_they_get_new_claims(self) -> None:
        for view in "dump", "redacted":
            for form in Form("extended"), Form("template"), Form("group"), Form(volume="ephemeral"):
                starts = hours_of_starts(EVICTING, form._replace(view=view))
                assert starts == {"j02": 1, "j03": 11}, (form, view, starts)

    def line(self, version: str, kind: str) -> list[list[dict]]:
        return [nodes(1), owned_by(version, kind, job("lab/low", HOUR, on=[0], deadline=5 * HOUR)),
                job("ops/urgent", MINUTE, deadline=HOUR, priority=9), job("ops/last", 0, deadline=HOUR, priority=-1)]

    def test_of_other_operators(self) -> None:
        for owner in ("batch.volcano.sh/v1alpha1", "Job"), ("grove.io/v1alpha1", "PodClique"):
            assert Cluster(*self.line(*owner)).waits() == [("urgent", 0), ("last", 360)], owner

    def test_a_step_of_a_workflow_stays_away(self) -> None:
        assert Cluster(*self.line("argoproj.io/v1alpha1", "Workflow")).waits() == [("urgent", 0), ("last", 60)]

    def test_they_wait_for_their_quota(self) -> None:
        """The lowered quota admits `low` only when `other` has ended at 1:30. It then evicts `last`."""
        quota = stored("v1", "ResourceQuota", "lab/q", HOUR, spec={"hard": {"pods": "1"}})
        other = job("lab/other", HOUR, on=[0], gpus=0, deadline=HOUR + 90 * MINUTE, priority=9)
        later = job("ops/later", 0, deadline=HOUR, priority=-2)
        c = Cluster(*self.line("grove.io/v1alpha1", "PodClique"), [quota], other, later)
        assert c.waits() == [("urgent", 0), ("last", 60), ("later", 450)], c.waits()


class Quota(unittest.TestCase):
    def test_refused_pods_join_the_line(self) -> None:
        quota = stored("v1", "ResourceQuota", "b/q", HOUR, spec={"hard": {f"requests.{GPU}": "8"}})
        second, _ = job("b/second", 30 * MINUTE, deadline=9 * HOUR)
        second["status"] = {}
        c = Cluster(nodes(1), [quota, second], job("b/first", HOUR, on=[0], deadline=2 * HOUR),
                    job("a/last", 0, deadline=HOUR, priority=-1))
        assert dict(c.waits("-A"))["last"] == 600, c.waits("-A")


if __name__ == "__main__":
    main()
