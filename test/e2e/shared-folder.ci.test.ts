/** A program opens the folder of a running daemon. faults/long-path.ci.test.ts takes over after a kill. */
import { expect, it } from "vitest";
import { openMap } from "../../packages/runtime/src/index.ts";
import { expectRefusal, startNode } from "../harness/daemons/index.ts";

const OFFLINE = { listen: [] };

it("a map uses today's daemon, and takes over after its stop", async () => {
  const daemon = await startNode();
  await using map = await openMap(daemon.dataDirectory, OFFLINE);
  await map.set("city", "Bern");
  expect(await daemon.answer("get", "city")).toBe("Bern");
  await daemon.stop();
  expect(await map.get("city")).toBe("Bern");
  await map.set("city", "Chur");
  expect(await daemon.answer("get", "city")).toBe("Chur");
  expectRefusal(await daemon.run(["--daemon"]), `is in use by process ${process.pid}`);
});
