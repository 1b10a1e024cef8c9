"""api_server.py BINARIES DIRECTORY - a real API server for the browser tests.

Prints a line when it is ready, and after each command ("stop", "start") from standard input.
"""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from harness import procs  # noqa: E402
from harness.plane import Plane  # noqa: E402

procs.exit_on_signals()
plane = Plane(sys.argv[1], sys.argv[2], audited=False)
try:
    plane.start(controllers=False)
    print(plane.kubeconfig, flush=True)
    for line in sys.stdin:
        if line.strip() == "stop":
            plane.apiserver.kill()
        else:
            plane.apiserver.start()
            plane.wait_ready()
        print("done", flush=True)
finally:
    plane.stop()
