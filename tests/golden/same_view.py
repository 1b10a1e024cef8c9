"""The commands see exempt pods, evictions, services' holds and reservations as the scheduler does."""

import json
from pathlib import Path

import dumps as ev
from builders import document, make, muster
from pool_builders import queues
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, replica, revision, team

NEXT = pod("next", at=9)
README = Path(__file__).resolve().parents[2] / "docs/install.md"


def says(text, *parts, never=()):
    line = " ".join(text.split())
    assert all(p in line for p in parts) and not any(p in line for p in never), text


def ask(items, *words):
    Path("dump.json").write_text(ev.dump(items))
    return muster(*words, "-f", "dump.json")


class Exempt(Case):
    def cluster(self, names, source="muster-queue-usage"):
        web = ev.pod("web", gpus=4, nodeName="n1", status={"phase": "Running"})
        web["metadata"]["namespace"] = "shop"
        record = make("ConfigMap", f"kube-system/{source}", data={"schedulerNames": names})
        return [ev.node(now=1), web, ev.pod(schedulerName="muster"), document([team("lab", {ev.GPU: 4})]), record]

    def test_the_scheduler_records_its_names(self):
        items = [node("n"), pod("a/p", schedulerName="muster"), document([team("a")])]
        says(ask(items, "simulate", "-o", "effects"), '"schedulerNames":"default-scheduler muster"')

    def test_another_schedulers_pod_is_no_borrower(self):
        for source in "muster-queue-usage", "muster-installation":
            for command in "explain", "doctor":
                says(ask(self.cluster("muster", source), command), "in no queue, such as shop/web", never=["borrows"])
        says(ask(self.cluster("muster"), "doctor"), "1 blocker")
        says(ask(self.cluster("muster"), "top", "queues", "-o", "json"), '"borrowed": 0', never=['"borrowed": 4'])

    def test_it_is_one_if_muster_serves_that_name(self):
        says(ask(self.cluster("muster default-scheduler"), "explain"), "what the queue default borrows")


class Evicted(Case):
    NOTE = 'Reclaimed by queue "speech" for job speech/asr'
    CAUSE = f"evicted at {ev.at(5)}: {NOTE}"

    def cluster(self, victim="train-1-x7k2p", minute=5, now=6, mode="Indexed"):
        spec = {"parallelism": 2, "completions": 2, "completionMode": mode}
        spec["template"] = {"spec": ev.spec(restartPolicy="Never")}
        train = ev.stored("batch/v1", "Job", "train", spec=spec, status={"startTime": ev.at(1), "failed": 2})
        event = ev.event(f"Pod/{victim}", "Preempted", self.NOTE, minute, "muster", "Normal")
        event["metadata"]["creationTimestamp"] = ev.at(minute)
        return [ev.node(gpus=8, now=now), train, event, ev.pod("asr", nodeName="n1", status={"phase": "Running"})]

    def test_each_command_says_by_whom_and_when(self):
        group = ev.stored("scheduling.k8s.io/v1beta1", "PodGroup", "train-g", ("Job", "train"))
        group["spec"] = {"schedulingPolicy": {"basic": {}}}
        for items in self.cluster(), [*self.cluster("train-x7k2p", mode="NonIndexed"), group]:
            says(ask(items, "explain"), self.CAUSE, "wait for its controller", "up to 10m")
            says(ask(items, "doctor"), self.CAUSE, never=["podGroupName"])
            says(ask(items, "status", "-o", "wide"), self.CAUSE, never=["no pod names it"])

    def test_a_cluster_and_its_snapshot(self):
        with ev.cluster(self.cluster()) as live:
            says(muster("explain", "-A", live), self.CAUSE)
            says(ev.muster("explain", text=ev.muster("snapshot", live, code=0).stdout).stdout, self.CAUSE)

    def test_while_its_pods_terminate(self):
        pods = [ev.pod(f"train-{i}-x7k2p", ("Job", "train"), {"phase": "Running"}, nodeName="n1") for i in (0, 1)]
        for p in pods:
            p["metadata"] |= {"deletionTimestamp": ev.at(7), "deletionGracePeriodSeconds": 120}
        says(ask(self.cluster() + pods, "explain"), self.CAUSE)

    def test_the_wait_has_an_end(self):
        says(ask(self.cluster(now=30), "explain"), self.CAUSE, "overdue", never=["wait for"])

    def test_another_jobs_event_does_not_count(self):
        for items in self.cluster("train-b-1-x7k2p"), self.cluster(mode="NonIndexed"), self.cluster(minute=0):
            says(ask(items, "explain"), "has lost its pods", never=["evicted at"])

    def test_the_event_names_a_preemptor_of_its_namespace(self):
        gang, single = job("a/asr", 2, at=9, rank="high"), pod("a/p", at=9, on="n0", rank="high")
        for taker, text in (gang, 'job a/asr"'), (single, 'pod a/p on node n0"'):
            says(Run(nodes(2), job("a/old", 2), taker, teams=[team("a", 16)]).text, f"by {text}")


class Holds(Case):
    def test_a_service_is_called_by_its_kind(self):
        run = Run(nodes(2), revision(1, 2, 2), replica("s-0"), replica("s-1", delete=HOUR), NEXT)
        Path("state.yaml").write_text(run.at(HOUR + 5, "-o", "yaml").replace("simulate.muster/", "past/"))
        for words in ["explain"], ["doctor"], ["top", "nodes"]:
            says(muster(*words, "-f", "state.yaml"), "Deployment default/s", never=["deployment:s", "PodGroup d"])
        says(muster("status", "-f", "state.yaml"), "deployment/s", never=["deployment:s"])
        says(muster("top", "nodes", "-f", "state.yaml", "-o", "json"), '"kind": "Deployment"')

    def test_a_replacement_that_exists_is_not_awaited(self):
        stuck = replica("s-2", at=HOUR, on="nowhere")
        run = Run(nodes(2), revision(1, 2, 2), replica("s-0"), replica("s-1", delete=HOUR), stuck, NEXT)
        says(run.at(HOUR + 5, "--explain"), "restart of Deployment default/s:", never=["replace the lost"])

    def test_a_gang_behind_another_team_is_queued(self):
        old, young = job("a/old", 2, at=400, rank="meek"), job("b/young", 2, at=1)
        run = Run(nodes(2), pod("b/p", deadline=HOUR), old, young, teams=[team("a"), team("b", 24)], until=1200)
        says(run.text, '"Queued"', never=["CannotFit"])

    def test_only_reservations_on_usable_nodes_are_listed(self):
        busy = [pod(f"busy-{n}", on=n, deadline=HOUR) for n in ("h0", "t0")]
        for model in "HT":
            waiters = job("wide", 2, at=1, nodeSelector={"model": "H"}), pod("p", at=890, nodeSelector={"model": model})
            run = Run([node(n) for n in ("h0", "h1", "t0")], busy, *waiters, until=900)
            entry = run.at(900, "--explain").partition("\nPod default/p:")[2].partition("\n\n")[0]
            assert entry
            assert ("wide" in entry) == (model == "H"), entry

    def test_a_job_is_explained_in_the_pool_that_it_has_reserved(self):
        teams = json.loads(queues(guarantee={})["data"]["queues.yaml"])
        busy = [pod("a/long", on="h0", deadline=9 * HOUR), pod("a/short", on="t0", deadline=HOUR)]
        run = Run([node(n) for n in ("h0", "h1", "t0", "t1")], busy, job("a/w", 2, at=1), teams=teams, pools=True)
        says(run.at(900, "--explain"), "t0, t1", "like t", never=["like h"])

    def test_a_new_leader_ends_the_reservation_of_a_gang_that_fits(self):
        state = Run(nodes(2), pod("p", deadline=HOUR), job("w", 2, at=1)).at(900, "-o", "yaml")
        says(state, "reason: Waiting")
        Path("state.yaml").write_text(state.replace("simulate.muster/", "past/"))
        says(ask([node("n2")], "simulate", "-f", "state.yaml", "-o", "yaml"), "Ended", never=["reason: Waiting"])


class Smaller(Case):
    def test_doctor_reports_invalid_queues(self):
        items = [node("n"), document([{"name": "a", "limits": {}}])]
        items[1]["metadata"] |= {"resourceVersion": "1", "uid": "q", "creationTimestamp": ev.at(1)}
        says(ask(items, "doctor"), "all jobs are held", "limits")
        copy = make("ConfigMap", "kube-system/muster-queue-usage", data={"last-valid.yaml": "[{name: a}]"})
        says(ask([*items, copy], "doctor"), "the last valid queues apply")

    def test_the_uninstallation_deletes_no_pod_of_a_job(self):
        (command,) = (line for line in README.read_text().splitlines() if "kubectl delete pods" in line)
        says(command, "!batch.kubernetes.io/job-name")

    def test_preflight(self):
        pods = [ev.pod(nodeName="n1", schedulerName="muster"), ev.pod("own", nodeName="n1")]
        says(ask(pods, "preflight", "--to", "1.38"), "both have pods", never=["release candidate"])
        pods[1]["spec"]["containers"][0]["image"] = "muster:1"
        says(ask(pods, "preflight", "--to", "1.38"), "no node is shared")

    def test_top_groups_has_a_legend(self):
        says(ask([*nodes(2), job("w", 2)], "top", "groups"), "bound/requested")

    def test_a_gang_stays_in_one_ultraserver(self):
        all_nodes = [node(f"n{i}", labels={"topology.k8s.aws/ultraserver-id": f"u{i % 2}"}) for i in range(8)]
        assert [int(n[1]) % 2 for n in Run(all_nodes, job("w", 4)).nodes["w"]] in ([0] * 4, [1] * 4)


if __name__ == "__main__":
    main()
