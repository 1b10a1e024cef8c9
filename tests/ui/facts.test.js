// Facts that the page must not leave out or blur. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  count, gang, inSight, job, legible, manifest, node, open, pick, report, screenshot, see, serve, storedAfter, texts,
} from "./support.js";

const LAPTOP = { viewport: { width: 1280, height: 800 } };
const PHONE = { viewport: { width: 390, height: 800 }, hasTouch: true };

function timed(name, size, hours, arrival, options = {}) {
  const object = job(name, size, 8, { annotations: { "simulate.muster/arrive-at": arrival }, ...options });
  object.spec.template.spec.activeDeadlineSeconds = hours && hours * 3600;
  return object;
}

const afterAnHour = (...objects) => storedAfter("-f", manifest(...objects), "--until", "1h");

test("with two vendors, the summary counts both and the page opens on the busy one", async (t) => {
  const input = ["-f", "examples/busy-cluster", "--nodes", "4:nvidia.com/gpu=8"];
  const mixed = [...input, "--nodes", "2:name=amd,amd.com/gpu=4"];
  const mean = async (flags) => parseInt((await texts(await open(t, report(...flags)), "#summary dd"))[1]);
  assert.ok(Math.abs(await mean(mixed) - (await mean(input)) * (32 / 40)) <= 1);
  const page = await open(t, (await serve(t, "-f", manifest(timed("train", 1, 2, "0s")), ...mixed.slice(2))).url);
  assert.equal(await page.inputValue("#resource"), "nvidia.com/gpu");
  await see(page, "#summary div", "Whole nodes free5");
  await see(page, "#plan-lanes", "train");
});

test("a report says when a job was evicted, and for whom", async (t) => {
  const page = await open(t, report("-f", "examples/queues/jobs.yaml", "--nodes", "4:nvidia.com/gpu=8", "--queues", "examples/queues/queues.yaml"), LAPTOP);
  await pick(page, "job/segment");
  await screenshot(page, "evicted");
  assert.deepEqual(await texts(page, "#detail dd[data-key=Evicted]"), ["at 10m, 2 pods, for job/transcribe in speech"]);
  assert.equal(await page.locator("#timeline .eviction").getAttribute("title"), "evicted at 10m, 2 pods, for job/transcribe in speech");
  assert.deepEqual(await texts(page, "#reclaimed:visible, #queue-rows td:last-child"), ["Reclaimed pods", "2", "0", "2"]);
});

test("the plan names the job that has reserved a node, although another runs there first", async (t) => {
  const stored = afterAnHour([..."abc"].map(node), timed("old", 1, 6, "0s"), timed("half", 1, 2, "0s"), timed("big", 3, 2, "10m"),
    timed("short", 2, 1, "30m"));
  const page = await open(t, (await serve(t, "-f", manifest(stored))).url, LAPTOP);
  await screenshot(page, "reserver");
  assert.deepEqual(await texts(page, "#plan-lanes .gap"), ["reserved for job/big"]);
  assert.match(await page.locator("#plan-lanes .gap").getAttribute("title"), /until job\/short starts/);
  await page.click("#plan-lanes .gap");
  await see(page, "#detail h2", "job/big");
});

test("a tainted node is not free, and a tap says why", async (t) => {
  const tainted = { ...node("b"), spec: { taints: [{ key: "dedicated", value: "inference", effect: "NoSchedule" }] } };
  const stored = afterAnHour(node("a"), tainted, timed("old", 1, 6, "0s"), timed("next", 1, 2, "10m"));
  const page = await open(t, (await serve(t, "-f", manifest(stored))).url, PHONE);
  await see(page, "#summary div", "Whole nodes free0");
  await see(page, "#plan-lanes .gap", "tainted, and no waiting job tolerates that");
  await page.tap("#map .tainted");
  await see(page, "#node-facts", "b: no waiting job tolerates its taint dedicated=inference:NoSchedule");
  assert.equal(await inSight(page, "#node-facts"), 1);
});

test("a guessed start says that it is a guess", async (t) => {
  const stored = afterAnHour(node("a"), timed("old", 1, undefined, "0s"), timed("next", 1, undefined, "1h"));
  const page = await open(t, (await serve(t, "-f", manifest(stored))).url);
  await pick(page, "job/next");
  await see(page, "#detail dd[data-key='Estimated start']", /^in .*, if no other job arrives \(a rough guess from the ages of running jobs\)$/);
});

test("long names keep what differs, and leave the state and the cause in sight", async (t) => {
  const users = ["alexandra.petrova", "alexander.petrov", "maximilian.huber"].map((name) => `${name}_research.example`);
  const jobs = ["lr0001", "lr0003"].flatMap((rate) => [1, 2, 3].map((seed) => {
    const object = timed(`llama-ablation-${rate}-seed${seed}-warmup-cosine-v2x`, 2, 3, `${seed}m`, { namespace: `language-modelling-research-${seed % 2}` });
    object.spec.template.metadata = { labels: { "scheduling.muster/user": users[seed - 1] } };
    return object;
  }));
  const { url } = await serve(t, "-f", manifest(afterAnHour(node("a"), node("b"), jobs)));
  for (const options of [LAPTOP, PHONE]) {
    const page = await open(t, url, options);
    for (const state of ["list", "selected"]) {
      await screenshot(page, `sweep-${options.viewport.width}-${state}`, false);
      assert.deepEqual((await legible(page, "#rows button")).map((text) => text.match(/lr000\d|seed\d/g).join()).sort(),
        ["lr0001", "lr0003"].flatMap((rate) => [1, 2, 3].map((seed) => `${rate},seed${seed}`)));
      assert.ok(await page.locator("#job-table").evaluate((box) => box.scrollWidth === box.clientWidth));
      assert.equal((await texts(page, "#columns th:visible")).filter((title) => ["Job", "State", "Cause"].includes(title)).length, 3);
      if (options === LAPTOP && state === "list") assert.equal(new Set((await legible(page, "#rows .user .short")).map((text) => text.slice(0, 9))).size, 3);
      await page.locator("#rows button").first().click();
      await see(page, "#detail h3", "What would help");
    }
  }
});

test("a phone shows the whole label of a compared run", async (t) => {
  const page = await open(t, report("--trace", "examples/trace/workloads.yaml", "--nodes", "4:cpu=96,memory=1Ti,nvidia.com/gpu=8",
    "--queues", "examples/queues/queues.yaml", "--compare", "queues=none"), { viewport: { width: 375, height: 800 } });
  await screenshot(page, "compare-375");
  assert.ok((await legible(page, ".lane > span")).includes("queues=none"));
});

test("the plan merges racks by zone, and the search opens a rack", async (t) => {
  const page = await open(t, (await serve(t, "-f", manifest(timed("all", 40, 2, "0s")),
    "--nodes", "240:nvidia.com/gpu=8,label:example.com/rack=rack%12,label:example.com/zone=zone%3")).url, LAPTOP);
  assert.deepEqual(await texts(page, "#plan-lanes button"), [0, 1, 2].map((zone) => `zone-${zone} 80 nodes`));
  await page.fill("#search", "rack-11");
  await see(page, "#plan-title", "Plan of rack-11");
  assert.equal(await count(page, "#plan-lanes .lane"), 20);
});

test("exact matches come first, and then the jobs that have the word in their names", async (t) => {
  const page = await open(t, report("-f", manifest(node("a"), gang("vision-eval", 1, { namespace: "audio" }),
    gang("train", 1, { namespace: "vision" }), gang("other", 1, { namespace: "audio" }))));
  await page.fill("#search", "vision");
  assert.deepEqual(await texts(page, "#count, #rows button"), ["Showing 2 of 2; the last matches only by name", "train", "vision-eval"]);
});
