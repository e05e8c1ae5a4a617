import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { LatticeError } from "@lattice/model";
import fc from "fast-check";
import { afterAll, describe, expect, it, vi } from "vitest";
import { BoltFile, encodeBolt, measureBolt, type Row } from "../src/index.ts";
import { encodeMeta } from "../src/meta.ts";
import { PageKind, readHeader } from "../src/page.ts";

const directory = mkdtempSync(join(tmpdir(), "lattice-bbolt-"));
const path = join(directory, "db");
afterAll(() => rmSync(directory, { recursive: true }));

const PAGE = 512;

function encode(rows: readonly Row[], pageBytes = PAGE): Buffer {
  const buckets = [
    { name: "rows", rows: () => rows },
    { name: "empty", rows: () => [] },
  ];
  const steps = measureBolt(buckets, pageBytes);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const bytes = Buffer.concat([...encodeBolt(buckets, step.value)]);
  expect(bytes.length).toBe(step.value.bytes);
  return bytes;
}

function decode(bytes: Uint8Array, bucket = "rows"): string[] | undefined {
  writeFileSync(path, bytes);
  using file = new BoltFile(path);
  const rows = file.root.bucket(bucket)?.rows();
  return rows && Array.from(rows, textOf);
}

function textOf([key, value]: Row): string {
  return `${Buffer.from(key).toString("latin1")}=${Buffer.from(value).toString("latin1")}`;
}

function numbered(sizes: readonly number[], keyBytes = 6): Row[] {
  return sizes.map((size, at) => [Buffer.from(String(at).padStart(keyBytes, "0")), Buffer.alloc(size, at)]);
}

function pagesOf(bytes: Buffer, kind: number): { readonly at: number; readonly count: number }[] {
  const pages = [];
  for (let at = 0; at < bytes.length; at += PAGE * (1 + readHeader(bytes.subarray(at)).overflow)) {
    const header = readHeader(bytes.subarray(at));
    if (header.kind === kind) pages.push({ at, count: header.count });
  }
  return pages;
}

it("rows are read as they were written, at any page size", () => {
  const sizes = fc.array(fc.oneof(fc.nat(30), fc.nat(3_000)), { maxLength: 300, size: "max" });
  const shape = fc.tuple(sizes, fc.constantFrom(6, 700), fc.constantFrom(512, 4_096, 65_536));
  fc.assert(
    fc.property(shape, ([valueSizes, keyBytes, pageBytes]) => {
      const rows = numbered(valueSizes, keyBytes);
      const bytes = encode(rows, pageBytes);
      expect(decode(bytes)).toEqual(rows.map(textOf));
      expect(decode(bytes, "empty")).toEqual([]);
      expect(decode(bytes, "other")).toBeUndefined();
    }),
    { numRuns: 40 },
  );
});

it("values and pieces may be overwritten by the next, and the file is the same", () => {
  const rows = numbered(Array.from({ length: 500 }, (_, at) => (at * 37) % 3_000));
  const shared = Buffer.alloc(3_000);
  const lent = () =>
    rows.values().map(([key, value]): Row => [key, shared.subarray(0, Buffer.from(value).copy(shared))]);
  const buckets = [
    { name: "rows", rows: lent },
    { name: "empty", rows: () => [] },
  ];
  const steps = measureBolt(buckets, PAGE);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const copies = Array.from(encodeBolt(buckets, step.value, { reusesPiece: true }), (piece) =>
    Buffer.from(piece),
  );
  expect(Buffer.concat(copies).equals(encode(rows))).toBe(true);
});

it("every branch has at least two children", () => {
  for (let count = 1; count < 70; count++) {
    const bytes = encode(numbered(Array<number>(count).fill(350), 100));
    expect(pagesOf(bytes, PageKind.BRANCH).filter((page) => page.count < 2)).toEqual([]);
  }
});

it("values of just over half a page do not double the file", () => {
  expect(encode(numbered(Array<number>(500).fill(2_100)), 4_096).length).toBeLessThan(500 * 2_100 * 1.25);
});

it("rows out of order are refused", () => {
  expect(() => encode(numbered([1, 1]).toReversed())).toThrow("must ascend");
});

describe("a damaged file", () => {
  const rows = numbered(Array<number>(400).fill(40));
  const whole = encode(rows);
  const root = pagesOf(whole, PageKind.BRANCH).at(-1)!.at;
  const leaf = pagesOf(whole, PageKind.LEAF)[0]!.at;
  const changed = (change: (bytes: Buffer) => unknown): Buffer => {
    const bytes = Buffer.from(whole);
    change(bytes);
    return bytes;
  };

  it.each([0, PAGE])("is read with the other meta page if the one at %i is torn", (at) => {
    expect(decode(changed((bytes) => bytes.fill(7, at + 30, at + 40)))).toEqual(rows.map(textOf));
  });

  it.each([0, 1])("is read with the later meta page, which is page %i", (id) => {
    const meta = { pageBytes: PAGE, root: 1, pageCount: whole.length / PAGE, transaction: 8 + id };
    expect(() => decode(changed((bytes) => bytes.set(encodeMeta(meta, 2), id * PAGE)))).toThrow(
      "no data page 1",
    );
  });

  it.each<[string, (bytes: Buffer) => unknown]>([
    ["neither of its meta pages is valid", (bytes) => bytes.fill(0, 0, 2 * PAGE)],
    ["leads back to itself", (bytes) => bytes.writeUInt32LE(root / PAGE, root + 24)],
    ["has no data page 99999", (bytes) => bytes.writeUInt32LE(99_999, root + 24)],
    ["is neither a branch nor a leaf", (bytes) => bytes.writeUInt32LE(2, root + 24)],
    ["are out of order", (bytes) => bytes.copy(bytes, root + 40, root + 24, root + 32)],
    ["is a branch without children", (bytes) => bytes.writeUInt16LE(0, root + 10)],
    ["continues beyond the end of the file", (bytes) => bytes.writeUInt32LE(0xffff_ffff, leaf + 12)],
    ["has an entry beyond its end", (bytes) => bytes.writeUInt32LE(0xffff_fff0, leaf + 20)],
    ["has the number 77", (bytes) => bytes.writeUInt32LE(77, leaf)],
  ])("says: %s", (text, change) => {
    expect(() => decode(changed(change))).toThrow(text);
  });

  it("says how much is missing", () => {
    expect(() => decode(whole.subarray(0, 5_000))).toThrow(`it has only 5000 of its ${whole.length} bytes`);
  });

  it("is either read or refused as corrupt, whatever bytes changed", () => {
    const edit = fc.tuple(fc.nat(whole.length / PAGE - 1), fc.nat(120), fc.nat(255));
    fc.assert(
      fc.property(fc.array(edit, { minLength: 1 }), (edits) => {
        const bytes = changed((all) => edits.forEach(([page, at, byte]) => (all[page * PAGE + at] = byte)));
        try {
          decode(bytes);
          return true;
        } catch (error) {
          return error instanceof LatticeError && error.code === "corrupt";
        }
      }),
      { numRuns: 500 },
    );
  });
});

it("the example in the README reads what it wrote", async () => {
  const [, example] = /```ts\n([\s\S]*?)```/u.exec(
    readFileSync(join(import.meta.dirname, "../README.md"), "utf8"),
  )!;
  const file = join(import.meta.dirname, `readme-${process.pid}.ts`);
  const said = vi.spyOn(console, "log").mockReturnValue();
  try {
    writeFileSync(
      file,
      example!
        .replace("@lattice/bbolt", "../src/index.ts")
        .replaceAll("example.db", path.replaceAll("\\", "/")),
    );
    await import(pathToFileURL(file).href);
    expect(said.mock.calls).toEqual([["color is blue"]]);
  } finally {
    said.mockRestore();
    rmSync(file, { force: true });
  }
});
