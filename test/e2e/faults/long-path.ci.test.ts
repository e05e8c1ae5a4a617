/** Directories whose paths do not fit into the address of a socket. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { openMap } from "../../../packages/runtime/src/index.ts";
import { IN_PROCESS, newKeeper, startNode, temporaryDirectory } from "../../harness/daemons/index.ts";

function longPath(): string {
  return join(temporaryDirectory(), "Mes données #1 (100%) ".repeat(6), "data");
}

it("a daemon serves commands and maps in a long path, and a map takes over there", async () => {
  const daemon = await startNode({ directory: longPath() });
  await using map = await openMap(daemon.dataDirectory, { listen: [] });
  await map.set("city", "Bern");
  expect(await daemon.answer("get", "city")).toBe("Bern");
  await daemon.kill();
  expect(await map.get("city")).toBe("Bern");
  await map.set("city", "Chur");
  expect(await daemon.answer("get", "city")).toBe("Chur");
});

it("a keeper answers its operator in a long path", async () => {
  const keeper = newKeeper({ ...IN_PROCESS, directory: longPath() });
  await keeper.start();
  expect(await keeper.run(["keeper", "accounts"])).toMatchObject({ code: 0 });
});
