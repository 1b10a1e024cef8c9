"""GPUs that come by DRA are treated like those of a device plugin."""

import json
from pathlib import Path

from builders import GPU, make, muster
from dra_forms import claimed, published, template
from timeline import HOUR, Case, Run, job, job_set, main, node, nodes, pod, service, team

CLIQUE, PRODUCT = "nvidia.com/gpu.clique", "nvidia.com/gpu.product"
FORMS = {"plugin": list, "extended": published, "claims": claimed}


def cliques():
    return [node(name, labels={CLIQUE: name[0]}) for name in ("a0", "a1", "b0", "b1", "b2")]


def exclusive_job_set(size):
    o = job_set(job("j", size))
    o["metadata"]["annotations"] = {"scheduling.muster/gang": "true",
                                    "alpha.jobset.sigs.k8s.io/exclusive-topology": CLIQUE}
    return o


def ask(objects, *command):
    Path("asked.json").write_text("\n".join(map(json.dumps, objects)))
    return muster(*command, "-f", "asked.json")


class Placeholders(Case):
    def test_a_leader_starts_where_its_followers_get_devices(self):
        leader_set = service("LeaderWorkerSet", "j", replicas=1, size=3)
        leader_set["metadata"]["annotations"] |= {"leaderworkerset.sigs.k8s.io/exclusive-topology": CLIQUE}
        for workload in exclusive_job_set(3), leader_set:
            run = Run(claimed([*cliques(), workload]))
            assert run.nodes["j"] == ["b0", "b1", "b2"], run.nodes
            assert "GroupPartlySupported" not in run.text

    def test_a_leader_waits_if_no_domain_has_them(self):
        self.expect(Run(claimed([*cliques(), exclusive_job_set(4)])), j=[])

    def test_they_copy_a_claim_that_comes_after_the_leader(self):
        objects = claimed([*cliques(), exclusive_job_set(3)])
        objects[0]["metadata"]["annotations"] = {"simulate.muster/arrive-at": "60s"}
        run = Run(objects)
        assert run.nodes["j"] == ["b0", "b1", "b2"] and run.starts["j"] == [60], (run.nodes, run.starts)

    def test_an_heir_keeps_the_devices_until_it_has_its_claim(self):
        def member(index, at):
            o = pod(f"j-0-{index}", at=at)
            labels = {"name": "j", "group-index": "0", "worker-index": str(index), "template-revision-hash": "h"}
            o["metadata"]["labels"] = {f"leaderworkerset.sigs.k8s.io/{key}": value for key, value in labels.items()}
            o["metadata"]["ownerReferences"] = [{"apiVersion": "apps/v1", "kind": "StatefulSet", "controller": True,
                                                 "name": "j", "uid": "s"}]
            return o

        leader_set = service("LeaderWorkerSet", "j", replicas=1, size=2)
        leader_set["spec"]["startupPolicy"] = "LeaderReady"
        leader_set["metadata"] |= {"uid": "u", "resourceVersion": "1"}
        objects = claimed([*nodes(2), leader_set, member(0, 0), member(1, 60), pod("other", at=1)])
        late = template("late", count=8)
        late["metadata"]["annotations"] = {"simulate.muster/arrive-at": "65s"}
        objects[-2]["spec"]["resourceClaims"][0]["resourceClaimTemplateName"] = "late"
        effects = ask([*objects, late], "simulate", "--no-expand", "--until", "5m", "--max-attempts", "99",
                      "-o", "effects")
        bound = [e["object"] for e in map(json.loads, effects.splitlines()) if e["op"] == "bind"]
        assert bound == ["default/j-0-0", "default/j-0-1"], bound


class Models(Case):
    def cluster(self, size, **labels):
        """The even nodes have H100s."""
        models = {f"n{i}": "NVIDIA A100" if i % 2 else "NVIDIA H100" for i in range(4)}
        hosts = [node(name, labels={PRODUCT: labels[name]} if labels else {}) for name in models]
        objects = claimed([*hosts, job("j", size, at=60)])
        for o in objects:
            for device in o["spec"]["devices"] if o["kind"] == "ResourceSlice" else []:
                device["attributes"] = {"productName": {"string": models[o["spec"]["nodeName"]]}}
        return objects

    def test_a_gang_stays_on_one_model(self):
        assert Run(self.cluster(2)).nodes["j"] in (["n0", "n2"], ["n1", "n3"])

    def test_a_label_comes_before_the_attribute(self):
        assert Run(self.cluster(2, n0="X", n1="Y", n2="Z", n3="X")).nodes["j"] == ["n0", "n3"]

    def test_slices_may_come_after_their_nodes(self):
        objects = self.cluster(2)
        for o in objects:
            if o["kind"] == "ResourceSlice" and o["spec"]["nodeName"] != "n0":
                o["metadata"]["annotations"] = {"simulate.muster/arrive-at": "30s"}
        assert Run(objects, claimed([job("early", 2, gpus=1, run=5)])[2:], template("gpus-1", count=1)).nodes["j"] in (
            ["n0", "n2"], ["n1", "n3"])

    def test_the_remedy_for_mixing_them_works(self):
        objects = self.cluster(3)
        text = Run(objects).text
        assert "both NVIDIA " in text and "topology-key: scheduling.muster/device-model" in text
        objects[-1]["metadata"]["annotations"]["scheduling.muster/topology-key"] = "scheduling.muster/device-model"
        self.expect(Run(objects), j=[])


class Reports(Case):
    def test_admin_access_is_not_use(self):
        objects = claimed([node("n0"), pod("watchers/exporter"), pod("users/train", gpus=2)])
        objects[0] = template("watchers/gpus-8", allocationMode="All", adminAccess=True)
        watchers = make("Namespace", "watchers")
        watchers["metadata"]["labels"] = {"resource.kubernetes.io/admin-access": "true"}
        state = json.loads(ask([watchers, *objects], "simulate", "-o", "json"))["items"]
        assert sum("nodeName" in o["spec"] for o in state if o["kind"] == "Pod") == 2
        table = ask(state, "top", "namespaces", "-A")
        assert "25%" in table and "100%" not in table, table

    def test_doctor_warns_of_gpus_that_are_offered_twice(self):
        warning = f"n1 and 1 other node offer {GPU} both through a device plugin"
        slices = [o for o in published(nodes(3), lambda name: name != "n0") if o["kind"] != "Node"]
        assert warning in ask(nodes(3) + slices, "doctor")
        assert warning in ask(nodes(3) + slices[1:], "doctor")
        assert "device plugin" not in ask(published(nodes(3), lambda name: name != "n0"), "doctor")


class Waiting(Case):
    def test_a_gang_is_parked_in_a_mixed_cluster(self):
        objects = [*nodes(4), job("old", 4, run=2 * HOUR), job("new", 2, at=60)]
        runs = [Run(objects), Run(published(objects, lambda name: name < "n2"))]
        for run in runs:
            self.expect(run, new=[2 * HOUR])
        plugin, mixed = (run.text.count('"op":"attempt"') for run in runs)
        assert mixed <= plugin + 1, (plugin, mixed)

    def paired(self, *capacities):
        """Each member has one request for each capacity. Only the last two GPUs of a node have 80Gi."""
        objects = claimed([node("n0", gpus=4), node("n1", gpus=4), job("g", 2, gpus=1, at=1),
                           pod("old", gpus=4, run=1200), pod("brief", gpus=4, run=600)])
        for o in objects:
            for i, device in enumerate(o["spec"]["devices"] if o["kind"] == "ResourceSlice" else ()):
                device["capacity"] = {"memory": {"value": "80Gi" if i >= 2 else "40Gi"}}
            wanted = o["spec"]["spec"]["devices"] if o["kind"] == "ResourceClaimTemplate" else None
            if wanted and (one := wanted["requests"][0]["exactly"])["count"] == 1:
                wanted["requests"] = [{"name": f"r{i}", "exactly": one | {"capacity": {"requests": {"memory": size}}}}
                                      for i, size in enumerate(capacities)]
        return Run(objects)

    def test_a_gang_with_several_equal_requests_is_parked(self):
        run = self.paired(*["40Gi"] * 4)
        self.expect(run, g=[1200])
        assert run.text.count('"op":"attempt"') == 4

    def test_requests_of_unequal_capacity_do_not_count_together(self):
        self.expect(self.paired("80Gi", "40Gi"), g=[600])

    def test_pods_of_two_teams_take_turns(self):
        objects = [node("n0"), pod("a/first", run=100), pod("b/older", at=10, run=HOUR), pod("a/newer", at=20)]
        for form in FORMS.values():
            run = Run(form(objects), teams=[team("a"), team("b")], until=HOUR // 2, reserveAfter="30s")
            self.expect(run, older=[100], newer=[])


class Moments(Case):
    def test_claims_take_no_simulated_time(self):
        def ends(form):
            objects = [node("n0"), node("n1", at=5), job("j", 2, at=5, run=60), pod("later", at=6, run=60)]
            ask(form(objects), "simulate", "--record", "run.jsonl")
            lines = map(json.loads, Path("run.jsonl").read_text().splitlines())
            return [e["at"] for e in lines if e.get("set", {}).get("status", {}).get("phase") == "Succeeded"]

        assert len(ends(list)) == 3 and ends(claimed) == ends(list), (ends(claimed), ends(list))


if __name__ == "__main__":
    main()
