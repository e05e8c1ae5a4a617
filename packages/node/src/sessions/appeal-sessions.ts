/**
 * One-way sessions with refused members and unknown devices whose appeal shows that this node has missed a change of the members (weaver.md §7).
 *
 * The peer gets nothing but the frontier. If it is a member after all, an ordinary session follows.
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
    const isKnown = store.system.isFormerMember(channel.peer);
    const isHeard = isKnown || (this.#keeping?.hearsStranger(channel.peer) ?? store.system.hasPeople());
    if (store.parent !== undefined || !isHeard) return false;
    // Only a keeper can have lost the one other copy of an enrolment. The holder of an older invite could plant a key.
    const takesInvites = isKnown || this.#keeping?.takesInvites() === true;
    const counts = (author: PubKey): boolean =>
      (store.system.kindOf(author) !== KeyKind.INVITE && !store.system.isTicket(author)) ||
      (takesInvites && store.system.isTicket(author) && isOpen(store, author, this.#clock.now()));
    const supports = (author: PubKey): boolean => counts(author) && this.#keeping?.bars(author) !== true;
    if (!verifyAppeal(store, hello.appeal, supports)) return false;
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
