/**
 * One request to join, as the member or keeper that answers it sees it, and the checks that apply both to an invite and
 * to a recovery phrase. Each check throws the refusal that the newcomer is told.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  durationText,
  equalBytes,
  hlcToMs,
  LatticeError,
  reason,
  type Clock,
  type PubKey,
} from "@lattice/model";
import type { sync } from "@lattice/proto";
import { WAIT_MS_MAX } from "../../../limits.ts";
import type { InviteRateLimiter } from "./invite-rate-limiter.ts";
import { refusal } from "./refusals.ts";

export interface GrantPorts {
  /** The newcomer. The channel has authenticated it. */
  readonly peer: PubKey;
  readonly clock: Clock;
  readonly limiter: InviteRateLimiter;
  /** The addresses of the members, which an admitted newcomer gets. */
  readonly peers: () => sync.PeerAddresses[];
  /** Hears of a former member that only a readmission can let in. */
  readonly onAsksBack?: ((root: Store, key: PubKey) => void) | undefined;
  /** A keeper throws here if it takes no further enrolment that this invite or recovery key has signed. */
  readonly assertMayEnrol?: ((root: Store, key: PubKey) => void) | undefined;
}

/** A request whose store is known. */
export interface JoinAttempt extends GrantPorts {
  readonly store: Store;
  readonly request: sync.JoinRequest;
}

/**
 * Refuses a newcomer whose software is below this level of the protocol, or whose clock is far behind. That does not
 * use up an invite, so the newcomer can try again after an update.
 */
export function assertSupported({ store, request }: JoinAttempt, level: number): void {
  if (request.level < level) throw refusal("level");
  if (request.timeMs !== undefined) assertBegun(store, request.timeMs);
}

/**
 * Refuses a newcomer if the store was created more than a day ahead of the newcomer's clock. The store would stay empty
 * there until that time. If the newcomer's clock is behind, correcting it helps. If the creator's clock was ahead, only
 * a copy of the store helps.
 */
function assertBegun(store: Store, newcomerMs: number): void {
  const aheadMs = hlcToMs(store.history.genesis.intention.timestamp) - newcomerMs;
  if (aheadMs <= WAIT_MS_MAX) return;
  throw new LatticeError(
    "permission-denied",
    reason`by the clock of its creator the store begins ${durationText(aheadMs)} after your time: correct your clock if it is wrong; if not, ask for ${advice("invite-to-copy", "an invite to a copy")}`,
  );
}

/**
 * A key that the store knows cannot join a person. So this refuses the peer, unless it is a device of `other`'s person
 * already.
 */
export function assertSamePerson({ store: { system }, peer }: JoinAttempt, other: PubKey): void {
  if (system.isMember(peer) && equalBytes(system.personOf(peer), system.personOf(other))) return;
  throw refusal(system.isFormerMember(peer) ? "removed" : "otherPerson");
}
