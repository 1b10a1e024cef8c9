"""The tables that bench/tables writes. A layout gets the JSON lines of each of its commands, and returns rows."""
import sys
from collections.abc import Callable
from pathlib import Path
from statistics import mean
from typing import Any, NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[1] / "kueue"))
import layouts as kueue  # noqa: E402

Line = dict[str, Any]
Lines = list[Line]
Rows = list[list[str]]


class Table(NamedTuple):
    layout: Callable[..., Rows]
    commands: list[str]
    page: str = "docs/benchmarks.md"
    simulated: bool = True


def where(lines: Lines, **labels: object) -> Lines:
    return [line for line in lines if all(line.get(key) == value for key, value in labels.items())]


def one(lines: Lines, **labels: object) -> Line:
    (line,) = where(lines, **labels)
    return line


def percent(lines: Lines, key: str, **labels: object) -> str:
    return f"{one(lines, **labels)[key]:.1f} %"


def whole(line: Line, *keys: str) -> list[str]:
    return [f"{line[key]:,.0f}" for key in keys]


def ratios(lines: Lines, peer: str, load: int | str) -> Line:
    against: dict[str, Line] = one(lines, scheduler="muster", window="mean", load=load)["against"]
    return against[peer]


def waits(lines: Lines) -> Rows:
    rows = [["kube-scheduler's rules", "Load", "All jobs", "1 to 4 GPUs", "5 to 8", "Over 8", "Weighted by GPUs",
             "Longest wait"]]
    for title, peer in ("default", "kube-scheduler"), ("set to pack", "kube-scheduler-packing"):
        for load in 70, 90:
            rated = ratios(lines, peer, load)
            keys = ("all", "small", "medium", "large", "weighted", "longest")
            rows.append([title, f"{load} %", *(f"{rated[key]:.2f}" for key in keys)])
    return rows


def time_limits(never: Lines, day: Lines) -> Rows:
    keys = ("all", "small", "medium", "large", "longest", "evictions")
    return [["`maxRuntime`", "All jobs", "1 to 4 GPUs", "5 to 8", "Over 8", "Longest", "Evictions"],
            ["`Never`", *whole(one(never, window="mean"), *keys)], ["`24h`", *whole(one(day, window="mean"), *keys)]]


def mean_wait(draws: tuple[Lines, ...], policy: str) -> str:
    return f"{mean(one(lines, policy=policy)['mean_wait_h']['all'] for lines in draws):.1f} h"


def queues(*draws: Lines) -> Rows:
    rows = [["Sharing", "Mean wait of a job", "Of a team", "Of jobs over 8 GPUs", "GPU time lost to evictions"]]
    titles = {"partitions": "fixed partitions", "shared": "no queues", "turns": "one shared queue",
              "borrowing": "guarantees", "borrowing-no-reclaim": "guarantees with `reclaim: Never`"}
    for policy, title in titles.items():
        runs = [one(lines, policy=policy) for lines in draws]
        hours = (f"{mean(run[key] for run in runs):.1f} h" for key in ("team_wait_h", "large_wait_h"))
        lost = 100 * mean(run["lost_gpu_hours"] / run["gpu_hours"] for run in runs)
        rows.append([title, mean_wait(draws, policy), *hours, f"{lost:.1f} %"])
    return rows


def packing(cards: Lines, shares: Lines) -> Rows:
    rows = [["Pods ask for", "List", "Rules", "GPUs handed out"]]
    titles = {"default": "muster", "spread": "spreading", "most-allocated": "MostAllocated"}
    for asked, lines in ("whole GPUs", cards), ("fractions", shares):
        rows += [[asked, f"`{line['list']}`", titles[line["configuration"]], f"{line['allocated_pct']:.1f} %"]
                 for line in lines]
    return rows


def compact(gangs: Lines, racks: Lines) -> Rows:
    rows = [["Gangs", "Load", "Default", "`compactLevels: []`"]]
    kinds = (("of one-GPU pods that get one node", gangs, "on_one_node_pct"),
             ("of whole nodes that get one rack", racks, "in_one_rack_pct"))
    for title, lines, key in kinds:
        for load in "80", "90":
            rows.append([title, f"{load} %",
                         *(percent(lines, key, list=load, configuration=name) for name in ("default", "scattered"))])
    return rows


def restarts(week: Lines, never: Lines, always: Lines) -> Rows:
    runs = (("10 minutes", "default", one(week, configuration="default")),
            ("10 minutes", "default, with silent nodes", one(week, configuration="silent nodes")),
            ("10 minutes", "`holdForRestart: 0s`", one(week, configuration="no holds")),
            ("4 hours", "`evictForRestart: Never`", one(never)), ("4 hours", "`evictForRestart: Always`", one(always)))
    return [["A new node takes", "Setting", "The large job runs", "GPU hours of small jobs", "Idle GPU hours"],
            *([repair, title, f"{line['job_runs_pct']:.1f} %", *whole(line, "small_gpu_hours", "idle_gpu_hours")]
              for repair, title, line in runs)]


def consolidation(lines: Lines) -> Rows:
    keys = [f"wait_min_{size}" for size in ("all", "1_to_4", "8", "over_8")]
    return [["Setting", "All jobs", "1 to 4 GPUs", "8 GPUs", "Over 8"],
            ["default", *whole(one(lines, configuration="default"), *keys)],
            ["`consolidateAfter: 1m`", *whole(one(lines, configuration="consolidate"), *keys)]]


def forecasts(generated: Lines, real: Lines) -> Rows:
    declared = {"exact": "exact", "padded": "up to threefold", "none": "none"}
    named = [(f"ITP cluster {line['cluster']}", "none", line) for line in real]
    named += [("generated, four teams" if line["teams"] else "generated", declared[line["deadlines"]], line)
              for line in generated if line["deadlines"] in declared]
    return [["History", "Declared run times", "Forecasts", "Wait", "Error", "Within a factor of two"],
            *([history, times, *whole(line, "jobs", "median_wait", "median_error"),
               f"{line['within_factor_two_percent']} %"] for history, times, line in named)]


def causes(lines: Lines, hungry: Lines) -> Rows:
    rows = [["Cause", "Jobs", "Start sooner without it"]]
    limits = [line for line in lines if "limit" in line["cause"]]
    lacks = [line for line in hungry if "cpu" in line["cause"] or "memory" in line["cause"]]
    for title, chosen in (("any", where(lines, cause="all")), ("a team's limit", limits),
                          ("any, with `--hungry`", where(hungry, cause="all")), ("cores or memory, likewise", lacks)):
        jobs = sum(line["jobs"] for line in chosen)
        sooner = sum(line["jobs"] * line["sooner_percent"] for line in chosen) / jobs
        rows.append([title, f"{jobs:,}", f"{sooner:.0f} %"])
    return rows


def span(lines: Lines, key: str) -> str:
    return f"{min(line[key] for line in lines):,.0f} to {max(line[key] for line in lines):,.0f}"


def full_cluster(default: Lines, never: Lines) -> Rows:
    rows = [["Nodes of the gang", "Reservations", "Wait of the gang", "Mean wait of the others"]]
    for nodes in 16, 32:
        for title, lines in ("on", default), ("off", never):
            runs = where(lines, bench=f"gang-{nodes}")
            rows.append([str(nodes), title, span(runs, "gang_wait_min"), span(runs, "small_wait_mean_min")])
    return rows


def bounds(lines: Lines) -> Rows:
    rows = [["Priority of the gang", "Mean", "Longest"]]
    for title, urgent in ("equal", False), ("higher, without preemption", True):
        runs = where(lines, urgent=urgent)
        rows.append([title, f"{mean(run['mean_r'] for run in runs):.1f}", f"{max(run['max_r'] for run in runs):.1f}"])
    return rows


def notebooks(lines: Lines) -> Rows:
    return [["Setting", "Notebooks that give up", "Mean wait of small jobs", "of whole-node jobs", "of gangs",
             "GPU hours evicted per month"],
            *([line["recipe"], line["late"].split()[0],
               *(f"{line[kind]} h" for kind in ("small job", "whole node", "gang")), line["lost"]] for line in lines)]


def gains(stream: Lines, unreserved: Lines, week: Lines, cards: Lines) -> Rows:
    def link(text: str, section: str) -> str:
        return f"[{text}](docs/benchmarks.md#{section})"

    def gang_wait(lines: Lines) -> str:
        return f"{span(where(lines, bench='gang-16'), 'gang_wait_min')} min"

    runs = {name: percent(week, "job_runs_pct", configuration=name) for name in ("default", "no holds")}
    used = {line["configuration"]: f"{line['allocated_pct']:.1f} %" for line in where(cards, list="multigpu50")}
    return [["In simulations", "muster", "Compared with"],
            [link("Wait of a job that needs half of a cluster full of short jobs", "a-full-cluster"),
             gang_wait(stream), f"{gang_wait(unreserved)} if no nodes are reserved for it"],
            [link("Share of the time that a large job runs while nodes fail", "restarts"), runs["default"],
             f"{runs['no holds']} if it must queue again after each failure"],
            [link("Share of the GPUs that can be handed out when many pods need several", "packing"), used["default"],
             f"{used['spread']} under kube-scheduler, or {used['most-allocated']} if that is set to pack pods tightly"]]


def rules(named: Lines, gates: Lines, parking: Lines) -> Rows:
    def pair(cell: Line | None, digits: int) -> str:
        if cell is None:
            return "-"
        text = f"{cell['old']:,.{digits}f} / {cell['new']:,.{digits}f}"
        return f"**{text}**" if cell["verdict"] else text

    rows = [["Rule or gate", "Acts in", "Changes", "Wait of its jobs", "Wait of all jobs", "Never started",
             "Failed or stranded", "Lost work"]]
    for line in named + gates + parking:
        cells = [pair(cell, digits) for cell, digits in zip(line["cells"], (2, 2, 1, 1, 0), strict=True)]
        rows.append([f"`{line['rule']}`", str(line["acts"]), str(len(line["changed"])), *cells])
    return rows


STREAMS = ["backlog waits --only gang-*", "backlog waits --only gang-* --reserve-after Never"]
SHARING = [f"queues philly DATA --seed {seed}" for seed in (42, 43, 44)]
WEEK = "restarts"
CARDS = "packing whole DATA --lists default multigpu50"
TABLES = {
    "waits": Table(waits, ["waits DATA"]),
    "queues": Table(queues, SHARING),
    "full-cluster": Table(full_cluster, STREAMS),
    "bounds": Table(bounds, ["backlog bounds"]),
    "packing": Table(packing, [CARDS, "packing shares DATA --lists default cpu250 --draws 3 --beside"]),
    "compact": Table(compact, [f"packing {load} --beside scattered" for load in ("gangs", "racks")]),
    "restarts": Table(restarts, [WEEK, *(f"restarts --only default --repair 14400 --evict {when}"
                                         for when in ("Never", "Always"))]),
    "consolidation": Table(consolidation, ["packing philly DATA --beside consolidate"]),
    "forecasts": Table(forecasts, ["forecast", "forecast --itp DATA --clusters 1 2 3 4 6 --days 14 28 42"]),
    "time-limits": Table(time_limits, [f"waits DATA --loads 90 --draws 1 --peers --max-runtime {limit}"
                                       for limit in ("Never", "24h")]),
    "causes": Table(causes, ["causes", "causes --hungry --seeds 64"], "bench/README.md"),
    "rules": Table(rules, ["sites MUSTER --rules --json", "sites MUSTER --rules gates --seeds 4 --json",
                           "sites MUSTER --rules Parking --sites promised --json"], "bench/README.md"),
    "kueue-draws": Table(kueue.draws, ["kueue/run draws DATA"]),
    "kueue-one-queue": Table(kueue.weeks, ["kueue/run weeks DATA --one-queue --sides model muster"]),
    "kueue-stream": Table(kueue.stream, ["kueue/run stream"]),
    "kueue-check": Table(kueue.check, ["kueue/run check DATA"], "bench/README.md", simulated=False),
    "kueue-live": Table(kueue.live, ["kueue/run live"], simulated=False),
    "notebooks": Table(notebooks, ["notebooks --json"]),
    "gains": Table(gains, [*STREAMS, WEEK, CARDS], "README.md"),
}
