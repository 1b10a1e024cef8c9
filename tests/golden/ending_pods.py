"""A job evicts nothing while pods that are ending anyway make room for it."""

import copy

from timeline import HOUR, Case, Run, job, main, nodes, service, team

BLINK = 6 * HOUR
# The service's rights come from its priority, or from a guarantee that covers its peak.
RIGHTS = ("high", []), (None, [team("a", 32), team("b", 8)])


def scaled(o, at, replicas):
    o = copy.deepcopy(o)
    o["metadata"]["annotations"] = {"simulate.muster/arrive-at": f"{at}s"}
    o["spec"]["replicas"] = replicas
    return o


class Services(Case):
    """A service has two of five nodes, and a training the others."""

    def blink(self, rank, teams, low=1, **how):
        chat = service("Deployment", "a/chat", rank=rank, **how)
        return Run(nodes(5), chat, job("b/train", 3, at=180), scaled(chat, BLINK, low), scaled(chat, BLINK + 15, 2),
                   teams=teams)

    def test_a_replica_that_returns_takes_its_own_hold(self):
        for rank, teams in RIGHTS:
            for low in 0, 1:
                with self.subTest(rank=rank, low=low):
                    self.expect(self.blink(rank, teams, low), chat=[0, BLINK + 30])

    def test_so_does_one_that_is_applied_again(self):
        for rank, teams in RIGHTS:
            first, second = (service("Deployment", "a/chat", rank=rank, **when)
                             for when in ({"delete": BLINK}, {"at": BLINK + 15}))
            self.expect(Run(nodes(5), first, job("b/train", 3, at=180), second, teams=teams), chat=[0, BLINK + 30])

    def test_a_replica_of_equal_priority_still_keeps_its_node_from_a_waiting_job(self):
        chat = service("Deployment", "a/chat")
        run = Run(nodes(2), chat, job("waiting", at=180), scaled(chat, BLINK, 1), scaled(chat, BLINK + 15, 2))
        self.expect(run, chat=[0, BLINK + 30], waiting=[])


if __name__ == "__main__":
    main()
