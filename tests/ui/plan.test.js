// The plan of the web view. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { count, directory, gang, job, manifest, muster, node, open, pick, screenshot, see, serve, texts } from "./support.js";

const HOUR = 3600;
const GPU = "nvidia.com/gpu";
const DESKTOP = { viewport: { width: 1440, height: 900 } };
const PHONE = { width: 390, height: 800 };

function timedJob(name, size, gpus, hours, arrival = "0s") {
  const object = job(name, size, gpus, { annotations: { "simulate.muster/arrive-at": arrival } });
  object.spec.template.spec.activeDeadlineSeconds = hours && hours * HOUR;
  return object;
}

/** The flags that read the cluster as it is stored after an hour. */
function afterAnHour(...objects) {
  const { stdout } = muster("simulate", "-f", manifest(...objects), "--until", "1h", "-o", "json");
  return ["-f", manifest(JSON.parse(stdout.replaceAll("simulate.muster/", "past/")).items)];
}

/** The jobs' bars as the browser has laid them out, in shares of their row. */
const barsOf = (page) => page.locator("#plan-lanes i:not(.gap)").evaluateAll((all) => all.map((bar) => {
  const box = bar.getBoundingClientRect();
  const track = bar.parentElement.getBoundingClientRect();
  return {
    row: bar.closest(".lane").firstChild.textContent, job: bar.title.split(" ")[0], kinds: [...bar.classList].slice(0, 2),
    from: (box.left - track.left) / track.width, to: (box.right - track.left) / track.width,
    top: (box.top - track.top) / track.height, bottom: (box.bottom - track.top) / track.height,
  };
}));

/** Compares in both directions. Nodes have 8 GPUs, and each job starts once, within 12 hours. */
async function assertBarsMatch(page, input) {
  const { items, plan } = JSON.parse(muster("forecast", ...input, "-o", "json").stdout);
  await page.selectOption("#plan-span", "12h");
  const bars = await barsOf(page);
  const slack = 0.001;
  const isAt = (share, seconds) => Math.abs(share - Math.min(seconds / (12 * HOUR), 1)) < slack;
  const gpusOf = (some) => some.reduce((sum, { top, bottom }) => sum + 8 * (bottom - top), 0);
  assert.ok(items.length);
  for (const item of items) assert.equal(gpusOf(bars.filter((bar) => bar.job === item.job)), item.gpus, item.job);
  for (const item of plan.items) assert.ok(item.nodes.every((name) => bars.some((bar) => bar.job === item.job && bar.row === name)));
  for (const bar of bars) {
    const booking = plan.items.find((item) => item.job === bar.job);
    const waiting = items.find((item) => item.job === bar.job);
    const inRow = bars.filter(({ row }) => row === bar.row);
    assert.deepEqual(bar.kinds, [waiting ? "planned" : "running", booking.end]);
    assert.ok(isAt(bar.from, waiting?.startsInSeconds ?? 0) && isAt(bar.to, booking.endsInSeconds), JSON.stringify([bar, booking]));
    assert.equal(gpusOf(inRow.filter((other) => other.job === bar.job)),
      booking.podRequests[GPU] * booking.nodes.filter((name) => name === bar.row).length);
    assert.deepEqual(inRow.filter(({ from, to, top, bottom }) =>
      from + slack < bar.to && bar.from + slack < to && top < bar.bottom && bar.top < bottom), [bar]);
  }
}

test("the plan's bars are those of muster forecast, also where jobs share nodes", async (t) => {
  const example = ["-f", "examples/busy-cluster", "--nodes", `4:${GPU}=8`];
  const page = await open(t, (await serve(t, ...example)).url, DESKTOP);
  await assertBarsMatch(page, example);
  await see(page, "#rows tr", "in 2h 30m");
  const shared = afterAnHour([..."abcd"].map(node),
    Array.from({ length: 16 }, (_, i) => timedJob(`j${i}`, 1 + (i % 2), [1, 3, 2, 5, 4][i % 5], 1.5 + (i % 3), `${4 * i}m`)));
  await assertBarsMatch(await open(t, (await serve(t, ...shared)).url, DESKTOP), shared);
});

test("the plan of a cluster with a reservation", async (t) => {
  const input = afterAnHour([..."abcd"].map(node), timedJob("train", 2, 8, 3), timedJob("tune", 1, 8, 2),
    timedJob("big", 4, 8, 2, "10m"), timedJob("open", 1, 4, undefined, "1h"));
  const page = await open(t, (await serve(t, ...input)).url, DESKTOP);
  const barOf = (name) => page.locator(`#plan-lanes [title^="job/${name} "]`).first();
  await screenshot(page, "plan");

  await t.test("the bars are those of muster forecast", () => assertBarsMatch(page, input));
  await t.test("an assumed end fades, and a declared one has a line", async () => {
    const look = (bar) => [getComputedStyle(bar).backgroundImage !== "none", getComputedStyle(bar).borderRightWidth];
    assert.deepEqual([await barOf("open").evaluate(look), await barOf("big").evaluate(look)], [[true, "0px"], [false, "2px"]]);
  });
  await t.test("the idle node says for whom and how long, and a click explains that job", async () => {
    assert.deepEqual(await texts(page, "#plan-lanes .gap"), ["2h reserved, until job/big starts"]);
    await page.click("#plan-lanes .gap");
    await see(page, "#detail h2", "job/big");
    await see(page, "#detail h3", "What would help");
    assert.equal(await count(page, "#plan .planned.selected"), 4);
  });
  await t.test("a running job has its times", async () => {
    await barOf("train").click();
    await see(page, "#detail dl", "Ran1hLeft2h");
    const column = (await texts(page, "#columns th")).indexOf("Ran");
    assert.deepEqual((await texts(page, "#rows .selected td")).slice(column, column + 2), ["1h", "2h"]);
    await page.keyboard.press("Escape");
  });
  await t.test("a phone keeps the start and the cause", async () => {
    await page.setViewportSize(PHONE);
    await screenshot(page, "plan-phone");
    assert.deepEqual(await texts(page, "#columns th:visible"), ["Job", "State", "Est. start", "Cause"]);
    assert.ok(await page.locator("html, .scroll").evaluateAll((all) => all.every((e) => e.scrollWidth === e.clientWidth)));
  });
  await t.test("the search keeps a job's nodes, and a short span counts what it leaves out", async () => {
    await page.fill("#search", "job/tune running");
    await page.selectOption("#plan-span", "1h");
    assert.deepEqual(await texts(page, "#plan-lanes i"), ["tune"]);
    await see(page, "#plan-terms", "2 jobs start later");
  });
});

test("in the plan, groups and standalone pods lead to their rows", async (t) => {
  const spec = { activeDeadlineSeconds: 2 * HOUR };
  const pods = gang("p", 3, { spec: { ...spec, schedulingGroup: undefined } }).slice(1);
  const [group, member] = gang("named", 1, { spec: { ...spec, nodeName: "a" } });
  member.metadata.ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "owner", uid: "1", controller: true }];
  const input = afterAnHour(node("a"), node("b"), group, member, pods);
  const page = await open(t, (await serve(t, ...input)).url);
  const titles = [];
  for (const bar of await page.locator("#plan-lanes i").all()) {
    await bar.click();
    titles.push(...await texts(page, "#detail h2"));
  }
  assert.deepEqual(titles, ["job/owner", "pod/p-1", "pod/p-0", "pod/p-2"]);
  assert.equal(await count(page, "#rows tr:has-text('job/owner') .run-time:text-matches('^[0-9]')"), 2);
});

test("the plan merges 2,000 nodes by rack, and a merged row opens", async (t) => {
  const page = await open(t, (await serve(t, "-f", manifest(timedJob("all", 2000, 4, 2)),
    "--nodes", `2000:${GPU}=4,label:example.com/rack=rack/20`)).url, DESKTOP);
  const bars = await barsOf(page);
  assert.equal(bars[0].row, "rack-0 \u2013 rack-9 200 nodes");
  assert.deepEqual(bars.map(({ from, to, top, bottom }) => [from, to.toFixed(2), top, bottom]), Array(10).fill([0, "0.67", 0, 1]));
  await page.locator("#plan-lanes button").first().click();
  await page.locator("#plan-lanes button").last().press("Enter");
  await see(page, "#plan-title", "Plan of rack-9");
  assert.equal(await count(page, "#plan-lanes .lane"), 20);
  await page.keyboard.press("Enter");
  assert.equal(await count(page, "#plan-lanes .lane"), 10);
});

test("a running job shows its risk of eviction", async (t) => {
  const teams = ["speech", "vision"].map((name) => ({ name, namespaces: [name], guarantee: { [GPU]: 16 }, minRuntime: "3h" }));
  const queues = join(directory, "risk-queues.json");
  writeFileSync(queues, JSON.stringify(teams));
  const jobs = [["speech", "base", "0s"], ["speech", "extra", "0s"], ["vision", "fit", "10m"]].map(([namespace, name, arrival]) => {
    const object = timedJob(name, 2, 8, 10, arrival);
    return { ...object, metadata: { ...object.metadata, namespace } };
  });
  const { stdout } = muster("simulate", "-f", manifest([..."abcd"].map(node), jobs), "--queues", queues, "--until", "1h", "-o", "json");
  const stored = manifest(JSON.parse(stdout.replaceAll("simulate.muster/", "past/")).items);
  const page = await open(t, (await serve(t, "-f", stored, "--queues", queues)).url, DESKTOP);
  assert.deepEqual(await texts(page, "#rows tr:has-text('job/base') .why"), ["\u2013"]);
  await pick(page, "job/base");
  await see(page, "#detail dd", "while it fits in its team's guarantee");
  await see(page, "#rows tr:has-text('job/extra') .why .bad", "eviction expected in 2h");
  await pick(page, "job/extra");
  await see(page, "#detail dd", "job/vision/fit is expected to evict it in 2h");
  await screenshot(page, "risk", false);
});
