// The panel of the selected gang: its facts, why it waits, and the remedies.

const NODES_NAMED = 12;
const JOBS_NAMED = 6;
const OLD_EXPLANATION_MS = 60000;

/** Entries without a value are left out. @param {[string, Node | string | number | undefined][]} entries */
function factList(entries) {
  return el("dl", "", ...entries.flatMap(([term, value]) => (value === undefined ? [] :
    [keyed(term, el("dt", "", term)), keyed(term, el("dd", "", typeof value === "number" ? String(value) : value))])));
}

/** A collapsed part that stays open across updates. @param {string} id @param {string} title @param {Node} body */
function disclosure(id, title, body) {
  const details = el("details", "", el("summary", "", title), body);
  details.id = id;
  details.open = document.getElementById(id)?.hasAttribute("open") ?? false;
  return details;
}

/** @param {Fix} fix */
function remedyItem(fix) {
  const commands = fix.stopsOthers ? "" : fix.commands?.join("\n");
  const blocks = [commands, fix.manifest].flatMap((text) => (text ? [el("pre", "", text)] : []));
  const notes = (fix.editNotes ?? []).map((note) => el("p", "dim", note));
  return keyed(fix.kind, el("li", "", fix.text, fix.tried === false ? el("span", "dim", " (not simulated)") : "", ...notes, ...blocks));
}

/** The other jobs on the marked nodes, those on the most nodes first. @param {View} view @param {Set<string>} wanted */
function jobsInTheWay(view, wanted) {
  if (!wanted.size) return [];
  return rootsOf(view.gangs).filter(({ id }) => id !== view.selected?.rootId)
    .map((gang) => ({ gang, count: [...nodesAt(gang, view)].filter((node) => wanted.has(node)).length }))
    .filter(({ count }) => count).sort((a, b) => b.count - a.count);
}

/** The map may be scrolled away or covered, so the panel leads there. */
function mapButton() {
  return el("button", "to-map", "Show on the map");
}

/** @param {View} view */
function nearestParts(view) {
  const { nodes, captions } = nearestFit(view);
  const jobs = jobsInTheWay(view, nodes);
  const items = jobs.slice(0, JOBS_NAMED).map(({ gang, count }) => {
    const button = el("button", "", gang.label);
    button.dataset.gang = gang.id;
    return el("li", "", button, el("span", "dim", ` ${gang.namespace}, ${count} ${count > 1 ? "nodes" : "node"}`));
  });
  if (jobs.length > JOBS_NAMED) items.push(el("li", "dim", `and ${jobs.length - JOBS_NAMED} more`));
  const domains = captions.map((caption) => el("p", "nearest", caption));
  if (!domains.length && !items.length) return [];
  return [el("h3", "", "Nearest fit"), ...domains, mapButton(),
    ...(items.length ? [el("p", "dim", "Jobs on these nodes:"), el("ul", "in-the-way", ...items)] : [])];
}

/** A scheduler's report on placement would only repeat the cause, so the full explanation has it. @param {Cause} cause */
function causeBlock({ layer, text, reported, forecast }) {
  const block = keyed("cause", el("div", "cause", el("div", "reason", text)));
  const isQuoted = reported && text.includes(reported.replace(/^.*? reports: /, ""));
  if (reported && !isQuoted && layer !== "placement") block.append(el("div", "reported", reported));
  if (forecast) block.append(el("div", "forecast", el("b", "", "Forecast"), " ", forecast));
  return block;
}

/** @param {View} view @param {Gang} gang @param {Explanation} explanation */
function explanationParts(view, gang, { text, cause, rules, data, brief, awaitsForecast, madeAt = Date.now() }) {
  const fixes = data.fixes.filter(({ kind }) => kind !== "nothingNeeded");
  const root = view.gangs.find(({ id }) => id === gang.rootId);
  /** @type {Node[]} */
  const parts = [el("h3", "", cause.failure ? "What has failed"
    : gang.depth ? `Why its job, ${root?.label}, waits` : cause.deliberate ? "Why it does not run" : "Why it waits"),
    causeBlock(cause)];
  if (rules.length) parts.push(el("h3", "", "Rules that apply"), keyed("rules", el("ul", "rules", ...rules.map((rule) => el("li", "", rule)))));
  parts.push(...nearestParts(view));
  const evidence = data.facts?.evidence ?? [];
  if (evidence.length) parts.push(el("h3", "", "Evidence"), keyed("evidence", el("ul", "", ...evidence.map((line) => el("li", "", line)))));
  if (data.advice) parts.push(el("h3", "", fixes.length ? "First" : "What would help"), keyed("advice", el("p", "advice", data.advice)));
  if (fixes.length) {
    parts.push(el("h3", "", fixes.length > 1 ? "What would help (any one)" : "What would help"),
      el("ol", "", ...fixes.map(remedyItem)));
  }
  if (awaitsForecast) parts.push(keyed("forecast", el("p", "dim", "This job awaits the next forecast, which will give its place, its start and the remedies.")));
  if (brief) parts.push(keyed("brief", el("p", "dim", "Looking for more ways to start sooner\u2026")));
  const age = Date.now() - madeAt;
  if (age >= OLD_EXPLANATION_MS) parts.splice(1, 0, keyed("age", el("p", "dim", `As of ${formatWait(age)} ago`)));
  return [...parts, disclosure("full", "Full explanation", el("pre", "", text))];
}

/** @param {View} view @param {Eviction} eviction */
function evictionItem(view, eviction) {
  const other = eviction.by && gangFinder(view.gangs)(eviction.by);
  if (!other) return el("div", "", evictionText(eviction));
  const button = el("button", "link", other.label);
  button.dataset.gang = other.id;
  return el("div", "", `${evictionWhen(eviction)}, for `, button, ` in ${other.namespace}`);
}

/** @param {View} view @param {Gang} gang */
function gangFacts(view, gang) {
  const { model } = view;
  const nodes = [...nodesAt(gang, view)].sort(compareNames);
  const others = nodes.length > NODES_NAMED ? ` and ${nodes.length - NODES_NAMED} more` : "";
  const start = model.end ? gang.spans.find(({ running }) => running) : undefined;
  const { group, pods, waitingPods = 0 } = gang;
  return factList([
    ["Namespace", gang.namespace],
    ["Team", gang.team],
    ["User", gang.user === gang.namespace ? undefined : gang.user],
    [hasTimeline(model) ? "State at the end" : "State", stateLabel(gang)],
    ["Health", healthOf(gang) && [group?.health, group?.healthMessage].filter(Boolean).join(": ")],
    ["Pods", pods ? `${pods - waitingPods} of ${pods} bound` : undefined],
    [GPUS, gang.gpus ? formatParts(gang.gpus) : undefined],
    ["Part of", gang.depth ? undefined : group?.parent],
    ["minCount", group?.minCount],
    ["minGroupCount", group?.minGroupCount],
    ["Priority", gang.priority],
    ["Place", placeText(gang)],
    ["Notes", group?.notes],
    ["Started at", start && formatDuration(start.from)],
    ["Wait", gang.wait ? formatDuration(gang.wait) : undefined],
    ["Ran", formatRunTime(gang.ranSeconds)],
    ["Left", formatRunTime(gang.secondsLeft)],
    ["Risk", gang.risk?.text],
    ["Evicted", gang.evictions ? el("div", "", ...gang.evictions.map((eviction) => evictionItem(view, eviction))) : gang.evicted],
    ["Estimated start", startText(gang)],
    ["Domains", gang.domains && el("div", "", ...gang.domains.map((level) => el("div", "", domainsText(level))))],
    ["Models", gang.models?.join(", ")],
    ["Nodes", nodes.length ? el("div", "", el("p", "", nodes.slice(0, NODES_NAMED).join(", ") + others), mapButton()) : undefined],
  ]);
}

/** What the job's row says, while there is no explanation. @param {Gang} gang */
function knownCause(gang) {
  const reason = reasonOf(gang);
  return reason ? [keyed("known", el("p", "known-cause", reason))] : [];
}

/** @param {View} view */
function renderDetail(view) {
  const { selected: gang, explanation } = view;
  byId("detail").hidden = !gang;
  if (!gang) {
    update(byId("detail"), []);
    return;
  }
  const close = el("button", "", "Close");
  close.dataset.gang = "";
  /** @type {Node[]} */
  const parts = [el("div", "toolbar", el("h2", "", gang.label), close), gangFacts(view, gang)];
  if (typeof explanation !== "string") parts.push(...explanationParts(view, gang, explanation));
  else if (explanation) parts.push(el("h3", "", "Why it waits"), ...knownCause(gang), el("p", "dim", explanation));
  else if (gang.cause) parts.push(el("p", "cause", gang.cause));
  const { group } = gang;
  if (group?.message) parts.push(disclosure("message", "Status message", el("p", "", group.message)));
  if (group && group.name !== gang.label) parts.push(disclosure("group", group.kind, el("p", "", group.name)));
  const annotations = Object.entries(view.model.annotations[group?.id ?? ""] ?? {});
  if (annotations.length) parts.push(disclosure("annotations", "Annotations", factList(annotations)));
  update(byId("detail"), parts);
}
