"""A job crashes both instances, and the others are scheduled without an administrator."""
import json
import signal
import subprocess
import time

from harness import faulty, procs, recordings
from harness.env import SCHEDULER, condition
from harness.tap import Skip, test


def start_faulty(env, count, flags=()):
    """Instances that each have their own folder for the note."""
    program = faulty.program(env.command[0])
    if env.stand_in or not program:
        raise Skip(faulty.MISSING)
    env.namespace()
    started = [env.add_scheduler(command=[str(program), "scheduler"], flags=flags, supervised=False)
               for _ in range(count)]
    recordings.replay_with(env.command[0])  # The faulty program would repeat its crash.
    return started


def submit_job(env, name, fault):
    container = {"name": "c", "image": "pause", "resources": {"requests": {"cpu": "100m"}},
                 "env": [{"name": "MASTER_ADDR", "value": f"{name}-0.{name}"}]}
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", {"metadata": {"name": name}, "spec": {
        "parallelism": 3, "completions": 3, "completionMode": "Indexed", "template": {
            "metadata": {"labels": {"fault": fault}},
            "spec": {"schedulerName": SCHEDULER, "restartPolicy": "Never", "terminationGracePeriodSeconds": 0,
                     "subdomain": name, "containers": [container]}}}})


def wait_aside(env, job):
    def aside():
        return [condition(pod, "PodScheduled")[:2] for pod in env.pods(job)] == [("False", "SetAside")] * 3
    procs.until(f"the pods of {job} say that they are set aside", 30, aside)
    assert procs.until("the Event exists", 30, lambda: env.events("SetAside", job))[0]["type"] == "Warning"


def keep_submitting(env, done):
    """Adds a gang every two seconds until `done`. Returns the gangs' sizes and their longest wait."""
    submitted, waits, over = {}, {}, False
    deadline = time.monotonic() + 240
    while not over or len(waits) < len(submitted):
        assert time.monotonic() < deadline, f"the crash loop goes on; {len(waits)} of {len(submitted)} gangs started"
        over = done()
        if not submitted or (not over and time.monotonic() > max(submitted.values()) + 2):
            name = f"g{len(submitted)}"
            env.gang(name, 3, cpu="10m")
            submitted[name] = time.monotonic()
        bound = [pod["spec"]["schedulingGroup"]["podGroupName"] for pod in env.bound("g")]
        for name in submitted.keys() - waits.keys():
            if bound.count(name) == 3:
                waits[name] = time.monotonic() - submitted[name]
        time.sleep(0.3)
    return dict.fromkeys(submitted, 3), max(waits.values())


def answer(scheduler, *arguments):
    """The output of a command of the faulty program, which a trial of the job would crash too."""
    done = subprocess.run([scheduler.program.argv[0], *arguments], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), f"{arguments}: exit code {done.returncode}\n{done.stderr}"
    return done.stdout


def check_commands(env, scheduler, job):
    live = ("--kubeconfig", env.plane.kubeconfig, "-n", env.ns)
    dump = env.plane.path(f"{env.ns}-dump.yaml")
    with open(dump, "w") as file:
        file.write(answer(scheduler, "snapshot", "--kubeconfig", env.plane.kubeconfig))
    said = condition(env.pods(job)[0], "PodScheduled")[2]
    for source in (live, ("-f", dump, "-n", env.ns)):
        findings = json.loads(answer(scheduler, "doctor", *source, "-o", "json"))["findings"]
        own = [(one["check"], one["message"]) for one in findings if one["level"] != "info"]
        assert own == [("set-aside", said)], findings
        assert said in " ".join(answer(scheduler, "explain", f"job/{job}", *source).split())
        for command in ("jobs", "status"):
            assert "aside" in answer(scheduler, command, *source), command
        answer(scheduler, "forecast", *source)


def restart_both(pair):
    """Restarts the instances once both have crashed, which is the worst order. Returns whether it has."""
    if not any(one.program.alive or one.program.starts > 1 for one in pair):
        for one in pair:
            assert one.program.process.returncode == -signal.SIGABRT, one.program.tail()
            one.program.start()
    return pair[0].program.starts > 1


def survive(env, fault):
    pair = start_faulty(env, 2)
    submit_job(env, "bad", fault)
    procs.until("an instance crashes", 60, lambda: not all(one.program.alive for one in pair), every=0.05)
    sizes, pause = keep_submitting(env, lambda: restart_both(pair))
    env.note(f"longest pause: {pause:.1f} s, among {len(sizes)} gangs")
    wait_aside(env, "bad")
    procs.until("the leader counts the job", 30, lambda: sorted(
        sum((one.gauges("muster_jobs_set_aside") or {}).values()) for one in pair) == [0, 1])
    check_commands(env, pair[0], "bad")

    old = {pod["metadata"]["uid"] for pod in env.pods("bad")}
    env.plane.kubectl("-n", env.ns, "delete", "job", "bad")
    procs.until("its pods are gone", 30, lambda: not old & {pod["metadata"]["uid"] for pod in env.pods("bad")})
    submit_job(env, "bad", fault)
    wait_aside(env, "bad")
    env.gang("last", 3, cpu="10m")
    env.wait_bound(3, "last-")

    assert all(one.program.alive for one in pair), "an instance has crashed again"
    assert all(one.logged("Setting a job aside after a crash") for one in pair)
    assert not env.bound("bad")
    env.check_gangs(sizes)
    env.check_binds()
    env.check_room()
    return pair


@test("a job whose trial crashes each leader is set aside, and later gangs start whole")
def crash_in_trial(env):
    for one in survive(env, "trial"):
        path = f"/debug/explain/{env.ns}/{env.pods('bad')[0]['metadata']['name']}"
        status, text = one.get(path, token=env.plane.token)
        assert status == 200 and "set it aside until" in text, (status, text)


@test("a job whose pods crash both instances when they are read is set aside too")
def crash_in_reading(env):
    survive(env, "read")


def restart_until_settled(env, scheduler, good, bad):
    """Restarts the scheduler after each abort, until the good job runs and the bad ones are set aside.

    Returns the number of aborts.
    """
    def settled():
        if not scheduler.program.alive:
            assert scheduler.program.process.returncode == -signal.SIGABRT, scheduler.program.tail()
            scheduler.program.start()
        reasons = {condition(pod, "PodScheduled")[1] for pod in env.pods(bad)}
        return len(env.bound(good)) == 3 and reasons == {"SetAside"}
    before = scheduler.program.starts
    procs.until(f"{good} is bound, and {bad}* is set aside", 120, settled)
    return scheduler.program.starts - before


def survive_siblings(env, fault):
    scheduler, = start_faulty(env, 1, ["--leader-elect=false"])
    scheduler.program.stop(15)
    for i in range(1, 6):
        submit_job(env, f"llama-lr{i}", fault)
    submit_job(env, "llama-eval", "none")
    procs.until("the jobs have their pods", 30, lambda: len(env.pods()) == 3 * 6)
    scheduler.program.start()
    aborts = restart_until_settled(env, scheduler, "llama-eval", "llama-lr")
    submit_job(env, "llama-lr6", fault)
    wait_aside(env, "llama-lr6")
    assert aborts == 2 and scheduler.program.alive, (aborts, scheduler.program.tail())
    assert scheduler.logged("Setting aside all jobs whose names differ only in the final digits")
    assert scheduler.gauges("muster_jobs_set_aside") == {"": 6}


@test("after two crashes in trials, numbered jobs are set aside together, and a job of a similar name starts")
def siblings_in_trial(env):
    survive_siblings(env, "trial")


@test("so are numbered jobs whose pods crash the scheduler when they are read")
def siblings_in_reading(env):
    survive_siblings(env, "read")


@test("a job that hangs the scheduler is set aside after one abort")
def hang_in_trial(env):
    lease = ["--leader-elect-lease-duration=4s", "--leader-elect-renew-deadline=3s",
             "--leader-elect-retry-period=500ms"]
    scheduler, = start_faulty(env, 1, lease)
    submit_job(env, "bad", "hang")
    scheduler.wait_logged("Scheduling loop is stalled", 90)
    submit_job(env, "good", "none")
    assert restart_until_settled(env, scheduler, "good", "bad") == 1
    assert scheduler.logged(f"of Job {env.ns}/bad; see docs/operations.md")
    wait_aside(env, "bad")
