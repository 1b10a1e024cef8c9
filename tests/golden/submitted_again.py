"""A simulated Job that is deleted and submitted again gets new pods at once, as from a real controller."""
from timeline import HOUR, Case, Run, job, job_set, main, nodes, service


def deleted(o):
    o["metadata"]["annotations"]["simulate.muster/delete-at"] = "1h"
    return o


class NewPods(Case):
    """The old pods take two minutes to end, and other nodes are free."""

    def test_a_job_does_not_wait_for_its_old_pods(self):
        run = Run(nodes(4), deleted(job("j", 2, grace=120)), job("j", 2, at=HOUR + 2))
        self.expect(run, j=[0, HOUR + 2])
        self.assertEqual(run.nodes["j"], ["n2", "n3"])

    def test_nor_does_a_job_set(self):
        run = Run(nodes(2), deleted(job_set(job("j", grace=120))), job_set(job("j"), at=HOUR + 2))
        self.expect(run, j=[0, HOUR + 2])

    def test_a_stateful_set_waits_because_its_pods_keep_their_names(self):
        run = Run(nodes(2), service("StatefulSet", replicas=1, delete=HOUR, grace=120),
                  service("StatefulSet", replicas=1, at=HOUR + 2))
        self.expect(run, s=[0, HOUR + 120])


if __name__ == "__main__":
    main()
