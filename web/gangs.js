// The table of jobs, and its order.

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {string} [id] for a column whose title can change
 * @property {string} className
 * @property {(gang: Gang) => Node | string | undefined} cell
 * @property {(gang: Gang) => boolean} [tells] whether this row needs the column; by default, if it has a cell
 * @property {(gang: Gang) => SortKey} [key] by default, the text of the cell
 *
 * @typedef {{column: string, descending: boolean}} Order An unknown column stands for the default order.
 */

/** Where the table is too narrow, these columns give way, in this order. The panel has their facts. */
const SPARE_COLUMNS = ["Domains", "Priority", "Bound", "Left", "Ran", "Arrived", "Models", "Health", "Team", "Wait", "Namespace",
  "Request", "User", "Place"];

/** Waiting for nodes is no fault. @param {Gang} gang */
function stateLabel({ state }) {
  return state && el("span", { Running: "good", Failing: "bad" }[state] ?? "dim", state);
}

/** The scheduler's verdict on a gang, unless that is only that it runs. @param {Gang} gang */
function healthOf({ group }) {
  return group?.health === "Running" ? undefined : group?.health;
}

/** @param {Gang} gang */
function formatStart({ startsInSeconds }) {
  return startsInSeconds === undefined ? undefined : formatFromNow(1000 * startsInSeconds);
}

/** With what the time rests on, as `muster explain` has it. @param {Gang} gang */
function startText(gang) {
  const start = formatStart(gang);
  if (!start) return gang.reason;
  return gang.basisText ? `${start}, if no other job arrives (${gang.basisText})` : start;
}

/** @param {Gang} gang */
function startCell(gang) {
  const start = formatStart(gang);
  return start && Object.assign(el("span", "", start), { title: startText(gang) });
}

/** @param {number | undefined} seconds */
function formatRunTime(seconds) {
  return seconds === undefined ? undefined : formatWait(1000 * seconds);
}

/** @param {Gang} gang */
function riskCell({ risk }) {
  if (!risk?.summary) return undefined;
  return Object.assign(el("div", risk.expectedEviction ? "bad" : "dim", risk.summary), { title: risk.text });
}

/** @param {Gang} gang */
function nameButton({ depth, label }) {
  const button = el("button", depth ? "child" : "", shortened(label, "job"));
  if (depth) button.style.paddingLeft = `${depth - 1}em`;
  return button;
}

/** The cause as a whole sentence. @param {Gang} gang */
function reasonOf({ sentence, hold, cause }) {
  return sentence ?? hold?.text ?? cause;
}

/** The cell has the short cause, and its tooltip the whole sentence. @param {Gang} gang */
function causeCell(gang) {
  const text = gang.cause ?? (gang.state === "Ended" ? gang.hold?.summary : undefined);
  return text ? Object.assign(el("div", "reason", text), { title: reasonOf(gang) }) : riskCell(gang);
}

/** @param {Gang} gang */
function placeText({ position, waitingJobs, team }) {
  return position && `${position} of ${waitingJobs} in ${team ? `queue ${team}` : "line"}`;
}

/** @param {Gang} gang */
function placeCell(gang) {
  return gang.position ? Object.assign(el("span", "", `${gang.position}/${gang.waitingJobs}`), { title: placeText(gang) }) : undefined;
}

/** @param {Domains} domains */
function domainsText({ key, count, unlabelledNodes }) {
  return `${count} of ${key}${unlabelledNodes ? `, and ${unlabelledNodes} node${unlabelledNodes > 1 ? "s" : ""} without it` : ""}`;
}

/** The cell counts the narrowest level, and its tooltip all of them. @param {Gang} gang */
function domainsCell({ domains }) {
  if (!domains) return undefined;
  const [{ count, unlabelledNodes }] = domains;
  return Object.assign(el("span", "", `${count}${unlabelledNodes ? "+?" : ""}`), { title: domains.map(domainsText).join("\n") });
}

/** @param {Gang} gang */
function modelsCell({ models = [] }) {
  return models.length > 1 ? Object.assign(el("span", "bad", "mixed"), { title: models.join("\n") }) : undefined;
}

/** A column is left out if no row has a value for it. @param {Model} model @returns {Column[]} */
function columnsOf(model) {
  const { name: resource } = chosenResource(model);
  const duration = (/** @type {number | undefined} */ ms) => (ms === undefined ? undefined : formatDuration(ms));
  const runTime = (/** @type {number | undefined} */ seconds) => formatRunTime(hasTimeline(model) ? undefined : seconds);
  return [
    { title: "Job", className: "name", cell: nameButton, key: ({ label }) => label },
    { title: "Namespace", className: "namespace wide", cell: ({ namespace }) => shortened(namespace, "namespace") },
    { title: "Team", className: "user wide", cell: ({ team }) => team && shortened(team, "team"),
      tells: ({ team, namespace }) => Boolean(team) && team !== namespace },
    { title: "User", className: "user wide", cell: ({ user, namespace }) => (user && user !== namespace ? shortened(user, "user") : undefined) },
    { title: hasTimeline(model) ? "State at the end" : "State", className: "", cell: stateLabel },
    { title: "Health", className: "wide", cell: healthOf },
    { title: "Bound", className: "number wide", cell: ({ pods, waitingPods = 0 }) => (pods ? `${pods - waitingPods}/${pods}` : undefined) },
    { title: unitName(resource), id: "Request", className: "number wide", key: (gang) => requestOf(gang, resource) || undefined,
      cell: (gang) => (requestOf(gang, resource) ? formatAmount(resource, requestOf(gang, resource)) : undefined) },
    { title: "Domains", className: "number wide", cell: domainsCell },
    { title: "Models", className: "wide", cell: modelsCell },
    { title: "Priority", className: "number wide", cell: ({ priority }) => priority?.toString(), key: ({ priority }) => priority },
    { title: "Arrived", className: "number wide", key: ({ spans }) => spans[0]?.from,
      cell: ({ spans }) => duration(hasTimeline(model) ? spans[0]?.from : undefined) },
    { title: "Ran", className: "number wide run-time", cell: ({ ranSeconds }) => runTime(ranSeconds), key: ({ ranSeconds }) => ranSeconds },
    { title: "Left", className: "number wide run-time", cell: ({ secondsLeft }) => runTime(secondsLeft), key: ({ secondsLeft }) => secondsLeft },
    { title: "Wait", className: hasTimeline(model) ? "number" : "number wide", key: ({ wait }) => wait, cell: ({ wait }) => duration(wait) },
    { title: "Place", className: "number wide", cell: placeCell, key: ({ position, team = "" }) => position && `${team} ${position}` },
    { title: "Est. start", className: "number", cell: startCell, key: ({ startsInSeconds }) => startsInSeconds },
    { title: "Cause", className: "why", cell: causeCell },
  ];
}

/** @param {Column} column */
function columnId({ id, title }) {
  return id ?? title;
}

/** @param {Column} column @param {Gang} gang @returns {SortKey} */
function sortKey({ key, cell }, gang) {
  if (key) return key(gang);
  const content = cell(gang);
  return content instanceof Node ? content.textContent ?? undefined : content;
}

/**
 * A tree moves with its root. Names break ties, so that an update does not shuffle equal rows.
 * @param {Model} model @param {Gang[]} gangs in tree order @param {Order} order
 */
function sortGangs(model, gangs, order) {
  const column = columnsOf(model).find((each) => columnId(each) === order.column);
  if (!column) return gangs;
  return [...groupBy(gangs, ({ rootId }) => rootId).values()]
    .map((tree) => ({ tree, key: sortKey(column, tree[0]), name: `${tree[0].label} ${tree[0].id}` }))
    .sort((a, b) => compareKeys(a.key, b.key, order.descending) || compareNames(a.name, b.name))
    .flatMap(({ tree }) => tree);
}

/** A heading cycles through ascending, descending and the default order. @param {Order} order @param {string} column */
function nextOrder(order, column) {
  if (order.column !== column) return { column, descending: false };
  return order.descending ? { column: "", descending: false } : { column, descending: true };
}

function headingButtons() {
  return [...byId("columns").querySelectorAll("button")];
}

/** The headings are one tab stop; the arrow keys move between them. @param {Column[]} columns @param {Order} order */
function renderHeadings(columns, order) {
  const sorted = columns.find((column) => columnId(column) === order.column);
  update(byId("columns"), columns.map((column) => {
    const button = Object.assign(el("button", "", column.title),
      { value: columnId(column), tabIndex: column === (sorted ?? columns[0]) ? 0 : -1 });
    const heading = keyed(columnId(column), el("th", column.className, button));
    if (column === sorted) heading.setAttribute("aria-sort", order.descending ? "descending" : "ascending");
    return heading;
  }));
}

/** @param {KeyboardEvent} event */
function moveInHeadings(event) {
  const buttons = headingButtons().filter(({ offsetParent }) => offsetParent); // A narrow window hides some.
  const at = buttons.findIndex((button) => button === event.target);
  const next = { ArrowRight: buttons[at + 1], ArrowLeft: buttons[at - 1], ArrowDown: rowButtons()[0] }[event.key];
  if (!next || event.altKey) return;
  event.preventDefault();
  next.focus();
}

/** The id of the gang whose row or lane contains `target`. @param {EventTarget | null} target */
function gangIdAt(target) {
  return target instanceof Element ? target.closest("[data-gang]")?.getAttribute("data-gang") : undefined;
}

function rowButtons() {
  return [...byId("rows").querySelectorAll("button")];
}

/** @param {string | null | undefined} id */
function rowButton(id) {
  return rowButtons().find((button) => gangIdAt(button) === id);
}

/** A search keeps the height, or a click on a node would move the map from under the pointer. @param {boolean} filtered */
function keepTableHeight(filtered) {
  const box = byId("job-table");
  box.style.minHeight = filtered ? `min(${box.getBoundingClientRect().height}px, var(--tallest))` : "";
}

function toggleTableHeight() {
  const expanded = byId("gangs").classList.toggle("expanded");
  byId("expand").setAttribute("aria-pressed", String(expanded));
  byId("gangs").scrollIntoView({ block: "nearest" });
}

/** Scrolls the table, but not the page, to the selected job. */
function revealRow() {
  const box = byId("job-table");
  const row = box.querySelector(".selected")?.getBoundingClientRect();
  if (!row) return;
  const top = box.getBoundingClientRect().top;
  const above = top + byId("columns").offsetHeight - row.top;
  const below = row.bottom - top - box.clientHeight;
  if (above > 0) box.scrollTop -= Math.ceil(above);
  else if (below > 0) box.scrollTop += Math.ceil(below);
}

/** Hides columns until the table needs no sideways scrolling. @param {Column[]} columns @param {Order} order */
function fitColumns(columns, order) {
  const box = byId("job-table");
  for (const id of SPARE_COLUMNS.filter((each) => each !== order.column)) {
    const index = columns.findIndex((column) => columnId(column) === id);
    if (index < 0) continue;
    if (box.scrollWidth <= box.clientWidth) return;
    for (const row of box.querySelectorAll("tr")) row.cells[index].hidden = true;
  }
}

/** @param {Gang[]} gangs all @param {Found} found @param {number} shown jobs */
function countText(gangs, { exact, partial }, shown) {
  const [exactJobs, others] = [exact, partial].map((some) => rootsOf(some).length);
  if (!exactJobs && !others) return gangs.length ? "No job matches." : "No jobs.";
  const byName = others ? `; the last ${others > 1 ? `${formatNumber(others)} match` : "matches"} only by name` : "";
  return `Showing ${formatNumber(shown)} of ${formatNumber(exactJobs + others)}${byName}`;
}

/** The selected job has a row even beyond the limit. @param {View} view @param {Found} found @param {number} limit @param {Order} order */
function renderRows({ model, gangs, selected }, found, limit, order) {
  const focused = gangIdAt(byId("rows").querySelector(":focus"));
  const sorted = [found.exact, found.partial].flatMap((some) => sortGangs(model, some, order));
  const first = new Set(rootsOf(sorted).slice(0, limit).map(({ id }) => id));
  const shown = sorted.filter(({ rootId }) => first.has(rootId) || rootId === selected?.rootId);
  const columns = columnsOf(model).filter(({ cell, tells }, i) => !i || sorted.some(tells ?? cell));
  keepTableHeight(sorted.length < gangs.length);
  renderHeadings(columns, order);
  update(byId("rows"), shown.map((gang) => {
    const row = el("tr", gang === sorted[found.exact.length] ? "partial" : "",
      ...columns.map(({ className, cell }) => el("td", className, cell(gang) ?? NOTHING)));
    row.dataset.gang = gang.id;
    return row;
  }));
  fitColumns(columns, order);
  rowButton(focused)?.focus({ preventScroll: true });
  byId("more").hidden = shown.length === sorted.length;
  update(byId("count"), [new Text(countText(gangs, found, rootsOf(shown).length))]);
}

/** The table is one tab stop; the arrow keys move within it. @param {Gang | undefined} selected */
function markSelected(selected) {
  for (const element of document.querySelectorAll(":is(#rows, #plan, #timeline) [data-gang]")) {
    element.classList.toggle("selected", gangIdAt(element) === selected?.id);
  }
  const current = rowButton(selected?.id);
  rowButtons().forEach((button, i) => {
    button.tabIndex = (current ? button === current : i === 0) ? 0 : -1;
    button.setAttribute("aria-current", String(button === current));
  });
}

/** @param {KeyboardEvent} event */
function moveInRows(event) {
  const buttons = rowButtons();
  const at = buttons.findIndex((button) => button === event.target);
  const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: buttons.length - 1 }[event.key];
  if (next === undefined || (at < 0 && event.key !== "ArrowDown")) return;
  event.preventDefault();
  buttons[next]?.focus();
}
