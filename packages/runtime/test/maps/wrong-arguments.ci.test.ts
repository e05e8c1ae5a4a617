/** No call of a map or a device does something else than was asked. */
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { uncheckedCalls } from "../../../../test/harness/unchecked-calls.ts";
import { folderDevice, loadStoreTypes, moveToKeeper, openMap, openRuntime } from "../../src/index.ts";
import { exportKeeper, importKeeper, keeperToken, openKeeper } from "../../src/keeper/index.ts";

it("has no call that takes an unknown option", async () => {
  const functions = {
    folderDevice,
    loadStoreTypes,
    moveToKeeper,
    openMap,
    openRuntime,
    exportKeeper,
    importKeeper,
    keeperToken,
    openKeeper,
  };
  expect(await uncheckedCalls(functions, { leading: { loadStoreTypes: [[]] } })).toEqual([]);
  await using map = await openMap(temporaryDirectory(), { listen: [] });
  const leading = {
    set: ["x", 1],
    setRole: ["x", "reader"],
    at: [1],
    restore: [1],
    fileHolders: [[]],
    renewKeepersWith: [() => ""],
    uploadFile: [1],
    downloadFile: [1],
  };
  expect(await uncheckedCalls(map, { leading })).toEqual([]);
  expect(await uncheckedCalls(map.runtime)).toEqual([]);
  const opened = map.runtime.node.open(map.id);
  expect(await uncheckedCalls({ close: opened.close.bind(opened) })).toEqual([]);
  const { node, store, dynamic } = map.runtime.client;
  for (const client of [map.client, node, store, dynamic]) expect(await uncheckedCalls(client)).toEqual([]);
  const internal = ["share", "draftPreview", "stop", "handleOn"];
  expect(
    await uncheckedCalls(folderDevice(temporaryDirectory(), { listen: [] }), { skipped: internal }),
  ).toEqual([]);
  await using keeper = await openKeeper({
    dataDirectory: temporaryDirectory(),
    listen: [{ host: "127.0.0.1" }],
    browsers: false,
  });
  expect(
    await uncheckedCalls(keeper, {
      leading: { unfinished: ["x", []] },
      skipped: ["figures", "sweep"],
    }),
  ).toEqual([]);
});

it.each([
  [{ lisen: [] }, 'openMap has no option "lisen"; did you mean "listen"?'],
  [{ listen: [{ host: "127.0.0.1", prot: 1 }] }, 'listen has no option "prot"; did you mean "port"?'],
  [{ listen: [], web: { port: 0, remote: true } }, "openMap: web: remote needs an object"],
])("creates nothing for %j", async (options, message) => {
  const folder = temporaryDirectory();
  await expect(openMap(folder, options as never)).rejects.toThrow(message);
  expect(readdirSync(folder)).toEqual([]);
});

it("refuses a field of a request that protobuf would drop or convert", async () => {
  await using map = await openMap(temporaryDirectory(), { listen: [] });
  const { revoke } = map.runtime.client.store;
  const request = { store: map.id, member: "ben" };
  await expect(revoke({ ...request, dryrun: true } as never)).rejects.toThrow(
    'revoke: there is no field "dryrun"; did you mean "dryRun"?',
  );
  await expect(revoke({ ...request, force: "false" } as never)).rejects.toThrow(
    "force must be a boolean, not a string",
  );
  await expect(revoke(request, { dryRun: true } as never)).rejects.toThrow('revoke has no option "dryRun"');
});
