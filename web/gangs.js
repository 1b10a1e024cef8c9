// The table of gangs and its filters.

const NOTHING = "\u2013";

/** @param {Gang} gang */
function stateLabel({ state }) {
  const good = ["Running", "Scheduled"].includes(state);
  const neutral = ["Ended", "Empty", "Gated", "Pending", "Terminating"].includes(state);
  return el("span", good ? "good" : neutral ? "dim" : "bad", state);
}

/** @param {Gang} gang @param {Model} model */
function formatStart(gang, model) {
  if (!gang.estimatedStart) return undefined;
  const left = Date.parse(gang.estimatedStart) - model.now;
  return left > 0 ? `in ${formatDuration(left)}` : "due";
}

/** The trees in which a gang matches the search and the namespace. @param {Gang[]} gangs */
function filterGangs(gangs) {
  const namespace = control("namespace").value;
  const words = control("search").value.toLowerCase().split(/\s+/).filter(Boolean);
  /** @param {Gang} gang */
  const matches = (gang) => {
    const text = [`${gang.namespace}/${gang.name}`, gang.state, gang.health, isPending(gang) ? "pending" : ""]
      .join(" ").toLowerCase();
    return (!namespace || gang.namespace === namespace) && words.every((word) =>
      text.includes(word) || gang.tracks.some(({ phases }) => phases.some(({ nodes }) => nodes.includes(word))));
  };
  const roots = new Set(gangs.filter(matches).map(({ rootId }) => rootId));
  return gangs.filter(({ rootId }) => roots.has(rootId));
}

/** @param {Gang} gang @param {Model} model */
function gangRow(gang, model) {
  const button = el("button", gang.depth ? "child" : "", gang.name);
  if (gang.depth) button.style.marginLeft = `${gang.depth - 1}em`;
  const row = el("tr", "",
    el("td", "", button),
    el("td", "wide", gang.namespace),
    el("td", "", stateLabel(gang)),
    el("td", isUnhealthy(gang) ? "wide bad" : "wide", gang.health ?? NOTHING),
    el("td", "number", gang.members ? `${gang.bound}/${gang.members}` : NOTHING),
    el("td", "number", gang.wait === undefined ? NOTHING : formatDuration(gang.wait)),
    el("td", "number wide", formatStart(gang, model) ?? NOTHING));
  row.dataset.gang = gang.id;
  return row;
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

/** @param {View} view @param {Gang[]} matching @param {number} limit */
function renderRows({ model, gangs }, matching, limit) {
  const focused = gangIdAt(document.activeElement);
  const shown = matching.slice(0, limit);
  byId("rows").replaceChildren(...shown.map((gang) => gangRow(gang, model)));
  rowButton(focused)?.focus({ preventScroll: true });
  byId("more").hidden = shown.length === matching.length;
  let count = `Showing ${formatNumber(shown.length)} of ${formatNumber(matching.length)}`;
  if (!matching.length) count = gangs.length ? "No gang matches." : "No gangs. Pods without a group are not listed.";
  update(byId("count"), [new Text(count)]);
}

/** The table is one tab stop; the arrow keys move within it. @param {Gang | undefined} selected */
function markSelected(selected) {
  for (const element of document.querySelectorAll("[data-gang]")) {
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
