/**
 * Client sessions, with which a repeated write is applied only once (Ongaro's thesis §6.3).
 *
 * A client chooses a random id and numbers its writes from 1 on. It sends one at a time and waits for each
 * answer. The replicated state keeps the last write of each session and its outcome. If the same write
 * arrives again at any member, it gets that outcome.
 *
 * Rules
 *  1. A session begins with number 1. Numbers increase, possibly with gaps.
 *  2. A number lower than the last one is refused, because its answer is no longer known. So is the last
 *     number with a different request.
 *  3. Permissions are checked before the session, so a request refused for lack of permission is not recorded.
 *  4. Beyond `SESSIONS_MAX` and `SESSION_BYTES_MAX`, the least recently used session (in log order) is
 *     forgotten. In an unknown session, numbers greater than 1 are refused, since they may have been applied.
 *     So only the first write of a session could be applied twice, if a client repeats it after that many
 *     other sessions.
 */
import { etcdserverpb, EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { concatBytes, readSeqBe, sha256, u64be, utf8 } from "@lattice/model";
import { isLongResponse } from "@lattice/mvcc";
import type { IMessageType } from "@protobuf-ts/runtime";
import type { Storage, Table } from "@lattice/storage";
import type { Outcome } from "../machine/outcome.ts";
import { RequestKind, type ClusterRequest, type RequestSession } from "../machine/request.ts";
import { ANSWER_BYTES_MAX, SESSION_BYTES_MAX, SESSIONS_MAX } from "./limits.ts";
import { SessionForecast } from "./session-forecast.ts";
import { decodeSessionRow, encodeSessionRow, type RecordedOutcome, type SessionRow } from "./session-row.ts";

const SESSION_TABLE = "sessions";
const ORDER_TABLE = "session-order";

/** The tables that a storage needs for sessions. */
export const SESSION_TABLES: readonly string[] = [SESSION_TABLE, ORDER_TABLE];

type WriteTable = (name: string) => Table;

export interface SessionBounds {
  readonly sessionsMax: number;
  readonly bytesMax: number;
}

const DEFAULT_BOUNDS: SessionBounds = { sessionsMax: SESSIONS_MAX, bytesMax: SESSION_BYTES_MAX };

const FINGERPRINT_BYTES = 16;

/** Estimated size of the rows in both tables, without the content of the session row. */
const ROW_OVERHEAD_BYTES = 128;
/** The fields beside the answer take less than the overhead. */
const ROW_BYTES_MAX = ANSWER_BYTES_MAX + 2 * ROW_OVERHEAD_BYTES;

/** The requests that sessions cover, with their responses. Others are applied each time they arrive. */
const RESPONSES: ReadonlyMap<RequestKind, IMessageType<object>> = new Map<RequestKind, IMessageType<object>>([
  [RequestKind.PUT, etcdserverpb.PutResponse],
  [RequestKind.DELETE_RANGE, etcdserverpb.DeleteRangeResponse],
  [RequestKind.TXN, etcdserverpb.TxnResponse],
  [RequestKind.COMPACT, etcdserverpb.CompactionResponse],
  [RequestKind.LEASE_GRANT, etcdserverpb.LeaseGrantResponse],
  [RequestKind.LEASE_REVOKE, etcdserverpb.LeaseRevokeResponse],
]);

export class Sessions {
  readonly #bounds: SessionBounds;
  #storage: Storage;
  #count = 0;
  #bytes = 0;
  #lastOrder = 0;
  /** Called when a request is refused because its session is unknown. */
  onForgotten: () => void = () => {};

  constructor(storage: Storage, bounds = DEFAULT_BOUNDS) {
    this.#storage = storage;
    this.#bounds = bounds;
    this.reload(storage);
  }

  get count(): number {
    return this.#count;
  }

  /** Whether this member knows that the request was applied. */
  has(session: RequestSession): boolean {
    const row = this.#row(session);
    return row !== undefined && row.seq >= session.seq;
  }

  /** Switches to a state that has replaced this one. */
  reload(storage: Storage): void {
    this.#storage = storage;
    this.#count = 0;
    this.#bytes = 0;
    this.#lastOrder = 0;
    for (const [, row] of storage.table(SESSION_TABLE).range()) this.#grow(row);
    for (const [order] of storage.table(ORDER_TABLE).range({ reverse: true, limit: 1 })) {
      this.#lastOrder = readSeqBe(order);
    }
  }

  /**
   * Returns the outcome of an earlier identical request, or an error if the request must not be applied.
   * Returns undefined for a new request, or one without a session.
   */
  lookup(request: ClusterRequest): Outcome | undefined {
    const { session } = request;
    if (session === undefined || !RESPONSES.has(request.kind)) return undefined;
    const row = this.#row(session);
    if (row === undefined && session.seq !== 1) this.onForgotten();
    if (row === undefined) return session.seq === 1 ? undefined : expired(session);
    if (session.seq > row.seq) return undefined;
    if (session.seq < row.seq) return stale(session, row);
    if (Buffer.compare(fingerprintOf(request), row.fingerprint) !== 0) return another(session);
    return replayed(request, row.outcome);
  }

  /**
   * Records the outcome in the transaction that applied the request. To be called only if `lookup` returned
   * undefined.
   */
  record(table: WriteTable, request: ClusterRequest, outcome: Outcome): void {
    const { kind, session } = request;
    const type = RESPONSES.get(kind);
    if (session === undefined || type === undefined) return;
    this.#forget(table, session.id);
    this.#lastOrder += 1;
    const order = this.#lastOrder;
    const { seq } = session;
    const recorded = recordedOf(outcome, type);
    const row = encodeSessionRow({ order, seq, fingerprint: fingerprintOf(request), outcome: recorded });
    table(SESSION_TABLE).put(session.id, row);
    table(ORDER_TABLE).put(u64be(order), session.id);
    this.#grow(row);
    this.#evict(table);
  }

  /** Starts a forecast during a pause within a request, which has the session `running`. */
  forecast(running: RequestSession | undefined): SessionForecast {
    const { sessionsMax, bytesMax } = this.#bounds;
    return new SessionForecast({
      row: (session) => this.#row(session),
      running,
      lastOrder: this.#lastOrder,
      freeRows: Math.min(sessionsMax - this.#count, (bytesMax - this.#bytes) / ROW_BYTES_MAX),
      keptRows: Math.min(sessionsMax, Math.floor(bytesMax / ROW_BYTES_MAX)),
    });
  }

  #evict(table: WriteTable): void {
    const { sessionsMax, bytesMax } = this.#bounds;
    while (this.#count > sessionsMax || (this.#bytes > bytesMax && this.#count > 1)) {
      const [oldest] = table(ORDER_TABLE).range({ limit: 1 });
      this.#forget(table, oldest![1]);
    }
  }

  #forget(table: WriteTable, id: Uint8Array): void {
    const bytes = table(SESSION_TABLE).get(id);
    if (bytes === undefined) return;
    table(SESSION_TABLE).delete(id);
    table(ORDER_TABLE).delete(u64be(decodeSessionRow(bytes).order));
    this.#count -= 1;
    this.#bytes -= bytes.length + ROW_OVERHEAD_BYTES;
  }

  #grow(row: Uint8Array): void {
    this.#count += 1;
    this.#bytes += row.length + ROW_OVERHEAD_BYTES;
  }

  #row({ id }: RequestSession): SessionRow | undefined {
    const bytes = this.#storage.table(SESSION_TABLE).get(id);
    return bytes && decodeSessionRow(bytes);
  }
}

function recordedOf(outcome: Outcome, type: IMessageType<object>): RecordedOutcome {
  if (outcome instanceof EtcdError) return { kind: "refused", error: outcome };
  const { revision } = outcome;
  // A long response has more than `ANSWER_BYTES_MAX` of key-values.
  const response = isLongResponse(outcome.response) ? undefined : type.toBinary(outcome.response);
  return response === undefined || response.length > ANSWER_BYTES_MAX
    ? { kind: "forgotten", revision }
    : { kind: "done", revision, response };
}

function replayed({ kind, session }: ClusterRequest, outcome: RecordedOutcome): Outcome {
  switch (outcome.kind) {
    case "done":
      return { revision: outcome.revision, response: RESPONSES.get(kind)!.fromBinary(outcome.response) };
    case "forgotten":
      return refused(
        `request ${session!.seq} was done at revision ${outcome.revision}; its answer was too large to keep`,
      );
    case "refused":
      return outcome.error;
  }
}

/** The fingerprint includes the user, so that nobody sees another user's answer. */
function fingerprintOf({ kind, user, body }: ClusterRequest): Uint8Array {
  const whole = concatBytes(Uint8Array.of(kind), u64be(body.length), body, utf8(user?.name ?? ""));
  // Hashing in one call takes half the time of hashing in parts.
  return new Uint8Array(sha256(whole).subarray(0, FINGERPRINT_BYTES));
}

/** Clients recognize this refusal by the words before the comma. */
function expired({ seq }: RequestSession): EtcdError {
  return refused(
    `there is no such session, so request ${seq} may have succeeded; start a new session with number 1`,
  );
}

function stale({ seq }: RequestSession, row: SessionRow): EtcdError {
  return refused(`request ${seq} is older than ${row.seq}, and its answer is no longer known`);
}

function another({ seq }: RequestSession): EtcdError {
  return refused(`number ${seq} was already used for another request; give each request a new number`);
}

function refused(why: string): EtcdError {
  return new EtcdError(GrpcCode.FAILED_PRECONDITION, `lattice: ${why}`);
}
