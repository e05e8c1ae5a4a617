import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { prepareFile } from "../src/lmdb/prepare-file.ts";

/** Returns the first page of a database with this page size. */
function metaPage(pageBytes: number): Buffer {
  const meta = Buffer.alloc(4096);
  meta.writeUInt16LE(8, 18);
  meta.writeUInt32LE(0xbeefc0de, 24);
  meta.writeUInt32LE(2, 28);
  meta.writeUInt32LE(pageBytes, 48);
  return meta;
}

/** Repeats the page, so that it is also found wherever the second one should be. */
function write(pageBytes: number): string {
  const path = join(temporaryDirectory(), "pages.db");
  writeFileSync(path, Buffer.alloc(1 << 18, metaPage(pageBytes)));
  return path;
}

// LMDB would crash the process if it refused one of these files.
describe("a database file", () => {
  it.each([0, 1, 255, 4097, 1 << 17, 2 ** 32 - 1])("is rejected with pages of %i bytes", (pageBytes) => {
    const path = write(pageBytes);
    expect(() => prepareFile(path)).toThrow(expect.objectContaining({ code: "corrupt" }));
  });

  it.each([4096, 16384, 65536])("is accepted with pages of %i bytes", (pageBytes) => {
    expect(prepareFile(write(pageBytes))).toBe(false);
  });
});
