/**
 * Examines what follows the last complete frame of a segment: nothing, a write that a crash interrupted, or
 * damage.
 *
 * Only one write is in progress at a time, and it replaces zeros. So a crash leaves some of its sectors and
 * zeros for the others, or all bytes up to some point, and nothing after it. Such a torn write was never
 * reported as durable and can be ignored. Everything else is damage, which may affect durable data, so the
 * log is refused:
 *
 *  1. All sectors of the frame are there, but its checksum is wrong: a sector was changed.
 *  2. Another frame starts after the broken one. So the broken one was durable, because a frame is written only after all
 *     earlier ones were synced.
 *  3. There is data after the last sector of the frame, or data that is not a sector of a frame.
 *
 * Flipped bits cannot make a complete frame look torn, because they cannot erase a stamp (see sector.ts). One
 * case cannot be detected: a disk that returns zeros for whole sectors of the very last frame, which looks
 * like a crash.
 */
import type { BrokenFrame } from "./frame.ts";
import { SECTOR_BYTES } from "./limits.ts";
import { isZero, Stamp, stampAt } from "./sector.ts";

export type Tail =
  | { readonly kind: "empty" }
  | { readonly kind: "torn" }
  | { readonly kind: "damaged"; readonly offset: number; readonly what: string };

type Sector = Stamp | "zero" | "partial" | "strange";

/** `frame` is broken and starts at `offset`. `file` must consist of whole sectors. */
export function judgeTail(file: Buffer, offset: number, frame: BrokenFrame): Tail {
  if (isZero(file, offset)) return { kind: "empty" };
  const first = sectorAt(file, offset);
  const isBegun = first === Stamp.FIRST && frame.end !== undefined;
  if (!isBegun && first !== "zero" && first !== "partial") return damaged(offset, frame.what);
  // Only the header tells where the frame ends.
  const end = isBegun ? frame.end : undefined;
  let isMissing = !isBegun;
  let isOver = first === "partial";
  for (let at = offset + SECTOR_BYTES; at < file.length; at += SECTOR_BYTES) {
    const sector = sectorAt(file, at);
    if (sector === "zero") {
      if (end !== undefined && at < end) isMissing = true;
      continue;
    }
    const fault = faultOf(sector, { isOver, end, at });
    if (fault !== undefined) return damaged(at, fault);
    if (sector === "partial") isMissing = true;
    if (sector !== Stamp.MIDDLE) isOver = true;
  }
  return isMissing ? { kind: "torn" } : damaged(offset, frame.what);
}

interface SectorContext {
  /** Whether the torn write has ended before this sector. */
  readonly isOver: boolean;
  readonly end: number | undefined;
  readonly at: number;
}

/** Returns why a sector cannot belong to the torn write, or undefined if it can. */
function faultOf(sector: Sector, { isOver, end, at }: SectorContext): string | undefined {
  if (sector === Stamp.FIRST || sector === Stamp.WHOLE) return "follows an incomplete one";
  if (isOver || (end !== undefined && at >= end)) return "follows the end of the last one";
  if (sector === "strange") return "has a damaged sector";
  if (end === undefined || sector === "partial") return undefined;
  const isLast = at + SECTOR_BYTES === end;
  return isLast === (sector === Stamp.LAST) ? undefined : "has a sector of another frame";
}

function sectorAt(file: Buffer, at: number): Sector {
  const stamp = stampAt(file, at);
  switch (stamp) {
    case 0:
      return isZero(file, at, at + SECTOR_BYTES) ? "zero" : "partial";
    case Stamp.WHOLE:
    case Stamp.FIRST:
    case Stamp.MIDDLE:
    case Stamp.LAST:
      return stamp;
    default:
      return "strange";
  }
}

function damaged(offset: number, what: string): Tail {
  return { kind: "damaged", offset, what };
}
