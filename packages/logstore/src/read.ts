/**
 * The query `read`: a page of entries in the order of time.
 *
 * After a cursor come all entries that its reader has not passed, so a late entry opens the next page. In reverse, only
 * the cursor's place in the order counts.
 */
import { equalBytes, makeId, readU64be, u64be } from "@lattice/model";
import type { AppliedWrites, QueryContext } from "@lattice/store";
import { covers, deviceOf } from "@lattice/store/internal/clocks";
import { assertSameStore, cursorAt, fitted, type FeedCursor } from "@lattice/store/internal/feed";
import { droppableAfter, dueRange, VIEW_DIGEST } from "./due-entries.ts";
import { authorOfKey, decodeEntry, entriesOf, type Entry } from "./entries.ts";
import { decodeEntryCursor, type EntryCursor } from "./entry-cursor.ts";
import type { LogEntry, LogOp, ReadReply, ReadRequest } from "./gen/lattice/logstore/v1/logstore.ts";
import { PAGE_BYTES_MAX, PAGE_COUNT_DEFAULT, PAGE_COUNT_MAX } from "./limits.ts";
import { beforeTwins, isTwinUpTo, Progress, rewound, startBefore } from "./progress.ts";
import {
  behind,
  checkTail,
  entryMessage,
  messageBytes,
  overlap,
  readPage,
  tailRange,
  timeRange,
  type EntryRange,
} from "./read-entries.ts";

type Context = QueryContext<LogOp>;

interface Plan {
  /** Undefined if no entry is due. */
  readonly range: EntryRange | undefined;
  readonly isDue: (entry: Entry) => boolean;
  readonly cursorOf: (entry: Entry) => Uint8Array;
  readonly gap: boolean;
}

/** A scan that skips entries reads at least this many between two pauses. */
const SCAN_COUNT_MIN = 100;

export async function read(context: Context, request: ReadRequest): Promise<ReadReply> {
  const { reverse, limit } = request;
  checkTail(request.tail);
  // A tail moves as the log grows, so it would skip entries after a cursor. In reverse, it is where the pages end.
  const tail = reverse || request.cursor.length === 0 ? request.tail : 0;
  const cursor = decodeEntryCursor(request.cursor);
  const times = timeRange(request.fromMs, request.toMs);
  const plan = planOf(context, cursor, { ...tailRange(entriesOf(context.read), times, tail), reverse });
  const countMax = limit === 0 ? PAGE_COUNT_DEFAULT : Math.min(limit, PAGE_COUNT_MAX);
  return { ...(await pageOf(context, plan, countMax)), gap: plan.gap };
}

function planOf(context: Context, { key, passed }: EntryCursor, within: EntryRange): Plan {
  const applied = context.appliedWrites?.();
  const byPlace = { range: behind(within, key), isDue: () => true, gap: false };
  if (applied === undefined) return { ...byPlace, cursorOf: (entry) => entry.key };
  const end = cursorAt(applied, VIEW_DIGEST);
  if (passed !== undefined) assertSameStore(passed, end.store);
  if (passed !== undefined && !within.reverse)
    return planAfter(context, { key, passed }, { within, applied, end });
  const atStart = () => new Progress(startBefore(end), end, applied);
  const progress = atStart();
  const cursorOf = (entry: Entry) => (within.reverse ? atStart() : progress).pass(entry);
  return { ...byPlace, isDue: (entry) => isCovered(end, entry), cursorOf };
}

function planAfter(
  context: Context,
  { key, passed }: Required<EntryCursor>,
  { within, applied, end }: { within: EntryRange; applied: AppliedWrites; end: FeedCursor },
): Plan {
  const fit = fitted(beforeTwins(passed, key, entriesOf(context.read)), applied, end.clocks);
  const since = rewound(fit.since, end, applied);
  const isSamePast = equalBytes(since.digest, end.digest);
  const range = dueRange({ since, isReset: fit.lacksWrite || !isSamePast }, applied);
  const progress = new Progress(since, end, applied);
  return {
    range: range && overlap(range, within),
    isDue: (entry) =>
      isCovered(end, entry) && !isCovered(since, entry) && !(isSamePast && isTwinUpTo(entry.key, key)),
    cursorOf: (entry) => progress.pass(entry),
    gap: !isSamePast || hasDroppedAfter(context, droppableAfter(context, since, applied)),
  };
}

/** A checkpoint drops the oldest entries. So if it has kept one up to this clock, it has kept all later ones. */
function hasDroppedAfter({ read, op }: Context, clock: bigint | undefined): boolean {
  if (clock === undefined) return false;
  for (const [key, stored] of entriesOf(read).range({ lt: u64be(clock + 2n) }))
    if (op(makeId(readU64be(key), decodeEntry(key, stored).hash)) === undefined) return false;
  return true;
}

function isCovered({ clocks }: FeedCursor, { key }: Entry): boolean {
  return covers(clocks, deviceOf(authorOfKey(key)), readU64be(key));
}

async function pageOf(context: Context, plan: Plan, countMax: number): Promise<Omit<ReadReply, "gap">> {
  const entries: LogEntry[] = [];
  let bytes = 0;
  for (let rest = plan.range; rest !== undefined;) {
    const scanned = readPage(entriesOf(context.read), rest, Math.max(countMax + 1, SCAN_COUNT_MIN));
    for (const entry of scanned.entries.filter(plan.isDue)) {
      if (entries.length === countMax || bytes >= PAGE_BYTES_MAX)
        return { entries, next: entries.at(-1)!.cursor };
      entries.push(entryMessage(entry, plan.cursorOf(entry)));
      bytes += messageBytes(entries.at(-1)!);
    }
    rest = scanned.next && behind(rest, scanned.next);
    if (rest !== undefined) await context.pause?.();
  }
  return { entries, next: new Uint8Array() };
}
