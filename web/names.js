// Long names where they do not fit. A name keeps the parts that tell it from the others of its sort.

/** So many characters around a difference stay, as far as its word goes. */
const CONTEXT = { before: 6, after: 8 };
/** An ellipsis would save nothing on a part this short. */
const SHORTEST_GAP = 3;
/** A name this short fits everywhere. */
const WHOLE_LENGTH = 12;
const WORD_END = /[-_/@ ]|\.(?!\d)/;

/** By sort, such as "job": the names in order, and what each has in common with the one before.
 * @type {Map<string, {places: Map<string, number>, common: number[]}>} */
const knownNames = new Map();

/** @param {string} sort @param {string[]} names */
function setKnownNames(sort, names) {
  const sorted = [...new Set(names)].sort();
  const common = sorted.map((name, i) => {
    let length = 0;
    while (length < name.length && name[length] === sorted[i - 1]?.[length]) length++;
    return length;
  });
  knownNames.set(sort, { places: new Map(sorted.map((name, i) => [name, i])), common });
}

/** The positions at which some other name first differs from this one. @param {string} name @param {string} sort */
function forksOf(name, sort) {
  const { places, common = [] } = knownNames.get(sort) ?? {};
  const place = places?.get(name);
  /** @type {Set<number>} */
  const forks = new Set();
  if (place === undefined) return [];
  for (let i = place, least = Infinity; i > 0 && least; i--) forks.add(least = Math.min(least, common[i]));
  for (let i = place + 1, least = Infinity; i < common.length && least; i++) forks.add(least = Math.min(least, common[i]));
  return [...forks].sort((a, b) => a - b);
}

/** The words at the forks, with those that nearly touch joined. @param {string} name @param {string} sort */
function tellingRanges(name, sort) {
  /** @type {{from: number, to: number}[]} */
  const ranges = [];
  const endsWord = (/** @type {number} */ at) => name.slice(at, at + 2).search(WORD_END) === 0;
  for (const fork of forksOf(name, sort)) {
    let [from, to] = [Math.min(fork, name.length - 1), Math.min(fork + 1, name.length)];
    while (from > 0 && fork - from < CONTEXT.before && !endsWord(from - 1)) from--;
    while (to < name.length && to - fork < CONTEXT.after && !endsWord(to)) to++;
    if (from < SHORTEST_GAP) from = 0;
    if (name.length - to < SHORTEST_GAP) to = name.length;
    const last = ranges.at(-1);
    if (last && from <= last.to) last.to = Math.max(last.to, to);
    else if (last && from - last.to < SHORTEST_GAP) ranges.push({ from: last.to, to });
    else ranges.push({ from, to });
  }
  return ranges;
}

/** @param {string} name @param {string} sort as given to setKnownNames; without one, the name loses its end */
function shortened(name, sort = "") {
  const element = Object.assign(el("span", "short"), { title: name });
  if (name.length <= WHOLE_LENGTH) {
    element.append(name);
    return element;
  }
  let at = 0;
  for (const { from, to } of tellingRanges(name, sort)) {
    if (from > at) element.append(el("span", "spare", name.slice(at, from)));
    element.append(el("span", "", name.slice(from, to)));
    at = to;
  }
  if (at < name.length) element.append(el("span", "spare", name.slice(at)));
  return element;
}
