"""docs/getting-started.md, executed as it is written on the cluster of `make cluster`."""
import os
import re
from pathlib import Path

from harness import procs, walk
from harness.charts import helm_program
from harness.tap import Skip, test


@test("docs/getting-started.md works as it is written")
def getting_started(env):
    if env.stand_in:
        raise Skip("the practice cluster runs only muster")
    root, checkout = Path(env.root), Path(env.plane.path("walk"))
    checkout.mkdir()  # The reader's files go here, and not into the real checkout.
    (checkout / "deploy").symlink_to(root / "deploy")
    environment = {**os.environ, "MUSTER": env.command[0], "K8S_BIN": env.binaries,
                   "PATH": os.path.dirname(helm_program(env)) + os.pathsep + os.environ["PATH"],
                   "WALK_ENV": env.plane.path("walk.env")}
    procs.run([str(root / "tests/e2e/build-addons"), "kwok"], timeout=1800)
    cluster = procs.Program("playground", [root / "tests/e2e/playground"], env.plane.path("playground.log"),
                            environment).start()

    def line_to_paste():
        assert cluster.alive, cluster.tail()
        return re.search(r"In another terminal:\s+(.+)\n", cluster.tail(100))

    try:
        pasted = procs.until("the practice cluster is up", 240, line_to_paste)[1]
        procs.run(["bash", "-ec", f"{pasted}; cd -{walk.EPILOGUE}"], cwd=checkout, env=environment)
        for note in walk.run(root / "docs/getting-started.md", checkout, environment):
            env.note(note)
    finally:
        cluster.stop(grace=60)
