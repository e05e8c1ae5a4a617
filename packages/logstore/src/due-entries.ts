/**
 * The entries that lie between two cursors of the feed. Core; no I/O.
 *
 * An entry's key has its clock and its author, so a cursor covers it or not. Keys are sorted by clock, so only the range
 * from the earliest new write to the latest needs a scan.
 */
import { concatBytes, readU64be, u64be } from "@lattice/model";
import type { AppliedWrites, QueryContext } from "@lattice/store";
import { covers, deviceOf } from "@lattice/store/internal/clocks";
import type { FeedCursor, StepSpan } from "@lattice/store/internal/feed";
import { FORKED_KEY_BYTES } from "./entries.ts";
import type { EntryRange } from "./read-entries.ts";
import { hasHadRule } from "./retention.ts";

/** Only writes change which entries a log has. */
export const VIEW_DIGEST: Uint8Array = new Uint8Array();
/** After a clock, this is above all keys that have the clock. */
const HIGHEST_REST = new Uint8Array(FORKED_KEY_BYTES).fill(0xff);

/** The writes of one device beyond a cursor. */
interface News {
  readonly sinceClock: bigint;
  /** Unknown after a checkpoint or a fork. */
  readonly firstClock: bigint | undefined;
  readonly lastClock: bigint;
}

/** Returns undefined if no write is beyond the cursor. */
export function dueRange(
  { since, isReset }: Pick<StepSpan, "since" | "isReset">,
  applied: AppliedWrites,
): EntryRange | undefined {
  const news = newsSince(since, applied);
  if (news.length === 0) return undefined;
  // After a change of the past, the cursor's places may belong to other writes.
  const firsts = news.map(({ sinceClock, firstClock = sinceClock }) =>
    isReset || firstClock < sinceClock ? sinceClock : firstClock,
  );
  const last = news.map(({ lastClock }) => lastClock).reduce((a, b) => (a > b ? a : b));
  return { gte: u64be(lowest(firsts)), lt: concatBytes(u64be(last), HIGHEST_REST), reverse: false };
}

/** Returns the lowest clock after which a checkpoint may have dropped entries that the cursor lacks, if there is one. */
export function droppableAfter(
  { log, read }: QueryContext<unknown>,
  since: FeedCursor,
  applied: AppliedWrites,
): bigint | undefined {
  if (log?.isPruned() !== true || !hasHadRule(read)) return undefined;
  const covered = newsSince(since, applied).filter(({ firstClock }) => firstClock === undefined);
  return covered.length === 0 ? undefined : lowest(covered.map(({ sinceClock }) => sinceClock));
}

function lowest(clocks: readonly bigint[]): bigint {
  return clocks.reduce((a, b) => (a < b ? a : b));
}

function newsSince(since: FeedCursor, { latest, clockAt }: AppliedWrites): News[] {
  return latest.flatMap(({ author, id }) => {
    const device = deviceOf(author);
    const lastClock = readU64be(id);
    if (covers(since.clocks, device, lastClock)) return [];
    const firstClock = clockAt(author, (since.tips.get(device)?.seq ?? 0) + 1);
    return [{ sinceClock: since.clocks.get(device) ?? 0n, firstClock, lastClock }];
  });
}
