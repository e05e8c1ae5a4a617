/**
 * Removes compacted history from storage. The leader proposes this in portions, so that all members remove
 * the same history at the same log entry.
 */
import { pause } from "@lattice/model/internal/waiting";
import { type MonotonicClock } from "@lattice/raft-node";
import type { EtcdMachine } from "../../machine/etcd-machine.ts";
import { RequestKind } from "../../machine/request.ts";
import { ignoreDamage } from "../../repair/damages.ts";
import type { Leadership } from "../leadership.ts";
import type { RaftMemberPort } from "../raft-member-port.ts";

const POLL_MS = 50;
const NO_BYTES = new Uint8Array();

export interface CompactionSweeperOptions {
  readonly machine: Pick<EtcdMachine, "keys">;
  readonly port: Pick<RaftMemberPort, "proposeOwn">;
  readonly leadership: Leadership;
  readonly clock: MonotonicClock;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

export class CompactionSweeper {
  readonly #options: CompactionSweeperOptions;
  #isProposing = false;

  constructor(options: CompactionSweeperOptions) {
    this.#options = options;
  }

  /** To be called after a compaction and after a change of the leader. */
  sweep(): void {
    const { machine, port, leadership, signal } = this.#options;
    if (signal.aborted || !leadership.isOwn || this.#isProposing || !machine.keys.isSweeping) return;
    this.#isProposing = true;
    port
      .proposeOwn(RequestKind.SWEEP, NO_BYTES)
      .then(
        () => {
          this.#isProposing = false;
          this.sweep();
        },
        // The next leader continues.
        () => (this.#isProposing = false),
      )
      .catch(ignoreDamage);
  }

  /** Resolves when all compacted history has been removed, or the member stops. */
  async finished(): Promise<void> {
    const { machine, clock, signal } = this.#options;
    while (machine.keys.isSweeping && !signal.aborted) await pause(clock, POLL_MS);
  }
}
