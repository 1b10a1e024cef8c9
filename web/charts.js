// The charts of a simulation: utilisation, the timeline of gangs, and waits by gang size.

const SVG = "http://www.w3.org/2000/svg";

/** Requested over allocatable, both integrated over time. @param {Series} series @param {number} end */
function meanShare(series, end) {
  const sum = { used: 0, capacity: 0 };
  series.forEach(([at, used, capacity], i) => {
    const length = (series[i + 1]?.[0] ?? end) - at;
    sum.used += used * length;
    sum.capacity += capacity * length;
  });
  return sum.capacity ? sum.used / sum.capacity : 0;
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
  const ticks = [0, 0.25, 0.5, 0.75, 1].map((share) => el("span", "", formatDuration(share * model.end)));
  byId("utilisation").replaceChildren(
    el("div", "lane", el("span", "", `${name}\n`, el("span", "dim", "0 to 100%")), chart),
    el("div", "lane", el("span", ""), el("div", "axis", ...ticks)));
}

/** @param {string} className @param {number} from @param {number} to shares of the width */
function bar(className, from, to) {
  const element = el("i", className);
  element.style.left = `min(${100 * from}%, 100% - 2px)`;
  element.style.width = `${100 * (to - from)}%`;
  return element;
}

/** @param {Gang[]} gangs @param {number} end */
function renderTimeline(gangs, end) {
  const byArrival = gangs.filter(({ spans }) => spans.length).sort((a, b) => a.spans[0].from - b.spans[0].from);
  byId("timeline").replaceChildren(...byArrival.map((gang) => {
    const bars = gang.spans.map(({ from, to, running }) => {
      const phase = running ? "running" : "waiting";
      const title = `${phase} from ${formatDuration(from)} to ${formatDuration(to)}`;
      return Object.assign(bar(phase, from / end, to / end), { title });
    });
    const lane = el("div", "lane", el("span", "", gang.name), el("div", "track", ...bars));
    lane.dataset.gang = gang.id;
    return lane;
  }));
}

/** The gang's largest number of pods, rounded up to a power of two. @param {Gang} gang */
function sizeClass({ tracks }) {
  const pods = tracks.reduce((sum, { phases }) => sum + phases.reduce((most, p) => Math.max(most, p.members), 0), 0);
  return 2 ** Math.ceil(Math.log2(pods));
}

/** A tree counts once; a gang that never started counts with its wait so far. @param {Gang[]} gangs */
function renderWaits(gangs) {
  const roots = gangs.filter(({ depth, spans }) => !depth && spans.length);
  const scale = roots.reduce((most, { wait }) => Math.max(most, wait ?? 0), 1000);
  const classes = [...groupBy(roots, sizeClass)].sort(([a], [b]) => a - b);
  byId("waits").replaceChildren(...classes.map(([size, members]) => {
    const waits = members.map(({ wait }) => wait ?? 0).sort((a, b) => a - b);
    const [median, p95, longest] = [0.5, 0.95, 1].map((share) => waits[Math.ceil(share * waits.length) - 1]);
    const neverStarted = members.filter(({ spans }) => !spans.some(({ running }) => running));
    return el("tr", "",
      el("td", "", size <= 2 ? String(size) : `${size / 2 + 1}\u2013${size}`),
      el("td", "number", formatNumber(members.length)),
      el("td", "number", formatNumber(neverStarted.length)),
      el("td", "number", formatDuration(median)),
      el("td", "number wide", formatDuration(p95)),
      el("td", "number", formatDuration(longest)),
      el("td", "wide", el("div", "track", bar("use1", 0, longest / scale), bar("use4", 0, median / scale))));
  }));
}
