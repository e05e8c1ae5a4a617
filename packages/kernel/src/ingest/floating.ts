/**
 * The floating buffer: intentions that cannot be witnessed yet, and what each of them waits for (weaver.md §3). Core.
 *
 * An intention can arrive before its parents, before its author's admission, or while its time is too far ahead. It may
 * be valid later, so it is kept on disk, outside the log. The table `waiting` lists it under each thing that it waits
 * for:
 *
 *   parent ‖ id    member ‖ author    time ‖ timestamp    signature ‖ id of its voucher
 *
 * When one of these arrives, a range over that prefix finds the intentions to judge again.
 *
 * Invariants
 *  1. Every intention in it is authenticated: it is signed, or a signed descendant in its author's chain is
 *     in the buffer too.
 *  2. Count and bytes are bounded, and so is the count per author. New ones beyond a bound are dropped; a later sync
 *     brings them back.
 *  3. Floating intentions are never relayed, acknowledged or projected.
 */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  ID_BYTES,
  parentsOf,
  prefixEnd,
  u64be,
  vouchesForPrev,
  type HoldReason,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Storage, Table, TableReader } from "@lattice/storage";
import { FLOATING_BYTES_MAX, FLOATING_COUNT_MAX, FLOATING_PER_AUTHOR_MAX } from "../base/limits.ts";
import { citationsOf } from "../log/citations.ts";
import {
  corrupt,
  decodeFloating,
  encodeFloating,
  storedIntention,
  type Authentication,
} from "../log/records.ts";

const NOTHING = new Uint8Array(0);
const PARENT = 1;
const MEMBER = 2;
const TIME = 3;
const SIGNATURE = 4;

/** An intention in the floating buffer. */
export interface Floating {
  readonly intention: Intention;
  readonly authentication: Authentication;
  readonly receivedMs: number;
}

/** Why an intention is held. */
export interface Hold {
  readonly reason: HoldReason;
  /** All missing parents, if the reason is `parent-missing`. */
  readonly parents: readonly IntentionId[];
}

type Tables = (name: string) => Table;
type Readers = (name: string) => TableReader;

export class FloatingBuffer {
  readonly #storage: Storage;
  readonly #countByAuthor = new Map<string, number>();
  #count = 0;
  #bytes = 0;

  constructor(storage: Storage) {
    this.#storage = storage;
    this.reload();
  }

  get count(): number {
    return this.#count;
  }

  /** Counts again what is on disk. Required after a rollback of the storage. */
  reload(): void {
    this.#countByAuthor.clear();
    this.#count = 0;
    this.#bytes = 0;
    for (const floating of this.all()) this.#tally(floating.intention, 1);
  }

  *all(after?: IntentionId): Iterable<Floating> {
    for (const [key, row] of this.#storage.table("floating").range(after && { gt: after }))
      yield toFloating(key, row);
  }

  has(table: Readers, id: IntentionId): boolean {
    return table("floating").has(id);
  }

  get(table: Readers, id: IntentionId): Floating | undefined {
    const row = table("floating").get(id);
    return row === undefined ? undefined : toFloating(id, row);
  }

  /** Adds an intention, or updates what it waits for. Returns false if the buffer is full. */
  put(table: Tables, floating: Floating, hold: Hold): boolean {
    const { intention, authentication } = floating;
    const known = this.get(table, intention.id);
    if (known === undefined && !this.#hasRoom(intention)) return false;
    if (known === undefined) this.#tally(intention, 1);
    else this.#forgetWaits(table, known);
    table("floating").put(
      intention.id,
      encodeFloating({ receivedMs: floating.receivedMs, authentication, body: intention.body }),
    );
    for (const awaited of awaitedBy(floating, hold)) {
      table("waiting").put(concatBytes(awaited, intention.id), NOTHING);
    }
    return true;
  }

  remove(table: Tables, id: IntentionId): void {
    const floating = this.get(table, id);
    if (floating === undefined) return;
    this.#forgetWaits(table, floating);
    table("floating").delete(id);
    this.#tally(floating.intention, -1);
  }

  waitingForParent(table: Readers, parent: IntentionId): IntentionId[] {
    return waitingFor(table("waiting"), awaitedParent(parent));
  }

  waitingForMember(table: Readers, author: PubKey): IntentionId[] {
    return waitingFor(table("waiting"), awaitedMember(author));
  }

  /** Authors whose intentions are held because they are not members. */
  strangers(table: Readers): PubKey[] {
    const authors = new Map<string, PubKey>();
    for (const [key] of table("waiting").range({
      gte: Uint8Array.of(MEMBER),
      lt: Uint8Array.of(MEMBER + 1),
    })) {
      const author = key.subarray(1, 33) as PubKey;
      authors.set(bytesKey(author), author);
    }
    return [...authors.values()];
  }

  /** Intentions that are held for their time and dated `timestamp` or earlier. */
  due(table: Readers, timestamp: bigint): IntentionId[] {
    const lt = concatBytes(Uint8Array.of(TIME), u64be(timestamp + 1n));
    const ids: IntentionId[] = [];
    for (const [key] of table("waiting").range({ gte: Uint8Array.of(TIME), lt })) ids.push(idAtEnd(key));
    return ids;
  }

  /**
   * Returns the floating intentions among `ids`, with those that must be judged together with them: their
   * vouchers, what these vouch for, and what is in between. Intentions that wait for one of these are left
   * out and judged once it is witnessed. Otherwise a new intention that cites one of them could force a node to
   * judge the whole buffer.
   */
  connected(table: Tables, ids: readonly IntentionId[]): Floating[] {
    const found = new Map<string, Floating>();
    const queue = [...ids];
    for (let id = queue.pop(); id !== undefined; id = queue.pop()) {
      if (found.has(bytesKey(id))) continue;
      const floating = this.get(table, id);
      if (floating === undefined) continue;
      found.set(bytesKey(id), floating);
      const { authentication, intention } = floating;
      if (authentication.kind === "voucher") queue.push(authentication.id);
      queue.push(...this.#unsignedBelow(table, intention));
      queue.push(...this.#between(table, floating));
    }
    return [...found.values()];
  }

  /** Returns the unsigned intention that this one vouches for. It may wait for nothing else. */
  #unsignedBelow(table: Tables, intention: Intention): IntentionId[] {
    if (!vouchesForPrev(intention)) return [];
    const below = this.get(table, intention.storePrev);
    return below?.authentication.kind === "voucher" ? [intention.storePrev] : [];
  }

  /** Returns what this intention vouches for, and all of its author's chain from there on, signed or not. */
  #between(table: Tables, { intention }: Floating): IntentionId[] {
    const vouched = new Set(waitingFor(table("waiting"), awaitedSignature(intention.id)).map(bytesKey));
    const between: IntentionId[] = [];
    let below = vouched.size === 0 ? undefined : this.get(table, intention.storePrev);
    while (below !== undefined && vouched.size > 0) {
      vouched.delete(bytesKey(below.intention.id));
      between.push(below.intention.id);
      below = this.get(table, below.intention.storePrev);
    }
    return between;
  }

  /** Returns the floating intentions that those of an author continue or have as conditions, at any depth. */
  ancestorsOf(table: Readers, author: PubKey): Floating[] {
    if (this.countOf(author) === 0) return [];
    const found = new Map<string, Floating>();
    const all = [...table("floating").range()].map(([key, row]) => toFloating(key, row));
    const queue = all.filter(({ intention }) => equalBytes(intention.author, author));
    for (let at = queue.pop(); at !== undefined; at = queue.pop()) {
      for (const parent of parentsOf(at.intention)) {
        const floating = found.has(bytesKey(parent)) ? undefined : this.get(table, parent);
        if (floating === undefined) continue;
        found.set(bytesKey(parent), floating);
        queue.push(floating);
      }
    }
    return [...found.values()];
  }

  /** The number of floating intentions by one author. */
  countOf(author: PubKey): number {
    return this.#count === 0 ? 0 : (this.#countByAuthor.get(bytesKey(author)) ?? 0);
  }

  #hasRoom(intention: Intention): boolean {
    const ofAuthor = this.countOf(intention.author);
    return (
      ofAuthor < FLOATING_PER_AUTHOR_MAX &&
      this.#count < FLOATING_COUNT_MAX &&
      this.#bytes + intention.body.length <= FLOATING_BYTES_MAX
    );
  }

  #tally(intention: Intention, sign: 1 | -1): void {
    const author = bytesKey(intention.author);
    this.#count += sign;
    this.#bytes += sign * intention.body.length;
    const ofAuthor = (this.#countByAuthor.get(author) ?? 0) + sign;
    if (ofAuthor === 0) this.#countByAuthor.delete(author);
    else this.#countByAuthor.set(author, ofAuthor);
  }

  /** Deletes every key that may exist, since that is cheap. */
  #forgetWaits(table: Tables, floating: Floating): void {
    const { intention } = floating;
    const candidates = [
      ...[intention.storePrev, ...intention.condition].map(awaitedParent),
      ...citationsOf(intention).map(({ id }) => awaitedParent(id)),
      awaitedMember(intention.author),
      awaitedTime(intention),
      ...(floating.authentication.kind === "voucher" ? [awaitedSignature(floating.authentication.id)] : []),
    ];
    for (const awaited of candidates) table("waiting").delete(concatBytes(awaited, intention.id));
  }
}

/** Makes a floating intention one of those that are judged again as soon as their time has come. */
export function markDue(waiting: Table, intention: Intention): void {
  waiting.put(concatBytes(awaitedTime(intention), intention.id), NOTHING);
}

function awaitedBy(floating: Floating, hold: Hold): Uint8Array[] {
  const { intention, authentication } = floating;
  const awaited = authentication.kind === "voucher" ? [awaitedSignature(authentication.id)] : [];
  if (hold.reason === "parent-missing") awaited.push(...hold.parents.map(awaitedParent));
  if (hold.reason === "not-a-member") awaited.push(awaitedMember(intention.author));
  if (hold.reason === "future") awaited.push(awaitedTime(intention));
  return awaited;
}

function awaitedParent(parent: IntentionId): Uint8Array {
  return concatBytes(Uint8Array.of(PARENT), parent);
}

function awaitedMember(author: PubKey): Uint8Array {
  return concatBytes(Uint8Array.of(MEMBER), author);
}

function awaitedTime(intention: Intention): Uint8Array {
  return concatBytes(Uint8Array.of(TIME), u64be(intention.timestamp));
}

function awaitedSignature(voucher: IntentionId): Uint8Array {
  return concatBytes(Uint8Array.of(SIGNATURE), voucher);
}

function waitingFor(waiting: TableReader, awaited: Uint8Array): IntentionId[] {
  const lt = prefixEnd(awaited);
  const rows = waiting.range({ gte: awaited, ...(lt && { lt }) });
  return [...rows].map(([key]) => idAtEnd(key));
}

function idAtEnd(key: Uint8Array): IntentionId {
  return key.subarray(-ID_BYTES) as IntentionId;
}

function toFloating(key: Uint8Array, row: Uint8Array): Floating {
  const record = decodeFloating(row);
  if (record === undefined) throw corrupt("floating", key, "no floating record");
  const intention = storedIntention("floating", key, record.body);
  // The signature is not verified again, so the body must match its id.
  if (!equalBytes(intention.id, key)) throw corrupt("floating", key, "another write");
  return { intention, authentication: record.authentication, receivedMs: record.receivedMs };
}
