/**
 * Migrations beside the previous release and the kernel. later-in-mesh.ts migrates the teams of each release, and
 * packages/node/test/scenes/migration.ci.test.ts has the single rules.
 */
import { join } from "node:path";
import { expect, it } from "vitest";
import { admit, openStore, revoke, syncStores } from "../../packages/kernel/src/index.ts";
import { kvstore, mapOf } from "../../packages/kvstore/src/index.ts";
import { openMap } from "../../packages/runtime/src/index.ts";
import {
  IN_PROCESS,
  newKeeper,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";
import { unpackReleasedData, type Release } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";
import { connect, untilMigrated } from "./migrated.ts";

interface Recorded {
  readonly roots: readonly string[];
  /** A store, a command, and what it prints. */
  readonly reads: readonly (readonly [string, string, RegExp])[];
}

const KEYS = /kept +by cara\nlater +new key\nplan +secret/;
const ISSUES = /a1 .*4 +first[^]*a2 .*7 +second /;

const THIRD: Recorded = {
  roots: ["team"],
  reads: [
    ["team", "list", KEYS],
    ["tables", "list issues", ISSUES],
    ["journal", "count", /^1$/],
  ],
};

it("a member of the previous release goes on syncing, and its old invite admits nobody", async () => {
  const [old, ben] = await Promise.all([startNode({ isPrevious: true }), startNode({ isPrevious: true })]);
  await old.answer("store", "create", "notes", "--root");
  await old.admit(ben, "--role", "admin");
  const tokens = [await old.answer("peer", "invite"), await ben.answer("peer", "invite")];
  await old.stop();
  await ben.answer("put", "before", "the update");

  const [ann, guest] = await Promise.all([
    startNode({ ...IN_PROCESS, directory: old.dataDirectory }),
    startNode(IN_PROCESS),
  ]);
  await connect(ann, ben);
  await expectMigrated({ roots: ["notes"], reads: [["notes", "get before", /^the update$/]] }, ann);
  await until(async () =>
    expect((await ben.answer("peer", "invites")).match(/revoked|withdrawn/g)).toHaveLength(2),
  );
  const status = await ann.run(["node", "status"]);
  expect(status.out + status.err).toContain("2 unused invites from an earlier Lattice were withdrawn");
  // Ben has the addresses that his token names.
  expect((await guest.run(["team", "join", tokens[1]!])).code).not.toBe(0);
  expect(await guest.answer("store", "list")).not.toContain("notes");

  await ben.answer("put", "after", "the update");
  await new SharedStore(ann, "notes").shows("get after", /^the update$/);
  await ann.answer("store", "verify");
});

it("a keeper of the previous release takes the migration", async () => {
  const directory = unpacked("0.3");
  const keeper = newKeeper({ isPrevious: true, directory: join(directory, "keeper") });
  const [laptop, ben] = await Promise.all([
    nodeIn(directory, "laptop"),
    nodeIn(directory, "ben"),
    keeper.start(),
  ]);
  await connect(laptop, ben);
  await ben.stop();
  const team = new SharedStore(laptop, "team");
  await team.answer(`keeper add ${await keeper.token()}`);
  await expectMigrated(THIRD, laptop);
  await team.answer("put later written");
  await team.answer("store wait keeper");
});

it("the kernel opens its store after a node has migrated it", async () => {
  const directory = join(unpacked("0.6"), "kernel-map");
  {
    await using map = await openMap(directory, { listen: [], discovery: false, portMapping: false });
    const { node } = map.runtime;
    await until(() => expect(node.entries()[0]!.store!.system.levelNow()).toBe(4));
  }
  await using store = await openStore({ directory, type: kvstore });
  await using copy = await openStore({ directory: temporaryDirectory(), type: kvstore, copyOf: store });
  await admit(store, copy.author);
  await syncStores(store, copy);
  expect([copy.system.schemaNow(), await mapOf(copy.methods).get("in")]).toEqual([2, "the kernel"]);
  await revoke(store, copy.author);
  expect(store.roster.can(copy.author, "read")).toBe(false);
});

function unpacked(release: Release): string {
  const directory = temporaryDirectory();
  unpackReleasedData(release, directory);
  return directory;
}

function nodeIn(directory: string, name: string): Promise<Daemon> {
  return startNode({ ...IN_PROCESS, directory: join(directory, name) });
}

async function expectMigrated({ roots, reads }: Recorded, ...nodes: Daemon[]): Promise<void> {
  const expectReads = async (): Promise<void> => {
    for (const node of nodes)
      for (const [store, line, shown] of reads) await new SharedStore(node, store).shows(line, shown);
  };
  await expectReads();
  await untilMigrated(...nodes);
  await expectReads();
  // This also compares their states.
  for (const root of roots)
    for (const node of nodes) await new SharedStore(node, root).answer("store verify");
}
