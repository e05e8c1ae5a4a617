/** No call of an app does something else than was asked. */
import { folderDevice } from "@lattice/runtime";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { uncheckedCalls } from "../../../../../test/harness/unchecked-calls.ts";
import { defineApp, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

const tasks = table({ title: z.string() }, { write: "writers" });
const app = defineApp({ tables: { tasks }, circleTables: { tasks }, account: {} });
const listen = [{ host: "127.0.0.1" }];

it("neither removes nor invites after a mistake", async () => {
  await using all = await inMemory(app, "ann", "ben");
  const [ann] = all.members;
  const invites = await ann.invites();
  await expect(ann.remove("ben", { dryrun: true } as never)).rejects.toThrow(
    'team.remove has no option "dryrun"; did you mean "dryRun"?',
  );
  await expect(ann.invite("reader" as never)).rejects.toThrow(
    "team.invite needs an object with options such as { role }, not a string",
  );
  await expect(ann.store.operations.revoke({ member: "ben", dryrun: true } as never)).rejects.toMatchObject({
    code: "invalid-argument",
    message: 'revoke has no field "dryrun"; did you mean "dryRun"?',
  });
  await expect(ann.store.operations.revoke({ member: "ben", store: "other" } as never)).rejects.toThrow(
    'has no field "store"',
  );
  expect(await ann.invites()).toEqual(invites);
  expect((await ann.store.people()).map(({ name }) => name).sort()).toEqual(["ann", "ben"]);
});

it("has no call that takes an unknown option", async () => {
  await using all = await inMemory(app, "ann");
  const [team] = all.members;
  const ignore = (): void => undefined;
  const leading = {
    circleWith: [[]],
    notify: [[]],
    storeOf: [{}],
    transaction: [ignore],
    undoScope: [[]],
    onError: [ignore],
    onNotice: [ignore],
    setPresence: [1],
    setRole: ["x", "reader"],
    at: [1],
    restore: [1],
    fileHolders: [[]],
    renewKeepersWith: [ignore],
    upload: [1],
    uploadFile: [1],
    downloadFile: [1],
  };
  for (const object of [app, app.account, team, team.push])
    expect(await uncheckedCalls(object, { leading })).toEqual([]);
  expect(await uncheckedCalls(team.store, { leading, skipped: ["handleOf"] })).toEqual([]);
  expect(await uncheckedCalls(team.store.client)).toEqual([]);
  expect(await uncheckedCalls(team.circle("board"))).toEqual([]);
  const rows = {
    insert: [{}],
    upsert: [{}],
    ownId: ["x", {}],
    count: [{}],
    update: ["x", {}],
    delete: ["x"],
    insertMany: [[]],
    restore: ["x"],
  };
  expect(await uncheckedCalls(team.tables.tasks, { leading: rows })).toEqual([]);
});

it("works as a callback", async () => {
  await using all = await inMemory(app, "ann");
  const [{ tables, undo }] = all.members;
  const ids = [await tables.tasks.insert({ title: "a" })];
  expect(await Promise.all(ids.map(tables.tasks.get))).toMatchObject([{ title: "a" }]);
  const onClick: (event: Event) => Promise<boolean> = undo;
  expect(await onClick(new Event("click"))).toBe(true);
});

it.each([
  ["of the call", (folder: string) => app.create("flat", { folder, listen })],
  ["of the app", (folder: string) => app.on({ listen }).create("flat", { folder })],
])("listens only where the option %s says", async (_, create) => {
  const folder = temporaryDirectory();
  const team = await create(folder);
  onTestFinished(() => team.close());
  await team.invite();
  expect(listeningHosts()).toEqual(["127.0.0.1"]);
});

function listeningHosts(): string[] {
  const { libuv } = process.report.getReport() as {
    libuv: { type: string; localEndpoint?: { ip4?: string; ip6?: string } | null }[];
  };
  const ends = libuv.flatMap(({ type, localEndpoint }) => (type === "tcp" && localEndpoint) || []);
  return [...new Set(ends.map(({ ip4, ip6 }) => ip4 ?? ip6!))];
}

it("refuses listen beside a device, which would not obey it", async () => {
  const device = folderDevice(temporaryDirectory(), { listen: [] });
  await expect(app.create("flat", { device, listen })).rejects.toThrow("pass it to folderDevice");
  await expect(app.on({ listen }).resume({ device })).rejects.toThrow("pass it to folderDevice");
});
