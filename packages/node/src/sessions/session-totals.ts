/** Sums up the traffic of all sessions about a store with a peer since the start, open or closed. */
import type { PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../feature.ts";
import { peeringKey } from "./peering.ts";

interface Totals {
  received: number;
  sent: number;
  lastSameMs: number;
}

interface Sum {
  /** There may be two: a session that is replaced ends only after the new one has begun. */
  readonly open: Set<SyncSession>;
  readonly ended: Totals;
}

export class SessionTotals implements NodeFeature {
  readonly #sums = new Map<string, Sum>();
  startedCount = 0;
  endedCount = 0;
  sameCount = 0;
  /** The pieces of files that this node has sent or received. */
  filePieceCount = 0;

  of(store: Store, peer: PubKey): Readonly<Totals> {
    const { open, ended } = this.#sumOf(store, peer);
    return [...open].reduce(add, ended);
  }

  noteFilePiece(): void {
    this.filePieceCount += 1;
  }

  onSessionSame(): void {
    this.sameCount += 1;
  }

  onSessionStarted(session: SyncSession): void {
    this.startedCount += 1;
    this.#sumOf(session.store, session.peer).open.add(session);
  }

  onSessionEnded(session: SyncSession): void {
    this.endedCount += 1;
    const sum = this.#sumOf(session.store, session.peer);
    if (sum.open.delete(session)) Object.assign(sum.ended, add(sum.ended, session));
  }

  #sumOf(store: Store, peer: PubKey): Sum {
    const key = peeringKey(store, peer);
    let sum = this.#sums.get(key);
    if (sum === undefined) {
      sum = { open: new Set(), ended: { received: 0, sent: 0, lastSameMs: 0 } };
      this.#sums.set(key, sum);
    }
    return sum;
  }
}

function add(a: Readonly<Totals>, b: Readonly<Totals>): Totals {
  return {
    received: a.received + b.received,
    sent: a.sent + b.sent,
    lastSameMs: Math.max(a.lastSameMs, b.lastSameMs),
  };
}
