/** Pending transfers of leadership. */
import type { LatticeError } from "@lattice/model";
import { NOBODY, type MemberId, type Raft } from "@lattice/raft";
import { failure, refused } from "../errors.ts";

interface Transfer {
  readonly to: MemberId;
  readonly sinceMs: number;
  readonly resolve: () => void;
  readonly reject: (error: LatticeError) => void;
}

export class Transfers {
  readonly #options: { readonly nowMs: () => number; readonly timeoutMs: number };
  #transfers: Transfer[] = [];

  constructor(options: { readonly nowMs: () => number; readonly timeoutMs: number }) {
    this.#options = options;
  }

  begin(raft: Raft, to: MemberId): Promise<void> {
    const refusal = raft.transfer(to);
    if (refusal !== undefined) return Promise.reject(refused(refusal));
    return new Promise((resolve, reject) => {
      this.#transfers.push({ to, sinceMs: this.#options.nowMs(), resolve, reject });
      this.poll(raft);
    });
  }

  /** Call it when the leader may have changed. */
  poll(raft: Raft): void {
    if (this.#transfers.length === 0) return;
    const { leader, role } = raft;
    const overdueMs = this.#options.nowMs() - this.#options.timeoutMs;
    const isUnderWay = role === "leader" && raft.status().transferTarget !== NOBODY;
    this.#transfers = this.#transfers.filter((transfer) => {
      if (leader === transfer.to) transfer.resolve();
      // Wait for the election, up to the timeout.
      else if ((leader === NOBODY || isUnderWay) && transfer.sinceMs > overdueMs) return true;
      else transfer.reject(failure("timeout", "the member did not take over in time"));
      return false;
    });
  }

  close(why: LatticeError): void {
    for (const { reject } of this.#transfers.splice(0)) reject(why);
  }
}
