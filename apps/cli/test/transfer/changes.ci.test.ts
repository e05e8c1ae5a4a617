/** What an import says that it changes, and the command that takes it back. */
import { setImmediate } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import type { LatticeClient } from "@lattice/rpc";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { splitWords } from "../../src/line/tokenizer.ts";
import type { Result } from "../harness.ts";
import { RealNode } from "../real-node.ts";

type Call = LatticeClient["dynamic"]["call"];

let node: RealNode;
let store: string;

beforeAll(async () => {
  node = await RealNode.open();
  await node.answer("store create main --root");
});
afterAll(() => node[Symbol.asyncDispose]());

const jsonLines = (...lines: object[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join("");
const pairs = (values: Record<string, string>): string =>
  jsonLines(...Object.entries(values).map(([key, value]) => ({ key, value })));
const manyKeys = (count: number, value: string): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${1000 + at}`, value]));

async function answer(line: string, on = node): Promise<string> {
  const { code, out, err } = await on.run([...splitWords(line).words, "--store", store]);
  expect(code, err).toBe(0);
  return out.trimEnd();
}

/** A file that is no export may replace values. */
function take(input: string, flags = "", call?: Call): Promise<Result> {
  const overwrite = input.includes("$base") ? "" : " --overwrite";
  return node.run(`--store ${store} store import -${overwrite} ${flags}`.trim(), {
    input,
    ...(call && { dynamic: { call } }),
  });
}

/** Runs the command that an import has printed, while another store is selected. */
async function follow({ err }: Result, ...flags: string[]): Promise<string> {
  const [program, ...words] = splitWords(/back.*, run: (.*)/.exec(err)![1]!).words;
  const result = await node.run([...words, ...flags]);
  expect([program, result.code], result.err).toEqual(["lattice", 0]);
  return result.out.trimEnd();
}

/** Imports for real, and checks that a dry run has written nothing and has predicted the same. */
async function takeAsPredicted(input: string, flags = ""): Promise<Record<string, unknown>> {
  const before = await writeCount();
  const predicted = JSON.parse((await take(input, `--json --dry-run ${flags}`)).out);
  expect([await writeCount(), predicted.written_count]).toEqual([before, 0]);
  const done = JSON.parse((await take(input, `--json ${flags}`)).out);
  expect({ ...done, written_count: 0, revert_command: undefined }).toEqual(predicted);
  return done;
}

async function writeCount(): Promise<bigint> {
  return BigInt((await node.client.store.status({ store })).intentionCount);
}

/** Runs some commands just before the import's first real write. */
function beforeFirstWrite(...lines: string[]): Call {
  return async (request) => {
    // A dry run of `Load` has the field 4 with the value 1.
    const isCheck = request.method === "Load" && Buffer.from(request.message!).includes(Buffer.of(4 << 3, 1));
    if (["Batch", "Load"].includes(request.method!) && !isCheck)
      for (const line of lines.splice(0)) await answer(line);
    return await node.client.dynamic.call(request);
  };
}

/** `sync` waits until both nodes have the same writes. */
async function secondMember(): Promise<{ ben: RealNode; sync: () => Promise<unknown> }> {
  const ben = await RealNode.open("ben");
  onTestFinished(() => ben[Symbol.asyncDispose]());
  await ben.answer(`team join ${await answer("peer invite")}`);
  return {
    ben,
    sync: () =>
      until(async () => {
        const [own, other] = await Promise.all([node, ben].map((on) => on.client.store.status({ store })));
        return own!.intentionCount === other!.intentionCount;
      }),
  };
}

describe("an import of keys", () => {
  beforeEach(async () => {
    store = await node.answer("store create --root");
  });

  async function values(): Promise<Record<string, string>> {
    const lines = (await answer("store export - --format jsonl")).split("\n").filter(Boolean);
    return Object.fromEntries(lines.map((line) => Object.values(JSON.parse(line)).slice(0, 2)));
  }

  test("shows its changes in a dry run, and writes no unchanged key", async () => {
    await take(pairs({ a: "1", b: "2", long: `${"x".repeat(500)}old` }));
    const file = pairs({ a: "1", b: "\u001b", c: "4", long: `${"x".repeat(500)}new` });
    expect((await take(file, "--dry-run")).out.split("\n")).toEqual([
      "would import 4 entries from standard input (1 new, 2 changed, 1 unchanged)",
      expect.stringMatching(/^change {2}b {5}2 -> \\\w/),
      `change  long  …${"x".repeat(20)}old -> …${"x".repeat(20)}new`,
      "add     c     4",
      "",
    ]);
    expect(await takeAsPredicted(file)).toMatchObject({
      total_count: 4,
      written_count: 3,
      added_count: 1,
      changed_count: 2,
      unchanged_count: 1,
      changes: [
        { action: "changed", key: "b", old: "2", new: "\u001b" },
        { action: "added", key: "c", new: "4" },
        {},
      ],
      revert_command: expect.stringContaining("store revert"),
    });
    expect(JSON.parse(await answer("history a --json")).writes).toHaveLength(1);
    const before = await writeCount();
    expect([(await take(file)).err, await writeCount()]).toEqual(["", before]);
  });

  test("predicts repeated keys in several batches and lines that the store refuses, and bounds its list", async () => {
    await take(pairs({ a: "1", ...manyKeys(450, "old") }));
    const file = pairs({ a: "2", ...manyKeys(450, "new"), ["k".repeat(5000)]: "" }) + pairs({ a: "1" });
    expect((await take(file, "--dry-run")).err).toContain("line 452 is invalid, so nothing was imported");
    expect((await take(file, "--dry-run --skip-invalid")).out).toMatch(
      /k1019 +old -> new\nchange +and 430 more\n$/,
    );
    const done = await takeAsPredicted(file, "--skip-invalid");
    expect(done).toMatchObject({ changed_count: 450, unchanged_count: 1, invalid_count: 1 });
    expect(done["changes"]).toHaveLength(20);
  });

  test("is taken back without the writes before, during and after it", async () => {
    await take(pairs({ ...manyKeys(900, "old"), gone: "1" }));
    await answer("delete gone");
    let batchCount = 0;
    const call: Call = async (request) => {
      if (request.method === "Batch" && ++batchCount === 2) {
        await answer("put during 1");
        await answer("put k1850 during");
      }
      return await node.client.dynamic.call(request);
    };
    const result = await take(
      pairs({ ...manyKeys(900, "new"), gone: "2", added: "1", edited: "1" }),
      "",
      call,
    );
    expect(result.err).toMatch(/store revert \w{12} \w{12}\.\.\w{12} --store/);
    for (const line of ["put k1001 later", "delete k1002", "put edited 2", "put after 1"]) await answer(line);

    const summary = "change 897 keys, delete 2 keys; 3 keys keep another change";
    expect(await follow(result, "--dry-run")).toContain(`would ${summary}`);
    expect(await follow(result)).toMatch(/kept +k1001 .*changed 897 keys, deleted 2 keys; 3 keys keep/s);
    const { k1002: _deleted, ...old } = manyKeys(900, "old");
    expect(await values()).toEqual({
      ...old,
      k1001: "later",
      k1850: "during",
      during: "1",
      edited: "2",
      after: "1",
    });
    expect(await follow(result)).toContain("nothing to revert");
  });

  test("leaves and names the keys of later batches that change after it has begun", async () => {
    await take(pairs({ ...manyKeys(400, "old"), a: "1", b: "1", c: "2", e: "1" }));
    const call = beforeFirstWrite("put a theirs", "delete b", "put c theirs", "put d theirs", "put e 2");
    const file = pairs({ ...manyKeys(400, "new"), a: "2", b: "2", c: "2", d: "2", e: "2", f: "2" });
    const { code, out, err } = await take(file, "", call);
    const kept = { a: "theirs", c: "theirs", d: "theirs" };
    expect(await values()).toEqual({ ...manyKeys(400, "new"), ...kept, e: "2", f: "2" });
    expect([code, out]).toEqual([
      1,
      expect.stringContaining("(1 new, 401 changed, 1 unchanged, 3 in conflict)"),
    ]);
    expect(err).toMatch(/the key \W+d\W+ has changed during the import/);
  });

  test("has a revert that says how to get the earlier value of a kept key", async () => {
    const { hash } = JSON.parse(await answer("put a 1 --json"));
    await answer("put a 2");
    const { err } = await node.run(`store revert ${hash} --store ${store}`);
    expect(err).toContain('"restore KEY HASH"');
  });

  test("is taken back after a later one was, but not if somebody else has written the same value", async () => {
    await take(pairs({ a: "0", b: "0" }));
    const { ben, sync } = await secondMember();
    const first = await take(pairs({ a: "1", b: "1" }));
    await follow(await take(pairs({ a: "2" })));
    await sync();
    await answer("put b 1", ben);
    await sync();
    await follow(first);
    expect(await values()).toEqual({ a: "0", b: "1" });
  });

  test("is taken back by the name of its team", async () => {
    await node.answer("team create flat");
    await node.answer("put rent 900 --team flat");
    const { hash } = JSON.parse(await node.answer("put rent 0 --json --team flat"));
    await node.client.store.revert({ store: "flat", writes: [hash] });
    expect(await node.answer("get rent --team flat")).toBe("900");
  });

  test("has a revert that keeps a deletion between two of its writes", async () => {
    await answer("put k x");
    const first = JSON.parse(await answer("put k 1 --json")).hash;
    await answer("delete k");
    const last = JSON.parse(await answer("put k 3 --json")).hash;
    await answer(`store revert ${first} ${last}`);
    expect(await values()).toEqual({});
  });

  test("says how to take back its finished batches if it is interrupted", async () => {
    await take(pairs(manyKeys(410, "old")));
    let batchCount = 0;
    const call: Call = (request) =>
      request.method === "Batch" && ++batchCount === 2
        ? Promise.reject(new LatticeError("unavailable", "gone"))
        : node.client.dynamic.call(request);
    const result = await take(pairs(manyKeys(410, "new")), "", call);
    expect([result.code, await follow(result)]).toEqual([1, expect.stringContaining("changed 400 keys")]);
    expect(await values()).toEqual(manyKeys(410, "old"));
    expect(result.err).toContain("the last batch may be written although it has failed");
  });

  test("waits after Ctrl-C for the batch that it has sent, so that its way back has that too", async () => {
    await take(pairs(manyKeys(900, "old")));
    let batchCount = 0;
    const call: Call = async (request, options) => {
      const reply = await node.client.dynamic.call(request);
      if (request.method !== "Batch" || ++batchCount < 2) return reply;
      run.signal("SIGINT");
      await node.client.store.status({ store });
      await setImmediate();
      options?.signal?.throwIfAborted();
      return reply;
    };
    const input = pairs(manyKeys(900, "new"));
    const run = node.start(["--store", store, "store", "import", "-", "--overwrite"], {
      input,
      dynamic: { call },
    });
    const result = { code: await run.exit, out: run.output.text, err: run.errors.text };
    expect([result.code, await follow(result)]).toEqual([130, expect.stringContaining("changed 800 keys")]);
    expect([await values(), result.err]).toEqual([
      manyKeys(900, "old"),
      expect.not.stringContaining("warning"),
    ]);
  });

  test("names the window as its limit, or says that the window is too short", async () => {
    const changedWithin = async (window: string): Promise<string> => {
      store = await node.answer(`store create --parent main --window ${window}`);
      await take(pairs({ a: "1" }));
      return (await take(pairs({ a: "2" }))).err;
    };
    expect(await changedWithin("30d")).toContain("to take this import back within 30 days, run: lattice");
    expect(await changedWithin("10s")).toMatch(/^warning: .*cannot be taken back.* only 10 seconds\n$/);
  });

  test("is taken back to a value that only a checkpoint has, but not once a checkpoint has replaced it", async () => {
    store = await node.answer("store create --parent main --window 30d");
    await take(pairs({ a: "1", secret: "x" }));
    const replaced = await take(pairs({ a: "2" }));
    await answer("store erase secret --yes");
    await follow(await take(pairs({ a: "3" })));
    expect(await values()).toEqual({ a: "2" });
    await expect(follow(replaced)).rejects.toThrow("if a checkpoint has replaced it, it cannot be reverted");
  });

  test.each([
    ["abc", "invalid name of a write"],
    ["0123456789a", "no write starts with 0123456789a"],
    ["SECOND..FIRST", "is not a range"],
  ])("has a revert that refuses %s", async (name, text) => {
    const first = JSON.parse(await answer("put a 1 --json")).hash;
    const second = JSON.parse(await answer("put a 2 --json")).hash;
    const write = name.replace("FIRST", first).replace("SECOND", second);
    expect(await node.refusal(`store revert ${write} --store ${store}`)).toContain(text);
  });
});

describe("an import of rows", () => {
  const $kinds = { tags: "set", note: "text" };
  const SHOP = [
    { id: "a", name: "Tea", price: 1, tags: ["hot", "new"], note: "green", $kinds },
    { id: "b", name: "Jam", price: 2 },
    { id: "c", name: "Rye", price: 3 },
    { id: "d", name: "Oil", price: 4 },
  ];
  const EDITED = jsonLines(
    { id: "a", name: "Tea", price: 5, tags: ["hot", "sale"], note: "black" },
    { id: "b", price: 6, $unset: ["name"] },
    { id: "c", name: "Rye" },
    { id: "e", name: "Egg" },
    { id: "f", name: "Fig" },
  );

  beforeEach(async () => {
    store = await node.answer("store create --root --type rows");
    await take(jsonLines(...SHOP), "--table t --new");
  });

  async function rows(): Promise<object[]> {
    const dumped = JSON.parse(await answer("dump t --all --json")).rows as Record<string, unknown>[];
    return dumped.map(({ $created: _created, ...row }) => row);
  }

  test("shows its changes in a dry run", async () => {
    const flags = "--table t --delete-others";
    expect((await take(EDITED, `${flags} --dry-run`)).out.split("\n")).toEqual([
      "would import 5 rows from standard input into t (2 new, 2 changed, 1 unchanged), and delete 1 other row",
      "change  a  price: 1 -> 5",
      'change  a  tags: ["hot","new"] -> ["hot","sale"]',
      'change  a  note: "green" -> "black"',
      'change  b  name: "Jam" -> (none)',
      "change  b  price: 2 -> 6",
      'delete  d  name: "Oil", price: 4',
      'add     e  name: "Egg"',
      'add     f  name: "Fig"',
      "",
    ]);
    const done = await takeAsPredicted(EDITED, flags);
    expect(done).toMatchObject({ written_count: 4, added_count: 2, changed_count: 2, deleted_count: 1 });
    expect(done["changes"]).toContainEqual({
      action: "changed",
      id: "b",
      fields: [
        { name: "name", old: "Jam" },
        { name: "price", old: 2, new: 6 },
      ],
    });
  });

  test("predicts several batches, and bounds its list", async () => {
    const file = jsonLines(...Array.from({ length: 700 }, (_, at) => ({ id: `n${at}`, price: at })));
    const done = await takeAsPredicted(file, "--table t");
    expect([done["added_count"], (done["changes"] as object[]).length, done["revert_command"]]).toEqual([
      700,
      20,
      undefined,
    ]);
  });

  test("leaves and names the rows that change between its comparison and its write", async () => {
    const sheet = (await answer("store export - --table t --format csv")).replace(/Tea|Jam|Rye/g, "Ale");
    const call = beforeFirstWrite("update t a name=Chai", "delete t b");
    const { code, out, err } = await take(sheet, "--table t --format csv", call);
    expect(out).toContain("(0 new, 1 changed, 1 unchanged, 2 in conflict)");
    expect(await rows()).toEqual([{ ...SHOP[0], name: "Chai" }, { ...SHOP[2], name: "Ale" }, SHOP[3]]);
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/row "a" has changed during the import.*row "b".*2 conflicts: repeat/s),
    ]);
  });

  test("does not count a row as unchanged if its only edit is in conflict", async () => {
    const sheet = (await answer("store export - --table t --format csv")).replace(/Jam|Rye/g, "Ale");
    await answer("update t b name=Bun");
    for (const flag of ["--dry-run", ""])
      expect((await take(sheet, `--table t --format csv ${flag}`)).out).toContain(
        "(0 new, 1 changed, 2 unchanged, 1 in conflict)",
      );
  });

  test("neither replaces a row that is added meanwhile, nor deletes one that is changed", async () => {
    const call = beforeFirstWrite("insert t id=e name=Elk", "update t a note=red", "update t d price=9");
    const { out } = await take(
      "id,name\nb,Jam\ne,Egg\n",
      "--table t --format csv --delete-others --json",
      call,
    );
    expect(await rows()).toEqual([
      { ...SHOP[0], note: "red" },
      SHOP[1],
      { ...SHOP[3], price: 9 },
      { id: "e", name: "Elk" },
    ]);
    expect(JSON.parse(out)).toMatchObject({
      written_count: 0,
      deleted_count: 1,
      changes: [{ action: "deleted", id: "c" }],
      conflicts: ["e", "a", "d"].map((id) => ({ kind: "row-overtaken", id })),
    });
  });

  test("checks in a dry run that it may delete rows", async () => {
    await take(jsonLines({ id: "x" }, { id: "y" }), "--table p@admins --new");
    const { ben, sync } = await secondMember();
    await sync();
    const line = `--store ${store} store import - --table p@admins --delete-others --dry-run`;
    expect(await ben.refusal(line, { input: jsonLines({ id: "x" }) })).toContain("only admins");
    await node.answer(line, { input: jsonLines({ id: "x" }) });
  });

  test("deletes nothing if standard input is empty", async () => {
    const line = `--store ${store} store import - --table t --format jsonl --delete-others`;
    expect(await node.refusal(line, { input: "" })).toContain("the input is empty");
    expect(await answer("count t")).toBe(String(SHOP.length));
  });

  test("tells a reader only which role it needs", async () => {
    await using ben = await RealNode.open("ben");
    await ben.answer(`team join ${await answer("peer invite --role reader")}`);
    const line = `--store ${store} store import - --table t --new --overwrite`;
    expect(await ben.refusal(line, { input: EDITED })).toMatch(/input: \w+ needs the role writer.*role\n$/);
  });

  test("is taken back whole", async () => {
    const before = await answer("dump t --all --json");
    await follow(await take(EDITED, "--table t --delete-others"));
    expect(await answer("dump t --all --json")).toBe(before);
  });

  test("is taken back without later changes, even those to the same rows", async () => {
    const { ben, sync } = await secondMember();
    const result = await take(EDITED, "--table t --delete-others");
    await sync();
    await answer("update t b price=7", ben);
    await answer("update t f price=8", ben);
    await sync();
    await answer(`update t a name=Chai note=oolong 'tags=["hot","sale","rare"]'`);
    await answer("insert t id=g name=Gin");
    expect(await follow(result)).toContain(
      "added 1 row, changed 2 rows, deleted 1 row; 3 rows keep another change",
    );
    expect(await rows()).toEqual([
      { ...SHOP[0], name: "Chai", note: "oolong", tags: ["hot", "new", "rare"] },
      { ...SHOP[1], price: 7 },
      ...SHOP.slice(2),
      { id: "f", name: "Fig", price: 8 },
      { id: "g", name: "Gin" },
    ]);
  });

  test("is taken back with its rich texts after a later one was", async () => {
    const noted = (note: string, ...ids: string[]): Promise<Result> =>
      take(jsonLines(...ids.map((id) => ({ id, note }))), "--table t");
    const first = await noted("black", "a", "e");
    await follow(await noted("white", "a", "e"));
    await follow(first);
    expect(await rows()).toEqual(SHOP);
  });

  test("is taken back without the new rows that later ones refer to", async () => {
    await answer("update t c name=h");
    const added = [{ id: "e" }, { id: "f", in: "e" }, { id: "g", in: "e" }, { id: "h" }, { id: "i" }];
    const edited = { id: "j", in: "i" };
    const result = await take(jsonLines(...added, edited, { id: "b", in: "g" }), "--table t --new");
    await answer("insert notes id=n on=f --new");
    await answer("update t j price=1");
    expect(await follow(result)).toContain("changed 1 row, deleted 2 rows; 4 rows keep another change");
    expect((await rows()).slice(SHOP.length)).toEqual([
      added[0],
      added[1],
      added[4],
      { ...edited, price: 1 },
    ]);
  });

  test("warns of lines without ids only if it may lack the rows of another device", async () => {
    const warning = "no other member is connected";
    const taken = async (line: object, flags = ""): Promise<string> =>
      (await take(jsonLines(line), `--table t ${flags}`)).err;
    expect(await taken({ name: "Ale" })).not.toContain(warning);
    const isBenLive = async (): Promise<boolean> =>
      (await node.client.store.listPeers({ store })).peers.some(({ self, live }) => live && !self);
    {
      await using ben = await RealNode.open("ben");
      await ben.answer(`team join ${await answer("peer invite")}`);
      await until(isBenLive);
      expect(await taken({ name: "Bun" })).not.toContain(warning);
    }
    await until(async () => !(await isBenLive()));
    expect(await taken({ name: "Bun" })).not.toContain(warning);
    expect(await taken({ id: "x", name: "Cod" })).not.toContain(warning);
    expect(await taken({ name: "Dill" }, "--dry-run")).toContain(warning);
    expect(await taken({ name: "Dill" })).toMatch(/no other member is connected.*store revert/s);
  });

  test("that has replaced a deleted row, or a set by a value, is taken back", async () => {
    await answer("delete t d");
    const file = jsonLines({ id: "d", name: "Ale" }, { id: "a", tags: "none", $kinds: { tags: "value" } });
    await follow(await take(file, "--table t --new"));
    expect(await rows()).toEqual(SHOP.slice(0, 3));
    await answer("restore t d");
    expect(await rows()).toEqual(SHOP);
  });

  test("that has deleted a row is taken back after a later one that has added it again", async () => {
    const before = await answer("dump t --all --json");
    const first = await take(jsonLines(...SHOP.slice(1)), "--table t --delete-others");
    const again = jsonLines({ id: "a", note: "red", $kinds: { note: "text" } }, { id: "b", price: 9 });
    await follow(await take(again, "--table t --new"));
    await follow(first);
    expect(await answer("dump t --all --json")).toBe(before);
  });

  test("is taken back with an earlier one, without the removals between them", async () => {
    const change = (...lines: object[]): Promise<Result> => take(jsonLines(...lines), "--table t");
    const first = await change({ id: "b", price: 8 }, { id: "c", price: 8 });
    await change({ id: "b", $unset: ["price"] });
    await answer("delete t c");
    const last = await change({ id: "b", price: 9 }, { id: "c", price: 9 });
    await follow(last, /store revert (\w+)/.exec(first.err)![1]!);
    expect(await rows()).toEqual([SHOP[0], { id: "b", name: "Jam" }, SHOP[3]]);
  });

  test("refuses an id that repeats with its author's prefix", async () => {
    await take(jsonLines({ id: "x", n: 1 }), "--table p@author --new");
    const [{ id }] = JSON.parse(await answer("dump p@author --json")).rows;
    const { code, err } = await take(jsonLines({ id: "x", n: 2 }, { id, n: 3 }), "--table p@author");
    expect([code, err]).toEqual([1, expect.stringContaining("has duplicates, as in lines 1 and 2")]);
  });
});
