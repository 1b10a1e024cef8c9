"""A reservation on a real API server: its condition, backfill, and a restart."""
import re

from harness import procs
from harness.env import GROUPS, PODS, condition
from harness.tap import test
from test_binding import POOL, pool

ARGS = "pluginConfig: [{name: GangScheduling, args: {reserveAfter: 1s}}]"


@test("a waiting gang reserves nodes across a restart, and only a short pod is backfilled")
def reservation(env):
    def reserved():
        group = env.api.get(f"{GROUPS}/namespaces/{env.ns}/podgroups/g")
        return condition(group, "scheduling.muster/Reserved") or ("", "", "")

    env.namespace()
    configuration = env.configuration
    env.configuration = re.sub(r"( *)- schedulerName: .*", rf"\g<0>\n\1  {ARGS}", configuration)
    assert env.configuration != configuration
    try:
        with pool(env, "held", 2):
            with env.scheduler():
                env.pod("running", cpu="4", nodeSelector=POOL, activeDeadlineSeconds=1800)
                env.wait_bound(1, "running")
                env.gang("g", 2, cpu="4", nodeSelector=POOL)
                procs.until("the gang reserves", 30, lambda: reserved()[1] == "Waiting")
                assert "declared run times" in reserved()[2], reserved()
            env.pod("long", cpu="4", nodeSelector=POOL)
            with env.scheduler():
                procs.until("the long pod is kept out", 30, lambda: "reserved" in str(env.pod_condition("long")))
                env.pod("short", cpu="4", nodeSelector=POOL, activeDeadlineSeconds=600)
                env.wait_bound(1, "short")
                for name in ("short", "running"):
                    env.api.delete(f"{PODS.format(env.ns)}/{name}?gracePeriodSeconds=0")
                env.wait_bound(2, "g-")
                assert not env.bound("long")
                procs.until("the reservation has ended", 40, lambda: reserved()[1] == "Ended")
                procs.until("the gang is scheduled", 40, lambda: env.group_condition("g")[0] == "True")
    finally:
        env.configuration = configuration
