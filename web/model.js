// The model that src/commands/inspect/web_model.c writes, and the rows of the table. Times are milliseconds.
// Jobs, states, GPUs, waits and evictions are taken as they come, so that the page agrees with the commands.

/**
 * @typedef {[at: number, used: number, capacity: number][]} Series
 * @typedef {{name: string, total: Series, byNode: Series[]}} Resource
 * @typedef {{key: string, required: boolean, values: string[], byNode: number[]}} Level
 * @typedef {{at: number, running: boolean, members: number, nodes: string[]}} Phase
 * @typedef {{namespace: string, name: string, parent?: string}} Named
 * @typedef {Record<string, number>} Amounts by resource. A namespace also has "GPUs", as `muster jobs` counts them.
 * @typedef {{key: string, count: number, unlabelledNodes: number}} Domains
 * @typedef {{domains?: Domains[], models?: string[]}} Extent
 * @typedef {{layer: string, text: string, summary: string, deliberate: boolean, forecast?: string,
 *   reported?: string, failure?: string}} Cause
 *   `text` is the cause of `muster explain`, and `summary` that of `muster jobs`. `reported` quotes the cluster, and
 *   `forecast` is what muster would do; `deliberate`: it is suspended or has failed.
 *
 * @typedef {Named & Extent & {
 *   state: string, members: number, bound: number, message?: string, minCount?: number,
 *   minGroupCount?: number, priority?: number, notes?: string, ageSeconds?: number,
 *   health?: string, healthMessage?: string, expectedStart?: string, nodes?: string[],
 * }} Status A group of `muster status -o json`.
 *
 * @typedef {{kind: string, nodes?: string[], jobs?: string[]}} Change
 * @typedef {{
 *   kind: string, text: string, tried?: boolean, commands?: string[], manifest?: string, editNotes?: string[],
 *   stopsOthers?: boolean,
 *   changes?: Change[],
 * }} Fix
 * @typedef {{key: string, domain: string, queued: number, missing: number}} Nearest
 * @typedef {{text: string, cause: Cause, rules: string[], nearest: Nearest[], data: Named & {
 *   kind: string, advice?: string, fixes: Fix[], facts?: {evidence?: string[]},
 * }, brief?: boolean, awaitsForecast?: boolean, madeAt?: number, rowCause?: string}} Explanation `data` is a line of `muster explain -o json`.
 *   A brief one lacks some remedies. The page adds when it was computed, and the cause that the job's row had then.
 *
 * @typedef {{usage: number, guarantee: number, borrowed?: number, share?: number, limit?: number}} QueueAmounts
 * @typedef {{limitedBy: string, used?: number, left?: number, countedUntil?: string, runsOut?: string, renews?: string,
 *   spent: boolean, whenSpent: "GoLast" | "Close"}} Hours what the allocations on a queue's path leave to it
 * @typedef {{
 *   name: string, depth: number, closed: boolean, implicit: boolean, runningJobs: number, pendingJobs: number,
 *   reclaimedPods: number, resources: Record<string, QueueAmounts>, parent?: string,
 *   allocation?: {gpuHours: number}, hours?: Hours,
 * }} Queue
 * @typedef {{error?: string, capacity: Amounts, queues: Queue[], poolWeights?: Record<string, number>}} Queues
 *   `muster top queues -o json`
 * @typedef {{namespace: string, job: string, gpus?: number, expectedStart?: string, startsInSeconds?: number,
 *   after?: string[]}} Start
 * @typedef {{basis: "none" | "declared" | "finishedJobs" | "ages", finishedJobs: number, items: Start[]}} Forecast
 *   `muster forecast -o json`
 * @typedef {{namespace: string, job: string, group?: string, startsInSeconds?: number, endsInSeconds?: number,
 *   awaitsRenewal?: boolean, end: "declared" | "assumed" | "evicted" | "unknown", podRequests: Amounts, nodes: string[]}} Booking
 *   An item of its plan. `nodes` has an entry for each pod. Running pods have no start.
 *
 * @typedef {{
 *   namespace: string, job: string, team?: string, user: string, state: string, priority: number, pods: number,
 *   waitingPods: number, gpus: number, gpusInUse: number, nodes: string[], ranSeconds?: number, secondsLeft?: number,
 *   waitedSeconds?: number, position?: number, waitingJobs?: number, cause?: string, startsInSeconds?: number, evicted?: string,
 *   reason?: string, risk?: {text: string, summary?: string, expectedEviction?: {inSeconds: number}},
 * }} Job A row of `muster jobs -o json`.
 * @typedef {{namespace: string, job: string}} JobName
 * @typedef {{at: number, pods: number, by?: JobName, why?: string}} Eviction It has `why` if it was for no job.
 * @typedef {Partial<Job> & Extent & {
 *   namespace: string, job: string, sentence?: string, hold?: Cause, groups?: string[], podNames?: string[], requests?: Amounts,
 *   basisText?: string, subject?: Record<string, string>, explanation?: Explanation, size?: number, waited?: number,
 *   phases?: Phase[], evictions?: Eviction[],
 * }} Details `groups` are the ids of its pods' groups, and `subject` is what to explain. The keys from `explanation` on
 *   are those of a simulation, where `waited` is the WAITED of its text.
 *
 * @typedef {object} Model
 * @property {{items: Job[]}} jobList
 * @property {Details[]} jobs of those, and of the jobs that have ended in a simulation
 * @property {number} gpus in the cluster
 * @property {number} gpusInUse by the jobs
 * @property {boolean} lacksForecast The plan is that of an earlier model.
 * @property {{items: Booking[], stopsInSeconds?: number}} [plan] absent in a simulation
 * @property {"cluster" | "files" | "simulation"} mode
 * @property {string[]} sources
 * @property {string} notes
 * @property {number} [accounts] a hash of them, if the cluster has any
 * @property {string} later a sentence about jobs that have not arrived, or empty
 * @property {number} now Unix time of the state
 * @property {number} end length of the simulation
 * @property {number} [evictedPods] during it
 * @property {{name: string, cordoned: boolean, fault?: string, kept?: "reserved" | "held" | "closing" | "tainted",
 *   lost?: number, reservedFor?: JobName, notes?: string}[]} nodes at the end; `notes` are those of `muster top nodes`
 * @property {Level[]} levels
 * @property {Resource[]} resources
 * @property {{groups: Status[], compositeGroups: Status[], pending: number, teamQueues?: Queues,
 *   forecast?: Forecast}} status
 * @property {Record<string, Record<string, string>>} annotations by the id of a group
 * @property {Record<string, string>} labels likewise: "job/NAME+PART" for a generated group
 * @property {{name: string, used: Amounts, pending: Amounts}[]} namespaces
 *
 * @typedef {{from: number, to: number, running: boolean}} Span
 * @typedef {Status & {id: string, kind: string, label: string}} Group
 * @typedef {Details & {
 *   id: string, label: string, rootId: string, depth: number, spans: Span[], group?: Group, wait?: number,
 * }} Gang A row of the table: a job, or below it one of its several groups. Only a job has a state.
 *
 * @typedef {object} View
 * @property {Model} model
 * @property {Gang[]} gangs in tree order
 * @property {Gang} [selected]
 * @property {Explanation | string} explanation of the selected gang, or why there is none
 * @property {number} time
 */

const COMPOSITE = "CompositePodGroup";
/** Those of `muster jobs`, and that of a job which a simulation has ended. */
const STATES = ["Failing", "Partial", "Waiting", "Evicted", "Suspended", "Starting", "Running", "Ending", "Ended"];

/** "job/vision/train", as the commands take it. @param {JobName} named */
function jobId({ namespace, job }) {
  return job.replace("/", `/${namespace}/`);
}

/** Moves a plan to a later present. @param {NonNullable<Model["plan"]>} plan @param {number} passed in seconds */
function planAfter({ items, stopsInSeconds }, passed) {
  const later = (/** @type {number | undefined} */ seconds) => seconds && Math.max(seconds - passed, 0);
  return {
    stopsInSeconds: later(stopsInSeconds),
    items: items.filter(({ endsInSeconds = Infinity }) => endsInSeconds >= passed).map((booking) =>
      ({ ...booking, startsInSeconds: later(booking.startsInSeconds), endsInSeconds: later(booking.endsInSeconds) })),
  };
}

/** Adds the plan of the last forecast. @param {Model} model @param {Model} earlier */
function addForecast(model, earlier) {
  model.status.forecast = earlier.status.forecast;
  model.plan = earlier.plan && planAfter(earlier.plan, (model.now - earlier.now) / 1000);
}

/** @param {Gang} gang */
function isWaiting({ state }) {
  return state === "Waiting";
}

/** Whether some of it awaits nodes or pods. @param {Gang} gang */
function isPending(gang) {
  return isWaiting(gang) || gang.state === "Partial" || Boolean(gang.waitingPods);
}

/** @param {Model} model */
function hasTimeline(model) {
  return model.end >= 1000;
}

/** An invalid document has no queues. @param {Model} model */
function hasQueues({ status }) {
  return Boolean(status.teamQueues?.queues.length);
}

/** @param {Amounts | undefined} amounts @param {string} resource */
function amountOf(amounts, resource) {
  return amounts && Object.hasOwn(amounts, resource) ? amounts[resource] : 0;
}

/** @param {Gang} gang @param {string} resource */
function requestOf(gang, resource) {
  return unitName(resource) === GPUS ? gang.gpus ?? 0 : amountOf(gang.requests, resource);
}

/** A job that has failed for good needs no attention any more. @param {Gang} gang */
function isInTrouble({ state, group, hold }) {
  if (state === "Ended") return false;
  return state === "Failing" || group?.health === "Broken" || group?.health === "NotReady" || Boolean(hold?.failure);
}

/** @param {Series | undefined} series @param {number} time */
function useAt(series, time) {
  const [, used, capacity] = series?.findLast(([at]) => at <= time) ?? [0, 0, 0];
  return { used, capacity };
}

/** Without a history these are the nodes in fact, not those of a simulated pass. @param {Gang | undefined} gang @param {View} view */
function nodesAt(gang, { model, time }) {
  if (gang?.phases) return new Set(gang.phases.findLast(({ at }) => at <= time)?.nodes);
  return new Set(time === model.end ? gang?.nodes : []);
}

/** Joins the phases in which a job keeps running or waiting. @param {Phase[]} phases @param {number} end */
function spansOf(phases, end) {
  /** @type {Span[]} */
  const spans = [];
  phases.forEach(({ at, members, running }, i) => {
    if (!members) return;
    const to = phases[i + 1]?.at ?? end;
    const last = spans.at(-1);
    if (last?.to === at && last.running === running) last.to = to;
    else spans.push({ from: at, to, running });
  });
  return spans;
}

/** @param {Model} model @returns {Group[]} */
function groupsOf({ status, labels }) {
  return Object.entries({ [COMPOSITE]: status.compositeGroups, PodGroup: status.groups }).flatMap(([kind, groups]) =>
    groups.map((group) => {
      const id = `${kind}/${group.namespace}/${group.name}`;
      return { ...group, id, kind, label: labels[id] ?? group.name };
    }));
}

/** @param {Model} model @param {Details} job @param {Group | undefined} group the one that stands for it @returns {Gang} */
function jobRow(model, job, group) {
  const id = jobId(job);
  const { domains, models } = group ?? job;
  // As in `muster simulate`, a group that its user has named needs no kind.
  const label = job.job.replace(/^(composite)?podgroup\//, "");
  const waitsFor = job.state === "Waiting" && job.waitedSeconds !== undefined ? 1000 * job.waitedSeconds : undefined;
  // A written job has only just been created.
  const wait = hasTimeline(model) ? job.waited : model.mode === "cluster" ? waitsFor : waitsFor || undefined;
  return { ...job, id, rootId: id, label, depth: 0, group, domains, models, wait, spans: spansOf(job.phases ?? [], model.end) };
}

/** The rows of the groups and of those below them. @param {Gang} job @param {Group[]} groups @param {Map<string, Group[]>} children */
function partRows({ namespace, job, id: rootId }, groups, children) {
  /** @type {Gang[]} */
  const rows = [];
  const stack = groups.map((group) => ({ group, depth: 1 })).reverse();
  for (let top = stack.pop(); top; top = stack.pop()) {
    const { group, depth } = top;
    const { id, label, nodes, domains, models, members, bound } = group;
    rows.push({ namespace, job, id, rootId, label, depth, group, nodes, domains, models, pods: members, waitingPods: members - bound, spans: [] });
    for (const child of children.get(id)?.toReversed() ?? []) stack.push({ group: child, depth: depth + 1 });
  }
  return rows;
}

/** @param {Group} group */
function parentId({ namespace, parent }) {
  return `${COMPOSITE}/${namespace}/${parent}`;
}

/**
 * The highest groups that have only the pods of one job. Other jobs may share the tree above them.
 * @param {Group[]} own its pods' groups @param {Map<string, Group>} groups @param {Map<string, Group[]>} children
 */
function topsOf(own, groups, children) {
  const tops = new Set(own);
  for (const group of tops) { // The loop also reaches the parents that it adds.
    const parent = groups.get(parentId(group));
    const siblings = children.get(parentId(group)) ?? [];
    if (!parent || !siblings.includes(group) || siblings.some((each) => each.members && !tops.has(each))) continue;
    for (const each of siblings) tops.delete(each);
    tops.add(parent);
  }
  return [...tops];
}

/** Jobs in trouble come first, then the others by state. Within a state, the order is that of `muster jobs`. @param {Model} model */
function gangsOf(model) {
  const listed = new Map(model.jobList.items.map((job) => [jobId(job), job]));
  const groups = new Map(groupsOf(model).map((group) => [group.id, group]));
  // A composite group in a cycle is invalid.
  const children = groupBy([...groups.values()].filter(({ parent, kind, state }) => parent && (kind !== COMPOSITE || state !== "Invalid")), parentId);
  const trees = model.jobs.map((details) => {
    const roots = topsOf((details.groups ?? []).flatMap((id) => groups.get(id) ?? []), groups, children);
    const only = roots.length === 1 ? roots[0] : undefined;
    const row = jobRow(model, { ...details, ...listed.get(jobId(details)) }, only);
    return [row, ...partRows(row, only ? children.get(only.id) ?? [] : roots, children)];
  });
  /** @param {Gang} job */
  const rank = (job) => (isInTrouble(job) ? -1 : STATES.indexOf(job.state ?? ""));
  /** A report has no starts. @param {Gang} a @param {Gang} b */
  const byTurn = (a, b) => (hasTimeline(model) ? compareKeys(a.position, b.position) || compareKeys(a.wait, b.wait, true) : 0);
  return trees.sort(([a], [b]) => rank(a) - rank(b) || byTurn(a, b)).flat();
}
