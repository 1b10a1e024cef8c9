"""Simulated leaders that keep accounts in the file accounts.json, and what `muster history` says of such a file."""

import json
import os
import shlex
import subprocess
from pathlib import Path

from builders import MUSTER, make
from stand_in import stand_in

FILE = Path("accounts.json")
PROGRAM = [*shlex.split(os.environ.get("MST_EMULATOR", "")), str(Path(MUSTER).with_name("muster-with-accounts"))]


def leader(killed=False):
    """Returns the beginning of a command that takes the arguments of muster."""
    return ["env", f"ACCOUNTS={FILE}", *(["KILLED=1"] if killed else []), *PROGRAM]


def config_map(data, namespace="kube-system"):
    return make("ConfigMap", f"{namespace}/muster-accounts", data=data)


def stored():
    return json.loads(FILE.read_text())["data"]


def report(*flags):
    with stand_in() as server:
        server.put(config_map(stored()))
        return json.loads(subprocess.check_output([MUSTER, "history", server.flag, "-o", "json", *flags]))
