/**
 * How far a reader has got through a log, as one clock for each device. `read`, `follow` and `changes` give each entry
 * the progress after it as its cursor. Core; no I/O.
 *
 * Invariants
 *  1. Each device's entries arrive in order, and are sent in order. So an entry that arrives late is beyond its clock.
 *  2. A clock never rises beyond the writes that this node has, so the cursor is true on every node.
 *  3. A tip with the seq 0 names a write that the reader has not got: one that is still to come, or one that is
 *     waiting for its key. After a change of the past, the reader goes back to before that write.
 */
import { compareBytes, concatBytes, equalBytes, makeId, readU64be } from "@lattice/model";
import type { AppliedWrites, StateTableReader } from "@lattice/store";
import { covers, deviceOf } from "@lattice/store/internal/clocks";
import { ID_START_BYTES, type CursorTip, type FeedCursor } from "@lattice/store/internal/feed";
import { authorOfKey, SEQ_AT, type Entry } from "./entries.ts";
import { encodeEntryCursor } from "./entry-cursor.ts";

export class Progress {
  readonly #end: FeedCursor;
  readonly #waiting: ReadonlyMap<string, Uint8Array>;
  readonly #clocks: Map<string, bigint>;
  readonly #tips: Map<string, CursorTip>;
  /** The devices of which this node has all the writes that the reader has got. */
  readonly #devices: readonly string[];

  /** `end` covers the writes that this node has. */
  constructor(since: FeedCursor, end: FeedCursor, { waiting }: AppliedWrites) {
    this.#end = end;
    this.#waiting = new Map(
      waiting?.().map(({ author, id }) => [deviceOf(author), id.subarray(0, ID_START_BYTES)]),
    );
    this.#clocks = new Map(since.clocks);
    this.#tips = new Map(since.tips);
    this.#devices = [...end.clocks.keys()].filter(
      (device) =>
        covers(end.clocks, device, since.clocks.get(device) ?? 0n) ||
        since.tips.get(device)!.seq <= end.tips.get(device)!.seq,
    );
  }

  /** Passes the entry and all present ones before it. Returns the entry's cursor. */
  pass({ key, hash }: Entry): Uint8Array {
    const clock = readU64be(key);
    const author = deviceOf(authorOfKey(key));
    const seq = Math.max(Number(readU64be(key, SEQ_AT)), this.#tips.get(author)?.seq ?? 0);
    if (!covers(this.#clocks, author, clock))
      this.#tips.set(author, { seq, idStart: makeId(clock, hash).subarray(0, ID_START_BYTES) });
    // Entries with the same clock are sorted by author.
    for (const device of this.#devices) this.#raise(device, device <= author ? clock : clock - 1n);
    return encodeEntryCursor(key, this.#cursor);
  }

  /** Passes all present entries. */
  finish(): FeedCursor {
    for (const device of this.#devices) this.#raise(device, this.#end.clocks.get(device)!);
    return this.#cursor;
  }

  get #cursor(): FeedCursor {
    return { ...this.#end, clocks: this.#clocks, tips: this.#tips };
  }

  #raise(device: string, wanted: bigint): void {
    const last = this.#end.clocks.get(device)!;
    const tip = this.#end.tips.get(device)!;
    const clock = covers(this.#clocks, device, wanted) ? this.#clocks.get(device)! : wanted;
    this.#clocks.set(device, clock < last ? clock : last);
    const waiting = this.#waiting.get(device);
    if (waiting !== undefined) this.#tips.set(device, { seq: 0, idStart: waiting });
    else if (clock >= last) this.#tips.set(device, tip);
    else if (!this.#tips.get(device)?.seq) this.#tips.set(device, { ...tip, seq: 0 });
  }
}

/**
 * A change of the past can add entries below a clock. So this goes back to before the writes that were waiting, and to
 * the start of each device that has forked.
 */
export function rewound(since: FeedCursor, end: FeedCursor, { latest }: AppliedWrites): FeedCursor {
  if (equalBytes(since.digest, end.digest)) return since;
  const clocks = new Map(since.clocks);
  const tips = new Map(since.tips);
  for (const [device, { seq, idStart }] of tips) {
    const clock = readU64be(idStart);
    if (seq === 0 && clock > 0n && covers(clocks, device, clock)) clocks.set(device, clock - 1n);
  }
  for (const [device, branches] of Map.groupBy(latest, ({ author }) => deviceOf(author))) {
    if (branches.length === 1) continue;
    clocks.delete(device);
    tips.delete(device);
  }
  return { ...since, clocks, tips };
}

/** The cursor of a reader that has no entry yet. */
export function startBefore(end: FeedCursor): FeedCursor {
  return { ...end, clocks: new Map(), tips: new Map() };
}

/** *Twins* are entries of a fork with the same author and clock. Only their keys tell which the reader has passed. */
export function isTwinUpTo(key: Uint8Array, last: Uint8Array): boolean {
  return equalBytes(key.subarray(0, SEQ_AT), last.subarray(0, SEQ_AT)) && compareBytes(key, last) <= 0;
}

/** Takes a clock back by one if it would cover a twin after the entry with this key. */
export function beforeTwins(passed: FeedCursor, key: Uint8Array, table: StateTableReader): FeedCursor {
  const lt = concatBytes(key.subarray(0, SEQ_AT), Uint8Array.of(0xff));
  if (compareBytes(key, lt) >= 0 || Array.from(table.range({ gt: key, lt, limit: 1 })).length === 0)
    return passed;
  const device = deviceOf(authorOfKey(key));
  if (!covers(passed.clocks, device, readU64be(key))) return passed;
  return { ...passed, clocks: new Map(passed.clocks).set(device, readU64be(key) - 1n) };
}
