"""Placeholders are made anew when their gang has lost its place, and that causes no loop of attempts."""

import json

from timeline import Case, Run, main, nodes, pod


def driver(name, minimum, **how):
    groups = [{"name": n, "minMember": m, "minResource": {"cpu": "1"}} for n, m in (("d", minimum), ("e", 2))]
    p = pod(name, gpus=0, **how)
    p["metadata"]["labels"] = {"applicationId": "app"}
    p["metadata"]["annotations"] |= {"yunikorn.apache.org/task-groups": json.dumps(groups),
                                     "yunikorn.apache.org/task-group-name": "d"}
    return p


def attempts(*pods):
    return Run(nodes(1), *pods, placeholders="Always", until=120).text.count('"op":"attempt"')


class Attempts(Case):
    def test_a_spare_member_that_fits_nowhere(self):
        assert 2 <= attempts(driver("done", 0, run=20), driver("huge", 0, cpu=100, at=10)) <= 5

    def test_a_binding_that_keeps_failing_backs_off(self):
        refused = driver("refused", 1)
        refused["metadata"]["annotations"]["simulate.muster/fail-bind"] = "1000"
        assert 5 <= attempts(refused) <= 20


if __name__ == "__main__":
    main()
