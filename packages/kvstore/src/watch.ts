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
 *     remembers only the last `TOLD_COUNT_MAX` keys. For others it can send a change twice, the latest last.
 */
import { compareHeads, type Head } from "./registers/head.ts";
import { isConflicted, rangeRegisters, readRegister, type Register } from "./registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "./registers/register-tables.ts";
import { bytesKey, equalBytes, LatticeError, type IntentionId, type PubKey } from "@lattice/model";
import type { StreamContext } from "@lattice/store";
import { checkKeyBound } from "./check-request.ts";
import {
  WatchEvent_Kind,
  type KvOp,
  type WatchEvent,
  type WatchRequest,
} from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS, type KvEvent } from "./kv-op.ts";
import { PAGE_COUNT_DEFAULT, RESUME_KEY_COUNT_MAX, RESUME_OP_COUNT_MAX, TOLD_COUNT_MAX } from "./limits.ts";
import { prefixRange, stateRange, takePage } from "./page.ts";

type Context = StreamContext<KvOp, KvEvent>;

const NO_TOKEN = new Uint8Array();

export async function* watch(
  context: Context,
  request: WatchRequest,
  signal: AbortSignal,
): AsyncIterable<WatchEvent> {
  const selection = selectionOf(request);
  const done = new AbortController();
  try {
    const changes = context.changes(AbortSignal.any([signal, done.signal]));
    const watcher = new Watcher(context, selection);
    yield* watcher.start(request.resume);
    for await (const change of changes) {
      if (change.kind === "gap") yield* watcher.restart();
      else yield* watcher.tell(change.events, change.position);
    }
  } finally {
    done.abort();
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

/** The last update that the watcher sent for a key, without the value. */
interface Told {
  readonly winner: HeadName;
  readonly shown: HeadName;
  readonly conflicted: boolean;
}

type HeadName = Pick<Head, "id" | "author">;

class Watcher {
  readonly #context: Context;
  readonly #registers: RegisterReader;
  readonly #selection: Selection;
  /** Keys of the initial state, until a change of them is sent. */
  readonly #told = new Map<string, Told>();
  /** Position after the last change that was sent completely. */
  #token: Uint8Array = NO_TOKEN;

  constructor(context: Context, selection: Selection) {
    this.#context = context;
    this.#registers = readRegisters(context.read, KEYS);
    this.#selection = selection;
  }

  *start(resume: Uint8Array): Iterable<WatchEvent> {
    if (resume.length === 0) {
      yield* this.#tellState();
      return;
    }
    const position = this.#context.position();
    const touched = this.#keysSince(resume);
    if (touched === undefined) {
      yield* this.restart();
      return;
    }
    for (const key of touched) {
      const register = readRegister(this.#registers, key);
      if (register === undefined) continue;
      this.#remember(key, register);
      yield stateEvent(key, register);
    }
    yield this.#ready(position);
  }

  *restart(): Iterable<WatchEvent> {
    yield eventOf(WatchEvent_Kind.GAP);
    this.#told.clear();
    yield* this.#tellState();
  }

  *tell(events: readonly KvEvent[], position: Uint8Array): Iterable<WatchEvent> {
    const news = events.filter((event) => selects(this.#selection, event.key) && this.#isNews(event));
    for (const [index, event] of news.entries()) {
      this.#told.delete(bytesKey(event.key));
      const token = index === news.length - 1 ? position : this.#token;
      yield { ...stateEvent(event.key, event.register), resume: token };
    }
    this.#token = position;
  }

  *#tellState(): Iterable<WatchEvent> {
    const position = this.#context.position();
    const { prefix, one } = this.#selection;
    if (one) {
      const register = readRegister(this.#registers, prefix);
      if (register !== undefined && this.#remember(prefix, register)) yield stateEvent(prefix, register);
    } else {
      yield* this.#tellPages(prefix);
    }
    yield this.#ready(position);
  }

  *#tellPages(prefix: Uint8Array): Iterable<WatchEvent> {
    const bounds = { countMax: PAGE_COUNT_DEFAULT, withValues: true };
    for (let cursor: Uint8Array | undefined = NO_TOKEN; cursor !== undefined;) {
      const limits = stateRange(prefixRange(prefix, cursor));
      if (limits === undefined) return;
      const page = takePage(rangeRegisters(this.#registers, limits), bounds);
      for (const [key, register] of page.rows) {
        if (this.#remember(key, register)) yield stateEvent(key, register);
      }
      cursor = page.next;
    }
  }

  #ready(position: Uint8Array): WatchEvent {
    this.#token = position;
    return { ...eventOf(WatchEvent_Kind.READY), resume: position };
  }

  /** Undefined if the position is unknown or too much has changed since. */
  #keysSince(resume: Uint8Array): Iterable<Uint8Array> | undefined {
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
    return keys.values();
  }

  /** Returns whether to send the key. Removed keys are only remembered. */
  #remember(key: Uint8Array, register: Register): boolean {
    const { winner, shown } = register;
    if (this.#told.size >= TOLD_COUNT_MAX) this.#told.delete(this.#told.keys().next().value!);
    const name = nameOf(winner);
    this.#told.set(bytesKey(key), {
      winner: name,
      shown: shown === winner ? name : nameOf(shown),
      conflicted: isConflicted(register),
    });
    return shown.value !== undefined;
  }

  #isNews({ key, register }: KvEvent): boolean {
    const told = this.#told.get(bytesKey(key));
    if (told === undefined) return true;
    const order = compareHeads(register.winner, told.winner);
    if (order !== 0) return order > 0;
    if (isSameSight(register, told.shown, told.conflicted)) return false;
    // With the same winner, other heads can change in either direction. Only the current state shows which
    // change is later.
    const present = readRegister(this.#registers, key);
    return present !== undefined && isSameSight(register, present.shown, isConflicted(present));
  }
}

/** Copies, so that they do not keep the whole row in memory. */
function nameOf({ id, author }: Head): HeadName {
  return { id: new Uint8Array(id) as IntentionId, author: new Uint8Array(author) as PubKey };
}

function isSameSight(register: Register, shown: HeadName, conflicted: boolean): boolean {
  return equalBytes(register.shown.id, shown.id) && isConflicted(register) === conflicted;
}

function eventOf(kind: WatchEvent_Kind): WatchEvent {
  return { kind, key: new Uint8Array(), value: new Uint8Array(), conflicted: false, resume: NO_TOKEN };
}

function stateEvent(key: Uint8Array, register: Register): WatchEvent {
  const { value, file } = register.shown;
  const conflicted = isConflicted(register);
  if (value === undefined) return { ...eventOf(WatchEvent_Kind.DELETE), key, conflicted };
  return { ...eventOf(WatchEvent_Kind.PUT), key, value, conflicted, ...(file && { file }) };
}
