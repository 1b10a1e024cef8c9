"""An answer follows from facts, whatever else a message or a document says."""

import json
from pathlib import Path

from builders import make, muster
from timeline import Case, main, members, nodes, pod

STORED = {"uid": "1", "resourceVersion": "1", "creationTimestamp": "2026-06-01T00:00:00Z"}


def answer(objects, *args):
    Path("objects.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    return muster(*args, "-f", "objects.json")


class Notes(Case):
    def test_another_note_does_not_hide_a_missing_launcher(self):
        workers = members("mpi", 3, [0, 1])
        for o in workers:
            labels = {"operator-name": "mpi-operator", "job-role": "worker"}
            o["metadata"]["labels"] = {f"training.kubeflow.org/{key}": value for key, value in labels.items()}
            o["metadata"]["annotations"]["scheduling.k8s.io/group-name"] = "mpi"
        for queue in "default", "ignored":
            group = make("PodGroup", "mpi", "scheduling.volcano.sh/v1beta1", spec={"minMember": 3, "queue": queue})
            text = answer([*nodes(3), group, *workers], "explain")
            assert "the minimum counts the missing launcher" in text, text


class Templates(Case):
    def explained(self, *more, **spec):
        template = {"spec": pod("p", **spec)["spec"]}
        template["spec"]["containers"][0]["name"] = "pytorch"
        roles = {"Worker": {"replicas": 1, "template": template}}
        train = make("PyTorchJob", "default/train", "kubeflow.org/v1", spec={"pytorchReplicaSpecs": roles})
        train["status"] = {"conditions": [{"type": "Created", "status": "True"}]}
        objects = [*nodes(1), train, pod("default/other", gpus=0, nodeName="n0"), *more]
        for o in objects:
            o["metadata"] |= STORED | {"uid": o["metadata"]["name"]}
        return answer(objects, "explain", "-A")

    def test_a_conflict_with_a_runtime_class_is_named(self):
        kata = make("RuntimeClass", "kata", "node.k8s.io/v1", handler="kata", scheduling={"nodeSelector": {"a": "b"}})
        text = self.explained(kata, runtimeClassName="kata", nodeSelector={"a": "c"})
        assert "in its pods, spec.nodeSelector[a]: conflicts" in text, text

    def test_the_input_may_lack_a_priority_class(self):
        for spec in {"rank": "absent"}, {"priority": 5}, {"preemptionPolicy": "Never"}:
            text = self.explained(**spec)
            assert text == "nothing is pending\n", text


if __name__ == "__main__":
    main()
