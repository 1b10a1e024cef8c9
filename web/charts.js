// The charts of a simulation: utilisation and the timeline of jobs.

const SVG = "http://www.w3.org/2000/svg";
const TICKS_MAX = 8;
const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200, 86400];

/** Multiples of a round duration. @param {number} end */
function ticksUntil(end) {
  const shortest = end / TICKS_MAX / 1000;
  const step = 1000 * (TICK_SECONDS.find((seconds) => seconds >= shortest) ?? 86400 * Math.ceil(shortest / 86400));
  return Array.from({ length: Math.floor(end / step) + 1 }, (_, i) => i * step);
}

/** @param {number} end */
function timeAxis(end, origin = "0s") {
  return el("div", "axis", ...ticksUntil(end).map((at) => {
    const tick = el("span", at > 0.95 * end ? "last" : "", at ? formatDuration(at) : origin);
    tick.style.left = `${(100 * at) / end}%`;
    return tick;
  }));
}

/** @param {Model} model */
function renderUtilisation(model) {
  const { name, total } = chosenResource(model);
  const steps = total.map(([at, used, capacity]) =>
    `H${(100 * at) / model.end}V${100 - (capacity ? (100 * used) / capacity : 0)}`);
  const chart = document.createElementNS(SVG, "svg");
  const attributes = { viewBox: "0 0 100 100", preserveAspectRatio: "none", role: "img", "aria-label": `${name} over time` };
  for (const [key, value] of Object.entries(attributes)) chart.setAttribute(key, value);
  chart.appendChild(document.createElementNS(SVG, "path")).setAttribute("d", `M0 100${steps.join("")}H100V100Z`);
  byId("utilisation").replaceChildren(
    el("div", "lane", el("span", "", `${name}\n`, el("span", "dim", "0 to 100%")), el("div", "chart", chart, el("b", "cursor"))),
    el("div", "lane", el("span", ""), timeAxis(model.end)));
}

/** @param {string} className @param {number} from @param {number} to shares of the width */
function bar(className, from, to) {
  const element = el("i", className);
  element.style.left = `min(${100 * from}%, 100% - 2px)`;
  element.style.width = `${100 * (to - from)}%`;
  return element;
}

/** @param {Eviction} eviction */
function evictionWhen({ at, pods }) {
  return `at ${formatDuration(at)}, ${pods} ${pods > 1 ? "pods" : "pod"}`;
}

/** @param {Eviction} eviction */
function evictionText(eviction) {
  const { by, why } = eviction;
  return evictionWhen(eviction) + (by ? `, for ${by.job} in ${by.namespace}` : `: ${why}`);
}

/** Alternates between the largest and the longest-waiting job that is left. @param {Gang[]} gangs */
function byImportance(gangs) {
  const byWait = gangs.filter(({ spans }) => spans.length).sort((a, b) => (b.wait ?? 0) - (a.wait ?? 0));
  const bySize = byWait.toSorted((a, b) => (b.size ?? 0) - (a.size ?? 0));
  return [...new Set(bySize.flatMap((job, i) => (byWait[i].wait ? [job, byWait[i]] : [job])))];
}

/** @param {Gang[]} gangs @param {number} limit @param {number} end */
function renderTimeline(gangs, limit, end) {
  const jobs = byImportance(gangs);
  byId("eviction-legend").hidden = !jobs.some(({ evictions }) => evictions);
  byId("more-lanes").hidden = jobs.length <= limit;
  byId("timeline-count").textContent = jobs.length > limit
    ? `The ${formatNumber(limit)} largest and longest-waiting of ${formatNumber(jobs.length)} jobs`
    : "Largest and longest-waiting jobs first";
  byId("timeline").replaceChildren(...jobs.slice(0, limit).map((gang) => {
    const bars = gang.spans.map(({ from, to, running }) => {
      const phase = running ? "running" : "waiting";
      const title = `${phase} from ${formatDuration(from)} to ${formatDuration(to)}`;
      return Object.assign(bar(phase, from / end, to / end), { title });
    });
    const marks = (gang.evictions ?? []).map((eviction) =>
      Object.assign(bar("eviction", eviction.at / end, eviction.at / end), { title: `evicted ${evictionText(eviction)}` }));
    const lane = el("div", "lane", Object.assign(shortened(gang.label, "job"), { title: gang.id }), el("div", "track", ...bars, ...marks));
    lane.dataset.gang = gang.id;
    return lane;
  }));
}
