/**
 * Computes the results of committed requests that wait behind a long one, so that their clients need not wait. See
 * `Forecast` in mvcc.
 */
import { EtcdError } from "@lattice/etcd-proto";
import type { Forecast } from "@lattice/mvcc";
import type { EntryId } from "@lattice/raft";
import type { ResultForecast } from "@lattice/raft-node";
import type { SessionForecast } from "../sessions/session-forecast.ts";
import type { Batch } from "./batch.ts";
import { commandOf } from "./command.ts";
import type { Outcome } from "./outcome.ts";
import { decodeRequest, RequestKind } from "./request.ts";
import { versionRaisedBy } from "./version-row.ts";

/** The requests whose results are predicted. They change only keys and leases, which a forecast has copies of. */
const PREDICTED: ReadonlySet<number | undefined> = new Set([
  RequestKind.PUT,
  RequestKind.DELETE_RANGE,
  RequestKind.TXN,
  RequestKind.LEASE_GRANT,
]);
/** The requests that change nothing that a predicted result depends on. */
const SKIPPED: ReadonlySet<number | undefined> = new Set([
  RequestKind.LEASE_CHECKPOINT,
  RequestKind.SWEEP,
  RequestKind.STORE,
  RequestKind.AUTHENTICATE,
]);

/**
 * `batch` must write to the forecasts of the keys and of the sessions. The forecast ends at the first request of any
 * other kind, so users, alarms and imports stay as they are now. It also ends at a request that its session may refuse or
 * already have an answer for.
 */
export function resultForecast(
  forecast: Forecast,
  sessions: SessionForecast,
  batch: Batch,
): ResultForecast<Outcome> {
  return (bytes, entry) => {
    if (SKIPPED.has(bytes[0]) && versionRaisedBy(bytes) === undefined) return "skipped";
    if (!PREDICTED.has(bytes[0])) return "unknown";
    const request = decodeRequest(bytes);
    if (request.session !== undefined && !sessions.isNew(request.session)) return "unknown";
    const result = forecast.run(batch.applyRequest(request, entry, () => true));
    return result === undefined ? "unknown" : { result };
  };
}

/** See `StateMachine.preview`. A renewal may wait for a checkpoint of its lease, and needs only to know that it counts. */
export function previewOf(bytes: Uint8Array, { term }: EntryId): Outcome | undefined {
  const command = bytes[0] === RequestKind.LEASE_CHECKPOINT ? commandOf(decodeRequest(bytes)) : undefined;
  if (command?.kind !== RequestKind.LEASE_CHECKPOINT) return undefined;
  return command.message.term === term ? { revision: 0, response: {} } : EtcdError.of("notLeader");
}
