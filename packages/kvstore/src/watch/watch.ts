/**
 * The stream `watch`: the current state of the selected keys, then changes.
 *
 * Invariants
 *  1. The watcher subscribes to changes before it reads the state, so it misses none.
 *  2. A consumer that applies every event in order has, at each KIND_READY and after every later event, a state
 *     that the store had at that moment or later. KIND_GAP tells it to discard everything.
 *  3. Only complete states have a resume token: KIND_READY and changes, but not the initial state.
 *  4. Changes that are already part of the initial state are not sent again. The winner of a key never becomes an
 *     older write (registers.ts, 4), so the watcher compares winners, and the current state if they are equal. It
 *     remembers only the last `SENT_COUNT_MAX` keys. For others it can send a change twice, the latest last.
 *  5. With `batched`, KIND_READY and each later event without `hasMore` end with whole writes, unless writes of many
 *     pages keep arriving while the state is sent.
 */
import { compareHeads } from "../registers/head.ts";
import { isConflicted, rangeRegisters, readRegister, type Register } from "../registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "../registers/register-tables.ts";
import { bytesKey, compareBytes, equalBytes, LatticeError } from "@lattice/model";
import type { StreamContext } from "@lattice/store";
import { checkKeyBound } from "../check-request.ts";
import {
  WatchEvent_Kind,
  type KeyChange,
  type KvOp,
  type WatchEvent,
  type WatchRequest,
} from "../gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS, type KvEvent } from "../kv-op.ts";
import {
  CATCH_UP_ROUND_COUNT_MAX,
  PAGE_BYTES_MAX,
  PAGE_COUNT_DEFAULT,
  RESUME_KEY_COUNT_MAX,
  RESUME_OP_COUNT_MAX,
} from "../limits.ts";
import { prefixRange, stateRange, takePage, type KeyRow, type Page } from "../pagination.ts";
import { SentKeys, type Sent } from "./sent-keys.ts";

type Context = StreamContext<KvOp, KvEvent>;

/** A small state is sent without a pause. */
type Pages<Result = void> = Generator<{ readonly events: WatchEvent[]; readonly isLarge?: boolean }, Result>;

const NOTHING = new Uint8Array();
const NO_TOKEN = NOTHING;
const PAGE_BOUNDS = { countMax: PAGE_COUNT_DEFAULT, withValues: true };

export async function* watch(
  context: Context,
  request: WatchRequest,
  signal: AbortSignal,
): AsyncIterable<WatchEvent> {
  const watcher = new Watcher(context, request);
  const done = new AbortController();
  try {
    const changes = context.changes(AbortSignal.any([signal, done.signal]));
    yield* paced(watcher.start(request.resume), context);
    for await (const change of changes) {
      if (change.kind === "gap") yield* paced(watcher.restart(), context);
      else yield* watcher.tell(change.events, change.position);
    }
  } finally {
    done.abort();
  }
}

/** Lets other work run before each further page of a large state. */
async function* paced(pages: Pages, { pause }: Context): AsyncIterable<WatchEvent> {
  for (const { events, isLarge } of pages) {
    for (const event of events) yield event;
    if (isLarge) await pause?.();
  }
}

interface Selection {
  /** The watched key itself if `one` is true. */
  readonly prefix: Uint8Array;
  readonly one: boolean;
}

function selectionOf(request: WatchRequest): Selection {
  const { prefix, key } = request;
  if (key.length > 0 && prefix.length > 0) {
    throw new LatticeError("invalid-argument", "watch either a key or a prefix, not both");
  }
  checkKeyBound("key", key);
  checkKeyBound("prefix", prefix);
  return key.length > 0 ? { prefix: key, one: true } : { prefix, one: false };
}

function selects({ prefix, one }: Selection, key: Uint8Array): boolean {
  if (one) return equalBytes(key, prefix);
  return key.length >= prefix.length && equalBytes(key.subarray(0, prefix.length), prefix);
}

class Watcher {
  readonly #context: Context;
  readonly #registers: RegisterReader;
  readonly #selection: Selection;
  readonly #isBatched: boolean;
  /** Keys of the initial state, until a change of them is sent. */
  #sent = new SentKeys();
  /** Position after the last change that was sent completely. */
  #token: Uint8Array = NO_TOKEN;

  constructor(context: Context, request: WatchRequest) {
    this.#context = context;
    this.#registers = readRegisters(context.read, KEYS);
    this.#selection = selectionOf(request);
    this.#isBatched = request.batched;
  }

  /** Returns the pages up to KIND_READY. Each is read only when it is asked for. */
  *start(resume: Uint8Array): Pages {
    const position = this.#context.position();
    if (resume.length === 0) yield* this.#statePages();
    else {
      const touched = this.#keysSince(resume);
      if (touched === undefined) return yield* this.restart();
      yield* this.#keyPages(touched);
    }
    this.#token = this.#isBatched ? yield* this.#catchUp(position) : position;
    yield { events: [{ ...eventOf(WatchEvent_Kind.READY), resume: this.#token }] };
  }

  *restart(): Pages {
    yield { events: [eventOf(WatchEvent_Kind.GAP)] };
    this.#sent = new SentKeys();
    yield* this.start(NO_TOKEN);
  }

  *tell(events: readonly KvEvent[], position: Uint8Array): Iterable<WatchEvent> {
    const rows = events
      .filter((event) => selects(this.#selection, event.key) && this.#isNews(event))
      .map(({ key, register }): KeyRow => [key, register]);
    for (const [key] of rows) this.#sent.forget(key);
    const news = [...pagesOf(rows)].flatMap((page) => this.#eventsOf(page));
    for (const [index, event] of news.entries()) {
      const token = index === news.length - 1 ? position : this.#token;
      if (event.batch !== undefined) event.batch.hasMore = index < news.length - 1;
      yield { ...event, resume: token };
    }
    this.#token = position;
  }

  /** Removed keys are only remembered. */
  *#statePages(): Pages {
    for (const { rows, next } of this.#stateRows()) {
      this.#sent.add(rows);
      const events = this.#eventsOf(rows.filter(([, { shown }]) => shown.value !== undefined));
      yield { events, isLarge: next !== undefined };
    }
  }

  *#stateRows(): Iterable<Page> {
    const { prefix, one } = this.#selection;
    if (one) return yield { rows: [...this.#read([prefix])], next: undefined };
    for (let cursor: Uint8Array | undefined = NO_TOKEN; cursor !== undefined;) {
      const limits = stateRange(prefixRange(prefix, cursor));
      if (limits === undefined) return;
      const page = takePage(rangeRegisters(this.#registers, limits), PAGE_BOUNDS);
      yield page;
      cursor = page.next;
    }
  }

  /** Returns the number of pages. */
  *#keyPages(keys: readonly Uint8Array[]): Pages<number> {
    let count = 0;
    for (const rows of pagesOf(this.#read(keys))) {
      this.#sent.add(rows.toSorted(([a], [b]) => compareBytes(a, b)));
      yield { events: this.#eventsOf(rows), isLarge: keys.length > rows.length };
      count += 1;
    }
    return count;
  }

  /** Sends again what was written between the pages, so that no write shows in part. Returns the position that it has reached. */
  *#catchUp(start: Uint8Array): Pages<Uint8Array> {
    let since = start;
    for (let round = 0; round < CATCH_UP_ROUND_COUNT_MAX; round++) {
      const position = this.#context.position();
      const touched = this.#keysSince(since);
      if (touched === undefined) break;
      const pageCount = yield* this.#keyPages(touched);
      since = position;
      // A single page is read at one moment.
      if (pageCount <= 1) break;
    }
    return since;
  }

  *#read(keys: readonly Uint8Array[]): Iterable<KeyRow> {
    for (const key of keys) {
      const register = readRegister(this.#registers, key);
      if (register !== undefined) yield [key, register];
    }
  }

  /** Undefined if the position is unknown or too much has changed since. */
  #keysSince(resume: Uint8Array): Uint8Array[] | undefined {
    const ops = this.#context.opsSince(resume);
    if (ops === undefined) return undefined;
    const keys = new Map<string, Uint8Array>();
    let opCount = 0;
    for (const op of ops) {
      opCount += 1;
      for (const { key } of op.payload.writes)
        if (selects(this.#selection, key)) keys.set(bytesKey(key), key);
      if (opCount > RESUME_OP_COUNT_MAX || keys.size > RESUME_KEY_COUNT_MAX) return undefined;
    }
    return [...keys.values()];
  }

  #eventsOf(rows: readonly KeyRow[]): WatchEvent[] {
    if (!this.#isBatched || rows.length === 0) return rows.map(stateEvent);
    return [{ ...eventOf(WatchEvent_Kind.BATCH), batch: { changes: rows.map(changeOf), hasMore: false } }];
  }

  #isNews({ key, register }: KvEvent): boolean {
    const sent = this.#sent.get(key);
    if (sent === undefined) return true;
    const order = compareHeads(register.winner, sent.winner);
    if (order !== 0) return order > 0;
    if (looksTheSame(register, sent.shown, sent.conflicted)) return false;
    // With the same winner, other heads can change in either direction. Only the current state shows which
    // change is later.
    const present = readRegister(this.#registers, key);
    return present !== undefined && looksTheSame(register, present.shown, isConflicted(present));
  }
}

function* pagesOf(rows: Iterable<KeyRow>): Iterable<KeyRow[]> {
  let page: KeyRow[] = [];
  let bytes: number = 0;
  for (const row of rows) {
    page.push(row);
    bytes += row[0].length + (row[1].shown.value?.length ?? 0);
    if (page.length < PAGE_COUNT_DEFAULT && bytes < PAGE_BYTES_MAX) continue;
    yield page;
    page = [];
    bytes = 0;
  }
  if (page.length > 0) yield page;
}

function looksTheSame(register: Register, shown: Sent["shown"], conflicted: boolean): boolean {
  return equalBytes(register.shown.id, shown.id) && isConflicted(register) === conflicted;
}

function eventOf(kind: WatchEvent_Kind): WatchEvent {
  return { kind, key: NOTHING, value: NOTHING, conflicted: false, resume: NO_TOKEN };
}

function stateEvent([key, { shown, conflicted }]: KeyRow): WatchEvent {
  const kind = shown.value === undefined ? WatchEvent_Kind.DELETE : WatchEvent_Kind.PUT;
  const event = { kind, key, value: shown.value ?? NOTHING, conflicted, resume: NO_TOKEN };
  return shown.file === undefined ? event : { ...event, file: shown.file };
}

function changeOf([key, { shown, conflicted }]: KeyRow): KeyChange {
  return { key, value: shown.value, conflicted, file: shown.file };
}
