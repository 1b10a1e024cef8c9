"""Finds the evictions in vain and the hours lost in a run of blink_runs.py. tests/golden/blinks.py lists the rules."""

import re

from blink_runs import END, NEVER
from blink_sites import MINUTE, POD_BLINKS, minimum
from timeline import HOUR


def clock(t):
    return "never" if t == NEVER else f"{int(t // HOUR)}:{int(t % HOUR // MINUTE):02}:{int(t % MINUTE):02}"


def is_unused(run, t, by):
    soon, blink = t + 10 * MINUTE, run.site["blink"]
    surprises = [j["at"] for j in run.site["jobs"]] + ([blink["at"]] if blink else [])
    if any(t < at < soon for at in surprises):
        return False
    return not any(p.job == by and t <= p.bound < soon and (p.leaving > soon or not p.evicted) for p in run.pods)


def is_vain(run, t, victim, by):
    victims = [p for p in run.pods if p.job == victim and p.evicted and abs(p.leaving - t) < 1 and p.node]
    claim = [p for p in run.pods if p.job == by and p.created <= t <= p.bound and t < p.leaving and p.nominated < t + 1]
    if not claim or not victims:
        return False
    # Other preemptors keep their nodes, and pods that were lost without an eviction are owed room for replacements.
    lost = {(p.job, p.gpus) for p in run.pods
            if p.node and t - 15 * MINUTE < p.leaving <= t and not (p.evicted or p.succeeded)}
    starting = [p for p in run.pods if p.job not in (by, victim) and t <= p.bound < t + 10 * MINUTE and p.leaving > t]
    owed = [p for p in starting if p.nominated > t and (p.job, p.gpus) in lost]
    staying = [p for p in run.pods if p.bound <= t < p.leaving or (p in starting and p.nominated <= t)]
    staying = [p for p in staying if p not in owed]
    singly = run.jobs[victim]["kind"] in ("sweep", "deploy") or any(p.job == victim and p.gpus for p in staying)
    units = [[p] for p in victims] if singly else [victims]
    if not any(run.fits(t, staying + spared, claim + owed) for spared in units):
        return False
    if not run.site["queues"] or all(run.jobs[job]["team"] == run.jobs[by]["team"] for job in run.reserving(t)):
        return True
    # Another team may have reserved the room, unless the preemptor has just left it.
    ending = [p for p in run.pods if p.bound < t < p.gone and p.leaving <= t and p not in victims]
    return any(job == by for job, _ in lost) and run.fits(t, staying + ending + victims, claim)


def is_stranded(run, j):
    running = [p for p in run.pods if p.node and p.leaving == NEVER]
    own = [p for p in running if p.job == j["name"]]
    waiting = [p for p in run.pods if p.job == j["name"] and not p.node and p.leaving == NEVER]
    if not waiting or any(run.jobs[p.job]["run"] for p in running):
        return False
    needed = waiting if j["kind"] == "ray" else waiting[:max(1, minimum(j) - len(own))]
    return run.fits(END, [p for p in running if p not in own], own + needed)


def own_findings(run):
    for t, victim, by in run.evictions:
        if is_unused(run, t, by):
            yield "unused", f"{by} evicts {victim} at {clock(t)}"
        if is_vain(run, t, victim, by):
            yield "vain", f"{by} evicts {victim} at {clock(t)}"
    yield from (("stranded", f"{j['name']} waits for ever") for j in run.site["jobs"] if is_stranded(run, j))


def evicted_bystanders(calm, run):
    """Evictions are compared for a quarter of an hour. Fillers exist to be evicted."""
    at, subject = run.site["blink"]["at"], run.site["blink"]["who"][0]
    soon = at + 15 * MINUTE
    for t, victim, by in run.evictions:
        ran = any(p.job == victim and p.bound < at and abs(p.leaving - t) < 1 for p in run.pods)
        anyway = any(v == victim and at <= u < soon + HOUR for u, v, _ in calm.evictions)
        if at <= t < soon and victim != subject and ran and not anyway and run.jobs[victim]["class"] != "filler":
            yield "evicted", f"{by} evicts {victim} at {clock(t)}"


def late_bystanders(calm, run):
    blink = run.site["blink"]
    at, subject, soon = blink["at"], blink["who"][0], blink["at"] + 15 * MINUTE
    waiting = [job for job in run.jobs
               if job != subject and not any(p.job == job and p.bound < at < p.leaving for p in calm.pods)]
    # A restarted pod is young, which rightly changes later estimates and victims.
    if blink["kind"] in POD_BLINKS:
        before, after = (sorted(p.node for p in r.pods if p.job == subject and p.bound < soon < p.leaving)
                         for r in (calm, run))
        ended = {e["job"] for e in run.log if e["msg"] == "Reservation ended" and at <= e["t"] < soon}
        lost = ended & calm.reserving(at) & calm.reserving(soon)
        waiting = [job for job in waiting if before == after and job in lost]
    for job in waiting:
        before, after = calm.start_from(job, at), run.start_from(job, at)
        if after > before + HOUR:
            yield "late", f"{job} starts at {clock(after)} instead of {clock(before)}"


def findings(calm, run):
    """Returns pairs of a rule and a text. Those of the calm run are not repeated for each of its blinks."""

    def timeless(finding):
        return finding[0], re.sub(r"\d+:\d+:\d+", "", finding[1])

    if run is calm:
        return list(own_findings(run))
    known = set(map(timeless, own_findings(calm)))
    found = [finding for finding in own_findings(run) if timeless(finding) not in known]
    if run.site["blink"]["kind"] != "replace":
        found += (list(evicted_bystanders(calm, run)) or list(late_bystanders(calm, run)))[:1]
    return found
