// The view that many people share, and its addresses. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { cluster, count, gang, inSight, job, manifest, node, open, pick, rowsOf, see, serve, storedAfter, texts } from "./support.js";

const ODD = "<img src=x onerror=alert(1)>\u001b[2J";

function stored(...objects) {
  return storedAfter("-f", manifest(...objects), "--until", "1m");
}

test("a shared address survives a restart and the loss of its fragment, and Back follows the selection", async (t) => {
  const { flags } = await cluster(t, stored(node("a"), job("old", 1, 8), job("train", 1, 8, { namespace: "vision" })));
  const first = await serve(t, ...flags, "--shared");
  const page = await open(t, first.url);
  await pick(page, "job/train");
  assert.equal(page.url(), `${first.url}?job=job/vision/train`);
  await page.click(".in-the-way button");
  await see(page, "#detail h2", "job/old");
  await page.goBack();
  await see(page, "#detail h2", "job/train");

  await first.stop();
  await see(page, "#problem", "port-forward");
  await serve(t, ...flags, "--shared", "--port", new URL(first.url).port);
  await page.locator("#problem").waitFor({ state: "hidden" });
  for (const url of [page.url(), `${first.url}#job=job/vision/train`]) await see(await open(t, url), "#detail h3", "What would help");
});

test("the shared view has the accounts, and its names stay text", async (t) => {
  const accounts = JSON.parse(readFileSync("tests/golden/stored/0.12.0-accounts.json"));
  const data = { ...accounts.data, "2026-07": JSON.stringify({ [ODD]: { [ODD]: [7200, 2, 0, 1], ann: [21600, 1, 0, 0] }, b: { cem: [28800, 1, 0, 0] } }) };
  const [group, pod] = gang("odd", 1, { annotations: { "volcano.sh/task-spec": ODD, "metaflow/user": ODD } });
  pod.status = { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message: ODD }] };
  const { flags } = await cluster(t, node("a"), group, pod,
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-accounts", namespace: "kube-system" }, data });
  const page = await open(t, (await serve(t, ...flags, "--shared")).url);
  await see(page, "#account-rows", "ann");
  const rows = () => page.locator("#account-rows tr").evaluateAll((all) => all.map(({ cells }) => [...cells].map((cell) => cell.textContent).join(" ")));
  assert.deepEqual((await rows()).sort(), [`${ODD} 2 12.5% 2 1`, `${ODD} 8 50% 3 1`, "ann 6 37.5% 1 0", "b 8 50% 1 0", "cem 8 50% 1 0"]);
  await page.locator("#rows button").click();
  await see(page, "#detail .cause", ODD);
  assert.deepEqual(await texts(page, "#annotations dd"), [ODD, ODD]);
  assert.equal(await count(page, "script, img"), 2);
  await page.fill("#search", "cem");
  await page.selectOption("#month", "2026-06");
  assert.deepEqual((await rows()).map((row) => row.split(" ").slice(0, 2).join(" ")), ["b 47.8", "cem 47.8"]);
});

test("a search for a login, or a part of it, leaves that user's jobs and GPU hours", async (t) => {
  const logins = ["alice@example.com", "alice+gpu@example.com", "bob@example.com"];
  const users = ["alice_at_example.com", "alice.gpu.example.com--6b88dbdaa8f5", "bob_at_example.com"];
  const accounts = JSON.parse(readFileSync("tests/golden/stored/0.12.0-accounts.json"));
  const data = { ...accounts.data, "2026-07": JSON.stringify({ lab: Object.fromEntries(users.map((user) => [user, [3600, 1, 0, 0]])) }) };
  const { flags } = await cluster(t, node("a"), ...logins.map((login, i) => gang(`j${i}`, 1, { annotations: { "skypilot-user": login } })),
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-accounts", namespace: "kube-system" }, data });
  const page = await open(t, (await serve(t, ...flags, "--shared")).url);
  await see(page, "#account-rows", "bob");
  for (const [word, wanted] of [["Alice@example.com", [0]], ["alice+gpu@example.com", [1]], ["bob@ex", [2]], ["alic", [0, 1]], ["", [0, 1, 2]]]) {
    await page.fill("#search", word);
    assert.deepEqual((await texts(page, "#rows button")).map((text) => Number(/j(\d)/.exec(text)[1])).sort(), wanted, word);
    assert.deepEqual((await texts(page, "#account-rows .child")).map((user) => users.indexOf(user)).sort(), wanted, word);
  }
});

test("the shared view has what is left of each allocation, also on a phone", async (t) => {
  const long = "computational-structural-biology";
  const queues = [{ name: "a", allocation: 10, whenSpent: "Close" }, { name: long, allocation: 1000 },
    { name: "idle", allocation: 2500000 }, { name: "free" }];
  const map = (name, data) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "kube-system" }, data });
  const usage = (text) => map("muster-queue-usage", { args: '{"source": "ConfigMap"}', "spending.json": text });
  // The mock cluster has the real time. By this count, one team runs out in the year's second day.
  const year = new Date().getUTCFullYear();
  const from = Date.UTC(year) / 1000;
  const teams = { a: { "": [16 * 3600, 0] }, [long]: { "": [400 * 3600, 400 * 3600] } };
  const { flags, store } = await cluster(t, node("m"), map("muster-queues", { "queues.yaml": JSON.stringify(queues) }),
    usage(JSON.stringify({ from, recentFrom: from - 86400, until: from, teams })));
  const { url } = await serve(t, ...flags, "--shared");
  for (const width of [390, 1280]) {
    const page = await open(t, url, { viewport: { width, height: 835 } });
    assert.deepEqual((await rowsOf(page, "#allocations thead", "#allocation-rows")).map((row) => Object.values(row).join("|")), [
      "a||16|0|10|spent: starts no new GPU jobs|starts no new GPU jobs", `${long}||400|600|1,000|${year}-01-02|gets spare GPUs last`,
      "idle||0|2,500,000|2,500,000|\u2013|gets spare GPUs last"]);
    await see(page, "#allocations-note", `They renew on ${year + 1}-01-01. Counted until ${year}-01-01 00:00 UTC.`);
    assert.ok(await page.locator("#allocations .scroll").evaluate((box) => box.scrollWidth <= box.clientWidth));
    await page.locator("#queues").screenshot({ path: `build/ui/allocations-${width}.png` });
  }
  await store(usage(""));
  const page = await open(t, (await serve(t, ...flags, "--shared")).url);
  await see(page, "#allocations-note", "accounts are unknown");
  assert.equal(await page.locator("#allocation-rows").getByText("unknown").count(), 6);
});

test("the teams of a spent department have nothing left, and weighted hours are called so", async (t) => {
  const queues = [{ name: "department", allocation: 5000, whenSpent: "Close" },
    { name: "a", parent: "department", allocation: 20000 }, { name: "b", parent: "department" }];
  const map = (name, data) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "kube-system" }, data });
  const year = new Date().getUTCFullYear();
  const from = Date.UTC(year) / 1000;
  const [since, poolWeights, seconds] = [`${year}-01-01T00:00:00Z`, { H100: 2.5 }, 2400 * 3600];
  const texts = (data) => Object.fromEntries(Object.entries(data).map(([key, value]) => [key, JSON.stringify(value)]));
  const { flags } = await cluster(t, node("m"), map("muster-queues", texts({ "queues.yaml": queues })),
    map("muster-queue-usage", texts({ args: { source: "ConfigMap", poolWeights },
      "spending.json": { from, recentFrom: from - 86400, until: from, teams: { a: { H100: [seconds, seconds] } } } })),
    map("muster-accounts", texts({
      "accounts.json": { version: 1, since, until: since, gaps: [], interrupted: [], weights: poolWeights },
      [`${year}-01`]: { a: { ann: [seconds, 1, 0, 0] } },
      [`${year}-01.details`]: { seconds: 0, models: ["H100"], capacity: [], teams: { a: [0, 0, 0, 1, seconds] } } })));
  const { url } = await serve(t, ...flags, "--shared");
  const spent = "spent: starts no new GPU jobs";
  for (const width of [390, 1280]) {
    const page = await open(t, url, { viewport: { width, height: 835 } });
    assert.deepEqual((await rowsOf(page, "#allocations thead", "#allocation-rows"))
      .map((row) => [row.Queue, row.Used, row.Left, row["Runs out"]].join("|")), [`department|6,000|0|${spent}`,
      `a|6,000|0|${spent} (limited by department)`, `b|0|0|${spent} (limited by department)`]);
    await see(page, "#allocations-note", "weighted: an hour counts as 2.5 on H100, and otherwise as 1.");
    const [total] = await rowsOf(page, "#account-table thead", "#account-rows");
    assert.deepEqual([total["GPU hours"], total.Weighted], ["2,400", "6,000"]);
    assert.ok(await page.locator("#allocations .scroll").evaluate((box) => box.scrollWidth <= box.clientWidth));
    await page.screenshot({ path: `build/ui/department-${width}.png`, fullPage: true });
  }
});

test("a slow explanation is called slow, and the page goes on", async (t) => {
  const objects = [node("a"), gang("train", 2)];
  const page = await open(t, (await serve(t, "-f", manifest(...objects))).url);
  const { promise: released, resolve: release } = Promise.withResolvers();
  let asked = 0;
  await page.route(/explain/, async (route) => {
    if (!asked++) return route.fulfill({ status: 202, body: "It waits for others." });
    await released;
    return route.continue();
  });
  await pick(page, "train");
  await see(page, "#detail", "It waits for others.");
  await see(page, "#detail", "This explanation is slow");
  await see(page, "#detail .known-cause", "1 of 2 required pods fit");
  manifest(...objects, gang("next", 2));
  await see(page, "#rows", "next");
  assert.equal(asked, 2);
  release();
  await see(page, "#detail h3", "What would help");
});

test("the page says when its data is overdue, and when a proxy wants a login", async (t) => {
  const page = await open(t, (await serve(t, "-f", manifest(node("a")))).url);
  await page.route(/state/, async (route) => route.fulfill({ json: { ...await (await route.fetch()).json(), stale: true } }));
  await see(page, "#freshness.bad", "Stale");
  for (const [answer, text] of [[{ status: 403, body: "<html>" }, "login has expired"], [{ status: 502, body: "<html>" }, "proxy answers 502"],
    [{ status: 302, headers: { Location: "/login" } }, "login has expired"]]) {
    await page.unrouteAll({ behavior: "wait" });
    await page.route(/state/, (route) => route.fulfill(answer));
    await see(page, "#problem", text);
  }
});

test("every request of the page asks for JSON, so that a proxy refuses it and starts no login", async (t) => {
  const accounts = JSON.parse(readFileSync("tests/golden/stored/0.12.0-accounts.json"));
  const { flags } = await cluster(t, node("a"), gang("train", 2),
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-accounts", namespace: "kube-system" }, data: accounts.data });
  const page = await open(t, (await serve(t, ...flags, "--shared")).url);
  const asked = new Set();
  page.on("request", (request) => request.resourceType() === "fetch" && asked.add(`${new URL(request.url()).pathname} ${request.headers().accept}`));
  await page.reload();
  await pick(page, "train");
  await see(page, "#detail h3", "What would help");
  await see(page, "#account-rows", "cem");
  assert.deepEqual([...asked].sort(), ["/accounts", "/explain", "/state"].map((path) => `${path} application/json`));
  await page.route(/state/, (route) => route.fulfill({ status: 401, json: {} }));
  await see(page, "#problem", "login has expired");
});

test("a reload keeps the search and the namespace, and a selected job has a row wherever it stands", async (t) => {
  const jobs = Array.from({ length: 230 }, (_, i) => gang(`j${1000 + i}`, 1, { namespace: "vision" }));
  const page = await open(t, (await serve(t, "-f", manifest(...jobs, gang("j1229", 1)), "--nodes", "231:nvidia.com/gpu=8")).url);
  await page.selectOption("#namespace", "vision");
  await page.fill("#search", "j1229");
  await pick(page, "j1229");
  await page.reload();
  await see(page, "#count", "Showing 1 of 1");
  assert.deepEqual([await page.inputValue("#search"), await page.inputValue("#namespace")], ["j1229", "vision"]);
  await page.fill("#search", "");
  await page.reload();
  await see(page, "#count", "Showing 201 of 230");
  assert.equal(await inSight(page, "#rows .selected"), 1);
});
