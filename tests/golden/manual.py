"""manual - checks README.md and docs/*.md as a reader would use them.

    MUSTER=PROGRAM manual.py [PAGE...]

- A code block with fields of a scheduler configuration is a whole file that `muster config check` accepts
  without a warning. It names its profiles, and its page links to where the file goes. A block that
  starts with `# values.yaml` is for the chart instead.
- Any other block that starts with `apiVersion:` loads without an error or warning.
- After a first line such as `# job.yaml`, a block also is that one of PAGES_FILES for the rest of its page.
- After a first line `# From examples/FILE`, a block is a literal part of that file.
- A command that reads only files is run, and exits with 0 or 3. READERS_FILES stand in for the reader's own.
  The lines after `$ COMMAND` appear in its output, in order; "..." stands for anything.
- The commands and flags of all other calls exist, in running text too.
- Without PAGE: the relative links and anchors of all Markdown files resolve, and so does each page of docs/
  that a message, an alert, a man page or a comment names.
"""
import functools
import os
import re
import subprocess
import sys
import tempfile
import textwrap
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests/e2e/harness"))
from walk import missing  # noqa: E402

READERS_FILES = {
    "job.yaml": "examples/training-job/train.yaml",
    "trainjob.yaml": "examples/operators/trainjob.yaml",
    "runtimes.yaml": "examples/trace/nodes.yaml",  # trainjob.yaml has its runtime
    "cluster.yaml": "examples/preemption",
    "snapshot.yaml": "examples/stuck-job",
    "nodes.yaml": "examples/trace/nodes.yaml",
    "jobs.csv": "examples/trace/jobs.csv",
    "history": "examples/trace/workloads.yaml",
    "queues.yaml": "examples/trace/teams/queues.yaml",
    "scheduler.yaml": "deploy/overlays/second-scheduler/scheduler.yaml",
    "examples": "examples",
    "docs": "docs",
}
PAGES_FILES = ("job.yaml", "queues.yaml", "values.yaml")
PRELUDE = """\
set -o pipefail
muster() { "$MUSTER" "$@"; }
sacct() { cat examples/trace/sacct.txt; }
"""
CONFIGURATION = re.compile(r"^(kind: KubeSchedulerConfiguration|(profiles|plugins|pluginConfig|extenders):|"
                           r"- name: \w+\n  args:|args:)", re.M)
CALL = re.compile(r"(?:^|[|$] |kubectl |-- )muster ([a-z]+)([^|#<>;]*)")
READS_FILES = re.compile(r"^(sacct .*\|\s*)?muster (config|(?!ui|scheduler).* (-f|--trace|--replay) (?!/|cluster))")
NEEDS_CLUSTER = re.compile(r"--context|--kubeconfig|kubectl |\| *jq ")
FOLDERS = ("bench", "deploy", "docs", "examples", "src", "tests", "tools")
POINTER = re.compile(r"(?<![\w/])docs/([\w/-]+\.md)(?:#([\w-]+))?")


def split(page: Path) -> tuple[list[tuple[int, str]], str]:
    """The fenced and indented blocks with their lines, and the text with the blocks' lines left empty."""
    blocks = []

    def take(found: re.Match[str]) -> str:
        code = found["fenced"] if found["fenced"] is not None else found["indented"]
        blocks.append((found.string.count("\n", 0, found.start()) + 1, textwrap.dedent(code)))
        return "\n" * found[0].count("\n")

    block = r"^ *```\w*\n(?P<fenced>(?s:.*?))^ *```$|(?<=\n\n)(?P<indented>(?:    .*\n)+)"
    return blocks, re.sub(block, take, page.read_text(), flags=re.M)


def commands(block: str) -> Iterator[tuple[str, str]]:
    """Each command with its continuation lines and here-document, and the output shown after `$ `."""
    command = r"(?P<command>(?:.*[\\|]\n)*(?:.*<<'(?P<end>\w+)'(?s:.*?)^(?P=end)$|.+))\n?"
    shown = r"^\$ " + command + r"(?P<output>(?:(?!\$ ).*\n)*)"
    for found in re.finditer(shown if block.startswith("$ ") else command, block, re.M):
        yield found["command"], found.groupdict().get("output", "")


def anchors(page: Path) -> set[str]:
    seen: Counter[str] = Counter()
    found = set()
    for title in re.findall(r"^#+ (.*)", split(page)[1], re.M):
        anchor = re.sub(r"[^\w -]", "", re.sub(r"\]\(.*?\)", "", title).lower()).replace(" ", "-")
        found.add(f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor)
        seen[anchor] += 1
    return found


def project_files() -> list[Path]:
    nested = [path for folder in FOLDERS for path in (ROOT / folder).rglob("*") if "node_modules" not in path.parts]
    return sorted(path for path in [*ROOT.glob("*.md"), *nested] if path.is_file())


class Checker:
    def __init__(self, muster: str, work: Path) -> None:
        self.environment = {**os.environ, "MUSTER": os.path.abspath(muster), "HOME": str(work),
                            "KUBECONFIG": str(work / "no-cluster"), "KUBERNETES_SERVICE_HOST": ""}
        self.work = work
        self.checked: Counter[str] = Counter()
        self.faults: list[str] = []
        self.help = functools.cache(lambda name: self.shell(f"muster help {name}"))
        self.anchors = functools.cache(anchors)
        for name, source in READERS_FILES.items():
            (work / name).symlink_to(ROOT / source)

    def shell(self, command: str, text: str = "") -> tuple[int, str]:
        done = subprocess.run(["bash", "-c", PRELUDE + command], input=text, cwd=self.work, env=self.environment,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        return done.returncode, done.stdout

    def require(self, holds: object, where: str, fault: str) -> None:
        if not holds:
            self.faults.append(f"{where}: {fault.rstrip()}")

    def configuration(self, where: str, block: str, page: str) -> None:
        self.checked["configurations"] += 1
        code, output = self.shell("muster config check -", block)
        self.require(code == 0 and "warning" not in output.lower(), where, f"not a valid file:\n{output}")
        self.require("schedulerName" in block, where, "without a schedulerName it serves only default-scheduler")
        self.require(re.search(r"operations\.md#configuration\)|^# Operating", page, re.M), where,
                     "the page does not say where the file goes: link to operations.md#configuration")

    def manifest(self, where: str, block: str) -> None:
        self.checked["manifests"] += 1
        # A sample may be only a group or a node, and an input without pods gets a warning.
        block += "\n---\n{apiVersion: v1, kind: Pod, metadata: {name: z}, spec: {containers: [{name: c, image: i}]}}"
        code, output = self.shell("muster simulate --nodes 1:cpu=1 -f - 2>&1 >/dev/null", block)
        output = re.sub(r".*Kueue is not simulated.*\n?", "", output)  # No job of Kueue can avoid this warning.
        self.require(code in (0, 3) and not output, where, f"exit code {code}:\n{output}")

    def flags(self, where: str, command: str) -> None:
        for name, rest in CALL.findall(command):
            self.checked["calls"] += 1
            code, usage = self.help(name)
            self.require(code == 0, where, f"no command {name}")
            for flag in re.findall(r"(?<= )--?[A-Za-z][\w-]*", rest) if code == 0 else []:
                self.require(re.search(rf"(?<![\w-]){flag}(?![\w-])", usage), where, f"{name} has no flag {flag}")

    def command(self, where: str, command: str, shown: str) -> None:
        line = re.sub(r"\\?\n", " ", command.split("<<")[0])
        if not READS_FILES.match(line) or NEEDS_CLUSTER.search(line):
            self.flags(where, line)
            return
        self.checked["commands run"] += 1
        code, output = self.shell(command)
        self.require(code in (0, 3), where, f"exit code {code}: {line}\n{output}")
        absent = missing(shown, output)
        self.require(absent is None, where, f"not in the output: {absent}\n{output}")

    def excerpt(self, where: str, source: Path, text: str) -> None:
        self.checked["excerpts"] += 1
        self.require(source.is_file() and text in source.read_text(), where, f"not a part of {source}")

    def restore_files(self) -> None:
        for name in PAGES_FILES:
            (self.work / name).unlink(missing_ok=True)  # A link would let a page write into the checkout.
            if name in READERS_FILES:
                (self.work / name).write_text((ROOT / READERS_FILES[name]).read_text())

    def page(self, page: Path) -> None:
        blocks, prose = split(page)
        name = os.path.relpath(page, ROOT)
        self.restore_files()
        for line, block in blocks:
            where = f"{name}:{line}"
            title, _, body = block.partition("\n")
            if title.startswith("# ") and title[2:] in PAGES_FILES:
                (self.work / title[2:]).write_text(block)
                if body.startswith("apiVersion:"):
                    self.manifest(where, block)
            elif title.startswith("# From examples/"):
                self.excerpt(where, ROOT / title.removeprefix("# From "), body)
            elif CONFIGURATION.search(block):
                self.configuration(where, block, prose)
            elif block.startswith("apiVersion:"):
                self.manifest(where, block)
            else:
                for command, shown in commands(block):
                    self.command(where, command, shown)
        for line, text in enumerate(prose.splitlines(), 1):
            for code in re.findall(r"`((?:kubectl )?muster [^`]*)`", text):
                self.flags(f"{name}:{line}", code)

    def links(self, page: Path) -> None:
        for line, text in enumerate(split(page)[1].splitlines(), 1):
            for path, anchor in re.findall(r"\]\((?!\w+:)([^)#]*)#?([^)]*)\)", re.sub(r"`[^`]*`", "", text)):
                self.checked["links"] += 1
                target = (page.parent / path).resolve() if path else page
                self.require(target.exists() and (not anchor or target.is_file() and anchor in self.anchors(target)),
                             f"{os.path.relpath(page, ROOT)}:{line}", f"broken link {path}#{anchor}")

    def citations(self) -> None:
        for source in project_files():
            if source.suffix not in ("", ".1", ".c", ".def", ".h", ".js", ".py", ".sh", ".tpl", ".txt", ".yaml"):
                continue
            for name, anchor in POINTER.findall(source.read_text(errors="replace").replace("\\-", "-")):
                self.checked["citations"] += 1
                page = ROOT / "docs" / name
                self.require(page.is_file() and (not anchor or anchor in self.anchors(page)),
                             os.path.relpath(source, ROOT), f"names docs/{name}#{anchor}, which does not exist")


def main() -> int:
    named = [Path(page).resolve() for page in sys.argv[1:]]
    pages = named or [ROOT / "README.md", *sorted(ROOT.glob("docs/*.md"))]
    linked = named or [path for path in project_files() if path.suffix == ".md"]
    with tempfile.TemporaryDirectory() as work:
        checker = Checker(os.environ["MUSTER"], Path(work))
        for page in pages:
            checker.page(page)
        for page in linked:
            checker.links(page)
        if not named:
            checker.citations()
            for what in ("configurations", "manifests", "commands run", "calls", "links", "citations"):
                checker.require(checker.checked[what], "manual.py", f"found no {what}")
    print(*checker.faults, ", ".join(f"{n} {what}" for what, n in sorted(checker.checked.items())), sep="\n")
    return 1 if checker.faults else 0


if __name__ == "__main__":
    sys.exit(main())
