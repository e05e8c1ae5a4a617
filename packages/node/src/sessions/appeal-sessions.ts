/**
 * One-way sessions with peers that this node takes for non-members (weaver.md §7).
 *
 * This node may have missed the op that has admitted a peer, and perhaps only that peer has it. So a refused peer
 * can send an *appeal* in its hello: the latest signed changes of the members that it has. If one is new here, the
 * peer may send its writes for a limited time, and gets nothing but the frontier. If it is a member after all, an
 * ordinary session follows.
 */
import type { Clock, PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Channel } from "@lattice/net";
import type { sync } from "@lattice/proto";
import { SyncSession, addresses, verifyAppeal, type Frame, type SessionPort } from "@lattice/sync";
import { keyInviteId, KeyKind } from "@lattice/systemstore";
import type { Keeping } from "../keeping.ts";
import { APPEAL_SESSION_MS } from "../limits.ts";
import { peeringKey } from "./peering.ts";

/** A channel whose hello has been read. */
export interface Greeted {
  readonly channel: Channel;
  readonly hello: sync.Hello;
  readonly frames: AsyncIterator<Uint8Array>;
  readonly first: Frame;
}

export interface AppealOptions {
  readonly clock: Clock;
  readonly keeping?: Keeping | undefined;
}

export class AppealSessions {
  readonly #clock: Clock;
  readonly #keeping: Keeping | undefined;
  readonly #open = new Map<string, { session: SyncSession; run: Promise<void> }>();

  constructor({ clock, keeping }: AppealOptions) {
    this.#keeping = keeping;
    this.#clock = clock;
  }

  /** Returns false if the peer has no valid appeal. */
  begin(store: Store, { channel, hello, frames, first }: Greeted): boolean {
    const key = peeringKey(store, channel.peer);
    if (hello.appeal === undefined || this.#open.has(key)) return false;
    if (!this.#accepts(store, channel.peer, hello.appeal)) return false;

    const clock = this.#clock;
    const extend = (port: SessionPort) => [
      addresses(port, { list: () => [], learn: () => {} }),
      ...(this.#keeping?.extendAppeal(port) ?? []),
    ];
    const session = new SyncSession({ store, channel, clock, onlyReceives: true, extend });
    const cancel = clock.after(APPEAL_SESSION_MS, () => session.close());
    const run = session.run(frames, first).then(() => {
      cancel();
      this.#open.delete(key);
    });
    this.#open.set(key, { session, run });
    return true;
  }

  #accepts(store: Store, peer: PubKey, appeal: sync.Batch): boolean {
    const isFormerMember = store.system.isFormerMember(peer);
    const isHeard = isFormerMember || (this.#keeping?.hearsStranger(peer) ?? store.system.hasPeople());
    if (store.parent !== undefined || !isHeard) return false;

    // An invite supports a stranger only at a keeper, because only a keeper can have lost the one other copy of an enrolment.
    // Elsewhere, the holder of an older invite could use it to plant a key.
    const takesInvites = isFormerMember || this.#keeping?.takesInvites() === true;
    const mayAdmit = (author: PubKey): boolean => {
      if (store.system.isTicket(author)) return takesInvites && isOpen(store, author, this.#clock.now());
      return store.system.kindOf(author) !== KeyKind.INVITE;
    };
    return verifyAppeal(store, appeal, (author) => mayAdmit(author) && this.#keeping?.bars(author) !== true);
  }

  /** Ends the chosen sessions, and resolves when they have ended. */
  async end(isOver: (store: Store, peer: PubKey) => boolean): Promise<void> {
    const over = [...this.#open.values()].filter(({ session }) => isOver(session.store, session.peer));
    for (const { session } of over) session.close();
    // An error of such a session does not matter, because the peer appeals again.
    await Promise.allSettled(over.map(({ run }) => run));
  }
}

/** The key of an invite keeps its role until it is closed. An appeal must not get around what a join checks. */
function isOpen({ system }: Store, key: PubKey, nowMs: number): boolean {
  const invite = system.invite(keyInviteId(key));
  return invite?.revoked === false && invite.usedBy.length === 0 && Number(invite.expiresMs) > nowMs;
}
