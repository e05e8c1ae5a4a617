/** A join ends after the team's root has arrived, and before its tables. */
import { folderDevice, openRuntime } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, it } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { defineApp, table } from "../../src/index.ts";

const app = defineApp({ tables: { notes: table({ text: z.string() }) } });
const listen = [{ host: "127.0.0.1" }];
const appIn = (folder: string) => app.on({ device: folderDevice(folder, { listen }) });

it("awaited reads fail until the tables have arrived, and live queries answer", async () => {
  const dataDirectory = temporaryDirectory();
  const ofKeeper = { dataDirectory, listen: [{ host: "127.0.0.1", port: 0 }], browsers: false };
  const keeper = await openKeeper(ofKeeper);
  const port = Number(/\/tcp\/(\d+)/.exec(keeper.addresses.join())![1]);
  const token = keeperToken({ dataDirectory, account: "app" });
  const original = await appIn(temporaryDirectory()).create({ name: "flat", token });
  await original.tables.notes.insert({ text: "milk" });
  const invite = await original.invite();
  await original.close();

  const folder = temporaryDirectory();
  {
    await using runtime = await openRuntime({ dataDirectory: folder, listen });
    const { node } = runtime;
    for await (const { stage } of node.join(invite, { signal: new AbortController().signal }))
      // A node that wants no child gets only the root.
      if (stage === "admitted") await node.lifecycle.syncChildren(node.entries()[0]!.store!, "none");
    await keeper.close();
    await node.lifecycle.syncChildren(node.entries()[0]!.store!, "all");
  }

  const team = (await appIn(folder).resume())!;
  await team.tables.notes.query().ready();
  await expect(team.tables.notes.count()).rejects.toThrow("only a part of the store");
  const back = await openKeeper({ ...ofKeeper, listen: [{ host: "127.0.0.1", port }] });
  await team.synced();
  expect(await team.tables.notes.count()).toBe(1);
  await team.close();
  await back.close();
});
