// The geometry of the plan: which nodes share a row, and where in a row each job lies. Times count from the present.

/**
 * @typedef {{from: number, to: number, amount: number, booking: Booking}} Use `to` is Infinity if the end is unknown.
 * @typedef {{low: number, high: number}} Band A part of a row's height, in units of the resource.
 * @typedef {Use & Band} Block
 * @typedef {Band & {to: number, next?: Booking}} Gap Capacity that idles from now until `next` takes it.
 * @typedef {{name: string, heading: string, nodes: number[]}} PlanRow
 */

const NODE_ROWS_MAX = 128;
const MERGED_ROWS_MAX = 10;

/** What each node runs of the resource, by the node's index. @param {Model} model @param {string} resource */
function usesByNode({ nodes, plan }, resource) {
  const uses = new Map(nodes.map(({ name }) => [name, /** @type {Use[]} */ ([])]));
  for (const booking of plan?.items ?? []) {
    const { startsInSeconds = 0, endsInSeconds = Infinity } = booking;
    const amount = amountOf(booking.podRequests, resource);
    if (!amount) continue;
    // An overdue pod still has its node.
    const use = { from: 1000 * startsInSeconds, to: Math.max(1000 * endsInSeconds, 1), amount, booking };
    for (const name of booking.nodes) uses.get(name)?.push(use);
  }
  return [...uses.values()];
}

/** @template Item @param {Item[]} items @param {number} size */
function chunksOf(items, size) {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
}

/** @typedef {{name: string, nodes: number[]}} Part */

/** Joins neighbours into at most `count` rows. @param {Part[]} parts @param {number} count */
function mergeParts(parts, count) {
  return chunksOf(parts, Math.ceil(parts.length / count)).map((chunk) => ({
    name: chunk.length > 1 ? `${chunk[0].name} \u2013 ${chunk.at(-1)?.name}` : chunk[0].name,
    heading: "",
    nodes: chunk.flatMap((part) => part.nodes),
  }));
}

/**
 * A row for each node, in the order of the map. Too many nodes are merged: by whole zones or other outer domains if there are
 * several, else by whole domains if there are several.
 * @param {Model} model @param {number[]} nodes @returns {PlanRow[]}
 */
function planRows(model, nodes) {
  const level = chosenLevel(model);
  const outer = level && outerLevel(model, level);
  const sorted = nodes.toSorted((a, b) => compareNames(model.nodes[a].name, model.nodes[b].name));
  const zones = splitNodes(sorted, outer);
  const groups = zones.flatMap(([, part]) => splitNodes(part, level));
  const singles = groups.flatMap(([domain, own]) =>
    own.map((node, i) => ({ name: model.nodes[node].name, heading: level && !i ? domain : "", nodes: [node] })));
  if (singles.length <= NODE_ROWS_MAX) return singles;
  const widest = [zones, groups].find(({ length }) => length > 1);
  return mergeParts(widest?.map(([name, own]) => ({ name, nodes: own })) ?? singles, MERGED_ROWS_MAX);
}

/**
 * Gives each booking the first bands that are free at its start, so no blocks overlap. A booking is split only around others.
 * `height` exceeds the capacity if the pods do, as on a node that has lost a GPU.
 * @param {Use[]} uses @param {number} capacity
 */
function stackUses(uses, capacity) {
  const sums = [...groupBy(uses, ({ booking }) => booking).values()].map((own) => ({ ...own[0], amount: own.length * own[0].amount }));
  sums.sort((a, b) => a.from - b.from || b.to - a.to || b.amount - a.amount);
  const bands = [{ low: 0, high: Infinity, freeAt: 0 }]; // The last band has never been used.
  /** @type {Block[]} */
  const blocks = [];
  /** @type {Gap[]} */
  const gaps = [];
  for (const use of sums) {
    let missing = use.amount;
    for (let i = 0; missing > 0; i++) {
      const band = bands[i];
      if (band.freeAt > use.from) continue;
      const { low } = band;
      const high = Math.min(band.high, low + missing);
      missing -= Math.min(band.high - low, missing);
      if (band.high === Infinity && use.from) gaps.push({ low, high, to: use.from, next: use.booking });
      if (high < band.high) bands.splice(i + 1, 0, { ...band, low: high });
      bands[i] = { low, high, freeAt: use.to };
      const last = blocks.at(-1);
      if (last?.booking === use.booking && last.high === low) last.high = high;
      else blocks.push({ ...use, low, high });
    }
  }
  const peak = bands[bands.length - 1].low;
  if (peak < capacity) gaps.push({ low: peak, high: capacity, to: Infinity });
  return { blocks, gaps, height: Math.max(peak, capacity) };
}
