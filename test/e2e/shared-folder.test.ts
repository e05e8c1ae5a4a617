/** A program opens the folder of a running daemon. */
import { expect, it } from "vitest";
import { openMap } from "../../packages/runtime/src/index.ts";
import { expectRefusal, startNode } from "../harness/daemons/index.ts";

const OFFLINE = { listen: [] };

it.each(["stop", "kill"] as const)(
  "a map uses today's daemon, and takes over after its %s",
  async (ending) => {
    const daemon = await startNode();
    await using map = await openMap(daemon.dataDirectory, OFFLINE);
    await map.set("city", "Bern");
    expect(await daemon.answer("get", "city")).toBe("Bern");
    await daemon[ending]();
    expect(await map.get("city")).toBe("Bern");
    await map.set("city", "Chur");
    expect(await daemon.answer("get", "city")).toBe("Chur");
    expectRefusal(await daemon.run(["--daemon"]), `is in use by process ${process.pid}`);
  },
);
