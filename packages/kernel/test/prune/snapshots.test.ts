/** The rules of pruning.md §3 and §7: what a snapshot has, how it travels, and how it is audited. */
import { kvstore } from "@lattice/kvstore";
import { encodeFileRef, sha256, u64be, utf8, ZERO_ID, type IntentionId } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import { MemoryStorage, type Storage } from "@lattice/storage";
import type { StateReader } from "@lattice/store";
import { MemoryState } from "@lattice/testkit";
import { describe, expect, it, vi } from "vitest";
import { PART_BYTES } from "../../src/base/limits.ts";
import type { DraftState, StorePlace } from "../../src/base/place.ts";
import { stateTables } from "../../src/base/tables.ts";
import { readInSteps } from "../../src/prune/in-steps.ts";
import { snapshotRows } from "../../src/prune/snapshot-rows.ts";
import { auditSnapshot, copiedSnapshot, forgetDeleted } from "../../src/pruning.ts";
import { Copy, forged, tablesIn, type Parts } from "./copy.ts";

const [TABLE] = kvstore.tables;
const audit = (copy: Copy) => copy.inLastArchive((archive) => auditSnapshot(copy.store, archive));
const sizesOf = (parts: Parts): string =>
  tablesIn(parts)
    .filter(({ table }) => !table.endsWith("graves"))
    .map(({ table, keys }) => `${table.replace(TABLE!, "")}:${keys.length}`)
    .join(" ");

describe("a snapshot", () => {
  it("has the covered rows that are not obsolete, judged with every cut, and the covered system ops", async () => {
    const ann = await Copy.create("ab");
    const ben = await ann.copyFor("ben");
    await ann.store.methods.delete({ key: utf8("a") });
    await ann.pull(await ben.put("c"));
    await ann.cut(ben);
    await ann.put("d");
    expect(sizesOf(await ann.snapshot({ lastWseq: 1 }))).toBe("");
    expect(sizesOf(await ann.snapshot({ lastWseq: 3 }))).toBe("spans:1 app/:2");
    expect(sizesOf(await ann.snapshot({ lastWseq: 5 }))).toBe("spans:2 app/:1");
    expect(sizesOf(await ann.snapshot({ lastWseq: 6 }))).toBe("spans:2 system-ops:1 app/:1");
    expect(await (await ann.prune({ lastWseq: 6 })).keys()).toBe("bd");
    expect(sizesOf(await ann.snapshot({ lastWseq: 1 }))).toBe("spans:2 system-ops:1 app/:1");
  });

  it("has parts of a bounded size, and the versions that its rows need", async () => {
    const ann = await Copy.create("", { type: { ...kvstore, layout: 3 } });
    const parts = await (await ann.put("abc", new Uint8Array(0.4 * PART_BYTES))).snapshot();
    expect(
      tablesIn(parts)
        .map(({ values }) => values.filter(({ length }) => length > 1_000).length)
        .filter(Boolean),
    ).toEqual([2, 1]);
    expect(checkpoint.Manifest.fromBinary(parts[0]!)).toMatchObject({
      schema: 1,
      layout: 3,
      parts: parts.slice(1).map(({ length: size }) => ({ size })),
    });
  });

  it("is compressed once the store has a later layout, except for what a keeper reads", async () => {
    const ann = await Copy.create("", { type: { ...kvstore, layout: 1, layoutOf: (schema) => schema } });
    const value = new Uint8Array(20_000);
    const bytesOf = (parts: Parts) => Buffer.concat(parts).length;
    const plain = await (await ann.put("a", value)).snapshot();
    await ann.store.raise({ schema: 2 });
    await ann.store.state!.rebuilt();
    const parts = await ann.snapshot();
    const manifests = [plain, parts].map((each) => checkpoint.Manifest.fromBinary(each[0]!));
    expect(manifests.map(({ layout, isCompressed }) => [layout, isCompressed])).toEqual([
      [1, undefined],
      [2, true],
    ]);
    expect([plain, parts].map((each) => bytesOf(each) > value.length)).toEqual([true, false]);
    expect(checkpoint.SnapshotRows.fromBinary(parts[1]!).keys).toHaveLength(1);
    expect(await (await ann.switchTo(parts)).keys()).toBe("a");
  });

  it("joins no spans over a fork that stays in the log", async () => {
    const ann = await Copy.create("a");
    const early = await ann.copyFor("ann");
    const late = await ann.copyFor("ann");
    await ann.put("b");
    await early.put("xy");
    await ann.put("cd");
    await late.put("z");
    await (await ann.pull(early)).pull(late);
    await ann.prune({ lastWseq: 5, spansMax: 1 });
    expect([await ann.keys(), ann.store.log.head.wseq]).toEqual(["abcdxyz", 4]);
    await ann.prune({ lastWseq: 1, spansMax: 1 });
    expect([await ann.keys(), ann.store.log.coverage!.count]).toEqual(["abcdxyz", 4]);
  });

  it("joins no spans over a fork with the number of the last covered write", async () => {
    const ann = await Copy.create("a");
    const backup = await (await ann.copyFor("ann")).put("x");
    await (await (await ann.put("b")).pull(backup)).prune({ lastWseq: 3, spansMax: 1 });
    expect(await ann.keys()).toBe("abx");
  });

  it("lets other work run after every 256 files or named writes", async () => {
    const { log } = (await Copy.create("")).store;
    const pauseCount = (fileCount: number, idCount: number) => {
      const inState = () => Array.from({ length: fileCount }, () => ({ hash: sha256(ZERO_ID), size: 1n }));
      const type = {
        ...kvstore,
        files: { inOp: () => false, inState },
        tracksSeen: true,
        idsInState: () => Array<IntentionId>(idCount).fill(ZERO_ID),
      };
      const rows = snapshotRows({
        log,
        lastWseq: 1,
        state: new MemoryStorage({ tables: stateTables(type) }),
        type,
        spansMax: 1,
        files: [],
      });
      return [...rows].filter((row) => row === undefined).length;
    };
    expect(
      [pauseCount(255, 255), pauseCount(512, 0), pauseCount(0, 768)].map((count) => count - pauseCount(0, 0)),
    ).toEqual([0, 2, 3]);
  });

  it("gives the hooks of a type all that they may read", () => {
    const table = readInSteps(new MemoryState(["t"], [["t", utf8("k"), utf8("v")]])).table("t");
    expect([table.get(utf8("k")), table.has(utf8("k")), table.count()]).toEqual([utf8("v"), true, 1]);
  });

  it("is written and audited also for a type without hooks, in a place without drafts", async () => {
    const type = {
      ...kvstore,
      files: undefined,
      isObsolete: undefined,
      applyCut: undefined,
      undo: undefined,
    };
    const ann = await Copy.create("ab", { type, isEncrypted: true });
    Object.assign(ann.store.place!, { openDraftState: undefined });
    const parts = await ann.snapshot({ nowMs: 7 });
    const newer = checkpoint.Manifest.toBinary({ ...checkpoint.Manifest.fromBinary(parts[0]!), layout: 2 });
    await expect(ann.switchTo(parts.with(0, newer))).rejects.toMatchObject({ code: "failed-precondition" });
    await ann.switchTo(parts);
    expect([await ann.keys(), await audit(ann)]).toEqual(["ab", "same"]);
  });

  it("and its audit leave no draft and no archive open", async () => {
    const ann = await Copy.create("a");
    const drafts = vi.spyOn(ann.store.place as Required<StorePlace>, "openDraftState");
    const archives = vi.spyOn(ann.archives, "open");
    await audit(await ann.prune());
    const [written, , audited] = drafts.mock.results.map(({ value }) => (value as DraftState).storage);
    for (const storage of [written, audited, archives.mock.results[0]!.value as Storage])
      expect(() => storage!.table("meta").has(utf8("x"))).toThrow("closed");
  });

  it("keeps each covered write that its rows name, once", async () => {
    const named: IntentionId[] = [];
    const ann = await Copy.create("abc", { type: { ...kvstore, tracksSeen: true, idsInState: () => named } });
    const [genesis, first, second, third] = [1, 2, 3, 4].map((wseq) => ann.store.log.at(wseq).intention.id);
    named.push(genesis!, first!, first!, second!, third!, ZERO_ID);
    const seenIn = (parts: Parts) => tablesIn(parts).find(({ table }) => table === "seen")!.keys;
    expect(seenIn(await ann.snapshot({ lastWseq: 3 }))).toEqual([first, second]);
    await ann.prune({ lastWseq: 3 });
    expect(seenIn(await ann.snapshot({ lastWseq: 1 }))).toEqual([first, second]);
  });

  it("of an encrypted store hides its rows, and then lists its files and those of the present state in order", async () => {
    const fileOf = (size: number) => ({ hash: sha256(utf8("file")), size: BigInt(size) });
    const inState = (read: StateReader) => [fileOf(6 + read.table(TABLE!).count())];
    const ann = await Copy.create("", {
      type: { ...kvstore, files: { inOp: () => false, inState } },
      isEncrypted: true,
    });
    await ann.put("ab", utf8("secret"));
    const tablesOf = (parts: Parts) =>
      checkpoint.Manifest.fromBinary(parts[0]!).parts.map(({ table }) => table);
    const parts = await ann.snapshot({ lastWseq: 2, nowMs: 7.5 });
    const listed = [u64be(7), ...[7, 8].map(fileOf).map(encodeFileRef)].sort((a, b) => Buffer.compare(a, b));
    expect(checkpoint.SnapshotRows.fromBinary(parts[tablesOf(parts).indexOf("files") + 1]!).keys).toEqual(
      listed,
    );
    expect([Buffer.concat(parts).includes("secret"), await (await ann.switchTo(parts)).keys()]).toEqual([
      false,
      "ab",
    ]);
    expect(tablesOf(await ann.snapshot())).not.toContain("files");
    ann.store.gate.set("locked", () => ({ kind: "locked", authors: [] }));
    expect(tablesOf(await ann.snapshot({ nowMs: 7 }))).not.toContain("files");
    expect(tablesOf(await (await Copy.create("a")).snapshot({ nowMs: 7 }))).not.toContain("files");
  });

  it("is not written by a node that lacks the agreed schema, or whose store closes meanwhile", async () => {
    const ann = await Copy.create("a");
    const old = await ann.copyFor("ben", { ...kvstore, schema: 1 });
    await ann.store.raise({ schema: 2 });
    await ann.store.methods.put({ key: utf8("f"), file: { hash: sha256(utf8("file")), size: 1n } });
    await expect((await old.pull(ann)).snapshot()).rejects.toMatchObject({ code: "failed-precondition" });
    await expect(ann.snapshot({ put: () => ann.store.close() })).rejects.toMatchObject({
      code: "unavailable",
    });
  });
});

describe("the copy of a snapshot", () => {
  const rest = Array.from({ length: 10 }, (_, at) => u64be(at));
  const entries = rest.map((part) => ({ table: "t", hash: sha256(part), size: 8 }));
  const parts = [checkpoint.Manifest.toBinary({ schema: 1, layout: 1, parts: entries }), ...rest];
  const refOf = (manifest: Uint8Array) => ({ name: sha256(utf8("name")), snapshot: sha256(manifest) });

  it("hands over each part in order, and asks for eight ahead", async () => {
    const asked: number[] = [];
    const got: unknown[] = [];
    const source = copiedSnapshot(refOf(parts[0]!), (index) => parts[asked.push(index) - 1]!);
    expect(await source(async (index, part) => void got.push([index, part, asked.at(-1)]))).toEqual(
      refOf(parts[0]!),
    );
    expect(got).toEqual(parts.map((part, index) => [index, part, index && Math.min(index + 7, 10)]));
  });

  it.each([
    ["parts that its manifest does not name", [parts[0]!, ...rest.toReversed()]],
    ["a malformed manifest", [Uint8Array.of(0xff)]],
  ])("refuses %s", async (_, given) => {
    const source = copiedSnapshot(refOf(given[0]!), (index) => given[index]!);
    await expect(source(async () => {})).rejects.toMatchObject({ code: "invalid-argument" });
  });
});

describe("the audit", () => {
  type Rows = checkpoint.SnapshotRows;

  it.each<[string, (rows: Rows) => Partial<Rows>, string]>([
    ["an honest snapshot", () => ({}), "same"],
    ["a changed row", ({ values }) => ({ values: values.toReversed() }), "different"],
    ["a missing row", ({ keys, values }) => ({ keys: keys.slice(1), values: values.slice(1) }), "different"],
    [
      "an added row",
      ({ keys, values }) => ({ keys: [...keys, utf8("z")], values: [...values, values[0]!] }),
      "different",
    ],
    ["a renamed row", ({ keys }) => ({ keys: keys.with(-1, utf8("z")) }), "different"],
  ])("of %s", async (_, change, verdict) => {
    const ann = await Copy.create("abc");
    await ann.store.methods.delete({ key: utf8("b") });
    const parts = await (await ann.put("d")).snapshot({ lastWseq: 5 });
    expect(await audit(await ann.switchTo(forged(parts, change(tablesIn(parts).at(-1)!))))).toBe(verdict);
  });

  it("has no verdict on a difference if a cut has come since the basis", async () => {
    const ann = await Copy.create("a");
    const ben = await ann.copyFor("ben");
    await ann.pull(await ben.put("b"));
    await ann.store.submitSystem({ oneofKind: "setName", setName: { name: "x" } });
    const before = await ann.snapshot();
    await ann.cut(ben);
    expect(await audit(await ann.switchTo(before))).toBe("unknown");
    expect(await audit(await ann.prune())).toBe("same");
    await ann.store.submitSystem({ oneofKind: "setName", setName: { name: "y" } });
    expect(await audit(await ann.switchTo(forged(await ann.snapshot(), { keys: [], values: [] })))).toBe(
      "different",
    );
  });

  it("has no verdict if a new cut has judged no write here, or an old one has judged a newly covered write", async () => {
    const ann = await Copy.create("a");
    const ben = await (await ann.copyFor("ben")).put("b");
    const emptied = async () =>
      await audit(await ann.switchTo(forged(await ann.snapshot(), { keys: [], values: [] })));
    await ann.cut(ben);
    expect(await emptied()).toBe("unknown");
    await (await ann.pull(ben)).put("c");
    expect(await emptied()).toBe("unknown");
    await ann.put("d");
    expect(await emptied()).toBe("different");
  });

  it("has no verdict if this node lacks the schema of a covered write", async () => {
    const ann = await Copy.create("a");
    const old = await ann.copyFor("ben", { ...kvstore, schema: 1 });
    await ann.store.raise({ schema: 2 });
    await ann.store.methods.put({ key: utf8("f"), file: { hash: sha256(utf8("file")), size: 1n } });
    const parts = forged(await ann.snapshot(), { schema: 1 });
    expect(await audit(await (await old.pull(ann)).switchTo(parts))).toBe("unknown");
  });

  it("replays what a cut write leaves in the rows", async () => {
    const ann = await Copy.create("a", { type: { ...kvstore, isObsolete: undefined } });
    const ben = await (await ann.copyFor("ben")).put("b");
    await (await ann.pull(ben)).cut(ben);
    expect(await audit(await ann.prune())).toBe("same");
    expect(await audit(await ann.switchTo(forged(await ann.snapshot(), { keys: [], values: [] })))).toBe(
      "different",
    );
  });

  it("has no verdict if the archive has a fork in place of a covered write", async () => {
    const ann = await Copy.create("a");
    const backup = await (await ann.copyFor("ann")).put("x");
    expect(await audit(await backup.switchTo(await (await ann.put("b")).snapshot({ spansMax: 1 })))).toBe(
      "unknown",
    );
  });

  it("has no verdict unless the archive has exactly the newly covered writes, in this layout", async () => {
    const ann = await Copy.create("a");
    const behind = await ann.copyFor("ben");
    const forked = await (await ann.copyFor("ann")).put("x");
    const newer = await ann.copyFor("cy", {
      ...kvstore,
      layout: 2,
      convertRow: (tx, { table, key, value }) => tx.table(table).put(key, value),
    });
    const first = await ann.snapshot();
    const second = await (await ann.put("bc")).snapshot({ spansMax: 1 });
    await Promise.all([forked, newer].map((copy) => copy.pull(ann)));
    for (const copy of [behind, forked, newer])
      expect(await audit(await copy.switchTo(second))).toBe("unknown");
    expect([await audit(await ann.switchTo(second)), await audit(await ann.switchTo(first))]).toEqual([
      "same",
      "unknown",
    ]);
  });
});

it("a type can write and pause before an erasure, until that is cancelled", async () => {
  const stop = new AbortController();
  const steps: string[] = [];
  const beforeErasure: typeof kvstore.beforeErasure = async ({ pause, submit }) => {
    await pause!();
    await submit({ writes: [{ key: utf8("forgotten"), value: utf8(""), supersedes: [] }] });
    stop.abort();
    await pause!().catch(() => steps.push("cancelled"));
  };
  const ann = await Copy.create("", { type: { ...kvstore, beforeErasure } });
  await forgetDeleted(ann.store, stop.signal);
  await forgetDeleted((await Copy.create("")).store);
  expect([await ann.keys(), steps]).toEqual(["forgotten", ["cancelled"]]);
});
