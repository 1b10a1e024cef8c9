{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high", "annotations": {}}, "value": 10}
---
{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "meek", "annotations": {}}, "value": 10, "preemptionPolicy": "Never"}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n0", "annotations": {}, "labels": {"kubernetes.io/hostname": "n0", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1", "annotations": {}, "labels": {"kubernetes.io/hostname": "n1", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n2", "annotations": {}, "labels": {"kubernetes.io/hostname": "n2", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n3", "annotations": {}, "labels": {"kubernetes.io/hostname": "n3", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n4", "annotations": {}, "labels": {"kubernetes.io/hostname": "n4", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n5", "annotations": {}, "labels": {"kubernetes.io/hostname": "n5", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n6", "annotations": {}, "labels": {"kubernetes.io/hostname": "n6", "model": "N"}}, "status": {"allocatable": {"cpu": 64, "pods": 99, "nvidia.com/gpu": 8}}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "book0", "annotations": {}, "namespace": "b", "labels": {}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "book1", "annotations": {}, "namespace": "b", "labels": {}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "book2", "annotations": {}, "namespace": "b", "labels": {}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}
---
{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "s0", "annotations": {"simulate.muster/arrive-at": "777600s"}, "namespace": "a"}, "spec": {"parallelism": 1, "completions": 40, "backoffLimit": 999, "podReplacementPolicy": "Failed", "template": {"metadata": {"annotations": {"simulate.muster/run-for": "18000s"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 30}}}}
---
{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "s1", "annotations": {"simulate.muster/arrive-at": "782100s"}, "namespace": "a"}, "spec": {"parallelism": 1, "completions": 40, "backoffLimit": 999, "podReplacementPolicy": "Failed", "template": {"metadata": {"annotations": {"simulate.muster/run-for": "18000s"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 30}}}}
---
{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "s2", "annotations": {"simulate.muster/arrive-at": "786600s"}, "namespace": "a"}, "spec": {"parallelism": 1, "completions": 40, "backoffLimit": 999, "podReplacementPolicy": "Failed", "template": {"metadata": {"annotations": {"simulate.muster/run-for": "18000s"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 30}}}}
---
{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "s3", "annotations": {"simulate.muster/arrive-at": "791100s"}, "namespace": "a"}, "spec": {"parallelism": 1, "completions": 40, "backoffLimit": 999, "podReplacementPolicy": "Failed", "template": {"metadata": {"annotations": {"simulate.muster/run-for": "18000s"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 30}}}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "wide-0", "annotations": {"simulate.muster/arrive-at": "864000s"}, "namespace": "a", "labels": {"pod-group.scheduling.sigs.k8s.io/name": "wide", "pod-group.scheduling.sigs.k8s.io/min-available": "4"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "wide-1", "annotations": {"simulate.muster/arrive-at": "864000s"}, "namespace": "a", "labels": {"pod-group.scheduling.sigs.k8s.io/name": "wide", "pod-group.scheduling.sigs.k8s.io/min-available": "4"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "wide-2", "annotations": {"simulate.muster/arrive-at": "864000s"}, "namespace": "a", "labels": {"pod-group.scheduling.sigs.k8s.io/name": "wide", "pod-group.scheduling.sigs.k8s.io/min-available": "4"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}
---
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "wide-3", "annotations": {"simulate.muster/arrive-at": "864000s"}, "namespace": "a", "labels": {"pod-group.scheduling.sigs.k8s.io/name": "wide", "pod-group.scheduling.sigs.k8s.io/min-available": "4"}}, "spec": {"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": 1, "nvidia.com/gpu": 8}}}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 0}}