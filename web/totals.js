// Totals: the summary, waiting jobs by cause, namespaces, and waits by job size. Each job counts once.

/** @param {Gang[]} gangs */
function rootsOf(gangs) {
  return gangs.filter(({ depth }) => !depth);
}

/** Median, 95th percentile and maximum. A job that never started counts with its wait so far. @param {Gang[]} gangs */
function waitsOf(gangs) {
  const waits = gangs.flatMap(({ wait }) => wait ?? []).sort((a, b) => a - b);
  return [0.5, 0.95, 1].map((share) => (waits.length ? formatDuration(waits[Math.ceil(share * waits.length) - 1]) : NOTHING));
}

/** The use and the capacity, each summed over the run. @param {Resource[]} resources @param {number} end */
function sumsOverTime(resources, end) {
  const sum = { used: 0n, capacity: 0n };
  for (const { total } of resources) {
    total.forEach(([at, used, capacity], i) => {
      const length = BigInt((total[i + 1]?.[0] ?? end) - at);
      sum.used += BigInt(used) * length;
      sum.capacity += BigInt(capacity) * length;
    });
  }
  return sum;
}

/** Requested over allocatable across the run, in percent. It rounds down, as the terminal does. @param {Resource[]} resources @param {number} end */
function meanPercent(resources, end) {
  const { used, capacity } = sumsOverTime(resources, end);
  return capacity ? Number((100n * used) / capacity) : 0;
}

/** The summary counts the GPUs of all vendors. @param {Model} model */
function summedResources(model) {
  const unit = unitName(chosenResource(model).name);
  return model.resources.filter(({ name }) => unitName(name) === unit);
}

/** Unmarked nodes that have the resource, with none of it requested. @param {Model} model */
function wholeFreeNodes(model) {
  const resources = summedResources(model);
  return model.nodes.filter(({ cordoned, fault, kept, lost }, node) => {
    const uses = resources.map(({ byNode }) => useAt(byNode[node], model.end));
    return uses.some(({ capacity }) => capacity) && !uses.some(({ used }) => used) && !cordoned && !fault && !kept && !lost;
  }).length;
}

/** With a timeline, the summary is of the whole run. @param {View} view */
function renderSummary({ model, gangs }) {
  const { name, total } = chosenResource(model);
  const { used, capacity } = unitName(name) === GPUS ? { used: model.gpusInUse, capacity: model.gpus } : useAt(total, model.end);
  const roots = rootsOf(gangs);
  const waiting = formatNumber(roots.filter(isWaiting).length);
  const partial = roots.filter(({ state }) => state === "Partial").length;
  const [median, , longest] = waitsOf(roots);
  const entries = hasTimeline(model) ? [
    [`${unitName(name)}, mean use`, `${meanPercent(summedResources(model), model.end)}%`],
    ["Jobs", formatNumber(roots.length)],
    ["Median wait", median],
    ["Longest wait", longest],
    ["Evicted pods", formatNumber(model.evictedPods ?? 0)],
    ["Waiting at the end", waiting],
  ] : [
    ["Unhealthy", formatNumber(model.nodes.filter(({ fault, lost }) => fault || lost).length)],
    ["Cordoned", formatNumber(model.nodes.filter(({ cordoned }) => cordoned).length)],
    ["Whole nodes free", formatNumber(wholeFreeNodes(model))],
    [`${unitName(name)} in use`, formatUse(name, used, capacity)],
    ["Jobs", formatNumber(roots.length)],
    ["Jobs in trouble", formatNumber(roots.filter(isInTrouble).length)],
    ["Waiting jobs", waiting],
    ...(partial ? [["Partial jobs", formatNumber(partial)]] : []),
    ["Waiting pods", formatNumber(model.status.pending)],
  ];
  update(byId("summary"), [["Nodes", formatNumber(model.nodes.length)], ...entries]
    .map(([term, value]) => keyed(term, el("div", "", el("dt", "", term), el("dd", "", value)))));
}

/** @param {string | Node} name @param {string[]} numbers */
function numberRow(name, numbers) {
  return el("tr", "", el("td", "", name), ...numbers.map((number) => el("td", "number", number)));
}

/** With queues, the box stays when it is empty, since nothing else stands beside the map. @param {Model} model @param {Gang[]} gangs */
function renderCauses(model, gangs) {
  const waiting = rootsOf(gangs).filter(isWaiting);
  const causes = [...groupBy(waiting, ({ cause }) => cause ?? NOTHING)].sort(([, a], [, b]) => b.length - a.length);
  byId("blockers").hidden = !causes.length && !hasQueues(model);
  const rows = causes.map(([cause, { length }]) => numberRow(cause, [formatNumber(length)]));
  update(byId("causes"), rows.length ? rows : [el("tr", "", el("td", "dim", "None"))]);
}

/** Amounts include pods without a group. Namespaces that request none of the resource come last. @param {View} view */
function renderTeams({ model, gangs }) {
  const { name: resource } = chosenResource(model);
  const unit = unitName(resource);
  const counted = unit === GPUS ? GPUS : resource;
  const jobs = groupBy(rootsOf(gangs), ({ namespace }) => namespace);
  const amounts = new Map(model.namespaces.map((team) => [team.name, team]));
  /** @param {string} name */
  const idle = (name) => Number(!hasTimeline(model) &&
    !amountOf(amounts.get(name)?.used, counted) && !amountOf(amounts.get(name)?.pending, counted));
  const names = [...new Set([...jobs.keys(), ...amounts.keys()])].sort((a, b) => idle(a) - idle(b) || compareNames(a, b));
  const titles = hasTimeline(model) ? ["Jobs", "Median wait", "Longest wait"] : [`${unit} in use`, "Waiting jobs", `Awaited ${unit}`];
  // The table of teams has the same amounts, but not the waits of a simulation.
  byId("totals").hidden = !names.length || (hasQueues(model) && !hasTimeline(model));
  update(byId("team-columns"), [el("th", "", "Name"), ...titles.map((title) => el("th", "number", title))]);
  update(byId("teams"), names.map((name) => {
    const own = jobs.get(name) ?? [];
    const [median, , longest] = waitsOf(own);
    return numberRow(shortened(name, "namespace"), hasTimeline(model) ? [formatNumber(own.length), median, longest] : [
      formatAmount(resource, amountOf(amounts.get(name)?.used, counted)),
      formatNumber(own.filter(isWaiting).length),
      formatAmount(resource, amountOf(amounts.get(name)?.pending, counted)),
    ]);
  }));
}

/** Sizes are rounded up to a power of two. @param {Gang[]} gangs */
function renderWaits(gangs) {
  const roots = rootsOf(gangs).filter(({ spans }) => spans.length);
  const classes = [...groupBy(roots, ({ size = 1 }) => 2 ** Math.ceil(Math.log2(size)))].sort(([a], [b]) => a - b);
  update(byId("waits"), classes.map(([size, members]) => {
    const neverStarted = members.filter(({ spans }) => !spans.some(({ running }) => running));
    return numberRow(size <= 2 ? String(size) : `${size / 2 + 1}\u2013${size}`,
      [formatNumber(members.length), formatNumber(neverStarted.length), ...waitsOf(members)]);
  }));
}
