#!/usr/bin/env python3
"""The reports give GPUs that come by DRA the words and counts of a device plugin's."""

import json
import unittest

from builders import muster
from dra_forms import DRA, DRIVER, template
from foretold_runs import scene
from foretold_sites import GPU, GPUS, Form, Job, Site
from stored_jobs import Cluster, job, stored
from timeline import HOUR, main

SITE = Site(2, frozenset(), (Job("j00", "a", 1, 9 * HOUR, 1, 8), Job("j01", "a", 60, HOUR, 2, 8),
                             Job("j99", "a", 120, HOUR, 3, 8)))


class Forms(unittest.TestCase):
    def test_causes_and_counts(self) -> None:
        for gpus in GPUS:
            with self.subTest(gpus), scene(SITE, Form(gpus)) as seen:
                causes = {row["name"]: row.get("cause") for row in seen.ask("jobs", "-A")["items"]}
                assert (causes["j01"], causes["j99"]) == (f"not enough {GPU}", "larger than the cluster"), causes
                amounts = seen.ask("top", "namespaces", "-A")["namespaces"][0]["resources"]
                assert sum(amounts.get(name, {}).get("requested", 0) for name in (GPU, DRIVER)) == 48, amounts
                for live in False, True:
                    assert [row["gpus"] for row in seen.ask("history", "-A", live=live)["jobs"]] == [8]

    def test_a_job_with_ephemeral_volumes_can_shrink(self) -> None:
        site = SITE._replace(nodes=4, jobs=(SITE.jobs[0]._replace(pods=2), SITE.jobs[1]._replace(pods=4)))
        for volume in "none", "ephemeral":
            with scene(site, Form(volume=volume)) as seen:
                assert seen.ask("explain", "job/j01", "-n", "a")[0]["fixes"][0]["kind"] == "shrinkJob", volume


def gpus_in_history(entry: dict, *others: dict) -> float | None:
    """The job has two finished pods with that entry of resourceClaims."""
    objects = job("lab/j", 2 * HOUR, on=[0, 1], ran=HOUR, gpus=0)
    for pod in objects[1:]:
        pod["spec"]["resourceClaims"] = [{"name": "gpus"} | entry]
    with open("history.json", "w") as file:
        file.write(Cluster(objects, others).text)
    return json.loads(muster("history", "-f", "history.json", "-o", "json"))["jobs"][0]["gpus"]


class History(unittest.TestCase):
    def test_a_template_stands_in_for_claims_that_are_gone(self) -> None:
        assert gpus_in_history({"resourceClaimTemplateName": "t"}, template("lab/t", count=4)) == 8
        assert gpus_in_history({"resourceClaimTemplateName": "t"}, template("lab/t")) == 2

    def test_other_devices_and_namespaces_do_not_count(self) -> None:
        for other in (template("lab/t", deviceClassName="dra.net"), template("lab/t", adminAccess=True),
                      template("ops/t")):
            assert not gpus_in_history({"resourceClaimTemplateName": "t"}, other), other

    def test_a_shared_claim_counts_once_as_it_is_allocated(self) -> None:
        results = [{"request": "gpus", "driver": DRIVER, "pool": "p", "device": f"gpu-{i}"} for i in range(6)]
        claim = stored(DRA, "ResourceClaim", "lab/c", spec=template("t", allocationMode="All")["spec"]["spec"],
                       status={"allocation": {"devices": {"results": results}}})
        assert gpus_in_history({"resourceClaimName": "c"}, claim) == 6


if __name__ == "__main__":
    main()
