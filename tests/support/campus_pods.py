"""The pods of campus.py, with the sidecars, probes, mounts and managedFields that make real ones large."""

import time

GPU, CLASS, HOUR, NOW = "nvidia.com/gpu", "gpu.nvidia.com", 3600, 1799150400
HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
RACK, MODEL = "example.com/rack", "nvidia.com/gpu.product"


def date(ago):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(NOW - ago))


def field_set(value):
    """The value's entry in managedFields."""
    if isinstance(value, dict):
        return {".": {}, **{f"f:{k}": field_set(v) for k, v in value.items()}}
    if not isinstance(value, list) or not value or not isinstance(value[0], dict):
        return {}
    key = next((k for k in ("name", "type", "uid", "ip") if k in value[0]), None)
    return {f'k:{{"{key}":"{v[key]}"}}': field_set(v) for v in value} if key else {}


def container(name, image, amounts, settings, **more):
    env = [{"name": f"OPTION_{i}", "value": f"/mnt/data/{image}/option-{i}"} for i in range(settings)]
    mounts = [{"name": "shm", "mountPath": "/dev/shm"},
              {"name": "token", "readOnly": True, "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}]
    return {"name": name, "image": f"example.com/{image}:2.4", "env": env,
            "resources": {"requests": amounts, "limits": amounts}, "volumeMounts": mounts,
            "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File",
            "imagePullPolicy": "IfNotPresent", **more}


def pod_spec(containers, **more):
    sources = [{"serviceAccountToken": {"expirationSeconds": 3607, "path": "token"}},
               {"configMap": {"name": "kube-root-ca.crt"}}]
    volumes = [{"name": "shm", "emptyDir": {"medium": "Memory"}}, {"name": "token", "projected": {"sources": sources}}]
    brief = [{"key": f"node.kubernetes.io/{k}", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300}
             for k in ("not-ready", "unreachable")]
    return {"containers": containers, "volumes": volumes, "tolerations": brief, "serviceAccountName": "default",
            "terminationGracePeriodSeconds": 30, "dnsPolicy": "ClusterFirst", **more}


def template(job, dra, bulk, volumes):
    labels = {"app": job.name, "scheduling.muster/user": job.user, "example.com/cost-centre": job.team}
    amounts = {"cpu": str(job.cpu - 1), "memory": f"{job.memory - 1}Gi"}
    amounts |= {GPU: str(job.gpus)} if job.gpus and not dra else {}
    main = container("main", f"{job.user}/train", amounts, 18 * bulk,
                     command=["python", "-m", "train", f"--run={job.name}"])
    fetch = container("fetch", "fetch", {"cpu": "500m", "memory": "512Mi"}, 3 * bulk)
    side = container("logs", "logs", {"cpu": "100m", "memory": "128Mi"}, 4 * bulk, restartPolicy="Always",
                     readinessProbe={"httpGet": {"path": "/ready", "port": 9090}, "periodSeconds": 10})
    spec = pod_spec([main], initContainers=[fetch, side], schedulerName="muster",
                    restartPolicy="Always" if job.lasts else "Never")
    if job.gpus:
        spec["tolerations"].append({"key": GPU, "operator": "Exists", "effect": "NoSchedule"})
    if job.gpus and dra:
        main["resources"]["claims"] = [{"name": "gpu"}]
        spec["resourceClaims"] = [{"name": "gpu", "resourceClaimTemplateName": f"gpus-{job.gpus}"}]
    optional = {"nodeSelector": job.model and {MODEL: job.model}, "activeDeadlineSeconds": job.limit,
                "priorityClassName": job.priority and f"level{job.priority}"}
    spec |= {key: value for key, value in optional.items() if value}
    if volumes and job.volume < 0.7:
        spec["volumes"].append({"name": "data", "persistentVolumeClaim": {"claimName": "datasets"}})
    if job.kind == "service":
        own = {"matchLabels": {"app": job.name}}
        spec["affinity"] = {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
            {"weight": 100, "podAffinityTerm": {"topologyKey": HOST, "labelSelector": own}}]}}
        spec["topologySpreadConstraints"] = [
            {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": own}]
    return {"metadata": {"labels": labels}, "spec": spec}


def pod_status(spec, serial, ago, ended=None):
    def state(c, done):
        end = {"exitCode": 0, "reason": "Completed", "startedAt": date(ago), "finishedAt": date(ended or ago)}
        return {"name": c["name"], "state": {"terminated": end} if done else {"running": {"startedAt": date(ago)}},
                "ready": not ended, "started": not done, "restartCount": 0, "image": c["image"],
                "imageID": f"{c['image']}@sha256:{0:064}", "containerID": f"containerd://{serial:064}"}

    types = "PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"
    conditions = [{"type": t, "status": "False" if ended and "Ready" in t else "True", "lastTransitionTime": date(ago)}
                  for t in types]
    first = [state(c, ended or "restartPolicy" not in c) for c in spec.get("initContainers", [])]
    return {"phase": "Succeeded" if ended else "Running", "startTime": date(ago), "qosClass": "Guaranteed",
            "hostIP": "10.0.0.1", "podIP": "10.1.0.1", "conditions": conditions, "initContainerStatuses": first,
            "containerStatuses": [state(c, ended) for c in spec["containers"]]}


def devices(count):
    exactly = {"deviceClassName": CLASS, "allocationMode": "ExactCount", "count": count}
    return {"devices": {"requests": [{"name": "gpu", "exactly": exactly}]}}


def pinned(node):
    return {"nodeSelectorTerms": [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node.name]}]}]}
