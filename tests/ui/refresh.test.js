// The live view during and between refreshes. ui.test.js imports these tests, so that all share one browser.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { renameSync } from "node:fs";
import { open as openFile } from "node:fs/promises";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { cluster, count, gang, manifest, node, open, pick, see, serve, texts } from "./support.js";

/** Puts a pipe in the file's place. Resolves once a refresh reads it, to a function that lets the refresh go on. */
async function holdRefresh(t, path) {
  execFileSync("mkfifo", [`${path}.pipe`]);
  renameSync(`${path}.pipe`, path);
  const pipe = await openFile(path, "w");
  t.after(() => pipe.close());
  return async (...objects) => {
    manifest(...objects);
    await pipe.write(JSON.stringify({ apiVersion: "v1", kind: "List", items: objects.flat() }));
    await pipe.close();
  };
}

/** A gang of one pod with a time limit, as a server stores it. */
function stored(name, hours, nodeName) {
  const objects = gang(name, 1, { spec: { schedulerName: "muster", activeDeadlineSeconds: hours * 3600, nodeName } });
  const now = new Date().toISOString().replace(/\.\d+/, "");
  for (const object of objects) object.metadata.creationTimestamp = now;
  objects[1].status = nodeName ? { phase: "Running", startTime: now } : { phase: "Pending" };
  return objects;
}

test("a click is answered during a refresh, and so is a signal to stop", async (t) => {
  const path = manifest(node("a"), gang("train", 2));
  const ui = await serve(t, "-f", path);
  const page = await open(t, ui.url);
  const release = await holdRefresh(t, path);
  await pick(page, "train");
  await see(page, "#detail li", "node");
  await release(node("a"), node("b"), gang("train", 2));
  await see(page, "#detail", "2 of 2 bound");

  const other = await serve(t, "-f", path);
  await ui.stop();
  await open(t, other.url);
  await holdRefresh(t, path);
  assert.equal(await other.stop(), 0);
});

test("a slow forecast is renewed less often than the map", async (t) => {
  const { flags, store } = await cluster(t, node("a"), stored("old", 2, "a"), stored("first", 1), stored("second", 1));
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "unused" } };
  const path = manifest(namespace);
  const page = await open(t, (await serve(t, ...flags, "-f", path)).url);
  const row = async (name) => (await texts(page, `#rows tr:has-text('${name}')`))[0];
  const release = await holdRefresh(t, path);
  await sleep(6000); // The forecast of this refresh is kept for a minute.
  await release(namespace);

  await store(stored("newer", 1));
  await see(page, "#rows tr", "newer");
  await see(page, "#freshness", /^Updated .* ago, forecast .* ago$/);
  for (const view of [page, await open(t, page.url())]) {
    await see(view, "#rows tr", /first.*1\/2/);
    await see(view, "#rows tr", /second.*2\/2/);
    assert.equal(await count(view, "#plan-lanes i.planned"), 2);
  }
  assert.doesNotMatch(await row("newer"), /\d\/[23]/);
  await pick(page, "newer");
  await see(page, "#detail p", "awaits the next forecast");
  assert.equal(await count(page, "#detail ol li"), 0);
  await pick(page, "second");
  await see(page, "#detail", "first");

  const [, started] = stored("first", 1, "b");
  await store(node("b"), started);
  await see(page, "#rows tr", /first.*Running/);
  assert.doesNotMatch(await row("first"), /1\/2/);
});
