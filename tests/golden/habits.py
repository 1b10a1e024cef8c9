"""What users of kubectl, Slurm and Helm are used to also works with muster."""

import json
import unittest

from dumps import GPU, dump, muster, spec
from stored_jobs import HOUR, Cluster, job, nodes, queues
from timeline import team


class FlagsFirst(unittest.TestCase):
    TEXT = dump([*nodes(2), *job("a/train", HOUR, on=[0]), *job("status/tune", HOUR, on=[1])])

    def test_the_answer_is_the_same(self):
        for flags in "-n a", "-na", "--namespace=a", "-A", "-A -o json", "-n status", "--seed 1 --no-expand":
            first = muster(*flags.split(), "jobs", text=self.TEXT, code=0).stdout
            self.assertEqual(first, muster("jobs", *flags.split(), text=self.TEXT, code=0).stdout)
            self.assertIn("job/t", first)

    def test_mistakes_go_to_the_right_command(self):
        for words, message in (("-n a job", 'unknown command "job"; did you mean jobs?'),
                               ("--namespce a jobs", "muster jobs: unknown flag --namespce"),
                               ("--nope jobs", "muster jobs: unknown flag --nope"),
                               ("--context top version", "muster version: unknown flag --context"),
                               ("--kubeconfig config --nope x", "muster scheduler: unknown flag --nope")):
            self.assertIn(message, muster(*words.split(), code=2).stderr)


class Words(unittest.TestCase):
    CLUSTER = Cluster(nodes(2), job("a/train", HOUR, on=[0, 1]),
                      queues(team("a", 8, minRuntime="90m", maxRuntime="48h"), team("b", 8)))

    def test_slurms_commands_point_to_their_counterparts(self):
        for word, own in {"squeue": "jobs", "sacct": "history", "sinfo": "top nodes", "sshare": "top queues"}.items():
            self.assertIn(f"did you mean muster {own}?", muster(word, code=2).stderr)

    def test_top_takes_the_singular(self):
        self.assertEqual(self.CLUSTER.run("top", "node", "n1"), self.CLUSTER.run("top", "nodes", "n1"))
        self.assertEqual(self.CLUSTER.run("top", "queue"), self.CLUSTER.run("top", "queues"))

    def test_top_without_headers_has_only_rows(self):
        for view, names in {"nodes": "n0 n1", "users": "a", "namespaces": "a", "queues": "a b"}.items():
            lines = self.CLUSTER.run("top", view, "--no-headers").splitlines()
            self.assertEqual([line.split()[0] for line in lines], names.split(), view)

    def test_a_queue_shows_its_time_limits(self):
        lines = self.CLUSTER.run("top", "queues", "-o", "wide").splitlines()
        self.assertEqual([line.split()[-2:] for line in lines[:3]],
                         [["MIN-RUNTIME", "MAX-RUNTIME"], ["1h30m", "2d"], ["-", "-"]])
        first = json.loads(self.CLUSTER.run("top", "queues", "-o", "json"))["queues"][0]
        self.assertEqual((first["minRuntimeSeconds"], first["maxRuntimeSeconds"]), (5400, 48 * HOUR))


class Helm(unittest.TestCase):
    def test_a_hook_is_no_replica(self):
        labels = {"app": "serve"}
        serve = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "serve"}, "spec": {
            "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec(8)}}}
        for hook in "test", "pre-install,post-upgrade":
            pod = {"apiVersion": "v1", "kind": "Pod", "spec": spec(0),
                   "metadata": {"name": "check", "labels": labels, "annotations": {"helm.sh/hook": hook}}}
            for items in [serve, pod], [pod, serve]:
                self.assertIn(GPU, muster("simulate", "--nodes", "2:cpu=4", items=items, code=3).stdout)


if __name__ == "__main__":
    unittest.main()
