import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { toHex, utf8 } from "../../packages/model/src/index.ts";
import { openLmdbStorage } from "../../packages/storage/src/index.ts";
import {
  decodeHeader,
  decodeSections,
  encodeFrame,
  isWhole,
  type JournalSection,
} from "../../packages/storage/src/lmdb/journal/journal-frame.ts";
import { Journal } from "../../packages/storage/src/lmdb/journal/journal.ts";
import { prepareFile } from "../../packages/storage/src/lmdb/prepare-file.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { outcomeOf } from "./outcome.ts";

const directory = suiteDirectory();

const salt = utf8("salt and");
const HEADER_BYTES = 24;
const sections: JournalSection[] = [
  {
    table: "tips",
    rows: [
      { key: utf8("one"), value: utf8("value of one") },
      { key: Uint8Array.of(0, 255), value: undefined },
    ],
  },
  { table: "witness", rows: [{ key: utf8("two"), value: new Uint8Array(300).fill(2) }] },
];
const frames = [sections, sections.slice(1), []].map((each) =>
  encodeFrame(each, { salt: crc32(salt), generation: 1, chain: 0 }),
);
const payloads = frames.map(({ bytes }) => {
  const file = Buffer.from(bytes);
  const { start, payloadEnd } = decodeHeader(file, 0)!;
  return new Uint8Array(file.subarray(start, payloadEnd));
});

/** The checksum is valid for any payload. */
function frameOf(payload: Uint8Array): Uint8Array {
  const file = Buffer.concat([frames[0]!.bytes.subarray(0, HEADER_BYTES), payload]);
  file.writeUInt32BE(payload.length, 4);
  file.writeUInt32BE(crc32(file.subarray(HEADER_BYTES), crc32(file.subarray(4, 20), crc32(salt))), 20);
  return file;
}

describe("a journal", () => {
  it("with arbitrary bytes in a frame is corrupt or contains valid sections", () => {
    fc.assert(
      fc.property(mutateBytes(payloads), (payload) => {
        const read = outcomeOf(["corrupt"], () => [...decodeSections(Buffer.from(payload))]);
        if (read === undefined) return;
        const { bytes } = encodeFrame(read, { salt: 0, generation: 0, chain: 0 });
        const again = Buffer.from(bytes).subarray(HEADER_BYTES, HEADER_BYTES + payload.length);
        const isCanonical = read.every(({ table }) => !table.includes("\ufffd"));
        if (isCanonical) expect(toHex(again)).toBe(toHex(payload));
      }),
      fuzzRuns(5000),
    );
  });

  it("of arbitrary bytes is corrupt or is replayed up to the first incomplete frame", () => {
    const path = join(directory, "journal");
    const whole = fc.oneof(
      mutateBytes(frames.map(({ bytes }) => new Uint8Array(bytes))),
      mutateBytes(payloads).map(frameOf),
    );
    fc.assert(
      fc.property(whole, (bytes) => {
        const file = Buffer.from(bytes);
        const header = outcomeOf([], () => decodeHeader(file, 0));
        if (header !== undefined) outcomeOf([], () => isWhole(file, header, 0));
        writeFileSync(path, bytes);
        const replay = () => undefined;
        const opened = outcomeOf(["corrupt"], () =>
          Journal.open({ path, salt, mergedGeneration: 0, replay }),
        );
        opened?.close();
      }),
      fuzzRuns(1500),
    );
  });
});

describe("a database file", () => {
  it("with an arbitrary header is rejected with a reason or can be opened", async () => {
    const path = join(directory, "state.db");
    const storage = openLmdbStorage({ path, tables: ["a"], durability: "lazy" });
    storage.transaction((table) => table("a").put(utf8("key"), utf8("value")));
    await storage.flush();
    await storage.close();
    const whole = readFileSync(path);
    const metas = 2 * 4096;
    const beginnings = mutateBytes([new Uint8Array(whole.subarray(0, metas))], { bytesMax: 3 * 4096 });
    fc.assert(
      fc.property(beginnings, fc.boolean(), (beginning, isCut) => {
        const rest = isCut ? [] : [whole.subarray(metas)];
        writeFileSync(path, Buffer.concat([beginning, ...rest]));
        outcomeOf(["corrupt", "failed-precondition"], () => prepareFile(path));
      }),
      fuzzRuns(500),
    );
  });
});
