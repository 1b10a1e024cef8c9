"""An elastic job that has lost its master or rank 0 yields its other pods like a whole one."""

from builders import make
from elastic_jobs import each, elastic, node, nodes
from timeline import HOUR, Case, Run, job, main, pod, team
from timeline_dumps import ask, dump

FILLER = make("PriorityClass", "filler", "scheduling.k8s.io/v1", value=-10, preemptionPolicy="Never")
FORMS = ("flat", "master", "tasks")


def bereft(form, name, least, most, rank=None):
    """Returns the job and the nodes that it fills. Its first pod loses its node after an hour."""
    o = elastic(form, name, least, most, at=60)
    roles = o["spec"].get("tasks") or o["spec"]["pytorchReplicaSpecs"].values()
    for role in roles:
        role["template"]["spec"] |= {"priorityClassName": rank} if rank else {}
    return [o, node("m0", delete=HOUR), *(node(f"m{i}") for i in range(1, most))]


def evicted(run):
    return {name: times for name, times in run.evictions.items() if max(times) >= 2 * HOUR}


class EmptyMinimum(Case):
    @each("flat", "tasks")
    def test_a_teammate_evicts_one_of_the_covered_fillers(self, form):
        fillers = pod("a/old", rank="filler", on="n0"), bereft(form, "a/fill", 1, 3, "filler")
        run = Run(FILLER, nodes(1), *fillers, pod("a/urgent", at=2 * HOUR), teams=[team("a", 32)])
        assert run.starts["urgent"] == [2 * HOUR + 30], (run.starts, run.evictions)
        for command in ("explain", "-na", "urgent"), ("jobs", "-A"), ("forecast", "-A"), ("doctor", "-A"):
            assert "urgent" in ask(dump(run, 2 * HOUR + 5), *command) or command[0] == "doctor"

    @each("flat", "tasks")
    def test_the_time_limit_still_ends_its_turn(self, form):
        teams = [team("a"), team("f", priority=-1, maxRuntime="1m")]
        run = Run(FILLER, bereft(form, "f/fill", 1, 3, "filler"), pod("a/borrower", at=2 * HOUR), teams=teams)
        assert run.starts["borrower"] == [2 * HOUR + 30], (run.starts, run.evictions)


class Borrowed(Case):
    @each(*FORMS)
    def test_the_owner_reclaims_the_spare_workers(self, form):
        for size in 1, 2:
            teams = [team("a", 40 - 8 * size), team("b", 8 * size)]
            run = Run(bereft(form, "a/fit", 3, 6), job("b/claim", size, at=2 * HOUR), teams=teams)
            assert (run.starts["claim"], evicted(run)) == ([2 * HOUR + 30], {"fit": [2 * HOUR]}), run.starts
            assert sum(o["kind"] == "Pod" and "nodeName" in o["spec"] for o in run.snapshot(3 * HOUR)) == 5

    @each(*FORMS)
    def test_the_covered_workers_stay(self, form):
        run = Run(bereft(form, "a/fit", 3, 6), pod("b/claim", at=2 * HOUR), teams=[team("a", 40), team("b", 8)])
        assert (run.starts["claim"], evicted(run)) == ([], {}), (run.starts, run.evictions)


if __name__ == "__main__":
    main()
