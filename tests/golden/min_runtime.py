"""During a borrower's minRuntime the lender waits, and evicts no covered job in its place."""

from timeline import HOUR, Case, Run, job, main, node, nodes, pod, team
from timeline_dumps import ask, dump

UNPROTECTED = {"protectCovered": False}  # By default, no covered job goes in any case.


def teams(guarantee=16):
    return [team("a", 16, minRuntime="2h"), team("b", guarantee)]


class YoungBorrower(Case):
    def claim(self, size=2, **how):
        jobs = job("a/train", 2), job("a/try", 2, at=5 * HOUR, **how), job("b/claim", size, at=6 * HOUR)
        return Run(nodes(4), *jobs, teams=teams(), queues=UNPROTECTED)

    def test_the_borrower_goes_once_its_time_is_over(self):
        for size in 1, 2:
            self.expect(self.claim(size), {"try": [7 * HOUR]}, claim=[7 * HOUR + 30])

    def test_nothing_is_evicted_if_it_ends_before(self):
        self.expect(self.claim(run=HOUR + 600), claim=[6 * HOUR + 600])

    def test_a_new_leader_waits_too_and_explain_names_the_rule(self):
        text = dump(self.claim(), 6 * HOUR + 600)
        assert '"delete"' not in ask(text, "simulate", "--until", "0s", "-o", "effects")
        assert "minRuntime" in ask(text, "explain", "-nb", "job/claim")


class OtherNodes(Case):
    """The claim needs a node of the covered job."""

    def claim(self, *borrowers):
        cluster = nodes(2), node("m0"), node("m1")
        covered = [pod(f"a/old{i}", on=f"n{i}", grace=30) for i in range(2)]
        return Run(*cluster, covered, *borrowers, pod("b/claim", at=5 * HOUR + 60, on="n0"), teams=teams(8),
                   queues=UNPROTECTED)

    def test_the_claim_waits_for_one_min_runtime_at_most(self):
        self.expect(self.claim(pod("a/young", at=5 * HOUR, on="m0")), {"old0": [7 * HOUR]}, claim=[7 * HOUR + 30])

    def test_a_stream_of_borrowers_does_not_stall_it(self):
        stream = [pod(f"a/young{i}", at=(4 + i) * HOUR, run=5400, on=f"m{i % 2}") for i in range(8)]
        self.expect(self.claim(stream), {"old0": [6 * HOUR + 1800]}, claim=[6 * HOUR + 1830])

    def test_an_old_borrower_delays_nothing(self):
        self.expect(self.claim(pod("a/young", at=HOUR, on="m0")), {"old0": [5 * HOUR + 60]})


if __name__ == "__main__":
    main()
