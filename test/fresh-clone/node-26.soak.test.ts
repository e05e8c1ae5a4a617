/** Only soak runs this file, because it takes over two minutes alone. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { commandsIn, expectFirstCommandWorks, freshClone, shell } from "./fresh-clone.ts";

it("the README's commands and the first step of each path work with Node 26 and npm 12", async () => {
  const clone = await freshClone({ node: 26, npm: 12 });
  await expectFirstCommandWorks(clone);

  // On macOS and Windows, the checkout brings no Node of its own.
  rmSync(join(clone.cwd, "node_modules/.bin/node"));
  expect(await shell("node scripts/launch.mjs --version", clone)).toMatch(/^v26\./);
  expect(await shell(commandsIn("README.md")[1]!, clone)).toMatch(/\n\d{4,} passed, 0 failed/);

  const install = commandsIn("docs/start/machines.md");
  expect(commandsIn("docs/start/etcd.md")).toEqual(install);
  await shell(install.join(" && "), clone);
  expect(await shell("lattice --embedded", clone, "get hello\n")).toBe("world");

  const app = commandsIn("docs/start/app.md").join(" && ");
  // The server would not end. The trials of the packages run it.
  expect(await shell(app.replace("npm run dev", "npm run build"), clone)).toContain("dist/index.html");
}, 1_500_000);
