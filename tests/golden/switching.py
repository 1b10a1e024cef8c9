"""The settings of other-schedulers.md do what the page says, and doctor names what is left of Kueue."""

import dumps
from builders import GPU, make
from guide_pages import Practice, findings, read, sample
from timeline import HOUR, Case, job, main, pod

VOLCANO = "other-schedulers.md", "Switch from Volcano"
KUEUE = "other-schedulers.md", "Switch from Kueue"
TEAMS = "queues: {list: [{name: vision, namespaces: [vision]}]}"
PREFIX = "kueue.x-k8s.io/"


class Volcano(Case):
    def reclaimed(self, plugin, spec, setting=""):
        """Returns how many nodes red gets, after blue has taken all GPUs."""
        (mode,) = read(VOLCANO, rf"\| `{plugin}`[^\n]*`(\w+)` \|\n")
        values = sample(VOLCANO) + f"queues:\n  reclaim: {mode}\n  {setting}\n"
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
                    (found,) = findings("marker", TEAMS, o)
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
        (found,) = findings("marker", TEAMS, bare)
        self.assertIn("priorityClassName", found["remedy"])


main()
