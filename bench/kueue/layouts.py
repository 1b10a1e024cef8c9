"""Turns the JSON lines of `run` into the rows that bench/tables writes into the manual."""
from statistics import median
from typing import Any

Lines = list[dict[str, Any]]
Rows = list[list[str]]

SIZES = {"all": "All jobs", "small": "1 to 4 GPUs", "medium": "5 to 8", "large": "Over 8"}
WAIT_TITLES = [*SIZES.values(), "Longest"]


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


def paired(left: list[str], right: list[str]) -> list[str]:
    return [f"{a} / {b}" for a, b in zip(left, right, strict=True)]


def weeks(lines: Lines) -> Rows:
    """Has columns for evictions only if there are any."""
    evicts = any(line["evictions"] for line in lines)
    rows = [["Clusters", "Jobs", *WAIT_TITLES]]
    if evicts:
        rows[0] += ["Evictions", "Lost work, %"]
    for site, runs in (grouped(lines, "site") | {"**all**": lines}).items():
        sides = grouped(runs, "scheduler")
        kueue, muster = sides["model"], sides["muster"]
        rows.append([site, f"{job_count(muster):,}", *paired(waits(kueue), waits(muster))])
        if evicts:
            rows[-1] += paired([evictions(kueue), lost_work(kueue)], [evictions(muster), lost_work(muster)])
    return rows


def stream(lines: Lines) -> Rows:
    titles = {"model": "Kueue, `BestEffortFIFO`", "strict-model": "Kueue, `StrictFIFO`", "muster": "muster"}
    return [["Rules", "Wait of the gang", "Mean wait of the others"],
            *([titles[name], f"{mean_wait(runs, 'large')} h", f"{mean_wait(runs, 'medium')} h"]
              for name, runs in grouped(lines, "scheduler").items())]


def check(lines: Lines) -> Rows:
    rows = [["Replay", "Jobs with the same wait", *WAIT_TITLES, "Evictions"]]
    for title, runs in [*sorted(grouped(lines, "load").items()), ("**all**", lines)]:
        sides = grouped(runs, "scheduler")
        real, model = sides["kueue"], sides["model"]
        rows.append([title, f"{sum(line['same_waits'] for line in model)} of {job_count(model)}",
                     *paired([*waits(real), evictions(real)], [*waits(model), evictions(model)])])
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
