import { copyFileSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { bytesKey, utf8 } from "@lattice/model";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import {
  decodeHeader,
  decodeSections,
  encodeFrame,
  isWhole,
  type JournalSection,
} from "../src/lmdb/journal/journal-frame.ts";
import { Journal } from "../src/lmdb/journal/journal.ts";
import { JOURNAL_STEP_BYTES } from "../src/limits.ts";

const SALT = utf8("salt and");

function section(text: string, value = utf8(`value of ${text}`)): JournalSection[] {
  const rows = [
    { key: utf8(text), value },
    { key: utf8("gone"), value: undefined },
  ];
  return [{ table: "tips", rows }];
}

interface Opened {
  readonly journal: Journal;
  /** The first key of each replayed section. */
  readonly keys: string[];
}

function open(path: string, mergedGeneration = 0, salt = SALT): Opened {
  const keys: string[] = [];
  const replay = ({ rows }: JournalSection): void => void keys.push(bytesKey(rows[0]!.key));
  return { journal: Journal.open({ path, salt, mergedGeneration, replay }), keys };
}

function replayed(path: string, mergedGeneration = 0): string[] {
  const { journal, keys } = open(path, mergedGeneration);
  journal.close();
  return keys;
}

/** Writes a journal with these flushes. Returns where each frame ends, without its zeros. */
async function written(path: string, texts: readonly string[]): Promise<number[]> {
  const { journal } = open(path);
  const ends: number[] = [];
  for (const text of texts) {
    const start = journal.bytes;
    await journal.append(section(text));
    ends.push(decodeHeader(readFileSync(path), start)!.payloadEnd);
  }
  journal.close();
  return ends;
}

describe("a frame", () => {
  const row = fc.record({
    key: fc.uint8Array({ minLength: 1, maxLength: 5_000 }),
    value: fc.option(fc.uint8Array({ maxLength: 300 }), { nil: undefined }),
  });
  const sections = fc.array(fc.record({ table: fc.string(), rows: fc.array(row) }));

  it("is decoded as it was encoded", () => {
    fc.assert(
      fc.property(sections, fc.nat(), fc.nat(), (given, generation, chain) => {
        const { bytes, checksum } = encodeFrame(given, { salt: 7, generation, chain });
        const file = Buffer.from(bytes);
        const header = decodeHeader(file, 0)!;
        expect(header).toMatchObject({ generation, chain, checksum, end: file.length });
        expect(isWhole(file, header, 7)).toBe(true);
        expect(isWhole(file, header, 8)).toBe(false);
        expect([...decodeSections(file.subarray(header.start, header.payloadEnd))]).toEqual(given);
      }),
    );
  });
});

describe("a journal", () => {
  it("replays its frames in order, and continues after them", async () => {
    const path = join(temporaryDirectory(), "log.journal");
    await written(path, ["one", "two"]);
    const { journal, keys } = open(path);
    expect(keys).toEqual(["one", "two"]);
    await journal.append(section("three"));
    journal.close();
    expect(replayed(path)).toEqual(["one", "two", "three"]);
  });

  it("grows in steps that are filled with zeros, and does not grow again after a restart", async () => {
    const path = join(temporaryDirectory(), "log.journal");
    const { journal } = open(path);
    const many = section("one", new Uint8Array(JOURNAL_STEP_BYTES / 4));
    for (let at = 0; at < 4; at++) await journal.append(many);
    expect(statSync(path).size).toBe(2 * JOURNAL_STEP_BYTES);
    journal.restart();
    for (let at = 0; at < 4; at++) await journal.append(many);
    expect(statSync(path).size).toBe(2 * JOURNAL_STEP_BYTES);
    journal.close();
  });

  it("replays neither merged generations nor leftover frames of the previous one", async () => {
    const path = join(temporaryDirectory(), "log.journal");
    const { journal } = open(path);
    for (const text of ["one", "two", "three"]) await journal.append(section(text));
    journal.restart();
    await journal.append(section("four"));
    journal.close();
    expect(replayed(path, 1)).toEqual(["four"]);
    expect(replayed(path, 2)).toEqual([]);
  });

  it("does not replay the journal of another file", async () => {
    const path = join(temporaryDirectory(), "log.journal");
    await written(path, ["one"]);
    const { journal, keys } = open(path, 0, utf8("other"));
    journal.close();
    expect(keys).toEqual([]);
  });

  it("is rejected if it is newer than its database", async () => {
    const path = join(temporaryDirectory(), "log.journal");
    const { journal } = open(path, 7);
    await journal.append(section("one"));
    journal.close();
    expect(() => replayed(path, 6)).toThrow(expect.objectContaining({ code: "corrupt" }));
  });

  it("ends with the last complete frame, wherever it was truncated", async () => {
    const directory = temporaryDirectory();
    const whole = join(directory, "whole");
    const cut = join(directory, "cut");
    const texts = ["one", "two", "three"];
    const ends = await written(whole, texts);
    copyFileSync(whole, cut);
    const bytes = readFileSync(whole);
    for (let length = ends.at(-1)! + 1; length >= 0; length--) {
      // Each opening syncs, and all cuts within the zeros between two frames are alike.
      if (length > 64 && bytes.subarray(length - 64, length + 64).every((byte) => byte === 0)) continue;
      truncateSync(cut, length);
      expect(replayed(cut), `cut to ${length}`).toEqual(
        texts.slice(0, ends.filter((end) => end <= length).length),
      );
    }
  });

  it("ends before its last frame if any bit of that is wrong", async () => {
    const directory = temporaryDirectory();
    const path = join(directory, "log.journal");
    const ends = await written(path, ["one", "two", "three"]);
    const good = readFileSync(path).subarray(0, 3 * 4096);
    const start = 2 * 4096;
    for (let bit = start * 8; bit < ends[2]! * 8; bit++) {
      writeFileSync(path, flipped(good, bit));
      expect(replayed(path), `bit ${bit}`).toEqual(["one", "two"]);
    }
  });

  it("is rejected if any bit of an earlier frame is wrong", async () => {
    const directory = temporaryDirectory();
    const path = join(directory, "log.journal");
    const ends = await written(path, ["one", "two", "three"]);
    const good = readFileSync(path).subarray(0, 3 * 4096);
    for (let bit = 0; bit < ends[0]! * 8; bit++) {
      writeFileSync(path, flipped(good, bit));
      expect(() => replayed(path), `bit ${bit}`).toThrow(expect.objectContaining({ code: "corrupt" }));
    }
  });

  it("overwrites a frame that a crash has torn, and does not replay its remains", async () => {
    const path = join(temporaryDirectory(), "log.journal");
    const torn = open(path);
    await torn.journal.append(section("one"));
    await torn.journal.append(section("torn", new Uint8Array(20_000)));
    torn.journal.close();
    writeFileSync(path, flipped(readFileSync(path), (4096 + 100) * 8));
    const { journal, keys } = open(path);
    expect(keys).toEqual(["one"]);
    await journal.append(section("two"));
    journal.close();
    expect(replayed(path)).toEqual(["one", "two"]);
  });
});

function flipped(bytes: Uint8Array, bit: number): Buffer {
  const out = Buffer.from(bytes);
  out[bit >> 3]! ^= 1 << (bit & 7);
  return out;
}
