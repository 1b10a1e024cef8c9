// Elements and formatting. Text reaches the document only as text nodes.
"use strict";

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string} className
 * @param {...(Node | string)} children
 */
function el(tag, className, ...children) {
  const element = document.createElement(tag);
  if (className) element.className = className;
  element.append(...children);
  return element;
}

/** @param {string} id */
function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error(`no element #${id}`);
  return element;
}

/** @param {string} id */
function control(id) {
  return /** @type {HTMLInputElement | HTMLSelectElement} */ (byId(id));
}

/** Changes only the middle that differs, so that a selection in the rest stays. @param {Text} old @param {string} text */
function patchText(old, text) {
  const most = Math.min(old.length, text.length);
  let [head, tail] = [0, 0];
  while (head < most && old.data[head] === text[head]) head++;
  while (tail < most - head && old.data.at(-1 - tail) === text.at(-1 - tail)) tail++;
  old.replaceData(head, old.length - head - tail, text.slice(head, text.length - tail));
}

/** @param {HTMLElement} old @param {HTMLElement} fresh */
function patchElement(old, fresh) {
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) === value) continue;
    if (name === "style") old.style.cssText = value; // The Content-Security-Policy forbids the attribute.
    else old.setAttribute(name, value);
  }
  update(old, [...fresh.childNodes]);
}

/** Nodes with the same key stand for the same thing. @param {Node} node */
function keyOfNode(node) {
  if (!(node instanceof HTMLElement)) return node.nodeName;
  return [node.nodeName, node.id, node.dataset.key ?? node.dataset.gang].join(" ");
}

/**
 * Changes the content in place, so that an update keeps focus, selected text and scrolling.
 * @param {HTMLElement} parent
 * @param {Node[]} children
 */
function update(parent, children) {
  const spare = groupBy([...parent.childNodes].reverse(), keyOfNode);
  const nodes = children.map((child) => {
    const old = spare.get(keyOfNode(child))?.pop();
    if (!old || old.isEqualNode(child)) return old ?? child;
    if (old instanceof HTMLElement) patchElement(old, /** @type {HTMLElement} */ (child));
    else patchText(/** @type {Text} */ (old), child.textContent ?? "");
    return old;
  });
  for (const unused of [...spare.values()].flat()) unused.remove();
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/** Lets an update find the element again when others appear before it. @template {HTMLElement} E @param {string} key @param {E} element */
function keyed(key, element) {
  element.dataset.key = key;
  return element;
}

/**
 * Fills a menu, keeping the user's choice while it exists. The empty value reads `emptyLabel`.
 * @param {string} id
 * @param {string[]} values
 * @param {string} initial
 */
function setOptions(id, values, initial, emptyLabel = "") {
  const select = control(id);
  const value = select.dataset.chosen && values.includes(select.value) ? select.value : initial;
  update(select, values.map((each) => new Option(each || emptyLabel, each)));
  if (select.value !== value) select.value = value;
}

/**
 * @template Item, Key
 * @param {Item[]} items
 * @param {(item: Item) => Key} keyOf
 */
function groupBy(items, keyOf) {
  /** @type {Map<Key, Item[]>} */
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

const NOTHING = "\u2013";
const GPUS = "GPUs";
const compareNames = new Intl.Collator("en", { numeric: true }).compare;
const formatNumber = new Intl.NumberFormat("en", { maximumFractionDigits: 1 }).format;
const formatParts = new Intl.NumberFormat("en", { maximumFractionDigits: 3 }).format;

/** @typedef {string | number | undefined} SortKey */

/** Missing values come last in both directions. @param {SortKey} a @param {SortKey} b @param {boolean} descending */
function compareKeys(a, b, descending = false) {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  const order = typeof a === "number" && typeof b === "number" ? a - b : compareNames(String(a), String(b));
  return descending ? -order : order;
}

/** The two largest units: "1h 5m". @param {number} ms */
function formatDuration(ms) {
  const s = Math.round(ms / 1000);
  const parts = [s / 86400, (s / 3600) % 24, (s / 60) % 60, s % 60].map(Math.floor);
  const first = parts.findIndex((part) => part > 0);
  if (first < 0) return "0s";
  return [first, first + 1].filter((i) => parts[i]).map((i) => parts[i] + "dhms"[i]).join(" ");
}

/** From two minutes on, in whole minutes, as the commands round it. @param {number} ms */
function formatWait(ms) {
  const unit = ms < 120000 ? 1000 : 60000;
  return formatDuration(Math.round(ms / unit) * unit);
}

/** @param {number} ms */
function formatFromNow(ms) {
  return ms < 2000 ? "now" : `in ${formatWait(ms)}`;
}

/** @param {string} resource */
function isBytes(resource) {
  return /^(memory$|ephemeral-storage$|hugepages-)/.test(resource);
}

/** @param {string} resource @param {number} amount */
function formatAmount(resource, amount) {
  if (unitName(resource) === GPUS) return formatParts(amount);
  return isBytes(resource) ? `${formatNumber(amount / 2 ** 30)} GiB` : formatNumber(resource === "cpu" ? amount / 1000 : amount);
}

/** @param {string} resource @param {number} used @param {number} capacity */
function formatUse(resource, used, capacity) {
  return `${formatAmount(resource, used).replace(" GiB", "")}/${formatAmount(resource, capacity)}`;
}

/** For headings. @param {string} resource */
function unitName(resource) {
  return /\/gpu$|^gpu\./.test(resource) ? GPUS : resource === "cpu" ? "CPUs" : resource;
}
