// The table of teams: each queue's amounts of one resource, indented as the tree, and their allocations.

const INDENT_PX = 14;

/** The chosen resource if the queues count it, else the first that they do. @param {Model} model @param {Queues} teams */
function queueResource(model, { capacity }) {
  const { name } = chosenResource(model);
  const counted = Object.keys(capacity);
  return [name, `deviceclass/${name}`].find((each) => counted.includes(each)) ?? counted[0] ?? name;
}

/** @param {QueueAmounts} amounts @param {number} scale the amount that fills the bar */
function queueMeter({ usage, guarantee }, scale) {
  const parts = { running: Math.min(usage, guarantee), borrowed: usage - guarantee, promised: guarantee - usage };
  return el("div", "meter", ...Object.entries(parts).filter(([, amount]) => amount > 0).map(([style, amount]) => {
    const part = el("i", style);
    part.style.width = `${(100 * amount) / scale}%`;
    return part;
  }));
}

/** @param {Queue} queue @param {string} resource @returns {QueueAmounts} */
function queueAmounts({ resources }, resource) {
  return Object.hasOwn(resources, resource) ? resources[resource] : { usage: 0, guarantee: 0 };
}

/** @param {Queue} queue @param {string} counted @param {number} scale @param {boolean} reclaims whether that column is shown */
function queueRow(queue, counted, scale, reclaims) {
  const [resource, pool] = counted.split("@");
  const amounts = queueAmounts(queue, counted);
  const { usage, guarantee, share, limit, borrowed } = amounts;
  /** @param {number | undefined} amount @param {string} style */
  const cell = (amount, style = "") => el("td", `number ${style}`, amount === undefined ? NOTHING : formatAmount(resource, amount));
  /** @param {number} count */
  const jobs = (count) => (pool === undefined ? formatNumber(count) : "");
  const name = el("td", queue.depth ? "child" : "", queue.name, el("span", "dim", queue.closed ? " (closed)" : ""));
  if (pool !== undefined) name.append(el("span", "dim", ` @${pool}`));
  if (queue.depth) name.style.paddingLeft = `${INDENT_PX * queue.depth}px`;
  // The guarantees are then those of the pools, so a bar for the total would show all as borrowed.
  const byPool = share === undefined && Object.keys(queue.resources).some((each) => each.startsWith(`${counted}@`));
  return el("tr", "", name, el("td", "wide", byPool ? "" : queueMeter(amounts, scale)),
    cell(usage), cell(guarantee || undefined), cell(share, "wide"), cell(limit, usage >= (limit ?? Infinity) ? "bad" : ""),
    cell(borrowed, "wide"),
    el("td", "number wide", jobs(queue.runningJobs)), el("td", "number", jobs(queue.pendingJobs)),
    ...(reclaims ? [el("td", "number", jobs(queue.reclaimedPods))] : []));
}

const WHEN_SPENT = { GoLast: "gets spare GPUs last", Close: "starts no new GPU jobs" };

/** The periods are in UTC. @param {string} time */
function utcDate(time) {
  return time.slice(0, "yyyy-mm-dd".length);
}

/** @param {Queue} queue @param {Hours} hours @param {number} depth below the topmost queue that has a row */
function allocationRow({ name, allocation }, { used, left, runsOut, spent, whenSpent, limitedBy }, depth) {
  /** @param {number | undefined} hours */
  const cell = (hours) => el("td", "number", hours === undefined ? "unknown" : formatNumber(hours));
  const own = allocation?.gpuHours;
  const meter = used === undefined || !own ? "" : queueMeter({ usage: used, guarantee: own }, Math.max(used, own));
  const end = spent ? el("td", "bad", `spent: ${WHEN_SPENT[whenSpent]}`)
    : el("td", "", el("span", "date", runsOut ? utcDate(runsOut) : NOTHING));
  if (limitedBy !== name) end.append(el("span", "dim", ` (limited by ${limitedBy})`));
  const title = el("td", depth ? "child" : "", name);
  if (depth) title.style.paddingLeft = `${INDENT_PX * depth}px`;
  return el("tr", "", title, el("td", "wide", meter), cell(used), cell(left),
    el("td", "number wide", own === undefined ? NOTHING : formatNumber(own)), end, el("td", "wide", WHEN_SPENT[whenSpent]));
}

/** @param {Queues} teams */
function renderAllocations({ queues, poolWeights = {} }) {
  /** @type {Map<string | undefined, number>} */
  const depths = new Map();
  const all = queues.flatMap((queue) => {
    if (!queue.hours) return [];
    const depth = (depths.get(queue.parent) ?? -1) + 1;
    depths.set(queue.name, depth);
    return [{ queue, hours: queue.hours, depth }];
  });
  byId("allocations").hidden = !all.length;
  if (!all.length) return;
  update(byId("allocation-rows"), all.map(({ queue, hours, depth }) => allocationRow(queue, hours, depth)));
  const { countedUntil } = all[0].hours;
  const renews = all.map(({ hours }) => hours.renews).find(Boolean);
  const weights = Object.entries(poolWeights).map(([pool, weight]) => `${weight} on ${pool}, `).join("");
  const notes = [
    renews && `They renew on ${utcDate(renews)}.`,
    countedUntil
      ? `Counted until ${countedUntil.replace("T", " ").slice(0, "yyyy-mm-dd hh:mm".length)} UTC. Dates assume the ` +
        "recent or a higher present rate, and a dash means that the hours last until they renew."
      : "The scheduler's accounts are unknown, so no allocation counts as spent.",
    weights && `These hours are weighted: an hour counts as ${weights}and otherwise as 1.`,
  ];
  update(byId("allocations-note"), [new Text(notes.filter(Boolean).join(" "))]);
}

/** @param {Model} model */
function renderQueues(model) {
  const teams = model.status.teamQueues;
  byId("queues").hidden = !teams;
  if (!teams) return;
  renderAllocations(teams);
  const resource = queueResource(model, teams);
  const shown = [resource, ...Object.keys(teams.capacity).filter((name) => name.startsWith(`${resource}@`))];
  const scale = teams.queues.flatMap((queue) => shown.map((name) => queueAmounts(queue, name)))
    .reduce((most, { usage, guarantee }) => Math.max(most, usage, guarantee), 1);
  byId("queues-title").textContent = hasTimeline(model) ? "Teams at the end" : "Teams";
  byId("queues-unit").textContent = `Amounts of ${resource}`;
  byId("queues-note").hidden = !teams.queues.flatMap((queue) => shown.map((name) => queueAmounts(queue, name)))
    .some(({ usage, guarantee, borrowed = 0 }) => borrowed > Math.max(usage - guarantee, 0));
  const reclaims = teams.queues.some(({ reclaimedPods }) => reclaimedPods);
  byId("reclaimed").hidden = !reclaims;
  byId("queues-problem").hidden = !teams.error;
  update(byId("queues-problem"), [new Text(teams.error ?? "")]);
  update(byId("queue-rows"), teams.queues
    .filter(({ implicit, runningJobs, pendingJobs, reclaimedPods }) => !implicit || runningJobs || pendingJobs || reclaimedPods)
    .flatMap((queue) => shown.map((name) => queueRow(queue, name, scale, reclaims))));
}
