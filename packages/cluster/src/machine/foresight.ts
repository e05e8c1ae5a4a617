/** What a member can say about committed requests that wait behind a long one. */
import { EtcdError } from "@lattice/etcd-proto";
import type { Forecast } from "@lattice/mvcc";
import type { EntryId } from "@lattice/raft";
import type { ResultForecast } from "@lattice/raft-node";
import type { Batch } from "./batch.ts";
import { commandOf } from "./command.ts";
import type { Outcome } from "./outcome.ts";
import { decodeRequest, RequestKind } from "./request.ts";
import { versionRaisedBy } from "./version-row.ts";

/** These change only keys and leases, which a forecast has copies of. */
const FORESEEN: ReadonlySet<number | undefined> = new Set([
  RequestKind.PUT,
  RequestKind.DELETE_RANGE,
  RequestKind.TXN,
  RequestKind.LEASE_GRANT,
]);
/** These change nothing that the results of the former depend on. */
const SKIPPED: ReadonlySet<number | undefined> = new Set([
  RequestKind.LEASE_CHECKPOINT,
  RequestKind.SWEEP,
  RequestKind.STORE,
]);
const OF_LEASES: ReadonlySet<number | undefined> = new Set([
  RequestKind.LEASE_GRANT,
  RequestKind.LEASE_REVOKE,
  RequestKind.LEASE_EXPIRE,
  RequestKind.LEASE_CHECKPOINT,
]);

/**
 * `batch` must write to the forecast. All other requests end it, so users, alarms and imports stay as they are
 * now. So does a request with a session, whose result depends on the rows of earlier ones.
 */
export function resultForecast(forecast: Forecast, batch: Batch): ResultForecast<Outcome> {
  return (bytes, entry) => {
    if (SKIPPED.has(bytes[0]) && versionRaisedBy(bytes) === undefined) return "skipped";
    if (!FORESEEN.has(bytes[0])) return "unknown";
    const request = decodeRequest(bytes);
    if (request.session !== undefined) return "unknown";
    const result = forecast.run(batch.applyRequest(request, entry, () => true));
    return result === undefined ? "unknown" : { result };
  };
}

/** Lets leases be renewed during a long request, unless a waiting request grants or revokes them. */
export class WaitingLeases {
  /** In the order of the log. */
  readonly #indexByLease = new Map<bigint, number>();

  /** The last entry that grants or revokes the lease, or 0 if none is waiting. */
  indexOf(lease: bigint): number {
    return this.#indexByLease.get(lease) ?? 0;
  }

  /** See `StateMachine.preview`. A renewal may wait for a checkpoint, and needs only to know that it is in the log. */
  preview(bytes: Uint8Array, { index, term }: EntryId): Outcome | undefined {
    const command = OF_LEASES.has(bytes[0]) ? commandOf(decodeRequest(bytes)) : undefined;
    switch (command?.kind) {
      case RequestKind.LEASE_CHECKPOINT:
        return command.message.term === term ? { revision: 0, response: {} } : EtcdError.of("notLeader");
      case RequestKind.LEASE_GRANT:
      case RequestKind.LEASE_REVOKE:
      case RequestKind.LEASE_EXPIRE:
        this.#indexByLease.delete(command.message.id);
        this.#indexByLease.set(command.message.id, index);
        return undefined;
      default:
        return undefined;
    }
  }

  applied(appliedIndex: number): void {
    for (const [lease, index] of this.#indexByLease) {
      if (index > appliedIndex) return;
      this.#indexByLease.delete(lease);
    }
  }
}
