"""client.py LAUNCHER NAMESPACE NAME - submits one job through that launcher's own code, and waits as the launcher does.

Runs in the launcher's Python environment, with the recipe in the file ~/settings. Exits with 0 once the job has
started, or for Airflow once it has succeeded.
"""
import asyncio
import logging
import os
import runpy
import socket
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

SETTINGS = Path.home() / "settings"
IMAGE, ONE_GPU = "example.com/job:1", {"nvidia.com/gpu": "1"}
SKY_NODES = 3
NO_TELEMETRY_OR_PROBES = {
    "AIRFLOW__METRICS__OTEL_ON": "false",
    "AIRFLOW__TRACES__OTEL_ON": "false",
    "AWS_EC2_METADATA_DISABLED": "true",
    "DO_NOT_TRACK": "1",
    "NO_GCE_CHECK": "true",
    "SKYPILOT_DISABLE_LOCAL_API_SERVER": "1",
    "SKYPILOT_DISABLE_USAGE_COLLECTION": "1",
    "SKYPILOT_SKIP_CLOUD_IDENTITY_CHECK": "1",
}


def refuse_other_hosts(event, arguments):
    """An audit hook. Ends the process, because a launcher could swallow an exception."""
    match event, arguments:
        case (("socket.connect" | "socket.sendto", (_, (host, *_)))
              | ("socket.getaddrinfo" | "socket.gethostbyname", (host, *_))):
            if host not in (None, "localhost", "127.0.0.1", "::1"):
                print(f"refused: {event} for {host}", flush=True)
                os._exit(1)


async def spawn_notebook(namespace, name):
    from kubespawner import KubeSpawner
    from traitlets.config import Config

    config = Config(KubeSpawner={"namespace": namespace, "pod_name_template": name, "image": IMAGE,
                                 "extra_resource_limits": ONE_GPU})
    runpy.run_path(str(SETTINGS), {"c": config})
    assert set(config.KubeSpawner) <= set(KubeSpawner.class_trait_names(config=True)), "unknown setting"
    spawner = KubeSpawner(config=config, user=SimpleNamespace(id=1, name=os.environ["USER"], url="/"), _mock=True)
    print(f"timeout: {spawner.start_timeout} s")
    start = spawner.start()
    async for progress in spawner.progress():
        print(progress["message"])
    await start
    assert await spawner.poll() is None, "the hub takes the notebook for stopped"


def provision_cluster(namespace, name):
    """Calls only the template and the provisioner, since `sky launch` needs a server and probes the clouds."""
    os.environ["SKYPILOT_GLOBAL_CONFIG"] = str(SETTINGS)
    os.environ["SKYPILOT_USER"] = os.environ["USER"]
    import sky
    import yaml
    from sky.backends.backend_utils import write_cluster_config
    from sky.provision.common import ProvisionConfig
    from sky.provision.kubernetes.instance import run_instances

    for function, result in {"check.get_cached_enabled_clouds_or_refresh": [sky.Kubernetes()],
                             "check.get_cloud_credential_file_mounts": {},
                             "global_user_state.add_cluster_event": None,
                             "utils.accelerator_registry.canonicalize_accelerator_name": "H100"}.items():
        mock.patch(f"sky.{function}", return_value=result).start()
    sky.skypilot_config.reload_config()
    files = write_cluster_config(
        sky.Resources(infra="k8s/e2e", instance_type="2CPU--8GB--H100:8", image_id=f"docker:{IMAGE}"),
        num_nodes=SKY_NODES, cluster_config_template="kubernetes-ray.yml.j2", cluster_name=name,
        local_wheel_path=SETTINGS, wheel_hash="none", region=sky.clouds.Region("e2e"), dryrun=True)
    plan = yaml.safe_load(Path(files["ray"]).read_text())
    print(f"timeout: {plan['provider']['timeout']} s")
    record = run_instances("e2e", name, plan["cluster_name"], ProvisionConfig(
        provider_config=plan["provider"] | {"namespace": namespace}, count=SKY_NODES,
        node_config=plan["available_node_types"][plan["head_node_type"]]["node_config"],
        authentication_config={}, docker_config={}, tags={}, resume_stopped_nodes=True, ports_to_open_on_launch=None))
    assert len(record.created_instance_ids) == SKY_NODES


def run_task(namespace, name):
    """Without the recipe, the start-up timeout would also end the wait for a node. A short one makes that visible."""
    os.environ["AIRFLOW_CONN_KUBERNETES_DEFAULT"] = "kubernetes://"
    import pendulum
    from airflow.providers.cncf.kubernetes.operators.pod import KubernetesPodOperator
    from airflow.sdk import DAG
    from kubernetes.client import V1ResourceRequirements

    logging.basicConfig(level=logging.INFO)
    with DAG("pipeline", default_args=runpy.run_path(str(SETTINGS))["default_args"]) as dag:
        task = KubernetesPodOperator(
            task_id=name, name=name, namespace=namespace, image=IMAGE, cmds=["sleep", "1"], get_logs=False,
            container_resources=V1ResourceRequirements(limits=ONE_GPU), config_file=os.environ["KUBECONFIG"],
            in_cluster=False, startup_timeout_seconds=10, startup_check_interval_seconds=1)
    print(f"timeout: {task.schedule_timeout_seconds} s")
    attempt = mock.MagicMock(dag_id=dag.dag_id, task_id=name, try_number=1, map_index=-1)
    task.execute(dict(dag=dag, task=task, ti=attempt, task_instance=attempt, run_id="1", logical_date=pendulum.now()))


def main(launcher, namespace, name):
    assert [interface for _, interface in socket.if_nameindex()] == ["lo"], "not in a network namespace of its own"
    os.environ.update(NO_TELEMETRY_OR_PROBES)
    sys.addaudithook(refuse_other_hosts)
    if launcher == "jupyterhub":
        asyncio.run(spawn_notebook(namespace, name))
    else:
        {"skypilot": provision_cluster, "airflow": run_task}[launcher](namespace, name)


if __name__ == "__main__":
    main(*sys.argv[1:])
