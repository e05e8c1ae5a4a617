/** Gives this member's state to members that have lost theirs (`fetch-state.ts`). */
import { crc32, LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { isMember, type MemberId } from "@lattice/raft";
import { idText, type PeerNetwork } from "@lattice/raft-net";
import type { Driver } from "../driver.ts";
import type { Exclusive } from "../exclusive.ts";
import type { HistoryGuard } from "../history/history-guard.ts";
import { FETCHED_BYTES, FETCH_CALL_MS } from "../limits.ts";
import { type MonotonicClock } from "../time/monotonic-clock.ts";
import type { StateMachine, StateView } from "../state-machine.ts";
import {
  NEXT_PIECES,
  OPEN_STATE,
  openAnswer,
  openRequest,
  piecesAnswer,
  piecesRequest,
} from "./state-calls.ts";

export interface StateDonorOptions {
  readonly id: MemberId;
  readonly machine: Pick<StateMachine<unknown>, "applied" | "checkpoint" | "view">;
  readonly machineTurn: Exclusive;
  readonly network: Pick<PeerNetwork, "cluster" | "handle">;
  readonly history: Pick<HistoryGuard, "sharesHistory">;
  readonly clock: MonotonicClock;
  readonly driver: () => Driver;
}

interface Transfer {
  readonly view: StateView;
  readonly pieces: AsyncIterator<Uint8Array>;
  checksum: number;
  cancelExpiry: () => void;
}

export class StateDonor {
  readonly #options: StateDonorOptions;
  readonly #transfers = new Map<MemberId, Transfer>();

  constructor(options: StateDonorOptions) {
    this.#options = options;
    options.network.handle(OPEN_STATE, (request) => this.#open(request), { isOpen: true });
    options.network.handle(NEXT_PIECES, (request) => this.#next(request), { isOpen: true });
  }

  close(): void {
    for (const [member, transfer] of this.#transfers) this.#end(member, transfer);
  }

  async #open(request: Uint8Array): Promise<Uint8Array> {
    const { cluster, member, base, timelines } = openRequest.decode(request);
    const { machine, machineTurn, network, history, driver } = this.#options;
    if (cluster !== network.cluster || !isMember(driver().raft.log.membership, member))
      throw new LatticeError("not-found", `${idText(member)} is not a member of its cluster`);
    if (!history.sharesHistory(member, timelines)) {
      const text = `member ${idText(this.#options.id)} has another history`;
      throw new LatticeError("failed-precondition", text);
    }
    // Without a majority, no leader can say that the entry is committed.
    driver().input((raft) => raft.learnCommitted(base));
    if (machine.applied.index < base.index)
      throw new LatticeError("unavailable", `it has not reached entry ${base.index}`);
    return machineTurn.run(async () => {
      await machine.checkpoint();
      const view = machine.view();
      const earlier = this.#transfers.get(member);
      if (earlier !== undefined) this.#end(member, earlier);
      const transfer = {
        view,
        pieces: view.pieces()[Symbol.asyncIterator](),
        checksum: 0,
        cancelExpiry() {},
      };
      this.#transfers.set(member, transfer);
      this.#renew(member, transfer);
      return openAnswer.encode({ id: view.id, membership: driver().raft.membershipAt(view.id.index) });
    });
  }

  async #next(request: Uint8Array): Promise<Uint8Array> {
    const { member, index, checksum } = piecesRequest.decode(request);
    const transfer = this.#transfers.get(member);
    if (transfer?.view.id.index !== index || transfer.checksum !== checksum)
      throw new LatticeError("unavailable", "it no longer sends that state");
    this.#renew(member, transfer);
    const pieces: Uint8Array[] = [];
    for (let bytes = 0; bytes < FETCHED_BYTES; await pause(this.#options.clock, 0)) {
      // An iterator that has thrown looks as if it had ended, so nobody may ask it again.
      const next = await transfer.pieces.next().catch((error: unknown) => {
        this.#end(member, transfer);
        throw error;
      });
      if (next.done === true) break;
      pieces.push(next.value);
      bytes += next.value.length;
      transfer.checksum = crc32(next.value, transfer.checksum);
    }
    if (pieces.length === 0) this.#end(member, transfer);
    return piecesAnswer.encode({ checksum: transfer.checksum, pieces });
  }

  /** An open view makes the state's file grow, so it does not wait for a member that is gone. */
  #renew(member: MemberId, transfer: Transfer): void {
    transfer.cancelExpiry();
    transfer.cancelExpiry = this.#options.clock.after(FETCH_CALL_MS, () => this.#end(member, transfer));
  }

  #end(member: MemberId, transfer: Transfer): void {
    if (this.#transfers.get(member) !== transfer) return;
    this.#transfers.delete(member);
    transfer.cancelExpiry();
    void transfer.view[Symbol.asyncDispose]();
  }
}
