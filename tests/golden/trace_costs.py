"""A replay says which teams pay for the guarantees, and warns of guarantees that suit neither jobs nor nodes."""
import json
import re
import unittest

from trace_owed import GPU, POOLS, job, queue, replay

# Team b evicts the large job of a at hours 1 and 3.
TEAMS = [queue("a", 24), queue("b", 8)]
JOBS = [job(32, at=0), "3600,3570,8,b,u,,0\n", "10800,3570,8,b,u,,0\n"]
TOO_LARGE = "team a has 1 job of 32 GPUs, above its guarantee of 24"


def report(queues, jobs, *flags, hogs=0, **cluster):
    return json.loads(replay(queues, jobs, "--queues=QUEUES", "-ojson", *flags, hogs=hogs, **cluster))


def costs(answer, key):
    return {team: round(figures[key], 1) for team, figures in answer["runs"][0]["costsByTeam"].items()}


class Costs(unittest.TestCase):
    def test_the_victim_loses_work_and_the_claimant_is_owed(self):
        answer = report(TEAMS, JOBS)
        for key, a, b in (("evictions", 2, 0), ("mostEvictionsOfOneJob", 2, 0), ("lostGPUHours", 64, 0),
                          ("owedGPUHours", 0, 0.1), ("jobsAboveGuarantee", 1, 0)):
            self.assertEqual(costs(answer, key), {"a": a, "b": b}, key)

    def test_each_team_has_its_own_debt(self):
        answer = report([queue("a", 16), queue("b", 8)], [job(16), job(4, "b", at=2)], hogs=4)
        self.assertEqual(costs(answer, "owedGPUHours"), {"a": 32, "b": 4, "hog": 0})

    def test_text_and_page(self):
        for flags in (), ("-ohtml",):
            out = replay(TEAMS, JOBS, "--queues=QUEUES", "--compare=reclaim=Never", *flags, hogs=0)
            words = " ".join(re.sub("<.*?>", " ", out).split())
            self.assertEqual(words.count("Warning: " + TOO_LARGE), 1)
            self.assertIn("Team a bears 100% of that, and one of its jobs is evicted 2 times", words)
            self.assertIn("a simulated 2 64.0 0.0 reclaim=Never 0 0.0 0.0 b simulated 0 0.0 0.1 "
                          "reclaim=Never 0 0.0 32.0", words)

    def test_a_teams_name_stays_text(self):
        jobs = [job(32, "<i>\x1b[2J", at=0), *JOBS[1:]]
        for flags, markup in ((), "\x1b"), (("-ohtml",), "<i>"):
            out = replay([queue("default", 24), TEAMS[1]], jobs, "--queues=QUEUES", *flags, hogs=0)
            self.assertRegex(out, "(?s)2J has 1 job.*2J bears")
            self.assertNotIn(markup, out)


class Warnings(unittest.TestCase):
    def test_a_job_above_its_guarantee(self):
        for queues, expected in ((TEAMS, [TOO_LARGE]), ([queue("a", 32)], []), ([queue("a"), TEAMS[1]], []),
                                 ([queue("d", 24), queue("a", parent="d")], [TOO_LARGE])):
            self.assertEqual(report(queues, [job(32), job(40)])["warnings"], expected, queues)

    def test_pools_do_not_add_up(self):
        team = queue("a", guarantee={f"{GPU}@H100": 8, f"{GPU}@T4": 8})
        self.assertEqual(report([team], [job(8), job(16)], nodes=POOLS)["warnings"],
                         ["team a has 1 job of 16 GPUs, above its guarantee of 8"])

    def test_the_three_largest_teams_are_named(self):
        answer = report([queue(name, 1) for name in "abcd"], [job(2 + i, name) for i, name in enumerate("abcd")])
        self.assertEqual([text[:6] for text in answer["warnings"]], ["team d", "team c", "team b", "4 team"])

    def test_guarantees_above_the_cluster_name_their_run(self):
        (text,) = report(TEAMS, [job(8)], "--compare=nodes=-1")["warnings"]
        self.assertRegex(text, "^in nodes=-1, .*guarantees.* 32 .* 24")


if __name__ == "__main__":
    unittest.main()
