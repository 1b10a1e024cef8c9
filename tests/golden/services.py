"""A service keeps its GPUs through an update and the loss of a pod, and no longer than it needs them."""

import json
import re
from pathlib import Path

from builders import make, muster
from timeline import GANG, HOUR, Case, Run, job, main, node, nodes, pod, replica, revision, service, team

KINDS = ("Deployment", "StatefulSet", "LeaderWorkerSet")
GUIDE = Path(__file__).resolve().parents[2] / "docs/frameworks.md"
NEXT = pod("next", at=9)


def updated(kind, *args, **how):
    return [service(kind, *args, **how), service(kind, *args, at=HOUR, image="new", **how)]


class EachKind(Case):
    def test_an_update_keeps_the_gpus(self):
        for kind in KINDS:
            run = Run(nodes(1), updated(kind, gpus=4), [pod(f"sweep-{i}", 1, at=300) for i in range(8)])
            self.expect(run, s=[0, 3630], sweep=[])
            assert run.nodes["s"] == ["n0", "n0"]

    def test_so_does_that_of_larger_replicas(self):
        for gang in ("true", "false"):
            versions = updated("LeaderWorkerSet", size=3)
            for o in versions:
                o["metadata"]["annotations"]["scheduling.muster/gang"] = gang
            self.expect(Run(nodes(6), versions, NEXT), s=[0, 3630], next=[])

    def test_a_reservation_does_not_get_them(self):
        for kind in KINDS:
            self.expect(Run(nodes(2), updated(kind), job("wide", 2, at=9)), s=[0, 3630], wide=[])

    def test_the_next_node_replaces_a_lost_one(self):
        for kind in KINDS:
            run = Run(node("n0"), node("n1", delete=HOUR), node("n2", at=3900), service(kind), NEXT)
            self.expect(run, s=[0, 3900], next=[])

    def test_a_scale_down_or_deletion_frees_them(self):
        for kind in KINDS:
            for change in ({"replicas": 1}, {"replicas": 0}, {"replicas": 1, "image": "new"}):
                self.expect(Run(nodes(2), service(kind), service(kind, at=HOUR, **change), NEXT), next=[3630])
            self.expect(Run(nodes(2), service(kind, delete=HOUR), NEXT), next=[3630])

    def test_an_update_fits_a_full_queue(self):
        for kind in KINDS:
            run = Run(nodes(3), updated(kind, "a/s"), pod("a/next", at=9), teams=[team("a", limit=16)])
            assert len(run.starts["s"]) > 1 and not run.starts["next"], run.starts

    def test_pods_without_accelerators_get_no_hold(self):
        for kind in KINDS:
            self.expect(Run(nodes(2), updated(kind, gpus=0, cpu=64), pod("next", 0, 64, at=9)), next=[3630])

    def test_claimed_devices_are_kept(self):
        api, driver = "resource.k8s.io/v1", "gpu.example.com"
        pool = {"name": "n0", "generation": 1, "resourceSliceCount": 1}
        offer = {"driver": driver, "nodeName": "n0", "pool": pool, "devices": [{"name": "a"}, {"name": "b"}]}
        wish = {"spec": {"devices": {"requests": [{"name": "gpu", "exactly": {"deviceClassName": driver}}]}}}
        objects = [make("DeviceClass", driver, api, spec={}), make("ResourceSlice", "n0", api, spec=offer)]
        objects += [node("n0", gpus=0), make("ResourceClaimTemplate", "gpu", api, spec=wish)]
        how = {"gpus": 0, "resourceClaims": [{"name": "gpu", "resourceClaimTemplateName": "gpu"}]}
        for kind in KINDS:
            self.expect(Run(objects, updated(kind, **how), pod("next", at=9, **how)), s=[0, 3630], next=[])

    def test_the_way_back(self):
        self.expect(Run(nodes(2), updated("Deployment"), NEXT, holdForRestart="0s"), next=[3630])

    def test_members_beyond_a_minimum_keep_theirs(self):
        gang = {GANG + "name": "m", GANG + "min-available": "2"}
        parts = service("Deployment", "prefill", labels=gang), updated("Deployment", "decode", 1, labels=gang)
        self.expect(Run(nodes(3), *parts, NEXT), decode=[0, 3630], next=[])
        self.expect(Run(nodes(4), updated("Deployment", replicas=4, labels=gang), NEXT), s=[0, 3630], next=[])

    def test_a_scale_down_frees_even_a_minimum(self):
        gang = {GANG + "name": "m", GANG + "min-available": "2"}
        for kind in KINDS[:2]:
            other, first = (service(kind, name, 1, labels=gang) for name in ("other", "s"))
            for end in ([first, service(kind, "s", 0, HOUR, labels=gang)], service(kind, "s", 1, 0, HOUR, labels=gang)):
                self.expect(Run(nodes(2), other, end, NEXT), next=[3630])


class Rollouts(Case):
    def test_recreation_waits_for_the_slowest_pod(self):
        old = [revision(1, 2, 2), replica("s-0", delete=HOUR), replica("s-1", delete=HOUR, grace=400)]
        new = [revision(2, 2, 2, at=4005), replica("s-2", 2, at=4005), replica("s-3", 2, at=4005)]
        self.expect(Run(nodes(2), old, revision(1, 0, 2, at=HOUR), new, NEXT), s=[0, 4005], next=[])

    def update(self, grace, *others):
        old = replica("s-0", delete=HOUR, grace=grace, rank="high")
        sets = revision(1, 1, 1), revision(1, 0, 1, at=HOUR), revision(2, 1, 1, at=HOUR)
        return Run(nodes(3), *sets, old, replica("s-1", 2, at=HOUR + 1, rank="high"), *others)

    def test_a_new_pod_waits_for_the_old_one_rather_than_evict(self):
        for grace in 30, 60, 400, 1800:
            self.expect(self.update(grace, job("train", 2)), s=[0, HOUR + grace])

    def test_a_new_pod_does_not_wait_long_to_spare_a_filler(self):
        low = make("PriorityClass", "low", "scheduling.k8s.io/v1", value=-1)
        self.expect(self.update(400, low, job("fill", 2, rank="low")), {"fill": [HOUR + 1]}, s=[0, HOUR + 31])

    def test_an_old_revision_does_not_hide_a_scale_to_zero(self):
        sets = [revision(2, 1, 1), revision(1, 0, 5), revision(2, 0, 0, at=HOUR)]
        self.expect(Run(nodes(1), sets, replica("s-0", 2, delete=HOUR), NEXT), next=[HOUR])

    def test_a_late_report_of_a_scale_down_ends_the_hold(self):
        sets = [revision(1, 1, 1), revision(1, 0, 0, at=3605)]
        self.expect(Run(nodes(1), sets, replica("s-0", delete=HOUR), NEXT), next=[3605])

    def test_the_room_of_a_surge_is_kept_until_the_end(self):
        steps = [(1, 2, 0), (2, 1, 5), (1, 1, 600), (2, 2, 605), (1, 0, 900)]
        sets = [revision(number, n, 2, at, surge=1) for number, n, at in steps]
        old = [replica("s-0", delete=600), replica("s-1", delete=900)]
        run = Run(nodes(3), sets, old, replica("s-2", 2, at=5), replica("s-3", 2, at=605), NEXT)
        self.expect(run, s=[0, 5, 605], next=[900])

    def test_overlapping_steps_may_take_any_time(self):
        old = [replica(f"old-{i}", delete=HOUR + 90 * i) for i in range(14)]
        starts = [3700 + 90 * i for i in range(14)]
        new = [replica(f"new-{at}", at=at) for at in starts]
        self.expect(Run(nodes(14), revision(1, 14, 14), old, new, NEXT), new=starts, next=[])

    def test_a_stuck_revision_does_not_block_the_good_one(self):
        for flaw in ({"gpus": 9}, {"on": "nowhere"}):
            stuck = [revision(2, 1, 1, at=60, surge=1), replica("bad", 2, at=60, **flaw)]
            run = Run(nodes(1), revision(1, 1, 1), stuck, replica("s-0", delete=HOUR), replica("s-1", at=3605), NEXT)
            self.expect(run, s=[0, 3605], next=[])


class Bounds(Case):
    def lose(self, *more, at=HOUR, **how):
        return Run(nodes(1), revision(1, 9, 9), replica("s-0", delete=at, **how), *more)

    def test_a_hold_expires(self):
        run = self.lose(NEXT)
        self.expect(run, next=[3720])
        assert "held for a restarting" in run.at(3610, "--explain")

    def test_a_new_leader_restores_it_with_its_end(self):
        for lost, end in ((HOUR, 3720), (50, 100)):
            run = Run(nodes(2), revision(1, 2, 2), replica("s-0"), replica("s-1", delete=lost), NEXT)
            Path("state.yaml").write_text(run.at(lost + 5, "-o", "yaml").replace("simulate.muster/", "past/"))
            text = muster("simulate", "-f", "state.yaml", "-o", "effects")
            binds = [float(e["at"][:-1]) for e in map(json.loads, text.splitlines()) if e.get("op") == "bind"]
            assert binds == [end - lost - 1], binds

    def test_it_lasts_no_longer_than_its_pod_ran(self):
        self.expect(self.lose(NEXT, at=20), next=[40])

    def test_an_invented_owner_holds_nothing(self):
        self.expect(Run(nodes(1), replica("s-0", delete=HOUR), NEXT), next=[HOUR])

    def test_one_pod_passes_on_one_place(self):
        more = [replica(f"more-{i}", at=HOUR) for i in range(2)]
        run = self.lose(node("n1", at=3610), more, NEXT, grace=30)
        assert len(run.starts["more"]) == len(run.starts["next"]) == 1, run.starts

    def test_a_longer_run_time_is_no_replacement(self):
        self.expect(self.lose(replica("long", at=HOUR), NEXT, deadline=2 * HOUR), long=[], next=[3720])

    def test_a_victim_gets_none(self):
        run = Run(nodes(1), revision(1, 1, 1), replica("s-0"), NEXT, pod("urgent", at=HOUR, run=20, rank="high"))
        assert run.starts["next"] == [run.starts["urgent"][0] + 20], run.starts

    def test_a_job_that_could_evict_takes_only_what_it_needs(self):
        pods = [replica(f"a/s-{i}", delete=HOUR) for i in range(2)] + [replica("a/s-2", at=3700)]
        urgent, claim = pod("a/claim", at=3610, rank="high"), pod("b/claim", at=3610)
        for count, taker, limit in ((2, urgent, 0), (2, claim, 0), (3, urgent, 16)):
            parts = nodes(count), revision(1, 2, 2, ns="a/"), pods, pod("a/next", at=9), taker
            run = Run(*parts, teams=[team("a", limit=limit), team("b", 8)])
            self.expect(run, claim=[3610], s=[0, 3700], next=[])


class Guide(Case):
    def test_each_role_keeps_all_its_replicas(self):
        roles = re.search(r"# job.yaml\n(.*?)```", GUIDE.read_text(), re.S)[1].replace("schedulerName: muster", "")
        later = re.sub(r"(metadata: {name: \w+)", r"\1, annotations: {simulate.muster/arrive-at: 1h}", roles)
        Path("roles.yaml").write_text(roles + "---\n" + later.replace("vllm-openai", "new"))
        text = Run(nodes(4), NEXT).at(2 * HOUR, "-f", "roles.yaml", "-o", "effects")
        bound = [e["object"] for e in map(json.loads, text.splitlines()) if e.get("op") == "bind"]
        assert len(bound) == 8 and not any("next" in name for name in bound), bound

    def test_simulate_names_the_page(self):
        kinds = "InferenceService LLMInferenceService DynamoGraphDeployment PodCliqueSet StormService RoleBasedGroup"
        for kind in kinds.split():
            Path("in.yaml").write_text(json.dumps(make(kind, "chat", "example.com/v1", spec={})))
            text = muster("simulate", "-f", "in.yaml", "--nodes", "1:cpu=1")
            assert "docs/" + GUIDE.name in text and re.search(rf"\b{kind}\b", GUIDE.read_text()), text


if __name__ == "__main__":
    main()
