"""A MIG partition counts as its part of the card that its node has."""

import subprocess

from builders import GPU, MUSTER, muster
from timeline import Case, Run, main, node, pod, team

A100, H100 = {"product": "NVIDIA-A100-SXM4-40GB"}, {"product": "NVIDIA-H100-80GB-HBM3"}
SMALL = "nvidia.com/mig-1g.10gb"


def machine(name, resource, card, **how):
    o = node(name, gpus=0, labels={f"{GPU}.{key}": value for key, value in card.items()}, **how)
    o["status"]["allocatable"][resource] = 14
    return o


def started(resource, *machines, **how):
    """Returns how many of ten pods start under a limit of one card."""
    pods = [pod(f"ml/p-{i}", **how) for i in range(10)]
    for p in pods:
        p["spec"]["containers"][0]["resources"]["limits"] = {resource: 1}
    return Run(*machines, pods, teams=[team("ml", limit=1)], until=600).text.count('"op":"bind"')


def log():
    command = [MUSTER, "simulate", "-f", "in.yaml", "--config", "config.yaml", "-v", "2", "-o", "effects"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stderr


class Cards(Case):
    def test_queues_and_the_log_count_by_the_card(self):
        for profile, card, count in [("1g.10gb", A100, 4), ("1g.10gb", {"memory": "40960"}, 4), ("1g.10gb", H100, 8),
                                     ("1g.10gb", {}, 8), ("1g.35gb", {"product": "NVIDIA-H200"}, 4),
                                     ("1g.35gb", {"product": "NVIDIA-GB300"}, 8), ("1g.36gb", {}, 4),
                                     ("1g.70gb", {}, 4), ("1g.5gb", A100, 8)]:
            resource = f"nvidia.com/mig-{profile}"
            assert started(resource, machine("n", resource, card)) == count, (profile, card)
            assert log().count(f"pods=1 gpus={1 / count} reason=\"Fits") == count, (profile, card)

    def test_two_cards_in_one_cluster(self):
        both = machine("a", SMALL, A100), machine("h", SMALL, H100)
        assert [started(SMALL, *both, on=name) for name in "ah"] == [4, 8]

    def test_nodes_and_labels_may_come_later(self):
        assert started(SMALL, machine("a", SMALL, A100, at=60)) == 4
        assert started(SMALL, machine("a", SMALL, A100), machine("a", SMALL, H100, at=60)) == 8

    def test_the_strategy_single_is_named(self):
        warning = "MIG strategy single, so each partition counts as a whole GPU in guarantees and limits"
        for suffix in ("-MIG-1g.10gb", ""):
            assert started(GPU, machine("n", GPU, {"product": H100["product"] + suffix})) == 1
            for text in (log(), muster("doctor", "-A", "-f", "in.yaml", "--config", "config.yaml", "-o", "json")):
                assert (warning in text) == bool(suffix), text


if __name__ == "__main__":
    main()
