/**
 * Computes the results of requests that wait behind a long one, so that their clients get an answer before it ends.
 *
 * A request such as the deletion of a million keys is executed in steps. The requests after it are already committed, and
 * most do not depend on it. So they run ahead, with the same writer as their real execution, on tables in memory that are
 * thrown away. These tables show each row as it will be after the long request. They refuse to read what is not known
 * yet: ranges, old revisions, and the keys that the long request puts. So a result is the real one, or there is none.
 *
 * The real execution may continue meanwhile, but only with requests that the forecast has run: they change no row that
 * the forecast has not changed too. Sweeps do no harm, because they leave current versions alone.
 */
import type { EtcdError, etcdserverpb } from "@lattice/etcd-proto";
import { bytesKey } from "@lattice/model";
import type { Table } from "@lattice/storage";
import { KeyCounts } from "../read/key-counts.ts";
import { isInRange, keyRange, type KeyRange } from "../key-range.ts";
import { decodeKeyRow } from "../format/key-row.ts";
import { LeasesWriter } from "./leases.ts";
import { FORECAST_BYTES_MAX, FORECAST_DELETES_MAX, KEYS_PER_STEP } from "../limits.ts";
import { LongRanges } from "../read/long-ranges.ts";
import { Reading } from "../read/reading.ts";
import type { Held } from "../read/request-reads.ts";
import { readState, writeState } from "../state.ts";
import { Pace, type Steps } from "../steps.ts";
import { KEYS_TABLE, STATE_TABLE, type Tables } from "../tables.ts";
import { KeySpaceWriter, type PendingRequest } from "./writer.ts";

class NotKnownYet extends Error {}

/** What the long request does to the keys. */
interface Effect {
  readonly puts: ReadonlySet<string>;
  readonly deletes: readonly KeyRange[];
  readonly revoked: bigint | undefined;
}

/** The memory of a row besides its bytes. */
const ROW_BYTES = 200;

export class Forecast {
  /** Use it only within `run`. */
  readonly writer: KeySpaceWriter;
  readonly #real: Tables;
  readonly #effect: Effect;
  readonly #tables = new Map<string, Table>();
  #bytes = 0;

  /** Returns undefined while it is not known whether the long request gets a revision. */
  static after(pending: PendingRequest, real: Tables): Forecast | undefined {
    const effect = effectOf(pending);
    if (effect.deletes.length > FORECAST_DELETES_MAX) return undefined;
    const changes = pending.hasChanged || willChange(effect, real);
    return changes === undefined ? undefined : new Forecast(real, effect, changes);
  }

  private constructor(real: Tables, effect: Effect, getsRevision: boolean) {
    this.#real = real;
    this.#effect = effect;
    const tables = (name: string): Table => this.#table(name);
    const state = readState(real(STATE_TABLE));
    // Without a last block, its changes start a block of their own.
    const revision = state.revision + Number(getsRevision);
    writeState(tables(STATE_TABLE), { ...state, revision, tailMain: 0, tailSub: 0 });
    if (effect.revoked !== undefined) new LeasesWriter(tables).remove(effect.revoked);
    this.writer = new ForecastWriter(tables, {
      findBefore: refuse,
      longRanges: new LongRanges(),
      tailMemory: {},
      counts: new KeyCounts(() => tables(KEYS_TABLE)),
      pace: new Pace(),
    });
  }

  /** Runs a request on `writer`. Returns undefined if its result is not known yet; the forecast then is over. */
  run<T>(request: Steps<T>): T | undefined {
    if (this.#bytes > FORECAST_BYTES_MAX) return undefined;
    this.writer.pace.restart();
    try {
      const step = request.next();
      return step.done === true ? step.value : undefined;
    } catch (error) {
      if (error instanceof NotKnownYet) return undefined;
      throw error;
    }
  }

  #table(name: string): Table {
    return this.#tables.get(name) ?? this.#tables.set(name, this.#newTable(name)).get(name)!;
  }

  #newTable(name: string): Table {
    const rows = new Map<string, Uint8Array | undefined>();
    const get = (key: Uint8Array): Uint8Array | undefined => {
      const text = bytesKey(key);
      if (rows.has(text)) return rows.get(text);
      return name === KEYS_TABLE ? this.#keyRow(key) : this.#real(name).get(key);
    };
    const set = (key: Uint8Array, value: Uint8Array | undefined): void => {
      this.#bytes += ROW_BYTES + key.length + (value?.length ?? 0);
      rows.set(bytesKey(key), value && new Uint8Array(value));
    };
    const has = (key: Uint8Array): boolean => get(key) !== undefined;
    const remove = (key: Uint8Array): boolean => {
      const existed = has(key);
      set(key, undefined);
      return existed;
    };
    return { get, has, put: set, delete: remove, range: refuse, count: refuse };
  }

  #keyRow(key: Uint8Array): Uint8Array | undefined {
    const { puts, deletes, revoked } = this.#effect;
    if (puts.has(bytesKey(key))) refuse();
    if (deletes.some((range) => isInRange(range, key))) return undefined;
    const row = this.#real(KEYS_TABLE).get(key);
    return row !== undefined && decodeKeyRow(row).lease === revoked ? undefined : row;
  }
}

class ForecastWriter extends KeySpaceWriter {
  override txnInSteps(
    request: etcdserverpb.TxnRequest,
    held: Held,
  ): Steps<etcdserverpb.TxnResponse | EtcdError> {
    if (namesRevision(request)) refuse();
    // A long response would read these tables later.
    return super.txnInSteps(request, held === "none" ? held : Infinity);
  }

  override deleteRangeInSteps(
    request: etcdserverpb.DeleteRangeRequest,
    held: Held,
  ): Steps<etcdserverpb.DeleteRangeResponse> {
    return super.deleteRangeInSteps(request, held === "none" ? held : Infinity);
  }
}

function effectOf({ operations, revoked }: PendingRequest): Effect {
  const puts = new Set<string>();
  const deletes: KeyRange[] = [];
  for (const each of operations) {
    if (each.oneofKind === "requestPut") puts.add(bytesKey(each.requestPut.key));
    if (each.oneofKind === "requestDeleteRange") deletes.push(keyRange(each.requestDeleteRange));
  }
  return { puts, deletes, revoked };
}

/** For a request that has changed nothing so far. Returns undefined if a short search does not show it. */
function willChange({ puts, deletes, revoked }: Effect, real: Tables): boolean | undefined {
  if (puts.size > 0) return true;
  if (revoked !== undefined) return undefined;
  const reading = Reading.of(real);
  let left = KEYS_PER_STEP;
  for (const range of deletes) {
    for (const [, row] of reading.rowsOf(range)) {
      if (!row.isDeleted) return true;
      if (--left === 0) return undefined;
    }
  }
  return false;
}

function namesRevision({ success, failure }: etcdserverpb.TxnRequest): boolean {
  return [...success, ...failure].some(({ request }) =>
    request.oneofKind === "requestTxn"
      ? namesRevision(request.requestTxn)
      : request.oneofKind === "requestRange" && request.requestRange.revision !== 0n,
  );
}

function refuse(): never {
  throw new NotKnownYet();
}
