import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { compareBytes, sha256, utf8 } from "@lattice/model";
import type { Found, SearchRequest } from "../src/gen/lattice/kvstore/v1/kvstore.ts";
import { FOLDER_COUNT_MAX, SEARCH_STEP_COUNT_MAX } from "../src/limits.ts";
import { editedAndRemoved, put, remove, replica, text, type KvReplica } from "./replica.ts";

async function searchAll(on: KvReplica, request: Partial<SearchRequest>) {
  const found: Found[] = [];
  let cursor: Uint8Array = new Uint8Array();
  let callCount = 0;
  do {
    const page = await on.methods.search({ ...request, cursor });
    const limit = request.limit ?? 100;
    expect(page.found.length).toBeLessThanOrEqual(limit);
    expect(page.partial).toBe(page.next.length > 0 && page.found.length < limit);
    found.push(...page.found);
    cursor = page.next;
    callCount += 1;
  } while (cursor.length > 0);
  return { found, keys: found.map(({ key }) => text(key)), callCount };
}

async function fill(on: KvReplica, count: number, write: (at: string) => object): Promise<void> {
  const writes = Array.from({ length: count }, (_, at) => write(String(at).padStart(5, "0")));
  await on.methods.batch({ writes });
}

function fileOf(name: string) {
  return { size: 7n, hash: sha256(utf8(name)) };
}

describe("compared with a simple search", () => {
  const word = (minLength: number, maxLength: number) =>
    fc.string({ unit: fc.constantFrom(..."aAsSſkKäÄσςΣ//.0[{😀"), minLength, maxLength });
  const step = fc.record({
    who: fc.nat(1),
    action: fc.constantFrom("put", "put", "put", "delete", "file", "binary", "sync"),
    key: fc.oneof(word(1, 4), fc.constantFrom("a", "a/k", "a/s", "k/a/s")),
    value: word(0, 6),
  });
  const query = fc.record({
    text: word(0, 2),
    prefix: fc.constantFrom("", "", "a", "a/", "k/"),
    only: fc.constantFrom("", "", "conflicts", "files", "deleted"),
    folders: fc.boolean(),
    limit: fc.integer({ min: 1, max: 4 }),
  });
  const fold = (given: string) =>
    Array.from(given, (each) => each.toUpperCase().toLowerCase().replace("ä", "a")).join("");

  test("the pages together have the same keys, folders and counts", async () => {
    const steps = fc.array(step, { maxLength: 40, size: "max" });
    const property = fc.asyncProperty(steps, fc.array(query, { minLength: 8 }), async (writes, queries) => {
      const nodes = [replica("alice"), replica("bob")] as const;
      for (const { who, action, key, value } of writes) {
        const on = nodes[who]!;
        if (action === "put") await put(on, key, value);
        else if (action === "delete") await remove(on, key);
        else if (action === "file") await on.methods.put({ key: utf8(key), file: fileOf(value) });
        else if (action === "binary") await put(on, key, `\0${value}`);
        else on.pull(nodes[1 - who]!);
      }
      const [alice, bob] = nodes;
      alice.pull(bob);
      const keys = [...new Set(writes.map(({ key }) => key))].sort((a, b) => compareBytes(utf8(a), utf8(b)));
      for (const { prefix, ...request } of queries) {
        const expected = new Map<string, unknown>();
        for (const key of keys.filter((each) => each.startsWith(prefix))) {
          const { heads } = await alice.methods.inspect({ key: utf8(key) });
          if (heads[0] === undefined) continue;
          const { value, file, hash } = heads[0];
          const kinds = {
            "": value !== undefined,
            conflicts: heads.length > 1,
            files: file !== undefined || value?.includes(0),
            deleted: !value,
          };
          const texts = [key, text(value) ?? ""].filter((each) => !each.includes("\0"));
          if (!kinds[request.only] || !texts.some((each) => fold(each).includes(fold(request.text))))
            continue;
          const folder = key.slice(0, request.folders ? key.indexOf("/", prefix.length) + 1 : 0);
          if (folder === "") expected.set(key, [...hash]);
          else expected.set(folder, ((expected.get(folder) ?? 0n) as bigint) + 1n);
        }
        const { found } = await searchAll(alice, { ...request, prefix: utf8(prefix) });
        expect(found.map((each) => [text(each.key), each.keyCount ?? [...each.hash]])).toEqual([...expected]);
      }
    });
    await fc.assert(property);
  });
});

test("an excerpt is short, well formed and contains the match", async () => {
  const filler = fc.string({ unit: fc.constantFrom("x", "ü", "😀", "\n"), maxLength: 300, size: "max" });
  const on = replica("alice");
  await fc.assert(
    fc.asyncProperty(filler, filler, async (before, after) => {
      const value = `${before}Größe${after}`;
      await put(on, "k", value);
      const { excerpt } = (await on.methods.search({ text: "GRÖßE" })).found[0]!;
      expect(excerpt).toContain("Größe");
      expect(excerpt.length).toBeLessThanOrEqual(200);
      expect(excerpt.isWellFormed()).toBe(true);
      expect(value).toContain(excerpt.replaceAll("…", ""));
      expect(excerpt.includes("…")).toBe(excerpt !== value);
    }),
  );
});

test("a search ignores accents and typography on both sides, and still finds an invisible character", async () => {
  const on = replica("alice");
  await put(on, "It’s", "");
  await put(on, "plain", "it's");
  await put(on, "text", `${"ü".repeat(500)} I\u00adt’s`);
  for (const typed of ["it's", "ÍT’S"])
    expect((await searchAll(on, { text: typed })).keys).toEqual(["It’s", "plain", "text"]);
  expect((await searchAll(on, { text: "it's" })).found[2]!.excerpt).toMatch(/^…ü+ I\u00adt’s$/);
  expect((await searchAll(on, { text: "\u00ad" })).keys).toEqual(["text"]);
});

test("results describe files, binary values and who deleted a key", async () => {
  const { alice, bob } = await editedAndRemoved("k");
  expect((await alice.methods.search({ text: "EDITED" })).found).toMatchObject([
    { conflicted: true, size: 6n },
  ]);
  const { hash } = await remove(bob, "k");
  const { author, timestamp } = (await bob.methods.inspect({ key: utf8("k") })).heads[0]!;
  alice.pull(bob);
  const deleted = await alice.methods.search({ only: "deleted" });
  expect(deleted.found).toMatchObject([{ deleted: true, hash, author, timestamp, binary: false }]);
  await alice.methods.put({ key: utf8("x/bin"), value: Uint8Array.of(0xff, 0x41) });
  await alice.methods.put({ key: utf8("x/file"), file: fileOf("f") });
  expect((await alice.methods.search({ text: "x/" })).found).toMatchObject([
    { binary: true, excerpt: "", size: 2n },
    { binary: false, file: { size: 7n }, size: 7n },
  ]);
  await put(alice, "x/text", "ü");
  expect((await searchAll(alice, { only: "files" })).keys).toEqual(["x/bin", "x/file"]);
});

test("a call is bounded by keys, and counting stops in a large folder", async () => {
  const on = replica("alice");
  await fill(on, 2 * SEARCH_STEP_COUNT_MAX + 1, (at) => ({ key: utf8(`a/${at}`), value: utf8("hay") }));
  await put(on, "a0", "needle");
  expect(await searchAll(on, { text: "needle" })).toMatchObject({ keys: ["a0"], callCount: 3 });
  expect(await searchAll(on, { folders: true })).toMatchObject({
    found: [{ keyCount: BigInt(FOLDER_COUNT_MAX), hasMoreKeys: true }, { excerpt: "needle" }],
    callCount: 1,
  });
});

test("a call is bounded by bytes", async () => {
  const on = replica("alice");
  for (const key of "abcdef") await put(on, key, "x".repeat(512 << 10));
  expect(await searchAll(on, { text: "needle" })).toMatchObject({ keys: [], callCount: 6 });
});

test("invalid requests say what is allowed", async () => {
  const { methods } = replica("alice");
  await expect(methods.search({ only: "big" })).rejects.toThrow("conflicts, files or deleted");
  await expect(methods.search({ text: "x".repeat(201) })).rejects.toThrow("at most 200 characters");
});
