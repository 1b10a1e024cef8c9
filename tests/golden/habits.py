"""What users of kubectl and Helm are used to also works with muster."""

import unittest

from dumps import GPU, dump, muster, spec
from stored_jobs import HOUR, job, nodes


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
