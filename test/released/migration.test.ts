/** An admin's node migrates the stores of each release. packages/node/test/scenes/migration.test.ts has the single rules. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { delimiter, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { admit, openStore, revoke, syncStores } from "../../packages/kernel/src/index.ts";
import { kvstore, mapOf } from "../../packages/kvstore/src/index.ts";
import { toHex } from "../../packages/model/src/index.ts";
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

interface Recorded {
  readonly release: Release;
  /** The directories of an admin, and of a member that it outranks. */
  readonly admin: string;
  readonly member: string;
  readonly roots: readonly string[];
  /** A store, a command, and what it prints. */
  readonly reads: readonly (readonly [string, string, RegExp])[];
}

const TYPES = ["set", "counter", "list", "yjs"].map((name) =>
  join(import.meta.dirname, "../../packages/types", name),
);
const env = { LATTICE_TYPES: TYPES.join(delimiter) };
const NEWEST_SCHEMAS: Readonly<Record<string, number>> = {
  "core:kvstore": 2,
  "core:logstore": 2,
  "core:rows": 2,
};
const KEYS = /kept +by cara\nlater +new key\nplan +secret/;
const ISSUES = /a1 .*4 +first[^]*a2 .*7 +second /;

const FIRST: Recorded = {
  release: "0.1",
  admin: "ada",
  member: "ben",
  roots: ["notes"],
  reads: [
    ["notes", "get bulk/3000", /^value-3000-äöü$/],
    ["journal", "count", /^3$/],
  ],
};

const THIRD: Recorded = {
  release: "0.3",
  admin: "laptop",
  member: "ben",
  roots: ["team"],
  reads: [
    ["team", "list", KEYS],
    ["tables", "list issues", ISSUES],
    ["journal", "count", /^1$/],
  ],
};

const RECORDED: readonly Recorded[] = [
  FIRST,
  {
    release: "0.2",
    admin: "ada",
    member: "ben",
    roots: ["team"],
    reads: [
      ["team", "get kept", /^by cara$/],
      ["journal", "count", /^1$/],
      ["tags", "list shopping", /^urgent\nweekly$/],
      ["votes", "get tea", /^5$/],
      ["todo", "list shopping", /((milk|tea|jam)[^]*){3}/],
      ["docs", "text notes", /^shared text äöü$/],
    ],
  },
  THIRD,
  ...(["0.4", "0.5", "0.6"] as const).map((release): Recorded => ({
    release,
    admin: "laptop",
    member: "ben",
    roots: ["flat", "tracker"],
    reads: [
      ["team-data", "list", KEYS],
      ["app-tables", "list issues", ISSUES],
    ],
  })),
  {
    release: "0.6",
    admin: "ben",
    member: "cara",
    roots: ["plain"],
    reads: [
      ["plain", "get from", /^cara$/],
      ["events", "count", /^1$/],
    ],
  },
];

it.each(RECORDED)(
  "$roots of $release: is migrated, and takes a new member and a removal",
  async (recorded) => {
    const directory = unpacked(recorded.release);
    const [admin, member, newcomer] = await Promise.all([
      nodeIn(directory, recorded.admin),
      nodeIn(directory, recorded.member),
      nodeIn(directory, "newcomer"),
    ]);
    await connect(admin, member);
    await expectMigrated(recorded, admin, member);

    for (const root of recorded.roots) {
      const store = new SharedStore(admin, root);
      await store.admit(new SharedStore(newcomer, root));
      await store.answer(`peer revoke ${recorded.member} --yes`);
      await until(async () =>
        expect((await new SharedStore(member, root).run("store sync")).err).toContain(
          "has removed this node",
        ),
      );
    }
    await member.stop();
    await expectMigrated(recorded, admin, newcomer);
  },
);

it("a node that is killed during the migration completes it, and loses nothing", async () => {
  const directory = unpacked("0.1");
  const program = join(import.meta.dirname, "killed-migration.program.ts");
  const child = spawn(
    process.execPath,
    ["--conditions=@lattice/source", program, join(directory, "ada"), "notes"],
    { stdio: "inherit" },
  );
  expect(await once(child, "exit")).toEqual([null, "SIGKILL"]);
  const [ada, ben] = await Promise.all([nodeIn(directory, "ada"), nodeIn(directory, "ben")]);
  await connect(ada, ben);
  await expectMigrated(FIRST, ada, ben);
});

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
  return startNode({ ...IN_PROCESS, env, directory: join(directory, name) });
}

/** Both have other ports than they had then. */
async function connect(node: Daemon, other: Daemon): Promise<void> {
  const { addresses } = await other.json<{ addresses: string[] }>("node", "status");
  await node.answer("peer", "connect", `127.0.0.1:${addresses.at(-1)!.split("/")[4]}`);
}

async function expectMigrated(
  { roots, reads }: Pick<Recorded, "roots" | "reads">,
  ...nodes: Daemon[]
): Promise<void> {
  // The other nodes may have stores of their own, whose members are offline.
  let ids: ReadonlySet<string> | undefined;
  for (const node of nodes) {
    for (const [store, line, shown] of reads) await new SharedStore(node, store).shows(line, shown);
    const client = await node.connect();
    onTestFinished(() => client.close());
    await until(async () => {
      const { stores } = await client.store.list({});
      ids ??= new Set(stores.map(({ id }) => toHex(id)));
      for (const { id, name, type } of stores.filter((each) => ids!.has(toHex(each.id)))) {
        const { level, schema, forkCount } = await client.store.status({ store: toHex(id) });
        const newest = { name, level: 4, schema: NEWEST_SCHEMAS[type] ?? 1, forkCount: 0 };
        expect({ name, level, schema, forkCount }).toEqual(newest);
      }
    });
    for (const [store, line, shown] of reads) await new SharedStore(node, store).shows(line, shown);
  }
  // This also compares their states.
  for (const root of roots)
    for (const node of nodes) await new SharedStore(node, root).answer("store verify");
}
