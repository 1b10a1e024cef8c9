"""The chart's values for labels, environment, volumes, the network and the ServiceMonitor."""
import json
import ssl
from collections import Counter
from pathlib import Path

from harness import procs
from harness.charts import NAMESPACE, chart, helm, own_pod, release, rendered
from harness.process_pods import PodProcess
from harness.tap import test
from test_adoption import begin

ENV = [{"name": "NO_PROXY", "value": ".svc"}]
VOLUME, MOUNT = {"name": "tls", "configMap": {"name": "tls"}}, {"name": "tls", "mountPath": "/etc/tls"}
MONITORED = {"monitoring": {"enabled": True}, "forecast": {"enabled": True}}


@test("labels reach every object and pod but no selector; environment and volumes reach both Deployments")
def platform_pods(env) -> None:
    plain = rendered(env, MONITORED)
    objects = rendered(env, MONITORED | {
        "commonLabels": {"cost": 12345678, "tier": "a"}, "podLabels": {"tier": "b"}, "extraEnv": ENV,
        "extraVolumes": [VOLUME], "extraVolumeMounts": [MOUNT]})
    for name, one in objects.items():
        assert one["metadata"]["labels"] == plain[name]["metadata"]["labels"] | {"cost": "12345678", "tier": "a"}, name
        assert one.get("spec", {}).get("selector") == plain[name].get("spec", {}).get("selector"), name
    for name in "Deployment/muster", "Deployment/muster-forecast":
        pod, before = (found[name]["spec"]["template"] for found in (objects, plain))
        assert pod["metadata"]["labels"] == before["metadata"]["labels"] | {"cost": "12345678", "tier": "b"}
        assert pod["spec"]["volumes"] == [*before["spec"]["volumes"], VOLUME]
        [container], [old] = pod["spec"]["containers"], before["spec"]["containers"]
        assert container["livenessProbe"]["httpGet"]["port"] == container["ports"][0]["name"]
        assert f"--secure-port={container['ports'][0]['containerPort']}" in container["args"]
        assert container["env"] == old.get("env", []) + ENV
        assert container["volumeMounts"] == [*old["volumeMounts"], MOUNT]
    for value, word in {
        r"podLabels.app\.kubernetes\.io/name=x": "app.kubernetes.io/name", "extraEnv[0].value=x": "name",
        "extraEnv[0].name=A,extraEnv[0].value=1": "string", "extraVolumes[0].name=config": "extraVolumes",
        "extraVolumeMounts[0].name=a": "mountPath", "monitoring.tokenSecret.key=k": "name",
        "networkPolicy.ingress=x": "ingress", "surviveEvictions=true": "adoptNamespaces",
    }.items():
        output = helm(env, "template", *chart(env, value), check=False)
        assert "Error" in output and word in output, (value, output[:500])


@test("the API server adds nothing to the admission policies, so that a GitOps tool sees no difference")
def platform_policies(env) -> None:
    gpus = {"nvidia.com/gpu": 8}
    objects = rendered(env, {"adoptNamespaces": True, "surviveEvictions": True, "nameUsers": True, "queues": {
        "exemptNamespaces": ["free"], "list": [{"name": "lab", "namespaces": ["lab"], "limit": gpus},
                                               {"name": "default", "namespaces": ["*"], "limit": gpus}]}})
    policies = [one for one in objects.values() if one["apiVersion"] == "admissionregistration.k8s.io/v1"]
    for one in policies:
        plural = (one["kind"].lower() + "s").replace("policys", "policies")
        stored = env.api.create(f"/apis/{one['apiVersion']}/{plural}?dryRun=All", one)
        assert stored["spec"] == one["spec"], (one, stored["spec"])
    assert Counter(one["kind"] for one in policies) == {
        "MutatingAdmissionPolicy": 3, "MutatingAdmissionPolicyBinding": 6,
        "ValidatingAdmissionPolicy": 1, "ValidatingAdmissionPolicyBinding": 4}


@test("the NetworkPolicies select muster's pods, and admit only those who read the metrics")
def platform_network(env) -> None:
    def policies(values: dict, **policy: object) -> dict[str, dict]:
        objects = rendered(env, values | {"networkPolicy": {"enabled": True, **policy}})
        specs = {name.split("/")[1]: one["spec"] for name, one in objects.items() if one["kind"] == "NetworkPolicy"}
        for name, spec in specs.items():
            assert spec["podSelector"] == objects[f"Deployment/{name}"]["spec"]["selector"]
            assert spec["policyTypes"] == ["Ingress", "Egress"]
        return specs

    assert "NetworkPolicy/muster" not in rendered(env, {})
    [alone] = policies({}).values()
    assert alone["ingress"] == [] and {port["port"] for port in alone["egress"][0]["ports"]} == {53, 443, 6443}
    both = policies(MONITORED)
    assert both["muster-forecast"]["ingress"] == []
    assert both["muster"]["ingress"] == [{"ports": [{"protocol": "TCP", "port": "https"}], "from": [
        {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "monitoring"}}}]}]
    peers = [{"ipBlock": {"cidr": "192.0.2.0/24"}}]
    given = policies(MONITORED, metricsFrom=peers, egress=[{"to": peers}])
    assert given["muster"]["ingress"][0]["from"] == peers
    assert [spec["egress"] for spec in given.values()] == [[{"to": peers}]] * 2


@test("the ServiceMonitor takes its token from a Secret, and can check the certificate")
def platform_monitor(env) -> None:
    def endpoint(**values: object) -> dict:
        objects = rendered(env, {"monitoring": {"enabled": True, **values}})
        return objects["ServiceMonitor/muster"]["spec"]["endpoints"][0]

    assert "bearerTokenFile" in endpoint()
    given = endpoint(tokenSecret={"name": "scraper"}, tlsConfig={"serverName": "muster"})
    assert given["authorization"] == {"credentials": {"name": "scraper", "key": "token"}}
    assert "bearerTokenFile" not in given and given["tlsConfig"] == {"serverName": "muster"}
    assert endpoint(tokenSecret={"name": "scraper", "key": "k"})["authorization"]["credentials"]["key"] == "k"


@test("an installed release takes these values in an upgrade, and then serves the mounted certificate")
def platform_upgrade(env) -> None:
    begin(env)
    certificate, key = env.plane.path("server.crt"), env.plane.path("server.key")
    values = Path(env.plane.path("platform.json"))
    values.write_text(json.dumps({
        "commonLabels": {"a": "b"}, "podLabels": {"c": "d"}, "extraEnv": ENV, "networkPolicy": {"enabled": True},
        "extraVolumes": [VOLUME], "extraVolumeMounts": [MOUNT],
        "extraArgs": ["--tls-cert-file=/etc/tls/tls.crt", "--tls-private-key-file=/etc/tls/tls.key"]}))
    with release(env, "forecast.enabled=true"):
        env.plane.kubectl("create", "configmap", "tls", "-n", NAMESPACE, f"--from-file=tls.crt={certificate}",
                          f"--from-file=tls.key={key}")
        helm(env, "upgrade", "muster", *chart(env), "--reuse-values", "-f", str(values))
        assert len(env.api.items(f"/apis/networking.k8s.io/v1/namespaces/{NAMESPACE}/networkpolicies")) == 2
        pod = PodProcess(env.plane, env.command, env.plane.path("helm"),
                         {"metadata": {"name": "tls", "namespace": NAMESPACE}, "spec": own_pod(env)["spec"]})

        def served() -> str | None:
            try:
                return ssl.get_server_certificate(("127.0.0.1", pod.port))
            except OSError:
                return None
        pod.program.start()
        try:
            assert procs.until("muster serves", 30, served) in Path(certificate).read_text()
        finally:
            pod.program.stop()
            env.plane.kubectl("delete", "configmap", "tls", "-n", NAMESPACE)
