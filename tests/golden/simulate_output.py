"""What a simulation prints about devices and about its end agrees with what it did."""

import json
import re
from pathlib import Path

from builders import GPU, make, muster
from pool_builders import devices
from timeline import HOUR, Case, main, members, node, pod

DRIVER, CHANNELS = "compute-domain.nvidia.com", "compute-domain-default-channel.nvidia.com"


def simulate(objects, *flags):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
    return muster("simulate", "-f", "in.yaml", *flags)


class Use(Case):
    def test_a_device_class_is_not_counted_against_the_device_plugin(self):
        driver = devices("gpu.example.com", "n1")
        driver[0]["spec"] = {"extendedResourceName": GPU}
        plain = node("n1")
        del plain["status"]["allocatable"][GPU]
        text = simulate([node("n0", gpus=4), plain, *driver, pod("a", gpus=4), pod("b", gpus=4)], "-o", "wide")
        self.assertRegex(text, rf"\n{GPU} +4 +4 +100%\ngpu.example.com +4 +4 +100%")
        self.assertNotIn("4/0", text)


class Effects(Case):
    def test_they_last_as_long_as_the_table(self):
        """The pod `never` uses up its attempts before the hold of the lost member ends."""
        gang = members("g", 2, indexes=[0], delete=HOUR, on="n0") + members("g", 2, indexes=[1], on="m0")
        late = [node(f"x{i}", at=HOUR + 10 * i, gpus=0) for i in range(8)]
        never = pod("never", gpus=0, cpu=1,
                    affinity={"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
            {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"no": "such"}}}]}})
        objects = [node("n0"), node("m0"), *gang, *late, never, pod("w", at=1)]
        self.assertRegex(simulate(objects, "-o", "wide"), r"\nw +- +n0 +Bound")
        for flags in (), ("--until", "2h"):
            binds = re.findall(r'.*"op":"bind".*', simulate(objects, "-o", "effects", *flags))
            self.assertEqual([json.loads(line)["object"] for line in binds[-1:]], ["default/w"])


class Channels(Case):
    def load(self):
        domain = make("ComputeDomain", "d", "resource.nvidia.com/v1beta1",
                      spec={"channel": {"resourceClaimTemplate": {"name": "channel"}}})
        claims = [{"name": "c", "resourceClaimTemplateName": "channel"}]
        return [domain, *(pod(f"p{i}", gpus=1, resourceClaims=claims) for i in range(4))]

    def test_each_node_has_one(self):
        self.assertIn("pods: 2 bound, 2 pending", simulate([node("n0"), node("n1"), *self.load()]))
        self.assertIn("pods: 3 bound, 1 pending", simulate([node("n0"), *self.load()], "--nodes", "2:like=n0"))
        text = simulate(self.load(), "--nodes", f"2:cpu=8,{GPU}=8")
        self.assertIn("pods: 2 bound, 2 pending", text)

    def test_published_ones_are_used(self):
        published = devices(DRIVER, "n0")[1]
        published["spec"]["devices"] = [{"name": f"{kind}-{i}", "attributes": {"type": {"string": kind}}}
                                        for i, kind in enumerate(["channel"] * 3 + ["daemon"])]
        text = simulate([node("n0"), node("n1"), published, *self.load()])
        self.assertIn("pods: 3 bound, 1 pending", text)
        self.assertRegex(text, rf"{CHANNELS} +3 +3 ")


if __name__ == "__main__":
    main()
