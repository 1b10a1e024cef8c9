"""Evicted JobSets, on the control planes of test_returning.py."""
from collections.abc import Callable, Iterator
from pathlib import Path

from harness.evicted import NO_RETRY, Case, rule
from harness.trials import OLDEST, PLAIN, WORKLOADS, own_plane, trials

CASES = {
    "jobset": Case(kind="JobSet", size=8),
    "no-retry": Case(NO_RETRY, kind="JobSet", size=4),
    "exit0": Case(kind="JobSet", size=4, exit_code=0),
    "restarts": Case(NO_RETRY, kind="JobSet", size=4, max_restarts=3),
    "single": Case(NO_RETRY, kind="JobSet"),
    # The JobSet restarts all ranks, because it has lost only some, or because it asks for that.
    "part": Case(NO_RETRY, kind="JobSet", size=4, take=1, max_restarts=3, counted=True),
    "recipe": Case(NO_RETRY | rule("FailJob"), kind="JobSet", size=4, max_restarts=3, counted=True),
    "single-cpu": Case(NO_RETRY, kind="JobSet", accelerator=False, counted=True, fails="FailedJobs"),
}


def tests(addons: Callable[[], Path]) -> Iterator[tuple[str, Callable]]:
    for name, flavour in ("oldest", OLDEST), ("plain", PLAIN), ("native", WORKLOADS):
        def test(outer, flavour=flavour) -> None:
            with (own_plane(outer, flavour, addons()) as env, trials(env, ("Job", "JobSet")) as shared,
                  env.scheduler()):
                shared.side_by_side(CASES)
        test.__name__, test.operators = f"returning_jobset_{name}", ("jobset",)
        yield f"{test.__name__}: with {flavour}, evicted JobSets return, or restart as they ask", test
