// The scheduler's accounts: the GPU hours of each team and user, by month.

/**
 * @typedef {{month: string, team: string, user: string, jobs: number, gpuHours: number, evictions: number,
 *   weightedGPUHours: number | null}} Total
 * @typedef {{totals: Total[], notes: string[]}} Accounts `muster history -o json` by month, team and user
 */

/** @param {Total[]} totals @param {"jobs" | "gpuHours" | "weightedGPUHours" | "evictions"} key */
function sumOf(totals, key) {
  return totals.reduce((sum, total) => sum + (total[key] ?? 0), 0);
}

/** @param {Node} name @param {Total[]} own @param {number} whole the month's GPU hours @param {boolean} weighted */
function accountRow(name, own, whole, weighted) {
  const hours = sumOf(own, "gpuHours");
  return numberRow(name, [formatNumber(hours), ...(weighted ? [formatNumber(sumOf(own, "weightedGPUHours"))] : []),
    whole ? `${formatNumber((100 * hours) / whole)}%` : NOTHING,
    formatNumber(sumOf(own, "jobs")), formatNumber(sumOf(own, "evictions"))]);
}

/** The search leaves the teams and users that it names, if it names any. @param {Accounts | undefined} accounts */
function renderAccounts(accounts) {
  byId("accounts").hidden = !accounts?.totals.length;
  if (!accounts?.totals.length) return;
  const months = [...new Set(accounts.totals.map(({ month }) => month))].reverse();
  setOptions("month", months, months[0]);
  const totals = accounts.totals.filter(({ month }) => month === control("month").value);
  const named = new Set(searchWords().flatMap((word) => totalsForWord(totals, word)));
  const whole = sumOf(totals, "gpuHours");
  const weighted = totals.some(({ gpuHours, weightedGPUHours }) => Math.abs((weightedGPUHours ?? gpuHours) - gpuHours) > 0.01);
  byId("weighted").hidden = !weighted;
  setKnownNames("account", totals.map(({ user }) => user ?? ""));
  const teams = [...groupBy(totals, ({ team }) => team)].sort(([, a], [, b]) => sumOf(b, "gpuHours") - sumOf(a, "gpuHours"));
  update(byId("account-rows"), teams.flatMap(([team, own]) => {
    const users = own.filter((total) => !named.size || named.has(total));
    if (!users.length) return [];
    return [accountRow(el("b", "", team), own, whole, weighted),
      ...users.map((total) => accountRow(el("div", "child", shortened(total.user ?? NOTHING, "account")), [total], whole, weighted))];
  }));
  update(byId("accounts-notes"), [new Text(accounts.notes.join(" "))]);
}
