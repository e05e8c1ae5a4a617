/**
 * Tests recovery after crashes and damage: every truncation, every flipped bit, and every set of missing
 * sectors.
 */
import { LatticeError } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { recoverLog, SECTOR_BYTES } from "../src/index.ts";
import {
  entries,
  filesBefore,
  hardState,
  id,
  MemoryLog,
  picture,
  recovered,
  sampleLog,
  SEGMENT_BYTES,
  segmentsOf,
  snapshot,
  withBytes,
  type Files,
  type WrittenLog,
} from "./sample-log.ts";

const log = sampleLog();
const pictures = log.states.map(picture);
const last = log.frames.length;

/**
 * The log when this frame was the newest. The bits of `missing` select the sectors that did not reach the
 * disk.
 */
function torn(frame: number, missing: number): Files {
  const { segment, segmentBytes, offset, bytes } = log.frames[frame]!;
  const left = new Uint8Array(bytes);
  for (let sector = 0; sector * SECTOR_BYTES < left.length; sector++) {
    if ((missing & (1 << sector)) !== 0) left.fill(0, sector * SECTOR_BYTES, (sector + 1) * SECTOR_BYTES);
  }
  const before = new Map(filesBefore(log, frame));
  if (offset === 0) before.set(segment, new Uint8Array(segmentBytes));
  return withBytes(before, { segment, offset, bytes: left });
}

function sectorsOf(frame: number): number {
  return log.frames[frame]!.bytes.length / SECTOR_BYTES;
}

describe("the sample log", () => {
  it("has several segments, small and large frames, and one longer segment", () => {
    expect(log.files.size).toBeGreaterThan(3);
    const sizes = log.frames.map((_, frame) => sectorsOf(frame));
    expect(Math.min(...sizes)).toBe(1);
    expect(Math.max(...sizes)).toBeGreaterThan(5);
    expect(new Set([...log.files.values()].map((file) => file.length)).size).toBe(2);
  });

  it("is recovered correctly after every frame", () => {
    for (let frame = 0; frame <= last; frame++)
      expect(recovered(filesBefore(log, frame))).toBe(pictures[frame]);
  });

  it("is recovered correctly without the segments that are no longer needed", () => {
    const { files } = sampleLog({ removes: true });
    expect(files.size).toBeLessThan(log.files.size);
    expect(recovered(files)).toBe(pictures[last]);
    expect(recoverLog(segmentsOf(log.files)).removable).toEqual(
      [...log.files.keys()].filter((number) => !files.has(number)),
    );
  });
});

describe("a log cut off at any byte", () => {
  /**
   * Cuts the log at different positions. `whole` is the number of complete frames. The rest of the file is
   * zeros in `zeroed`, and missing in `short`.
   */
  function* cuts(written: WrittenLog): Generator<{ whole: number; zeroed: Files; short: Files }> {
    for (const [frame, { segment, segmentBytes, offset, bytes }] of written.frames.entries()) {
      if (!written.files.has(segment)) continue;
      const before = filesBefore(written, frame);
      for (let kept = 0; kept < bytes.length; kept++) {
        const file = new Uint8Array(segmentBytes);
        if (offset > 0) file.set(before.get(segment)!);
        file.set(bytes.subarray(0, kept), offset);
        yield {
          whole: frame,
          zeroed: new Map(before).set(segment, file),
          short: new Map(before).set(segment, file.subarray(0, offset + kept)),
        };
      }
    }
  }

  it("is recovered up to the last complete write if zeros follow", () => {
    for (const { whole, zeroed } of cuts(log)) expect(recovered(zeroed)).toBe(pictures[whole]);
  });

  it("is recovered up to the last complete write, or rejected, if the file ends there", () => {
    for (const { whole, short } of cuts(log))
      expect([pictures[whole], "corrupt"]).toContain(recovered(short));
  });

  it("is recovered up to the last complete write, or rejected, if older segments were removed", () => {
    const removed = sampleLog({ removes: true });
    for (const { whole, zeroed } of cuts(removed))
      expect([pictures[whole], "corrupt"]).toContain(recovered(zeroed));
  });
});

describe("a single flipped bit", () => {
  /** Every fifth bit also reaches each of the eight positions in a byte. */
  const STEP = effort(5, 1);

  /**
   * Flips bits one by one. Counts how often the log was recovered unchanged, and how often it was refused.
   */
  function flipAll(files: Files, segments = [...files.keys()]): { same: number; refused: number } {
    const expected = recovered(files);
    const counts = { same: 0, refused: 0 };
    for (const number of segments) {
      const bytes = files.get(number)!;
      const changed = new Uint8Array(bytes);
      const flipped = new Map(files).set(number, changed);
      for (let bit = 0; bit < bytes.length * 8; bit += STEP) {
        changed[bit >> 3]! ^= 1 << (bit & 7);
        const found = recovered(flipped);
        if (found === expected) counts.same++;
        else if (found === "corrupt" || found === "unsupported-schema") counts.refused++;
        else expect.fail(`bit ${bit} of segment ${number} changes what is recovered`);
        changed[bit >> 3]! ^= 1 << (bit & 7);
      }
    }
    return counts;
  }

  it("never changes what is recovered: the log is the same or is rejected", () => {
    expect(recovered(log.files)).toBe(pictures[last]);
    const { same, refused } = flipAll(log.files);
    expect(same).toBeGreaterThan(0);
    expect(refused).toBeGreaterThan(0);
  });

  it("never changes what is recovered, even if the newest write is incomplete too", () => {
    const frame = log.frames.findLastIndex(({ offset, bytes }) => offset > 0 && bytes.length > SECTOR_BYTES);
    const files = torn(frame, 0b10);
    expect(recovered(files)).toBe(pictures[frame]);
    const { same, refused } = flipAll(files, [log.frames[frame]!.segment]);
    expect(same).toBeGreaterThan(0);
    expect(refused).toBeGreaterThan(0);
  });

  it("is detected anywhere in a frame", () => {
    for (const { segment, offset, bytes } of log.frames) {
      for (let at = offset; at < offset + bytes.length; at += 7) {
        const byte = log.files.get(segment)![at]! ^ (1 << (at & 7));
        expect(recovered(withBytes(log.files, { segment, offset: at, bytes: Uint8Array.of(byte) }))).toBe(
          "corrupt",
        );
      }
    }
  });
});

describe("missing sectors of the newest write", () => {
  it("lose that write and nothing else", () => {
    for (let frame = 0; frame < last; frame++) {
      for (let missing = 1; missing < 1 << sectorsOf(frame); missing++) {
        expect(recovered(torn(frame, missing)), `${missing.toString(2)} of ${frame}`).toBe(pictures[frame]);
      }
    }
  });

  it("leave a log that can be written to, and can lose its newest write again", () => {
    for (let frame = 0; frame < last; frame++) {
      for (let missing = 1; missing < 1 << sectorsOf(frame); missing++) {
        const next = new MemoryLog(torn(frame, missing));
        next.write({ hardState: hardState(50, 2) });
        next.write({ hardState: hardState(51, 2) });
        expect(recovered(next.written.files)).toBe(picture(next.states.at(-1)!));
        const { segment, offset, bytes } = next.frames.at(-1)!;
        const again = withBytes(next.written.files, { segment, offset, bytes: new Uint8Array(bytes.length) });
        expect(recovered(again)).toBe(picture(next.states.at(-2)!));
      }
    }
  });

  it("are reported", () => {
    const { segment, offset } = log.frames[last - 1]!;
    expect(recoverLog(segmentsOf(torn(last - 1, 1))).torn).toEqual({ segment, offset });
    expect(recoverLog(segmentsOf(log.files)).torn).toBeUndefined();
  });
});

describe("a log is rejected as damaged", () => {
  it("if any sectors before a later write are missing", () => {
    for (let frame = 0; frame < last - 1; frame++) {
      for (let missing = 1; missing < 1 << sectorsOf(frame); missing++) {
        const { segment, offset } = log.frames[frame]!;
        const bytes = torn(frame, missing)
          .get(segment)!
          .subarray(offset, offset + log.frames[frame]!.bytes.length);
        expect(recovered(withBytes(log.files, { segment, offset, bytes }))).toBe("corrupt");
      }
    }
  });

  it("if a segment that is still needed is missing", () => {
    const { removable } = recoverLog(segmentsOf(log.files));
    for (const number of log.files.keys()) {
      const files = new Map(log.files);
      files.delete(number);
      // Without the newest segment, an earlier state of the log is recovered.
      if (number === Math.max(...log.files.keys())) expect(pictures).toContain(recovered(files));
      else expect(recovered(files)).toBe(removable.includes(number) ? pictures[last] : "corrupt");
    }
  });

  it("if a segment has the name of another, unless nothing is lost", () => {
    const numbers = [...log.files.keys()];
    for (const from of numbers) {
      for (const to of numbers.filter((number) => number !== from)) {
        const found = recovered(new Map(log.files).set(to, log.files.get(from)!));
        expect([pictures[last], "corrupt"]).toContain(found);
      }
    }
  });

  it("if there is data after an incomplete write", () => {
    const frame = log.frames.findIndex(({ offset, bytes }) => offset === 0 && bytes.length === SECTOR_BYTES);
    const files = torn(frame, 1);
    const { segment } = log.frames[frame]!;
    const stray = { segment, offset: SECTOR_BYTES, bytes: log.frames[frame]!.bytes };
    expect(recovered(withBytes(files, stray))).toBe("corrupt");
  });

  it("if a sector of a frame is repeated after an incomplete write", () => {
    const writer = new MemoryLog();
    writer.write({ entries: entries(1, 4, 1, 300) });
    const { files, frames } = writer.written;
    const { segment, bytes } = frames[0]!;
    const sector = (number: number): Uint8Array =>
      bytes.subarray(number * SECTOR_BYTES, (number + 1) * SECTOR_BYTES);
    const put = (before: Files, number: number, what: Uint8Array): Files =>
      withBytes(before, { segment, offset: number * SECTOR_BYTES, bytes: what });
    const count = bytes.length / SECTOR_BYTES;
    const nothing = new Uint8Array(SECTOR_BYTES);
    for (const missing of [put(files, 0, nothing), put(files, 1, nothing)]) {
      expect(recovered(missing)).toBe(pictures[0]);
      for (const stray of [sector(1), sector(count - 1), Uint8Array.of(1)]) {
        expect(recovered(put(missing, count, stray))).toBe("corrupt");
      }
    }
  });

  it("if a segment has the wrong number", () => {
    const writer = new MemoryLog();
    writer.write({ hardState: hardState(1, 1) });
    expect(recovered(new Map([[7, writer.written.files.get(1)!]]))).toBe("corrupt");
  });

  it("if a segment has the wrong length", () => {
    const writer = new MemoryLog();
    writer.write({ hardState: hardState(1, 1) });
    for (const bytes of [SECTOR_BYTES, SEGMENT_BYTES - 1, SEGMENT_BYTES + 1, SEGMENT_BYTES + SECTOR_BYTES]) {
      const file = new Uint8Array(Buffer.concat([writer.written.files.get(1)!], bytes));
      expect(() => recoverLog([{ number: 1, bytes: file }])).toThrow(
        `the file has ${bytes} bytes instead of ${SEGMENT_BYTES}`,
      );
    }
  });

  it("if the end of a segment is missing, even if the next one starts with the same state", () => {
    const writer = new MemoryLog();
    writer.write({ entries: entries(1, 6, 1) });
    writer.write({ entries: entries(6, 6, 2) });
    writer.write({ entries: entries(7, 7, 2, 2_500) });
    const { files, frames } = writer.written;
    expect(frames.map(({ segment }) => segment)).toEqual([1, 1, 2]);
    const { segment, offset, bytes } = frames[1]!;
    expect(recovered(withBytes(files, { segment, offset, bytes: new Uint8Array(bytes.length) }))).toBe(
      "corrupt",
    );
  });

  it("if any segment but the newest is missing while its entries are needed", () => {
    const writer = new MemoryLog();
    for (let index = 1; index <= 8; index++) writer.write({ entries: entries(index, index, 1, 1_200) });
    const { files } = writer.written;
    expect(files.size).toBe(4);
    for (const number of [1, 2, 3]) {
      const left = new Map(files);
      left.delete(number);
      expect(() => recoverLog(segmentsOf(left))).toThrow(/entry 1 is missing/u);
    }
  });

  it("with the position of the damage", () => {
    const { segment, offset } = log.frames[4]!;
    const files = withBytes(log.files, { segment, offset: offset + 40, bytes: Uint8Array.of(0xff) });
    expect(() => recoverLog(segmentsOf(files))).toThrow(
      expect.objectContaining({
        code: "corrupt",
        message: `segment ${segment}, byte ${offset}: the frame there has damaged content`,
        details: { segment: `${segment}`, offset: `${offset}` },
      }),
    );
  });
});

describe("segments", () => {
  it("are ignored if they were created but never written", () => {
    const next = Math.max(...log.files.keys()) + 1;
    for (const bytes of [0, 100, SECTOR_BYTES, SEGMENT_BYTES]) {
      const files = new Map(log.files).set(next, new Uint8Array(bytes));
      expect(recovered(files)).toBe(pictures[last]);
      expect(recoverLog(segmentsOf(files)).removable).toContain(next);
    }
    expect(recovered(new Map([[1, new Uint8Array(700)]]))).toBe(pictures[0]);
  });

  it("are removed, oldest first, when they are no longer needed", () => {
    const writer = new MemoryLog(new Map(), { removes: true });
    for (let index = 1; index < 400; index += 5) writer.write({ entries: entries(index, index + 4, 1, 50) });
    const before = writer.written.files.size;
    writer.write({ snapshot: snapshot(390, 1) });
    writer.write({ compactTo: id(380, 1) });
    expect(writer.written.files.size).toBeLessThan(before / 5);
    expect(recovered(writer.written.files)).toBe(picture(writer.states.at(-1)!));
  });

  it("are removed when their entries were replaced", () => {
    const writer = new MemoryLog();
    for (let index = 1; index <= 8; index++) writer.write({ entries: entries(index, index, 1, 1_200) });
    writer.write({ entries: entries(2, 3, 2, 600) });
    writer.write({ snapshot: snapshot(1, 1), compactTo: id(1, 1) });
    const newest = Math.max(...writer.written.files.keys());
    const removable = Array.from({ length: newest - 1 }, (_, at) => at + 1);
    expect(writer.frames.flatMap((frame) => frame.removable)).toEqual(removable);
    expect(recoverLog(segmentsOf(writer.written.files)).removable).toEqual(removable);
  });
});

describe("an invalid write", () => {
  it.each([
    ["a gap before its entries", { entries: entries(3, 4, 1) }],
    ["a gap within its entries", { entries: [...entries(1, 1, 1), ...entries(3, 3, 1)] }],
    ["a compaction but no snapshot", { compactTo: id(1, 1) }],
  ])("with %s is rejected and leaves the log unchanged", (_, write) => {
    const writer = new MemoryLog();
    writer.write({ entries: entries(1, 1, 1) });
    const check = (): void => writer.write(write);
    expect(check).toThrow(expect.objectContaining({ code: "invalid-argument" }));
    expect(check).toThrow(LatticeError);
    writer.write({ entries: entries(2, 2, 1) });
    expect(recovered(writer.written.files)).toBe(picture(writer.states.at(-1)!));
  });
});
