// The web view in headless Chromium. Started by tests/ui/run.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { request } from "node:http";
import { join } from "node:path";
import { test } from "node:test";
import {
  colours, count, directory, gang, inSight, job, manifest, muster, node, open, pick, report, rowsOf, screenshot, see, serve, sortBy,
  start, texts,
} from "./support.js";
import "./facts.test.js";
import "./figures.test.js";
import "./finding.test.js";
import "./first_screen.test.js";
import "./plan.test.js";
import "./refresh.test.js";
import "./shared.test.js";

const RACKS = ["-f", "examples/rack-gang"];
const SHARED = ["-f", "examples/shared-cluster", "--until", "3h", "--nodes",
  "48:nvidia.com/gpu=8,cpu=96,memory=1Ti,label:example.com/rack=rack/8,label:example.com/block=block/24"];
const MARKUP = "</script><script>alert(1)</script><!-- <img src=x onerror=alert(2)> \u202e\u009b\u007f\u{e0001}";

test("a click on a pending gang shows the remedies of muster explain", async (t) => {
  const { fixes } = JSON.parse(muster("explain", ...RACKS, "pg/train", "-o", "json").stdout);
  assert.ok(fixes.length);
  for (const url of [report(...RACKS), (await serve(t, ...RACKS)).url]) {
    const page = await open(t, url);
    await pick(page, "job/train");
    for (const text of fixes.flatMap((fix) => [fix.text, ...fix.commands ?? []])) await see(page, "#detail li", text);
    await page.reload();
    await see(page, "#detail li", fixes[0].text);
  }
});

test("a gang that does not start shows its evidence as text", async (t) => {
  const [group, pod] = gang("stuck", 1);
  pod.spec.nodeName = "a";
  pod.status = { phase: "Pending", containerStatuses: [{ name: "c", state: { waiting: { reason: "ErrImagePull", message: MARKUP } } }] };
  const event = { apiVersion: "v1", kind: "Event", type: "Warning", message: "<img src=y>", involvedObject: { kind: "Node", name: "a" } };
  const page = await open(t, (await serve(t, "-f", manifest(node("a"), group, pod, event))).url);
  await see(page, "#rows tr", "Failing");
  await pick(page, "stuck");
  await see(page, "#detail .cause", "ErrImagePull: </script>");
  await see(page, "#detail li", "Node a reports <img src=y>");
  assert.equal(await count(page, "img"), 0);
});

test("a remedy that stops another user's job has no command", async (t) => {
  const page = await open(t, report("-f", "examples/mixed-classes"));
  await pick(page, "tune-large");
  await see(page, "#detail li", "which evicts podgroup/tune");
  assert.doesNotMatch((await texts(page, "#detail")).join(), /kubectl/);
});

test("the map marks the rack that a remedy frees", async (t) => {
  const nodes = ["a", "b", "c", "d"].map(node);
  nodes.forEach(({ metadata }, i) => { metadata.labels = { [RACK]: i < 2 ? "important" : "simple" }; });
  const on = (name, size, ...names) => gang(name, size).map((object, i) => (i ? { ...object, spec: { ...object.spec, nodeName: names[i - 1] } } : object));
  const high = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 1000 };
  const kept = on("kept", 2, "a", "b").map((object) => ({ ...object, spec: { ...object.spec, priorityClassName: "high" } }));
  const page = await open(t, report("-f", manifest(nodes, high, kept, on("scratch", 2, "c", "d"), job("train", 2, 8, { rack: RACK }))));
  await pick(page, "job/train");
  assert.deepEqual(await texts(page, ".nearest, .in-the-way button"), ["A remedy makes room in simple.", "scratch"]);
  assert.deepEqual(await texts(page, ".domain:has(.wanted) .caption :first-child"), ["simple"]);
});

test("nodes are grouped by topology, and a gang highlights its own", async (t) => {
  const page = await open(t, report(...RACKS));
  assert.deepEqual(await texts(page, "#map b"), ["east", "west"]);
  assert.equal(await count(page, ".domain"), 4);
  await pick(page, "job/tune");
  assert.equal(await count(page, "#map .member.use4"), 2);
  assert.equal(await count(page, ".domain:has(.member)"), 1);
  await page.selectOption("#level", "example.com/block");
  assert.equal(await count(page, ".domain"), 2);
  await page.locator("#map .member").first().click();
  assert.deepEqual(await texts(page, "#rows button"), ["job/tune"]);
});

test("a job shows its domains and mixed models, also after it has ended", async (t) => {
  const clique = "nvidia.com/gpu.clique";
  const nodes = [..."abcdefg"].map(node);
  nodes.forEach(({ metadata }, i) => {
    metadata.labels = { [clique]: i < 6 ? `rack-${Math.floor(i / 3)}` : undefined, "nvidia.com/gpu.product": i < 3 ? "H100" : "B200" };
  });
  const on = (name, names) => gang(name, names.length, { runFor: "1h" })
    .map((object, i) => (i ? { ...object, spec: { ...object.spec, nodeName: names[i - 1] } } : object));
  const path = manifest(nodes, on("compact", "ab"), on("scattered", "cdg"));
  for (const url of [report("-f", path), (await serve(t, "-f", path)).url]) {
    const page = await open(t, url);
    const column = (await texts(page, "#columns th")).indexOf("Domains");
    const cells = async (name) => (await texts(page, `#rows [data-gang$="/${name}"] td`)).slice(column, column + 2);
    assert.equal((await cells("compact"))[0], "1");
    assert.notEqual((await cells("compact"))[1], "mixed");
    assert.deepEqual(await cells("scattered"), ["2+?", "mixed"]);
    await pick(page, "scattered");
    await see(page, "#detail dd", `2 of ${clique}, and 1 node without it`);
    await see(page, "#detail dd", "B200, H100");
    await screenshot(page, "domains");
  }
});

test("jobs that share a tree name it, and the search finds them by it", async (t) => {
  const page = await open(t, report("-f", "examples/prefill-decode",
    "--nodes", "16:nvidia.com/gpu=8,label:example.com/rack=rack/4,label:example.com/block=block/8"));
  await page.locator("#rows button").first().click();
  await page.fill("#search", `compositepodgroup/${await page.locator("#detail dd[data-key='Part of']").textContent()}`);
  assert.deepEqual([await count(page, "#rows tr"), await count(page, "#rows .child")], [2, 0]);
});

test("a tree lists its children and highlights all their nodes", async (t) => {
  const parts = [gang("prefill", 2), gang("decode", 3)];
  for (const [{ spec }] of parts) Object.assign(spec, { parentCompositePodGroupName: "llm", workloadRef: { workloadName: "llm", templateName: "part" } });
  const tree = { apiVersion: "scheduling.k8s.io/v1alpha3", kind: "CompositePodGroup", metadata: { name: "llm" },
    spec: { workloadRef: { workloadName: "llm", templateName: "llm" }, schedulingPolicy: { gang: { minGroupCount: 2 } } } };
  const page = await open(t, report("-f", manifest([..."abcde"].map(node), tree, ...parts)));
  const sizes = [];
  for (const button of await page.locator("#rows button").all()) {
    await button.click();
    sizes.push(await count(page, "#map .member"));
  }
  await screenshot(page, "tree");
  assert.equal(await count(page, "#rows .child"), 2);
  assert.ok(sizes[1] > 0 && sizes[2] > 0);
  assert.equal(sizes[0], sizes[1] + sizes[2]);
  const names = await texts(page, "#rows button");
  for (const direction of ["ascending", "descending"]) {
    await sortBy(page, "GPUs");
    assert.deepEqual(await texts(page, "#rows button"), names, direction);
  }
});

test("timeline, utilisation and waits match the scenario", async (t) => {
  const late = { runFor: "30m", namespace: "other", annotations: { "simulate.muster/arrive-at": "10m" } };
  const page = await open(t, report("-f",
    manifest(node("a"), node("b"), gang("first", 2, { runFor: "30m" }), gang("second", 1, late))));
  assert.deepEqual(await page.locator("#timeline i").evaluateAll((bars) => bars.map((bar) => bar.title)),
    ["running from 0s to 30m", "waiting from 10m to 30m", "running from 30m to 1h"]);
  assert.deepEqual(await texts(page, "#summary dd"), ["2", "75%", "2", "0s", "20m", "0", "0"]);
  assert.deepEqual(await texts(page, "#waits tr:first-child .number"), ["1", "0", "20m", "20m", "20m"]);
  for (const [position, full] of [["250", 2], ["750", 1], ["1000", 0]]) {
    await page.fill("#time", position);
    assert.equal(await count(page, "#map .use4"), full);
  }
  await page.locator("#timeline").getByText("first").click();
  assert.equal(await count(page, "#map .member"), 2);
  await page.selectOption("#namespace", "other");
  assert.deepEqual(await texts(page, "#rows button"), ["second"]);
  await page.fill("#search", "first");
  await see(page, "#count", "No job matches");
});

test("the table of teams has a row for each pool", async (t) => {
  const list = [{ name: "vision", namespaces: ["cv"], guarantee: { "nvidia.com/gpu@": 8, "nvidia.com/gpu@T4": 4 } }];
  const path = manifest(node("a"), gang("big", 1, { namespace: "cv" }), {
    apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-queues", namespace: "kube-system" },
    data: { "queues.yaml": JSON.stringify(list) },
  });
  const page = await open(t, (await serve(t, "-f", path, "--pool-label", "model")).url);
  assert.deepEqual(await texts(page, "#queue-rows td:first-child"), ["vision", "vision @", "vision @T4"]);
  assert.deepEqual(await texts(page, "#queue-rows td:nth-child(3)"), ["8", "8", "0"]);
});

test("the table of teams shows the tree, who borrows, and an invalid document", async (t) => {
  const gpus = (count) => ({ "nvidia.com/gpu": count });
  const queues = (...list) => ({
    apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-queues", namespace: "kube-system" },
    data: { "queues.yaml": JSON.stringify(list) },
  });
  const objects = [["a", "b", "c", "d", "e"].map(node), gang("big", 2, { namespace: "cv" }), gang("extra", 1, { namespace: "cv" }),
    gang("small", 1, { namespace: "nlp" }), gang("late", 1, { namespace: "nlp" })];
  const path = manifest(...objects, queues(
    { name: "research", limit: gpus(32) },
    { name: "vision", parent: "research", guarantee: gpus(16), namespaces: ["cv"] },
    { name: "speech", parent: "research", guarantee: gpus(8), limit: gpus(8), namespaces: ["nlp"] },
    { name: "serving", guarantee: gpus(8), closed: true }));
  const page = await open(t, (await serve(t, "-f", path)).url, { viewport: { width: 1440, height: 1000 } });
  await screenshot(page, "teams");
  const row = (name) => page.locator("#queue-rows tr", { hasText: name });
  assert.deepEqual(await texts(page, "#queue-rows td:first-child"), ["research", "speech", "vision", "serving (closed)"]);
  assert.deepEqual(await texts(page, "#queue-rows .child"), ["speech", "vision"]);
  assert.deepEqual(await row("speech").locator(".number").allTextContents(), ["8", "8", "8", "8", "0", "1", "1"]);
  assert.deepEqual(await row("vision").locator(".meter i").evaluateAll((parts) => parts.map((part) => [part.className, part.style.width])),
    [["running", "50%"], ["borrowed", "25%"]]);
  await see(page, "#rows tr:has-text('late')", "limit");
  await page.click("#rows tr:has-text('late')");
  await see(page, "#detail dl", "1 of 1 in queue speech");
  await see(await open(t, report("-f", path)), "#rows tr:has-text('late') [title='1 of 1 in queue speech']", "1/1");
  manifest(...objects, queues({ name: "a", "<img src=x onerror=alert(1)>": 1 }));
  await see(page, "#queues-problem", 'unknown field "<img');
  assert.equal(await count(page, "#queue-rows tr"), 0);
  assert.ok(await (await open(t, report(...RACKS))).locator("#queues").isHidden());
});

const RACK = "example.com/rack";
const DESKTOP = { viewport: { width: 1440, height: 900 } };

/** 25 racks of 8. In each of the first two, one node is unhealthy; in the third, one is cordoned. */
function busyNodes() {
  const nodes = Array.from({ length: 200 }, (_, i) => node(`gpu-${i}`));
  nodes.forEach(({ metadata }, i) => {
    metadata.labels = { [RACK]: `rack-${Math.floor(i / 8)}`, "example.com/block": `block-${Math.floor(i / 40)}` };
  });
  nodes[0].spec = { taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoSchedule" }] };
  nodes[8].spec = { taints: [{ key: "example.com/drained", effect: "NoSchedule" }] };
  nodes[8].status.conditions = [{ type: "Ready", status: "Unknown" }];
  nodes[16].spec = { unschedulable: true };
  return nodes;
}

test("a busy cluster at 1440 by 900", async (t) => {
  // One pod runs in each of the racks 3 to 24, and two more in all but rack 7.
  const running = Array.from({ length: 22 }, (_, i) => i + 3).flatMap((rack) => (rack === 7 ? [0] : [0, 1, 2]).flatMap((i) =>
    gang(`run-${rack}-${i}`, 1, { namespace: "speech", spec: { nodeName: `gpu-${8 * rack + i}` } })));
  const nodes = busyNodes();
  for (const i of [1, 9, 17]) nodes[i].spec = { unschedulable: true };
  const loose = (name, gpus) => {
    const [, pod] = gang(name, 1, { namespace: "vision" });
    delete pod.spec.schedulingGroup;
    pod.spec.containers[0].resources.limits["nvidia.com/gpu"] = gpus;
    return pod;
  };
  const stored = loose("refused", "0");
  Object.assign(stored.metadata, { uid: "0", resourceVersion: "1", creationTimestamp: "2026-01-01T00:00:00Z" });
  stored.spec.schedulerName = "other";
  stored.status = { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message: MARKUP,
    lastTransitionTime: "2026-01-01T01:00:00Z" }] };
  const urgent = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "urgent" }, value: 50, preemptionPolicy: "Never" };
  const wide = job("wide", 2, 9, { namespace: "vision" });
  wide.spec.template.spec.priorityClassName = "urgent";
  const page = await open(t, (await serve(t, "-f", manifest(nodes, running, urgent, wide, job("train", 8, 8, { namespace: "vision", rack: RACK }),
    job("paused", 2, 8, { spec: { suspend: true } }), loose("x", "16"), loose("y", "16"), loose("z", "12"), stored))).url, DESKTOP);
  const rows = await rowsOf(page, "#columns", "#rows");
  const row = (name) => rows.find(({ Job }) => Job === name) ?? assert.fail(`no row ${name}`);
  await screenshot(page, "busy", false);

  await t.test("all 200 nodes and the names of their racks are in sight", async () => {
    assert.equal(await inSight(page, "#map i"), 200);
    assert.equal(await inSight(page, ".domain .caption"), 25);
  });
  await t.test("unhealthy nodes are marked, and do not count as free", async () => {
    assert.equal(await count(page, "#map .unhealthy"), 2);
    assert.equal(await count(page, "#map .cordoned"), 4);
    await page.locator("#map .unhealthy").first().hover();
    assert.match(await page.locator("#map .unhealthy").first().getAttribute("title"), /^gpu-0 .*\n8 closing \(node.kubernetes.io\/unreachable\)/);
    assert.deepEqual((await texts(page, "#summary div")).slice(1, 4), ["Unhealthy2", "Cordoned4", `Whole nodes free${200 - 64 - 2 - 4}`]);
  });
  await t.test("rows name jobs, also a suspended one", () => {
    assert.equal(row("job/train").Bound, "0/8");
    assert.equal(row("job/paused").State, "Suspended");
    assert.match(row("job/paused").Cause, /suspend/);
    assert.deepEqual(rows.filter(({ Job }) => /pgt/.test(Job)), []);
  });
  await t.test("cause, GPUs and priority need no click", async () => {
    assert.match(await page.locator("#rows tr:has-text('job/train') .reason").getAttribute("title"), /7 of 8 .* one example.com\/rack/);
    assert.deepEqual([row("job/train").GPUs, row("job/wide").GPUs, row("job/wide").Priority], ["64", "18", "50"]);
    assert.equal(await inSight(page, "#rows .reason"), await count(page, "#rows .reason"));
    assert.deepEqual(await page.locator("#rows .reason").evaluateAll((all) => all.filter((e) => e.scrollHeight > e.clientHeight)), []);
  });
  await t.test("each pod without a group is a job", () => {
    assert.deepEqual([row("pod/x-0").Bound, row("pod/y-0").GPUs, row("pod/z-0").GPUs], ["0/1", "16", "12"]);
    assert.equal(row("pod/z-0").Wait, "\u2013");
    assert.match(row("pod/z-0").Cause, /^pod larger than any node: at most 8 /);
  });
  await t.test("a stored pod is pending for its scheduler's reason, although it would fit", async () => {
    assert.deepEqual([row("pod/refused-0").State, row("pod/refused-0").Bound], ["Waiting", "0/1"]);
    assert.equal(row("pod/refused-0").Cause, "fits, but its scheduler has not bound it");
    await pick(page, "pod/refused-0");
    await see(page, "#detail .reason", "fit");
    assert.deepEqual(await texts(page, "#detail .cause"), [`pending: it fits, but its scheduler other has refused it: ${MARKUP}`]);
    await page.keyboard.press("Escape");
  });
  await t.test("namespaces have totals", async () => {
    assert.deepEqual((await rowsOf(page, "#team-columns", "#teams")).slice(0, 2), [
      { Name: "speech", "GPUs in use": "512", "Waiting jobs": "0", "Awaited GPUs": "0" },
      { Name: "vision", "GPUs in use": "0", "Waiting jobs": "6", "Awaited GPUs": String(64 + 18 + 32 + 12) }]);
  });
  await t.test("a pending job marks its nearest rack and names the jobs there", async () => {
    await pick(page, "job/train");
    await see(page, ".nearest", "rack-7 has room for 7 of 8 pods");
    await screenshot(page, "busy-selected", false);
    assert.deepEqual(await texts(page, ".domain:has(.wanted) .caption :first-child"), ["rack-7"]);
    assert.equal(await inSight(page, "#map i"), 200);
    assert.deepEqual(await texts(page, ".in-the-way button"), ["run-7-0"]);
    await page.click(".in-the-way button");
    assert.deepEqual([await count(page, "#map .member"), await count(page, "#map .wanted")], [1, 0]);
    await pick(page, "pod/z-0");
    await see(page, "#detail .cause", "nvidia.com/gpu");
    await pick(page, "job/paused");
    await see(page, "#detail .forecast", "both pods would fit");
  });
});

/** The stored objects of two teams, which each run one job while 19 wait. The jobs arrived five minutes apart. */
function longLines() {
  const teams = ["speech", "vision"];
  const queues = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-queues", namespace: "kube-system" },
    data: { "queues.yaml": JSON.stringify(teams.map((name) => ({ name, namespaces: [name], guarantee: { "nvidia.com/gpu": 8 } }))) } };
  const jobs = Array.from({ length: 40 }, (_, i) => {
    const object = job(`j${i}`, i % 3 === 2 ? 2 : 1, 8, { namespace: teams[i % 2], annotations: { "simulate.muster/arrive-at": `${5 * i}m` } });
    object.spec.template.spec.activeDeadlineSeconds = 4 * 3600;
    if (i % 3 === 1) delete object.spec.scheduling;
    return object;
  });
  const { stdout } = muster("simulate", "-f", manifest(node("a"), node("b"), queues, jobs), "--until", "200m", "-o", "json");
  return JSON.parse(stdout.replaceAll("simulate.muster/", "past/")).items;
}

test("the long lines of two teams", async (t) => {
  const objects = longLines();
  const input = ["-f", manifest(objects)];
  const page = await open(t, (await serve(t, ...input)).url, DESKTOP);
  const waiting = JSON.parse(muster("jobs", "-A", ...input, "-o", "json").stdout).items.filter(({ position }) => position);
  const names = () => texts(page, "#rows button");
  const unsorted = await names();

  await t.test("order, places and causes are those of muster jobs", async () => {
    const rows = (await rowsOf(page, "#columns", "#rows")).filter(({ Place }) => Place !== "\u2013");
    assert.equal(rows.length, 38);
    assert.deepEqual(rows.map(({ Job, Place, Cause }) => [Job, Place, Cause]),
      waiting.map((each) => [each.job, `${each.position}/${each.waitingJobs}`, each.cause]));
  });
  await t.test("the expanded table fills the window", async () => {
    await page.click("#expand");
    assert.ok(await inSight(page, "#rows tr") >= 25);
    assert.equal(await inSight(page, "#search, #count"), 2);
    await page.click("#expand[aria-pressed=true]");
    assert.equal(await inSight(page, "#map i"), 2);
  });
  await t.test("a heading sorts by value, then in reverse, and then restores the order", async () => {
    const keys = { GPUs: (each) => each.gpus, Wait: (each) => each.waitedSeconds, "Est. start": (each) => each.startsInSeconds,
      Place: (each) => each.position + (each.team === "vision" ? 100 : 0) };
    for (const [title, key] of Object.entries(keys)) {
      for (const sign of [1, -1]) {
        await sortBy(page, title);
        const sorted = await names();
        const values = sorted.flatMap((name) => waiting.filter((each) => each.job === name).map(key));
        assert.deepEqual(values, values.toSorted((a, b) => sign * (a - b)), title);
        if (title === "Place") assert.deepEqual(sorted.slice(-2), ["job/j0", "job/j1"]);
      }
      await sortBy(page, title);
      assert.deepEqual(await names(), unsorted);
    }
  });
  await t.test("the panel has the cause once, and the rules of muster explain", async () => {
    const { stdout } = muster("explain", ...input, "-n", "vision", "job/j5", "-o", "wide");
    await pick(page, "job/j5");
    await see(page, "#detail .rules li", "guarantee");
    assert.deepEqual(await texts(page, "#detail .rules li"), [...stdout.matchAll(/^ {2}rule +(.*)/gm)].map(([, rule]) => rule));
    assert.deepEqual(await texts(page, "#detail .cause"), [stdout.match(/: (.*)/)[1]]);
    assert.match(await page.locator("#queues th", { hasText: "Borrowed" }).getAttribute("title"), /guarantee/);
    await screenshot(page, "lines", false);
    await page.keyboard.press("Escape");
  });
  await t.test("the keyboard sorts, and the order survives an update and a reload", async () => {
    for (const key of ["/", "Tab", "Tab", "ArrowRight", "Enter", "Space"]) await page.keyboard.press(key);
    const sorted = await names();
    assert.deepEqual(sorted.slice(0, 2), ["job/j1", "job/j3"]);
    manifest(objects.toReversed(), node("c"));
    await see(page, "#summary", "/24");
    assert.deepEqual(await texts(page, "[aria-sort=descending] :focus"), ["Namespace"]);
    assert.deepEqual(await names(), sorted);
    await page.reload();
    await see(page, "[aria-sort=descending]", "Namespace");
    assert.deepEqual(await names(), sorted);
  });
});

/** A snapshot in which `big` has reserved nodes, and `broken` has lost a member. `idle` namespaces run a pod without GPUs. */
function markedCluster(size, idle = 0) {
  const nodes = Array.from({ length: size }, (_, i) => node(`gpu-${i}`));
  nodes[0].status.allocatable = { ...nodes[0].status.capacity, "nvidia.com/gpu": "7" };
  nodes[1].metadata.labels = { "scheduling.muster/maintenance-time": String(Date.parse("2026-06-01T02:00:00Z") / 1000) };
  const on = (i, deadline) => ({ nodeSelector: { at: `gpu-${i}` }, activeDeadlineSeconds: deadline });
  for (const i of [2, 3, 4, 5]) nodes[i].metadata.labels = { at: `gpu-${i}`, pair: i < 4 ? "a" : "b" };
  const broken = gang("broken", 2, { spec: { ...on(2), terminationGracePeriodSeconds: 0 } });
  Object.assign(broken[2].spec, on(3));
  broken[2].metadata.annotations["simulate.muster/delete-at"] = "1h";
  const big = gang("big", 2, { annotations: { "simulate.muster/arrive-at": "1m" }, spec: { nodeSelector: { pair: "b" } } });
  const quiet = Array.from({ length: idle }, (_, i) => gang("shell", 1, { namespace: `a-user-with-a-long-name-${i}`,
    spec: { containers: [{ name: "main", image: "example.com/main" }] } }));
  const queues = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "muster-queues", namespace: "kube-system" },
    data: { "queues.yaml": JSON.stringify([{ name: "research", namespaces: ["default"] }]) } };
  const later = gang("later", 1, { annotations: { "simulate.muster/arrive-at": "2h" } });
  const input = ["-f", manifest(nodes, broken, gang("old", 1, { spec: on(4, 7200) }), big, later, queues, ...quiet), "--until", "3610s"];
  const url = report(...input);
  const { items } = JSON.parse(muster("simulate", ...input, "-o", "json").stdout.replaceAll("simulate.muster/", "past/"));
  return { url, items };
}

test("running pods without a group are jobs, a finished Job is none, and nodes can have their team's colour", async (t) => {
  const lone = (name, namespace, nodeName) => gang(name, 1, { namespace, spec: { schedulingGroup: undefined, nodeName } })[1];
  const finished = job("done", 2, 8, { annotations: { "simulate.muster/run-for": "1m" } });
  const past = muster("simulate", "-f", manifest(["a", "b", "c", "d"].map(node), finished), "-o", "json").stdout;
  const { items } = JSON.parse(past.replaceAll("simulate.muster/", "past/"));
  const path = manifest(items, lone("x", "red", "a"), lone("y", "red", "b"), lone("z", "blue", "c"));
  const page = await open(t, (await serve(t, "-f", path)).url);
  assert.deepEqual((await rowsOf(page, "#columns", "#rows")).map(({ Job, State, GPUs }) => [Job, State, GPUs]),
    ["z", "x", "y"].map((name) => [`pod/${name}-0`, "Running", "8"]));
  await see(page, "#summary div", "Jobs3");
  assert.equal(await page.inputValue("#colour"), "use");
  const free = (await colours(page, "#map i"))[3];
  await page.selectOption("#colour", "team");
  const [blue, red] = await colours(page, "#team-legend i");
  assert.notEqual(blue, red);
  assert.deepEqual(await colours(page, "#map i"), [red, red, blue, free]);
  assert.deepEqual(await texts(page, "#team-legend span"), [" blue", " red"]);
});

test("the map says why nodes are empty, and for whom", async (t) => {
  const { url, items } = markedCluster(7);
  const live = await open(t, (await serve(t, "-f", manifest(items))).url);
  const simulated = await open(t, url);
  for (const page of [live, simulated]) {
    const cells = page.locator("#map i");
    assert.deepEqual(await cells.evaluateAll((all) => all.map(({ className }) => className)),
      ["use0 lost", "use0 closing", "use4", "use0 held", "use4", "use0 reserved", "use0"]);
    for (const [i, note] of [[0, "7 stranded\n1 device lost"], [1, "8 closing for maintenance at 2026-06-01T02:00:00Z"],
      [3, "8 held for PodGroup default/broken (restart)"], [5, "8 reserved for PodGroup default/big"]]) {
      await cells.nth(i).hover();
      assert.equal((await cells.nth(i).getAttribute("title")).match(/\n(.*)\npods /s)[1], note);
    }
    const looks = await page.locator("#nodes .legend i.use0").evaluateAll((all) => all.map((e) =>
      [getComputedStyle(e).background, getComputedStyle(e).boxShadow, getComputedStyle(e, "::before").background].join()));
    assert.deepEqual([looks.length, new Set(looks).size], [9, 9]);
  }
  await screenshot(live, "marks");
  assert.deepEqual((await texts(live, "#summary div")).slice(1, 4), ["Unhealthy1", "Cordoned0", "Whole nodes free1"]);
  await pick(simulated, "big");
  const [jobs, panel] = await Promise.all(["#gangs", "#nodes"].map((id) => simulated.locator(id).boundingBox()));
  assert.equal(Math.round(panel.y - jobs.y - jobs.height), 10);
  await simulated.fill("#time", "0");
  assert.equal(await count(simulated, "#map :is(.held, .reserved)"), 0);
});

test("the map fills its panel, and many namespaces hide nothing", async (t) => {
  const { items } = markedCluster(40, 60);
  const { url } = await serve(t, "-f", manifest(items.filter(({ kind }) => kind !== "ConfigMap")));
  for (const viewport of [{ width: 1400, height: 1500 }, { width: 1000, height: 800 }]) {
    const page = await open(t, url, { viewport });
    await screenshot(page, `forty-${viewport.width}`, false);
    const [jobs, panel, map, cell] = await Promise.all(["#gangs", "#nodes", "#map", "#map i"]
      .map((selector) => page.locator(selector).first().boundingBox()));
    assert.equal(await inSight(page, "#map i"), 40);
    assert.equal(Math.round(panel.y - jobs.y - jobs.height), 10);
    assert.ok(panel.height - map.height < 130);
    assert.ok(40 * cell.width * cell.height > (map.width * map.height) / 2);
    assert.equal(await inSight(page, "#teams tr:first-child td:first-child"), 1);
    assert.equal(await page.locator("#teams td").first().evaluate((td) => {
      const range = document.createRange();
      range.selectNodeContents(td.firstChild);
      return `${td.textContent}, ${range.getClientRects().length} line`;
    }), "default, 1 line");
    const parts = page.locator("#rows tr:has-text('big') .why div");
    assert.deepEqual(await parts.evaluateAll((all) => all.map(({ className }) => className)), ["reason"]);
    assert.match(await parts.getAttribute("title"), /^1 of 2 required pods fit/);
  }
});

test("the report of a busy day at 1440 by 900", async (t) => {
  const times = (arrive, run) => ({ annotations: { "simulate.muster/arrive-at": arrive, "simulate.muster/run-for": run } });
  const small = Array.from({ length: 210 }, (_, i) => job(`eval-${i}`, 1, 1, times("5h", "1h")));
  const input = ["-f", manifest(busyNodes(), job("early", 197, 8, times("0s", "4h")), job("starved", 1, 8, times("1h", "370m")), small)];
  const page = await open(t, report(...input), DESKTOP);
  await screenshot(page, "day", false);

  await t.test("the map names its moment, and the summary has the waits", async () => {
    assert.equal(await inSight(page, "#map i"), 200);
    assert.equal(await count(page, "#map .unhealthy"), 2);
    assert.deepEqual(await texts(page, "#nodes-title, #time-text"), ["Nodes at 0s", "0s: 1 running, 0 waiting"]);
    await see(page, "#summary div", "Longest wait3h");
    assert.deepEqual(await texts(page, "#columns th"), ["Job", "Namespace", "State at the end", "GPUs", "Priority", "Arrived", "Wait"]);
  });
  await t.test("waits by size are at the top, and large and long-waiting jobs lead the timeline", async () => {
    assert.equal(await inSight(page, "#waits tr"), 2);
    assert.deepEqual((await texts(page, "#timeline .lane")).slice(0, 2), ["job/early", "job/starved"]);
  });
  await t.test("ticks are round, and the cursor follows the time", async () => {
    assert.deepEqual(await texts(page, ".axis span"), ["0s", "2h", "4h", "6h", "8h", "10h"]);
    const chart = await page.locator(".chart").boundingBox();
    await page.mouse.click(chart.x + chart.width / 4, chart.y + 10);
    await see(page, "#time-text", /^2h 3\dm: 1 running, 1 waiting/);
    assert.ok(Math.abs((await page.locator(".cursor").boundingBox()).x - chart.x - chart.width / 4) < 2);
  });
  await t.test("the mean is rounded as in the terminal", async () => {
    // (197 * 8 * 240 + 8 * 370 + 210 * 60) / (1600 * 610) is 40.3%; of the pods, it is 4.9%.
    const terminal = muster("simulate", ...input).stdout;
    for (const resource of ["nvidia.com/gpu", "pods"]) {
      await page.selectOption("#resource", resource);
      assert.equal((await texts(page, "#summary dd"))[1], terminal.match(new RegExp(`^${resource} .* (\\d+%)$`, "m"))[1]);
    }
  });
});

test("a report shows health and the wait so far", async (t) => {
  const broken = gang("broken", 2, { runFor: "50m", spec: { activeDeadlineSeconds: 3600 } });
  broken[2].metadata.annotations["simulate.muster/delete-at"] = "1m";
  const next = gang("next", 2, { annotations: { "simulate.muster/arrive-at": "2m" } });
  const page = await open(t, report("-f", manifest(node("a"), node("b"), broken, next), "--until", "20m"));
  const [first, second] = await texts(page, "#rows tr");
  assert.match(first, /^broken.*Broken.*1\/1/);
  assert.match(second, /^next.*2m18m/);
  assert.match(await page.locator("#rows .reason").last().getAttribute("title"), /^1 of 2 required pods fit/);
});

test("markup in an annotation and a message stays text", async (t) => {
  const objects = gang("odd", 1, { annotations: { "volcano.sh/task-spec": MARKUP }, spec: { schedulerName: "other" } });
  objects[1].status = { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message: MARKUP }] };
  const input = ["-f", manifest(node("a"), objects), "--config", "tests/ui/one-profile.yaml"];
  for (const url of [report(...input), (await serve(t, ...input)).url]) {
    const page = await open(t, url);
    await pick(page, "odd");
    assert.deepEqual(await texts(page, "#message p, #annotations dd"), [MARKUP, MARKUP]);
    assert.equal(await count(page, "script, img"), 2);
  }
});

test("the keyboard reaches search, gangs and the explanation", async (t) => {
  const page = await open(t, report(...RACKS));
  const press = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await press("/", "ArrowDown", "End", "Enter");
  await see(page, "#detail h2", "tune");
  await press("/", ..."pending", "Tab", "Tab", "Tab", "Enter");
  assert.deepEqual(await texts(page, "#rows button"), ["job/train"]);
  await press("Tab", "Tab");
  assert.deepEqual(await texts(page, ":focus"), ["Show on the map"]);
  await press("Tab", "Enter");
  await see(page, "#full pre", "example.com/rack");
  await press("Escape");
  assert.equal(await count(page, "#detail h2"), 0);
  assert.deepEqual(await texts(page, ":focus"), ["job/train"]);
});

/** WCAG's relative luminance of "rgb(r, g, b)". */
function luminance(colour) {
  const [r, g, b] = colour.match(/\d+/g).map((v) => (v <= 10 ? v / 3294.6 : ((v / 255 + 0.055) / 1.055) ** 2.4));
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}

test("light and dark both have a text contrast of 4.5", async (t) => {
  const page = await open(t, report(...SHARED));
  for (const [colorScheme, name] of [["light", "job/pretrain"], ["dark", "job/finetune-large"]]) {
    await page.emulateMedia({ colorScheme });
    await pick(page, name);
    const card = luminance(await page.locator("#gangs").evaluate((e) => getComputedStyle(e).backgroundColor));
    assert.equal(card > 0.5, colorScheme === "light");
    const colours = await page.locator("#gangs table *").evaluateAll((all) => all.map((e) => getComputedStyle(e).color));
    for (const text of colours.map(luminance)) {
      assert.ok((Math.max(text, card) + 0.05) / (Math.min(text, card) + 0.05) >= 4.5);
    }
    await screenshot(page, colorScheme);
    await screenshot(page, `${colorScheme}-top`, false);
  }
});

test("a phone needs no sideways scrolling and shows the selected gang", async (t) => {
  const page = await open(t, report(...SHARED), { viewport: { width: 360, height: 740 } });
  await screenshot(page, "phone");
  await pick(page, "job/pretrain");
  await screenshot(page, "phone-selected", false);
  const overflow = await page.locator("html, .scroll, #detail").evaluateAll((all) => all.map((e) => e.scrollWidth - e.clientWidth));
  assert.deepEqual(overflow, [0, 0, 0, 0, 0, 0, 0]);
  const { y } = await page.locator(".cause").boundingBox();
  assert.ok(y > 0 && y < 740);
  await page.getByText("Close").click();
  assert.ok(await page.locator("#detail").isHidden());
});

test("changed files, broken files and a stopped server are shown", async (t) => {
  const ui = await serve(t, "-f", manifest(node("a"), gang("train", 2)));
  const page = await open(t, ui.url);
  await pick(page, "train");
  manifest(node("Not a name"));
  await see(page, "#problem", "metadata.name");
  await see(page, "#rows", "0/2");
  manifest(node("a"), node("b"), gang("train", 2));
  await see(page, "#detail", "2 of 2 bound");
  assert.deepEqual(await texts(page, ":focus"), ["train"]);
  assert.ok(await page.locator("#problem").isHidden());
  assert.equal(await ui.stop(), 0);
  await see(page, "#problem", "Lost the connection to muster ui");
});

test("the server checks token, host, method and flags", async (t) => {
  const { origin, port, search } = new URL((await serve(t, ...RACKS)).url);
  const other = new URL((await serve(t, ...RACKS)).url).search;
  for (const [path, options, status] of [
    [`/${search}`, {}, 200],
    [`/state${search}`, { headers: { host: "localhost:8080" } }, 200],
    ["/", {}, 403],
    ["/state?token=", {}, 403],
    [`/state${other}`, {}, 403],
    [`/state${search}`, { headers: { host: `localhost.example.com:${port}` } }, 403],
    [`/state${search}`, { method: "POST" }, 405],
    [`/explain${search}`, {}, 400],
    [`/explain${search}&kind=PodGroup&namespace=default&name=absent`, {}, 404],
    [`/absent${search}`, {}, 404],
  ]) {
    const [response] = await once(request(origin + path, options).end(), "response");
    response.resume();
    assert.equal(response.statusCode, status, path);
    assert.match(response.headers["content-security-policy"], /^default-src 'none'(?!.*unsafe)/);
  }
  for (const [args, status, message] of [
    [["--port", port], 1, /in use/], [["--refresh", "0s"], 2, /--refresh/], [["-f", "absent.yaml"], 2, /absent.yaml/],
  ]) {
    const result = muster("ui", ...RACKS, ...args);
    assert.equal(result.status, status);
    assert.match(result.stderr, message);
  }
});

test("5,000 nodes and 2,000 gangs keep the document small", async (t) => {
  const gangs = Array.from({ length: 2000 }, (_, i) => gang(`job-${i}`, 1 + (i % 4),
    { runFor: `${20 + (i % 7)}m`, annotations: { "simulate.muster/arrive-at": `${i % 30}m` } }));
  const page = await open(t, report("-f", manifest(...gangs),
    "--nodes", "5000:cpu=8,memory=8Gi,nvidia.com/gpu=8,label:example.com/rack=rack/18"));
  assert.equal(await count(page, "#map i"), 5000);
  assert.equal(await count(page, "#rows tr"), 200);
  assert.ok(await count(page, "*") < 12000);
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const cpuMs = async () => {
    await page.evaluate(() => new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve)); }));
    return 1000 * (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  };
  for (const [name, action] of Object.entries({
    "move the time": () => page.fill("#time", "600"),
    search: () => page.fill("#search", "job-1999"),
    select: () => pick(page, "job-1999"),
    "clear the search": () => page.fill("#search", ""),
    "show more": () => page.click("#more"),
  })) {
    const before = await cpuMs();
    await action();
    t.diagnostic(`${name}: ${Math.round(await cpuMs() - before)} ms of main-thread CPU`);
  }
  assert.equal(await count(page, "#map .member"), 4);
  assert.equal(await count(page, "#rows tr"), 401); // The selected job keeps its row.
  await screenshot(page, "large");
  await sortBy(page, "Job");
  await sortBy(page, "Job");
  assert.equal((await texts(page, "#rows button"))[0], "job-1999");
});

test("a real API server: empty, then updated, lost and back", async (t) => {
  const binaries = process.env.PLANE_BINARIES;
  const plane = start(t, "python3", ["tests/ui/api_server.py", binaries, join(directory, "plane")]);
  const kubeconfig = ["--kubeconfig", await plane.line()];
  const create = (...objects) =>
    execFileSync(join(binaries, "kubectl"), [...kubeconfig, "create", "--validate=false", "-f", manifest(...objects)]);
  const ui = await serve(t, ...kubeconfig);
  const page = await open(t, ui.url);
  await see(page, "#map", "No nodes");
  await see(page, "#count", "No jobs");
  await screenshot(page, "empty");

  create(node("a"), node("b"), gang("old", 1, { spec: { nodeName: "a" } }), gang("train", 2));
  await pick(page, "train");
  await see(page, "#detail li", "node");
  create(node("c"));
  await see(page, "#rows .reason", "fits, but its scheduler has not bound it");
  await see(page, "#rows tr", /train.*0\/2/);
  await see(page, "#summary", "8/24");

  plane.stdin.write("stop\n");
  await plane.line();
  await see(page, "#problem", "Lost the connection to the cluster");
  await see(page, "#rows", "train");
  await screenshot(page, "lost");
  plane.stdin.write("start\n");
  await plane.line();
  create(node("d"));
  await see(page, "#summary", "8/32");
  assert.ok(await page.locator("#problem").isHidden());
  assert.equal(await ui.stop(), 0);
});

test("a replay opens with its verdict, and its charts have dates, a scale, teams and the capacity", async (t) => {
  const url = report("--trace", "examples/trace/workloads.yaml", "--nodes", "4:cpu=96,memory=1Ti,nvidia.com/gpu=8");
  const page = await open(t, url, { viewport: { width: 900, height: 536 } });
  await screenshot(page, "replay", false);
  await see(page, "main > :first-child h3", "From recorded to simulated");
  assert.deepEqual((await texts(page, ".scale span")).slice(0, 3), ["32", "16", "0"]);
  assert.match((await texts(page, ".ticks span"))[0], /^2026-03-02\s09:40$/);
  const style = (selector, name) => page.locator(selector).first().evaluate((e, key) => getComputedStyle(e)[key], name);
  assert.notEqual(await style("path.capacity", "stroke"), "none");
  assert.notEqual(await style("path.team1", "fill"), await style("path.team2", "fill"));
});
