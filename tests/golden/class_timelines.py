"""A simulated pod gets the priority that the PriorityClasses give when it is created."""
import json
import subprocess
from pathlib import Path

from builders import MUSTER, make, muster
from timeline import HOUR, Case, Run, job, main, nodes, pod, times


def priority_class(name, value, at=0, delete=0, default=True):
    o = make("PriorityClass", name, "scheduling.k8s.io/v1", value=value, globalDefault=default)
    o["metadata"]["annotations"] = times(at, delete=delete)
    return o


def priorities(*objects):
    Path("in.yaml").write_text("\n".join(map(json.dumps, [*nodes(1), *objects])))
    text = muster("simulate", "-f", "in.yaml", "-o", "json")
    assert text.startswith("{"), text
    pods = [o for o in json.loads(text)["items"] if o["kind"] == "Pod"]
    return {o["metadata"]["name"].partition("-")[0]: o["spec"]["priority"] for o in pods}


def diagnostics(*objects):
    Path("in.yaml").write_text("\n".join(map(json.dumps, [*nodes(1), *objects])))
    done = subprocess.run([MUSTER, "simulate", "-f", "in.yaml"], capture_output=True, text=True, check=False)
    return done.returncode, done.stderr


def early_and_late(**how):
    return [form(name, gpus=1, at=at, **how) for form, names in ((pod, "ab"), (job, "cd"))
            for name, at in zip(names, (60, 2 * HOUR), strict=True)]


class Defaults(Case):
    def test_a_job_that_comes_after_a_new_default_evicts_one_from_before(self):
        run = Run(nodes(1), job("veteran", run=9 * HOUR), priority_class("normal", 5, 2 * HOUR),
                  job("newcomer", at=3 * HOUR, run=HOUR))
        self.expect(run, {"veteran": [3 * HOUR]}, newcomer=[3 * HOUR + 30])

    def test_one_default_replaces_another(self):
        new = priority_class("new", 7, HOUR)
        for old in ([priority_class("old", 5, delete=HOUR)],
                    [priority_class("old", 5), priority_class("old", 5, HOUR, default=False)]):
            self.assertEqual(priorities(*old, new, *early_and_late()), {"a": 5, "b": 7, "c": 5, "d": 7})

    def test_a_deleted_default_gives_nothing(self):
        self.assertEqual(priorities(priority_class("old", 5, delete=HOUR), *early_and_late()),
                         {"a": 5, "b": 0, "c": 5, "d": 0})

    def test_two_defaults_at_one_time_are_refused(self):
        classes = [priority_class("new", 7, HOUR), priority_class("old", 5, delete=2 * HOUR)]
        for order in classes, classes[::-1]:
            code, text = diagnostics(*order)
            self.assertEqual(code, 2)
            self.assertIn("PriorityClass old is already marked as default", text)

    def test_an_update_of_a_pod_keeps_its_priority(self):
        self.assertEqual(priorities(pod("p"), priority_class("new", 7, HOUR), pod("p", at=2 * HOUR)), {"p": 0})


class Names(Case):
    def test_a_class_that_is_created_again_has_its_new_value(self):
        classes = priority_class("c", 5, delete=HOUR, default=False), priority_class("c", 7, HOUR + 1, default=False)
        self.assertEqual(priorities(*classes, *early_and_late(rank="c")), {"a": 5, "b": 7, "c": 5, "d": 7})
        self.assertEqual(diagnostics(*classes, *early_and_late(rank="c")), (0, ""))

    def test_a_class_that_comes_later_is_a_warning(self):
        code, text = diagnostics(priority_class("c", 5, HOUR, default=False), *early_and_late(rank="c"))
        self.assertEqual((code, text.count("PriorityClass c does not exist at that time")), (0, 2), text)


if __name__ == "__main__":
    main()
