"""Runs a command in namespaces and cgroups of its own, and leaves the machine as it was.

Each run has a record that names its directory and cgroups, and that it keeps locked. Whoever gets the lock
removes those: a guard process if the run was killed, or the next run if the guard was killed too.
As a program, this file is the guard of the record in its argument.
"""
import contextlib
import fcntl
import json
import os
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

NAMESPACES = str(Path(__file__).with_name("namespaces"))
CGROUPS = Path("/sys/fs/cgroup")
CONTROLLERS = ("cpu", "cpuacct", "cpuset", "memory", "devices", "freezer", "pids")
COMMANDS = ("unshare", "nsenter", "mount", "ip", "hostname", "ldd", "openssl")
SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
KUBELET_SYSCTLS = ("vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops",
                   "kernel/keys/root_maxkeys", "kernel/keys/root_maxbytes")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "muster")
RECORDS = CACHE / "container-runs"
PREFIX = "muster-containers-"
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def own_cgroups() -> dict[str, Path]:
    """The directory of this process in each hierarchy, by the hierarchy's name."""
    found = {}
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        name = controllers.removeprefix("name=") or "unified"
        found[name] = CGROUPS / name / path.lstrip("/")
    return found


def make_cgroup(path: Path) -> None:
    path.mkdir()
    if path.is_relative_to(CGROUPS / "cpuset"):
        for name in ("cpuset.cpus", "cpuset.mems"):
            (path / name).write_text((path.parent / name).read_text())


def missing() -> Iterator[str]:
    """What this machine lacks."""
    if os.geteuid():
        yield "root, to create cgroups and to map 65,536 users into a user namespace"
    cgroups = own_cgroups()
    controllers = {controller for name in cgroups for controller in name.split(",")}
    if absent := [name for name in CONTROLLERS if name not in controllers]:
        yield f"cgroup v1 with the controllers {', '.join(absent)}; cgroup v2 is not supported"
    elif closed := [str(path) for name, path in cgroups.items() if name != "unified" and not os.access(path, os.W_OK)]:
        yield f"the permission to create cgroups in {', '.join(closed)}"
    if commands := [name for name in COMMANDS if not shutil.which(name, path=SYSTEM_PATH)]:
        yield f"the programs {', '.join(commands)} in {SYSTEM_PATH}"
    else:
        trial = subprocess.run(["unshare", "--map-root-user", "--net", "sh", "-ec",
                                "ip link add lan type bridge; ip link add one type veth peer name two"],
                               env={"PATH": SYSTEM_PATH}, capture_output=True, text=True, check=False)
        if trial.returncode:
            yield f"user and network namespaces with bridge and veth links ({trial.stderr.strip()})"
    temporary = tempfile.gettempdir()
    if subprocess.check_output(["stat", "-f", "-c", "%T", temporary], text=True).strip() == "overlayfs":
        yield f"a TMPDIR that is not on overlayfs, as {temporary} is"
    for path in (Path(temporary), CACHE, Path(NAMESPACES)):
        if any(path.resolve().is_relative_to(hidden) for hidden in ("/run", "/var/lib", "/var/log")):
            yield f"another place for {path}, because the nodes have their own /run, /var/lib and /var/log"


def wait(what: str, condition: Callable[[], bool]) -> None:
    end = time.monotonic() + 120
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"not within 120 s: {what}")
        time.sleep(0.05)


def remove_cgroup(top: str) -> bool:
    """Kills the members of the cgroup and of those below it. True once it is gone."""
    for path, _, files in os.walk(top, topdown=False):
        with contextlib.suppress(OSError):
            if "freezer.state" in files:  # runc may have been killed while it had frozen a container.
                Path(path, "freezer.state").write_text("THAWED")
            for pid in Path(path, "cgroup.procs").read_text().split():
                if int(pid):  # 0 stands for a process outside our pid namespace.
                    os.kill(int(pid), signal.SIGKILL)
            os.rmdir(path)
    return not os.path.exists(top)


def remove(record: Path, keep_logs: bool = False) -> None:
    """Ends and removes all that the record names. The caller has its lock."""
    run = json.loads(record.read_text())
    wait(f"the cgroups of {record.name} are removed", lambda: all([remove_cgroup(top) for top in run["cgroups"]]))
    doomed = Path(run["directory"], "data" if keep_logs else "")
    if doomed.exists():
        shutil.rmtree(doomed)
    record.unlink()


def remove_when_abandoned(record: Path, flags: int = 0) -> bool:
    """Waits for the lock, unless the flags say otherwise. True if the run had not cleaned up."""
    try:
        with record.open() as file:
            fcntl.flock(file, fcntl.LOCK_EX | flags)
            remove(record)
    except (BlockingIOError, FileNotFoundError):
        return False
    return True


def shared_state() -> set[str]:
    """What a run must not add to the machine or change, apart from processes and its own cgroups."""
    mounts = [line.split() for line in Path("/proc/self/mountinfo").read_text().splitlines()]
    return {*(f"mount {fields[4]} (number {fields[0]})" for fields in mounts),
            *(f"link {line.split(':')[0].strip()}" for line in Path("/proc/net/dev").read_text().splitlines()[2:]),
            *(f"sysctl {name} = {Path('/proc/sys', name).read_text().strip()}" for name in KUBELET_SYSCTLS),
            *(f"cgroup {path}" for path, _, _ in os.walk(CGROUPS) if is_stray(Path(path)))}


def is_stray(cgroup: Path) -> bool:
    """Is it a kubelet's cgroup outside every run?"""
    return cgroup.name == "kubepods" and not any(part.startswith(PREFIX) for part in cgroup.parts)


def processes_in(namespace: int) -> Iterator[str]:
    """The processes in the user namespace of that file descriptor, which all of the cluster shares."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.path.samestat(os.stat(process / "ns/user"), os.fstat(namespace)):
                yield f"process {process.name} ({(process / 'comm').read_text().strip()})"


def on_interrupt(handler: Callable[[int, object], None] | signal.Handlers) -> None:
    for number in INTERRUPTS:
        signal.signal(number, handler)


def leave(number: int, _frame: object) -> None:
    on_interrupt(signal.SIG_IGN)
    print(f"Bail out! {signal.Signals(number).name}", file=sys.stderr)
    raise SystemExit(128 + number)


class Run:
    """A context for one command. Leaving it removes everything, and exits if the machine has changed."""

    def __init__(self, keep_logs: bool) -> None:
        self.keep_logs = keep_logs
        self.name = PREFIX + secrets.token_hex(4)
        self.directory = Path(tempfile.gettempdir(), self.name).resolve()
        self.cgroups = [path / self.name for path in own_cgroups().values() if path.exists()]
        self.record = RECORDS / f"{self.name}.json"
        self.process: subprocess.Popen[bytes] | None = None
        self.namespace: int | None = None

    def __enter__(self) -> "Run":
        RECORDS.mkdir(parents=True, exist_ok=True)
        for record in RECORDS.glob("*.json"):
            if remove_when_abandoned(record, fcntl.LOCK_NB):
                print(f"# removed what the killed run {record.stem} had left", flush=True)
        self.before = shared_state()
        # The record gets its name only when it is locked, or another run could take it for abandoned.
        self.lock = self.record.with_suffix(".new").open("w")
        fcntl.flock(self.lock, fcntl.LOCK_EX)
        json.dump({"directory": str(self.directory), "cgroups": list(map(str, self.cgroups))}, self.lock)
        self.lock.flush()
        self.record.with_suffix(".new").rename(self.record)
        self.guard = subprocess.Popen([sys.executable, __file__, self.record], stdin=subprocess.DEVNULL,
                                      stdout=subprocess.DEVNULL, start_new_session=True)
        on_interrupt(leave)
        return self

    def execute(self, command: list[str], variables: dict[str, str]) -> bool:
        """Runs the command as process 1, without the caller's proxy settings and other variables."""
        data = self.directory / "data"
        self.directory.mkdir(mode=0o700)
        data.mkdir()
        for path in self.cgroups:
            make_cgroup(path)
        # The shell waits for a line, so that nothing starts outside the cgroups or before the users are mapped.
        self.process = subprocess.Popen(
            ["unshare", "--user", "sh", "-c", 'read -r _ && exec "$@"', "sh", NAMESPACES, "plane", self.directory,
             *command], stdin=subprocess.PIPE, start_new_session=True, cwd="/",
            env={"HOME": str(data), "TMPDIR": str(data), **variables})
        process = Path("/proc", str(self.process.pid))
        wait("the user namespace exists", lambda: not (process / "ns/user").samefile("/proc/self/ns/user"))
        self.namespace = os.open(process / "ns/user", os.O_RDONLY)
        for name in ("gid_map", "uid_map"):
            (process / name).write_text("0 0 65536\n")
        for path in self.cgroups:
            (path / "cgroup.procs").write_text(process.name)
        self.process.communicate(b"\n")
        self.keep_logs |= self.process.returncode != 0
        return self.process.returncode == 0

    def __exit__(self, *_error: object) -> None:
        on_interrupt(signal.SIG_IGN)
        if self.process:
            self.process.kill()
            self.process.wait()
        remove(self.record, self.keep_logs)
        self.lock.close()
        self.guard.wait()
        if self.keep_logs:
            print(f"# logs: {self.directory}")
        left = [*(processes_in(self.namespace) if self.namespace is not None else ()),
                *(f"cgroup {path}" for path, _, _ in os.walk(CGROUPS) if self.name in path),
                *sorted(shared_state() - self.before)]
        if left:
            sys.exit("\n    ".join(["Bail out! These are new on the machine:", *left]))
        print("# the machine has no new process, mount, link or cgroup, and the kubelet's sysctls are unchanged")


if __name__ == "__main__":
    remove_when_abandoned(Path(sys.argv[1]))
