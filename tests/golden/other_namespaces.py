"""Nothing that muster writes in one namespace names the objects of another, but the commands do, for whoever may."""

import json
import re
import uuid

import dumps
from builders import make
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team
from timeline_dumps import ask, dump

STRANGER = r"a job of another namespace \(UID ([0-9a-f-]{36})\)"
TEAMS = [team("lab", 0) | {"name": "low"}, team("acme", 16) | {"name": "high"}]


def with_uids(*objects):
    """The simulator would make their UIDs from their names."""
    for o in objects:
        o["metadata"]["uid"] = str(uuid.uuid5(uuid.NAMESPACE_DNS, o["metadata"]["name"]))
    return list(objects)


def writes(text, ns):
    return [e for e in map(json.loads, text.splitlines()) if e.get("object", "").startswith(f"{ns}/")]


def event_of(run, reason, ns="lab"):
    return next(e for e in writes(run.text, ns) if e.get("reason") == reason)


def uid_of(run, kind, name):
    objects = json.loads(dump(run, HOUR + 120))["items"]
    return next(o["metadata"]["uid"] for o in objects if (o["kind"], o["metadata"]["name"]) == (kind, name))


class Writes(Case):
    def expect_note(self, run, pattern):
        """Returns the UID in the victim's Event."""
        self.assertNotRegex(json.dumps(writes(run.text, "lab")), "acme|merger|related")
        found = re.fullmatch(pattern, event_of(run, "Preempted")["note"])
        self.assertTrue(found, event_of(run, "Preempted"))
        return found.group(1)

    def test_a_job_is_given_by_the_uid_of_its_workload(self):
        for size in 1, 2:
            run = Run(nodes(size), job("lab/fit", size), job("acme/merger", size, at=HOUR, rank="high"))
            self.assertEqual(self.expect_note(run, f"Preempted by {STRANGER}"), uid_of(run, "Job", "merger"))
            self.assertRegex(event_of(run, "Evicted")["note"], STRANGER)

    def test_a_gang_without_an_object_is_given_by_a_member(self):
        gang = with_uids(*members("acme/merger", 2, at=HOUR, rank="high"))
        uid = self.expect_note(Run(nodes(2), job("lab/fit", 2), gang), f"Preempted by {STRANGER}")
        self.assertIn(uid, [member["metadata"]["uid"] for member in gang])

    def test_the_uid_in_an_owner_reference_carries_no_text(self):
        for text in 'x) of queue "low', "a" * 37:
            [urgent] = with_uids(pod("acme/merger", at=HOUR, rank="high"))
            owner = {"apiVersion": "batch/v1", "kind": "Job", "name": "j", "uid": text, "controller": True}
            urgent["metadata"]["ownerReferences"] = [owner]
            uid = self.expect_note(Run(nodes(1), job("lab/fit"), urgent), f"Preempted by {STRANGER} on node n0")
            self.assertEqual(uid, urgent["metadata"]["uid"])

    def test_a_reclaim_names_the_queue(self):
        run = Run(nodes(2), job("lab/fit", 2), job("acme/merger", 2, at=HOUR), teams=TEAMS)
        self.expect_note(run, f'Reclaimed by queue "high" for {STRANGER}')

    def test_a_time_limit(self):
        both = team("lab", 16, maxRuntime="30m") | {"namespaces": ["lab", "acme"]}
        run = Run(nodes(2), job("lab/fit", 2), job("acme/merger", 2, at=HOUR, run=60), teams=[both])
        self.expect_note(run, f'.* past its time limit of 30m, and yields to {STRANGER}, of queue "lab"')

    def test_a_lost_node(self):
        cluster = [node("n0"), node("n1", delete=10 * HOUR), node("m0", at=8 * HOUR)]
        run = Run(cluster, job("acme/merger", 2), job("lab/fit", at=9 * HOUR))
        self.expect_note(run, f".* making room for {STRANGER}, an older gang that has lost a node .*")

    def test_a_teammate_that_shared_the_node(self):
        own = job("lab/fit", gpus=4, on="n0"), pod("lab/base", 4, on="n1"), pod("lab/spare", 4, on="n1", at=10)
        late = with_uids(pod("acme/merger", 4, on="n0", at=60), pod("acme/more", 4, on="n2", at=70))
        teams = [team("lab", 12) | {"namespaces": ["lab", "acme"]}, team("b", 8)]
        run = Run(nodes(3), *own, late, job("b/own", on="n0", at=600), teams=teams, queues={"protectCovered": False})
        uid = self.expect_note(run, f".*within the guarantee, but shared its node with {STRANGER}, which borrowed")
        self.assertEqual(uid, late[0]["metadata"]["uid"])

    def test_a_victim_in_the_same_namespace_still_gets_the_name(self):
        run = Run(nodes(2), job("lab/fit"), job("acme/small"), job("acme/merger", 2, at=HOUR, rank="high"))
        self.expect_note(run, f"Preempted by {STRANGER}")
        own = event_of(run, "Preempted", "acme")
        self.assertEqual(own["note"], "Preempted by job acme/merger")
        self.assertRegex(own["related"], "^PodGroup acme/")

    def test_profile_upstream_still_refers_to_a_group(self):
        group = make("PodGroup", "acme/merger", "scheduling.k8s.io/v1beta1",
                     spec={"priorityClassName": "high", "schedulingPolicy": {"gang": {"minCount": 1}}})
        member = pod("acme/merger-0", at=HOUR, rank="high", schedulingGroup={"podGroupName": "merger"})
        run = Run(nodes(1), pod("lab/fit"), group, member)
        run.text = dumps.muster("simulate", "-f", "in.yaml", "--profile", "upstream", "-o", "effects",
                                "--feature-gates", "GenericWorkload=true", code=0).stdout
        self.assertEqual(event_of(run, "Preempted")["related"], "PodGroup acme/merger")

    def test_a_fault_in_the_volumes_of_a_pod_on_the_node(self):
        def claim(ns, name):
            bound = make("PersistentVolumeClaim", f"{ns}/{name}", spec={"volumeName": name}, status={"phase": "Bound"})
            bound["metadata"]["annotations"] = {"pv.kubernetes.io/bind-completed": "yes"}
            return [bound, make("PersistentVolume", name, spec={"csi": {"driver": "d", "volumeHandle": name}})]

        driver = {"name": "d", "nodeID": "n0", "allocatable": {"count": 9}}
        limits = make("CSINode", "n0", "storage.k8s.io/v1", spec={"drivers": [driver]})
        late = pod("lab/fit", 1, volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}])
        for ns, said in ("acme", r"a pod of another namespace \(UID \S+\) on the node"), ("lab", "pod lab/merger "):
            volume = {"name": "v", "ephemeral": {"volumeClaimTemplate": {"spec": {}}}}
            there = with_uids(pod(f"{ns}/merger", 1, nodeName="n0", volumes=[volume]))
            run = Run(nodes(1), limits, claim(ns, "merger-v"), claim("lab", "data"), there, late, until=5)
            self.assertRegex(event_of(run, "FailedScheduling")["note"], said)
            self.assertNotIn("acme", json.dumps(writes(run.text, "lab")))


def elsewhere(o):
    o["metadata"] |= {"namespace": "acme", "uid": "6f0c"}
    return o


def answers(target, *items):
    """Returns what explain says from a dump, live, from a redacted snapshot, and to a reader of one namespace."""
    text = re.sub(r"2026-07-01T[\d:]+Z", dumps.present(), json.dumps([dumps.node(), *items]))
    items, words = json.loads(text.replace('"lab"', '"a"')), ("explain", "-n", "a", target)
    whole = [dumps.muster(*words, items=items).stdout]
    with dumps.cluster(items) as live:
        whole.append(dumps.muster(*words, live).stdout)
        whole.append(dumps.muster(*words, text=dumps.muster("snapshot", "--redact", live, code=0).stdout).stdout)
    with dumps.cluster([o for o in items if o["metadata"].get("namespace") == "a"], "/tenant") as live:
        return whole, dumps.muster(*words, live).stdout


def preempted(note):
    return dumps.event("Pod/nb", "Preempted", note, 20, "muster", "Normal")


class Commands(Case):
    NOTE = "Preempted by a job of another namespace (UID 6f0c) on node n1"

    def test_a_reader_of_both_namespaces_gets_the_name(self):
        template = {"spec": dumps.spec(restartPolicy="Never")}
        complete = {"conditions": [{"type": "Complete", "status": "True"}]}
        policy = {"priority": 0, "schedulingPolicy": {"gang": {"minCount": 1}}}
        owned = dumps.pod("merger-0", ("Job", "merger"), nodeName="n1")
        owned["metadata"]["namespace"] = "acme"
        owned["metadata"]["ownerReferences"][0]["uid"] = "6f0c"
        for kind, other in (
            ("pod", elsewhere(dumps.pod("merger", nodeName="n1"))),
            ("job", elsewhere(dumps.stored("batch/v1", "Job", "merger", spec={"template": template}, status=complete))),
            ("podgroup", elsewhere(dumps.stored("scheduling.k8s.io/v1beta1", "PodGroup", "merger", spec=policy))),
            ("job", owned),
        ):
            with self.subTest(other=other["kind"]):
                whole, tenant = answers("nb", other, preempted(self.NOTE))
                for answer in whole:
                    self.assertIn(f": Preempted by {kind} acme/merger on node n1\n", answer)
                self.assertIn(self.NOTE, tenant)

    def test_other_notes_stay_as_they_are(self):
        """The job has gone; an earlier release has written the note; a tenant has made it up."""
        cut = "Preempted by a job of another namespace (UID 6f0c"
        for note in self.NOTE.replace("6f0c", "77"), "Preempted by pod acme/old", cut, cut[:-4] + ")":
            items = [dumps.node(), elsewhere(dumps.pod("merger", nodeName="n1")), preempted(note)]
            self.assertIn(f": {note}\n", dumps.muster("explain", "-n", "lab", "nb", items=items).stdout)

    def test_a_refusal(self):
        said = "cannot evict pod of another namespace (UID 6f0c): the scheduler's log has the API server's answer"
        condition = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": said}
        waiting = dumps.pod("nb", status={"conditions": [condition], "nominatedNodeName": "n1"}, gpus=4, priority=9)
        whole, tenant = answers("nb", waiting, elsewhere(dumps.pod("merger", nodeName="n1")))
        for answer in whole:
            self.assertIn("cannot evict pod acme/merger: the scheduler's log", answer)
        self.assertIn(said, tenant)
        self.assertIn("a pod in its way cannot be evicted", tenant)

    def test_what_the_scheduler_writes_is_read_back_for_a_gang(self):
        run = Run(nodes(2), job("lab/fit", 2), job("acme/merger", 2, at=HOUR), teams=TEAMS)
        state = json.loads(dump(run, HOUR + 120))
        about = {"kind": "Job", "namespace": "lab", "name": "fit"}
        state["items"].append(make("Event", "lab/e", involvedObject=about, type="Warning", reason="Evicted",
                                   message=event_of(run, "Evicted")["note"], lastTimestamp="2026-06-01T01:00:00Z"))
        for words in ("explain", "job/fit"), ("jobs", "-o", "json"):
            self.assertIn(" for job acme/merger; they had run for 1h", ask(json.dumps(state), *words, "-n", "lab"))


main()
