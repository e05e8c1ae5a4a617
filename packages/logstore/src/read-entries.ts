import { compareBytes, hlcToMs, LatticeError, readU64be, u64be } from "@lattice/model";
import type { CommandContext, QueryContext, StateRange, StateTableReader } from "@lattice/store";
import { authorOfKey, decodeEntry, entriesOf, type Entry } from "./entries.ts";
import type {
  AppendReply,
  AppendRequest,
  CountReply,
  LogEntry,
  LogOp,
} from "./gen/lattice/logstore/v1/logstore.ts";
import { CONTENT_BYTES_MAX, PAGE_BYTES_MAX, TAIL_COUNT_MAX } from "./limits.ts";

export async function append(context: CommandContext<LogOp>, request: AppendRequest): Promise<AppendReply> {
  const { content } = request;
  if (content.length > CONTENT_BYTES_MAX) {
    throw new LatticeError(
      "too-large",
      `the entry has ${content.length} bytes; at most ${CONTENT_BYTES_MAX} (512 KiB) are allowed`,
    );
  }
  const { hash } = await context.submit({ content });
  return { hash };
}

export function count(context: QueryContext<LogOp>): CountReply {
  return { count: BigInt(entriesOf(context.read).count()) };
}

export function checkTail(tail: number): void {
  if (tail > TAIL_COUNT_MAX) {
    throw new LatticeError(
      "invalid-argument",
      `the tail is ${tail} long; the maximum is ${TAIL_COUNT_MAX}: use a time or a cursor`,
    );
  }
}

/** The upper bound is exclusive. */
export interface EntryRange {
  readonly gte?: Uint8Array;
  readonly gt?: Uint8Array;
  readonly lt?: Uint8Array;
  readonly reverse: boolean;
}

/** 0 means no bound. */
export function timeRange(fromMs: bigint, toMs: bigint): EntryRange {
  return {
    ...(fromMs === 0n ? {} : { gte: timeKey(fromMs) }),
    ...(toMs === 0n ? {} : { lt: timeKey(toMs) }),
    reverse: false,
  };
}

const TIME_MS_MAX = (1n << 48n) - 1n;

/** The lowest possible key of this millisecond. */
export function timeKey(ms: bigint): Uint8Array {
  return u64be((ms > TIME_MS_MAX ? TIME_MS_MAX : ms) << 16n);
}

/** Returns the range of the last `tail` entries. 0 means all. */
export function tailRange(table: StateTableReader, range: EntryRange, tail: number): EntryRange {
  if (tail === 0 || isEmpty(range)) return range;
  let first: Uint8Array | undefined;
  for (const [key] of table.range({ ...range, reverse: true, limit: tail })) first = key;
  return first === undefined ? range : { ...range, gte: first };
}

/** Returns the part of the range after the cursor, in reading order. An empty cursor means all. */
export function behind(range: EntryRange, cursor: Uint8Array): EntryRange {
  if (cursor.length === 0) return range;
  const { gte, lt, reverse } = range;
  if (reverse) return lt !== undefined && compareBytes(lt, cursor) <= 0 ? range : { ...range, lt: cursor };
  if (gte !== undefined && compareBytes(gte, cursor) > 0) return range;
  return { gt: cursor, ...(lt === undefined ? {} : { lt }), reverse };
}

/** Both ranges must be forward, and have no `gt`. */
export function overlap(a: EntryRange, b: EntryRange): EntryRange {
  const gte = [a.gte, b.gte]
    .filter((key) => key !== undefined)
    .sort(compareBytes)
    .at(-1);
  const lt = [a.lt, b.lt]
    .filter((key) => key !== undefined)
    .sort(compareBytes)
    .at(0);
  return { ...(gte && { gte }), ...(lt && { lt }), reverse: false };
}

function isEmpty({ gte, gt, lt }: EntryRange): boolean {
  const lower = gte ?? gt;
  return lower !== undefined && lt !== undefined && compareBytes(lower, lt) >= 0;
}

export interface EntryPage {
  readonly entries: readonly Entry[];
  /** Undefined on the last page. */
  readonly next: Uint8Array | undefined;
}

export function readPage(table: StateTableReader, range: EntryRange, countMax: number): EntryPage {
  const entries: Entry[] = [];
  if (isEmpty(range)) return { entries, next: undefined };
  let bytes = 0;
  for (const [key, stored] of table.range(range satisfies StateRange)) {
    if (entries.length === countMax || bytes >= PAGE_BYTES_MAX) return { entries, next: entries.at(-1)!.key };
    entries.push(decodeEntry(key, stored));
    bytes += key.length + stored.length;
  }
  return { entries, next: undefined };
}

export function entryMessage({ key, hash, content }: Entry, cursor: Uint8Array): LogEntry {
  const timeMs = BigInt(hlcToMs(readU64be(key)));
  return { content, timeMs, author: authorOfKey(key), hash, cursor };
}

/** A cursor grows with the number of devices, so it counts towards the size of a page. */
export function messageBytes({ content, author, hash, cursor }: LogEntry): number {
  return content.length + author.length + hash.length + cursor.length;
}
