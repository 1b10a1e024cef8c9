{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high", "annotations": {}}, "value": 10}
---
{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "meek", "annotations": {}}, "value": 10, "preemptionPolicy": "Never"}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n0", "annotations": {}, "labels": {"kubernetes.io/hostname": "n0", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "old", "annotations": {}}, "spec": {"parallelism": 1, "completions": 1, "backoffLimit": 999, "podReplacementPolicy": "Failed", "template": {"metadata": {"annotations": {"simulate.muster/run-for": "7200s"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 4}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0, "activeDeadlineSeconds": 7200}}}}
---
{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "later", "annotations": {"simulate.muster/arrive-at": "600s"}}, "spec": {"parallelism": 1, "completions": 1, "backoffLimit": 999, "podReplacementPolicy": "Failed", "template": {"metadata": {"annotations": {"simulate.muster/run-for": "3600s"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0, "activeDeadlineSeconds": 3600}}}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "urgent", "annotations": {"simulate.muster/arrive-at": "3600s", "simulate.muster/run-for": "600s"}, "labels": {}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0, "priorityClassName": "high", "activeDeadlineSeconds": 600}}