"""Jobs that are exempt from team queues reserve nodes beside the teams' jobs, and never the same ones."""
import itertools
import json
import re

from timeline import HOUR, Case, Run, job, main, nodes, pod, team


class Turns(Case):
    def test_in_any_order(self):
        running = [pod(f"a/r{i}", run=(i + 1) * HOUR, deadline=(i + 1) * HOUR + 1) for i in range(3)]
        for names in itertools.permutations(["x/e1", "x/e2", "a/t"]):
            with self.subTest(names):
                run = Run(nodes(3), running, [job(name, at=10) for name in names], teams=[team("a")],
                          queues={"exemptNamespaces": ["x"]}, until=320)
                reserved = {json.loads(line)["object"]: found[1] for line in run.text.splitlines()
                            if (found := re.search(r"\[nodes (\w+)\]", line))}
                self.assertGreater(len(reserved), 1)
                self.assertEqual(len(set(reserved.values())), len(reserved), reserved)


if __name__ == "__main__":
    main()
