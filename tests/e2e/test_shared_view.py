"""The chart's value view, and the role muster-viewer. tests/e2e/containers runs the pod."""
import json

from harness import procs
from harness.charts import NAMESPACE, chart, helm, release, rendered
from harness.tap import test
from test_adoption import begin

PROXY = {"image": "example.com/proxy", "port": 4190, "envFrom": [{"secretRef": {"name": "login"}}]}
INGRESS = {"host": "muster.example.com", "className": "a", "tlsSecret": "b", "annotations": {"c": 1}}


def view(env, policy: dict | None = None, **values: object) -> dict[str, dict]:
    """The view's objects by kind."""
    objects = rendered(env, {"view": {"enabled": True, **values}, "networkPolicy": {"enabled": True, **(policy or {})}})
    return {one["kind"]: one for one in objects.values() if one["metadata"]["name"] == "muster-view"}


@test("the network reaches only the proxy of the shared view, and that proxy gets no token")
def shared_view_exposure(env) -> None:
    assert not view(env, enabled=False, proxy=PROXY, ingress=INGRESS)
    alone = view(env)
    assert set(alone) == {"ServiceAccount", "ClusterRoleBinding", "StatefulSet", "NetworkPolicy"}
    assert alone["NetworkPolicy"]["spec"]["ingress"] == []
    assert alone["NetworkPolicy"]["spec"]["podSelector"] == alone["StatefulSet"]["spec"]["selector"]
    assert set(view(env, proxy=PROXY)) == {*alone, "Service"}

    peers = [{"ipBlock": {"cidr": "192.0.2.0/24"}}]
    full = view(env, {"viewFrom": peers}, proxy=PROXY, ingress=INGRESS, service={"type": "NodePort", "port": 443})
    pod, service = full["StatefulSet"]["spec"]["template"]["spec"], full["Service"]["spec"]
    muster, proxy = pod["containers"]
    assert "ports" not in muster and proxy["ports"] == [{"name": "proxy", "containerPort": 4190, "protocol": "TCP"}]
    assert pod["automountServiceAccountToken"] is False and "volumeMounts" not in proxy
    assert proxy["securityContext"] == muster["securityContext"] and proxy["envFrom"] == PROXY["envFrom"]
    assert service["type"] == "NodePort" and [(one["port"], one["targetPort"]) for one in service["ports"]] == [
        (443, "proxy")]
    assert full["NetworkPolicy"]["spec"]["ingress"] == [
        {"from": peers, "ports": [{"port": "proxy", "protocol": "TCP"}]}]
    assert full["Ingress"]["metadata"]["annotations"] == {"c": "1"}
    assert full["Ingress"]["spec"]["tls"] == [{"hosts": [INGRESS["host"]], "secretName": "b"}]
    for value, words in {
        "view.service.type=ClusterIP": "need view.proxy", "view.ingress.host=a": "need view.proxy",
        "view.proxy.port=4180": "image", "view.proxy.image=p,view.proxy.port=8080": "itself uses 8080",
        "view.proxy.image=p,view.ingress.className=a": "host", "view.proxy.image=p,view.proxy.arg=a": "arg",
    }.items():
        output = helm(env, "template", *chart(env, "view.enabled=true", value), check=False)
        assert "Error" in output and words in output, (value, output[:500])


@test("muster-viewer reaches the view's pod and the published answers, and nothing else")
def shared_view_role(env) -> None:
    def may(verb: str, resource: str, name: str = "", namespace: str = NAMESPACE, user: str = "viewer") -> bool:
        resource, _, subresource = resource.partition("/")
        return env.api.create("/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {
            "user": user, "resourceAttributes": {"verb": verb, "resource": resource, "subresource": subresource,
                                                 "name": name, "namespace": namespace}}})["status"]["allowed"]

    begin(env)
    values = env.plane.path("view.json")
    with open(values, "w") as file:
        json.dump({"view": {"enabled": True, "proxy": PROXY, "ingress": INGRESS}}, file)
    with release(env, file=values) as notes:
        bindings = [line.replace("--group=GROUP", "--user=viewer").split()[1:]
                    for line in notes.splitlines() if "create rolebinding" in line]
        try:
            for binding in bindings:
                env.plane.kubectl(*binding)
            procs.until("the role applies", 60, lambda: may("create", "pods/portforward", "muster-view-0"))
            assert may("get", "pods", "muster-view-0") and may("get", "configmaps", "muster-accounts")
            assert may("get", "configmaps", "muster-answers-15", "kube-system")
            for refused in (("list", "pods"), ("get", "pods", "other"), ("create", "pods/portforward", "other"),
                            ("create", "pods/portforward", "muster-view-0", env.ns), ("list", "configmaps"),
                            ("create", "pods/exec", "muster-view-0"), ("get", "pods/log", "muster-view-0"),
                            ("get", "configmaps", "muster-config"), ("get", "secrets", "login"),
                            ("patch", "configmaps", "muster-accounts")):
                assert not may(*refused), refused
            account = f"system:serviceaccount:{NAMESPACE}:muster-view"
            assert may("watch", "pods", user=account) and may("get", "configmaps", "muster-accounts", user=account)
            assert not may("create", "events", user=account) and not may("get", "secrets", "login", user=account)
            helm(env, "upgrade", "muster", *chart(env), "--reuse-values", "--set=view.enabled=false")
            procs.until("the right ends with the view", 60, lambda: not may("get", "pods", "muster-view-0"))
        finally:
            for binding in bindings:
                env.plane.kubectl(*binding[:2], "delete", "rolebinding", "muster-viewer", "--ignore-not-found")
