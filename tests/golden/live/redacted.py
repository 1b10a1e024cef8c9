"""Serves the objects of standard input, one in flow style on each line, and prints their redacted snapshot."""
import os
import subprocess
import sys

from stand_in import stand_in
from wait_check import from_flow

with stand_in(items=[from_flow(line) for line in sys.stdin if line.startswith("{")]) as server:
    subprocess.run([os.environ["MUSTER"], "snapshot", "--redact", server.flag], check=True)
