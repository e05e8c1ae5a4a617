import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  symlinkSync,
} from "node:fs";
import { join } from "node:path";
import { HybridClock, LatticeError, systemRandom, toHex, u64be, utf8 } from "@lattice/model";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { openLmdbStorage, type Table, writePrivateFile } from "@lattice/storage";
import { system } from "@lattice/system";
import { FakeClock, seededRandom, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { putOps } from "../../../../test/harness/stores/ops.ts";
import { picture } from "../../../../test/harness/stores/picture.ts";
import { noRandom, START_MS, unsigned, World, type Forged } from "../../../../test/harness/stores/world.ts";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import {
  loadIdentity,
  LOG_TABLES,
  openStore,
  rebuildStore,
  stateTables,
  toBatches,
  verifyStore,
  type Offered,
  type Store,
} from "../../src/index.ts";
import { directoryPlace, storePaths } from "../../src/embed/directory-place.ts";

const world = new World();
const { owner, first } = world;
const alice = signerNamed("alice");
const floating = world.forge(alice, world.forge(alice, first).intention);

/** Has more records than an opening checks, a fork, a tip-signed chain and a floating intention. */
const history: Forged[] = (() => {
  const all = [world.admit(alice)];
  for (let n = 0; n < 30; n++) {
    const prev = all.findLast(
      ({ intention }) => intention.author === (n % 3 === 0 ? owner : alice).publicKey,
    )?.intention;
    all.push(world.forge(n % 3 === 0 ? owner : alice, prev ?? first, { ops: putOps(`k${n % 7}`, `${n}`) }));
  }
  all.push(world.forge(alice, all[9]!.intention, { ops: putOps("fork", "f") }));
  return all;
})();

const parts = () => {
  const clock = new FakeClock(START_MS + 1000);
  return {
    type: kvstore,
    signer: owner,
    clock,
    hlc: new HybridClock(clock),
    random: noRandom,
    genesis: world.genesis,
  };
};

const open = (directory: string) => openStore<KvStoreClient>({ directory, ...parts() });

/** Creates a closed store with the whole history. */
async function written(): Promise<{ directory: string; want: Record<string, unknown> }> {
  const directory = temporaryDirectory();
  const store = await open(directory);
  // Alice's first writes wait for her admission, so each keeps its own signature.
  const start = history.slice(0, 20);
  const isHers = ({ intention }: Forged): boolean => intention.author === alice.publicKey;
  await store.ingest([...start.filter(isHers), floating]);
  await store.ingest(start.filter((item) => !isHers(item)));
  // Two chains, each proved only by the signature of its tip.
  const rest = history.slice(20);
  const tips = new Set(rest.map(({ intention }) => toHex(intention.storePrev)));
  await store.ingest(rest.map((item) => (tips.has(toHex(item.intention.id)) ? unsigned(item) : item)));
  const want = picture(store.replica);
  await store.close();
  return { directory, want };
}

type Edit = (table: (name: string) => Table) => void;

async function edit(path: string, tables: readonly string[], change: Edit): Promise<void> {
  const storage = openLmdbStorage({ path, tables: [...tables], durability: "journal" });
  storage.transaction(change);
  await storage.close();
}

const editLog = (directory: string, change: Edit) => edit(storePaths(directory).log, LOG_TABLES, change);

function flip(table: Table, key: Uint8Array, at: number): void {
  const row = new Uint8Array(table.get(key)!);
  row[at < 0 ? row.length + at : at]! ^= 1;
  table.put(key, row);
}

/** Returns all errors from opening, reading and verifying a store; empty if there are none. */
async function findings(directory: string): Promise<string[]> {
  let store: Store<KvStoreClient> | undefined;
  try {
    store = await open(directory);
    const found: string[] = [];
    for (const item of history) {
      try {
        store.log.get(item.intention.id);
      } catch (error) {
        found.push(told(error));
      }
    }
    return [...found, ...(await verifyStore(store)).problems];
  } catch (error) {
    return [told(error)];
  } finally {
    await store?.close().catch(() => undefined);
  }
}

function told(error: unknown): string {
  expect(error).toBeInstanceOf(LatticeError);
  const { code, message, details } = error as LatticeError;
  expect(code, message).toBe("corrupt");
  expect(message).toContain(details["key"]);
  return `${details["table"]} ${details["key"]}: ${message}`;
}

/** Rebuilds and opens the store, receives everything again from a peer, and compares the result. */
async function expectRebuilt(directory: string, want: Record<string, unknown>): Promise<readonly string[]> {
  const { lost } = await rebuildStore(directoryPlace(directory), systemRandom);
  const store = await open(directory);
  try {
    if (lost.length === 0) expect({ ...picture(store.replica), floating: want["floating"] }).toEqual(want);
    for (const { items } of batchesOfHistory()) await store.ingest(items);
    expect(picture(store.replica)).toEqual(want);
    expect((await verifyStore(store)).problems).toEqual([]);
    await store.methods.put({ key: utf8("works"), value: utf8("again") });
    const left = readdirSync(join(directory, "intentions"));
    expect(left.some((name) => name.includes("damaged"))).toBe(lost.length > 0);
    expect(left.some((name) => name.includes("new"))).toBe(false);
  } finally {
    await store.close();
  }
  return lost;
}

function batchesOfHistory(): { items: readonly Offered[] }[] {
  const peer = world.replica();
  peer.ingest(history);
  return [...toBatches(peer.log, peer.log.records({ from: 2 })), { items: [floating] }];
}

const middle = u64be(5);
/** The position of the first batch's tip. */
const SIGNED = 21;
const idInMiddle = history[3]!.intention.id;

describe("damage in log.db", () => {
  const cases: [what: string, named: string, Edit, loses: boolean][] = [
    [
      "the last record",
      `witness ${toHex(u64be(33))}`,
      (table) => flip(table("witness"), u64be(33), -1),
      true,
    ],
    [
      "the last record's chain hash",
      `witness ${toHex(u64be(33))}`,
      (table) => flip(table("witness"), u64be(33), 12),
      false,
    ],
    [
      "a missing last record",
      `witness ${toHex(u64be(32))}`,
      (table) => table("witness").delete(u64be(33)),
      true,
    ],
    ["a record's last byte", `witness ${toHex(middle)}`, (table) => flip(table("witness"), middle, -1), true],
    ["a record's flags", `witness ${toHex(middle)}`, (table) => flip(table("witness"), middle, 0), true],
    [
      "a record's wall time",
      "witness 5: the chain hash",
      (table) => flip(table("witness"), middle, 8),
      false,
    ],
    [
      "a record's chain hash",
      "witness 5: the chain hash",
      (table) => flip(table("witness"), middle, 20),
      false,
    ],
    [
      "a record's signature",
      `witness ${SIGNED}: the signature`,
      (table) => flip(table("witness"), u64be(SIGNED), 60),
      false,
    ],
    ["a record's body", `witness ${toHex(middle)}`, (table) => flip(table("witness"), middle, 150), true],
    [
      "a truncated record",
      `witness ${toHex(middle)}`,
      (table) => table("witness").put(middle, new Uint8Array(12)),
      true,
    ],
    ["a missing record", `witness ${toHex(middle)}`, (table) => table("witness").delete(middle), true],
    [
      "a position in the index",
      `index ${toHex(idInMiddle)}`,
      (table) => flip(table("index"), idInMiddle, 7),
      false,
    ],
    [
      "a truncated position in the index",
      `index ${toHex(idInMiddle)}`,
      (table) => table("index").put(idInMiddle, new Uint8Array(3)),
      false,
    ],
    ["a missing row of the index", "index: ", (table) => table("index").delete(idInMiddle), false],
    ["a missing row of the chain", "chain: ", deleteFirst("chain"), false],
    ["a tip", "tips: ", (table) => flip(table("tips"), owner.publicKey, 20), false],
    ["a truncated tip", "tips", (table) => table("tips").put(owner.publicKey, new Uint8Array(4)), false],
    ["a missing tip", "tips: ", (table) => table("tips").delete(alice.publicKey), false],
    ["a missing head", "heads: ", deleteFirst("heads"), false],
    ["an extra head", "heads: ", (table) => table("heads").put(idInMiddle, new Uint8Array(0)), false],
    ["a missing fork", "forks: ", deleteFirst("forks"), false],
    [
      "a floating intention",
      `floating ${toHex(floating.intention.id)}`,
      (table) => flip(table("floating"), floating.intention.id, -1),
      true,
    ],
    [
      "a truncated floating intention",
      `floating ${toHex(floating.intention.id)}`,
      (table) => table("floating").put(floating.intention.id, new Uint8Array(8)),
      true,
    ],
    [
      "a missing format number",
      `meta ${toHex(utf8("format"))}`,
      (table) => table("meta").delete(utf8("format")),
      false,
    ],
    [
      "a missing instance id",
      `meta ${toHex(utf8("instance"))}`,
      (table) => table("meta").delete(utf8("instance")),
      false,
    ],
    ...[0, 20, 50, 79, 85, 90].map((at): [string, string, Edit, boolean] => [
      `byte ${at} of the head`,
      `meta ${toHex(utf8("head"))}`,
      (table) => flip(table("meta"), utf8("head"), at),
      false,
    ]),
  ];

  it.each(cases)("is reported, and repaired as far as possible: %s", async (_, named, change, loses) => {
    const { directory, want } = await written();
    await editLog(directory, change);
    const found = await findings(directory);
    expect(found.join("\n")).toContain(named);
    const lost = await expectRebuilt(directory, want);
    expect(lost.length > 0, lost.join("\n")).toBe(loses);
  });

  function deleteFirst(name: string): Edit {
    return (table) => {
      const [[key]] = [...table(name).range({ limit: 1 })] as [[Uint8Array, Uint8Array]];
      table(name).delete(key);
    };
  }

  it("is found in any single bit of any row", async () => {
    const random = seededRandom(20260101);
    const { directory } = await written();
    for (let run = 0; run < 40; run++) {
      const name = ["witness", "index", "tips", "floating", "meta"][random(5)]!;
      let undo: Edit = () => {};
      await editLog(directory, (table) => {
        // The instance and the boot id may have any value.
        const isPlain = (key: Uint8Array) =>
          name !== "meta" || ["head", "format"].includes(new TextDecoder().decode(key));
        const rows = [...table(name).range()].filter(([key, row]) => row.length > 0 && isPlain(key));
        const [key, row] = rows[random(rows.length)]!;
        const changed = new Uint8Array(row);
        // Skips the time of arrival of a floating intention, which may have any value.
        const from = name === "floating" ? 9 : 0;
        changed[from + random(row.length - from)]! ^= 1 << random(8);
        table(name).put(key, changed);
        undo = (again) => again(name).put(key, row);
      });
      const found = await findingsOrOther(directory);
      expect(found, `run ${run}, table ${name}`).not.toEqual([]);
      await editLog(directory, undo);
    }
    expect(await findings(directory)).toEqual([]);
  });

  /** A damaged format number looks like another version. */
  async function findingsOrOther(directory: string): Promise<string[]> {
    try {
      return await findings(directory);
    } catch {
      return ["another format"];
    }
  }

  it("cannot be repaired in the genesis, and a rebuild then changes nothing", async () => {
    const { directory } = await written();
    await editLog(directory, (table) => flip(table("witness"), u64be(1), -1));
    expect((await findings(directory)).join()).not.toBe("");
    await expect(rebuildStore(directoryPlace(directory), systemRandom)).rejects.toMatchObject({
      code: "corrupt",
    });
    expect(directoryPlace(directory).exists()).toBe(true);
    await editLog(directory, (table) => flip(table("witness"), u64be(1), -1));
    expect(await findings(directory)).toEqual([]);
  });
});

describe("a rebuild", () => {
  it("keeps everything in an undamaged store, including the times of arrival", async () => {
    const { directory, want } = await written();
    const before = await wallTimes(directory);
    expect(await expectRebuilt(directory, want)).toEqual([]);
    expect((await wallTimes(directory)).slice(0, before.length)).toEqual(before);
  });

  async function wallTimes(directory: string): Promise<number[]> {
    const store = await open(directory);
    const times = [...store.log.records({ from: 1 })].map(({ wallMs }) => wallMs);
    await store.close();
    return times;
  }

  it("loses only damaged intentions and those that depend on them", async () => {
    const { directory } = await written();
    const lostAt = [...history.keys()].filter((n) => history[n]!.intention.author === alice.publicKey)[8]!;
    const id = history[lostAt]!.intention.id;
    await editLog(directory, (table) => flip(table("witness"), table("index").get(id)!, -1));
    const { lost } = await rebuildStore(directoryPlace(directory), systemRandom);
    const store = await open(directory);
    const kept = history.filter(({ intention }) => store.log.has(intention.id));
    expect(kept.filter(({ intention }) => intention.author === owner.publicKey)).toHaveLength(11);
    expect(
      kept.filter(({ intention }) => intention.author === alice.publicKey).length,
    ).toBeGreaterThanOrEqual(8);
    expect(lost.join("\n")).toContain("wait for lost parents");
    await store.close();
  });

  it("starts from the beginning if the previous one was interrupted", async () => {
    const { directory, want } = await written();
    writeFileSync(`${storePaths(directory).log}.new.db`, "half a log");
    expect(await expectRebuilt(directory, want)).toEqual([]);
  });
});

describe("state.db", () => {
  it.each<[string, (path: string) => void]>([
    ["is missing", (path) => rmSync(path)],
    ["is empty", (path) => truncateSync(path, 0)],
    ["is truncated", (path) => truncateSync(path, statSync(path).size >> 1)],
    ["is truncated within a page", (path) => truncateSync(path, 5000)],
    ["contains text", (path) => writeFileSync(path, "this is not a database\n".repeat(999))],
    ["contains zeros", (path) => writeFileSync(path, new Uint8Array(65_536))],
    ["has a damaged header", (path) => writeFileSync(path, readFileSync(path).fill(0xa5, 0, 8192))],
  ])("is rebuilt if it %s", async (_, spoil) => {
    const { directory, want } = await written();
    spoil(storePaths(directory).state);
    const store = await open(directory);
    expect(picture(store.replica)).toEqual(want);
    expect((await verifyStore(store)).problems).toEqual([]);
    await store.close();
  });

  describe("with a changed value", () => {
    const key = utf8("colour");
    const value = utf8("a very particular blue");

    /** A large state is not checked at opening. */
    async function changed({ isLarge }: { isLarge: boolean }): Promise<string> {
      const directory = temporaryDirectory();
      const store = await open(directory);
      await store.methods.put({ key, value });
      for (let at = 0; isLarge && at < 5; at++)
        await store.methods.put({ key: u64be(at), value: new Uint8Array(500_000) });
      await store.close();
      const { state } = storePaths(directory);
      writeFileSync(state, readFileSync(state, "latin1").replaceAll("particular", "particulas"), "latin1");
      return directory;
    }

    it("is rebuilt at opening if it is small, or if the process has crashed", async () => {
      const small = await changed({ isLarge: false });
      const large = await changed({ isLarge: true });
      const boot = system.bootId()!;
      await editLog(large, (table) => table("meta").put(utf8("opened-on-boot"), utf8(boot)));
      for (const directory of [small, large]) {
        await using store = await open(directory);
        expect((await store.methods.get({ key })).value).toEqual(value);
      }
    });

    it("is reported when it is replaced", async () => {
      const told: string[] = [];
      const onRepair = (text: string) => void told.push(text);
      const place = directoryPlace(await changed({ isLarge: false }), systemRandom, { onRepair });
      await place.openState(stateTables(kvstore)).close();
      expect(told).toEqual([
        expect.stringMatching(/state\.db .* is damaged: .*; it is rebuilt from the log$/),
      ]);
    });

    it("otherwise stops the store at the first read of it, and is rebuilt at the next opening", async () => {
      const directory = await changed({ isLarge: true });
      const store = await open(directory);
      await expect(store.methods.get({ key })).rejects.toThrow(
        /state\.db .* is damaged: .*; it is rebuilt from the log when the store opens again$/,
      );
      expect(store.isOpen).toBe(false);
      await store.close();
      await using again = await open(directory);
      expect((await again.methods.get({ key })).value).toEqual(value);
    });
  });

  const strange = utf8("strange");
  const editState = (directory: string, change: Edit) =>
    edit(storePaths(directory).state, stateTables(kvstore), change);

  it.each([
    ["row", "app/keys"],
    ["index row", "app/keys-conflicts"],
  ])("is kept after a clean shutdown, so only a verification finds a damaged %s", async (_, name) => {
    const { directory } = await written();
    await editState(directory, (table) => table(name).put(strange, new Uint8Array(100)));
    const store = await open(directory);
    expect((await verifyStore(store)).problems.join()).toContain(`state ${name}: `);
    await store.close();
    await rebuildStore(directoryPlace(directory), systemRandom);
    expect(await findings(directory)).toEqual([]);
  });

  it.each([
    ["is rebuilt after a crash of the machine", "another boot", false],
    ["is kept after a crash of the process", system.bootId()!, true],
  ])("%s", async (_, boot, isKept) => {
    const { directory, want } = await written();
    await editState(directory, (table) => table("poison").put(strange, strange));
    await editLog(directory, (table) => table("meta").put(utf8("opened-on-boot"), utf8(boot)));
    const store = await open(directory);
    expect(picture(store.replica)).toEqual(want);
    const rows = [...store.replica.projection.rows("poison", undefined, 10)];
    expect(rows.length > 0).toBe(isKept);
    await store.close();
  });

  it("is rebuilt if it belongs to another log", async () => {
    const one = await written();
    const two = temporaryDirectory();
    const other = await open(two);
    await other.ingest(history.slice(0, 10));
    await other.close();
    writeFileSync(storePaths(one.directory).state, readFileSync(storePaths(two).state));
    const store = await open(one.directory);
    expect(picture(store.replica)).toEqual(one.want);
    await store.close();
  });
});

describe("a store directory", () => {
  it("cannot be opened as another type, and can still be opened as its own", async () => {
    const { directory, want } = await written();
    await expect(
      openStore({ directory, ...parts(), type: { ...kvstore, type: "core:other" } }),
    ).rejects.toMatchObject({ code: "failed-precondition" });
    const store = await open(directory);
    expect(picture(store.replica)).toEqual(want);
    await store.close();
  });

  it("cannot be opened twice, and the attempt does not disturb the first owner", async () => {
    const { directory } = await written();
    const store = await open(directory);
    symlinkSync(directory, join(directory, "link"));
    for (const spelling of [directory, join(directory, "link")])
      await expect(open(spelling)).rejects.toMatchObject({
        code: "in-use",
        message: expect.stringContaining("by this program"),
      });
    await store.methods.put({ key: utf8("k"), value: utf8("v") });
    await store.close();
    await (await open(directory)).close();
  });

  it("accepts only a signed genesis", async () => {
    const genesis = { ...world.genesis, signature: new Uint8Array(64) };
    await expect(openStore({ directory: temporaryDirectory(), ...parts(), genesis })).rejects.toMatchObject({
      code: "invite-invalid",
    });
    const notOne = world.admit(alice);
    await expect(
      openStore({ directory: temporaryDirectory(), ...parts(), genesis: notOne }),
    ).rejects.toMatchObject({
      code: "invalid-argument",
    });
  });

  it("is rejected if its format is newer", async () => {
    const { directory } = await written();
    await editLog(directory, (table) => table("meta").put(utf8("format"), utf8("2")));
    await expect(open(directory)).rejects.toMatchObject({ code: "failed-precondition" });
  });
});

describe("an identity file", () => {
  it("is created once, readable only by its owner, and then reused", () => {
    const path = join(temporaryDirectory(), "below", "identity.key");
    const made = loadIdentity(path);
    expect(system.exposureOf(path).isPrivate).toBe(true);
    expect(statSync(path).size).toBe(32);
    expect(loadIdentity(path).publicKey).toEqual(made.publicKey);
    expect(readdirSync(join(path, ".."))).toEqual(["identity.key"]);
  });

  it.each([0, 31, 33])("is rejected and not overwritten if it has %i bytes", (size) => {
    const path = join(temporaryDirectory(), "identity.key");
    writePrivateFile(path, new Uint8Array(size));
    expect(() => loadIdentity(path)).toThrow(/has \d+ bytes/);
    expect(existsSync(path) && statSync(path).size).toBe(size);
  });

  it.each(process.platform === "win32" ? [] : [0o640, 0o604, 0o660])(
    "is rejected if others can read it",
    (mode) => {
      const path = join(temporaryDirectory(), "identity.key");
      loadIdentity(path);
      chmodSync(path, mode);
      expect(() => loadIdentity(path)).toThrow(/chmod 600/);
    },
  );
});
