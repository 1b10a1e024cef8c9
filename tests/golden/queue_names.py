"""The commands say when the queues name a pool or a namespace that the cluster lacks, or cap a namespace as a user."""

import json
import subprocess
from typing import Any

from builders import GPU, MUSTER, make, muster
from guide_pages import findings, inputs
from stand_in import stand_in
from timeline import Case, job, main, node, pod, team

Json = dict[str, Any]
PRODUCT = "nvidia.com/gpu.product"
H100, T4 = "NVIDIA-H100-80GB-HBM3", "Tesla-T4-SHARED"
NODES = [node("h0", labels={PRODUCT: H100}), node("t0", labels={PRODUCT: T4})]
NAMESPACES = [make("Namespace", name) for name in ("kube-system", "vision")]
EMPTY = (f'the queues name the pool "H100", but the nodes\' label {PRODUCT} has only the values "{H100}", "{T4}"')


def values(label: str = PRODUCT, **fields: object) -> str:
    return json.dumps({"queues": {"poolLabel": label, "list": [team("vision", **fields)]}})


def preflight(given: str, *objects: object) -> list[str]:
    report = json.loads(muster("preflight", *inputs(given, *objects), "-o", "json"))
    return [one["message"] for one in report["findings"] if one["check"] in ("queues", "queue-namespace")]


class Pools(Case):
    def warnings(self, given: str) -> list[str]:
        """doctor and preflight agree."""
        found = [one["message"] for one in findings("queue", given, NODES, pod("vision/p", schedulerName="muster"))
                 if "counts" not in one["message"]]
        self.assertEqual(preflight(given, NODES), found)
        return found

    def test_a_pool_without_nodes_gets_one_warning_with_the_values_that_exist(self) -> None:
        for fields in {"pools": ["H100", T4]}, {"limit": {f"{GPU}@H100": 8}}, {"limit": {f"{GPU}@H100": 0}}:
            self.assertEqual(self.warnings(values(**fields)), [EMPTY])

    def test_a_mistyped_label(self) -> None:
        self.assertEqual(self.warnings(values("gpu.product", pools=[H100])),
                         [f'the queues name the pool "{H100}", but no node has the label gpu.product'])

    def test_real_values_and_the_guard_against_unlabelled_nodes_get_none(self) -> None:
        self.assertEqual(self.warnings(values(pools=[H100, T4, ""], limit={f"{GPU}@{H100}": 8, f"{GPU}@": 0})), [])

    def test_explain_names_the_pools_of_the_queue_and_of_the_nodes(self) -> None:
        text = muster("explain", "-A", *inputs(values(pools=["H100"]), NODES, job("vision/t", schedulerName="muster")))
        self.assertIn(f'queue vision may use only the pools ["H100"], but the suitable nodes have ["{H100}", "{T4}"] '
                      f"in their label {PRODUCT}", text)
        self.assertIn("add one of those values, in full, to the queue's pools", text)

    def test_a_pool_that_is_too_small_anyway_is_not_blamed(self) -> None:
        text = muster("explain", "-A", *inputs(values(pools=[T4]), NODES, pod("vision/p", 16, schedulerName="muster")))
        self.assertIn("pod larger than any node", text)
        self.assertNotIn("may use only", text)


class Namespaces(Case):
    TYPO = values(namespaces=["visoin"], guarantee=8)
    SAYS = "it lists the namespace visoin, which does not exist"

    def test_preflight_needs_all_namespaces_to_miss_one(self) -> None:
        self.assertEqual(preflight(self.TYPO, NAMESPACES), [self.SAYS])
        self.assertEqual(preflight(self.TYPO, NAMESPACES[1:]), [])
        self.assertEqual(preflight(values(guarantee=8), NAMESPACES), [])

    def test_preflight_reads_them_from_a_cluster(self) -> None:
        inputs(values(namespaces=["visoin"], pools=["H100"]))
        with stand_in(items=[*NAMESPACES, *NODES]) as server:
            answer = server.answer
            server.answer = lambda method, target, body: (
                (200, b'{"gitVersion": "v1.37.2"}') if target == "/version" else answer(method, target, body))
            text = " ".join(muster("preflight", "--config", "values.yaml", server.flag).split())
        self.assertIn(f"{self.SAYS} Remedy: did you mean vision?", text)
        self.assertIn(EMPTY, text)

    def test_config_check_says_what_it_cannot_check(self) -> None:
        for given, hints in (self.TYPO, True), ("replicas: 2", False):
            inputs(given)
            done = subprocess.run([MUSTER, "config", "check", "values.yaml"],
                                  capture_output=True, text=True, check=True)
            self.assertEqual((done.stdout, "muster doctor -A --config values.yaml" in done.stderr),
                             ("values.yaml: valid\n", hints))


class Users(Case):
    def warnings(self, *pods: Json, **fields: object) -> list[Json]:
        found: list[Json] = findings("queue-users", values(**fields), NODES, list(pods))
        return found

    def task(self, name: str, user: str = "", gpus: int = 1) -> Json:
        task: Json = pod(f"vision/{name}", gpus, schedulerName="muster")
        task["metadata"]["labels"] = {"scheduling.muster/user": user} if user else {}
        return task

    def test_a_user_limit_caps_a_namespace(self) -> None:
        (found,) = self.warnings(self.task("a"), self.task("b"), self.task("c", "ann"), limit=16, userLimit={GPU: 4})
        self.assertEqual((found["level"], found["object"]), ("warning", "queue vision"))
        self.assertIn("caps the whole namespace vision as one user, because 2 of its pods", found["message"])
        self.assertIn("nameUsers: true", found["remedy"])

    def test_no_warning_where_that_limit_does_no_harm(self) -> None:
        self.assertEqual(self.warnings(self.task("a", "ann"), self.task("cpu", gpus=0), userLimit={GPU: 4}), [])
        self.assertEqual(self.warnings(self.task("a"), limit=4, userLimit={GPU: 4}), [])
        self.assertEqual(self.warnings(self.task("a"), limit=4), [])


main()
