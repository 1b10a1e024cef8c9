// The search, addresses, and names that stay readable. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  count, directory, gang, job, legible, manifest, muster, node, open, pick, report, screenshot, see, serve, storedAfter, texts,
} from "./support.js";

const DESKTOP = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 800 } };

async function search(page, words) {
  await page.fill("#search", words);
  return (await texts(page, "#rows button")).sort();
}

function jobOf(user, name, namespace, { size = 1, gpus = 8, ...more } = {}) {
  const object = job(name, size, gpus, { namespace, ...more });
  object.spec.template.metadata = { labels: { "scheduling.muster/user": user } };
  object.spec.template.spec.activeDeadlineSeconds = 4 * 3600;
  return object;
}

test("a word that is a state, user, team, namespace or node selects just those", async (t) => {
  const queues = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-queues", namespace: "kube-system" },
    data: { "queues.yaml": JSON.stringify([{ name: "lab" }, { name: "see", parent: "lab", namespaces: ["vision"] },
      { name: "hear", namespaces: ["vision2"] }]) } };
  const pinned = jobOf("user10", "running-late", "vision2", { annotations: { "simulate.muster/arrive-at": "1m" } });
  pinned.spec.template.spec.nodeSelector = { at: "gpu-a" };
  const first = jobOf("user1", "finetune", "vision");
  first.spec.template.spec.nodeSelector = { at: "gpu-a" };
  const nodes = ["gpu-a", "gpu-b"].map(node);
  nodes[0].metadata.labels = { at: "gpu-a" };
  const run = ["-f", manifest(nodes, queues, first, jobOf("user10", "finetune-2", "vision2"), pinned), "--until", "1h"];
  const items = storedAfter(...run);
  const pod = items.find(({ kind, spec }) => kind === "Pod" && spec.nodeName === "gpu-a").metadata.name;
  for (const url of [report(...run), (await serve(t, "-f", manifest(items))).url]) {
    const page = await open(t, url);
    for (const word of ["user1", "USER1", "vision", "see", "lab", "gpu-a", "job/vision/finetune", "job/finetune", "vision/finetune",
      pod, `pod/${pod}`, `vision/${pod}`]) {
      assert.deepEqual(await search(page, word), ["job/finetune"], word);
    }
    assert.deepEqual(await search(page, "running"), ["job/finetune", "job/finetune-2"]);
    assert.deepEqual(await search(page, "fine"), ["job/finetune", "job/finetune-2"]);
    for (const words of ["waiting", "pending", "user10 late"]) assert.deepEqual(await search(page, words), ["job/running-late"], words);
    assert.deepEqual(await search(page, "failing"), []);
  }
});

test("every name that jobs and status print finds its job", async (t) => {
  const input = ["-f", manifest(storedAfter("-f", "examples/operators", "--nodes", "10:cpu=96,memory=1Ti,nvidia.com/gpu=8"), gang("own", 1))];
  const page = await open(t, (await serve(t, ...input)).url);
  const { groups } = JSON.parse(muster("status", "-A", ...input, "-o", "json").stdout);
  const names = [...muster("jobs", "-A", ...input, "-o", "name").stdout.trim().split("\n"),
    ...groups.filter(({ members }) => members).map(({ name }) => `podgroup/${name}`)];
  assert.ok(names.length > 10);
  for (const name of names) {
    await page.fill("#search", name);
    assert.equal(await page.locator("#count").textContent(), "Showing 1 of 1", name);
  }
});

test("an address names the workload, follows a paste, and says if the job is gone", async (t) => {
  const objects = (suspend) => {
    const paused = job("paused", 2, 8, { namespace: "vision", spec: { suspend, scheduling: undefined } });
    paused.metadata.annotations = { "scheduling.muster/gang": "true" };
    return [node("a"), paused, job("other", 1, 1)];
  };
  const { url } = await serve(t, "-f", manifest(objects(true)));
  const page = await open(t, url);
  await pick(page, "job/paused");
  assert.equal(page.url(), `${url}#job=job/vision/paused`);
  manifest(objects(false));
  await see(page, "#detail dl", "0 of 2 bound");

  await page.goto(`${url}#job=job/default/other`);
  await see(page, "#detail h2", "job/other");
  manifest(objects(false).slice(0, 2));
  await see(page, "#gone", "job/default/other is gone");
  await page.reload();
  await see(page, "#gone", "job/default/other is gone");
  await page.click("#gone button");
  assert.ok(await page.locator("#gone").isHidden());
  await see(await open(t, `${report("-f", "examples/gang-fits")}#job=job/a/b`), "#gone", "This report has no job/a/b");
});

test("an update keeps the panel's selected text, focus and scrolling", async (t) => {
  const objects = [node("a"), ...gang("old", 1, { spec: { nodeName: "a" } }), ...gang("train", 2)];
  const page = await open(t, (await serve(t, "-f", manifest(objects))).url, DESKTOP);
  await pick(page, "train");
  await page.click("#full summary");
  await page.locator("#full pre").evaluate((pre) => { pre.scrollLeft = 40; });
  await page.locator("#detail ol li").first().evaluate((item) => document.getSelection().selectAllChildren(item));
  const state = () => page.evaluate(() =>
    [String(document.getSelection()), document.activeElement.textContent, document.querySelector("#full pre").scrollLeft]);
  const before = await state();
  assert.deepEqual([before[0].length > 10, ...before.slice(1)], [true, "Full explanation", 40]);
  manifest(objects, gang("next", 2));
  await see(page, "#detail dl", /of 2 in line/);
  await page.waitForResponse(/state/);
  assert.deepEqual(await state(), before);
});

const long = (start, end) => `${start}-${"x".repeat(58 - start.length - end.length)}-${end}`;
const overflows = (page) => page.locator("html, section, .scroll").evaluateAll((all) =>
  all.filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.id || each.textContent.slice(0, 30)));

test("names of 60 characters keep their ends", async (t) => {
  const ends = ["q7a1", "q7b2", "q7c3", "q7d4"];
  const jobs = ends.map((end, i) => jobOf(long("firstname", end), long("llama-finetune", end), long("research", ends[i % 2]),
    { size: 2, annotations: { "simulate.muster/arrive-at": `${10 * i}m` } }));
  const run = ["-f", manifest(ends.map((end) => node(long("gke-research-prod-us-central1", end))), jobs), "--until", "1h"];
  const pages = { report: [report(...run), "#timeline .lane > .short"], view: [(await serve(t, "-f", manifest(storedAfter(...run)))).url, "#plan-lanes .lane > .short"] };
  for (const [name, [url, lanes]] of Object.entries(pages)) {
    for (const options of [DESKTOP, PHONE]) {
      const page = await open(t, url, options);
      await screenshot(page, `long-${name}-${options.viewport.width}`);
      for (const selector of ["#rows button", lanes]) {
        assert.deepEqual((await legible(page, selector)).map((text) => text.slice(-4)).sort(), ends, `${name} ${selector}`);
      }
      assert.ok((await page.locator(lanes).first().getAttribute("title")).length >= 60);
      assert.ok((await page.locator("#rows button").first().boundingBox()).height < (options === PHONE ? 45 : 25));
      assert.deepEqual(await overflows(page), []);
      await page.locator("#rows button").first().click();
      await see(page, "#detail h3", "What would help");
      await screenshot(page, `long-${name}-${options.viewport.width}-selected`, false);
      assert.deepEqual(await overflows(page), []);
    }
  }
});

test("the report of a trace fits a phone", async (t) => {
  const rows = Array.from({ length: 40 }, (_, i) => `${600 * i},${1 + (i % 5)}h,${2 ** (i % 5)},${long("research", `t${i % 3}`)}`);
  const path = join(directory, "jobs.csv");
  writeFileSync(path, ["submit,duration,gpus,team", ...rows].join("\n"));
  const url = report("--trace", path, "--nodes", "3:nvidia.com/gpu=8", "--compare", "nodes=+2");
  for (const options of [DESKTOP, PHONE]) {
    const page = await open(t, url, options);
    await screenshot(page, `long-trace-${options.viewport.width}`);
    assert.deepEqual(await overflows(page), []);
  }
});

test("the timeline says how many jobs it leaves out", async (t) => {
  const jobs = Array.from({ length: 230 }, (_, i) => gang(`j${i}`, 1, { runFor: "1h" }));
  const page = await open(t, report("-f", manifest(...jobs), "--nodes", "230:nvidia.com/gpu=8"));
  await see(page, "#timeline-count", "The 200 largest and longest-waiting of 230 jobs");
  await page.click("#more-lanes");
  assert.equal(await count(page, "#timeline .lane"), 230);
});

test("the plan says why a broken node idles", async (t) => {
  const nodes = [..."abcd"].map(node);
  nodes[1].status.allocatable = { ...nodes[1].status.capacity, "nvidia.com/gpu": "7" };
  nodes[2].status.allocatable = { ...nodes[2].status.capacity, "nvidia.com/gpu": "0" };
  nodes[3].spec = { unschedulable: true };
  nodes[3].status.conditions = [{ type: "Ready", status: "False" }];
  const page = await open(t, (await serve(t, "-f", manifest(nodes, jobOf("ann", "train", "default")))).url, DESKTOP);
  await screenshot(page, "plan-broken");
  assert.deepEqual(await texts(page, "#plan-lanes .lane"), ["atrain", "blost 1 GPU", "clost 8 GPUs", "dunhealthy, cordoned"]);
  await page.locator("#map i").last().hover();
  assert.match(await page.locator("#map i").last().getAttribute("title"), /cordoned/);
});
