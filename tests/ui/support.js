// Manifests, muster processes and pages for the browser tests. `t` is the test, which cleans up.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after } from "node:test";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

export const directory = mkdtempSync(join(tmpdir(), "muster-ui-"));
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
    "--disable-component-update", "--disable-sync", "--disable-lcd-text"],
});
after(async () => {
  await browser.close();
  rmSync(directory, { recursive: true });
});

export function node(name) {
  const allocatable = { cpu: "8", memory: "8Gi", pods: "10", "nvidia.com/gpu": "8" };
  return { apiVersion: "v1", kind: "Node", metadata: { name }, status: { allocatable, capacity: allocatable } };
}

/** A PodGroup and its pods, each of which fills a node. */
export function gang(name, size, { namespace = "default", annotations = {}, runFor, spec = {} } = {}) {
  const pods = Array.from({ length: size }, (_, i) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `${name}-${i}`, namespace, annotations: { ...annotations, "simulate.muster/run-for": runFor } },
    spec: {
      schedulingGroup: { podGroupName: name },
      containers: [{ name: "main", image: "example.com/main", resources: { limits: { "nvidia.com/gpu": "8" } } }],
      ...spec,
    },
  }));
  return [{
    apiVersion: "scheduling.k8s.io/v1beta1",
    kind: "PodGroup",
    metadata: { name, namespace, annotations },
    spec: { schedulingPolicy: { gang: { minCount: size } } },
  }, ...pods];
}

/** An Indexed Job that is one gang. */
export function job(name, size, gpus, { namespace = "default", annotations, rack, spec = {} } = {}) {
  const containers = [{ name: "main", image: "example.com/main", resources: { limits: { "nvidia.com/gpu": String(gpus) } } }];
  const scheduling = { schedulingPolicy: { gang: { minCount: size } }, schedulingConstraints: rack && { topology: [{ key: rack }] } };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace, annotations },
    spec: {
      parallelism: size, completions: size, completionMode: "Indexed", scheduling,
      template: { spec: { restartPolicy: "Never", containers } }, ...spec,
    },
  };
}

/** Replaces the manifest file atomically, and returns its path. */
export function manifest(...objects) {
  const path = join(directory, "input.json");
  writeFileSync(`${path}.new`, JSON.stringify({ apiVersion: "v1", kind: "List", items: objects.flat() }));
  renameSync(`${path}.new`, path);
  return path;
}

export function muster(...args) {
  return spawnSync(process.env.MUSTER, args, { encoding: "utf8", maxBuffer: 2 ** 28, timeout: 120000 });
}

/** The URL of the report of `muster simulate ARGS`. */
export function report(...args) {
  const { status, stdout, stderr } = muster("simulate", ...args, "-o", "html");
  assert.ok(status === 0 || status === 3, stderr);
  const path = join(directory, "report.html");
  writeFileSync(path, stdout);
  return pathToFileURL(path).href;
}

/** The objects that `muster simulate ARGS` ends with, as a cluster would store them. */
export function storedAfter(...args) {
  const { status, stdout, stderr } = muster("simulate", ...args, "-o", "json");
  assert.ok(status === 0 || status === 3, stderr);
  return JSON.parse(stdout.replaceAll("simulate.muster/", "past/")).items;
}

export function start(t, program, args) {
  const child = spawn(program, args);
  const closed = once(child, "close");
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  let errors = "";
  child.stderr.on("data", (text) => { errors += text; });
  const stop = async () => {
    child.kill();
    return (await closed)[0];
  };
  t.after(stop);
  return { stdin: child.stdin, stop, line: async () => (await lines.next()).value ?? assert.fail(errors) };
}

export async function serve(t, ...args) {
  const ui = start(t, process.env.MUSTER, ["ui", "--refresh", "1s", ...args]);
  return { url: await ui.line(), stop: ui.stop };
}

/** Stores the objects in a mock cluster. Returns its flags, and a function that stores more. */
export async function cluster(t, ...objects) {
  const api = start(t, "python3", ["tests/support/stand_in.py"]);
  const kubeconfig = join(directory, "mock-config");
  writeFileSync(kubeconfig, `{current-context: c, contexts: [{name: c, context: {cluster: c}}],
    clusters: [{name: c, cluster: {server: "http://127.0.0.1:${await api.line()}"}}]}`);
  const store = (...more) => {
    api.stdin.write(`${JSON.stringify(more.flat())}\n`);
    return api.line();
  };
  await store(...objects);
  return { flags: ["--kubeconfig", kubeconfig], store };
}

/** Script errors, dialogs, CSP violations and requests to other origins fail the test. */
export async function open(t, url, options = {}) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 835 }, ...options });
  const faults = [];
  page.setDefaultTimeout(30000);
  page.on("pageerror", (error) => faults.push(error.stack));
  page.on("dialog", (dialog) => faults.push(dialog.message()) && dialog.dismiss());
  page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && faults.push(message.text()));
  page.on("request", (request) => new URL(request.url()).origin === new URL(url).origin || faults.push(request.url()));
  t.after(async () => {
    await page.close();
    assert.deepEqual(faults, []);
  });
  await page.goto(url);
  assert.deepEqual(faults, []);
  await page.locator("#summary, #verdict").waitFor();
  return page;
}

export async function rowsOf(page, head, body) {
  const titles = await texts(page, `${head} th`);
  const rows = await page.locator(`${body} tr`).evaluateAll((all) => all.map((row) => [...row.cells].map((cell) => cell.textContent)));
  return rows.map((row) => Object.fromEntries(row.map((cell, i) => [titles[i], cell])));
}

export const see = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
export const texts = (page, selector) => page.locator(selector).allTextContents();
export const count = (page, selector) => page.locator(selector).count();
export const colours = (page, selector) => page.locator(selector).evaluateAll((all) => all.map((e) => getComputedStyle(e).backgroundColor));
export const pick = (page, name) => page.locator("#rows").getByText(name, { exact: true }).click();
export const sortBy = (page, title) => page.locator("#columns").getByText(title, { exact: true }).click();
export const screenshot = (page, name, fullPage = true) => page.screenshot({ path: `build/ui/${name}.png`, fullPage });

/** How many of the elements lie in the window and are not covered or scrolled away. */
export const inSight = (page, selector) => page.locator(selector).evaluateAll((all) => all.filter((element) => {
  const { left, right, top, bottom } = element.getBoundingClientRect();
  return [top + 1, bottom - 1].every((y) => element.contains(document.elementFromPoint((left + right) / 2, y)));
}).length);

/** The texts of the elements, without the characters that are cut off. */
export const legible = (page, selector) => page.locator(selector).evaluateAll((all) => all.map((element) => {
  const walker = document.createTreeWalker(element, 4);
  const range = document.createRange();
  let text = "";
  while (walker.nextNode()) {
    const own = walker.currentNode;
    const [inner, outer] = [own.parentElement, element].map((each) => each.getBoundingClientRect());
    for (let i = 0; i < own.length; i++) {
      range.setStart(own, i);
      range.setEnd(own, i + 1);
      const { left, right } = range.getBoundingClientRect();
      if (left >= Math.max(inner.left, outer.left) - 1 && right <= Math.min(inner.right, outer.right) + 1) text += own.data[i];
    }
  }
  return text;
}));
