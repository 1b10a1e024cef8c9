// What the web view shows without scrolling. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { colours, gang, inSight, manifest, node, open, pick, report, screenshot, see, serve, texts } from "./support.js";

const DESKTOP = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 800 } };
const MARKS = "#map :is(.member, .wanted)";
const TEAMS = ["robotics", "speech", "students", "vision"];

/** A gang of one pod, as a server stores it. Without a node, the pod waits. */
function stored(name, namespace, nodeName) {
  const objects = gang(name, 1, { namespace, spec: { schedulerName: "muster", nodeName } });
  const creationTimestamp = "2026-01-01T00:00:00Z";
  objects.forEach(({ metadata }, i) => Object.assign(metadata, { uid: `${name}-${i}`, resourceVersion: "1", creationTimestamp }));
  objects[1].status = nodeName ? { phase: "Running", startTime: creationTimestamp } : { phase: "Pending" };
  return objects;
}

/** Racks of 16 nodes. The teams take turns to run a job on each node, and each has three that wait. */
function fullCluster(size) {
  const nodes = Array.from({ length: size }, (_, i) => node(`gpu-${i}`));
  nodes.forEach(({ metadata }, i) => { metadata.labels = { rack: `rack-${Math.floor(i / 16)}` }; });
  const running = nodes.flatMap(({ metadata }, i) => stored(`run-${i}`, TEAMS[i % 4], metadata.name));
  const waiting = Array.from({ length: 12 }, (_, i) => stored(`wait-${i}`, TEAMS[i % 4])).flat();
  const teams = TEAMS.map((name) => ({ name, namespaces: [name], guarantee: { "nvidia.com/gpu": 2 * size } }));
  const queues = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-queues", namespace: "kube-system" },
    data: { "queues.yaml": JSON.stringify(teams) } };
  return [...nodes, ...running, ...waiting, queues];
}

/** The panel must not say that the marks are in sight, since only its button makes sure of that. */
async function assertButtonShowsMarks(page) {
  assert.equal(await inSight(page, MARKS), 0);
  assert.doesNotMatch(await page.locator("#detail").textContent(), /marked/);
  await page.getByRole("button", { name: "Show on the map" }).press("Enter");
  assert.equal(await inSight(page, MARKS), 1);
}

for (const size of [16, 1000]) {
  test(`the first screen of ${size} nodes`, async (t) => {
    const { url } = await serve(t, "-f", manifest(fullCluster(size)));
    const page = await open(t, url, DESKTOP);
    await screenshot(page, `first-${size}`, false);

    await t.test("the search and ten jobs stand above the whole map", async () => {
      const [row, map] = await Promise.all(["#rows tr", "#map"].map((selector) => page.locator(selector).first().boundingBox()));
      assert.ok(row.y < 200 && row.y < map.y);
      assert.equal(await inSight(page, "#search, #rows tr:nth-child(-n + 10)"), 11);
      assert.equal(await inSight(page, "#map i"), size);
    });
    await t.test("the marks of a waiting and of a running job are in sight", async () => {
      await pick(page, "wait-0");
      await see(page, "#detail h3", "Nearest fit");
      assert.equal(await inSight(page, "#map .wanted"), 1);
      await page.click(".in-the-way button");
      assert.equal(await inSight(page, "#map.marked .member"), 1);
      await screenshot(page, `first-${size}-selected`, false);
    });
    await t.test("the panel leads to a map that is out of sight", async () => {
      await page.click("#expand");
      await assertButtonShowsMarks(page);
      const phone = await open(t, url, PHONE);
      assert.equal(await inSight(phone, "#search, #rows tr:nth-child(-n + 5)"), 6);
      await pick(phone, "wait-0");
      await see(phone, "#detail h3", "Nearest fit");
      await assertButtonShowsMarks(phone);
      await screenshot(phone, `first-${size}-phone`, false);
    });
  });
}

test("a job that is selected in another's panel comes into sight in the table", async (t) => {
  const page = await open(t, (await serve(t, "-f", manifest(fullCluster(16)))).url, DESKTOP);
  await pick(page, "wait-0");
  assert.equal(await inSight(page, "#rows [data-gang*='/run-']"), 0);
  await page.click(".in-the-way button");
  assert.equal(await inSight(page, "#rows .selected[data-gang*='/run-']"), 1);
});

test("failing jobs come first, and do not count as waiting", async (t) => {
  const objects = fullCluster(16);
  const pod = objects.find(({ metadata }) => metadata.name === "run-7-0");
  pod.status = { phase: "Pending", containerStatuses: [{ name: "main", state: { waiting: { reason: "ErrImagePull" } } }] };
  const page = await open(t, (await serve(t, "-f", manifest(objects))).url, DESKTOP);
  assert.equal((await texts(page, "#rows button"))[0], "run-7");
  assert.deepEqual((await texts(page, "#summary div")).slice(-3), ["Jobs in trouble1", "Waiting jobs12", "Waiting pods12"]);
  assert.equal((await texts(page, "#causes .number")).reduce((sum, text) => sum + Number(text), 0), 12);
});

test("sixteen teams have colours of their own, and none is red, orange or purple", async (t) => {
  const names = Array.from({ length: 16 }, (_, i) => `team-${i}`);
  const objects = names.flatMap((name) => [node(name), ...stored(name, name, name)]);
  const page = await open(t, (await serve(t, "-f", manifest(objects))).url, DESKTOP);
  await page.selectOption("#colour", "team");
  await screenshot(page, "sixteen-teams", false);
  const legend = await colours(page, "#team-legend i");
  const hues = legend.map((colour) => Number(colour.match(/^oklch\(\S+ \S+ (\S+)\)$/)[1]));
  assert.equal(new Set(legend).size, 16);
  assert.deepEqual(hues.filter((hue) => hue < 95 || hue > 275), []);
});

test("a report counts evictions, and clips none of its totals", async (t) => {
  const low = [1, 2, 4, 8].flatMap((size, i) => gang(`low-${i}`, size, { namespace: TEAMS[i], runFor: "2h" }));
  const urgent = gang("urgent", 15, { runFor: "1h", annotations: { "simulate.muster/arrive-at": "1h" }, spec: { priorityClassName: "high" } });
  urgent[0].spec.priorityClassName = "high";
  const high = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 9 };
  const nodes = Array.from({ length: 15 }, (_, i) => node(`gpu-${i}`));
  const page = await open(t, report("-f", manifest(nodes, high, low, urgent, gang("huge", 32))), DESKTOP);
  await see(page, "#summary div", "Evicted pods15");
  const clipped = await page.locator("#side > section").evaluateAll((boxes) => boxes.map((box) => box.scrollHeight > box.clientHeight));
  assert.deepEqual(clipped, [false, false, false]);
});

test("with queues, teams colour the map and replace the namespaces", async (t) => {
  const objects = fullCluster(16);
  objects[15].status.conditions = [{ type: "Ready", status: "False" }];
  const page = await open(t, (await serve(t, "-f", manifest(objects))).url, DESKTOP);
  const legend = await colours(page, "#team-legend i");
  assert.deepEqual([await texts(page, "#team-legend span"), new Set(legend).size], [TEAMS.map((team) => ` ${team}`), 4]);
  assert.deepEqual((await colours(page, "#map i")).slice(0, 4), legend);
  assert.deepEqual(await colours(page, "#map .unhealthy"), await colours(page, ".legend .unhealthy"));
  assert.ok(await page.locator("#totals").isHidden());

  await t.test("a node names its team, and a click on it does not move the map", async () => {
    const before = await page.locator("#map").boundingBox();
    await page.locator("#map i").first().click();
    assert.match(await page.locator("#map i").first().getAttribute("title"), /\nteam robotics$/);
    assert.deepEqual(await texts(page, "#rows button"), ["run-0"]);
    assert.deepEqual(await page.locator("#map").boundingBox(), before);
  });
  await t.test("an update keeps the colours, and the reader's choice", async () => {
    manifest(objects.filter(({ metadata }) => metadata.namespace !== "robotics"));
    await see(page, "#summary", "Jobs21");
    assert.deepEqual(await colours(page, "#team-legend i"), legend.slice(1));
    await page.selectOption("#colour", "use");
    manifest(objects);
    await see(page, "#summary", "Jobs28");
    assert.equal(new Set((await colours(page, "#map i")).slice(0, 4)).size, 1);
  });
});
