// The model that src/commands/inspect/web_model.c writes, and what is derived from it. Times are milliseconds.

/**
 * @typedef {[at: number, used: number, capacity: number][]} Series
 * @typedef {{name: string, total: Series, byNode: Series[]}} Resource
 * @typedef {{key: string, required: boolean, values: string[], byNode: number[]}} Level
 * @typedef {{at: number, minCount: number, members: number, nodes: string[]}} Phase
 * @typedef {{namespace: string, name: string, parent?: string}} Named
 * @typedef {Record<string, number>} Amounts by resource
 * @typedef {{key: string, count: number, unlabelledNodes: number}} Domains
 * @typedef {{domains?: Domains[], models?: string[]}} Extent
 * @typedef {Named & Extent & {priority: number, requests: Amounts, phases: Phase[]}} Track `requests` are of its most pods.
 * @typedef {{layer: string, text: string, summary: string, deliberate: boolean, stored: boolean, forecast?: string,
 *   reported?: string, failure?: string}} Cause
 *   `text` is the cause of `muster explain`, and `summary` that of `muster jobs`. `reported` quotes the cluster, and
 *   `forecast` is what muster would do; `deliberate`: it is suspended or has failed;
 *   `stored`: an API server has its pending pods.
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
 * }}} Explanation `data` is a line of `muster explain -o json`.
 *
 * @typedef {{usage: number, guarantee: number, borrowed?: number, share?: number, limit?: number}} QueueAmounts
 * @typedef {{
 *   name: string, depth: number, closed: boolean, implicit: boolean, runningJobs: number, pendingJobs: number,
 *   resources: Record<string, QueueAmounts>,
 * }} Queue
 * @typedef {{error?: string, capacity: Amounts, queues: Queue[]}} Queues `muster top queues -o json`
 * @typedef {{queue?: string, position: number, waitingJobs: number}} Place
 * @typedef {Named & Place & {kind: string}} Waiting
 * @typedef {{namespace: string, job: string, gpus?: number, expectedStart?: string, startsInSeconds?: number,
 *   after?: string[]}} Start
 * @typedef {{basis: "none" | "declared" | "finishedJobs" | "ages", finishedJobs: number, items: Start[]}} Forecast
 *   `muster forecast -o json`
 * @typedef {{namespace: string, job: string, group?: string, startsInSeconds?: number, endsInSeconds?: number,
 *   end: "declared" | "assumed" | "evicted" | "unknown", podRequests: Amounts, nodes: string[]}} Booking
 *   An item of its plan. `nodes` has an entry for each pod. Running pods have no start.
 *
 * @typedef {{
 *   namespace: string, name: string, job: string, team?: string, user: string, state: string, grouped: boolean,
 *   priority: number, pods: number, waitingPods: number, gpus: number, gpusInUse: number, nodes: string[],
 *   ranSeconds?: number, secondsLeft?: number, evicted?: string,
 *   risk?: {text: string, summary?: string, expectedEviction?: {inSeconds: number}},
 * }} Job A row of `muster jobs -o json`.
 *
 * @typedef {object} Model
 * @property {{items: Job[]}} [jobList] absent in a simulation
 * @property {{items: Booking[], stopsInSeconds?: number}} [plan] likewise
 * @property {"cluster" | "files" | "simulation"} mode
 * @property {string[]} sources
 * @property {string} notes
 * @property {number} now Unix time of the state
 * @property {number} end length of the simulation
 * @property {number} [evictedPods] during it
 * @property {{name: string, cordoned: boolean, fault?: string, kept?: "reserved" | "held" | "closing", lost?: number,
 *   notes?: string}[]} nodes at the end; `notes` are those of `muster top nodes`
 * @property {Level[]} levels
 * @property {Resource[]} resources
 * @property {{groups: Status[], compositeGroups: Status[], pending: number, teamQueues?: Queues, waiting?: Waiting[],
 *   forecast?: Forecast}} status
 * @property {Record<string, Record<string, string>>} annotations by gang id
 * @property {Record<string, string>} jobs "job/NAME" by gang id
 * @property {Record<string, Place>} places by gang id, from the forecast
 * @property {Record<string, Cause>} causes by gang id
 * @property {Record<string, boolean>} [covered] Without a forecast of its own: by gang id, the jobs that wait as in the last one.
 * @property {number} [causesOmitted] the number of pending jobs without one
 * @property {(Status & {kind: string, label: string, requests?: Amounts})[]} ungrouped equal pending pods, and held jobs
 * @property {{name: string, used: Amounts, pending: Amounts}[]} namespaces
 * @property {Track[]} tracks
 * @property {Explanation[]} [explanations]
 * @property {number} [explanationsMax]
 *
 * @typedef {{from: number, to: number, running: boolean}} Span
 * @typedef {Status & {
 *   id: string, kind: string, label: string, rootId: string, depth: number, tracks: Track[], spans: Span[],
 *   size: number, wait?: number, cause?: Cause, requests?: Amounts, listed?: Job, place?: Place, equalPods?: string[],
 *   startsAt?: number,
 * }} Gang A row of the table: a group, a tree, or an entry of `ungrouped`. `tracks` are those of all PodGroups in it.
 *
 * @typedef {object} View
 * @property {Model} model
 * @property {Gang[]} gangs in tree order
 * @property {Gang} [selected]
 * @property {Explanation | string} explanation of the selected gang, or why there is none
 * @property {number} time
 */

const COMPOSITE = "CompositePodGroup";

/** @param {string} kind @param {Named} object */
function gangId(kind, object) {
  return `${kind}/${object.namespace}/${object.name}`;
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

/** Adds what the last forecast says about the jobs that still wait or run. @param {Model} model @param {Model} earlier */
function addForecast(model, earlier) {
  const passed = (model.now - earlier.now) / 1000;
  for (const id of Object.keys(model.covered ?? {})) {
    if (id in earlier.places) model.places[id] = earlier.places[id];
    if (id in earlier.causes) model.causes[id] = earlier.causes[id];
    else model.causesOmitted = (model.causesOmitted ?? 0) + 1;
  }
  for (const key of /** @type {const} */ (["groups", "compositeGroups"])) {
    const starts = new Map(earlier.status[key].map((group) => [gangId(key, group), group.expectedStart]));
    for (const group of model.status[key]) group.expectedStart = starts.get(gangId(key, group));
  }
  const risks = new Map(earlier.jobList?.items.map(({ namespace, job, risk }) => [`${namespace}/${job}`, risk]));
  for (const job of model.jobList?.items ?? []) {
    if ((job.ranSeconds ?? -1) >= passed) job.risk = risks.get(`${job.namespace}/${job.job}`);
  }
  model.status.forecast = earlier.status.forecast;
  model.plan = earlier.plan && planAfter(earlier.plan, passed);
}

/** @param {Gang} gang */
function isGroup({ kind }) {
  return kind === "PodGroup" || kind === COMPOSITE;
}

/** @param {Gang} gang */
function isPending(gang) {
  return gang.bound < gang.members || gang.cause?.deliberate === false;
}

/** A job whose pods all have nodes may fail to start or to run, but it does not wait. @param {Gang} gang */
function isWaiting(gang) {
  return gang.bound < gang.members || (isPending(gang) && gang.cause?.layer !== "start" && !gang.cause?.failure);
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
  if (gang.listed && !gang.listed.grouped && gang.bound && unitName(resource) === "GPUs") return gang.listed.gpus;
  return gang.tracks.reduce((sum, { requests }) => sum + amountOf(requests, resource), amountOf(gang.requests, resource));
}

/** @param {Gang} gang */
function isUnhealthy(gang) {
  return gang.health === "Broken" || gang.health === "NotReady";
}

/** A job that has failed for good needs no attention any more. @param {Gang} gang */
function isInTrouble(gang) {
  return isUnhealthy(gang) || gang.listed?.state === "Failing" || Boolean(gang.cause?.failure && !gang.cause.deliberate);
}

/** @param {Series | undefined} series @param {number} time */
function useAt(series, time) {
  const [, used, capacity] = series?.findLast(([at]) => at <= time) ?? [0, 0, 0];
  return { used, capacity };
}

/** Without a history these are the nodes in fact, not those of a simulated pass. @param {Gang | undefined} gang @param {View} view */
function nodesAt(gang, { model, time }) {
  if (model.mode !== "simulation" && gang?.nodes) return new Set(gang.nodes);
  return new Set(gang?.tracks.flatMap(({ phases }) => phases.findLast(({ at }) => at <= time)?.nodes ?? []));
}

/** A PodGroup waits while pods are pending and fewer than minCount are bound. @param {Phase} phase */
function isRunning(phase) {
  return phase.nodes.length >= Math.min(phase.minCount, phase.members);
}

/** A tree runs while any of its PodGroups does. @param {Track[]} tracks @param {number} end */
function spansOf(tracks, end) {
  const changes = tracks.flatMap((track) => track.phases.map((phase) => ({ track, phase })));
  changes.sort((a, b) => a.phase.at - b.phase.at);
  const present = new Set();
  const started = new Set();
  /** @type {Span[]} */
  const spans = [];
  changes.forEach(({ track, phase }, i) => {
    present[phase.members ? "add" : "delete"](track);
    started[phase.members && isRunning(phase) ? "add" : "delete"](track);
    const next = changes[i + 1]?.phase.at;
    if (!present.size || next === phase.at) return;
    const span = { from: phase.at, to: next ?? end, running: started.size > 0 };
    const last = spans.at(-1);
    if (last?.to === span.from && last.running === span.running) last.to = span.to;
    else spans.push(span);
  });
  return spans;
}

/** Fills in what follows from the gang's tracks. @param {Gang} gang @param {Model} model */
function completeGang(gang, model) {
  gang.spans = spansOf(gang.tracks, model.end);
  gang.size = gang.tracks.reduce((sum, { phases }) => sum + phases.reduce((most, p) => Math.max(most, p.members), 0), 0);
  gang.priority ??= gang.tracks[0]?.priority;
  if (!gang.state) { // deleted, or not backed by a PodGroup object
    for (const phase of gang.tracks.flatMap(({ phases }) => phases.slice(-1))) {
      gang.members += phase.members;
      gang.bound += phase.nodes.length;
    }
    gang.state = !isPending(gang) ? "Scheduled" : gang.bound ? "Partial" : "Pending";
  }
  if (!gang.members && gang.spans.length && !gang.cause) {
    gang.state = "Ended";
    if (gang.tracks.length === 1) ({ domains: gang.domains, models: gang.models } = gang.tracks[0]);
    gang.message = gang.health = gang.healthMessage = undefined;
  }
  const hasWaited = model.mode !== "files" || gang.cause?.stored;
  if (model.mode === "simulation" && gang.spans.length) {
    gang.wait = gang.spans.reduce((sum, span) => sum + (span.running ? 0 : span.to - span.from), 0);
  } else if (gang.members && !gang.bound && gang.ageSeconds !== undefined && hasWaited) {
    gang.wait = gang.ageSeconds * 1000;
  }
}

/** Adds the running pods without a group: to the row of their job, or as a row of their own. @param {Gang[]} gangs @param {Model} model */
function addRunningPods(gangs, model) {
  const rows = groupBy(gangs, ({ namespace, label }) => `${namespace}/${label.split("+")[0]}`);
  for (const job of model.jobList?.items ?? []) {
    const own = rows.get(`${job.namespace}/${job.job}`) ?? [];
    const running = job.pods - job.waitingPods;
    for (const gang of own) gang.listed = job;
    if (job.grouped || (own.length && (!running || own.some(({ bound }) => bound)))) continue;
    if (own.length) {
      Object.assign(own[0], { state: job.state, bound: running, members: own[0].members + running, nodes: job.nodes });
      continue;
    }
    if (job.waitingPods) continue; // The row of equal pods stands for this one.
    const id = `Running/${job.namespace}/${job.job}`;
    gangs.push({
      id, rootId: id, kind: "Running", namespace: job.namespace, name: job.name, label: job.job, state: job.state, listed: job,
      members: running, bound: running, priority: job.priority, nodes: job.nodes, depth: 0, tracks: [], spans: [], size: 0,
    });
  }
}

/** A group that the user named lacks its job's name, but the plan has both. @param {Gang[]} gangs @param {Model} model */
function listNamedGroups(gangs, { plan, jobList }) {
  const jobs = new Map(jobList?.items.map((job) => [`${job.namespace}/${job.job}`, job]));
  const byGroup = new Map(plan?.items.map(({ namespace, group = "", job }) => [`${namespace}/${group}`, jobs.get(`${namespace}/${job}`)]));
  for (const gang of gangs.filter(isGroup)) gang.listed ??= byGroup.get(`${gang.namespace}/${gang.name}`);
}

/** A finished job may leave its generated group behind. @param {Gang} gang */
function isLeftOver({ label, name, listed, members, cause }) {
  return label !== name && !listed && !members && !cause;
}

/** A simulation has no forecast, so its places are those in the teams' lines at its end. @param {Model} model */
function placesOf({ mode, places, status }) {
  if (mode !== "simulation") return places;
  return Object.fromEntries((status.waiting ?? []).map((job) => [gangId(job.kind, job), job]));
}

/** Joins status and tracks. @param {Model} model */
function collectGangs(model) {
  /** @type {Map<string, Gang>} */
  const gangs = new Map();
  const places = placesOf(model);
  /** @param {string} kind @param {Named} object */
  const add = (kind, object) => {
    const id = gangId(kind, object);
    const gang = gangs.get(id) ?? {
      state: "", members: 0, bound: 0, label: model.jobs[id] ?? object.name, ...object, id, kind, cause: model.causes[id],
      place: places[id], rootId: id, depth: 0, tracks: [], spans: [], size: 0,
    };
    gangs.set(id, gang);
    return gang;
  };
  for (const status of model.status.compositeGroups) add(COMPOSITE, status);
  for (const status of model.status.groups) add("PodGroup", status);
  for (const status of model.ungrouped) add(status.kind, status);
  for (const track of model.tracks) {
    let gang = add("PodGroup", { namespace: track.namespace, name: track.name, parent: track.parent });
    while (gang.tracks.at(-1) !== track) { // ends at the root, or once around a cycle
      gang.tracks.push(track);
      if (gang.parent) gang = add(COMPOSITE, { namespace: gang.namespace, name: gang.parent });
    }
  }
  return [...gangs.values()];
}

/** @param {Model} model @param {Gang} gang */
function expectedStartOf({ status, covered }, gang) {
  if (covered && !covered[gang.rootId]) return undefined; // The forecast may know an earlier job of this name.
  const item = status.forecast?.items.find(({ namespace, job }) => namespace === gang.namespace && job === gang.label);
  const start = gang.expectedStart ?? item?.expectedStart;
  return start ? Date.parse(start) : undefined;
}

/** The order of waiting jobs in `muster jobs`. Jobs with neither a start nor a place are equal. @param {Gang} a @param {Gang} b */
function compareTurns(a, b) {
  const order = compareKeys(a.startsAt, b.startsAt) || compareKeys(a.place?.position, b.place?.position);
  return order || (a.place ? compareNames(a.namespace, b.namespace) : 0);
}

/** Unhealthy and failing trees first, then pending ones by their turn, and otherwise by wait, priority and size. @param {Model} model */
function gangsOf(model) {
  let gangs = collectGangs(model);
  for (const gang of gangs) completeGang(gang, model);
  if (model.jobList) {
    addRunningPods(gangs, model);
    listNamedGroups(gangs, model);
    gangs = gangs.filter((gang) => !isLeftOver(gang));
  }
  for (const gang of gangs.filter(isPending)) gang.startsAt = expectedStartOf(model, gang);
  /** @param {Gang} gang */
  const rank = (gang) => (isInTrouble(gang) ? 0 : isPending(gang) ? 1 : gang.cause ? 2 : gang.members ? 3 : 4);
  gangs.sort((a, b) => rank(a) - rank(b) || compareTurns(a, b) || (b.wait ?? 0) - (a.wait ?? 0) ||
    (b.priority ?? 0) - (a.priority ?? 0) || b.members - a.members || compareNames(a.label, b.label));
  const children = groupBy(gangs, ({ namespace, parent }) =>
    (parent ? gangId(COMPOSITE, { namespace, name: parent }) : ""));
  /** @type {Set<Gang>} */
  const ordered = new Set();
  for (const root of [...children.get("") ?? [], ...gangs]) { // cycles have no root
    const stack = [{ gang: root, depth: 0 }];
    for (let top = stack.pop(); top; top = stack.pop()) {
      if (ordered.has(top.gang)) continue;
      ordered.add(Object.assign(top.gang, { depth: top.depth, rootId: root.id }));
      for (const gang of children.get(top.gang.id)?.toReversed() ?? []) stack.push({ gang, depth: top.depth + 1 });
    }
  }
  return [...ordered];
}
