/**
 * Executes requests on a key space, one at a time, within a transaction of the storage.
 *
 *  1. Each request that changes something gets its own revision, one more than the last. Other requests get none.
 *  2. A request is either executed, or refused with etcd's error before it has changed anything.
 *  3. The result depends only on the requests and their order, not on how they are distributed over transactions.
 */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import type { Table } from "@lattice/storage";
import { HistoryWriter, type TailMemory } from "./history.ts";
import type { KeyCounts } from "./key-counts.ts";
import { KeyEvent, type FindBefore } from "./key-event.ts";
import { keyRange, rangeAfter, type KeyRange } from "./key-range.ts";
import { encodeKeyRow, nextLinks, type KeyRow } from "./key-row.ts";
import { decodeKeyValue, EMPTY, NO_LEASE, type KeyValue } from "./key-value.ts";
import { LeasesWriter, type LeaseRow } from "./leases.ts";
import { CHANGE_BYTES_MAX, KEY_BYTES_MAX, KEYS_PER_DELETE, LEASE_TTL_MAX_S } from "./limits.ts";
import type { LongRanges } from "./long-ranges.ts";
import { messageOf, readInTxn } from "./range.ts";
import type { Place } from "./place.ts";
import { Reading } from "./reading.ts";
import { responseHeader } from "./response-header.ts";
import { FIRST_STATE, readState, writeState, type State } from "./state.ts";
import type { StoredChange } from "./stored-change.ts";
import { sweep } from "./sweep.ts";
import { HISTORY_TABLE, KEYS_TABLE, LEASE_KEYS_TABLE, STATE_TABLE, type WritableTables } from "./tables.ts";
import { findRefusal, pathOf, refuseRange, walk } from "./txn-path.ts";

type PutRequest = etcdserverpb.PutRequest;
type DeleteRangeRequest = etcdserverpb.DeleteRangeRequest;
type TxnRequest = etcdserverpb.TxnRequest;
type Operation = etcdserverpb.RequestOp["request"];
type ResponseOp = etcdserverpb.ResponseOp;

export interface WriterOptions {
  /** See `WriteOptions.onEvent`. */
  readonly onEvent?: ((event: KeyEvent) => void) | undefined;
  readonly findBefore: FindBefore;
  readonly longRanges: LongRanges;
  readonly tailMemory: TailMemory;
  readonly counts: KeyCounts;
}

interface LeaseCheckpoint {
  readonly id: bigint;
  readonly remainingSeconds: number;
}

export class KeySpaceWriter {
  readonly #options: WriterOptions;
  readonly #tables: WritableTables;
  readonly #stateTable: Table;
  readonly #keys: Table;
  readonly #history: HistoryWriter;
  readonly #leases: LeasesWriter;
  readonly #reading: Reading;
  #state: Omit<State, "revision" | "tailMain" | "tailSub">;
  #revision: number;
  /** In the current request. */
  #changeCount = 0;
  /** The puts of this writer whose key did not exist. */
  createdKeyCount = 0;

  /** Only for `KeySpace`, which also calls `end`. */
  constructor(tables: WritableTables, options: WriterOptions) {
    this.#options = options;
    options.counts.beforeWrite();
    this.#tables = tables;
    this.#stateTable = tables(STATE_TABLE);
    this.#keys = tables(KEYS_TABLE);
    this.#leases = new LeasesWriter(tables);
    const state = readState(this.#stateTable);
    const { tailMain: main, tailSub: sub, revision, compactRevision } = state;
    this.#state = state;
    this.#revision = revision;
    this.#history = new HistoryWriter(tables(HISTORY_TABLE), { main, sub }, options.tailMemory);
    this.#reading = new Reading({ keys: this.#keys, history: this.#history, revision, compactRevision });
  }

  get revision(): number {
    return this.#revision;
  }

  get compactRevision(): number {
    return this.#state.compactRevision;
  }

  /**
   * From here on, changes that would leave much of a page empty share larger blocks. All members must begin at the same
   * point, because it changes what is stored. Every release can read these blocks.
   */
  packBlocks(): void {
    this.#history.isPacking = true;
  }

  /** Writes what is buffered. */
  end(): void {
    this.#options.counts.afterWrite();
    this.#history.settle();
    const { main: tailMain, sub: tailSub } = this.#history.tailId;
    writeState(this.#stateTable, { ...this.#state, revision: this.#revision, tailMain, tailSub });
  }

  put(request: PutRequest): etcdserverpb.PutResponse | EtcdError {
    const row = this.#reading.row(request.key);
    const refusal = this.#refusePut(request, row);
    if (refusal !== undefined) return refusal;
    const response = this.#put(request, row);
    this.#endRequest();
    return response;
  }

  deleteRange(request: DeleteRangeRequest): etcdserverpb.DeleteRangeResponse {
    const response = this.#deleteRange(request);
    this.#endRequest();
    return response;
  }

  /** The caller must have checked that no key is put twice and that no operation is empty. */
  txn(request: TxnRequest): etcdserverpb.TxnResponse | EtcdError {
    const reading = this.#reading;
    const path = pathOf(reading, request);
    const refusal =
      findRefusal(path, (each) => this.#refusePutIn(each)) ??
      findRefusal(path, (each) => refuseRange(reading, each));
    if (refusal !== undefined) return refusal;
    const response = walk(path, { reading, perform: (each) => this.#perform(each) });
    this.#endRequest();
    return response;
  }

  /** `sweep` removes the compacted changes. */
  compact({
    revision,
  }: Pick<etcdserverpb.CompactionRequest, "revision">): etcdserverpb.CompactionResponse | EtcdError {
    const state = this.#state;
    if (revision <= BigInt(state.compactRevision)) return EtcdError.of("compacted");
    if (revision > BigInt(this.#revision)) return EtcdError.of("futureRev");
    const compactRevision = Number(revision);
    this.#state = { ...state, compactRevision, isSweeping: true };
    // The last sweep kept the deletes of its own revision, so start there.
    const last = Math.max(0, state.compactRevision);
    if (!state.isSweeping || state.sweepMain >= last) {
      this.#state = { ...this.#state, sweepMain: last, sweepSub: 0 };
    }
    this.#reading.compactRevision = compactRevision;
    return { header: responseHeader(this.#revision) };
  }

  /**
   * Scans up to `changesMax` changes, removes what has been compacted, and returns whether there is more. All
   * members must call it at the same point between requests, because it changes what is stored.
   */
  sweep(changesMax: number): boolean {
    if (!this.#state.isSweeping) return false;
    this.#history.settle();
    const onRemove = this.#options.longRanges.isEmpty ? undefined : this.#keepRemoved;
    this.#state = sweep(this.#state, { history: this.#history, keys: this.#keys, changesMax, onRemove });
    return this.#state.isSweeping;
  }

  /** The caller chooses the id; 0 is refused, like in etcd. */
  grantLease({ id, ttl }: etcdserverpb.LeaseGrantRequest): etcdserverpb.LeaseGrantResponse | EtcdError {
    if (id === NO_LEASE) return EtcdError.of("leaseNotFound");
    if (ttl > LEASE_TTL_MAX_S) return EtcdError.of("leaseTtlTooLarge");
    if (this.#leases.has(id)) return EtcdError.of("leaseExist");
    this.#leases.write({ id, ttlSeconds: Math.max(0, Number(ttl)), remainingSeconds: 0 });
    return { header: responseHeader(this.revision), id, ttl, error: "" };
  }

  /** Also deletes its keys, in one revision. */
  revokeLease({ id }: etcdserverpb.LeaseRevokeRequest): etcdserverpb.LeaseRevokeResponse | EtcdError {
    if (!this.#leases.has(id)) return EtcdError.of("leaseNotFound");
    for (const key of [...this.#leases.keysOf(id)]) {
      const row = this.#reading.row(key);
      if (row !== undefined && !row.isDeleted) this.#delete(key, row);
    }
    this.#leases.remove(id);
    this.#endRequest();
    return { header: responseHeader(this.revision) };
  }

  /** Ignores leases that no longer exist. */
  checkpointLeases(checkpoints: readonly LeaseCheckpoint[]): void {
    for (const { id, remainingSeconds } of checkpoints) {
      const lease = this.#leases.get(id);
      if (lease !== undefined) this.#leases.write({ ...lease, remainingSeconds });
    }
  }

  /**
   * Stores a change of another key space, with its revision. `verifyChange` must have found it valid, and it
   * must be later than all stored changes. Its lease need not exist yet.
   */
  replay({ main, sub, keyValue: bytes }: StoredChange): void {
    const keyValue = decodeKeyValue(bytes);
    const { key, lease } = keyValue;
    const row = this.#reading.row(key);
    this.#revision = main - 1;
    this.#changeCount = sub;
    this.#change(row, keyValue);
    this.#endRequest();
    if (row?.lease === lease) return;
    if (row !== undefined && row.lease !== NO_LEASE) this.#leases.detach(row.lease, key);
    if (lease !== NO_LEASE) this.#leases.attach(lease, key);
  }

  /** Raises the revision without a change. */
  skipTo(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
    this.#reading.revision = this.#revision;
  }

  /** Whether it never had a key or a compaction, and has no lease. */
  get isUnused(): boolean {
    const [lease] = this.#leases.all();
    return this.#revision === FIRST_STATE.revision && this.compactRevision < 0 && lease === undefined;
  }

  /**
   * Deletes up to `rowsMax` rows of all keys and their history, and returns whether more may be left. Nothing
   * else may be written until it returns false. The revision then is 1 again.
   */
  erase(rowsMax: number): boolean {
    this.#history.settle();
    this.#options.counts.forget();
    this.#state = FIRST_STATE;
    this.#revision = this.#reading.revision = FIRST_STATE.revision;
    this.#reading.compactRevision = FIRST_STATE.compactRevision;
    let left = rowsMax;
    for (const table of [KEYS_TABLE, LEASE_KEYS_TABLE, HISTORY_TABLE].map((name) => this.#tables(name))) {
      const keys = Array.from(table.range({ limit: left }), ([key]) => key);
      for (const key of keys) table.delete(key);
      left -= keys.length;
    }
    return left === 0;
  }

  lease(id: bigint): LeaseRow | undefined {
    return this.#leases.get(id);
  }

  leaseKeys(id: bigint): Iterable<Uint8Array> {
    return this.#leases.keysOf(id);
  }

  #refusePut(request: PutRequest, row: KeyRow | undefined): EtcdError | undefined {
    return refuseSize(request) ?? this.#refuseLease(request) ?? refuseAbsent(request, row);
  }

  #refuseLease({ lease }: PutRequest): EtcdError | undefined {
    return lease === NO_LEASE || this.#leases.has(lease) ? undefined : EtcdError.of("leaseNotFound");
  }

  #put(request: PutRequest, row: KeyRow | undefined): etcdserverpb.PutResponse {
    const { key, ignoreValue, ignoreLease, prevKv } = request;
    const before = row === undefined || row.isDeleted ? undefined : row;
    const needsBefore = before !== undefined && (ignoreValue || prevKv);
    const keyValueBefore = needsBefore ? this.#history.change(before.last)?.keyValue : undefined;
    const valueBefore = keyValueBefore === undefined ? EMPTY : decodeKeyValue(keyValueBefore).value;
    const value = ignoreValue ? valueBefore : request.value;
    const lease = ignoreLease ? (before?.lease ?? NO_LEASE) : request.lease;
    const main = this.#mainRevision;
    const createRevision = before?.createRevision ?? main;
    const version = (before?.version ?? 0) + 1;
    this.#change(row, { key, createRevision, modRevision: main, version, value, lease });
    if (before?.lease !== lease) {
      if (before !== undefined && before.lease !== NO_LEASE) this.#leases.detach(before.lease, key);
      if (lease !== NO_LEASE) this.#leases.attach(lease, key);
    }
    const header = responseHeader(main);
    return prevKv && keyValueBefore ? { header, prevKv: messageOf(keyValueBefore) } : { header };
  }

  #deleteRange(request: DeleteRangeRequest): etcdserverpb.DeleteRangeResponse {
    const prevKvs: etcdserverpb.DeleteRangeResponse["prevKvs"] = [];
    let deleted = 0;
    let rest: KeyRange | undefined = keyRange(request);
    while (rest !== undefined) {
      const found = this.#findSome(rest);
      for (const [key, row] of found) {
        if (request.prevKv) prevKvs.push(messageOf(this.#reading.changeAt(row.last).keyValue));
        this.#delete(key, row);
      }
      deleted += found.length;
      rest = found.length < KEYS_PER_DELETE ? undefined : rangeAfter(rest, found.at(-1)![0]);
    }
    return { header: responseHeader(this.#reading.revision), deleted: BigInt(deleted), prevKvs };
  }

  /** Returns up to KEYS_PER_DELETE existing keys. */
  #findSome(range: KeyRange): (readonly [key: Uint8Array, row: KeyRow])[] {
    const found: (readonly [Uint8Array, KeyRow])[] = [];
    for (const entry of this.#rows(range)) {
      if (!entry[1].isDeleted) found.push(entry);
      if (found.length === KEYS_PER_DELETE) break;
    }
    return found;
  }

  #rows(range: KeyRange): Iterable<readonly [key: Uint8Array, row: KeyRow]> {
    if (range.bounds !== undefined) return this.#reading.rows(range);
    const row = range.key.length === 0 ? undefined : this.#reading.row(range.key);
    return row === undefined ? [] : [[range.key, row]];
  }

  #delete(key: Uint8Array, row: KeyRow): void {
    this.#change(row, { key, createRevision: 0, modRevision: 0, version: 0, value: EMPTY, lease: NO_LEASE });
    if (row.lease !== NO_LEASE) this.#leases.detach(row.lease, key);
  }

  #refusePutIn(request: Operation): EtcdError | undefined {
    if (request.oneofKind !== "requestPut") return undefined;
    const { requestPut: put } = request;
    // Unlike for a single put, etcd checks the key before the lease.
    return refuseSize(put) ?? refuseAbsent(put, this.#reading.row(put.key)) ?? this.#refuseLease(put);
  }

  #perform(request: Operation): ResponseOp["response"] {
    switch (request.oneofKind) {
      case "requestRange":
        return { oneofKind: "responseRange", responseRange: readInTxn(this.#reading, request.requestRange) };
      case "requestPut": {
        const { requestPut } = request;
        return {
          oneofKind: "responsePut",
          responsePut: this.#put(requestPut, this.#reading.row(requestPut.key)),
        };
      }
      case "requestDeleteRange":
        return {
          oneofKind: "responseDeleteRange",
          responseDeleteRange: this.#deleteRange(request.requestDeleteRange),
        };
      default:
        return { oneofKind: undefined };
    }
  }

  readonly #keepRemoved = (place: Place, until: number): void => {
    const change = this.#history.change(place);
    if (change === undefined || change.isDelete) return;
    this.#options.longRanges.keep({ place, until, keyValue: change.keyValue });
  };

  get #mainRevision(): number {
    return this.#revision + 1;
  }

  #change(row: KeyRow | undefined, keyValue: KeyValue): void {
    const main = this.#mainRevision;
    const sub = this.#changeCount;
    const isDelete = keyValue.version === 0;
    const { ordinal, spine, previous, jump } = nextLinks(row);
    const stored = this.#history.append({ main, sub, isDelete, previous, jump, keyValue });
    const { createRevision, version, lease } = keyValue;
    const last = stored.place;
    this.#keys.put(
      keyValue.key,
      encodeKeyRow({ last, isDeleted: isDelete, createRevision, version, lease, ordinal, spine }),
    );
    this.#changeCount += 1;
    const difference = Number(!isDelete) - Number(row?.isDeleted === false);
    if (difference !== 0) this.#options.counts.add(keyValue.key, difference, main);
    if (version === 1) this.createdKeyCount += 1;
    this.#reading.revision = main;
    const { onEvent, findBefore } = this.#options;
    onEvent?.(
      new KeyEvent({ revision: main, sub, isDelete, keyValue: stored.keyValue, previous }, findBefore),
    );
  }

  #endRequest(): void {
    if (this.#changeCount === 0) return;
    this.#revision += 1;
    this.#changeCount = 0;
  }
}

function refuseSize({ key, value }: PutRequest): EtcdError | undefined {
  if (key.length === 0) return EtcdError.of("emptyKey");
  const isTooLarge = key.length > KEY_BYTES_MAX || key.length + value.length > CHANGE_BYTES_MAX;
  return isTooLarge ? EtcdError.of("requestTooLarge") : undefined;
}

/** A put can keep the value or lease only of an existing key. */
function refuseAbsent(
  { ignoreValue, ignoreLease }: PutRequest,
  row: KeyRow | undefined,
): EtcdError | undefined {
  const isThere = row !== undefined && !row.isDeleted;
  return (ignoreValue || ignoreLease) && !isThere ? EtcdError.of("keyNotFound") : undefined;
}
