// The plan: the nodes' coming hours, as the forecast expects them.

/**
 * @typedef {object} PlanFrame What all rows share.
 * @property {Model} model
 * @property {Resource} resource
 * @property {Use[][]} uses by node
 * @property {number} end the time at the right edge
 * @property {number} pixels the height of a row
 * @property {(job: JobName) => Gang | undefined} gangOf
 * @property {(booking: Booking) => boolean} matches whether the search leaves its job
 */

const PLAN_SPANS = [0.25, 1, 3, 6, 12, 24, 48, 96, 168, 720, 8784].map((hours) => hours * 3600000);
const ROW_PIXELS = { few: 32, many: 16 };
const FEW_ROWS = 12;
const LABEL_PIXELS = 12;
const OUTLINE_PIXELS = 6;

/** The merged rows that the reader has opened, the innermost last. @type {{name: string, nodes: Set<string>}[]} */
const openedRows = [];

/** @param {Booking} booking */
function isPlanned({ startsInSeconds }) {
  return startsInSeconds !== undefined;
}

/** A booking may name a part of its job, as in "jobset/rl+actor". @param {Gang[]} gangs */
function gangFinder(gangs) {
  const jobs = new Map(gangs.map((gang) => [gang.id, gang]));
  return (/** @type {JobName} */ named) => jobs.get(jobId(named)) ?? jobs.get(jobId(named).split("+")[0]);
}

/**
 * By default, the plan shows three quarters of the coming starts, or without any, of the ends.
 * A job that awaits the renewal of an allocation is left out, since that may be months away.
 * @param {Booking[]} all
 */
function chooseSpan(all) {
  const bookings = all.filter(({ awaitsRenewal }) => !awaitsRenewal);
  const starts = bookings.flatMap(({ startsInSeconds }) => startsInSeconds || []);
  const times = starts.length ? starts : bookings.flatMap(({ endsInSeconds }) => endsInSeconds ?? []);
  const last = 1000 * times.sort((a, b) => a - b)[Math.floor(0.75 * times.length)];
  const names = PLAN_SPANS.map(formatDuration);
  setOptions("plan-span", names, formatDuration(PLAN_SPANS.find((span) => span > 1.1 * last) ?? Math.max(...PLAN_SPANS)));
  return PLAN_SPANS[names.indexOf(control("plan-span").value)];
}

/** @param {PlanFrame} frame @param {number} amount */
function amountText({ resource: { name } }, amount) {
  const number = formatAmount(name, amount);
  return `${number} ${number === "1" ? unitName(name).replace(/(?<=PU|^pod)s$/, "") : unitName(name)}`;
}

/** @param {Use} use */
function endText({ to, booking }) {
  if (booking.end === "unknown") return "no end is known";
  const when = formatFromNow(to);
  return { declared: `ends ${when}, as declared`, assumed: `is assumed to end ${when}`, evicted: `is evicted ${when}` }[booking.end];
}

/** @param {Booking} booking */
function barName({ job }) {
  return job.slice(job.indexOf("/") + 1);
}

/** @param {PlanFrame} frame @param {Block} block */
function blockBar(frame, block) {
  const { booking, from, to, amount } = block;
  const element = bar(`${isPlanned(booking) ? "planned" : "running"} ${booking.end}`, from / frame.end, Math.min(to / frame.end, 1));
  element.classList.toggle("continues", to > frame.end);
  element.classList.toggle("faded", !frame.matches(booking));
  element.title = [`${booking.job} in ${booking.namespace}, ${amountText(frame, amount)} here`,
    isPlanned(booking) ? `starts ${formatFromNow(from)}` : "runs", endText(block)].join("\n");
  element.classList.add("short");
  element.append(...shortened(barName(booking), "bar").childNodes);
  const gang = frame.gangOf(booking);
  if (gang) element.dataset.gang = gang.id;
  return element;
}

/** Why a node's free capacity may not be for everyone, the gravest first. @param {Model["nodes"][number]} node */
function idleReasons({ fault, cordoned, kept, lost }) {
  const mark = kept === "tainted" ? "tainted, and no waiting job tolerates that" : kept;
  const reasons = [fault && "unhealthy", cordoned && "cordoned", !fault && !cordoned && mark, lost && `lost ${lost} ${lost > 1 ? GPUS : "GPU"}`];
  return reasons.flatMap((reason) => (reason ? [reason] : []));
}

/** A gap leads to the job that has reserved it, or else to the one that ends it. @param {PlanFrame} frame @param {number} node @param {Gap} gap */
function gapBar(frame, node, { low, high, to, next }) {
  const facts = frame.model.nodes[node];
  const reasons = idleReasons(facts);
  const reason = reasons.join(", ");
  const idle = next ? `idle for ${formatWait(to)}, until ${next.job} starts` : "idle, with no job planned";
  const element = bar("gap", 0, Math.min(to / frame.end, 1));
  element.dataset.reason = reasons.at(0)?.split(/\W/)[0] ?? "";
  element.title = [`${amountText(frame, high - low)} ${idle}`, ...reason ? [reason] : [], ...facts.notes?.split("; ") ?? []].join("\n");
  element.textContent = next ? `${formatWait(to)} ${reason || "idle"}, until ${next.job} starts` : reason;
  const reserver = reasons.includes("reserved") ? facts.reservedFor : undefined;
  const gang = [reserver, next].map((job) => job && frame.gangOf(job)).find(Boolean);
  if (reserver && (!next || frame.gangOf(next) !== frame.gangOf(reserver))) element.textContent = `reserved for ${reserver.job}`;
  if (gang) element.dataset.gang = gang.id;
  return element;
}

/** The label of a merged row opens that row. @param {Model} model @param {PlanRow} row */
function rowLabel(model, { name, nodes }) {
  if (nodes.length === 1) return shortened(name, "node");
  const reserved = nodes.filter((node) => model.nodes[node].kept === "reserved").length;
  const size = `${formatNumber(nodes.length)} nodes${reserved ? `, ${formatNumber(reserved)} reserved` : ""}`;
  const button = el("button", "", shortened(name), " ", el("span", "dim", size));
  return Object.assign(button, { name, title: `Open ${name}`, value: nodes.map((node) => model.nodes[node].name).join(" ") });
}

/** What covers no pixel is left out, which bounds the document's size. @param {PlanFrame} frame @param {PlanRow} row */
function planLane(frame, row) {
  const { model, resource, uses, end, pixels } = frame;
  const capacity = row.nodes.reduce((sum, node) => sum + useAt(resource.byNode[node], 0).capacity, 0);
  const { blocks, gaps, height } = stackUses(row.nodes.flatMap((node) => uses[node]), capacity);
  const track = el("div", "track");
  /** @param {Band} band @param {() => HTMLElement} draw */
  const add = ({ low, high }, draw) => {
    const top = Math.round((pixels * low) / height);
    const size = Math.round((pixels * high) / height) - top;
    if (!size) return;
    const element = track.appendChild(draw());
    Object.assign(element.style, { top: `${top}px`, height: `${size}px`, lineHeight: `${size}px` });
    element.classList.toggle("thin", size < OUTLINE_PIXELS);
    if (size < LABEL_PIXELS) element.textContent = "";
  };
  track.style.height = `${pixels}px`;
  if (row.nodes.length === 1 && !height) { // The node has lost all.
    const element = track.appendChild(gapBar(frame, row.nodes[0], { low: 0, high: 0, to: Infinity }));
    element.style.lineHeight = `${pixels}px`;
  } else if (row.nodes.length === 1) {
    for (const gap of gaps) add(gap, () => gapBar(frame, row.nodes[0], gap));
  }
  for (const block of blocks.filter(({ from }) => from < end)) add(block, () => blockBar(frame, block));
  return keyed(row.name, el("div", row.nodes.length > 1 ? "lane merged" : "lane", rowLabel(model, row), track));
}

/** Says what the times rest on, and which jobs are not drawn. @param {Model} model @param {number} end */
function planTerms({ status: { forecast }, plan }, end) {
  const sentences = ["The plan holds if no other job arrives."];
  if (forecast?.basis === "finishedJobs") sentences.push(`Assumed ends follow from ${forecast.finishedJobs} finished jobs.`);
  if (forecast?.basis === "ages") sentences.push("Assumed ends are a rough guess from the ages of the running jobs.");
  const starts = forecast?.items ?? [];
  const later = starts.filter(({ startsInSeconds = 0 }) => 1000 * startsInSeconds >= end).length;
  const untimed = starts.filter(({ expectedStart }) => !expectedStart).length;
  if (later) sentences.push(`${formatNumber(later)} ${later > 1 ? "jobs start" : "job starts"} later.`);
  if (untimed) sentences.push(`${formatNumber(untimed)} ${untimed > 1 ? "jobs have" : "job has"} no expected start.`);
  if (plan?.stopsInSeconds !== undefined) sentences.push(`Starts after ${formatWait(1000 * plan.stopsInSeconds)} are missing.`);
  return sentences.join(" ");
}

/** @param {View} view @param {Gang[]} matching those that the search leaves */
function renderPlan(view, matching) {
  const { model, gangs } = view;
  const bookings = model.plan?.items ?? [];
  byId("plan").hidden = !bookings.some(({ endsInSeconds }) => endsInSeconds);
  if (byId("plan").hidden) return;
  const resource = chosenResource(model);
  const uses = usesByNode(model, resource.name);
  const gangOf = gangFinder(gangs);
  const domain = searchedDomain(view);
  const filtered = !domain && matching.length < gangs.length;
  /** @type {Set<Gang | undefined>} */
  const wanted = new Set(matching);
  const matches = (/** @type {Booking} */ booking) => !filtered || wanted.has(gangOf(booking));
  const opened = openedRows.at(-1) ?? domain;
  const search = control("search").value;
  const rows = planRows(model, [...model.nodes.keys()].filter((node) => {
    const { name, lost } = model.nodes[node];
    if (opened && !opened.nodes.has(name)) return false;
    if (name === search || uses[node].some(({ booking }) => matches(booking))) return true;
    return !filtered && (useAt(resource.byNode[node], 0).capacity > 0 || Boolean(lost));
  }));
  const pixels = rows.length <= FEW_ROWS ? ROW_PIXELS.few : ROW_PIXELS.many;
  const end = chooseSpan(bookings);
  const frame = { model, resource, uses, end, pixels, gangOf, matches };
  const lanes = rows.flatMap((row) => [...(row.heading ? [el("b", "caption", row.heading)] : []), planLane(frame, row)]);
  update(byId("plan-lanes"), lanes.length ? lanes : [el("p", "dim", "No node matches.")]);
  update(byId("plan-axis"), [el("span", "dim", unitName(resource.name)), timeAxis(end, "now")]);
  update(byId("plan-terms"), [new Text(planTerms(model, end))]);
  byId("plan-title").textContent = opened ? `Plan of ${opened.name}` : "Plan";
  byId("plan-back").hidden = !openedRows.length;
}

/** Scrolls the plan, but not the page, to the selected job, unless one of its bars is in sight. */
function revealBars() {
  const lanes = byId("plan-lanes");
  const { top, height } = lanes.getBoundingClientRect();
  const bars = [...lanes.querySelectorAll(".selected")].map((element) => element.getBoundingClientRect());
  if (!bars.length || bars.some((box) => box.bottom > top && box.top < top + height)) return;
  lanes.scrollTop += bars[0].top - top - height / 3;
}
