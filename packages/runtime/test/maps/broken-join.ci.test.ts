/** A join breaks off after a part of the map has arrived. */
import { kvstore, mapOf } from "@lattice/kvstore";
import { expect, test } from "vitest";
import { folderDevice, openMap, openRuntime } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";
import { keysOf, OFFLINE, Program } from "../sharing/program.ts";

const LOCAL = { ...OFFLINE, listen: [{ host: "127.0.0.1" }] };
const KEY_COUNT = 30;
const PARTIAL = "only a part of the store";

test("the part answers no read, and the next join finishes it", async () => {
  const original = dataDirectory();
  const folder = dataDirectory();
  const inviter = new Program(original);
  await inviter.run(`open(${JSON.stringify(LOCAL)})`);
  await inviter.run(
    `Promise.all(Array.from({ length: ${KEY_COUNT} }, (_, n) => map.set("" + n, crypto.getRandomValues(Buffer.alloc(60_000)).toString("hex"))))`,
  );
  const token = String(await inviter.run("map.invite()"));
  {
    await using runtime = await openRuntime({ ...LOCAL, dataDirectory: folder });
    for await (const _step of runtime.client.node.join({ token })) {
      if (runtime.node.entries().length === 0) continue;
      await inviter.kill();
      break;
    }
  }
  {
    await using map = await openMap(folder, LOCAL);
    await expect(map.get("0")).rejects.toThrow(PARTIAL);
    await using handle = await folderDevice(folder, LOCAL).open(undefined, { type: kvstore });
    await expect(mapOf(handle.client).get("0")).rejects.toThrow(PARTIAL);
    // The awaited reads of an app begin with this call.
    await expect(handle.firstSync()).rejects.toThrow(PARTIAL);
    expect((await handle.status()).isInSync).toBe(false);
  }

  await using back = await openMap(original, LOCAL);
  await using map = await openMap(folder, { ...LOCAL, invite: await back.invite() });
  expect(await keysOf(map)).toHaveLength(KEY_COUNT);
});
