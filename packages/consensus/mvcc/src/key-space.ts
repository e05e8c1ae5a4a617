/**
 * etcd's key space in the tables of a storage: a key-value store that keeps old versions (multi-version concurrency
 * control).
 *
 * Each request that changes something gets the next *revision*, and its changes are appended to the history. A key's row
 * points to its last change, and each change to earlier ones of that key:
 *
 *   history   rev 2: put a=1    rev 3: put b=1    rev 4: put a=2    rev 5: delete b
 *   keys      a → rev 4 → rev 2                   b → rev 5 → rev 3
 *
 * A read at revision 3 follows these pointers and finds a=1, so a long read can pause while writes go on. A watch reads
 * the history in order. A compaction forbids reads before a revision, and sweeps then remove what only those reads
 * needed.
 *
 * All state is in the tables, so a key space opens instantly, and stays correct if the storage is rolled back, restored
 * or replaced. The only exception is compacted values that a long range still has to read.
 */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { CheckpointedStorage } from "@lattice/storage";
import { eachEventFrom, eventsFrom, type RevisionEvents } from "./read/events.ts";
import { Forecast } from "./write/forecast.ts";
import { hash, hashInSteps, type KeySpaceHash } from "./hash.ts";
import { changesOf } from "./format/history-block.ts";
import type { TailMemory } from "./history.ts";
import { KeyCounts } from "./read/key-counts.ts";
import type { FindBefore, KeyEvent } from "./format/key-event.ts";
import { keyRange } from "./key-range.ts";
import { leaseKeysInSteps } from "./read/lease-keys.ts";
import { Leases, type LeaseRow } from "./write/leases.ts";
import { REUSED_BLOCK_BYTES } from "./limits.ts";
import { LongRange } from "./read/long-range.ts";
import { LongRanges } from "./read/long-ranges.ts";
import { range, rangeInSteps, rangeResponse, type RangeResult } from "./read/range.ts";
import { readTxn } from "./read/read-txn.ts";
import { Readings } from "./read/readings.ts";
import { readState } from "./state.ts";
import { finish, Pace, type Steps } from "./steps.ts";
import type { StoredChange } from "./format/stored-change.ts";
import { KEYS_TABLE, STATE_TABLE, type Tables, type WritableTables } from "./tables.ts";
import { KeySpaceWriter } from "./write/writer.ts";

export interface WriteOptions {
  /** Called for every change, in order, before the transaction ends. */
  readonly onEvent?: (event: KeyEvent) => void;
  /** The length of a step. Results do not depend on it. Default: a few milliseconds. */
  readonly keysPerStep?: number | undefined;
}

/** A pause of `KeySpace.writeInSteps`. */
export interface WritePause {
  /** Returns undefined unless a request is partly executed, and it is known what it will change. */
  readonly forecast: () => Forecast | undefined;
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
    const writer = this.#newWriter(tables, options);
    return this.#withWriter(writer, () => body(writer));
  }

  /**
   * Runs each step of `body` in a transaction of its own. In between, the key space can be read: it shows the
   * requests that are complete. Nothing else may write, and checkpoints wait until the end. If it ends early after
   * a pause, the earlier steps remain, and the storage makes no more checkpoints.
   */
  *writeInSteps<T>(
    storage: Pick<CheckpointedStorage, "transaction" | "holdCheckpoints">,
    body: (writer: KeySpaceWriter, tables: WritableTables) => Steps<T>,
    options: WriteOptions = {},
  ): Generator<WritePause, T> {
    let writer: KeySpaceWriter | undefined;
    let steps: Steps<T> | undefined;
    const runStep = (tables: WritableTables): IteratorResult<void, T> => {
      const own = (writer ??= this.#newWriter(tables, options));
      return this.#withWriter(own, () => (steps ??= body(own, tables)).next());
    };
    let step = storage.transaction(runStep);
    if (step.done === true) return step.value;
    const forecast = (): Forecast | undefined => {
      const { pending } = writer!;
      return pending && Forecast.after(pending, this.#tables);
    };
    const whole = Promise.withResolvers<void>();
    storage.holdCheckpoints(whole.promise);
    try {
      for (; step.done !== true; step = storage.transaction(runStep)) yield { forecast };
      whole.resolve();
      return step.value;
    } finally {
      // The rejection is meant for a checkpoint, and none may be waiting.
      whole.promise.catch(() => {});
      // This has no effect after the last step.
      whole.reject(new LatticeError("internal", "the state has only a part of a request"));
    }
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
    return finish(this.readTxnInSteps(request, Infinity));
  }

  /**
   * Like `rangeInSteps`: all conditions and ranges see the revision at which it started. Key-values beyond
   * `heldBytesMax` are not in the response itself; see `MaybeLong`.
   */
  readTxnInSteps(
    request: etcdserverpb.TxnRequest,
    heldBytesMax: number,
  ): Steps<etcdserverpb.TxnResponse | EtcdError> {
    const open = () => this.#readings.current();
    return readTxn(request, { open, longRanges: this.#longRanges, pace: new Pace() }, heldBytesMax);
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

  /** Starts behind the lease `after`, if that is given. */
  leases(after?: bigint): Iterable<LeaseRow> {
    return new Leases(this.#tables).all(after);
  }

  /** In ascending order, starting at `from`. During a pause of a write, it shows the part that is done. */
  leaseKeys(id: bigint, from?: Uint8Array): Iterable<Uint8Array> {
    return new Leases(this.#tables).keysOf(id, from);
  }

  /** Returns the keys at the revision at which it started, with writes possible in between. */
  leaseKeysInSteps(id: bigint): Steps<Uint8Array[]> {
    return leaseKeysInSteps({ open: () => this.#readings.current(), leases: new Leases(this.#tables), id });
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

  /** Runs the part of a write that belongs to one transaction. */
  #withWriter<T>(writer: KeySpaceWriter, body: () => T): T {
    const result = body();
    writer.end();
    return result;
  }

  #newWriter(tables: WritableTables, { onEvent, keysPerStep }: WriteOptions): KeySpaceWriter {
    return new KeySpaceWriter(tables, {
      onEvent,
      findBefore: this.#findBefore,
      longRanges: this.#longRanges,
      tailMemory: this.#tailMemory,
      counts: this.#counts,
      pace: new Pace(keysPerStep),
    });
  }

  readonly #findBefore: FindBefore = (revision, previous) =>
    this.#readings.current().keyValueBefore(revision, previous);
}
