/**
 * The stream `follow`: the requested entries, then new ones in the order of arrival.
 *
 * Invariants
 *  1. The follower subscribes to changes before it reads the log, so it misses none.
 *  2. A slow follower gets what it missed from the log of intentions. It gets KIND_GAP only if that is too much or its
 *     position is unknown.
 *  3. Each entry is sent once. For this, the follower remembers the last `SENT_COUNT_MAX` entries read from the state.
 *  4. A resume token marks a complete state: KIND_READY, KIND_GAP and the last entry of a change.
 */
import { bytesKey, LatticeError } from "@lattice/model";
import type { StateTableReader, StreamContext } from "@lattice/store";
import { entriesOf, entryOfOp, type Entry } from "./entries.ts";
import {
  FollowEvent_Kind,
  type FollowEvent,
  type FollowRequest,
  type LogOp,
} from "./gen/lattice/logstore/v1/logstore.ts";
import { MISSED_BYTES_MAX, MISSED_COUNT_MAX, PAGE_COUNT_DEFAULT, SENT_COUNT_MAX } from "./limits.ts";
import {
  behind,
  checkCursor,
  checkTail,
  entryMessage,
  readPage,
  tailRange,
  type EntryRange,
} from "./read-entries.ts";

type Context = StreamContext<LogOp, Entry>;

const NO_TOKEN = new Uint8Array();

export async function* follow(
  context: Context,
  request: FollowRequest,
  signal: AbortSignal,
): AsyncIterable<FollowEvent> {
  checkFollow(request);
  const done = new AbortController();
  try {
    const changes = context.changes(AbortSignal.any([signal, done.signal]));
    const follower = new Follower(context);
    yield* follower.start(request);
    for await (const change of changes) {
      if (change.kind === "gap") yield* follower.catchUp(follower.token);
      else yield* follower.tell(change.events, change.position);
    }
  } finally {
    done.abort();
  }
}

function checkFollow({ tail, cursor }: FollowRequest): void {
  checkTail(tail);
  checkCursor(cursor);
  if (tail > 0 && cursor.length > 0) {
    throw new LatticeError("invalid-argument", "use either tail or cursor, not both");
  }
}

class Follower {
  readonly #context: Context;
  readonly #table: StateTableReader;
  /** Hashes of entries read from the state, which may also arrive as a change. */
  readonly #sent = new Set<string>();
  /** Position after the last change that was sent completely. */
  token: Uint8Array = NO_TOKEN;

  constructor(context: Context) {
    this.#context = context;
    this.#table = entriesOf(context.read);
  }

  *start({ tail, cursor, resume }: FollowRequest): Iterable<FollowEvent> {
    const position = this.#context.position();
    if (resume.length > 0) yield* this.catchUp(resume);
    else if (tail > 0) yield* this.#tellRange(tailRange(this.#table, { reverse: false }, tail));
    else if (cursor.length > 0) yield* this.#tellRange(behind({ reverse: false }, cursor));
    this.token = position;
    yield { kind: FollowEvent_Kind.READY, resume: position };
  }

  *tell(entries: readonly Entry[], position: Uint8Array): Iterable<FollowEvent> {
    const news = entries.filter((entry) => !this.#sent.delete(bytesKey(entry.hash)));
    for (const [index, entry] of news.entries()) {
      yield entryEvent(entry, index === news.length - 1 ? position : this.token);
    }
    this.token = position;
  }

  /** Sends the entries applied since a position, or KIND_GAP if that is not possible. */
  *catchUp(since: Uint8Array): Iterable<FollowEvent> {
    const position = this.#context.position();
    const missed = this.#missedSince(since);
    if (missed === undefined) {
      this.token = position;
      yield { kind: FollowEvent_Kind.GAP, resume: position };
      return;
    }
    for (const entry of missed) this.#remember(entry);
    for (const entry of missed) yield entryEvent(entry, since);
    this.token = position;
  }

  *#tellRange(range: EntryRange): Iterable<FollowEvent> {
    for (let cursor: Uint8Array | undefined = NO_TOKEN; cursor !== undefined;) {
      const page = readPage(this.#table, behind(range, cursor), PAGE_COUNT_DEFAULT);
      for (const entry of page.entries) this.#remember(entry);
      for (const entry of page.entries) yield entryEvent(entry, NO_TOKEN);
      cursor = page.next;
    }
  }

  #missedSince(since: Uint8Array): readonly Entry[] | undefined {
    const ops = this.#context.opsSince(since);
    if (ops === undefined) return undefined;
    const missed: Entry[] = [];
    let count = 0;
    let bytes = 0;
    for (const op of ops) {
      count += 1;
      bytes += op.payload.content.length;
      if (count > MISSED_COUNT_MAX || bytes > MISSED_BYTES_MAX) return undefined;
      const entry = entryOfOp(this.#table, op);
      if (entry !== undefined && !this.#sent.has(bytesKey(entry.hash))) missed.push(entry);
    }
    return missed;
  }

  #remember(entry: Entry): void {
    if (this.#sent.size >= SENT_COUNT_MAX) this.#sent.delete(this.#sent.keys().next().value!);
    this.#sent.add(bytesKey(entry.hash));
  }
}

function entryEvent(entry: Entry, resume: Uint8Array): FollowEvent {
  return { kind: FollowEvent_Kind.ENTRY, entry: entryMessage(entry), resume };
}
