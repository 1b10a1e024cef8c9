"""Manifests that do not name muster run as gangs on dedicated nodes, after `helm install` and one label."""
from harness import charts

from .scenarios import late_launcher, too_large
from .workloads import JOBSET_EXCLUSIVE, LWS_LEADER_READY, MPI, TRAINER

CASES = [(TRAINER, too_large), (MPI, too_large), (MPI, late_launcher), (JOBSET_EXCLUSIVE, too_large),
         (LWS_LEADER_READY, too_large)]


def as_test(workload, scenario):
    def test(env):
        env.namespace()
        unchanged = workload.edited({f"{spec}.schedulerName": None for spec in workload.pod_specs})
        assert "muster" not in str(unchanged.render(env, "one"))
        with (charts.dedicated(env, env.hollow.nodes, "scheduler=muster"),
              charts.release(env, "adoptNamespaces=true", "dedicatedNodes.scheduler=muster")):
            charts.adopt(env)
            scenario(env, unchanged)
    test.__name__, test.operators = f"adopted_{workload.name}_{scenario.__name__}", workload.operators
    return f"{test.__name__}: {scenario.__doc__}", test


def tests():
    return [as_test(*case) for case in CASES]
