"""A weight of `poolWeights` is warned of exactly if it has no effect, in the scheduler and in the report."""

import json
import subprocess
import unittest
from pathlib import Path

from builders import MUSTER
from card_forms import FORMS, H100, PRODUCT, classes, device, machine, using
from card_prices import Site
from history_report import output, totals
from report_sites import Report
from timeline import HOUR, Run, main, pod, team

WARNING = "poolWeights names"


class Scheduler(unittest.TestCase):
    def test_each_command_warns_of_the_keys_that_spend_nothing(self):
        """A card for 16 hours spends 30 only with the weight."""
        odd = FORMS["dra"]._replace(device=device("gpu", "NVIDIA  H100 (80GB) HBM3"))
        for form in *(FORMS[name] for name in ("whole", "slices", "singleslices", "dra")), odd:
            for key in {H100, "H100", form.labels.get(PRODUCT, H100)}:
                with self.subTest(form=form, key=key):
                    teams, weights = [team("a", allocation=30, whenSpent="Close")], {"poolWeights": {key: 2.5}}
                    run = Run(machine("n", form), classes("a"), using(pod("a/first", run=16 * HOUR), form, form.units),
                              using(pod("a/late", at=17 * HOUR), form), until=18 * HOUR,
                              teams=teams, queues=weights)
                    self.assertEqual(run.starts["late"], [] if key == H100 else [17 * HOUR])
                    Path("values.yaml").write_text(json.dumps({"queues": {"list": teams} | weights}))
                    for command in ["simulate"], ["doctor", "-A"], ["preflight"]:
                        given = "values.yaml" if command == ["preflight"] else "config.yaml"
                        done = subprocess.run([MUSTER, *command, "-f", "in.yaml", "--config", given],
                                              capture_output=True, text=True, check=False)
                        said = " ".join((done.stdout + done.stderr).split())
                        self.assertEqual(WARNING in said, key != H100, said)
                        self.assertEqual(f'the nodes have "{H100}"' in said, key != H100, said)


def sacct(*lists):
    return "JobID|Account|Submit|Start|Elapsed|AllocTRES\n" + "".join(
        f"{i}|a|2026-03-02T00:00:00|2026-03-02T00:00:00|10:00:00|{tres},node=1\n" for i, tres in enumerate(lists, 1))


def used(text, weights, **settings):
    """Returns the weighted hours, and the keys that the report warns of."""
    values = {"list": [team("a", allocation=150)], "poolWeights": weights} | settings
    Path("values.yaml").write_text(json.dumps({"queues": values}))
    page = Report(output("-f-", "--queues", "values.yaml", "-o", "html", text=text))
    warned = page.text.partition(WARNING)[2].partition(", which")[0]
    return float(page.tables["QUEUE"][0]["USED"]), [key for key in weights if f'"{key}"' in warned]


class Reports(unittest.TestCase):
    def test_slurms_names_find_their_weight_as_in_a_replay(self):
        for name in "h100", "nvidia_h100_80gb_hbm3":
            self.assertEqual(used(sacct(f"gres/gpu:{name}=8,gres/gpu=8"), {H100: 2.5}), (200, []))
        self.assertEqual(used(sacct("gres/gpu:h10=8"), {H100: 2.5}), (80, [H100]))
        self.assertEqual(used(sacct("gres/gpu:h100=8"), {H100: 2.5, "NVIDIA-L4": 0.5}), (200, ["NVIDIA-L4"]))

    def test_a_name_that_fits_several_weights(self):
        text, small, large = sacct("gres/gpu:a100=8"), "A100-SXM4-40GB", "A100-SXM4-80GB"
        self.assertEqual(used(text, {small: 2, large: 2}), (160, []))
        self.assertEqual(used(text, {small: 2, large: 3}), (80, [small, large]))
        self.assertEqual(used(text, {small: 2, "A100": 3}), (240, [small]))

    def test_slurm_types_only_some_gpus_of_a_job(self):
        text = sacct("gres/gpu:a100=1,gres/gpu=4", "gres/gpu=2,gres/gpu:a100=2")
        self.assertEqual(totals("model gpuHours", "-f-", "--by", "model", text=text), ["(unknown) 40", "a100 20"])

    def test_the_log_and_the_nodes_have_the_schedulers_names(self):
        form = FORMS["slices"]
        site = Site([*machine("n", form), using(pod("a/p", run=10 * HOUR), form, 2)], 11 * HOUR)
        for text in site.log, site.objects:
            self.assertEqual(used(text, {H100: 2.5}), (12.5, []))
            self.assertEqual(used(text, {f"{H100}-SHARED": 2.5}), (5, [f"{H100}-SHARED"]))
        self.assertEqual(used(site.objects, {"N": 3, H100: 2.5}, poolLabel="model"), (15, [H100]))


if __name__ == "__main__":
    main()
