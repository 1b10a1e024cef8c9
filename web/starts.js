// The coming starts: how long each waiting job will still wait, as the forecast expects.

const STARTS_MAX = 50;

/** @param {Model} model @param {Gang} gang */
function expectedStartOf({ status }, gang) {
  const item = status.forecast?.items.find(({ namespace, job }) => namespace === gang.namespace && job === gang.label);
  return gang.expectedStart ?? item?.expectedStart;
}

/** @param {Start} start @param {number} end @param {Gang | undefined} gang */
function startLane({ namespace, job, gpus, startsInSeconds = 0, after = [] }, end, gang) {
  const wait = 1000 * startsInSeconds;
  const when = wait < 2000 ? "now" : `in ${formatDuration(wait)}`;
  const title = `${namespace}: ${job} starts ${when}${after.length ? `, after ${after.join(", ")}` : ""}`;
  const label = el("span", "", job, el("span", "dim", gpus ? ` ${formatNumber(gpus)} GPUs` : ""));
  const lane = el("div", "lane", label, el("div", "track", bar("waiting", 0, wait / end), bar("running", wait / end, wait / end)),
    el("span", "dim", when));
  if (gang) lane.dataset.gang = gang.id;
  return Object.assign(lane, { title });
}

/** @param {Model} model @param {Gang[]} gangs those that the search leaves */
function renderStarts({ status: { forecast } }, gangs) {
  const byName = new Map(gangs.map((gang) => [`${gang.namespace} ${gang.label}`, gang]));
  const gangOf = (/** @type {Start} */ { namespace, job }) => byName.get(`${namespace} ${job}`);
  const filtered = control("search").value || control("namespace").value;
  const timed = (forecast?.items ?? []).filter((item) => item.expectedStart && (!filtered || gangOf(item)));
  const shown = timed.slice(0, STARTS_MAX);
  const end = 1000 * Math.max(...shown.map(({ startsInSeconds = 0 }) => startsInSeconds));
  byId("starts").hidden = !forecast || end < 2000;
  if (!forecast || end < 2000) return;
  const basis = { declared: "By declared run times", finishedJobs: `From how long ${forecast.finishedJobs} finished jobs ran`,
    ages: "A rough guess from the ages of the running jobs", none: "As the cluster is" }[forecast.basis];
  const rest = timed.length > shown.length ? `; muster forecast lists all ${formatNumber(timed.length)}` : "";
  byId("starts-basis").textContent = `${basis}, if no other job arrives${rest}`;
  byId("start-lanes").replaceChildren(...shown.map((item) => startLane(item, end, gangOf(item))),
    el("div", "lane", el("span", ""), timeAxis(end)));
}
