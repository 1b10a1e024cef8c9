"""A node that keeps refusing pods, or cannot start containers, is closed, so the waiting jobs keep their retries."""

import json
from functools import partial

from builders import muster
from dra_forms import claimed
from timeline_dumps import ask, dump
from timeline import HOUR, Case, Run, job, main, node, pod


def broken(name, count=999, **how):
    o = node(name, **how)
    o["metadata"]["annotations"]["simulate.muster/refuse-pods"] = str(count)
    return o


def jobs(count, gap=0, **how):
    made = [job(f"j{i}", at=60 + gap * i, run=HOUR, **how) for i in range(count)]
    for o in made:
        del o["spec"]["backoffLimit"]
    return made


def full(count=1):
    return [o for i in range(count) for o in (node(f"n{i}"), pod(f"old{i}", on=f"n{i}"))]


def closings(run):
    events = (json.loads(line) for line in run.text.splitlines() if '"reason":"NodeClosed"' in line)
    return [(e["object"], int(float(e["at"][:-1]))) for e in events]


class Closing(Case):
    def test_all_waiting_jobs_succeed(self):
        for count, gap, gpus in (6, 300, 8), (6, 0, 8), (60, 0, 1):
            run = Run(node("n0"), broken("x0"), jobs(count, gap, gpus=gpus))
            assert run.at(12 * HOUR, "-o", "wide").count("Succeeded") == count, (count, gap)
            text = run.at(12 * HOUR, "-o", "wide", "--feature-gates", "CloseRefusingNodes=false")
            assert text.count("Succeeded") < count

    def test_one_job_tries_after_each_pause(self):
        run = Run(full(), broken("x0"), jobs(4))
        assert closings(run) == [("x0", 60 + minutes * 60) for minutes in (0, 30, 150, 630)]
        assert run.text.count('"node":"x0"') == 6

    def test_two_refusals_close_nothing(self):
        assert not closings(Run(full(), broken("x0", 2), jobs(4)))

    def test_a_pod_that_runs_ends_the_row(self):
        assert not closings(Run(full(), broken("x0", 2), broken("x0", 2, at=600), jobs(4)))

    def test_a_brief_pod_ends_the_row(self):
        brief = [job(f"j{at}", at=at, run=10) for at in (60, 660)]
        run = Run(full(), broken("x0", 2), broken("x0", 2, at=600), brief)
        assert run.text.count('"node":"x0"') == 6
        assert not closings(run)

    def test_a_pod_that_has_just_started_ends_the_row(self):
        made = [job(f"j{i}", at=60 + 5 * (i // 3), run=HOUR, gpus=1) for i in range(6)]
        assert not closings(Run(full(), broken("x0", 2), broken("x0", 2, at=63), made))

    def test_a_node_that_has_recovered_opens(self):
        run = Run(full(), broken("x0", 3), jobs(3, gpus=2))
        assert sorted(run.starts[f"j{i}"][-1] for i in range(3)) == [1860, 1920, 1920], run.starts

    def test_uncordoning_opens_it_at_once(self):
        cordoned = node("x0", at=600) | {"spec": {"unschedulable": True}}
        run = Run(full(), broken("x0"), cordoned, node("x0", at=601), jobs(3, gpus=2))
        assert {run.starts[f"j{i}"][-1] for i in range(3)} == {601}, run.starts
        assert "node-closed" not in ask(dump(run, 700), "doctor", "-A")

    def test_the_commands_name_it(self):
        text = dump(Run(full(), broken("x0"), jobs(4)), 600)
        assert "kubectl cordon x0 && kubectl uncordon x0" in ask(text, "doctor", "-A", "-o", "json")
        assert "closed for refusing pods" in ask(text, "explain", "-A", "-o", "wide")


class Bounds(Case):
    def test_a_tenth_of_the_nodes_close(self):
        for count, closed in (1, 0), (2, 1), (19, 1), (20, 2):
            run = Run([broken(f"x{i}") for i in range(count)], jobs(30), until=1500)
            assert len(closings(run)) == closed, (count, closings(run))

    def test_the_only_node_with_gpus_stays_open(self):
        assert not closings(Run(node("c0", gpus=0), broken("x0", 5), jobs(5)))

    def test_pods_of_a_size_that_runs_nowhere_do_not_lengthen_the_pause(self):
        assert [at for _, at in closings(Run(full(), broken("x0", 5), jobs(3, gpus=5)))] == [60, 1860, 3660]

    def test_one_bad_job_closes_a_node_only_once(self):
        assert len(closings(Run(full(), broken("x0"), job("bad", at=60)))) == 1

    def test_pods_that_were_bound_together_count_once(self):
        assert not closings(Run(full(), broken("x0", 8), job("bad", 8, gpus=1, at=60)))

    def test_pods_that_name_their_node_do_not_count(self):
        refused = {"status": {"phase": "Failed", "reason": "UnexpectedAdmissionError"}}
        pods = [pod(f"p{i}", at=60 * i, nodeName="x0") | refused for i in range(1, 6)]
        assert not closings(Run(full(), node("x0"), pods))

    def test_a_race_with_another_scheduler_does_not_count(self):
        rival = pod("rival", gpus=1, at=59, nodeName="x0", schedulerName="other")
        assert not closings(Run(full(), broken("x0", 4), rival, jobs(4, gpus=1)))


def failing(*moments, reason="StartError", model=lambda at: node("x0", at=at), since=0):
    """At each of these times, the pods of the node x0, or of another model, end with the exit code 128."""
    updates = [model(at=at) for at in moments]
    for at, o in zip(moments, updates, strict=True):
        how = {"fail-at": f"{at}s", "exit-code": "128", "fail-reason": reason}
        o["metadata"]["annotations"] |= {f"simulate.muster/{key}": value for key, value in how.items()}
    return [model(at=since), *updates]


unexplained = partial(failing, reason="ContainerCannotRun")  # The simulation gives this reason no message.


def trials(namespaces):
    return [pod(f"{ns}/t{i}", at=60 + i) for i, ns in enumerate(namespaces)]


class StartErrors(Case):
    OFTEN = range(75, 200, 15)

    def test_three_close_the_node(self):
        for form in list, claimed:
            run = Run(form(full() + failing(*self.OFTEN) + trials("abababab")), until=1800)
            assert closings(run) == [("x0", 105)] and run.text.count('"node":"x0"') == 3
            assert "because their containers do not start" in run.text
            assert "node-closed" in ask(dump(run, 600), "doctor", "-A")

    def test_one_namespace_closes_nothing(self):
        assert not closings(Run(full(), failing(*self.OFTEN), trials("aaaaaaaa")))

    def test_crashes_never_count(self):
        for reason in "Error", "OOMKilled":
            assert not closings(Run(full(), failing(*self.OFTEN, reason=reason), trials("abababab")))

    def test_a_program_that_runs_ends_the_row(self):
        for seconds in 5, 600, 0:
            pods = [pod(f"{ns}/t{at}", 1, at=at) for ns, at in (("a", 60), ("b", 80), ("a", 900))]
            sound = pod("a/sound", 1, at=100, run=seconds)
            sound["spec"]["restartPolicy"] = "OnFailure"
            assert not closings(Run(full(), failing(75, 90, 915), pods, sound)), seconds
        assert closings(Run(full(), failing(75, 90, 915), pods, pod("a/cpu", 0, at=100, run=600, on="x0")))

    def test_a_long_pull_hides_no_error(self):
        pods, waiting = trials("aba"), {"name": "c", "state": {"waiting": {"reason": "ContainerCreating"}}}
        pulls = [pod(f"{ns}/t{i}", at=70 + 600 * i) | {"status": {"containerStatuses": [waiting]}}
                 for i, ns in enumerate("aba")]
        assert closings(Run(full(), failing(600, 1200, 1800), pods, pulls)) == [("x0", 1800)]

    def test_only_another_namespace_lengthens_the_pause(self):
        for namespaces, pause in ("abaab", 1800), ("ababa", 7200):
            run = Run(full(), failing(75, 90, 105, 1920), trials(namespaces))
            self.expect(run, t3=[1905], t4=[1920 + pause])

    def test_start_errors_do_not_add_to_refusals(self):
        assert not closings(Run(full(), broken("x0", 2), failing(*self.OFTEN)[1:], trials("bbaaaa")))

    def test_retries_count_once(self):
        made = [job(name, at=60) for name in ("a/j", "b/j", "a/k")]
        run = Run(full(), unexplained(*self.OFTEN), made[:2])
        assert run.text.count('"node":"x0"') > 4 and not closings(run)
        assert len(closings(Run(full(), unexplained(*self.OFTEN), made))) == 1

    def test_retries_count_if_the_message_blames_the_driver(self):
        run = Run(full(), failing(*self.OFTEN), job("a/j", at=60), job("b/j", at=60))
        assert closings(run)[0] == ("x0", self.OFTEN[2])

    def test_a_retry_leaves_the_trial_to_the_next_job(self):
        parts = full(), trials("ab"), job("a/again", at=70), pod("b/next", at=200)
        run = Run(unexplained(75, 90, 105, 1920), *parts)
        self.expect(run, again=[90, 1905], next=[1920])
        assert closings(Run(unexplained(75, 90, 105, 1920, 1925), *parts)) == [("x0", 105), ("x0", 1925)]


OCI = "failed to create containerd task: OCI runtime create failed: "
RUNC = OCI + "runc create failed: unable to start container process: "
INIT = RUNC + "error during container init: "
NOT_FOUND = ": executable file not found in $PATH"
HOOK = INIT + "error running prestart hook #0: exit status 1, stdout: , stderr: Auto-detected mode as 'legacy'\n"
CDI = (OCI + "could not apply required modification to OCI specification: error modifying OCI spec: "
       'failed to create the automatic CDI modifier: failed to generate CDI spec for mode "auto": ')
DEVICES = CDI + "failed to construct device spec generators: "
BROKEN_DRIVER = (
    DEVICES + "failed to initialize NVML: Driver/library version mismatch",
    DEVICES + "failed to get full GPU device editors: error getting device handle for index '3': Unknown Error",
    CDI + "failed to create discoverer for common entities: failed to create discoverer for driver files",
    OCI + "failed to create NVIDIA Container Runtime: failed to construct OCI spec modifier: "
    "failed to get driver version",
    HOOK + "nvidia-container-cli: initialization error: nvml error: driver not loaded: unknown",
    HOOK + "nvidia-container-cli.real: initialization error: load library failed: libnvidia-ml.so.1",
    HOOK + "nvidia-container-cli: detection error: nvml error: unknown error",
    OCI + "container_linux.go:380: starting container process caused: process_linux.go:545: container init caused: "
    "Running hook #0:: error running hook: exit status 1, stdout: , stderr: nvidia-container-cli: detection error",
    INIT + "error running createContainer hook #2: fork/exec /bin/nvidia-ctk: no such file or directory",
    OCI + "unable to retrieve OCI runtime error (open /run/task/log.json: no such file or directory): "
    'exec: "nvidia-container-runtime"' + NOT_FOUND)


class Mistakes(Case):
    def course(self, message, statuses="containerStatuses"):
        """The pods of three students fail with this message, and then a sound one comes."""
        state = {"terminated": {"exitCode": 128, "reason": "StartError", "message": message}}
        end = {"status": {"phase": "Failed", statuses: [{"name": "c", "state": state}]}}
        pods = [[pod(f"s{at}/p", 1, at=at), pod(f"s{at}/p", 1, at=at + 5) | end] for at in (60, 120, 180)]
        return Run(full(), node("x0"), *pods, pod("sound", 1, at=300))

    def test_a_bad_command_never_counts(self):
        for message in ('exec: "pyhton"' + NOT_FOUND,
                        INIT + 'exec: "my-hook"' + NOT_FOUND,
                        INIT + 'exec: "./fit": permission denied',
                        RUNC + 'exec: "/fit": stat /fit: no such file or directory',
                        RUNC + "eaccess /data/fit: permission denied",
                        OCI + 'starting container process caused: exec: "fit"' + NOT_FOUND,
                        OCI + r'starting container process caused "exec: \"fit\"' + NOT_FOUND,
                        OCI + "executable file `fit` not found in $PATH: No such file or directory",
                        OCI + "the path `/fit` exists but it is not executable: Operation not permitted",
                        OCI + "the path `/data` is not a regular file: Operation not permitted",
                        OCI + "open executable: Permission denied"):
            with self.subTest(message):
                self.expect(self.course(message), sound=[300])
        self.expect(self.course(INIT + 'exec: "gti"' + NOT_FOUND, "initContainerStatuses"), sound=[300])

    def test_a_missing_hook_or_runtime_counts(self):
        for message in (INIT + "error running prestart hook #0: fork/exec /bin/nvidia-ctk: no such file or directory",
                        INIT + 'error running hook #1: exit status 1, stdout: , stderr: exec: "ldconfig"' + NOT_FOUND,
                        OCI + 'exec: "nvidia-container-runtime-hook"' + NOT_FOUND,
                        OCI + 'unable to retrieve OCI runtime error: exec: "nvidia-container-runtime"' + NOT_FOUND,
                        OCI + "error executing hook `/bin/nvidia-ctk` (exit code: 1)",
                        'exec: "nvidia-container-runtime-hook"' + NOT_FOUND):
            with self.subTest(message):
                self.expect(self.course(message), sound=[185 + 1800])

    def closes_on_retries(self, message, reason="StartError"):
        """Two Jobs fail with this message, and one of them twice."""
        state = {"terminated": {"exitCode": 128, "reason": reason, "message": message}}
        end = {"status": {"phase": "Failed", "containerStatuses": [{"name": "c", "state": state}]}}
        pods = []
        for at, ns in (60, "a"), (120, "b"), (180, "a"):
            for one in pod(f"{ns}/p{at}", 1, at=at), pod(f"{ns}/p{at}", 1, at=at + 5) | end:
                one["metadata"]["ownerReferences"] = [
                    {"apiVersion": "batch/v1", "kind": "Job", "name": "j", "uid": ns, "controller": True}]
                pods.append(one)
        return closings(Run(full(), node("x0"), pods)) == [("x0", 185)]

    def test_retries_count_with_each_message_of_a_broken_driver(self):
        for message in BROKEN_DRIVER:
            with self.subTest(message):
                assert self.closes_on_retries(message)

    def test_retries_do_not_count_if_the_pod_may_be_at_fault(self):
        for message in (HOOK + "nvidia-container-cli: requirement error: unsatisfied condition: cuda>=13.0",
                        HOOK + "nvidia-container-cli: device error: 9: unknown device",
                        HOOK + "nvidia-container-cli: mount error: file creation failed: /bin/nvidia-smi: file exists",
                        DEVICES + "failed to get device handle from UUID: Not Found",
                        OCI + "error modifying OCI spec: failed to inject CDI devices: unresolvable CDI devices"):
            with self.subTest(message):
                assert not self.closes_on_retries(message)

    def test_a_tenant_cannot_imitate_a_broken_driver(self):
        for forged in BROKEN_DRIVER[0], BROKEN_DRIVER[4], BROKEN_DRIVER[-2], "failed to initialize NVML":
            assert not self.closes_on_retries(forged, "Error")
            for message in (INIT + f'exec: "{forged}"' + NOT_FOUND,
                            INIT + f"mkdir /etc/passwd/{forged}: not a directory",
                            HOOK + f"nvidia-container-cli: device error: {forged}: unknown device",
                            DEVICES + f"invalid channel ID x: {forged}"):
                with self.subTest(message):
                    assert not self.closes_on_retries(message)
        assert not self.closes_on_retries(INIT + 'exec: "nvidia-container-runtime"' + NOT_FOUND)

    def test_mistyped_jobs_delay_nobody(self):
        for count in 2, 5:
            typos = [failing(*range(65, 600, 30), model=partial(job, f"u{i}/typo", gpus=1), since=60)
                     for i in range(count)]
            run = Run(full(), node("x0"), *typos, pod("sound", 1, at=500))
            self.expect(run, sound=[500])
            assert len(run.starts["typo"]) > 3 and not closings(run)
        run.at(HOUR, "--record", "run.rec")
        assert "same effects" in muster("simulate", "--replay", "run.rec")

    def test_a_bad_command_neither_fails_nor_passes_a_trial(self):
        typo = failing(1910, model=partial(pod, "c/typo"), since=200)
        run = Run(full(), failing(75, 90, 105, 3010), trials("aba"), typo, pod("b/next", at=3000))
        self.expect(run, typo=[1905], next=[3000])
        assert closings(run) == [("x0", 105), ("x0", 3010)]


if __name__ == "__main__":
    main()
