"""The estimated start in the condition Reserved is written when it matters, and not every minute."""

import json
import re

from timeline import HOUR, Case, Run, job, main, node, pod


def estimates(run):
    """Returns the second of each write, with the time of day that it gives."""
    patches = (json.loads(line) for line in run.text.splitlines() if '"op":"patch"' in line)
    found = ((e, re.search(r"estimated start \S+T(\d\d:\d\d)", json.dumps(e))) for e in patches)
    return [(int(float(e["at"][:-1])), start[1]) for e, start in found if start]


def after_the_loss_of_a_node(other_end):
    """The gang counts on a node that is free after three hours. That node is deleted after one."""
    first, other = pod("first", on="n1", deadline=3 * HOUR), pod("other", on="n2", run=other_end, deadline=other_end)
    return Run(node("n0"), node("n1", delete=HOUR), node("n2"), first, other, job("gang", 2, at=60))


class Estimates(Case):
    def test_a_large_move_is_written_at_once(self):
        run = after_the_loss_of_a_node(3 * HOUR + 1800)
        self.expect(run, gang=[3 * HOUR + 1800])
        assert estimates(run) == [(360, "03:00"), (HOUR, "03:30")], estimates(run)

    def test_a_small_move_is_written_once_it_is_a_quarter_of_the_wait(self):
        run = after_the_loss_of_a_node(3 * HOUR + 600)
        self.expect(run, gang=[3 * HOUR + 600])
        assert estimates(run) == [(360, "03:00"), (3 * HOUR - 4 * 600, "03:10")], estimates(run)


if __name__ == "__main__":
    main()
