"""Further nodes with scripted kubelets, for a job with more pods than the real nodes can run."""
import contextlib
import time
from collections.abc import Iterator

from harness import hollow
from harness.api import ApiError
from harness.env import condition

from .cluster import GPU, GPUS, Cluster

PREFIX = "scripted"
LONGEST_BACKOFF_SECONDS = 600


class ScriptedNodes(hollow.GracefulNodes):
    """An evicted pod keeps running until the test calls `fail`."""

    def _act(self, pod: dict) -> None:
        saving = pod["status"]["phase"] == "Running" and condition(pod, "DisruptionTarget")[0] == "True"
        if pod["spec"]["nodeName"].startswith(PREFIX) and not saving:
            super()._act(pod)

    def fail(self, pod: dict) -> None:
        """The end is dated back, so that the Job controller replaces the pod without its delay."""
        end = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - LONGEST_BACKOFF_SECONDS))
        try:
            hollow.report(self.api, pod, "Failed", False, {"exitCode": 1, "reason": "Error", "finishedAt": end})
        except ApiError as error:
            if error.status != 404:  # A JobSet's Job deletes the other pods when one has failed.
                raise

    def succeed(self, pod: dict) -> None:
        hollow.report(self.api, pod, "Succeeded", False)


@contextlib.contextmanager
def nodes(env: Cluster, count: int) -> Iterator[ScriptedNodes]:
    """Cordons the real nodes for the rest of the test."""
    env.plane.kubectl("cordon", *env.nodes)
    scripted = ScriptedNodes(env.api).start()
    try:
        scripted.add_nodes(count, PREFIX, extended={GPU: str(GPUS)})
        yield scripted
    finally:
        scripted.stop()
        for name in scripted.nodes:
            env.api.delete(f"/api/v1/nodes/{name}")
