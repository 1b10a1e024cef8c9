// The panel of the selected gang: its facts, why it is pending, and the remedies.

const NODES_NAMED = 12;

/** Entries without a value are left out. @param {[string, Node | string | number | undefined][]} entries */
function factList(entries) {
  return el("dl", "", ...entries.flatMap(([term, value]) => (value === undefined ? [] :
    [el("dt", "", term), el("dd", "", typeof value === "number" ? String(value) : value)])));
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
  const blocks = [fix.commands?.join("\n"), fix.manifest].flatMap((text) => (text ? [el("pre", "", text)] : []));
  return el("li", "", fix.text, fix.tried === false ? el("span", "dim", " (not simulated)") : "", ...blocks);
}

/** @param {Gang} gang @param {Explanation} explanation */
function explanationParts(gang, { text, data }) {
  const fits = data.state === "scheduled" && data.scheduled > gang.bound && !data.queued;
  const cause = fits ? "It fits: muster would schedule it now. If it stays pending, check that its scheduler runs."
    : data.cause ?? data.message ?? data.state;
  const fixes = data.fixes.filter(({ kind }) => kind !== "nothingNeeded");
  /** @type {Node[]} */
  const parts = [el("h3", "", gang.depth ? `Why its tree, ${data.name}, is pending` : "Why it is pending"),
    el("p", "cause", cause)];
  if (fixes.length) {
    parts.push(el("h3", "", fixes.length > 1 ? "What would help (any one)" : "What would help"),
      el("ol", "", ...fixes.map(remedyItem)));
  }
  if (!fits) parts.push(disclosure("full", "Full explanation", el("pre", "", text)));
  return parts;
}

/** @param {View} view @param {Gang} gang */
function gangFacts({ model, time }, gang) {
  const nodes = [...nodesAt(gang, time)].sort(compareNames);
  const others = nodes.length > NODES_NAMED ? ` and ${nodes.length - NODES_NAMED} more` : "";
  const start = model.end ? gang.spans.find(({ running }) => running) : undefined;
  return factList([
    ["State", stateLabel(gang)],
    ["Health", gang.health && [gang.health, gang.healthMessage].filter(Boolean).join(": ")],
    ["Pods", gang.members ? `${gang.bound} of ${gang.members} bound` : undefined],
    ["minCount", gang.minCount],
    ["minGroupCount", gang.minGroupCount],
    ["Priority", gang.priority],
    ["Notes", gang.notes],
    ["Started at", start && formatDuration(start.from)],
    ["Estimated start", formatStart(gang, model)],
    ["Nodes", nodes.length ? nodes.slice(0, NODES_NAMED).join(", ") + others : undefined],
  ]);
}

/** @param {View} view @param {Explanation | string} explanation or why there is none */
function renderDetail(view, explanation) {
  const gang = view.selected;
  byId("detail").classList.toggle("empty", !gang);
  if (!gang) {
    update(byId("detail"), [el("p", "dim", "Select a gang to see its nodes, or why it is pending and what would help.")]);
    return;
  }
  const close = el("button", "", "Close");
  close.dataset.gang = "";
  /** @type {Node[]} */
  const parts = [el("div", "toolbar", el("h2", "", `${gang.namespace}/${gang.name}`), close), gangFacts(view, gang)];
  if (typeof explanation !== "string") parts.push(...explanationParts(gang, explanation));
  else if (explanation) parts.push(el("h3", "", "Why it is pending"), el("p", "dim", explanation));
  if (gang.message) parts.push(disclosure("message", "Status message", el("p", "", gang.message)));
  const annotations = Object.entries(view.model.annotations[gang.id] ?? {});
  if (annotations.length) parts.push(disclosure("annotations", "Annotations", factList(annotations)));
  update(byId("detail"), parts);
}
