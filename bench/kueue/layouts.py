"""Turns the JSON lines of `run` into the rows that bench/tables writes into the manual."""
from statistics import median
from typing import Any

import ratios

Lines = list[dict[str, Any]]
Rows = list[list[str]]

SIZES = {"all": "All jobs", "small": "1 to 4 GPUs", "medium": "5 to 8", "large": "Over 8"}
WAIT_TITLES = [*SIZES.values(), "Longest"]
SIDE_TITLES = {"muster": "muster", "unprotected": "`protectCovered: false`", "before": "before"}
KINDS = [("cut run times", "cut", True), ("uncut", "cut", False),
         ("no widened jobs", "wide", False), ("widened jobs", "wide", True)]


def grouped(lines: Lines, key: str) -> dict[str, Lines]:
    groups: dict[str, Lines] = {}
    for line in lines:
        groups.setdefault(line[key], []).append(line)
    return groups


def job_count(lines: Lines, size: str = "all") -> int:
    return sum(line["jobs"][size] for line in lines)


def mean_wait(lines: Lines, size: str) -> str:
    if not job_count(lines, size):
        return "-"
    return f"{sum(line['total_wait_h'][size] for line in lines) / job_count(lines, size):.2f}"


def waits(lines: Lines) -> list[str]:
    return [*(mean_wait(lines, size) for size in SIZES), f"{max(line['longest_wait_h'] for line in lines):.0f}"]


def evictions(lines: Lines) -> str:
    return f"{sum(line['evictions'] for line in lines):,}"


def owed(lines: Lines) -> str:
    return f"{sum(line['owed_gpu_hours'] for line in lines):,.0f}"


def paired(*sides: list[str]) -> list[str]:
    return [" / ".join(cells) for cells in zip(*sides, strict=True)]


def weeks(lines: Lines) -> Rows:
    rows = [["Clusters", "Jobs", *WAIT_TITLES]]
    for site, runs in (grouped(lines, "site") | {"**all**": lines}).items():
        sides = list(grouped(runs, "scheduler").values())
        rows.append([site, f"{job_count(sides[0]):,}", *paired(*map(waits, sides))])
    return rows


def draws(lines: Lines) -> Rows:
    """The first row gives the scale, and each other row compares two sides."""
    sides = grouped(lines, "scheduler")

    def row(title: str, ours: Lines, theirs: Lines) -> list[str]:
        return [title, *(ratios.text(figure, ours, theirs) for figure in ratios.FIGURES.values())]

    def scale(figure: ratios.Figure) -> str:
        values = ratios.values(figure, sides["model"])
        return f"{median(values):.2f} {figure.unit}" if values else "-"

    rows = [["Rules", *WAIT_TITLES, "Lost work", "Owed"]]
    if "model" in sides:
        rows.append(["Kueue's median", *map(scale, ratios.FIGURES.values())])
        rows += [row(f"{title} / Kueue", sides[side], sides["model"])
                 for side, title in SIDE_TITLES.items() if side in sides]
    if {"model", "muster"} <= sides.keys():
        for title, key, value in KINDS:
            ours, theirs = ([line for line in sides[side] if line[key] == value] for side in ("muster", "model"))
            if ours:
                rows.append(row(f"muster / Kueue, {title}", ours, theirs))
    if "before" in sides:
        rows += [row(f"{title} / before", sides[side], sides["before"])
                 for side, title in SIDE_TITLES.items() if side in sides and side != "before"]
    if len(rows) == 1:
        raise ValueError("a ratio needs the side model or before, and another")
    return rows


def stream(lines: Lines) -> Rows:
    titles = {"model": "Kueue, `BestEffortFIFO`", "strict-model": "Kueue, `StrictFIFO`", "muster": "muster"}
    return [["Rules", "Wait of the gang", "Mean wait of the others"],
            *([titles[name], f"{mean_wait(runs, 'large')} h", f"{mean_wait(runs, 'medium')} h"]
              for name, runs in grouped(lines, "scheduler").items())]


def check(lines: Lines) -> Rows:
    rows = [["Replay", "Jobs with the same wait", *WAIT_TITLES, "Evictions", "Owed GPU hours"]]
    for title, runs in [*sorted(grouped(lines, "load").items()), ("**all**", lines)]:
        sides = grouped(runs, "scheduler")
        real, model = sides["kueue"], sides["model"]
        rows.append([title, f"{sum(line['same_waits'] for line in model)} of {job_count(model)}",
                     *paired(*([*waits(side), evictions(side), owed(side)] for side in (real, model)))])
    return rows


def live(lines: Lines) -> Rows:
    sides = [grouped(lines, "scheduler")[name][0] for name in ("kueue", "muster")]
    times = {"Time to bind one pod": "bind_pod_s", "Time to bind a gang of four nodes": "bind_gang_s",
             "Time to reclaim two nodes": "reclaim_s"}
    costs = {"Writes per job": "{own_writes_per_job:.1f}",
             "Writes per job, with the Job controller's": "{all_writes_per_job:.1f}",
             "CPU time": "{own_cpu_s:.1f} s", "CPU time, with the control plane's": "{all_cpu_s:.1f} s",
             "Peak memory": "{own_peak_mib:.0f} MiB",
             "The machine's load average at the end": "{load_average:.1f} on {cores} cores"}
    return [["Figure", "Kueue and kube-scheduler", "muster"],
            *([title, *(f"{median(side[key]):.2f} s" for side in sides)] for title, key in times.items()),
            *([title, *(form.format(**side) for side in sides)] for title, form in costs.items())]
