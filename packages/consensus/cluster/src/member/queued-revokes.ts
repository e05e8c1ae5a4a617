/**
 * Finds the revokes that are committed, but not applied here. A faster member may have answered them, so their leases
 * must not be reported as renewed.
 */
import type { RaftNode } from "@lattice/raft-node";
import { commandOf } from "../machine/command.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Outcome } from "../machine/outcome.ts";
import { decodeRequest, RequestKind } from "../machine/request.ts";

export interface QueuedRevokesOptions {
  readonly node: Pick<RaftNode<Outcome>, "unapplied">;
  readonly machine: Pick<EtcdMachine, "applied">;
}

export class QueuedRevokes {
  readonly #options: QueuedRevokesOptions;
  /** The entry of the last revoke of each lease, in the order of the log. */
  readonly #indexes = new Map<bigint, number>();
  #searched = 0;

  constructor(options: QueuedRevokesOptions) {
    this.#options = options;
  }

  has(lease: bigint): boolean {
    const { node, machine } = this.#options;
    for (const entry of node.unapplied(this.#searched)) {
      this.#searched = entry.id.index;
      if (entry.kind === "requests") for (const request of entry.requests) this.#note(request);
    }
    for (const [id, index] of this.#indexes) {
      if (index > machine.applied.index) break;
      this.#indexes.delete(id);
    }
    return this.#indexes.has(lease);
  }

  #note(bytes: Uint8Array): void {
    const command = bytes[0] === RequestKind.LEASE_REVOKE ? commandOf(decodeRequest(bytes)) : undefined;
    if (command?.kind !== RequestKind.LEASE_REVOKE) return;
    this.#indexes.delete(command.message.id);
    this.#indexes.set(command.message.id, this.#searched);
  }
}
