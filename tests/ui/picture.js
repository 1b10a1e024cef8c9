// Renews docs/ui.png, the picture in the README and the manual. After `make ui-test`, run this in the root:
//
//   MUSTER=build/release/muster CHROMIUM=$(command -v chromium) node tests/ui/picture.js
import { cpSync } from "node:fs";
import { test } from "node:test";
import { manifest, open, pick, see, serve, storedAfter } from "./support.js";

const INPUT = "build/ui/three-teams.json"; // The page shows this name.

test("the picture of the web view", async (t) => {
  cpSync(manifest(storedAfter("-f", "examples/three-teams", "--nodes", "6:nvidia.com/gpu=8", "--until", "1h")), INPUT);
  const { url } = await serve(t, "-f", INPUT);
  const page = await open(t, url, { viewport: { width: 1280, height: 1275 } });
  await pick(page, "job/align");
  await see(page, "#detail h3", "What would help");
  await page.screenshot({ path: "docs/ui.png", fullPage: true });
});
