// The map of nodes: built for a model and a level, repainted for a time, a resource or a gang.
// By default, nodes are grouped by a label that a gang requires, or that looks like a rack, block, zone or pool. In a
// report, labels, cordons and faults are those at the end, whatever time is chosen.

/** The map takes the first style with which it needs no scrolling. Cells are in pixels. */
const MAP_STYLES = [
  ...[128, 104, 84, 64, 52, 44, 36, 30, 26, 22, 18, 14, 10].map((cell) => ({ cell, captions: true })),
  ...[14, 12, 10, 8, 5].map((cell) => ({ cell, captions: false })),
];
/** From this size on, cells have room for a name. */
const NAMED_CELL = 64;
/** Up to this size, the map may grow beyond the first screen. */
const DENSE_CELL = 8;
const BLINK_MS = 600;
/** More than this fit on no screen, so the style is not tried. */
const CAPTIONS_MAX = 120;
/** Teams get blues, greens and yellows, since red, orange and purple mark faults, maintenance and reservations. */
const TEAM_COLOURS = [[255, 150, 100, 200], [228, 125, 175, 270]]
  .flatMap((hues) => ["--team-tone", "--team-dark-tone"].flatMap((tone) => hues.map((hue) => `var(${tone}) ${hue}`)));
/** The kinds of remedies that name occupied nodes. */
const FREEING = ["waitForJobs", "freeResource"];
/** Label keys that usually name topology levels, narrowest first. */
const LEVEL_NAMES = [/rack|clique|leaf/i, /block|spine/i, /zone$/i, /topology/i, /pool|nodegroup/i];

/** @type {{use: HTMLElement, cells: {node: number, element: HTMLElement}[]}[]} */
let domains = [];

/** Topology levels, the most useful first. @param {Model} model */
function topologyLevels(model) {
  const levels = model.levels.filter(({ values }) => values.length < model.nodes.length);
  return [
    ...levels.filter(({ required }) => required).sort((a, b) => b.values.length - a.values.length),
    ...LEVEL_NAMES.flatMap((pattern) => levels.filter(({ key }) => pattern.test(key))),
  ];
}

/** A topology level that contains each domain of `inner` whole. @param {Model} model @param {Level} inner */
function outerLevel(model, inner) {
  return topologyLevels(model).find((outer) => {
    const parents = new Map(inner.byNode.map((value, node) => [value, outer.byNode[node]]));
    return outer.values.length < inner.values.length &&
      inner.byNode.every((value, node) => !inner.values[value] || parents.get(value) === outer.byNode[node]);
  });
}

/** @param {Model} model */
function chosenResource(model) {
  return model.resources.find(({ name }) => name === control("resource").value) ?? model.resources[0];
}

/** @param {Model} model */
function chosenLevel(model) {
  return model.levels.find(({ key }) => key === control("level").value);
}

/** The accelerator that is used most, or else asked for most, or else the most plentiful. @param {Model} model */
function mainResource({ resources, jobs, end }) {
  const candidates = [/\/gpu$|^gpu\./, /gpu|tpu|neuron|gaudi/, /^cpu$/]
    .map((pattern) => resources.filter(({ name }) => pattern.test(name))).find(({ length }) => length) ?? resources;
  const ranked = candidates.map((resource) => ({ name: resource.name, ...sumsOverTime([resource], end + 1),
    asked: jobs.reduce((sum, { requests }) => sum + amountOf(requests, resource.name), 0) }));
  return ranked.sort((a, b) => Number(b.used - a.used) || b.asked - a.asked || Number(b.capacity - a.capacity))[0]?.name;
}

/** @param {Model} model */
function fillNodeMenus(model) {
  const names = model.resources.map(({ name }) => name);
  const [shown, main] = [control("resource").value, mainResource(model)];
  // The page does not go to and fro between two vendors whose use is about equal.
  setOptions("resource", names, names.includes(shown) && unitName(shown) === unitName(main) ? shown : main);
  const keys = model.levels.map(({ key }) => key).sort(compareNames);
  setOptions("level", ["", ...keys], topologyLevels(model)[0]?.key ?? "", "nothing");
  // The list of jobs does not know where a simulated pass has placed them.
  setOptions("colour", ["use", "team"], hasQueues(model) && model.mode === "cluster" ? "team" : "use");
}

/** @param {number[]} nodes @param {Level | undefined} level */
function splitNodes(nodes, level) {
  const parts = groupBy(nodes, (node) => (level ? level.values[level.byNode[node]] || "(no label)" : "all nodes"));
  return [...parts].sort(([a], [b]) => compareNames(a, b));
}

/** @param {Model} model @param {[string, number[]]} domain */
function domainBox(model, [name, nodes]) {
  const use = el("span", "dim");
  const grid = el("div", "cells");
  const cells = nodes.map((node) => {
    const element = grid.appendChild(el("i", ""));
    element.dataset.node = String(node);
    element.dataset.name = model.nodes[node].name;
    return { node, element };
  });
  domains.push({ use, cells });
  return el("div", "domain", el("div", "caption", el("span", "", name), use), grid);
}

/** @param {Model} model */
function buildMap(model) {
  const level = chosenLevel(model);
  const outer = level && outerLevel(model, level);
  const all = [...model.nodes.keys()].sort((a, b) => compareNames(model.nodes[a].name, model.nodes[b].name));
  domains = [];
  const boxes = splitNodes(all, outer).map(([name, nodes]) => el("div", "",
    outer ? el("b", "caption", name) : "",
    el("div", "domains", ...splitNodes(nodes, level).map((domain) => domainBox(model, domain)))));
  byId("map").replaceChildren(...boxes, all.length ? "" : el("p", "dim", "No nodes."));
  fitMap(model);
}

/** @param {Model} model */
function fitMap({ nodes }) {
  const map = byId("map");
  const pixels = (map.clientWidth * innerHeight) / 2;
  const styles = MAP_STYLES.filter(({ cell, captions }, i) => i === MAP_STYLES.length - 1 ||
    (nodes.length * (cell + 2) ** 2 <= pixels && (!captions || domains.length <= CAPTIONS_MAX)));
  for (const style of styles) {
    map.style.setProperty("--cell", `${style.cell}px`);
    map.classList.toggle("overview", !style.captions);
    map.classList.toggle("dense", style.cell <= DENSE_CELL);
    map.classList.toggle("named", style.cell >= NAMED_CELL);
    if (style === styles.at(-1) || map.scrollHeight <= map.clientHeight) break;
  }
}

/**
 * Where the selected gang is closest to running: on the nodes that a remedy frees, else in its nearest domains.
 * If it needs a domain, all of that is marked.
 * @param {View} view
 */
function nearestFit({ model, explanation, time }) {
  if (typeof explanation === "string" || time !== model.end) return { nodes: new Set(), captions: [] };
  const freed = explanation.data.fixes.flatMap(({ changes }) => changes ?? []).find(({ kind }) => FREEING.includes(kind))?.nodes ?? [];
  const nodes = new Set(freed);
  const first = model.nodes.findIndex(({ name }) => name === freed[0]);
  const captions = explanation.nearest.map(({ key, domain: nearest, queued, missing }) => {
    const level = model.levels.find((each) => each.key === key);
    const domainOf = (/** @type {number} */ node) => level?.values[level.byNode[node]];
    const domain = domainOf(first) || nearest;
    model.nodes.forEach(({ name }, node) => domainOf(node) === domain && nodes.add(name));
    return domain === nearest ? `${domain} has room for ${queued - missing} of ${queued} pods.` : `A remedy makes room in ${domain}.`;
  });
  return { nodes, captions: [...new Set(captions)] };
}

/** Without team queues, each namespace is a team. @param {Job} job */
function teamOf({ team, namespace }) {
  return team ?? namespace;
}

/** The team that uses most of each node's GPUs, by the node's name. @param {Model} model */
function teamsByNode(model) {
  const uses = model.jobList.items.flatMap((job) => job.nodes.map((node) => ({ node, job })));
  return new Map([...groupBy(uses, ({ node }) => node)].map(([node, own]) => {
    const sums = [...groupBy(own, ({ job }) => teamOf(job))].map(([team, parts]) =>
      ({ team, gpus: parts.reduce((sum, { job }) => sum + job.gpusInUse / job.nodes.length, 0) }));
    return [node, sums.sort((a, b) => b.gpus - a.gpus || compareNames(a.team, b.team))[0].team];
  }));
}

/** The queues fix the colours, so that no colour changes when a team starts or stops running. @param {Model} model @param {string[]} shown */
function teamPalette({ status }, shown) {
  const queues = (status.teamQueues?.queues ?? []).filter(({ implicit }) => !implicit).map(({ name }) => name);
  return new Map([...new Set([...queues, ...shown])].map((team, i) => [team, TEAM_COLOURS[i % TEAM_COLOURS.length]]));
}

/** Without a colour, a node that is in use turns grey. @param {HTMLElement} element @param {string | undefined} colour */
function setTeamColour(element, colour) {
  element.style.setProperty("--team", colour ?? "");
}

/** Shows the legend of the teams, and returns each node's colour. Both are empty for colours by use. @param {Model} model */
function teamColours(model) {
  /** @type {Map<string, string>} */
  const teams = control("colour").value === "team" ? teamsByNode(model) : new Map();
  const names = [...new Set(teams.values())].sort(compareNames);
  const palette = teamPalette(model, names);
  byId("nodes").classList.toggle("by-team", names.length > 0);
  byId("team-legend").hidden = !names.length;
  update(byId("team-legend"), names.map((team) => {
    const sample = el("i", "use4");
    setTeamColour(sample, palette.get(team));
    return el("span", "", sample, ` ${team}`);
  }));
  return new Map([...teams].map(([node, team]) => [node, palette.get(team)]));
}

/** @param {View} view */
function paintMap(view) {
  const { model, selected, time } = view;
  const wanted = nearestFit(view).nodes;
  const resource = chosenResource(model);
  const members = nodesAt(selected, view);
  const palette = teamColours(model);
  byId("map").classList.toggle("marked", members.size + wanted.size > 0);
  for (const { use, cells } of domains) {
    const sum = { used: 0, capacity: 0 };
    for (const { node, element } of cells) {
      const { used, capacity } = useAt(resource.byNode[node], time);
      const { name, cordoned, fault, kept, lost } = model.nodes[node];
      const showsKept = time === model.end && (kept !== "reserved" || used < capacity);
      const mark = fault ? "unhealthy" : cordoned ? "cordoned" : showsKept && kept;
      const shade = !capacity ? "absent" : `use${used >= capacity ? 4 : Math.ceil((3 * used) / capacity)}`;
      const className = shade + (mark ? ` ${mark}` : "") + (lost && time === model.end ? " lost" : "") +
        (members.has(name) ? " member" : wanted.has(name) ? " wanted" : "");
      if (element.className !== className) element.className = className;
      setTeamColour(element, palette.get(name));
      element.style.backgroundSize = mark === "reserved" ? `100% ${100 - (100 * used) / capacity}%` : "";
      sum.used += used;
      sum.capacity += capacity;
    }
    update(use, [new Text(formatUse(resource.name, sum.used, sum.capacity))]);
  }
  renderNodeFacts(view);
}

/** A tap shows no tooltip, but searches for the node. So the searched node's facts stand below the map. @param {View} view */
function renderNodeFacts(view) {
  const node = view.model.nodes.findIndex(({ name }) => name === control("search").value);
  byId("node-facts").hidden = node < 0;
  update(byId("node-facts"), [new Text(node < 0 ? "" : describeNode(view, node).replace("\n", ": ").replaceAll("\n", "; "))]);
}

/** @param {View} view @param {number} node */
function describeNode({ model, time }, node) {
  const lines = model.resources.flatMap(({ name, byNode }) => {
    const { used, capacity } = useAt(byNode[node], time);
    return capacity ? [`${name} ${formatUse(name, used, capacity)}`] : [];
  });
  const level = chosenLevel(model);
  const domain = level?.values[level.byNode[node]];
  const { name, cordoned, fault, notes } = model.nodes[node];
  const why = time === model.end && notes ? notes.split("; ") : [fault];
  if (cordoned && !why.join().includes("cordoned")) why.push("cordoned");
  const team = time === model.end && teamsByNode(model).get(name);
  return [name + (domain ? ` in ${domain}` : ""), ...why, ...lines, team && `team ${team}`].filter(Boolean).join("\n");
}

/** Scrolls the map, but not the page, to the selected gang. */
function revealMembers() {
  const map = byId("map");
  const first = map.querySelector(".member, .wanted");
  if (first instanceof HTMLElement) map.scrollTop = first.offsetTop - map.clientHeight / 2;
}

/** Scrolls the page to the map. The marks blink, since the map may be in sight already. */
function showMarks() {
  byId("map").scrollIntoView({ block: "nearest" });
  revealMembers();
  for (const cell of byId("map").querySelectorAll(".member, .wanted")) cell.animate({ opacity: [0, 1] }, BLINK_MS);
}
