/**
 * One request to join, as the member or keeper that answers it sees it, and the checks that apply both to an invite and
 * to a recovery phrase. Each check throws the refusal that the newcomer is told.
 *
 * The *newcomer* is the node that asks. A *root* is a store without a parent, which holds the members. A *person* is
 * the group of keys of one user.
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

/** What this node supplies for deciding a request, apart from the store and the request itself. */
export interface GrantPorts {
  /** The newcomer. The channel has authenticated it. */
  readonly peer: PubKey;
  readonly clock: Clock;
  /** Blocks a peer that has shown too many wrong invites or phrases. */
  readonly limiter: InviteRateLimiter;
  /** The addresses of the members, which an admitted newcomer gets. */
  readonly peers: () => sync.PeerAddresses[];
  /**
   * Is called when a former member is refused because an admin must first *readmit* it, that is, give it a role again.
   * The node then shows the request to its user.
   */
  readonly onReadmissionRequest?: ((root: Store, key: PubKey) => void) | undefined;
  /** Whether this node is leaving the store, has left it, or was removed from it. */
  readonly isOut?: ((root: Store) => boolean) | undefined;
  /** Whether a keeper or another person refuses this node as removed, and was reachable at the last attempt. */
  readonly isShutOutByOthers?: ((root: Store) => boolean) | undefined;
  /** A keeper throws here if its limits allow this `key`, an invite or a recovery key, to admit nobody else. */
  readonly assertMayEnrol?: ((root: Store, key: PubKey) => void) | undefined;
}

/** A request whose store is known. */
export interface JoinAttempt extends GrantPorts {
  readonly store: Store;
  readonly request: sync.JoinRequest;
}

/**
 * Refuses a newcomer whose software is below the store's protocol version, `level`, or whose clock is far behind.
 * Callers check this before they write. So the invite stays unused, and the newcomer can try again after a fix.
 */
export function assertSupported({ store, request }: JoinAttempt, level: number): void {
  if (request.level < level) throw refusal("level");
  // The time is optional in a request. Without it, the clock cannot be checked.
  if (request.timeMs !== undefined) assertBegun(store, request.timeMs);
}

/**
 * Refuses a newcomer if the store was created more than a day, `WAIT_MS_MAX`, ahead of the newcomer's clock. A node
 * holds back writes from the future, so the store would stay empty there until that time. If the newcomer's clock is
 * behind, correcting it helps. If the creator's clock was ahead, only a copy of the store helps, because a copy has a
 * new *genesis*, the first write.
 */
function assertBegun(store: Store, newcomerMs: number): void {
  const aheadMs = hlcToMs(store.history.genesis.intention.timestamp) - newcomerMs;
  if (aheadMs <= WAIT_MS_MAX) return;
  // `refusal` has only fixed texts, and this one states the difference.
  throw new LatticeError(
    "permission-denied",
    reason`by the clock of its creator the store begins ${durationText(aheadMs)} after your time: correct your clock if it is wrong; if not, ask for ${advice("invite-to-copy", "an invite to a copy")}`,
  );
}

/**
 * Checks a peer that asks to become a device of a person, but whose key the store has admitted before. Callers use it
 * only for such a peer: an unknown one signs its own admission instead, which a known key cannot do. So this passes
 * only if the peer is a device of that person already, as when it repeats a join. `other` is any key of the person: the
 * maker of an invite for a device, or the first key of the phrase's person.
 */
export function assertSamePerson({ store: { system }, peer }: JoinAttempt, other: PubKey): void {
  if (system.isMember(peer) && equalBytes(system.personOf(peer), system.personOf(other))) return;
  throw refusal(system.isFormerMember(peer) ? "removed" : "otherPerson");
}
