// The search: which jobs each word selects.

/** @typedef {{exact: Gang[], partial: Gang[]}} Found Each is in tree order. */

/** The kind and name of everything that the commands print for a row. @param {Gang} gang */
function namesOf({ job, depth, group, podNames = [] }) {
  const names = depth ? [] : [job];
  if (group) names.push(`${group.kind}/${group.name}`, `pg/${group.name}`, group.label);
  if (group?.parent) names.push(`${COMPOSITE}/${group.parent}`);
  return [...names, ...podNames.map((pod) => `pod/${pod}`)].map((name) => name.toLowerCase().split("/"));
}

/** Whether the word is a whole name, alone or after its kind, its namespace or both. @param {Gang} gang @param {string} word */
function isNamed(gang, word) {
  const prefixes = word.split("/");
  const last = prefixes.pop();
  return namesOf(gang).some(([kind, name]) =>
    name === last && prefixes.every((prefix) => prefix === gang.namespace || prefix.split(".")[0] === kind.split(".")[0]));
}

/** A part of a login as a user's name has it; see deploy/templates/users.yaml. @param {string} word */
function spelledAsUser(word) {
  return word.replaceAll("@", "_at_").replaceAll(":", "__");
}

/** Whether the word is the user's name or login. A name with a hash has only the login's last words.
 * @param {string} word @param {string | undefined} user */
function namesUser(word, user) {
  const name = user?.toLowerCase() ?? "";
  const stem = /^(.+)--[0-9a-f]{12}$/.exec(name)?.[1];
  if (stem && stem === word.split(/[/#]/).at(-1)?.match(/[a-z0-9]+/g)?.join(".").slice(0, 49)) return true;
  return name === word || name === spelledAsUser(word);
}

/** @param {string | undefined} user @param {string} word */
function userContains(user, word) {
  return [word, spelledAsUser(word)].some((part) => user?.toLowerCase().includes(part));
}

/** @param {Gang} gang */
function textOf(gang) {
  const { id, label, namespace, user, team, state, group, cause, hold, risk } = gang;
  return [id, label, `${namespace}/${id.split("/").at(-1)}`, user, team, state, healthOf(gang), group?.label, cause, reasonOf(gang),
    hold?.reported, risk?.summary].join(" ").toLowerCase();
}

/** The team and those below it. @param {Model} model @param {string} word */
function teamsBelow({ status }, word) {
  const queues = status.teamQueues?.queues ?? [];
  const first = queues.findIndex(({ name }) => name.toLowerCase() === word);
  if (first < 0) return [];
  const end = queues.findIndex(({ depth }, i) => i > first && depth <= queues[first].depth);
  return queues.slice(first, end < 0 ? undefined : end).map(({ name }) => name);
}

/** The nodes that have this name, or lie in a rack, zone or other domain of this name. @param {Model} model @param {string} word */
function nodesForWord(model, word) {
  const levels = [...topologyLevels(model), chosenLevel(model) ?? []].flat()
    .map(({ values, byNode }) => ({ byNode, wanted: values.findIndex((value) => value.toLowerCase() === word) }));
  return new Set(model.nodes.flatMap(({ name }, node) =>
    (name === word || levels.some(({ byNode, wanted }) => byNode[node] === wanted) ? [name] : [])));
}

/** Whether the word is the job's state, namespace, user or name, or one of the teams. @param {Model} model @param {string} word */
function exactTest(model, word) {
  const state = STATES.find((each) => each.toLowerCase() === (word === "pending" ? "waiting" : word));
  const teams = teamsBelow(model, word);
  const test = (/** @type {Gang} */ gang) => (state && gang.state === state) || gang.namespace === word ||
    namesUser(word, gang.user) || teams.includes(gang.team ?? "") || (word.includes("/") && isNamed(gang, word));
  return { test, isState: Boolean(state), isTeam: teams.length > 0 };
}

/**
 * Only a word that is nothing known is looked for in all texts. Any other also finds the jobs that have it in their own
 * names, unless it is a state, a place or a whole name.
 * @param {View} view @param {string} word
 */
function gangsForWord({ model, gangs }, word) {
  const { test, isState, isTeam } = exactTest(model, word);
  const places = nodesForWord(model, word);
  /** @param {Gang} gang */
  const isThere = ({ nodes, phases = [] }) => [nodes, ...phases.map((phase) => phase.nodes)].some((own) => own?.some((node) => places.has(node)));
  const exact = gangs.filter((gang) => test(gang) || (places.size && isThere(gang)));
  if (!exact.length && !isState && !isTeam && !places.size) {
    return { exact: gangs.filter((gang) => textOf(gang).includes(word) || userContains(gang.user, word) || isNamed(gang, word)), partial: [] };
  }
  const isWhole = isState || places.size || word.includes("/");
  return { exact, partial: isWhole ? [] : gangs.filter(({ label }) => label.slice(label.indexOf("/") + 1).toLowerCase().includes(word)) };
}

function searchWords() {
  return control("search").value.toLowerCase().split(/\s+/).filter(Boolean);
}

/** The rows of the accounts whose team or user is the word, or else those whose user has it. @param {Total[]} totals @param {string} word */
function totalsForWord(totals, word) {
  const exact = totals.filter(({ team, user }) => team?.toLowerCase() === word || namesUser(word, user));
  return exact.length ? exact : totals.filter(({ user }) => userContains(user, word));
}

/** The nodes of a rack or other domain, if the search is just its name and names no job's owner. @param {View} view */
function searchedDomain({ model, gangs }) {
  const [word, ...others] = searchWords();
  if (!word || others.length || gangs.some(exactTest(model, word).test)) return undefined;
  const nodes = nodesForWord(model, word);
  return nodes.size && !nodes.has(word) ? { name: control("search").value.trim(), nodes } : undefined;
}

/** The jobs, with their groups, that the namespace and all words select. @param {View} view @returns {Found} */
function searchGangs(view) {
  const namespace = control("namespace").value;
  const rootIds = (/** @type {Gang[]} */ gangs) => new Set(gangs.map(({ rootId }) => rootId));
  const selections = searchWords().map((word) => gangsForWord(view, word))
    .map(({ exact, partial }) => ({ exact: rootIds(exact), any: rootIds([...exact, ...partial]) }));
  const all = view.gangs.filter((gang) => (!namespace || gang.namespace === namespace) && selections.every(({ any }) => any.has(gang.rootId)));
  const byExactness = groupBy(all, ({ rootId }) => selections.every(({ exact }) => exact.has(rootId)));
  return { exact: byExactness.get(true) ?? [], partial: byExactness.get(false) ?? [] };
}
