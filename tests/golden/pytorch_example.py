"""The manifests of examples/pytorch are gangs that outlast a reclaim. `make training` runs them for real."""
import json
import re
from pathlib import Path

from builders import muster
from timeline import HOUR, Case, main, pod, team

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/pytorch"
MANIFESTS = (EXAMPLE / "job.yaml", EXAMPLE / "jobset.yaml")
ELASTIC = EXAMPLE / "elastic.yaml"


def borrowing(command, manifest, nodes, *flags):
    """Runs the command on nodes of which one is guaranteed to another team."""
    Path("queues.yaml").write_text(json.dumps([team("owner", 8)]))
    return muster(command, "-f", manifest, "-f", EXAMPLE / "volume.yaml", "--queues", "queues.yaml",
                  f"--nodes={nodes}:cpu=96,memory=1Ti,nvidia.com/gpu=8", *flags)


class Manifests(Case):
    def test_start_whole_or_not_at_all(self):
        for manifest in MANIFESTS:
            with self.subTest(manifest.name):
                self.assertIn("pods: 4 bound, 0 pending", borrowing("simulate", manifest, 4))
                self.assertIn("pods: 0 bound, 4 pending", borrowing("simulate", manifest, 3))

    def test_the_elastic_job_starts_at_the_minimum_of_torchrun(self):
        self.assertIn("--nnodes=2:", ELASTIC.read_text())
        self.assertIn("pods: 2 bound, 2 pending", borrowing("simulate", ELASTIC, 2))
        self.assertIn("pods: 0 bound, 4 pending", borrowing("simulate", ELASTIC, 1))

    def test_doctor_is_content(self):
        for manifest in (*MANIFESTS, ELASTIC):
            with self.subTest(manifest.name):
                self.assertIn("0 blockers, 0 warnings", borrowing("doctor", manifest, 4))

    def test_return_after_a_reclaim(self):
        Path("owner.yaml").write_text(json.dumps(pod("owner/brief", at=HOUR, run=5)))
        for manifest in MANIFESTS:
            with self.subTest(manifest.name):
                effects = borrowing("simulate", manifest, 4, "-f", "owner.yaml", "-o", "effects").splitlines()
                binds = [float(effect["at"][:-1]) for effect in map(json.loads, effects)
                         if effect.get("op") == "bind" and "torch" in effect["object"]]
                self.assertEqual(binds, [0] * 4 + [binds[-1]] * 4)
                self.assertTrue(HOUR < binds[-1] <= HOUR + 120 + 10, binds)  # the grace period and one back-off

    def test_marked_sizes_agree(self):
        for manifest in (*MANIFESTS, ELASTIC):
            with self.subTest(manifest.name):
                self.assertEqual(re.findall(r"(\d+)  # pods", manifest.read_text()), ["4"] * 3)
                self.assertEqual(re.findall(r"(\d+)}?  # GPUs", manifest.read_text()), ["8"] * 2)
                self.assertEqual(re.findall(r"(\d+)  # retries", manifest.read_text()), [str(6 + 4)])


if __name__ == "__main__":
    main()
