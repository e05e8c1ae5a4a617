/**
 * etcd's key space in the tables of a storage. All of its state is in the tables, so it opens instantly, and
 * stays correct if the storage is rolled back, restored or replaced. The exception are compacted values that a
 * long range still has to read.
 */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import { eachEventFrom, eventsFrom, type RevisionEvents } from "./events.ts";
import { hash, hashInSteps, type KeySpaceHash } from "./hash.ts";
import { changesOf } from "./history-block.ts";
import type { TailMemory } from "./history.ts";
import { KeyCounts } from "./key-counts.ts";
import type { FindBefore, KeyEvent } from "./key-event.ts";
import { keyRange } from "./key-range.ts";
import { Leases, type LeaseRow } from "./leases.ts";
import { REUSED_BLOCK_BYTES } from "./limits.ts";
import { LongRange } from "./long-range.ts";
import { LongRanges } from "./long-ranges.ts";
import { range, rangeInSteps, rangeResponse, readInTxn, type RangeResult } from "./range.ts";
import { Readings } from "./readings.ts";
import { readState } from "./state.ts";
import type { StoredChange } from "./stored-change.ts";
import { KEYS_TABLE, STATE_TABLE, type Tables, type WritableTables } from "./tables.ts";
import { findRefusal, pathOf, refuseRange, walk } from "./txn-path.ts";
import { KeySpaceWriter } from "./writer.ts";

export interface WriteOptions {
  /** Called for every change, in order, before the transaction ends. */
  readonly onEvent?: (event: KeyEvent) => void;
}

export class KeySpace {
  readonly #tables: Tables;
  readonly #readings: Readings;
  readonly #counts: KeyCounts;
  readonly #longRanges = new LongRanges();
  readonly #tailMemory: TailMemory = {};

  /** The storage or view must have been opened with `MVCC_TABLES`. */
  constructor(tables: Tables) {
    this.#tables = tables;
    this.#counts = new KeyCounts(() => tables(KEYS_TABLE));
    this.#readings = new Readings(tables, this.#counts);
  }

  /** The revision of the last change; 1 at first. */
  get revision(): number {
    return readState(this.#tables(STATE_TABLE)).revision;
  }

  /** The oldest revision that can be read; -1 before the first compaction. */
  get compactRevision(): number {
    return readState(this.#tables(STATE_TABLE)).compactRevision;
  }

  /** Whether `KeySpaceWriter.sweep` has something to remove. */
  get isSweeping(): boolean {
    return readState(this.#tables(STATE_TABLE)).isSweeping;
  }

  /** Runs `body` within a transaction of the storage. Until it returns, read only through the writer. */
  write<T>(tables: WritableTables, body: (writer: KeySpaceWriter) => T, options: WriteOptions = {}): T {
    const writer = new KeySpaceWriter(tables, {
      onEvent: options.onEvent,
      findBefore: this.#findBefore,
      longRanges: this.#longRanges,
      tailMemory: this.#tailMemory,
      counts: this.#counts,
    });
    const result = body(writer);
    writer.end();
    return result;
  }

  range(request: etcdserverpb.RangeRequest): etcdserverpb.RangeResponse | EtcdError {
    const result = this.rangeBytes(request);
    return result instanceof EtcdError ? result : rangeResponse(result);
  }

  /** Returns encoded key-values. */
  rangeBytes(request: etcdserverpb.RangeRequest): RangeResult | EtcdError {
    return range(this.#readings.current(), request);
  }

  /**
   * Like `rangeBytes`, in steps of one or two milliseconds, with writes possible in between. It reads the
   * revision at which it started. If that is compacted, it starts again, or refuses if the request named the
   * revision. If the result exceeds `heldBytesMax`, it returns a `LongRange`, which later compactions do not
   * affect.
   */
  *rangeInSteps(
    request: etcdserverpb.RangeRequest,
    heldBytesMax: number,
  ): Generator<void, RangeResult | LongRange | EtcdError> {
    const result = yield* rangeInSteps(() => this.#readings.current(), request, heldBytesMax);
    if (result instanceof LongRange) this.#longRanges.add(result);
    return result;
  }

  /** For read-only transactions. */
  readTxn(request: etcdserverpb.TxnRequest): etcdserverpb.TxnResponse | EtcdError {
    const reading = this.#readings.current();
    const path = pathOf(reading, request);
    const refusal = findRefusal(path, (each) => refuseRange(reading, each));
    if (refusal !== undefined) return refusal;
    return walk(path, {
      reading,
      perform: (each) =>
        each.oneofKind === "requestRange"
          ? { oneofKind: "responseRange", responseRange: readInTxn(reading, each.requestRange) }
          : { oneofKind: undefined },
    });
  }

  /**
   * Includes revisions without events in the range, so that the caller can stop after any of them. `from`
   * must not be compacted. Do not continue the iteration after a write.
   */
  eventsFrom(
    from: number,
    keys: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array },
  ): Iterable<RevisionEvents> {
    return eventsFrom(this.#readings.current(), {
      from,
      range: keyRange(keys),
      findBefore: this.#findBefore,
    });
  }

  /** Like `eventsFrom`, for all keys and one by one. It can start within a revision. */
  eachEventFrom(from: { readonly main: number; readonly sub: number }): Iterable<KeyEvent> {
    return eachEventFrom(this.#readings.current(), from, this.#findBefore);
  }

  /**
   * All stored changes in order, including compacted ones that are not swept yet. Each may overwrite the one
   * before it. Use it on a view.
   */
  *changes(): Generator<StoredChange> {
    const into = new Uint8Array(REUSED_BLOCK_BYTES);
    for (const { id, bytes } of this.#readings.current().history.blocksFrom({ main: 0, sub: 0 }, { into }))
      yield* changesOf(bytes, id.main);
  }

  lease(id: bigint): LeaseRow | undefined {
    return new Leases(this.#tables).get(id);
  }

  leases(): Iterable<LeaseRow> {
    return new Leases(this.#tables).all();
  }

  leaseKeys(id: bigint): Iterable<Uint8Array> {
    return new Leases(this.#tables).keysOf(id);
  }

  /**
   * Returns etcd's hash of the history up to `revision`; 0 is the current one. Refuses future revisions with
   * `futureRev`, and revisions up to and including the compacted one with `compacted`.
   */
  hash(revision: number): KeySpaceHash | EtcdError {
    return hash(this.#readings.current(), revision);
  }

  /** In steps of one or two milliseconds, with writes possible in between. */
  hashInSteps(revision: number): Generator<void, KeySpaceHash | EtcdError> {
    return hashInSteps(() => this.#readings.current(), revision);
  }

  readonly #findBefore: FindBefore = (revision, previous) =>
    this.#readings.current().keyValueBefore(revision, previous);
}
