// The page's state, its events, and polling.

/**
 * @typedef {object} Poll
 * @property {string} version
 * @property {number} age of the model
 * @property {number} listing how long the cluster has taken to answer so far
 * @property {string} problem
 * @property {Model} [model] absent if the version is known
 * @property {Model} [forecast] the last model with a forecast, if that is an earlier one and has not been sent
 */

const PAGE_ROWS = 200;
const POLL_MS = 1000;
const SLOW_MS = 15000;
const TIMEOUT_MS = 60000;
const SLIDER_STEPS = 1000;

/** @type {View} */
let view;
let rowLimit = PAGE_ROWS;
let selectedId = "";
/** @type {Order} */
let rowOrder;

function readAddress() {
  const fragment = new URLSearchParams(location.hash.slice(1));
  selectedId = fragment.get("job") ?? "";
  rowOrder = { column: fragment.get("sort") ?? "", descending: fragment.get("order") === "descending" };
}

/** The address keeps the selection and the order, so that they survive a reload. */
function saveAddress() {
  const state = { job: selectedId, sort: rowOrder.column, order: rowOrder.descending ? "descending" : "" };
  const fragment = new URLSearchParams(Object.entries(state).filter(([, value]) => value));
  history.replaceState(null, "", `#${String(fragment).replaceAll("%2F", "/")}`);
}

/** @param {string} path @param {Record<string, string>} parameters @returns {Promise<unknown>} */
async function request(path, parameters) {
  const token = new URLSearchParams(location.search).get("token") ?? "";
  const url = `${path}?${new URLSearchParams({ ...parameters, token })}`;
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => {
    throw new Error("Lost the connection to muster ui. Is it still running?");
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** @param {unknown} error */
function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}

/** @param {Gang} job @returns {Promise<Explanation | string>} */
async function explain({ subject = {}, explanation }) {
  if (view.model.mode !== "simulation") return /** @type {Explanation} */ (await request("explain", subject));
  return explanation ?? "A report explains only the first of many waiting jobs; muster simulate --explain covers all.";
}

function renderGangs() {
  const matching = filterGangs(view);
  renderRows(view, matching, rowLimit, rowOrder);
  renderCauses(view.model, matching);
  renderPlan(view, matching);
  if (hasTimeline(view.model)) {
    renderTimeline(matching, rowLimit, view.model.end);
    renderWaits(matching);
  }
  markSelected(view.selected);
}

/** Everything that depends on the chosen resource, except the map. */
function renderAmounts() {
  renderSummary(view);
  renderTeams(view);
  renderQueues(view.model);
  if (hasTimeline(view.model)) renderUtilisation(view.model);
  renderGangs();
}

/** @param {number} time */
function setTime(time) {
  const { end } = view.model;
  view.time = time;
  if (hasTimeline(view.model)) {
    const spans = rootsOf(view.gangs).flatMap((gang) =>
      gang.spans.filter(({ from, to }) => from <= time && (time < to || (to === end && gang.pods))));
    const running = spans.filter((span) => span.running).length;
    const moment = time === end ? "the end" : formatDuration(time);
    const text = `${formatDuration(time)}: ${formatNumber(running)} running, ${formatNumber(spans.length - running)} waiting`;
    control("time").value = String((SLIDER_STEPS * time) / end);
    byId("time").setAttribute("aria-valuetext", text);
    byId("time-text").textContent = text;
    byId("nodes-title").textContent = `Nodes at ${moment}`;
    byId("utilisation").style.setProperty("--cursor", `${(100 * time) / end}%`);
  }
  paintMap(view);
  renderDetail(view);
}

/** A time at which the map shows the gang's nodes, or the state that keeps it pending. @param {Gang} gang */
function timeFor(gang) {
  if (isPending(gang) || gang.depth) return view.model.end;
  return nodesAt(gang, view).size ? view.time : gang.spans.find(({ running }) => running)?.from ?? view.time;
}

/** @param {boolean} absent whether the selected job is */
function showAbsence(absent) {
  const text = view.model.mode === "simulation" ? `This report has no ${selectedId}.`
    : `${selectedId} is gone: it has ended or was deleted, or it never existed.`;
  byId("gone").hidden = !absent;
  update(byId("gone-text"), [new Text(absent ? text : "")]);
}

async function renderSelection() {
  const gang = view.gangs.find(({ id }) => id === selectedId);
  const job = view.gangs.find(({ id }) => id === gang?.rootId);
  const pending = job?.subject;
  showAbsence(Boolean(selectedId) && !gang);
  view.selected = gang;
  view.explanation = pending ? view.explanation || "Explaining\u2026" : "";
  markSelected(gang);
  setTime(gang ? timeFor(gang) : view.time);
  if (!gang || !pending) return;
  const answer = await explain(job).catch(messageOf);
  if (view.selected?.id !== gang.id || !view.explanation) return;
  view.explanation = answer;
  paintMap(view);
  renderDetail(view);
}

/** @param {string} id empty: none */
async function select(id) {
  if (!id) rowButton(selectedId)?.focus({ preventScroll: true });
  selectedId = id;
  view.explanation = "";
  saveAddress();
  byId("side").scrollTop = 0;
  const explained = renderSelection();
  revealRow();
  await explained;
  revealMembers();
  revealBars();
}

/** @param {Model} model */
function show(model) {
  const sources = model.sources.join(", ");
  fillNodeMenus(model);
  // A cluster that ends empty is shown at its peak.
  const { total } = chosenResource(model);
  const peak = total.reduce((best, point) => (point[1] > best[1] ? point : best), [model.end, 0, 0]);
  const time = useAt(total, model.end).used ? model.end : peak[0];
  view = { model, gangs: gangsOf(model), explanation: view?.explanation ?? "", time };
  document.title = `muster: ${sources}`;
  byId("source").textContent = {
    cluster: sources,
    files: `${sources}, after one simulated scheduling pass`,
    simulation: `Simulation of ${sources}, ${formatDuration(model.end)} of virtual time`,
  }[model.mode];
  // Where no job is left waiting, the timeline says more than the table.
  if (hasTimeline(model) && !view.gangs.some(isPending)) byId("main").append(byId("gangs"), byId("side"));
  byId("nodes-title").textContent = model.mode === "cluster" ? "Nodes" : "Nodes, simulated";
  byId("notes").hidden = !model.notes;
  update(byId("notes-text"), [new Text(model.notes)]);
  byId("later").hidden = !model.later;
  update(byId("later"), [new Text(model.later)]);
  byId("clock").hidden = byId("history").hidden = byId("sizes").hidden = !hasTimeline(model);
  byId("colour-menu").hidden = model.mode === "simulation";
  byId("main").hidden = false;
  const namespaces = [...new Set(view.gangs.map(({ namespace }) => namespace))].sort(compareNames);
  setOptions("namespace", ["", ...namespaces], "", "All namespaces");
  buildMap(model);
  renderAmounts();
  renderSelection();
}

function regroup() {
  openedRows.length = 0;
  buildMap(view.model);
  renderGangs();
}

/** Opens a merged row of the plan, or goes back. @param {MouseEvent} event */
function onPlanClick({ target }) {
  const button = target instanceof Element && target.closest("button");
  if (!button) return;
  if (button === byId("plan-back")) openedRows.pop();
  else openedRows.push({ name: button.name, nodes: new Set(button.value.split(" ")) });
  renderGangs();
  byId("plan-lanes").scrollTop = 0;
  byId(openedRows.length ? "plan-back" : "plan-span").focus({ preventScroll: true });
}

function filterChanged() {
  rowLimit = PAGE_ROWS;
  renderGangs();
}

/** @param {MouseEvent} event */
function onHeadingClick({ target }) {
  const button = target instanceof Element && target.closest("th")?.querySelector("button");
  if (!button) return;
  rowOrder = nextOrder(rowOrder, button.value);
  saveAddress();
  renderGangs();
  byId("job-table").scrollTop = 0;
}

/** @param {MouseEvent} event */
function onMapPointer({ type, target }) {
  if (!(target instanceof HTMLElement) || !target.dataset.node) return;
  const node = Number(target.dataset.node);
  target.title = describeNode(view, node);
  if (type !== "click") return;
  control("search").value = view.model.nodes[node].name;
  filterChanged();
}

/** @param {MouseEvent} event */
function onChartClick({ target, clientX }) {
  const chart = target instanceof Element && target.closest(".chart")?.getBoundingClientRect();
  if (chart) setTime(Math.min(Math.max((clientX - chart.left) / chart.width, 0), 1) * view.model.end);
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  if (!view || event.target === byId("search") || event.ctrlKey || event.metaKey) return;
  if (event.key === "Escape") select("");
  if (event.key === "/") {
    event.preventDefault();
    byId("search").focus();
  }
}

function onAddressChange() {
  readAddress();
  if (!view) return;
  renderGangs();
  select(selectedId);
}

function listen() {
  const menus = { level: regroup, resource: renderAmounts, namespace: filterChanged, "plan-span": renderGangs };
  for (const [id, render] of Object.entries(menus)) {
    byId(id).addEventListener("change", () => {
      byId(id).dataset.chosen = "true";
      render();
      paintMap(view);
    });
  }
  byId("colour").addEventListener("change", () => {
    byId("colour").dataset.chosen = "true";
    paintMap(view);
  });
  byId("search").addEventListener("input", filterChanged);
  byId("search").addEventListener("keydown", moveInRows);
  byId("rows").addEventListener("keydown", moveInRows);
  byId("columns").addEventListener("keydown", moveInHeadings);
  byId("columns").addEventListener("click", onHeadingClick);
  byId("time").addEventListener("input", () => setTime((Number(control("time").value) / SLIDER_STEPS) * view.model.end));
  byId("plan").addEventListener("click", onPlanClick);
  byId("utilisation").addEventListener("click", onChartClick);
  window.addEventListener("resize", () => view && fitMap(view.model));
  byId("map").addEventListener("mouseover", onMapPointer);
  byId("map").addEventListener("click", onMapPointer);
  byId("expand").addEventListener("click", toggleTableHeight);
  byId("detail").addEventListener("click", ({ target }) => target instanceof Element && target.matches(".to-map") && showMarks());
  for (const id of ["more", "more-lanes"]) {
    byId(id).addEventListener("click", () => {
      rowLimit += PAGE_ROWS;
      renderGangs();
    });
  }
  window.addEventListener("hashchange", onAddressChange);
  document.addEventListener("keydown", onKey);
  document.addEventListener("click", ({ target }) => {
    const id = gangIdAt(target);
    if (typeof id === "string") select(id);
  });
}

/** @param {string} problem @param {number} age @param {number} forecastLag how much older the forecast is */
function showConnection(problem, age, forecastLag) {
  const forecast = forecastLag ? `, forecast ${formatDuration(age + forecastLag)} ago` : "";
  byId("problem").hidden = !problem;
  update(byId("problem"), [new Text(problem)]);
  byId("freshness").className = problem ? "bad" : "";
  byId("freshness").textContent = `${problem ? "Stale: last updated" : "Updated"} ${formatDuration(age)} ago${forecast}`;
}

/** A hidden tab does not poll, so no model is built for it. */
async function pollForever() {
  let version = "";
  let loadedAt = Date.now();
  /** @type {Model | undefined} */
  let forecast;
  const lag = () => (forecast && view ? view.model.now - forecast.now : 0);
  for (;;) {
    try {
      if (!version || !document.hidden) {
        const poll = /** @type {Poll} */ (await request("state", { version }));
        if (poll.model) {
          forecast = poll.model.lacksForecast ? poll.forecast ?? forecast : poll.model;
          if (poll.model.lacksForecast && forecast) addForecast(poll.model, forecast);
          show(poll.model);
        }
        version = poll.version;
        loadedAt = Date.now() - poll.age;
        const slow = poll.listing > SLOW_MS ? "The cluster is slow to answer, or unreachable." : "";
        showConnection(poll.problem || slow, poll.age, lag());
      }
    } catch (error) {
      showConnection(messageOf(error), Date.now() - loadedAt, lag());
    }
    await new Promise((resolve) => { setTimeout(resolve, POLL_MS); });
  }
}

readAddress();
listen();
const embedded = byId("model").textContent;
if (embedded) show(JSON.parse(embedded));
else pollForever();
