// The page's state, its address and its events.

const PAGE_ROWS = 200;
const SLIDER_STEPS = 1000;
const PATIENCE_MS = 3000;
const SLOW_EXPLANATION = "This explanation is slow, and still being worked out.";

const embedded = byId("model").textContent;
/** A shared view's address is sent to people who have to log in first, which loses a fragment. */
const ADDRESS_MARK = embedded || TOKEN ? "#" : "?";

/** @type {View} */
let view;
let rowLimit = PAGE_ROWS;
let selectedId = "";
/** @type {Order} */
let rowOrder;
/** @type {Accounts | undefined} */
let accounts;
/** The request for an explanation that is under way. @type {AbortController | undefined} */
let explaining;
/** Whether the model has changed during that request. */
let explainsAgain = false;
let explanationFailed = false;

function readAddress() {
  const state = new URLSearchParams(location.hash.slice(1) || location.search);
  const namespace = state.get("namespace") ?? "";
  selectedId = state.get("job") ?? "";
  rowOrder = { column: state.get("sort") ?? "", descending: state.get("order") === "descending" };
  control("search").value = state.get("search") ?? "";
  if (!view) setOptions("namespace", [namespace], namespace);
  control("namespace").value = namespace;
  byId("namespace").dataset.chosen = "true";
}

/** The address keeps what the table shows, so that it survives a reload. @param {boolean} isStep whether Back undoes it */
function saveAddress(isStep = false) {
  const state = { job: selectedId, search: control("search").value, namespace: control("namespace").value,
    sort: rowOrder.column, order: rowOrder.descending ? "descending" : "" };
  const text = String(new URLSearchParams(Object.entries(state).filter(([, value]) => value))).replaceAll("%2F", "/");
  history[isStep ? "pushState" : "replaceState"](null, "", ADDRESS_MARK + text);
}

function renderGangs() {
  const found = searchGangs(view);
  const matching = [...found.exact, ...found.partial];
  renderRows(view, found, rowLimit, rowOrder);
  renderCauses(view.model, matching);
  renderPlan(view, matching);
  if (hasTimeline(view.model)) {
    renderTimeline(matching, rowLimit, view.model.end);
    renderWaits(matching);
  }
  markSelected(view.selected);
}

/** @param {Accounts | undefined} fetched */
function showAccounts(fetched) {
  accounts = fetched;
  renderAccounts(accounts);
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

function selectedJob() {
  return view.gangs.find(({ id }) => id === view.selected?.rootId);
}

/** @param {Explanation | string} explanation */
function showExplanation(explanation) {
  const isFirst = typeof view.explanation === "string";
  view.explanation = explanation;
  paintMap(view);
  renderDetail(view);
  if (isFirst) revealMembers();
}

/** The server computes it anew only if the job has changed. Meanwhile the last one stays, unless it has another cause. */
async function renewExplanation() {
  const job = selectedJob();
  explainsAgain = Boolean(explaining);
  explanationFailed = false;
  if (explaining || !job?.subject) return;
  const own = explaining = new AbortController();
  const stays = typeof view.explanation !== "string" && view.explanation.rowCause === job.cause;
  const onDelay = (/** @type {string} */ why) => stays || own.signal.aborted || showExplanation(why);
  const timer = setTimeout(onDelay, PATIENCE_MS, SLOW_EXPLANATION);
  const answer = await fetchExplanation({ ...job.subject, renews: stays ? "true" : "" }, own.signal, onDelay).catch(messageOf);
  clearTimeout(timer);
  if (own.signal.aborted) return;
  explaining = undefined;
  explanationFailed = typeof answer === "string";
  showExplanation(typeof answer === "string" ? answer : { ...answer, rowCause: job.cause });
  if (explainsAgain || (typeof answer !== "string" && answer.brief)) renewExplanation();
}

function dropExplanation() {
  explaining?.abort();
  explaining = undefined;
  view.explanation = "";
}

function renderSelection() {
  const gang = view.selected;
  const job = selectedJob();
  showAbsence(Boolean(selectedId) && !gang);
  if (!job?.subject) dropExplanation();
  else if (embedded) view.explanation = job.explanation ?? "A report explains only the first of many waiting jobs; muster simulate --explain covers all.";
  else view.explanation ||= "Explaining\u2026";
  setTime(gang ? timeFor(gang) : view.time);
}

function findSelected() {
  view.selected = view.gangs.find(({ id }) => id === selectedId);
  // The panel narrows the table, which has to know that before it chooses its columns.
  byId("main").classList.toggle("selecting", Boolean(view.selected));
}

function selectionChanged() {
  dropExplanation();
  findSelected();
  byId("side").scrollTop = 0;
  renderGangs();
  renderSelection();
  revealRow();
  revealMembers();
  revealBars();
  if (!embedded) renewExplanation();
}

/** @param {string} id empty: none */
function select(id) {
  if (!id) rowButton(selectedId)?.focus({ preventScroll: true });
  const isStep = id !== selectedId;
  selectedId = id;
  saveAddress(isStep);
  selectionChanged();
}

/** @param {Model} model @param {Gang[]} gangs */
function learnNames(model, gangs) {
  setKnownNames("job", gangs.map(({ label }) => label));
  setKnownNames("bar", (model.plan?.items ?? []).map(barName));
  setKnownNames("user", gangs.flatMap(({ user }) => user ?? []));
  setKnownNames("team", gangs.flatMap(({ team }) => team ?? []));
  setKnownNames("namespace", [...gangs.map(({ namespace }) => namespace), ...model.namespaces.map(({ name }) => name)]);
  setKnownNames("node", model.nodes.map(({ name }) => name));
}

/** @param {Model} model */
function show(model) {
  const sources = model.sources.join(", ");
  const isFirst = !view;
  fillNodeMenus(model);
  // A cluster that ends empty is shown at its peak.
  const { total } = chosenResource(model);
  const peak = total.reduce((best, point) => (point[1] > best[1] ? point : best), [model.end, 0, 0]);
  const time = useAt(total, model.end).used ? model.end : peak[0];
  view = { model, gangs: gangsOf(model), explanation: view?.explanation ?? "", time };
  learnNames(model, view.gangs);
  findSelected();
  document.title = sources ? `muster: ${sources}` : "muster";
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
  const namespaces = new Set(["", control("namespace").value, ...view.gangs.map(({ namespace }) => namespace)]);
  setOptions("namespace", [...namespaces].sort(compareNames), "", "All namespaces");
  buildMap(model);
  renderAmounts();
  renderSelection();
  if (isFirst) revealRow();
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
  openedRows.length = 0;
  saveAddress();
  renderGangs();
  renderAccounts(accounts);
  renderNodeFacts(view);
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
  byId("node-facts").scrollIntoView({ block: "nearest" });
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
  renderAccounts(accounts);
  selectionChanged();
}

function listen() {
  const menus = { level: regroup, resource: renderAmounts, namespace: filterChanged, "plan-span": renderGangs,
    month: () => renderAccounts(accounts) };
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
  window.addEventListener("resize", () => {
    if (!view) return;
    renderGangs();
    fitMap(view.model);
  });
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
  window.addEventListener("popstate", onAddressChange);
  document.addEventListener("keydown", onKey);
  document.addEventListener("click", ({ target }) => {
    const id = gangIdAt(target);
    if (typeof id === "string") select(id);
  });
}

readAddress();
listen();
if (embedded) show(JSON.parse(embedded));
else pollForever();
