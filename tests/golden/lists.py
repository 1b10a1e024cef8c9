"""lists - checks the lists of the manual and the chart's schema against the code, in both directions.

    MUSTER=PROGRAM lists.py

- The arguments are the words of the source that `muster config check` accepts. A default in backticks must leave
  `muster config show` unchanged, and a default that the program prints must be in backticks.
- muster's own keys are the strings with a muster prefix. Those of other systems must be strings of the source, and
  must include every key in MARKER_SOURCES.
- Conditions and Events are the CamelCase strings that become a `type` or `reason`. This does not check which
  condition has which reason.
- The node labels of docs/topology.md are those of levels.def, each with its kind.
- The workload kinds in the help of `explain` and in remedy_internal.h follow the table of workload_kinds.c.
"""
import json
import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

MUSTER = os.environ["MUSTER"]
ROOT = Path(__file__).resolve().parents[2]
STRING = r'"(?:\\.|[^"\\\n])*"'
DEFINE = re.compile(rf"^#define (\w+) +((?:{STRING}|[A-Z_ ])+)$", re.M)
WRITERS = ("engine/", "policies/", "scheduling/", "state/", "objects/adapters/", "objects/teams/",
           "commands/cli/publish.c")
MARKER_SOURCES = ("objects/adapters/", "formats/manifest/markers.c", "objects/api/redact.c", "objects/api/scale_down.h")
LEVELS = "state/packing/levels.def"
OF_THE_WATCH = {"k8s.io/initial-events-end"}  # It is on a bookmark, and on no object.
checked: Counter[str] = Counter()
faults: list[str] = []


def compare(what: str, listed: set[str], required: set[str], allowed: set[str] | None = None) -> None:
    checked[what] = len(listed)
    faults.extend(f"{what}: {name} is in the code, but is not listed" for name in sorted(required - listed))
    faults.extend(f"{what}: {name} is listed, but is not in the code"
                  for name in sorted(listed - required - (allowed or set())))


def read_sources() -> dict[str, str]:
    """Each file without its comments, with string macros expanded and adjacent strings joined."""
    texts = {str(path.relative_to(ROOT / "src")):
             re.sub(rf"({STRING}|'(?:\\.|[^'\\])')|/\*.*?\*/|\\\n", lambda m: m[1] or "", path.read_text(), flags=re.S)
             for path in sorted([*ROOT.glob("src/**/*.[ch]"), ROOT / "src" / LEVELS])}
    texts[LEVELS] += "\n".join(macro[0] for macro in DEFINE.finditer(texts["state/packing/levels.c"]))
    shared = dict(macro for name, text in texts.items() if name.endswith(".h") for macro in DEFINE.findall(text))

    def expand(text: str, macros: dict[str, str]) -> str:
        return re.sub(rf"{STRING}|\b[A-Z_]+\b",
                      lambda m: expand(macros[m[0]], macros) if m[0] in macros else m[0], text)

    def join(run: re.Match[str]) -> str:
        return '"' + "".join(string[1:-1] for string in re.findall(STRING, run[0])) + '"'

    return {name: re.sub(rf"{STRING}(?:\s*{STRING})*", join,
                         expand(DEFINE.sub(r";\2;", text), shared | dict(DEFINE.findall(text))))
            for name, text in texts.items()}


def rows(page: str) -> list[tuple[str, dict[str, str]]]:
    """Each row of the page's tables, with its `##` heading and its cells by column."""
    found, section, columns = [], "", []
    for line in (ROOT / "docs" / page).read_text().splitlines():
        cells = [cell.strip() for cell in line.split("|")[1:-1]]
        section = line[3:] if line.startswith("## ") else section
        if not cells or not columns:
            columns = cells
        elif cells[0] != "---":
            found.append((section, dict(zip(columns, cells, strict=True))))
    return found


def quoted(cell: str) -> list[str]:
    return re.findall(r"`([^`]*)`", cell)


# ---- arguments ----

def config(*command: str, args: dict[str, str]):
    """The JSON that `muster config` prints when each plugin has the given YAML as its arguments."""
    plugins = ", ".join(f"{{name: {plugin}, args: {text}}}" for plugin, text in args.items())
    text = ("apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
            f"profiles: [{{pluginConfig: [{plugins}]}}]\n")
    done = subprocess.run([MUSTER, "config", *command, "-", "-o", "json"], input=text, capture_output=True,
                          text=True, check=False)
    return json.loads(done.stdout or "null")


def shown(plugin: str, args: str) -> dict:
    """The arguments with their defaults, or nothing if they are invalid."""
    output = config("show", "--config", args={plugin: args})
    return next((p["args"] for p in output["profiles"][0]["pluginConfig"] if p["name"] == plugin), {}) if output else {}


def accepted(plugin: str, words: set[str], parent: str = "") -> set[str]:
    fields = dict.fromkeys(words)
    findings = config("check", args={plugin: json.dumps({parent: fields} if parent else fields)})
    unknown = {f["path"].rsplit(".", 1)[1] for f in findings if "unknown field" in f["message"]}
    return words - unknown - {"apiVersion", "kind"} if unknown else set()


def arguments(source: dict[str, str]) -> dict[str, object]:
    """PLUGIN.ARGUMENT and PLUGIN.ARGUMENT.FIELD, with the printed default or None."""
    words = {word for name, text in source.items() if name.startswith("scheduling/")
             for word in re.findall(r'"([a-z][A-Za-z0-9]*)"', text)}
    plugins = {plugin["name"] for point in config("show", "--config", args={})["profiles"][0]["plugins"].values()
               for plugin in point.get("enabled", [])}
    found = {}
    for plugin in sorted(plugins):
        # Only a stated strategy is printed.
        defaults = shown(plugin, "{scoringStrategy: {type: LeastAllocated}}" if plugin == "NodeResourcesFit" else "{}")
        for name in accepted(plugin, words):
            inner = defaults.get(name, shown(plugin, f"{{{name}: {{}}}}").get(name))
            nested = inner and isinstance(inner, dict)
            found[f"{plugin}.{name}"] = None if nested else defaults.get(name)
            for field in accepted(plugin, words, name) if nested else ():
                found[f"{plugin}.{name}.{field}"] = inner.get(field)
    return found


def unprinted_default(name: str, source: dict[str, str]) -> str:
    """`config show` omits the adapters' arguments unless they are set. Three have a constant; the rest start at 0."""
    text = source["scheduling/config/adapter_args.c"]
    return {"maxPlaceholders": re.findall(r"PLACEHOLDERS_MAX = (\d+)", text)[0],
            "maxPlaceholderTimeout": "%gm" % (int(re.findall(r"PLACEHOLDER_TIMEOUT_NS \((\d+) \*", text)[0]) / 60),
            "gangEvidence": re.findall(r"bool evidence = (\w+)", text)[0],
            }.get(name, "false" if re.search(rf'mst_cfg_bool\([^;]*"{name}"', text) else "no single value")


def check_default(name: str, cell: str, code: dict[str, object], source: dict[str, str]) -> None:
    plugin, parent, *field = name.split(".")
    stated = quoted(cell)[0] if cell.startswith("`") else None
    if code[name] is None:
        used = unprinted_default(parent, source)
        right = stated in (None, used)
    else:
        used = json.dumps(code[name])
        siblings = "".join(f"{key.split('.')[2]}: {json.dumps(value)}, " for key, value in code.items()
                           if key.startswith(f"{plugin}.{parent}.") and key != name and value is not None)
        printed = shown(plugin, f"{{{parent}: {{{siblings}{field[0]}: {stated}}}}}" if field
                        else f"{{{parent}: {stated}}}").get(parent)
        right = stated and ((printed or {}).get(field[0]) if field else printed) == code[name]
    checked["defaults"] += bool(stated)
    if not right:
        faults.append(f"defaults: {name} is listed with {stated or cell}, but the code has {used}")


def check_arguments(source: dict[str, str]) -> None:
    code, listed, plugin = arguments(source), {}, ""
    for section, row in rows("arguments.md"):
        plugin = row.get("Plugin", section) or plugin
        listed[f"{plugin}.{row['Argument'].strip('`')}"] = row["Default"]
    compare("arguments", set(listed), set(code))
    for name in sorted(listed.keys() & code.keys()):
        check_default(name, listed[name], code, source)
    whole = json.loads((ROOT / "deploy/values.schema.json").read_text())
    schema = whole["properties"]
    chart = {*schema["scheduling"]["properties"], *schema["tenants"]["properties"], "queues",
             *(f"queues.{key}" for key in schema["queues"]["properties"] if key != "list")}
    compare("keys of values.schema.json", chart,
            {name.split(".", 1)[1] for name in code if name.startswith("GangScheduling.")})
    given = {f"{name.removesuffix('Args')}.{key}": rule for name, args in whole["definitions"].items()
             if name.endswith("Args") for key, rule in args["properties"].items() if key not in ("apiVersion", "kind")}
    fields = {f"{name}.{field}" for name, rule in given.items() for field in rule.get("properties", ())}
    compare("pluginConfig in values.schema.json", {*given, *fields}, set(code), fields)


# ---- labels, conditions and Events ----

def calls(text: str, function: str) -> list[list[str]]:
    """The arguments of each call, also of `(test ? function : other)(...)`."""
    found = []
    for call in re.finditer(rf"\b{function}(?: : \w+\))?\(", text):
        depth, args = 0, [""]
        for token in re.compile(rf"{STRING}|.", re.S).finditer(text, call.end()):
            depth += (token[0] in "({") - (token[0] in ")}")
            if depth < 0:
                break
            if token[0] == "," and not depth:
                args.append("")
            else:
                args[-1] += token[0]
        found.append(args)
    return found


def names_in(expression: str) -> set[str]:
    without_tests = re.sub(rf"(mst_str_is|strcmp)\([^,]*, {STRING}\)", "", expression)
    return set(re.findall(r'"((?:scheduling\.muster/)?(?:[A-Z][a-z]+)+)"', without_tests))


def written(source: dict[str, str], what: str, skipped: tuple[str, ...] = ()) -> list[tuple[str, set[str]]]:
    """The strings that become a `what`, each with the signature of the function that takes them, if one does."""
    files = [text for name, text in source.items() if name.startswith(WRITERS) and not name.startswith(skipped)]
    everything, found = "\n".join(files), []
    for text in files:
        for m in re.finditer(rf"^(static )?\w[\w *]*?(\w+)\(([^;{{]*?)const char \*{what}\b[^;{{]*\)\n{{", text, re.M):
            found += [(m[0], names_in(args[m[3].count(",")])) for args in calls(text if m[1] else everything, m[2])]
    for pattern in (rf"\b{what} =\s((?:\([^;]*?\)|[^,;])*)",  # an assignment
                    rf"_{what}\([^;{{]*\)\n{{(.*?)\n}}",  # a function that returns one
                    rf"const char \*{what}\b[^}}(]*}} \w+\[\w*\] = (.*?);"):  # a table
        found += [("", names_in(expression)) for expression in re.findall(pattern, everything, re.S)]
    return [(taker, names - {"True", "False", "Unknown", "Normal", "Warning"}) for taker, names in found]


def check_labels(source: dict[str, str]) -> None:
    page = rows("labels.md")

    def listed(section: str, column: str) -> set[str]:
        return {name for heading, row in page if heading == section for name in quoted(row[column])}

    chart = "".join(path.read_text() for path in ROOT.glob("deploy/templates/*"))
    own = set(re.findall(r"\b[a-z]+\.muster/(?!v\d)[a-z-]+", "".join(source.values()) + chart))
    compare("own keys", {key.removesuffix("N") for key in listed("Labels and annotations", "Key")},
            {key for key in own if not any(key.endswith("-") and o != key and o.startswith(key) for o in own)})

    strings = {name: {s[1:-1] for s in re.findall(STRING, text)} for name, text in source.items()}
    markers = {s for name in strings if name.startswith(MARKER_SOURCES) for s in strings[name]
               if re.fullmatch(r"[a-z0-9.-]+\.[a-z]+/(?!v\d)[\w.-]*\w", s) and ".muster/" not in s}
    compare("markers", listed("Markers of other systems", "Keys"), markers, set().union(*strings.values()))

    types = written(source, "type", skipped=("scheduling/config/", "scheduling/plugins/"))
    compare("conditions", listed("Conditions", "Type"),
            {name for taker, names in types if not taker or "effect" in taker for name in names})
    # A function shows whether a reason is an Event's or a condition's. An assigned one may be in either table.
    events, conditions, either = set(), set(), set()
    for taker, names in written(source, "reason"):
        (either if not taker else events if re.search("event|warn", taker) else conditions).update(names)
    as_event, as_condition = listed("Events", "Reason"), listed("Conditions", "Reasons")
    compare("Events", as_event, events, either)
    compare("reasons of conditions", as_condition, conditions, either)
    compare("reasons", as_event | as_condition, either - events - conditions, as_event | as_condition)


def check_kept_annotations(source: dict[str, str]) -> None:
    """Redaction keeps each annotation that a call or the table of markers spells out."""
    table = source["objects/api/redact.c"].partition("kept_annotations[]")[2].partition("};")[0]
    kept = {s[1:-1] for s in re.findall(STRING, table)}
    readers = r"(?:\w*annotation|annotation_of|annotated|job_has|mst_member_text)"
    given = [args[1] for text in source.values() for args in calls(text, readers) if len(args) > 1]
    given.append(source["formats/manifest/markers.c"].partition("markers[]")[2].partition("};")[0])
    given += re.findall(rf'"(?:metadata\.)?annotations"\)?,\s*({STRING})', "".join(source.values()))
    read = {s[1:-1] for text in given for s in re.findall(STRING, text) if "/" in s}
    prefixes = tuple(key for key in kept if key[-1] in "/.-")
    compare("kept annotations", kept, {key for key in read - OF_THE_WATCH if not key.startswith(prefixes)}, kept)


def check_levels(source: dict[str, str]) -> None:
    kinds = {"SCALE_UP": "NVLink domain", "NETWORK": "network", "MODEL": "GPU model"}
    code = {f"{json.loads(key)} ({kinds[kind.strip()]})" for kind, key in calls(source[LEVELS], "MST_LEVEL")}
    listed = {f"{key} ({row['Describes']})" for _, row in rows("topology.md") for key in quoted(row.get("Labels", ""))}
    compare("levels", listed, code)


# ---- workload kinds ----

# Remedies do not treat the pods of these kinds as one batch job.
OTHER_KINDS = {"cronjob", "deployment", "replicaset", "replicationcontroller", "statefulset", "daemonset",
               "leaderworkerset", "raycluster", "rayjob", "rayservice", "sparkapplication"}


def check_kinds(source: dict[str, str]) -> None:
    kinds, kubeflow, by_short_name = set(), set(), {}
    for row in re.finditer(r'\{ "(\w+)", "([^"]+)", "\w+",(?: "(\w+)",)?([^}]*)\}',
                           source["objects/controllers/workload_kinds.c"]):
        name, api_version, short_name, fields = row.groups()
        kind = short_name if "volcano" in api_version else name.lower()
        kinds.add(kind)
        by_short_name[short_name] = kind
        if "runPolicy" in fields:
            kubeflow.add(kind)
    rows_in_table = source["objects/controllers/workload_kinds.c"].split("};")[0].count("mst_plan_")
    if len(kinds) != rows_in_table:
        faults.append(f"workload kinds: read {len(kinds)} of the table's {rows_in_table} rows")

    text = subprocess.run([MUSTER, "help", "explain"], capture_output=True, text=True, check=True).stdout
    words = re.findall(r"(?:^|,)\s+(\w+)", text.partition("A workload stands for its pods:")[2].partition(".")[0])
    compare("kinds in the help", {by_short_name.get(word, word) for word in words}, kinds)

    header = (ROOT / "src/explanation/remedy/remedy_internal.h").read_text().replace("\\\n", "")
    macros = dict(DEFINE.findall(header))

    def named(macro: str) -> set[str]:
        return {kind for word in re.findall(r"\w+", macros[macro])
                for kind in (named(word) if word in macros else [word])}

    launched = {kind.lower() for kind in re.findall(r'job_kind = "(\w+)"', source["objects/api/launchers.c"])}
    compare("MST_KUBEFLOW_KINDS", named("MST_KUBEFLOW_KINDS"), kubeflow)
    compare("MST_BATCH_KINDS", named("MST_BATCH_KINDS"), kinds - OTHER_KINDS | launched)


def main() -> int:
    source = read_sources()
    check_arguments(source)
    check_labels(source)
    check_kept_annotations(source)
    check_levels(source)
    check_kinds(source)
    print(*faults, ", ".join(f"{n} {what}" for what, n in sorted(checked.items())), sep="\n")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
