"""Writes to claims keep what others wrote, and a write that cannot succeed does no harm."""
import json
import time

from harness import procs
from harness.env import PODS, SCHEDULER
from harness.plane import V138
from harness.tap import test
from test_access import CLAIMS
from test_adapters import add_node, chart_scheduler, install_chart, old_cluster
from test_devices import RESOURCE, allocated, claims_path, devices
from test_safety import ROLE, forbidden, priority_class

# The server stores these bytes, and would encode each of them differently after a patch.
PARAMETERS = {"space": '{"a": 1}', "order": '{"b":1,"a":2}', "float": '{"a":1.0}', "ampersand": '{"a":"&"}',
              "null": '{"a": null, "n": 12345678901234567890}'}


def create_claim(env, name, parameters):
    body = json.dumps({"metadata": {"name": name}, "spec": {"devices": {
        "requests": [{"name": "r", "exactly": {"deviceClassName": "gpu"}}],
        "config": [{"opaque": {"driver": f"gpu.{env.ns}.test", "parameters": "@"}}]}}})
    env.api.create(claims_path(env), body.replace('"@"', parameters))


def uses(claim):
    return {"resourceClaims": [{"name": "gpu", "resourceClaimName": claim}]}


def stored(env, name):
    """The claim in protobuf, the only form that shows the stored bytes."""
    connection = env.api.connect(30)
    try:
        connection.request("GET", f"{claims_path(env)}/{name}", headers={
            "Authorization": f"Bearer {env.api.token}", "Accept": "application/vnd.kubernetes.protobuf"})
        return connection.getresponse().read()
    finally:
        connection.close()


@test("claims whose parameters are not in the server's own encoding are allocated, shared and kept")
def claim_parameters_are_kept(env):
    with devices(env, 3, check=False), env.scheduler():
        env.group("g", len(PARAMETERS))
        for name, parameters in PARAMETERS.items():
            create_claim(env, name, parameters)
            env.pod(f"first-{name}", "100m", group="g", **uses(name))
        env.wait_bound(len(PARAMETERS), seconds=30)
        result = allocated(env)["order"]["allocation"]["devices"]["results"][0]
        device = {key: result[key] for key in ("driver", "pool", "device")}
        claim = env.api.get(f"{claims_path(env)}/order")
        claim["status"]["devices"] = [{**device, "data": {"z": 1, "a": 2}}]
        env.api.call("PUT", f"{claims_path(env)}/order/status", json.dumps(claim, separators=(",", ":")))
        for name in PARAMETERS:
            env.pod(f"second-{name}", "100m", **uses(name))
        env.wait_bound(2 * len(PARAMETERS), seconds=30)
        for name, status in allocated(env).items():
            assert PARAMETERS[name].encode() in stored(env, name), name
            [config] = status["allocation"]["devices"]["config"]
            assert config["opaque"]["parameters"] == json.loads(PARAMETERS[name]), config
            assert {c["name"] for c in status["reservedFor"]} == {f"first-{name}", f"second-{name}"}
        assert b'{"z":1,"a":2}' in stored(env, "order")
    env.check_permissions()


@test("a preemptor whose claim cannot be written stops evicting, and the log warns")
def claim_write_failure_stops_preemption(env):
    node = {"kubernetes.io/hostname": "node-0"}
    high = priority_class(env, "claim-writes")
    with forbidden(env, *CLAIMS, verb="update"), devices(env, 1, check=False), env.scheduler() as scheduler:
        if V138:  # This server accepts a patch of such a claim, so the role must lack that verb too.
            rules = env.api.get(ROLE)["rules"]
            env.api.patch(ROLE, {"rules": [r for r in rules if "resourceclaims/status" not in r.get("resources", [])]})
        create_claim(env, "c", PARAMETERS["space"])
        env.pod("low-0", "4", nodeName="node-0")
        env.pod("high", "4", nodeSelector=node, **uses("c"), **high)
        victims, end = 0, time.monotonic() + 60
        while "keeps failing" not in env.pod_condition("high")[2]:
            assert time.monotonic() < end and victims <= 2, f"{victims} victims"
            if not env.pods("low-"):
                victims += 1
                env.pod(f"low-{victims}", "4", nodeSelector=node)
            time.sleep(0.2)
        assert victims and env.bound("low-")
        assert scheduler.logged("Preemption is suspended")
        assert scheduler.logged("cannot patch resource" if V138 else "cannot update resource")


@test("on v1.34, a pod is not bound if the server drops its extendedResourceClaimStatus")
def claim_status_dropped(outer):
    with old_cluster(outer, "dropped-status") as env:
        install_chart(env)
        node = add_node(env, "n", 0)
        env.api.create(f"{RESOURCE}/deviceclasses", {"metadata": {"name": "gpu"}, "spec": {}})
        env.api.create(f"{RESOURCE}/resourceslices", {"metadata": {"name": "s"}, "spec": {
            "driver": "gpu.test", "nodeName": node, "devices": [{"name": "d"}],
            "pool": {"name": "p", "generation": 1, "resourceSliceCount": 1}}})
        env.api.create(PODS.format(env.ns), {"metadata": {"name": "p"}, "spec": {
            "schedulerName": SCHEDULER, "containers": [{"name": "c", "image": "pause", "resources": {
                "limits": {"deviceclass.resource.kubernetes.io/gpu": "1"}}}]}})
        with chart_scheduler(env, "dropped"):
            procs.until("the pod names the gate", 30, lambda: "DRAExtendedResource" in env.pod_condition("p")[2])
            procs.until("its claim is deleted", 30, lambda: not env.api.items(claims_path(env)))
        assert not env.bound()
