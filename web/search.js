// The search: which jobs each word selects.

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

/** Only a word that is nothing known is looked for in the texts. @param {View} view @param {string} word @returns {Gang[]} */
function gangsForWord({ model, gangs }, word) {
  const state = STATES.find((each) => each.toLowerCase() === (word === "pending" ? "waiting" : word));
  const teams = teamsBelow(model, word);
  const isNode = model.nodes.some(({ name }) => name === word);
  /** @param {Gang} gang */
  const isOnNode = ({ nodes, phases }) => nodes?.includes(word) || phases?.some((phase) => phase.nodes.includes(word));
  const exact = gangs.filter((gang) => (state && gang.state === state) || gang.namespace === word ||
    gang.user?.toLowerCase() === word || teams.includes(gang.team ?? "") || (isNode && isOnNode(gang)) ||
    (word.includes("/") && isNamed(gang, word)));
  if (exact.length || state || teams.length || isNode) return exact;
  return gangs.filter((gang) => textOf(gang).includes(word) || isNamed(gang, word));
}

/** The jobs, with their groups, that the namespace and all words select. @param {View} view */
function filterGangs(view) {
  const namespace = control("namespace").value;
  const selections = control("search").value.toLowerCase().split(/\s+/).filter(Boolean)
    .map((word) => new Set(gangsForWord(view, word).map(({ rootId }) => rootId)));
  return view.gangs.filter((gang) => (!namespace || gang.namespace === namespace) && selections.every((ids) => ids.has(gang.rootId)));
}
