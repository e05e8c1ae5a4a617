/**
 * What a delete has seen of the rows below it. Core; no I/O.
 *
 * The deleted row keeps a set of *marks*, each with a device, a sequence number and a time. A mark covers that device's writes
 * up to both. The number alone would also cover the new writes of a device that was restored from a backup. The time alone
 * would cover those that follow a correction of its clock.
 */
import { bytesKey, toHex } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { contentOf } from "../state/content.ts";
import { SEEN_FIELD } from "../state/keys.ts";
import { existenceHeads } from "../state/row-message.ts";
import { timeOf, type StoredRow } from "../state/stored-row.ts";

export interface Mark {
  /** In hex. */
  readonly device: string;
  readonly seq: number;
  readonly timeMs: number;
}

export interface Writes {
  /** The writes to the row that no other write to it has seen. */
  readonly tips: readonly (Mark & { readonly id: string })[];
  readonly deleteIds: readonly string[];
  readonly marks: readonly Mark[];
}

export function writesOf(read: StateReader, row: StoredRow): Writes {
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

/** A delete has also seen the other changes of its own transaction, whose number it could not know. */
export function hasSeen({ marks, deleteIds }: Writes, { tips }: Writes): boolean {
  return tips.every((tip) => covers(marks, tip) || deleteIds.includes(tip.id));
}

export function uncovered<Tip extends Mark>(elements: Iterable<string>, tips: readonly Tip[]): Tip[] {
  const marks = Array.from(elements, decodeMark);
  return tips.filter((tip) => !covers(marks, tip));
}

/** Returns the elements that cover these tips. */
export function marksFor(tips: readonly Mark[]): string[] {
  return Array.from(
    Map.groupBy(tips, ({ device }) => device),
    ([device, own]) => {
      const highest = (name: "seq" | "timeMs"): number =>
        own.reduce((max, tip) => Math.max(max, tip[name]), 0);
      return `"${device} ${highest("seq")} ${highest("timeMs")}"`;
    },
  );
}

function covers(marks: readonly Mark[], tip: Mark): boolean {
  return marks.some(
    ({ device, seq, timeMs }) => device === tip.device && tip.seq <= seq && tip.timeMs <= timeMs,
  );
}

/** An invalid element covers nothing. */
function decodeMark(element: string): Mark {
  const [device = "", seq, timeMs] = element.slice(1, -1).split(" ");
  return { device, seq: Number(seq), timeMs: Number(timeMs) };
}
