/**
 * Records what a delete has seen of the rows below the deleted one. It hides only those, so that work which arrives
 * later does not vanish unnoticed. Core; no I/O.
 *
 * The deleted row keeps *marks* in its set `SEEN_FIELD`, one for each device that has last written a row below it. Each
 * is an element in the form of a JSON text, which is a released format:
 *
 *   "DEVICE SEQ TIME"   the device's key in hex, a sequence number, and a time in milliseconds
 *
 * A mark covers that device's writes up to both numbers. The sequence number alone would also cover the new writes of a
 * device that was restored from a backup. The time alone would cover those that follow a correction of its clock. In
 * the first case the device reuses numbers, and in the second it reuses times.
 */
import { bytesKey, toHex } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { contentOf } from "../state/content.ts";
import { SEEN_FIELD } from "../state/keys.ts";
import { existenceHeads } from "../state/row-message.ts";
import { timeOf, type StoredRow } from "../state/stored-row.ts";

/** A point in the writes of one device. It also describes the single write at that point. */
export interface Mark {
  /** The device's key, in hex. */
  readonly device: string;
  readonly seq: number;
  readonly timeMs: number;
}

/**
 * What `hasSeen` needs of a row, as a child or as a deleted parent. The ids of writes are in the form of `bytesKey`.
 */
export interface Writes {
  /** The row's *tips*: the writes to it that no other write to it has seen, except deletions. */
  readonly tips: readonly (Mark & { readonly id: string })[];
  /** The deletions that no other write to the row has seen. */
  readonly deleteIds: readonly string[];
  readonly marks: readonly Mark[];
}

export function writesOf(read: StateReader, row: StoredRow): Writes {
  // Each write sets the row's existence to its own sequence number, or to no value if it deletes the row. The *heads*
  // are the latest concurrent ones of these writes. A parent that was never written has no heads and no marks, and so
  // hides nothing.
  const heads = row.existence === undefined ? [] : existenceHeads(read, row);
  return {
    tips: heads
      .filter(({ value }) => value !== undefined)
      .map((head) => ({
        id: bytesKey(head.id),
        device: toHex(head.author),
        seq: Number(contentOf(head)),
        timeMs: timeOf(head.id),
      })),
    deleteIds: heads.filter(({ value }) => value === undefined).map(({ id }) => bytesKey(id)),
    marks: (row.sets.get(SEEN_FIELD) ?? []).map(decodeMark),
  };
}

/**
 * Whether the delete of a parent has seen all latest writes of a row below it. One write can both delete the parent and
 * change the child, and that change counts as seen. No mark covers it, because the write had no sequence number yet
 * when the marks were made. So it is recognized by its id.
 */
export function hasSeen(parent: Writes, child: Writes): boolean {
  return child.tips.every((tip) => covers(parent.marks, tip) || parent.deleteIds.includes(tip.id));
}

/** Returns the tips that none of the encoded marks covers. A repeated delete needs new marks only for these. */
export function uncovered<Tip extends Mark>(encodedMarks: Iterable<string>, tips: readonly Tip[]): Tip[] {
  const marks = Array.from(encodedMarks, decodeMark);
  return tips.filter((tip) => !covers(marks, tip));
}

/**
 * Returns the encoded marks that cover these tips, one for each device. Its highest sequence number and its latest time
 * may come from different tips.
 */
export function marksFor(tips: readonly Mark[]): string[] {
  const tipsByDevice = Map.groupBy(tips, ({ device }) => device);
  return Array.from(tipsByDevice, ([device, ofDevice]) => {
    const seq = ofDevice.reduce((max, tip) => Math.max(max, tip.seq), 0);
    const timeMs = ofDevice.reduce((max, tip) => Math.max(max, tip.timeMs), 0);
    return `"${device} ${seq} ${timeMs}"`;
  });
}

function covers(marks: readonly Mark[], tip: Mark): boolean {
  return marks.some(
    ({ device, seq, timeMs }) => device === tip.device && tip.seq <= seq && tip.timeMs <= timeMs,
  );
}

/** Any writer can put anything into the set. An invalid element gives no device or NaN, and so covers nothing. */
function decodeMark(element: string): Mark {
  const withoutQuotes = element.slice(1, -1);
  const [device = "", seq, timeMs] = withoutQuotes.split(" ");
  return { device, seq: Number(seq), timeMs: Number(timeMs) };
}
