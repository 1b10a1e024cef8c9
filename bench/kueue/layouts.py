"""Turns the JSON lines of `run` into the rows that bench/tables writes into the manual."""
from itertools import chain
from statistics import mean, median
from typing import Any

Lines = list[dict[str, Any]]
Rows = list[list[str]]

SIZES = {"all": "All jobs", "small": "1 to 4 GPUs", "medium": "5 to 8", "large": "Over 8"}
WAIT_TITLES = [*SIZES.values(), "Longest"]
TEAM_TITLES = ["Mean over teams", "Evictions", "Lost work, %", "Owed GPU hours"]
SIDE_TITLES = {"model": "Kueue", "muster": "muster", "protect-covered": "muster, `protectCovered`"}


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


def lost_work(lines: Lines) -> str:
    return f"{100 * sum(line['lost_gpu_hours'] for line in lines) / sum(line['gpu_hours'] for line in lines):.1f}"


def owed(lines: Lines) -> str:
    return f"{sum(line['owed_gpu_hours'] for line in lines):,.0f}"


def team_figures(lines: Lines) -> list[str]:
    """In the mean over teams, each team counts once for each week."""
    team_wait = mean(hours for line in lines for hours in line["team_wait_h"].values())
    return [f"{team_wait:.2f}", evictions(lines), lost_work(lines), owed(lines)]


def paired(*sides: list[str]) -> list[str]:
    return [" / ".join(cells) for cells in zip(*sides, strict=True)]


def weeks(lines: Lines) -> Rows:
    rows = [["Clusters", "Jobs", *WAIT_TITLES]]
    for site, runs in (grouped(lines, "site") | {"**all**": lines}).items():
        sides = list(grouped(runs, "scheduler").values())
        rows.append([site, f"{job_count(sides[0]):,}", *paired(*map(waits, sides))])
    return rows


def by_side(title: str, groups: dict[str, Lines]) -> Rows:
    return [[title, "Rules", "Jobs", *WAIT_TITLES, *TEAM_TITLES],
            *([name, SIDE_TITLES[side], f"{job_count(runs):,}", *waits(runs), *team_figures(runs)]
              for name, lines in groups.items() for side, runs in grouped(lines, "scheduler").items())]


def sites(lines: Lines) -> Rows:
    return by_side("Clusters", grouped(lines, "site"))


def totals(*runs: Lines) -> Rows:
    groups: dict[str, Lines] = {}
    for line in chain(*runs):
        saving = f", saving every {line['checkpoint_minutes']} min" if line["checkpoint_minutes"] else ""
        groups.setdefault(line["set"] + saving, []).append(line)
    return by_side("Weeks", groups)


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
