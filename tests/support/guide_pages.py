"""Reads samples from the guide, and simulates them as they are written."""

import json
import re
import textwrap
from collections import defaultdict
from pathlib import Path

from builders import muster

GUIDE = Path(__file__).resolve().parents[2] / "docs"


def read(section, pattern):
    """Returns all matches in the section, of which there must be some."""
    page, title = section
    text = (GUIDE / page).read_text().partition(f"\n## {title}\n")[2].partition("\n## ")[0]
    found = re.findall(pattern, text, re.S)
    assert found, (section, pattern)
    return found


def sample(section):
    return read(section, r"```yaml\n(.*?)```")[0]


def edited(text, old, new):
    assert old in text, (old, text)
    return text.replace(old, new, 1)


def two_teams():
    return sample(("teams.md", "Give two teams guarantees"))


def guides_job(namespace, at, run):
    notes = f"    simulate.muster/arrive-at: {at}s\n    simulate.muster/run-for: {run}s\n"
    text = sample(("run-a-job.md", "Run a Job as a gang"))
    return edited(text, "  annotations:\n", f"  namespace: {namespace}\n  annotations:\n{notes}")


def recovering_job():
    """Returns the guide's Job with the fields that let it recover from a lost pod."""
    fields = textwrap.indent(sample(("run-a-job.md", "Recover from a lost pod")), "  ")
    return edited(sample(("run-a-job.md", "Run a Job as a gang")), "  template:\n", fields + "  template:\n")


def inputs(values, *parts):
    """Writes the chart's values and the manifests, as text or dictionaries. Returns the flags that read them."""
    objects = [o for part in parts for o in (part if isinstance(part, list) else [part])]
    Path("in.yaml").write_text("\n---\n".join(o if isinstance(o, str) else json.dumps(o) for o in objects))
    Path("values.yaml").write_text(values)
    return ["-f", "in.yaml", *(["--config", "values.yaml"] if values else [])]


def findings(check, values, *parts, flags=()):
    answer = muster("doctor", *inputs(values, *parts), *flags, "-o", "json")
    assert answer.startswith("{"), answer
    return [one for one in json.loads(answer)["findings"] if one["check"] == check]


class Practice:
    """A run on the guide's 128 GPUs. `bound` and `evicted` have each pod's second, by its name up to a hyphen."""

    def __init__(self, values, *parts, hours=6):
        flags = "--nodes", "16:cpu=64,nvidia.com/gpu=8", "--until", f"{hours}h", "-o", "effects"
        text = muster("simulate", *inputs(values, *parts), *flags)
        assert text.startswith("{"), text
        self.bound, self.evicted = defaultdict(list), defaultdict(list)
        for effect in map(json.loads, text.splitlines()):
            if effect.get("op") in ("bind", "delete"):
                seen = self.bound if effect["op"] == "bind" else self.evicted
                seen[effect["object"].rpartition("/")[2].partition("-")[0]].append(int(float(effect["at"][:-1])))
