"""The settings of guide/switch.md do what the page says, and doctor names what is left of Kueue."""

import dumps
from builders import GPU, make
from guide_pages import Practice, edited, findings, read, sample
from timeline import CLASSES, HOUR, Case, Run, job, main, node, pod, team

VOLCANO = "switch.md", "Switch from Volcano"
KUEUE = "switch.md", "Switch from Kueue"
PREFIX = "kueue.x-k8s.io/"


class Volcano(Case):
    def reclaimed(self, plugin, spec, setting=""):
        """Returns how many nodes red gets, after blue has taken all GPUs."""
        (mode,) = read(VOLCANO, rf"\| `{plugin}`[^\n]*`(\w+)` \|\n")
        values = sample(VOLCANO).partition("plugins:")[0] + f"  reclaim: {mode}\n  {setting}\n"
        objects = []
        for name, at in ("blue", 0), ("red", HOUR):
            objects.append(make("Queue", name, "scheduling.volcano.sh/v1beta1", spec=spec))
            for i in range(16):
                group = f"{name}-{i}"
                member = pod(group, at=at, schedulerName="volcano")
                member["metadata"]["annotations"]["scheduling.k8s.io/group-name"] = group
                gang = {"minMember": 1, "queue": name}
                objects += [make("PodGroup", group, "scheduling.volcano.sh/v1beta1", at, spec=gang), member]
        return len(Practice(values, objects, hours=2).bound["red"])

    def test_each_plugin_has_its_setting(self):
        self.assertEqual(self.reclaimed("proportion", {"weight": 1}), 8)
        self.assertEqual(self.reclaimed("capacity", {"weight": 1}), 0)
        self.assertEqual(self.reclaimed("capacity", {"deserved": {GPU: 64}}), 8)

    def test_cpus_bound_a_reclaim_unless_only_gpus_count(self):
        ((key, value),) = read(VOLCANO, r"only GPUs, set `queues.(\w+)` to `(.*?)`")
        spec = {"deserved": {GPU: 64, "cpu": 2}}
        self.assertEqual([self.reclaimed("capacity", spec, s) for s in ("", f"{key}: {value}")], [2, 8])


class KueueQuotas(Case):
    """Each row of the table has a test, which expects what Kueue would admit."""

    def nodes_of(self, values, *teams):
        jobs = [job(f"{name}/{name}-{i}", at=turn * HOUR, schedulerName="muster")
                for turn, name in enumerate(teams) for i in range(16)]
        run = Practice(values, jobs, hours=len(teams))
        return [len(run.bound[name]) - len(run.evicted[name]) for name in teams]

    def reclaiming(self, policy):
        (setting,) = read(KUEUE, rf"reclaimWithinCohort: {policy}`.*?`queues.(.*?)`")
        return edited(sample(KUEUE), "list:", f"{setting}\n  list:")

    def test_teams_borrow_and_lend_up_to_kueues_limits(self):
        quota, borrowed, lent = map(int, read(KUEUE, r"(?:Quota|Limit)` of (\d+)"))
        self.assertEqual(self.nodes_of(sample(KUEUE), "vision"), [(quota + borrowed) / 8])
        self.assertEqual(self.nodes_of(sample(KUEUE), "speech"), [(quota + lent) / 8])

    def test_reclaim(self):
        for policy, expected in ("Any", [6, 6]), ("Never", [9, 3]):
            self.assertEqual(self.nodes_of(self.reclaiming(policy), "vision", "speech"), expected)

    def test_a_queue_outside_the_only_cohort_neither_lends_nor_borrows(self):
        never = self.reclaiming("Never")
        self.assertEqual(self.nodes_of(never, "vision", "speech", "prod"), [9, 3, 4])
        self.assertEqual(self.nodes_of(never, "prod"), [4])
        without_limit = edited(never, "    limit: {nvidia.com/gpu: 96}\n", "")
        self.assertEqual(self.nodes_of(without_limit, "vision", "speech", "prod"), [9, 7, 0])

    def test_a_team_without_a_quota_of_gpus_gets_none(self):
        (amount,) = read(KUEUE, r"no quota for a resource[^|]*\| a `limit` of (\d+)")
        for limit, expected in (f"{{cpu: 99, {GPU}: {amount}}}", 0), ("{cpu: 99}", 14):
            values = sample(KUEUE) + f"  - {{name: data, namespaces: [data], limit: {limit}}}\n"
            self.assertEqual(self.nodes_of(values, "data"), [expected])

    def test_a_team_tries_only_its_flavors_and_in_their_order(self):
        (field,) = read(KUEUE, r"its list of ResourceFlavors \| its \[`(\w+)`")
        jobs = [job(f"vision/j{i}", at=i) for i in range(3)]
        run = Run(node("a"), node("b"), node("c"), jobs, teams=[team("vision", **{field: ["C", "A"]})], pools=True)
        self.assertEqual(run.nodes, {"j0": ["c"], "j1": ["a"]})

    def test_a_quota_of_one_flavor(self):
        teams = [team("vision", {f"{GPU}@A": 8}), team("speech", {f"{GPU}@B": 8})]
        run = Run(node("a"), node("b"), job("speech/first", on="a"), job("speech/second", at=9),
                  job("vision/owner", at=HOUR), teams=teams, pools=True, until=2 * HOUR)
        self.expect(run, {"first": [HOUR]}, owner=[HOUR + 30])

    def test_a_higher_priority_evicts_within_its_queue(self):
        jobs = [job(f"prod/low-{i}", schedulerName="muster") for i in range(4)]
        urgent = job("prod/urgent", at=HOUR, rank="high", schedulerName="muster")
        run = Practice(self.reclaiming("Never"), CLASSES, jobs, urgent, hours=2)
        self.assertEqual((run.evicted["low"], run.bound["urgent"]), ([HOUR], [HOUR + 30]))


class KueueMarkers(Case):
    def marked(self, key="priority-class", **fields):
        o = job("vision/train", 2, schedulerName="muster")
        o["spec"] |= fields
        meta = o["spec"]["template"]["metadata"] if key.startswith("podset") else o["metadata"]
        meta.setdefault("annotations" if key.startswith(("podset", "job")) else "labels", {})[PREFIX + key] = "1"
        return o

    def test_each_marker_of_the_page_gets_one_warning(self):
        for key in read(KUEUE, r"\n\| `(\w+-[\w-]+)` \|"):
            for stored in {}, {"uid": "u", "resourceVersion": "1", "creationTimestamp": dumps.at(1)}:
                with self.subTest(key=key, stored=stored):
                    o = self.marked(key)
                    o["metadata"] |= stored
                    (found,) = findings("marker", sample(KUEUE), o)
                    self.assertEqual((found["level"], found["object"]), ("warning", "Job vision/train"))
                    self.assertRegex(found["message"], f"{PREFIX}{key} (has no effect without Kueue|is not simulated)")

    def test_any_sign_of_kueue_ends_the_warning(self):
        admitted = self.marked()
        admitted["spec"]["template"]["metadata"]["annotations"][PREFIX + "workload"] = "w"
        signs = [make(kind, "vision/q", PREFIX + "v1beta2", spec={}) for kind in ("LocalQueue", "Workload")]
        for objects in admitted, self.marked(suspend=True), *([self.marked(), sign] for sign in signs):
            self.assertEqual(findings("marker", "", objects), [])

    def test_a_queues_name_matters_only_for_workloads_in_team_queues(self):
        self.assertEqual(findings("marker", "", self.marked("queue-name")), [])
        bare = pod("vision/p", schedulerName="muster")
        bare["metadata"]["labels"] = {PREFIX + "queue-name": "q", PREFIX + "priority-class": "urgent"}
        (found,) = findings("marker", sample(KUEUE), bare)
        self.assertIn("priorityClassName", found["remedy"])


main()
