"""Owed GPU hours in a replay. The team `hog` fills the cluster until hour 3, and cannot be evicted."""
import json
import tempfile
import unittest

from traces import GPU, muster, pod

HOG = {"name": "hog", "reclaimable": False}
NODES = "--nodes", f"4:cpu=64,{GPU}=8"
POOLS = ("--pool-label", f"{GPU}.product",
         *(word for model in ("H100", "T4")
           for word in ("--nodes", f"2:{GPU}=8,name={model.lower()},label:{GPU}.product={model}")))


def queue(name, gpus=0, **fields):
    return {"name": name, "guarantee": {GPU: gpus}, **fields}


def job(gpus, team="a", at=1, user="u", model="", cpu=0):
    """By default, the job waits for two hours."""
    return f"{at * 3600},{(5 - at) * 3600},{gpus},{team},{user},{model},{cpu}\n"


def replay(queues, jobs, *flags, nodes=NODES, hogs=4):
    rows = "submit,duration,gpus,team,user,gpu_model,cpu\n" + "0,10800,8,hog,h,,0\n" * hogs + "".join(jobs)
    with tempfile.NamedTemporaryFile("w") as file:
        print(json.dumps([HOG, *queues]), file=file, flush=True)
        _, out, err = muster("--trace", "-", *nodes, *(flag.replace("QUEUES", file.name) for flag in flags), text=rows)
    assert out, err
    return out


def owed(queues, jobs, *flags, **cluster):
    (run,) = json.loads(replay(queues, jobs, "--queues=QUEUES", "-ojson", *flags, **cluster))["runs"]
    return round(run["owedGPUHours"], 1)


class Owed(unittest.TestCase):
    def test_jobs_that_fit_count_up_to_the_unused_guarantee(self):
        for sizes, hours in ([4], 8), ([1, 4], 10), ([4, 4, 4], 16), ([5, 5], 16), ([16], 0), ([16, 2], 4):
            self.assertEqual(owed([queue("a", 16)], [job(8, at=0), *map(job, sizes)], hogs=3), hours, sizes)

    def test_teams_add_up_and_a_borrower_is_owed_nothing(self):
        self.assertEqual(owed([queue("a", 16), queue("b", 8)], [job(16), job(4, "b", at=2), job(4, "other")]), 36)

    def test_the_wait_for_victims_counts(self):
        self.assertEqual(owed([queue("a", 24)], [job(24, "other", at=0), job(24)], hogs=1), 24 * 30 / 3600)

    def test_until_ends_the_sum(self):
        self.assertEqual(owed([queue("a", 8)], [job(8)], "--until=90m"), 4)

    def test_pods_of_the_manifests_use_the_guarantee(self):
        with tempfile.NamedTemporaryFile("w") as file:
            print(json.dumps(pod("old", 8)), file=file, flush=True)
            self.assertEqual(owed([queue("a", 12, namespaces=["default"])], [job(4)] * 3, "-f", file.name, hogs=3), 8)

    def test_a_department_is_owed_its_guarantee_once(self):
        tree = [queue("d", 16), queue("a", 4, parent="d"), queue("b", 8, parent="d")]
        self.assertEqual(owed(tree, [job(16)]), 32)
        self.assertEqual(owed(tree, [job(16), job(8, "b")]), 32)
        self.assertEqual(owed(tree, [job(8, "b")]), 16)

    def test_a_sibling_that_fills_the_departments_limit_is_no_excuse(self):
        tree = [queue("d", 16, limit={GPU: 16}), queue("a", 8, parent="d"), queue("b", parent="d", reclaimable=False)]
        self.assertEqual(owed(tree, [job(16, "b", at=0), job(8)], hogs=0), 32)

    def test_nothing_is_owed_beyond_a_teams_own_limits(self):
        jobs = [job(8, at=0, cpu=1), job(4, cpu=9), job(4, cpu=9), job(4, user="v", cpu=1)]
        for fields, hours in (({}, 24), ({"limit": {GPU: 16}}, 16), ({"limit": {"cpu": 9}}, 8), ({"closed": True}, 0),
                              ({"userLimit": {GPU: 8}}, 8), ({"userLimit": {GPU: 12}}, 16),
                              ({"maxRunningJobs": 1}, 0), ({"maxRunningJobs": 2}, 8)):
            self.assertEqual(owed([queue("d", 32), queue("a", parent="d", **fields)], jobs, hogs=3), hours, fields)

    def test_a_pools_guarantee_counts_for_jobs_that_can_run_there(self):
        team = queue("a", guarantee={f"{GPU}@H100": 8, f"{GPU}@T4": 4})
        for jobs, hours in (([job(8, model="h100")], 16), ([job(8, model="t4")], 0), ([job(4)], 8),
                            ([job(4)] * 4, 24), ([job(4, model="t4")] * 2, 8)):
            self.assertEqual(owed([team], jobs, nodes=POOLS), hours, jobs)

    def test_each_format_has_the_figure_for_the_runs_with_queues(self):
        case = [queue("a", 8)], [job(8)], "--compare=queues=QUEUES"
        self.assertRegex(replay(*case), r"Owed GPU hours +- +16\.0\n")
        self.assertRegex(replay(*case, "-ohtml"), r"Owed GPU hours.*>16\.0")
        self.assertEqual([run["owedGPUHours"] for run in json.loads(replay(*case, "-ojson"))["runs"]], [None, 16])
        self.assertNotIn("Owed", replay(*case[:2]))


if __name__ == "__main__":
    unittest.main()
