"""What only an API server of v1.38 can confirm."""
from harness import procs
from harness.tap import test
from test_claim_writes import PARAMETERS, create_claim, uses
from test_devices import RESOURCE, allocated, devices


@test("a device that skips node operations waits for the node's feature, and its allocation names them")
def v138_skip_node_operations(env):
    claims = {"plain": '{"a":1}', "unsorted": PARAMETERS["order"]}
    skipped = ["NodePrepareResources", "NodeUnprepareResources"]

    def declare(features):
        env.api.patch("/api/v1/nodes/node-0/status", {"status": {"declaredFeatures": features}})

    with devices(env, 1, check=False):
        env.api.patch(f"{RESOURCE}/resourceslices/node-0",
                      {"spec": {"pool": {"generation": 2}, "skipNodeOperations": skipped}})
        for name, parameters in claims.items():
            create_claim(env, name, parameters)
            env.pod(name, **uses(name))
        env.add_scheduler()
        procs.until("both pods are tried", 30, lambda: all(env.pod_condition(name)[0] for name in claims))
        assert not env.bound(), "a pod is bound to a node that does not declare the feature"
        try:
            declare(["DRAOptionalNodeOperations"])
            env.wait_bound(len(claims), seconds=30)
        finally:
            declare(None)
        for name in claims:
            [result] = allocated(env)[name]["allocation"]["devices"]["results"]
            assert result.get("skipNodeOperations") == skipped, (name, result)
    env.check_permissions()
