"""Team queues count NVIDIA's GPUs by device: under any class, and partitions and shares as parts of a card."""

import json
import random
from pathlib import Path

from builders import GPU, document, make, muster
from timeline import Case, Run, main, members, node, pod, team

DRA, DRIVER = "resource.k8s.io/v1", "gpu.nvidia.com"
OWN = f"device.attributes['{DRIVER}']"
HALF, EIGHTH = "nvidia.com/mig-3g.40gb", "nvidia.com/mig-1g.10gb"
SLICES = {"1g.10gb": 1, "3g.40gb": 4, "7g.80gb": 8}


def device_class(name, kind=None, driver=DRIVER, **spec):
    rule = f"device.driver == '{driver}'" + (f" && {OWN}.type == '{kind}'" if kind else "")
    return make("DeviceClass", name, DRA, spec={"selectors": [{"cel": {"expression": rule}}]} | spec)


CLASSES = [device_class(DRIVER, "gpu"), device_class("mig.nvidia.com", "mig"), device_class("any")]
PROVIDING = [device_class(DRIVER, "gpu", extendedResourceName=GPU), *CLASSES[1:]]


def device(name, kind="gpu", more=None, **attributes):
    texts = {key: {"string": text} for key, text in ({"type": kind} | attributes).items()}
    return {"name": name, "attributes": texts} | (more or {})


def host(name, *parts, driver=DRIVER, at=0):
    """The node has one slice for each part."""
    pool = {"name": name, "generation": 1, "resourceSliceCount": len(parts)}
    common = {"driver": driver, "nodeName": name, "pool": pool}
    slices = [make("ResourceSlice", f"{name}-{i}", DRA, at, spec=common | part) for i, part in enumerate(parts)]
    return [node(name, gpus=0), *slices]


def whole(name, count=8, **how):
    return host(name, {"devices": [device(f"gpu-{i}") for i in range(count)]}, **how)


def fixed(name, *profiles, **how):
    return host(name, {"devices": [device(f"mig-{i}", "mig", profile=p) for i, p in enumerate(profiles)]}, **how)


def divisible(name, count):
    def counters(first, size):
        slices = {f"memory-slice-{i}": {"value": "1"} for i in range(first, first + size)}
        return slices | {"multiprocessors": {"value": str(min(size, 7) * 14)}}

    def takes(card, first, size):
        return {"consumesCounters": [{"counterSet": f"card-{card}", "counters": counters(first, size)}]}

    places = [("1g.10gb", i) for i in range(7)] + [("3g.40gb", 0), ("3g.40gb", 4), ("7g.80gb", 0)]
    devices = [device(f"gpu-{c}", more=takes(c, 0, 8)) for c in range(count)]
    devices += [
        device(f"mig-{c}-{p[:2]}-{i}", "mig", takes(c, i, SLICES[p]), profile=p)
        for c in range(count)
        for p, i in places
    ]
    sets = [
        {"name": f"card-{c}", "counters": counters(0, 8) | {"multiprocessors": {"value": "112"}}} for c in range(count)
    ]
    return host(name, {"sharedCounters": sets}, {"devices": devices})


def shareable(name, default):
    policy = {"default": default, "validRange": {"min": "0"}}
    more = {"allowMultipleAllocations": True, "capacity": {"memory": {"value": "80Gi", "requestPolicy": policy}}}
    return host(name, {"devices": [device(f"gpu-{i}", more=more) for i in range(4)]})


def plugin(name, has):
    o = node(name, gpus=0)
    o["status"]["allocatable"] |= has
    return o


def requesting(name, wants, **how):
    o = pod(name, gpus=0, **how)
    o["spec"]["containers"][0]["resources"]["limits"] |= wants
    return o


def ask(class_name=DRIVER, count=1, profile=None, rule=None, **more):
    rule = rule or (profile and f"{OWN}.profile == '{profile}'")
    selectors = {"selectors": [{"cel": {"expression": rule}}]} if rule else {}
    return {"deviceClassName": class_name} | ({"count": count} if count else {}) | selectors | more


def mig(profile, count=1):
    return ask("mig.nvidia.com", count, profile)


def with_claims(pods, request):
    """The pods belong to one job."""
    meta = pods[0]["metadata"]
    request = {"name": "r"} | (request if "firstAvailable" in request else {"exactly": request})
    spec = {"spec": {"devices": {"requests": [request]}}}
    for p in pods:
        p["spec"]["resourceClaims"] = [{"name": "c", "resourceClaimTemplateName": meta["name"]}]
    return [make("ResourceClaimTemplate", f"{meta['namespace']}/{meta['name']}", DRA, spec=spec), *pods]


def claiming(name, request, **how):
    return with_claims([pod(name, gpus=0, **how)], request)


def several(count, build, prefix, *args):
    """The jobs arrive a second apart."""
    made = [build(f"{prefix}{i}", *args, at=1 + i) for i in range(count)]
    return [o for each in made for o in (each if isinstance(each, list) else [each])]


def started(run):
    return sum(1 for times in run.starts.values() if times)


def ask_about(run, *command):
    Path("end.yaml").write_text(run.at(3600, "-o", "yaml").replace("simulate.muster/arrive-at", "arrived"))
    return muster(*command, "-f", "end.yaml", "--config", "config.yaml")


def books(run):
    """The result has the capacity of GPUs, and each queue's amounts of them."""
    report = json.loads(ask_about(run, "top", "queues", "-o", "json"))
    return report["capacity"][GPU], {q["name"]: q["resources"][GPU] for q in report["queues"]}


def usage(run, name="a"):
    return books(run)[1][name]["usage"]


def by_name(*parts, teams):
    return Run(*parts, document(teams), queues={"countGPUs": "ByName"})


class Classes(Case):
    def test_a_limit_holds_under_every_class(self):
        implicit = "deviceclass.resource.kubernetes.io/any"
        ways = [(claiming, ask(count=8)), (claiming, ask("any", 8)), (requesting, {implicit: 8})]
        ways += [(claiming, ask(count=0, allocationMode="All"))]
        ways += [(claiming, {"firstAvailable": [{"name": n} | ask(c, 8) for n, c in (("x", "any"), ("y", DRIVER))]})]
        for classes in (CLASSES, PROVIDING):
            for build, what in ways:
                with self.subTest(what=what):
                    jobs = several(3, build, "a/j", what)
                    r = Run(classes, whole("n0"), whole("n1"), whole("n2"), jobs, teams=[team("a", limit=16)])
                    self.expect(r, j0=[1], j1=[2], j2=[])
                    capacity, queues = books(r)
                    assert (capacity, queues["a"]["usage"]) == (24, 16)

    def test_a_guarantee_reclaims(self):
        jobs = several(2, claiming, "a/j", ask("any", 8)) + claiming("b/own", ask(count=8), at=60)
        r = Run(CLASSES, whole("n0"), whole("n1"), jobs, teams=[team("a", 8), team("b", 8)])
        self.expect(r, {"j1": [60]}, own=[60])

    def test_all_devices_of_a_node_are_more_than_a_guarantee_of_one(self):
        greedy = claiming("b/all", ask(count=0, rule="true", allocationMode="All"), at=60)
        r = Run(CLASSES, whole("n0"), claiming("a/j", ask(count=8)), greedy, teams=[team("a"), team("b", 1)])
        self.expect(r, all=[])

    def test_admin_access_is_no_use(self):
        space = make("Namespace", "a")
        space["metadata"]["labels"] = {"resource.kubernetes.io/admin-access": "true"}
        jobs = claiming("a/watch", ask(count=8, adminAccess=True)) + claiming("a/j", ask(count=2), at=1)
        r = Run(CLASSES, space, whole("n0"), jobs, teams=[team("a", limit=2)])
        self.expect(r, watch=[0], j=[1])
        assert usage(r) == 2

    def test_other_devices_are_no_gpus(self):
        nics = [make("DeviceClass", "everything", DRA, spec={}), *whole("n1", driver="dra.net")]
        jobs = claiming("a/nic", ask("everything", 4, rule="device.driver == 'dra.net'"))
        jobs += claiming("a/gpu", ask("everything", 4, rule=f"device.driver == '{DRIVER}'"))
        self.expect(Run(nics, whole("n0"), jobs, teams=[team("a", limit=2)]), nic=[0], gpu=[])

    def test_a_card_that_is_published_twice_counts_once(self):
        bus = {"resource.kubernetes.io/pciBusID": "0000:01:00.0"}
        twice = host("n0", {"devices": [device("gpu-0", **bus), device("gpu-vfio-0", "vfio", **bus)]})
        assert books(Run(CLASSES, twice, teams=[team("a", 1)]))[0] == 1

    def test_gpus_are_shared_without_guarantees(self):
        r = Run(CLASSES, whole("n0"), claiming("a/j", ask(count=3)), teams=[team("a")])
        assert books(r)[1]["a"]["share"] == 3

    def test_shares_of_whole_gpus_are_whole(self):
        jobs = [o for name in "abc" for o in several(4, claiming, f"{name}/{name}", ask())]
        queues = books(Run(CLASSES, whole("n0"), jobs, teams=[team(name) for name in "abc"]))[1]
        assert [queues[name]["share"] for name in "abc"] == [3, 3, 2]

    def test_claims_and_a_device_plugin_agree(self):
        for seed in range(12):
            rng = random.Random(seed)
            teams = [team(name, rng.choice((4, 8)), rng.choice((0, 12, 16))) for name in "abc"]
            plain, claimed = [], []
            for i in range(24):
                name, size, gpus = f"{rng.choice('abc')}/j{i}", rng.choice((1, 1, 2)), rng.choice((1, 2, 4, 8))
                how = {"at": 7 * i * i, "run": rng.randrange(300, 4000)}
                plain += members(name, size, gpus=gpus, **how)
                claimed += with_claims(members(name, size, gpus=0, **how), ask((DRIVER, "any")[seed % 2], gpus))
            one = Run([node(f"n{i}") for i in range(3)], plain, teams=teams)
            other = Run(CLASSES, *(whole(f"n{i}") for i in range(3)), claimed, teams=teams)
            assert (one.starts, one.evictions) == (other.starts, other.evictions), seed


class Parts(Case):
    def test_partitions_count_as_their_part_however_they_come(self):
        ways = [
            (divisible("n0", 3), claiming, mig("3g.40gb")),
            (fixed("n0", *["3g.40gb"] * 6), claiming, ask("any")),
            (plugin("n0", {HALF: 6}), requesting, {HALF: 1}),
        ]
        for cards, build, what in ways:
            r = Run(CLASSES, cards, several(3, build, "a/j", what), teams=[team("a", limit=1)])
            self.expect(r, j0=[1], j1=[2], j2=[])
            capacity, queues = books(r)
            assert (capacity, queues["a"]["usage"]) == (3, 1)
            assert f"{GPU} requested 0.5, used 1, limit 1" in r.text

    def test_profiles(self):
        parts = {"1g.5gb": 0.125, "1g.10gb.me": 0.125, "2g.20gb": 0.25, "4g.40gb": 0.5, "7g.80gb": 1}
        parts |= {"1g.20gb": 0.25, "1g.6gb": 0.25, "4g.24gb": 1, "2g.48gb": 0.5, "1c.2g.20gb": 0.125}
        for profile, part in parts.items():
            wants = {f"nvidia.com/mig-{profile}": 1}
            assert usage(Run(plugin("n0", wants), requesting("a/j", wants), teams=[team("a", 1)])) == part, profile

    def test_a_card_can_be_cut_in_any_way(self):
        jobs = claiming("a/half", mig("3g.40gb")) + several(5, claiming, "a/j", mig("1g.10gb"))
        r = Run(CLASSES, divisible("n0", 3), jobs, teams=[team("a", limit=1)])
        self.expect(r, half=[0], j3=[4], j4=[])

    def test_a_guaranteed_partition_reclaims_a_card(self):
        jobs = several(3, claiming, "a/j", ask()) + claiming("b/own", mig("3g.40gb"), at=60)
        r = Run(CLASSES, divisible("n0", 3), jobs, teams=[team("a", 2), team("b", 1, 1)])
        self.expect(r, {"j2": [60]}, own=[60])
        assert usage(r, "b") == 0.5

    def test_a_large_partition_does_not_pass_for_a_small_one(self):
        """Neither a broad class nor a selector that cannot be judged hides the size."""
        eight = list(range(8))
        costly = f"{eight}.all(x, {eight}.all(y, {eight}.all(z, {OWN}.profile != '1g.10gb')))"
        for request in (
            mig("7g.80gb", 2),
            ask("any", 2, rule=f"{OWN}.type == 'gpu'"),
            ask("mig.nvidia.com", 2, rule=costly),
        ):
            jobs = several(2, claiming, "a/j", ask()) + claiming("b/big", request, at=60)
            self.expect(Run(CLASSES, divisible("n0", 2), jobs, teams=[team("a"), team("b", 1)]), big=[])

    def test_a_limit_holds_when_only_a_larger_partition_is_left(self):
        jobs = several(3, claiming, "a/j", ask("mig.nvidia.com"))
        r = Run(CLASSES, fixed("n0", "1g.10gb", "7g.80gb", "7g.80gb"), jobs, teams=[team("a", limit=1)])
        self.expect(r, j0=[1], j1=[], j2=[])

    def test_a_partition_is_counted_when_its_slice_comes_late(self):
        jobs = several(3, claiming, "a/j", mig("3g.40gb"))
        r = Run(CLASSES, fixed("n0", *["3g.40gb"] * 4, at=60), jobs, teams=[team("a", limit=1)])
        self.expect(r, j0=[60], j1=[60], j2=[])

    def test_shares(self):
        for default, memory, fit in (("80Gi", "8Gi", 10), ("80Gi", "40Gi", 2), ("20Gi", None, 4), ("0", None, 1)):
            request = ask(**({"capacity": {"requests": {"memory": memory}}} if memory else {}))
            jobs = several(11, claiming, "a/j", request)
            r = Run(CLASSES, shareable("n0", default), jobs, teams=[team("a", limit=1)])
            assert (started(r), usage(r)) == (fit, 1), (default, memory)

    def test_huge_requests_do_not_wrap_around(self):
        wants = {f"nvidia.com/mig-7g.{i}gb": 2**44 for i in range(600)}
        r = Run(plugin("n0", {HALF: 2}), requesting("a/j", wants), teams=[team("a", limit=1)])
        assert "is too small for the job" in r.text

    def test_kai_counts_claims_by_device_and_its_own_resources_by_slices(self):
        spec = {
            "resources": {name: {"quota": -1, "limit": -1} for name in ("cpu", "memory")}
            | {"gpu": {"quota": 8, "limit": 8}}
        }
        queue = make("Queue", "default", "scheduling.run.ai/v2", spec=spec)
        jobs = [
            claiming("a/j", mig("3g.40gb")),
            claiming("a/k", ask("any", rule=f"{OWN}.type == 'gpu'")),
            requesting("a/m", {HALF: 1}),
        ]
        r = Run(CLASSES, queue, divisible("n0", 2), plugin("n1", {HALF: 2}), *jobs, queues={"source": "KAI"})
        assert usage(r, "default") == 0.5 + 1 + 3

    def test_advice_names_a_limit_that_can_be_written(self):
        r = Run(plugin("n0", {HALF: 6}), several(3, requesting, "a/j", {HALF: 1}), teams=[team("a", limit=1)])
        text = " ".join(ask_about(r, "explain", "pod/j2", "-n", "a").split())
        assert "raised to 2" in text, text


class Names(Case):
    def test_a_class_counts_only_its_own_claims_and_each_as_one(self):
        jobs = several(3, claiming, "a/j", mig("1g.10gb")) + claiming("a/other", ask("any"), at=9)
        r = Run(CLASSES, divisible("n0", 3), jobs, teams=[team("a", limit={"deviceclass/mig.nvidia.com": 2})])
        self.expect(r, j1=[2], j2=[], other=[9])

    def test_a_guarantee_under_another_name_still_reclaims(self):
        ways = [
            (fixed("n0", "1g.10gb"), claiming, mig("1g.10gb"), "deviceclass/mig.nvidia.com"),
            (plugin("n0", {EIGHTH: 1}), requesting, {EIGHTH: 1}, EIGHTH),
            (whole("n0", 1), claiming, ask(), f"deviceclass/{DRIVER}"),
        ]
        for classes in (CLASSES, PROVIDING):
            for cards, build, what, name in ways:
                jobs = [build("a/j", what), build("b/own", what, at=60)]
                r = Run(classes, cards, *jobs, teams=[team("a"), team("b", {name: 1}), team("c", 1)])
                self.expect(r, {"j": [60]}, own=[60])

    def test_a_limit_covers_what_is_guaranteed_by_class(self):
        jobs = several(2, claiming, "a/j", ask("any", 8))
        r = Run(PROVIDING, whole("n0"), whole("n1"), jobs, teams=[team("a", {f"deviceclass/{DRIVER}": 8}, 8)])
        self.expect(r, j0=[1], j1=[])

    def test_the_way_back(self):
        jobs = several(2, claiming, "a/j", ask("any", 4)) + several(3, requesting, "a/m", {HALF: 1})
        jobs += several(2, claiming, "a/own", ask())
        r = by_name(PROVIDING, whole("n0", 16), plugin("n1", {HALF: 6}), jobs, teams=[team("a", 1, 1)])
        self.expect(r, j1=[2], m2=[3], own0=[1], own1=[])

    def test_an_unknown_way_is_refused(self):
        with self.assertRaisesRegex(AssertionError, "countGPUs.*must be ByDevice or ByName"):
            Run(node("n0"), queues={"countGPUs": "yes"})


class Warnings(Case):
    def warnings(self, run):
        findings = json.loads(ask_about(run, "doctor", "-A", "-o", "json"))["findings"]
        texts = [f["message"] for f in findings if f["object"] == "team queues" and f["level"] == "warning"]
        lines = [line for line in run.at(60).splitlines() if line.startswith("warning: ")]
        assert [line[len("warning: ") :].partition(";")[0] for line in lines] == texts
        return texts

    def test_an_amount_that_nothing_provides(self):
        r = Run(node("n0"), pod("a/j"), teams=[team("a", {GPU: 8, "example.com/fpga": 8}, {"amd.com/gpu": 0})])
        assert self.warnings(r) == ["the queues name example.com/fpga, which no schedulable node provides"]

    def test_guarantees_beyond_the_cluster(self):
        text = "the guarantees add up to 9 nvidia.com/gpu, but the schedulable nodes have 8"
        for guarantee, expected in (4, []), (5, [text]):
            r = Run(node("n0"), pod("a/j"), teams=[team("a", 4), team("b", guarantee)])
            assert self.warnings(r) == expected

    def test_accelerators_that_no_queue_counts(self):
        others = [plugin("n1", {"nvidia.com/gpu.shared": 16, "rdma/hca": 4}), device_class("amd", driver="gpu.amd.com")]
        others += [
            *whole("n2", driver="gpu.amd.com"),
            device_class("nic", driver="dra.net"),
            *whole("n3", driver="dra.net"),
        ]
        r = Run(CLASSES, whole("n0"), others, pod("a/j", 0), teams=[team("a", {f"deviceclass/{DRIVER}": 8})])
        names = [text.split()[3].rstrip(",") for text in self.warnings(r)]
        assert names == ["nvidia.com/gpu.shared", "deviceclass/amd", "deviceclass/any"]

    def test_queues_as_in_the_guide_get_none(self):
        r = Run(CLASSES, divisible("n0", 2), plugin("n1", {HALF: 2}), pod("a/j", 0), teams=[team("a", 1)])
        assert self.warnings(r) == []


class Preflight(Case):
    def test_an_invalid_queue_file_is_named(self):
        for text, line in ("- name: a\n\tnamespaces: [a]", 2), ("- name: a b", 1):
            Path("q.json").write_text(json.dumps(make("ConfigMap", "muster-queues", data={"queues.yaml": text})))
            assert f"queues.yaml is invalid in line {line}: " in muster("preflight", "-f", "q.json", "-o", "json")


if __name__ == "__main__":
    main()
