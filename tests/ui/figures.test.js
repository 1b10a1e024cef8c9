// The page and the report have the figures of the commands. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { gang, job, manifest, muster, node, open, report, rowsOf, see, serve, storedAfter, texts } from "./support.js";

const NOTHING = "\u2013";
const nodes = (count, more = "") => ["--nodes", `${count}:cpu=96,memory=1Ti,nvidia.com/gpu=8${more}`];
const RACKS = ",label:example.com/rack=rack/4,label:example.com/block=block/8";

/** Most runs stop while jobs wait. `file` replaces the folder, and every command gets `settings`. */
const EXAMPLES = {
  backfill: { flags: [...nodes(2), "--until", "26m"] },
  "busy-cluster": { flags: [...nodes(4), "--until", "3h"] },
  consolidation: { file: "jobs.yaml", flags: [...nodes(2), "--until", "25m"], settings: ["--config", "examples/consolidation/scheduler.yaml"] },
  failures: { flags: nodes(3) },
  "node-pools": { settings: ["--queues", "examples/node-pools/config/queues.yaml", "--pool-label", "nvidia.com/gpu.product"] },
  operators: { flags: nodes(10) },
  "prefill-decode": { flags: nodes(16, RACKS) },
  pytorch: { flags: nodes(6) },
  queues: { file: "jobs.yaml", flags: [...nodes(4), "--until", "20m"], settings: ["--queues", "examples/queues/queues.yaml"] },
  ray: { flags: nodes(2) },
  restart: { flags: [...nodes(2), "--until", "62m"] },
  "shared-cluster": { flags: [...nodes(48, RACKS), "--until", "3h"] },
  "three-teams": { flags: [...nodes(6), "--until", "1h"] },
  trace: { file: "workloads.yaml", flags: nodes(4) },
  "training-job": { flags: nodes(15) },
  "urgent-job": { flags: [...nodes(4), "--until", "70m"] },
  users: { flags: nodes(3) },
};

const json = (...args) => JSON.parse(muster(...args, "-o", "json").stdout);
const sum = (numbers) => numbers.reduce((total, each) => total + each, 0);
const shown = (number) => number.toLocaleString("en", { maximumFractionDigits: 3 });

async function summaryOf(page) {
  const values = await texts(page, "#summary dd");
  return Object.fromEntries((await texts(page, "#summary dt")).map((term, i) => [term, values[i]]));
}

/** The rows of jobs, without those of their groups. */
async function jobsOf(page) {
  const rows = await rowsOf(page, "#columns", "#rows");
  const ids = await page.locator("#rows tr").evaluateAll((all) => all.map((row) => row.dataset.gang));
  return rows.map((row, i) => ({ ...row, id: ids[i], State: row.State ?? row["State at the end"] })).filter(({ State }) => State !== NOTHING);
}

/** @param forecast whether the page has one */
function assertRowsMatch(rows, items, forecast) {
  const ours = rows.filter(({ State }) => State !== "Ended").map((row) =>
    [row.id, row.State, row.GPUs ?? NOTHING, row.Bound ?? NOTHING, ...forecast ? [row.Place ?? NOTHING] : []]);
  const theirs = items.map((item) => [item.job.replace("/", `/${item.namespace}/`), item.state, item.gpus ? shown(item.gpus) : NOTHING,
    item.pods ? `${item.pods - item.waitingPods}/${item.pods}` : NOTHING,
    ...forecast ? [item.position ? `${item.position}/${item.waitingJobs}` : NOTHING] : []]);
  assert.deepEqual(ours.sort(), theirs.sort());
}

async function assertTotalsMatch(page, items, input) {
  const summary = await summaryOf(page);
  assert.equal(summary["Waiting jobs"] ?? summary["Waiting at the end"], shown(items.filter(({ state }) => state === "Waiting").length));
  assert.equal(summary.Jobs, shown((await jobsOf(page)).length));
  if (!summary["GPUs in use"]) return;
  const inUse = sum(json("top", "users", "-A", ...input).users.map(({ gpusInUse }) => gpusInUse));
  const all = sum(json("top", ...input).nodes.flatMap(({ resources }) =>
    Object.entries(resources).filter(([name]) => /\/gpu$|^gpu\./.test(name)).map(([, { allocatable }]) => allocatable)));
  assert.equal(summary["GPUs in use"], `${shown(inUse)}/${shown(all)}`);
  assert.equal(sum((await rowsOf(page, "#team-columns", "#teams")).map((row) => Number(row["GPUs in use"]))), inUse);
}

/** Takes "2h30m" as well as "2h 30m". */
function seconds(text) {
  const units = { d: 86400, h: 3600, m: 60, s: 1, ms: 0.001 };
  return sum([...text.matchAll(/([\d.]+)(ms|[dhms])/g)].map(([, count, unit]) => count * units[unit]));
}

/** The rows of one table of `simulate -o wide`, by the title of its second column. */
function jobTableOf(text) {
  const lines = text.split("\n\n").find((block) => block.startsWith("JOB "))?.split("\n") ?? [""];
  const [titles, ...rows] = lines.map((line) => line.split(/ {2,}/));
  return rows.map((cells) => Object.fromEntries(titles.map((title, i) => [title, cells[i]])));
}

async function assertRunMatches(page, text) {
  const summary = await summaryOf(page);
  if (!summary["Longest wait"]) return;
  assert.equal(summary["Evicted pods"], text.match(/evicted pods: (\d+)/)?.[1] ?? "0");
  const rows = await jobsOf(page);
  const named = jobTableOf(text);
  let compared = 0;
  for (const { id, Wait } of rows) {
    const [kind, namespace, name] = id.split("/");
    const own = namespace === "default" ? name : `${namespace}/${name}`;
    const row = named.find(({ JOB, WAIT }) => JOB === `${kind}/${own}` && WAIT !== "-");
    if (!row) continue;
    const longest = seconds(row.WAIT);
    assert.ok(Math.abs(seconds(Wait) - longest) < (longest < 3600 ? 1 : longest < 86400 ? 60 : 3600), `${id}: ${Wait}, ${longest}s`);
    compared++;
  }
  assert.ok(compared);
  assert.equal(seconds(summary["Longest wait"]), Math.max(...rows.map(({ Wait }) => seconds(Wait))));
}

for (const { name } of readdirSync("examples", { withFileTypes: true }).filter((entry) => entry.isDirectory())) {
  test(`the figures of examples/${name} are those of jobs, top and simulate`, async (t) => {
    const { file = "", flags = [], settings = [] } = EXAMPLES[name] ?? {};
    const run = ["-f", `examples/${name}/${file}`, ...flags, ...settings];
    const input = ["-f", manifest(storedAfter(...run)), ...settings];
    const { items } = json("jobs", "-A", ...input);
    const page = await open(t, (await serve(t, ...input)).url);
    assertRowsMatch(await jobsOf(page), items, true);
    const causes = new Map((await jobsOf(page)).map((row) => [row.id, row.Cause]));
    for (const item of items.filter(({ cause }) => cause)) assert.equal(causes.get(item.job.replace("/", `/${item.namespace}/`)), item.cause);
    await assertTotalsMatch(page, items, input);

    const simulated = await open(t, report(...run));
    assertRowsMatch(await jobsOf(simulated), items, false);
    await assertTotalsMatch(simulated, items, input);
    await assertRunMatches(simulated, muster("simulate", ...run, "-o", "wide").stdout);
  });
}

test("a report counts every eviction, each job once, and the waits of standalone pods", async (t) => {
  for (const [run, expected] of [
    [["examples/broken-gang"], { "Evicted pods": "1" }],
    [["examples/consolidation/jobs.yaml", ...EXAMPLES.consolidation.flags, ...EXAMPLES.consolidation.settings], { "Evicted pods": "1" }],
    [["examples/busy-cluster", ...nodes(4)], { Jobs: "5", "Longest wait": "6h" }],
    [["examples/restart", ...EXAMPLES.restart.flags], { Jobs: "2", "Longest wait": "50m 50s" }],
    [["examples/dra-gpu-nic"], { "GPUs in use": "3/4" }],
    [["examples/dra-mig"], { "GPUs in use": "0.75/1" }],
  ]) {
    const summary = await summaryOf(await open(t, report("-f", ...run)));
    assert.deepEqual(summary, { ...summary, ...expected }, run[0]);
  }
});

test("after a simulated pass, places count only the jobs that still wait", async (t) => {
  const page = await open(t, (await serve(t, "-f", "examples/busy-cluster", ...nodes(4))).url);
  assert.deepEqual((await jobsOf(page)).map(({ State, Place }) => [State, Place]),
    [["Waiting", "1/3"], ["Waiting", "2/3"], ["Waiting", "3/3"], ["Running", NOTHING], ["Running", NOTHING]]);
  await see(page, "#summary div", "Waiting jobs3");
});

test("the view counts the jobs that arrive later", async (t) => {
  const annotations = { "simulate.muster/arrive-at": "1h" };
  const path = manifest(node("a"), job("now", 1, 8), job("later", 2, 1, { annotations }), gang("last", 2, { annotations }));
  await see(await open(t, (await serve(t, "-f", path)).url), "#later", "2 more jobs arrive later");
});
