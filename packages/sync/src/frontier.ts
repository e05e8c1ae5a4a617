/** Frontiers: the latest intention that a node holds of each author (weaver.md §6). Pure. */
import { LatticeError, type IntentionId, type PubKey } from "@lattice/model";
import type { Tip } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import type { Frame } from "./frames.ts";
import { FRONTIER_COUNT_MAX, FRONTIER_PART_COUNT } from "./limits.ts";

/**
 * The frames that announce `tips`. There may be more of them than a peer accepts, since a member that forks can create any
 * number. The peer then sends the chains of the authors left out from the start.
 */
export function toFrontierFrames(tips: readonly Tip[]): Frame[] {
  const count = Math.min(tips.length, FRONTIER_COUNT_MAX);
  const frames: Frame[] = [];
  for (let at = 0; at === 0 || at < count; at += FRONTIER_PART_COUNT) {
    const end = Math.min(at + FRONTIER_PART_COUNT, count);
    frames.push({ oneofKind: "frontier", frontier: { tips: tips.slice(at, end), last: end === count } });
  }
  return frames;
}

/** Adds one part of the peer's frontier to `tips`. */
export function appendTips(tips: Tip[], part: readonly sync.Tip[]): void {
  if (tips.length + part.length > FRONTIER_COUNT_MAX) {
    throw new LatticeError("invalid-argument", "the peer announced too many authors");
  }
  // Copies, since a view would keep the whole frame in memory.
  for (const { author, seq, id } of part) {
    tips.push({ author: new Uint8Array(author) as PubKey, seq, id: new Uint8Array(id) as IntentionId });
  }
}
