"""jobs, explain, doctor and status give a PodGroup the same true state and cause."""

import json
import subprocess
from pathlib import Path

from builders import GPU, MUSTER, make
from timeline import CLASSES, Case, main, pod, times

API = "scheduling.k8s.io/v1beta1"
PREEMPTED = "preempted at 2026-06-01T00:01:00Z"
INTACT = "no member is known to be lost, so the gang will not be released"
WHOLE = {"disruptionMode": {"all": {}}}
COMMANDS = "jobs", "explain", "doctor", "status"


def group(name, count, at=0, kind="PodGroup", **spec):
    field = "minCount" if kind == "PodGroup" else "minGroupCount"
    o = make(kind, name, API, spec={"schedulingPolicy": {"gang": {field: count}}} | spec)
    o["metadata"]["annotations"] = times(at)
    return o


def pods(name, count, first=0, **how):
    return [pod(f"{name}-{i}", schedulerName="muster", schedulingGroup={"podGroupName": name}, **how)
            for i in range(first, first + count)]


def template(name):
    return {"workloadRef": {"workloadName": "plan", "templateName": name}}


def child(name, count):
    return [group(name, 2, parentCompositePodGroupName="serve", **template(name)), *pods(name, count)]


def root():
    return group("serve", 2, kind="CompositePodGroup", **template("serve"))


def urgent():
    return [group("urgent", 2, at=60, priorityClassName="high"), *pods("urgent", 2, at=60, rank="high")]


def run(*words):
    done = subprocess.run([MUSTER, *words], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done
    return done.stdout


class Input:
    def __init__(self, objects, nodes, shape=f"{GPU}=8"):
        Path("in.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": [*CLASSES, *objects]}))
        self.flags = ["-f", "in.json", "--nodes", f"{nodes}:{shape}"]

    def dumped(self, *flags):
        Path("dump.json").write_text(run("simulate", *self.flags, "-o", "json", *flags))
        self.flags = ["-f", "dump.json"]
        return self

    def mark(self, kind, status, reason, message):
        """Adds a condition to the dump's PodGroup."""
        dump = json.loads(Path("dump.json").read_text())
        stored = next(o for o in dump["items"] if o["kind"] == "PodGroup")
        stored.setdefault("status", {}).setdefault("conditions", []).append({
            "type": kind, "status": status, "reason": reason, "message": message,
            "lastTransitionTime": "2026-06-01T00:00:00Z"})
        Path("dump.json").write_text(json.dumps(dump))

    def text(self, command, *words):
        """Lines that doctor wraps are joined."""
        return " ".join(run(command, *self.flags, *words).split())

    def json(self, command):
        return json.loads(run(command, *self.flags, "-o", "json"))

    def job(self, name="train"):
        return next(item for item in self.json("jobs")["items"] if item["name"] == name)

    def status(self, name="train"):
        return next(item for item in self.json("status")["groups"] if item["name"] == name)

    def all_say(self, phrase, but_not=()):
        for command in COMMANDS:
            text = self.text(command)
            assert phrase in text and not any(wrong in text for wrong in but_not), (command, text)


class Preemption(Case):
    def test_a_group_without_pods(self):
        given = Input([group("train", 3, **WHOLE), *pods("train", 3), *urgent()], 3).dumped()
        given.all_say(PREEMPTED, but_not=["podGroupName", "no pod names it", "create 3 more"])
        assert (given.job()["state"], given.job()["cause"]) == ("Evicted", PREEMPTED)
        assert (given.status()["jobState"], given.status()["state"]) == ("Evicted", "Empty")
        assert PREEMPTED in given.text("status", "train") and PREEMPTED in given.text("explain", "train")

    def test_a_group_whose_pods_were_replaced(self):
        objects = [group("train", 3, **WHOLE), *pods("train", 3), *urgent(), *pods("train", 3, 3, at=90)]
        given = Input(objects, 3).dumped()
        given.all_say("at 2026-06-01T00:01:00Z")
        assert f"{PREEMPTED}; not enough {GPU}" in given.text("jobs")
        assert given.job()["evicted"] == given.status()["evicted"]
        assert GPU in given.text("status")

    def test_a_group_that_runs_again_is_not_told(self):
        given = Input([group("train", 3, **WHOLE), *pods("train", 3), *pods("train", 3, 3, at=90),
                       pod("urgent", at=60, run=60, rank="high")], 3).dumped()
        assert given.job()["state"] == "Running"
        assert not any("preempted" in given.text(command) for command in COMMANDS)

    def test_a_stale_mark_does_not_hide_a_success(self):
        given = Input([group("train", 2), *pods("train", 2, run=60)], 2).dumped()
        given.mark("DisruptionTarget", "True", "PreemptionByScheduler", "preempting")
        assert given.status()["jobState"] == "Completed"
        assert not any("preempt" in given.text(command) for command in COMMANDS)


class NotRoom(Case):
    def test_no_start_is_given(self):
        cases = {
            "the PodGroup train does not exist": pods("train", 2),
            "the CompositePodGroup serve does not exist": child("train", 2),
            "has only 1 of its 2 required child groups": [root(), *child("train", 2)],
            "train has only 1 of its 2 required pods": [root(), *child("other", 2), *child("train", 1)],
            "it has only 2 of its 3 required pods": [group("train", 3), *pods("train", 2)],
        }
        wrong = " start ", "would not fit", "other jobs have ended", "back-off", "forest", "pods's", "are feasible"
        for cause, objects in cases.items():
            for given in (lambda o=objects: Input(o, 4)), (lambda o=objects: Input(o, 4).dumped()):
                answers = given()
                assert cause in answers.text("explain") and cause in answers.text("status"), cause
                for words in ["explain"], ["status"], ["jobs", "-o", "wide"], ["explain", "pod/train-0"]:
                    assert not any(phrase in answers.text(*words) for phrase in wrong[:-1]), answers.text(*words)
        details = Input(pods("train", 2), 4).text("explain", "pod/train-0", "-o", "wide")
        assert not any(phrase in details for phrase in wrong), details

    def test_differing_priorities(self):
        text = Input([group("train", 2), *pods("train", 2, rank="high")], 2).text("explain")
        assert "mixed priority" in text and "would not fit" not in text, text

    def test_a_member_of_another_scheduler(self):
        objects = [root(), *child("other", 2), *child("train", 2)]
        objects[-1]["spec"]["schedulerName"] = "mustre"
        given = Input(objects, 4)
        given.flags += ["--config", "one.json"]
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
        Path("one.json").write_text(json.dumps(config | {"profiles": [{"schedulerName": "muster"}]}))
        given.dumped().flags += ["--config", "one.json"]
        given.all_say("mustre", but_not=["has 1/2 pods", "too few"])
        assert [item["job"] for item in given.json("jobs")["items"]] == ["compositepodgroup/serve"]

    def test_a_lack_of_room_keeps_its_line(self):
        assert "would not fit even after" in Input([group("train", 4), *pods("train", 4)], 3).text("explain")

    def test_a_group_that_pods_misspell_gets_no_pods_of_its_own(self):
        text = Input([group("train", 2), *pods("trian", 2)], 2).text("explain", "podgroup/train")
        assert "create 2 more" not in text, text


class Sizes(Case):
    def test_a_gang_starts_without_its_spare_member(self):
        given = Input([group("train", 2), *pods("train", 4)], 3)
        assert given.job()["cause"] == f"it starts with 3 of 4 pods; one more waits for {GPU}"
        assert given.job()["cause"] in given.text("explain") and "does not cover" not in given.text("explain")
        for answers in (lambda: given), given.dumped:
            assert "0 blockers, 1 warning" in answers().text("doctor")

    def test_a_raised_minimum_loses_no_pod(self):
        for until in "70s", "10m":
            objects = [group("train", 2), *pods("train", 2), group("train", 4, at=60), pod("late", 0, at=599)]
            given = Input(objects, 2).dumped("--until", until)
            given.all_say("minCount is 4, and it has 2 pods", but_not=["delete", "are left"])
            is_certain = "lost pods" not in given.text("doctor")
            assert is_certain == ("0 blockers" in given.text("doctor")) == (until == "10m"), given.text("doctor")
            assert given.job()["state"] == given.status()["jobState"] == "Partial"

    def test_a_loss_after_another_change_stays_a_blocker(self):
        objects = [group("train", 4), *pods("train", 2), *pods("train", 2, 2, delete=600), group("train", 3, at=60)]
        given = Input(objects, 4).dumped("--profile", "upstream", "--feature-gates", "GenericWorkload=true")
        given.all_say("or it has lost pods", but_not=["set the minimum back"])
        assert "1 blocker" in given.text("doctor")

    def test_a_minimum_that_never_changed_was_not_raised(self):
        first = group("train", 4)
        first["metadata"]["generation"] = 1
        given = Input([first, *pods("train", 2, nodeName="node-0", gpus=1)], 1).dumped()
        given.mark("scheduling.muster/Healthy", "False", "Broken", "2 of 4 required members are live; " + INTACT)
        assert not any("minCount is 4, and" in given.text(command) for command in COMMANDS)
        assert given.job()["cause"].startswith("broken: 2 of 4")

    def test_without_a_generation_it_may_have_been_raised(self):
        given = Input([group("train", 4), *pods("train", 2, nodeName="node-0", gpus=1)], 1).dumped()
        given.mark("scheduling.muster/Healthy", "False", "Broken", "2 of 4 required members are live; " + INTACT)
        given.all_say("minCount is 4, and it has 2 pods: either its minimum was raised", but_not=["delete"])

    def test_a_grown_gang_counts_its_bound_pods(self):
        objects = [group("train", 2), *pods("train", 2), group("train", 4, at=60), *pods("train", 2, 2, at=60)]
        given = Input(objects, 3).dumped()
        for command in "explain", "doctor", "status":
            assert "3 of 4 required pods fit" in given.text(command) and "delete" not in given.text(command)

    def test_a_lost_pod_is_no_raised_minimum(self):
        given = Input([group("train", 3), *pods("train", 3), *urgent(), pod("late", 0, at=599)], 3).dumped()
        assert "delete its pods" in given.text("doctor")
        assert given.job()["cause"] == "broken: 1 of 3 required members are live"

    def test_a_large_pod_names_the_resource(self):
        given = Input([pod("train", 16)], 2)
        assert given.job()["cause"] == f"pod larger than any node: at most 8 {GPU}"
        assert f"{given.job()['cause']} RESOURCE" in given.text("simulate")

    def test_a_shared_claim_counts_once(self):
        claims = {"resourceClaims": [{"name": "gpu", "resourceClaimTemplateName": "cards"}]}
        request = {"name": "gpu", "exactly": {"deviceClassName": "gpu.nvidia.com", "count": 8}}
        selector = {"cel": {"expression": "device.driver == 'gpu.nvidia.com'"}}
        objects = [make("DeviceClass", "gpu.nvidia.com", "resource.k8s.io/v1", spec={"selectors": [selector]}),
                   group("train", 2, **claims), *pods("train", 2, gpus=0, **claims)]
        spec = {"spec": {"devices": {"requests": [request]}}}
        cards = make("ResourceClaimTemplate", "cards", "resource.k8s.io/v1", spec=spec)
        assert Input([*objects, cards], 2, "device:gpu.nvidia.com=8").job()["gpus"] == 8
        assert Input(objects, 2, "device:gpu.nvidia.com=8").job()["gpus"] is None
        table = Input(objects, 2, "device:gpu.nvidia.com=8").text("simulate")
        assert "podgroup/train ? 0/2" in table and "does not exist: " not in table, table


class Running(Case):
    def test_an_unready_gang(self):
        given = Input([group("train", 2), *pods("train", 2)], 2).dumped()
        given.mark("scheduling.muster/Healthy", "False", "NotReady", "1 of 2 required members are ready")
        given.all_say("1 of 2 required members are ready")
        assert given.job()["state"] == given.status()["jobState"] == "Failing"
        assert "1 blocker" in given.text("doctor") and "NotReady: " in given.text("status")

    def test_a_job_that_fits_is_named(self):
        assert Input([group("train", 2), *pods("train", 2)], 2).text("explain") == "podgroup/train fits now"


def basic(name):
    return group(name, 1, schedulingPolicy={"basic": {}})


class Status(Case):
    def test_a_refused_group_has_the_cause_of_explain(self):
        lack = f"not enough free {GPU}"
        cases = [
            (lack, [group("train", 2), *pods("train", 4)]),
            (lack, [basic("train"), *pods("train", 4)]),
            (f"a pod requests 16 {GPU}, but the largest suitable node has 8",
             [group("train", 3), *pods("train", 2), *pods("train", 1, 2, gpus=16)]),
        ]
        for cause, objects in cases:
            given = Input(objects, 3).dumped()
            for words in ["explain"], ["status"], ["status", "train"]:
                assert cause in given.text(*words) and "nodes are available" not in given.text(*words), words
            assert given.status()["message"] in given.text("status", "-o", "wide")

    def test_without_nodes_it_has_the_message_of_its_scheduler(self):
        given = Input([group("train", 2), *pods("train", 4)], 3).dumped()
        dump = json.loads(Path("dump.json").read_text())
        Path("dump.json").write_text(json.dumps(dump | {"items": [o for o in dump["items"] if o["kind"] != "Node"]}))
        assert f"3 Insufficient {GPU}" in given.text("status")

    def test_the_root_of_a_tree_names_its_rack(self):
        tree = root()
        tree["spec"]["schedulingConstraints"] = {"topology": [{"key": "example.com/rack"}]}
        ready = {"allocatable": {"pods": "9", "cpu": "64", "memory": "512Gi", GPU: "8"}}
        nodes = [make("Node", f"n{i}", status=ready) for i in range(4)]
        for i, node in enumerate(nodes):
            node["metadata"]["labels"] = {"example.com/rack": f"r{i // 3}"}
        given = Input([*nodes, tree, *child("other", 2), *child("train", 2)], 1, "cpu=1").dumped()
        rows = run("status", *given.flags).splitlines()[1:]
        assert "3 of 4 required pods fit in one example.com/rack" in rows[0], rows
        assert not any("pods fit" in row for row in rows[1:]), rows

    def test_a_root_names_its_degraded_child(self):
        tree = group("serve", 1, kind="CompositePodGroup", **template("serve"))
        given = Input([tree, *child("other", 2), *child("train", 1), *pods("train", 1, 1, delete=60)], 4)
        row = run("status", *given.dumped("--profile", "muster", "--until", "65s").flags).splitlines()[1]
        assert " Partial " in row and "child train: 1 of at least 2 members are left" in row, row

    def test_a_group_whose_pods_are_gone_does_not_wait(self):
        given = Input([group("train", 2), *pods("train", 2, delete=60)], 2).dumped()
        assert given.status()["jobState"] == "Ended" and "no member is left" in given.text("status")
        assert Input([group("train", 2)], 2).status()["jobState"] == "Waiting"


class Basic(Case):
    def test_its_last_pod_starts_after_one_of_its_own(self):
        given = Input([basic("train"), *pods("train", 3)], 2).dumped()
        assert "declare no run time" in given.text("explain") and "would not fit" not in given.text("explain")
        given = Input([basic("train"), *pods("train", 3, run=3600)], 2).dumped("--until", "60s")
        assert "at 2026-06-01T01:00:00Z" in given.text("explain"), given.text("explain")


main()
