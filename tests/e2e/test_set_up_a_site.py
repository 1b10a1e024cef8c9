"""docs/set-up-a-site.md, executed on the practice cluster with the stand-ins that the page gives for it."""
import re
from pathlib import Path

from harness import procs
from harness.charts import helm_program
from harness.tap import test
from test_walk import follow, path_with

PAGE = Path(__file__).resolve().parents[2] / "docs/set-up-a-site.md"

# The page's reader takes some seconds between the steps, in which the API server loads the chart's policies.
AWAIT_POLICIES = """\
until kubectl -n vision run probe --image=none --dry-run=server -o yaml --as alice@example.com --as-group vision |
  grep -z 'alice_at_example.com.*schedulerName: muster'; do sleep 0.2; done >/dev/null
"""
# The page's reader opens a browser.
SHOW_VIEW = """\
```sh
{command} >view.log 2>&1 &
trap "kill $!" EXIT
curl -sSf --retry 20 --retry-connrefused --retry-delay 1 http://localhost:{port}/{path}
```
```text
hello...alice_at_example.com
```
"""
# The page's reader waits five minutes for the accounts. The scheduler also stores them when it restarts.
STORE_HOURS = """\
```sh
helm upgrade muster ./deploy -n kube-system --reuse-values --set scheduling.reserveAfter=10m
until kubectl -n kube-system get configmap muster-accounts -o yaml | grep alice; do sleep 1; done
```
"""
CHECK_REPORT = """\
```sh
grep -c alice_at_example.com report.html
```
"""


def edited(text: str, pattern: str, replacement: str) -> str:
    text, count = re.subn(pattern, replacement, text, flags=re.S)
    assert count == 1, f"the page has changed: {pattern}"
    return text


def rehearsal() -> str:
    """Only the `sh` blocks run, so those for a real cluster are marked `bash`."""
    text = PAGE.read_text().replace("REGISTRY", "example.com")
    text = edited(text, r"```yaml\n(# values.yaml\n.*?)```", r"```sh\ncat >values.yaml <<'END'\n\1END\n```")
    text = edited(text, r"`(muster forecast [^`]*)`[^\n]*\n", r"\n```sh\n\1\n```\n")
    text = edited(text, r"(?=kubectl -n vision run probe)", AWAIT_POLICIES)
    port = procs.free_port()
    view = SHOW_VIEW.format(command=rf"command \1 {port}", port=port, path="state")
    text = edited(text, r"`(muster ui [^`]*) 8080`[^\n]*\n", "\n" + view)
    return edited(text, r"(?=```sh\nmuster history)", STORE_HOURS) + CHECK_REPORT


@test("docs/set-up-a-site.md leads to teams, a named user, the view and a report")
def set_up_a_site(env):
    variables = {"PATH": path_with(helm_program(env.binaries)), "K8S_BIN": env.binaries}
    follow(env, "site", rehearsal(), variables, "--compile")
