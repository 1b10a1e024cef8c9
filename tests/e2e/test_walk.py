"""docs/getting-started.md, executed as it is written on the clusters of `make cluster`."""
import os
import re
from pathlib import Path

from harness import plane_programs, procs, walk
from harness.charts import helm_program
from harness.env import Env
from harness.tap import Skip, test

TUTORIAL = Path(__file__).resolve().parents[2] / "docs/getting-started.md"


def follow(env: Env, name: str, text: str, variables: dict[str, str], *flags: str) -> str:
    """Executes `text` on a new practice cluster, and returns what that cluster has printed."""
    if env.stand_in:
        raise Skip("the practice cluster runs only muster")
    root, checkout = Path(env.root), Path(env.plane.path(name))
    checkout.mkdir()  # The reader's files go here, and not into the real checkout.
    (checkout / "deploy").symlink_to(root / "deploy")
    (checkout / TUTORIAL.name).write_text(text)
    environment = {**os.environ, **variables, "MUSTER": env.command[0], "WALK_ENV": env.plane.path(f"{name}.env")}
    cluster = procs.Program("playground", [root / "tests/e2e/playground", *flags], env.plane.path(f"{name}.log"),
                            environment).start()

    def line_to_paste() -> re.Match[str] | None:
        assert cluster.alive, cluster.tail()
        return re.search(r"In another terminal:\s+(.+)\n", cluster.tail(100))

    try:
        pasted = procs.until("the practice cluster is up", 240, line_to_paste)[1]
        procs.run(["bash", "-ec", f"{pasted}; cd -{walk.EPILOGUE}"], cwd=checkout, env=environment)
        for note in walk.run(checkout / TUTORIAL.name, checkout, environment):
            env.note(note)
    finally:
        cluster.stop(grace=60)
    return cluster.tail(100)


def path_with(program: str | Path) -> str:
    return os.path.dirname(program) + os.pathsep + os.environ["PATH"]


@test("docs/getting-started.md works on ready-made programs, up to native PodGroups")
def getting_started(env):
    text, _ = TUTORIAL.read_text().split("## Native PodGroups")
    variables = {"PATH": path_with(plane_programs.from_conda()["etcd"]), "K8S_BIN": "", "E2E_KUBERNETES": ""}
    printed = follow(env, "walk", text, variables)
    assert "lacks native PodGroups" in printed and "ARGS=--compile" in printed, printed


@test("docs/getting-started.md works to its end on the compiled control plane")
def getting_started_compiled(env):
    variables = {"PATH": path_with(helm_program(env.binaries)), "K8S_BIN": env.binaries}
    printed = follow(env, "walk-compiled", TUTORIAL.read_text(), variables, "--compile")
    assert "lacks" not in printed, printed
