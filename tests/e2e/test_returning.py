"""An eviction by muster uses none of a Job's retries, with Kubernetes' own Job controller."""
import collections
import json
import re
import signal
import threading
import time
from pathlib import Path

from harness import audit, procs
from harness.api import STRATEGIC
from harness.env import LEASE, condition
from harness.evicted import NO_RETRY, Case, rule
from harness.proxy import FaultProxy
from harness.scheduler import USER
from harness.tap import test
from harness.trials import (OLDEST, PATIENCE, PLAIN, TRACKING, WORKLOADS, Trial, has_ended, is_bound, is_deleted,
                            is_tracked, name_of, own_plane, trials, uid_of)
from test_binding import ADMISSION
from test_faults import through

RETURN_SECONDS, EVICTIONS = 20, 10
INDEXED = {"completionMode": "Indexed"}
ARRAY = INDEXED | {"completions": 6}
EXHAUSTED = "BackoffLimitExceeded"
UNTRACK = {"metadata": {"$deleteFromPrimitiveList/finalizers": [TRACKING]}}

CASES = {
    "single": Case(NO_RETRY),
    "single-default": Case(),
    "single-cpu-retries": Case(accelerator=False),
    "single-cpu-ignore": Case(NO_RETRY | rule("Ignore"), accelerator=False),
    "exit0": Case(exit_code=0, slow=True),
    "exit0-fast": Case(exit_code=0),
    "exit0-ignore": Case(rule("Ignore"), exit_code=0, lingers=True),
    "gang4": Case(size=4, slow=True),
    "gang8": Case(size=8),
    "gang8-retries": Case({"backoffLimit": 99}, size=8),
    "gang8-ignore": Case(rule("Ignore"), size=8),
    "indexed": Case(INDEXED | NO_RETRY, size=8),
    "indexed-exit0": Case(INDEXED, size=4, exit_code=0, lingers=True),
    "per-index": Case(INDEXED | {"backoffLimitPerIndex": 0}, size=4, lingers=True),
    "on-failure": Case(size=8, restart_policy="OnFailure"),
    "await-failed": Case(NO_RETRY | {"podReplacementPolicy": "Failed"}, size=2, lingers=True),
    "cron": Case(NO_RETRY, kind="CronJob"),
    "ttl": Case(NO_RETRY | {"ttlSecondsAfterFinished": 1}),
    "deadline": Case({"activeDeadlineSeconds": 3600}),
    "array": Case(ARRAY | NO_RETRY, size=4, take=1),
    "array-exit0": Case(ARRAY, size=4, take=1, exit_code=0, lingers=True),
    "elastic": Case(INDEXED | NO_RETRY, size=4, take=2, minimum=2),
    "elastic-default": Case(INDEXED, size=4, take=2, minimum=2),
    "peers": Case(INDEXED | NO_RETRY, size=8, peers_crash=True),
    # These must not run twice, or have asked for Kubernetes' own counting.
    "single-cpu": Case(NO_RETRY, accelerator=False, counted=True, fails=EXHAUSTED),
    "snakemake": Case(NO_RETRY, name="snakejob-1", counted=True, fails=EXHAUSTED),
    "prefect": Case(NO_RETRY, labels={"prefect.io/flow-run-id": "1"}, counted=True, fails=EXHAUSTED),
    "asks-to-fail": Case(rule("FailJob"), counted=True, fails="PodFailurePolicy"),
    "asks-to-count": Case(rule("Count"), counted=True),
    # muster cannot save these.
    "part-peers": Case(INDEXED | NO_RETRY, size=4, take=1, peers_crash=True, fails=EXHAUSTED),
    "exit-rule": Case(rule("FailJob", onExitCodes={"operator": "NotIn", "values": [0]}), lingers=True,
                      fails="PodFailurePolicy"),
}
NATIVE = Case(INDEXED | {"scheduling": {"schedulingPolicy": {"gang": {}}, "disruptionMode": {"all": {}}}}, size=8)


# --- on each control plane ---

def server_obeys(trial: Trial) -> None:
    """Through pods/status, the finalizer can be removed and restored, but not by a stale request."""
    [pod] = trial.start()
    path = f"{trial.path(pod)}/status"
    assert is_tracked(pod)
    untracked = trial.api.patch(path, UNTRACK, STRATEGIC)
    assert not is_tracked(untracked), "the API server ignores the finalizer's removal through pods/status"
    for version, code in (pod, 409), (untracked, 200):
        restore = {"metadata": {"finalizers": [TRACKING], "resourceVersion": version["metadata"]["resourceVersion"]}}
        assert trial.api.raw("PATCH", path, restore, STRATEGIC)[0] == code
    assert is_tracked(trial.api.get(trial.path(pod))), "the API server ignores its restoration through pods/status"
    trial.complete()


def readme_job(trial: Trial) -> None:
    manifest = re.search(r"```yaml\n(# job.yaml\n.*?)```", Path(trial.env.root, "README.md").read_text(), re.S)[1]
    trial.resources = {"nvidia.com/gpu": "8"}
    trial.add_nodes(4)
    trial.env.plane.kubectl("-n", trial.ns, "apply", "-f", "-", input=manifest)
    trial.wait_running(4)
    waits = []
    for i in range(EVICTIONS):
        trial.preempt(1 + i % 4)
        trial.wait_bound(trial.urgent)
        trial.withdraw()
        room = time.monotonic()
        trial.wait_running(4, RETURN_SECONDS)
        waits.append(time.monotonic() - room)
        assert len(trial.pods()) == 4 * (i + 2) and not trial.status().get("failed"), trial.status()
    for pod in trial.running()[:3]:
        trial.end(pod, 0)
    trial.until("three ranks have succeeded", lambda: trial.status().get("succeeded") == 3)
    [last] = trial.running()
    trial.preempt(4)
    trial.wait_bound(trial.urgent)
    trial.withdraw()
    assert uid_of(trial.wait_running(1, RETURN_SECONDS)[0]) != uid_of(last)
    trial.complete(succeeded=3)
    trial.env.note(f"the README's Job has returned {EVICTIONS} times, after at most {max(waits):.1f} s, "
                   "and then its last rank alone")


def evict_beside_room(trial: Trial, size: int) -> None:
    """Evicts a whole Job whose pods go on saving. Its new pods would fit on spare nodes."""
    trial.start(size)
    trial.add_nodes(size, "spare")
    trial.may_end = lambda: False
    trial.preempt(size)
    trial.until("the Job has new pods", lambda: len(trial.pods()) == 2 * size)


def check_waits(trial: Trial, size: int) -> None:
    trial.catch_up()
    assert not any(map(is_bound, trial.pods()[size:])), "a new pod has started beside its predecessor"


def end_saving(trial: Trial, size: int) -> None:
    for pod in trial.pods()[:size]:
        check_waits(trial, size)
        trial.end(pod, 143)
    trial.wait_running(size)
    trial.complete()


def slow_save(trial: Trial) -> None:
    evict_beside_room(trial, 2)
    end_saving(trial, 2)


def slow_task(trial: Trial) -> None:
    """Only its own replacement waits for a task that takes long to end."""
    Case(ARRAY | NO_RETRY, size=2, take=1).submit(trial)
    trial.wait_running(2)
    trial.may_end = lambda: False
    trial.preempt()
    trial.until("a pod is evicted", lambda: any(map(is_deleted, trial.pods())))
    [other] = [pod for pod in trial.pods()[:2] if not is_deleted(pod)]
    trial.add_nodes(2, "spare")
    trial.until("the Job has replaced the victim", lambda: len(trial.pods()) == 3)
    trial.end(other, 0)
    [later] = trial.wait_running(1)
    assert later["metadata"]["annotations"]["batch.kubernetes.io/job-completion-index"] == "2"
    trial.catch_up()
    assert not is_bound(trial.pods()[2]), "a task has started beside its predecessor"
    trial.may_end = lambda: True
    trial.wait_running(2)
    trial.wait_bound(trial.urgent)
    trial.complete(succeeded=1)


def evict_the_last(trial: Trial, size: int, finished: int, gang: bool, **spec: object) -> None:
    """Some pods of a Job without `completions` succeed, and urgent pods then take all its nodes."""
    trial.add_nodes(size)
    open_ended = {key: value for key, value in trial.job_spec(size).items() if key != "completions"}
    trial.submit("Job", open_ended | spec, gang)
    for pod in trial.wait_running(size)[:finished]:
        trial.end(pod, 0)
    trial.until("the Job has counted that", lambda: trial.status().get("succeeded") == finished)
    trial.preempt(size)
    trial.wait_bound(trial.urgent)
    outcome = trial.until("the Job ends", trial.outcome)
    status = trial.status()
    assert (status["succeeded"], status.get("failed"), len(trial.pods())) == (finished, size - finished, size), status
    assert outcome == (EXHAUSTED if size - finished > spec.get("backoffLimit", 6) else "Complete")
    trial.env.note(f"{finished} of {size} had succeeded: {outcome}, with {status['failed']} failures")


def completes_early(trial: Trial) -> None:
    """No finalizer helps a Job that replaces only ended pods: it completes while its last pod terminates."""
    first, last = trial.start(2, completions=None, podReplacementPolicy="Failed")
    trial.end(first, 0)
    trial.until("the Job has counted that", lambda: trial.status().get("succeeded"))
    trial.may_end = lambda: False
    trial.preempt(2)
    trial.until("the Job gives the pod up", lambda: is_deleted(now := trial.current(last)) and not is_tracked(now))
    assert is_tracked(next(pod for pod in trial.history() if is_deleted(pod) and uid_of(pod) == uid_of(last)))
    trial.may_end = lambda: True
    assert trial.until("the Job ends", trial.outcome) == "Complete" and not trial.status().get("failed"), trial.status()


OPEN_ENDED = {
    "open-workers": lambda trial: evict_the_last(trial, 8, 1, gang=False),
    "open-ranks": lambda trial: evict_the_last(trial, 4, 3, gang=True, backoffLimit=0),
    "open-retries": lambda trial: evict_the_last(trial, 4, 1, gang=True),
}


def play_all(outer, flavour: str, **more: Case) -> None:
    with own_plane(outer, flavour) as env:
        with trials(env) as shared, env.scheduler():
            plays = {"server": server_obeys, "slow-save": slow_save, "slow-task": slow_task}
            shared.side_by_side(CASES | OPEN_ENDED | more | plays)
            readme_job(shared.add("readme"))
        returning_refused_deletion(env)


@test(f"on {OLDEST}, evicted Jobs return with no failure counted, and the README's does so ten times")
def returning_oldest(env) -> None:
    play_all(env, OLDEST)


@test("without WorkloadWithJob, evicted Jobs return with no failure counted, and the README's does so ten times")
def returning_plain(env) -> None:
    play_all(env, PLAIN)


@test("with WorkloadWithJob, evicted Jobs return with no failure counted, and the README's does so ten times")
def returning_native(env) -> None:
    play_all(env, WORKLOADS, native=NATIVE)


# --- between the two steps ---

class Gate:
    """A proxy's rule that holds one kind of request for some pods, until the test lets it pass or refuses it."""

    def __init__(self, trial: Trial, method: str, *pods: dict) -> None:
        self.trial, self.method = trial, method
        self.paths = {trial.path(pod) + "/status" * (method == "PATCH") for pod in pods}
        self.reached, self.decided, self.refusal = threading.Event(), threading.Event(), None

    def __call__(self, method: str, path: str) -> dict | None:
        if method != self.method or path.partition("?")[0] not in self.paths:
            return None
        if "dryRun" not in path:
            self.reached.set()
            self.decided.wait(2 * PATIENCE)
        return self.refusal

    def wait(self) -> None:
        self.trial.until(f"muster sends its {self.method}", self.reached.is_set)

    def open(self) -> None:
        self.decided.set()

    def refuse(self) -> None:
        """Later rehearsals are refused too, as under a new policy."""
        self.refusal = {"status": 403}
        self.decided.set()


def gated_scheduler(env) -> list[Gate]:
    """Starts a scheduler behind the gates that the caller adds to the list."""
    gates: list[Gate] = []
    proxy = FaultProxy(env.plane, lambda method, path: next(filter(None, (g(method, path) for g in list(gates))), None))
    env.add_scheduler(server=through(env, proxy))
    return gates


def hold_deletion(trial: Trial, gates: list[Gate], size: int = 1) -> tuple[dict, Gate]:
    """Stops an eviction between its steps. Returns a victim that is untracked and not deleted, and its gate."""
    pods = trial.start(size)
    gates.append(gate := Gate(trial, "DELETE", *pods))
    trial.preempt(size)
    gate.wait()
    assert not any(is_tracked(trial.api.get(trial.path(pod))) for pod in pods), "a deletion precedes the untracking"
    trial.until("the watch shows that", lambda: not any(map(is_tracked, trial.pods())))
    return pods[0], gate


def wait_restored(trial: Trial) -> None:
    def restored(pod: dict) -> bool:
        return is_tracked(pod) and condition(pod, "DisruptionTarget")[0] == "False"
    trial.until("the pods have their finalizer again", lambda: all(map(restored, trial.pods())))


def check_counts_once(trial: Trial, size: int = 1) -> None:
    trial.complete()
    assert len(trial.pods()) == size and not any(map(is_deleted, trial.history())), "the Job has run again"


def check_never_restored(trial: Trial, pod: dict) -> None:
    """The pod has ended untracked, so its Job runs again."""
    trial.withdraw()
    trial.wait_running(1)
    trial.complete()
    ended = [one for one in trial.history() if uid_of(one) == uid_of(pod) and has_ended(one)]
    assert ended and not any(map(is_tracked, ended)), "a pod that had ended has got its finalizer back"


def requests(env, trial: Trial, since: int = 0) -> list[dict]:
    return [event for event in env.plane.audit()[env.audit_start + since:]
            if event["user"]["username"] == USER and event.get("objectRef", {}).get("namespace") == trial.ns]


def wait_conflict(env, trial: Trial, pod: dict) -> None:
    trial.until("the server refuses the stale patch", lambda: any(
        event["objectRef"].get("name") == name_of(pod) and event["responseStatus"]["code"] == 409
        for event in requests(env, trial)))


@test("after a refused deletion, the pods get their finalizer back, and their later success counts once")
def returning_refused_deletion(env) -> None:
    with trials(env) as shared:
        trial = shared.add("refused")
        _, gate = hold_deletion(trial, gated_scheduler(env), 2)
        gate.refuse()
        wait_restored(trial)
        check_counts_once(trial, 2)


@test("a pod that ends between the two steps gets nothing restored, even by a request that is under way")
def returning_ends_between(env) -> None:
    def play(trial: Trial, code: int, restoring: bool) -> None:
        pod, deletion = hold_deletion(trial, gates)
        if restoring:
            gates.append(restoration := Gate(trial, "PATCH", pod))
            deletion.refuse()
            restoration.wait()
            trial.end(pod, code)
            restoration.open()
            wait_conflict(env, trial, pod)
        else:
            trial.end(pod, code)
            deletion.refuse()
        check_never_restored(trial, pod)
    with trials(env) as shared:
        gates = gated_scheduler(env)
        shared.side_by_side({"fails": lambda trial: play(trial, 1, False),
                             "succeeds": lambda trial: play(trial, 0, False),
                             "fails-late": lambda trial: play(trial, 1, True),
                             "succeeds-late": lambda trial: play(trial, 0, True)})


@test("a pod that has succeeded before muster's patch arrives is counted, and does not run again")
def returning_succeeds_before(env) -> None:
    with trials(env) as shared:
        trial, gates = shared.add("early"), gated_scheduler(env)
        [pod] = trial.start()
        gates.append(gate := Gate(trial, "PATCH", pod))
        trial.preempt()
        gate.wait()
        env.plane.controllers.signal(signal.SIGSTOP)  # Otherwise it could count the pod before the patch.
        try:
            trial.end(pod, 0)
            gate.open()
            wait_conflict(env, trial, pod)
            trial.wait_bound(trial.urgent)
            assert is_tracked(env.api.get(trial.path(pod)))
        finally:
            env.plane.controllers.signal(signal.SIGCONT)
        assert trial.until("the Job ends", trial.outcome) == "Complete", trial.status()
        assert trial.status()["succeeded"] == len(trial.pods()) == 1, trial.status()


@test("a Job without completions counts its last victims if it can, and a task waits only for its own predecessor")
def returning_last_pods(env) -> None:
    with trials(env) as shared, env.scheduler():
        shared.side_by_side(OPEN_ENDED | {"early": completes_early, "slow-task": slow_task})


@test("if a pod of a Job without completions succeeds during the eviction, the other victims count as failed")
def returning_succeeds_meanwhile(env) -> None:
    with trials(env) as shared:
        trial, gates = shared.add("meanwhile"), gated_scheduler(env)
        first, second = trial.start(2, completions=None)
        gates.append(gate := Gate(trial, "PATCH", first))
        trial.preempt(2)
        gate.wait()
        trial.until("the other victim is untracked", lambda: not is_tracked(trial.current(second)))
        trial.end(first, 0)
        gate.open()
        trial.wait_bound(trial.urgent)
        assert trial.until("the Job ends", trial.outcome) == EXHAUSTED, trial.status()
        assert (trial.status()["succeeded"], trial.status()["failed"]) == (1, 1), trial.status()


@test("a victim that changes before muster's patch arrives is untracked all the same")
def returning_changes_before(env) -> None:
    with trials(env) as shared:
        trial, gates = shared.add("changed"), gated_scheduler(env)
        [pod] = trial.start()
        gates.append(gate := Gate(trial, "PATCH", pod))
        trial.preempt()
        gate.wait()
        env.api.patch(trial.path(pod), {"metadata": {"labels": {"epoch": "2"}}})
        gate.open()
        trial.wait_bound(trial.urgent)
        trial.withdraw()
        trial.wait_running(1)
        trial.complete()


def kill_leader(env, gates: list[Gate]) -> None:
    """The requests that the gates hold are lost, and the next leader need not wait for the Lease."""
    env.schedulers[-1].kill()
    for gate in gates:
        gate.refuse()
    env.api.delete(LEASE)


@test("after a kill between the two steps, the next leader deletes or restores; a replacement goes on waiting")
def returning_failover(env) -> None:
    with trials(env) as shared:
        gates = gated_scheduler(env)
        needed, spared, ended, saving = map(shared.add, ("needed", "spared", "ended", "saving"))
        evict_beside_room(saving, 2)
        check_waits(saving, 2)
        hold_deletion(needed, gates, 2)
        hold_deletion(spared, gates, 2)
        pod, _ = hold_deletion(ended, gates)
        kill_leader(env, gates)
        spared.withdraw()
        ended.end(pod, 1)
        env.add_scheduler()

        needed.wait_bound(needed.urgent)
        needed.withdraw()
        needed.wait_running(2)
        needed.complete()
        wait_restored(spared)
        check_counts_once(spared, 2)
        check_never_restored(ended, pod)
        end_saving(saving, 2)


@test("after a kill between the two steps, a leader with `evictions: []` restores the finalizer")
def returning_no_evictions(env) -> None:
    configuration = env.configuration
    with trials(env) as shared:
        trial, gates = shared.add("kept"), gated_scheduler(env)
        hold_deletion(trial, gates, 2)
        kill_leader(env, gates)
        env.configuration += f"  pluginConfig: {json.dumps([{'name': 'GangScheduling', 'args': {'evictions': []}}])}\n"
        try:
            env.add_scheduler()
        finally:
            env.configuration = configuration
        wait_restored(trial)
        check_counts_once(trial, 2)


@test("if a policy refuses the finalizer's removal, the eviction counts as a failure, and muster logs that once")
def returning_refused_removal(env) -> None:
    with trials(env) as shared, env.scheduler() as scheduler:
        trial = shared.add("policy")
        pods = trial.start(4)
        status = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["pods/status"]}
        specs = {
            "validatingadmissionpolicies": {
                "matchConstraints": {"resourceRules": [status]},
                "validations": [{"message": "hands off", "expression": f"request.namespace != '{trial.ns}' || "
                                 "has(object.metadata.finalizers) || !has(oldObject.metadata.finalizers)"}]},
            "validatingadmissionpolicybindings": {"policyName": env.ns, "validationActions": ["Deny"]}}
        try:
            for resource, spec in specs.items():
                env.api.create(f"{ADMISSION}/{resource}", {"metadata": {"name": env.ns}, "spec": spec})
            procs.until("the policy is enforced", 30, lambda: "hands off" in env.api.raw(
                "PATCH", f"{trial.path(pods[0])}/status?dryRun=All", UNTRACK, STRATEGIC)[1])
            trial.preempt(4)
            trial.wait_bound(trial.urgent)
        finally:
            for resource in specs:
                env.api.delete(f"{ADMISSION}/{resource}/{env.ns}")
        assert trial.until("the Job ends", trial.outcome) == EXHAUSTED, trial.status()
        marks = [condition(trial.current(pod), "DisruptionTarget")[:2] for pod in pods]
        assert marks == [("True", "PreemptionByScheduler")] * 4, marks
        lines = [line for line in Path(scheduler.program.log).read_text().splitlines() if "hands off" in line]
        assert len(lines) == 1, lines


@test("each victim of a Job costs one rehearsal, one patch and one deletion")
def returning_requests(env) -> None:
    with trials(env) as shared, env.scheduler():
        trial = shared.add("requests")
        victims = {name_of(pod) for pod in trial.start(8)}
        trial.catch_up()  # A patch from an older version of the pod would have to be repeated.
        before = len(env.plane.audit()) - env.audit_start
        trial.preempt(8)
        trial.wait_bound(trial.urgent)
        trial.catch_up()
        sent = collections.Counter(
            (*audit.verb_of(event)[::2], "dryRun" in event["requestURI"]) for event in requests(env, trial, before)
            if event["objectRef"]["resource"] == "pods" and event["objectRef"].get("name") in victims
            and event["objectRef"].get("subresource") != "binding")
        env.note(f"requests for 8 victims: {sum(sent.values())}")
        each = ("delete", "pods", True), ("patch", "pods/status", False), ("delete", "pods", False)
        assert sent == dict.fromkeys(each, 8), sent
