/** Which files a node keeps, and who can read them. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newNode, temporaryDirectory } from "../harness/daemons/index.ts";

it("a node keeps all its files in its directory, and only their owner can read them", async () => {
  // The umask of the test would allow everyone to read a new directory.
  const node = newNode({ directory: join(temporaryDirectory(), "made", "by-the-node") });
  await node.start();
  const store = await node.answer("store", "create", "--root");
  await node.answer("put", "a", "1");
  const path = (...parts: string[]) => join(node.dataDirectory, ...parts);
  const mode = (...parts: string[]) => (statSync(path(...parts)).mode & 0o777).toString(8);

  expect(mode()).toBe("700");
  expect(mode("stores")).toBe("700");
  expect(mode("stores", store)).toBe("700");
  expect(mode("identity.key")).toBe("600");
  expect(statSync(path("identity.key")).size).toBe(32);
  expect(mode("lattice.sock")).toBe("600");
  expect(mode("handles.sock")).toBe("600");
  expect(statSync(path("lattice.sock")).isSocket()).toBe(true);
  expect(mode("lattice.lock")).toBe("600");
  expect(readFileSync(path("lattice.lock"), "utf8").split("\n")[0]).toBe(`${node.pid}`);
  expect(mode("meta.db")).toBe("600");
  expect(mode("stores", store, "intentions", "log.db")).toBe("600");
  expect(mode("stores", store, "state", "state.db")).toBe("600");

  await node.stop();
  expect(existsSync(path("lattice.sock"))).toBe(false);
  expect(existsSync(path("lattice.lock"))).toBe(false);
  expect(globSync("**/.*", { cwd: node.dataDirectory }), "nothing is left over").toEqual([".gitignore"]);
});
