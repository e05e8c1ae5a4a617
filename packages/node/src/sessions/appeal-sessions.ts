/**
 * One-way sessions with refused members whose appeal shows that this node has missed a change of the members (weaver.md §7).
 *
 * The peer gets nothing but the frontier. If it is a member after all, an ordinary session follows.
 */
import type { Clock, PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Channel } from "@lattice/net";
import type { sync } from "@lattice/proto";
import type { Frame, SessionPort, SyncSession } from "@lattice/sync";
import { sessionCode } from "#session-code";
import { APPEAL_SESSION_MS } from "../limits.ts";
import { peeringKey } from "./peering.ts";

/** A channel whose hello has been read. */
export interface Greeted {
  readonly channel: Channel;
  readonly hello: sync.Hello;
  readonly frames: AsyncIterator<Uint8Array>;
  readonly first: Frame;
}

export class AppealSessions {
  readonly #clock: Clock;
  readonly #open = new Map<string, { session: SyncSession; run: Promise<void> }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns false if the peer has no valid appeal. */
  begin(store: Store, { channel, hello, frames, first }: Greeted): boolean {
    const key = peeringKey(store, channel.peer);
    if (hello.appeal === undefined || this.#open.has(key)) return false;
    // A keeper has no role. It also hears strangers, because a backup may lack an enrolment that only it had.
    const isHeard = store.system.isFormerMember(channel.peer) || !store.roster.wasAdmitted(store.author);
    if (store.parent !== undefined || !isHeard) return false;
    if (!sessionCode().verifyAppeal(store, hello.appeal)) return false;
    const clock = this.#clock;
    const extend = (port: SessionPort) => [
      sessionCode().addresses(port, { list: () => [], learn: () => {} }),
    ];
    const session = new (sessionCode().SyncSession)({ store, channel, clock, onlyReceives: true, extend });
    const cancel = clock.after(APPEAL_SESSION_MS, () => session.close());
    const run = session.run(frames, first).then(() => {
      cancel();
      this.#open.delete(key);
    });
    this.#open.set(key, { session, run });
    return true;
  }

  /** Ends the chosen sessions, and resolves when they have ended. */
  async end(isOver: (store: Store, peer: PubKey) => boolean): Promise<void> {
    const over = [...this.#open.values()].filter(({ session }) => isOver(session.store, session.peer));
    for (const { session } of over) session.close();
    // An error of such a session does not matter, because the peer appeals again.
    await Promise.allSettled(over.map(({ run }) => run));
  }
}
