"""The CPU time and peak memory of one run of muster."""
import os
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

Json = dict[str, Any]


def cpu_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(command: list[str], limit: int, exit_codes: tuple[int, ...] = (0, 3)) -> Json:
    output = subprocess.PIPE if command[1] == "ui" else subprocess.DEVNULL
    limited = ["prlimit", "--core=0", f"--cpu={limit}:{limit + 1}", *command]
    with tempfile.TemporaryFile("w+") as log, subprocess.Popen(limited, stdout=output, stderr=log) as child:
        if child.stdout and child.stdout.readline():
            os.kill(child.pid, signal.SIGTERM)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        log.seek(0)
        messages = log.read()
    figures: Json = {"cpu_s": round(usage.ru_utime + usage.ru_stime, 2), "peak_mb": usage.ru_maxrss // 1024}
    if child.returncode == -signal.SIGXCPU:
        return figures | {"capped": True}
    timing = re.search(r"(\d+) attempts; the longest step took ([\d.]+) ms", messages)
    if child.returncode not in exit_codes or "warning:" in messages or ("--timing" in command and not timing):
        sys.exit(f"{messages}{sys.argv[0]}: muster {command[1]} did not run cleanly (exit code {child.returncode})")
    return figures | ({"longest_step_ms": float(timing[2]), "attempts": int(timing[1])} if timing else {})
