/**
 * Finds a member that knows this node, among those that a link names. A *link* has the first write of a store, which
 * identifies it, and the addresses of some members, and grants nothing. A node follows one after it has lost its disk,
 * or after another device of its person has admitted it.
 *
 * All members are asked at once. The question is the first frame of a sync session, which a member accepts only from
 * another member. So the node needs no copy of the store yet, and leaves none behind if nobody knows it.
 */
import {
  advice,
  coded,
  equalBytes,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  withTimeout,
  type Clock,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { pause } from "@lattice/model/internal/waiting";
import { attemptsText, UnreachableError } from "@lattice/net";
import { probeMembership, SYNC_PROTOCOL } from "@lattice/sync";
import type { StoreLink } from "@lattice/systemstore";
import { DIAL_WAIT_MS, SIMULTANEOUS_MS } from "../../../limits.ts";
import type { Dialler, Named } from "../../../reach/dialler.ts";

export interface FollowOptions {
  readonly self: PubKey;
  readonly dialler: Dialler;
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
  /** Another device of this node's person has just admitted it, or is about to. So a refusal may not last. */
  readonly isNewToStore?: boolean | undefined;
}

/**
 * Resolves with the first member that accepts this node. If none does, throws `permission-denied` after a refusal, or
 * else `unavailable`.
 */
export async function followLink(
  link: StoreLink & { genesisHash: Hash },
  { self, dialler, clock, signal, isNewToStore }: FollowOptions,
): Promise<Named> {
  const members = otherMembers(link, self);
  // A member leaves `stillAsked` when this node gives it up. It stays in `refusing` from its first refusal on.
  const stillAsked = new Set(members);
  const refusing = new Set<Named>();
  const haveAllAnswered = (): boolean => [...stillAsked].every((each) => refusing.has(each));
  // A new device keeps asking a member that has refused it, for as long as another one has not answered. A dial to a
  // dead member takes long, and the admission may arrive meanwhile.
  const isRefusalFinal = (): boolean => isNewToStore !== true || haveAllAnswered();

  const ask = async (member: Named, over: AbortSignal): Promise<Named> => {
    // If the member cannot be dialled directly, any other one in the link may relay the connection.
    const relays = members.filter((other) => other !== member);
    for (;;) {
      // No invite is shown. `openInvited` is the dial that takes its addresses and relays from a token.
      const channel = await dialler.openInvited(member, SYNC_PROTOCOL, { relays, signal: over });
      const verdict = await probeMembership(channel, link.genesisHash, over);
      if (verdict === "accepted") return member;
      if (verdict === "refused") {
        refusing.add(member);
        if (isRefusalFinal()) throw refusal();
      }
      // The loop repeats after a refusal that is not final, and if the member has closed the channel without a verdict.
      // A member does that if it is dialling this node at the same time, or if it prefers a session with an earlier run
      // of this node. Both last at most `SIMULTANEOUS_MS`, so this asks a few times within that. `pause` does not throw
      // at an abort.
      over.throwIfAborted();
      await pause(clock, SIMULTANEOUS_MS / 4, over);
    }
  };
  const giveUp = (member: Named, error: unknown): never => {
    stillAsked.delete(member);
    // An earlier refusal says more than the timeout or the failed dial that has ended the retries.
    throw refusing.has(member) ? refusal() : error;
  };

  try {
    return await withTimeout({ clock, timeoutMs: DIAL_WAIT_MS, signal }, (over) =>
      Promise.any(
        members.map((member) => ask(member, over).catch((error: unknown) => giveUp(member, error))),
      ),
    );
  } catch (error) {
    // A cancellation by the caller fails every dial too, and must not be reported as unreachable members.
    signal?.throwIfAborted();
    throw error instanceof AggregateError ? nobodyKnows(self, members, error.errors) : error;
  }
}

/** The members that a link names, except this node. Throws `failed-precondition` if there is none. */
export function otherMembers(link: Pick<StoreLink, "members">, self: PubKey): [Named, ...Named[]] {
  // By default, a host name must not lead to this machine, or a member could make this node probe it. The first member
  // has made the link and put in its own addresses, so "machine" lifts that limit. It has only passed on the addresses
  // of the others, so the limit stays for those.
  const [first, ...others] = link.members
    .map((member, at): Named => (at === 0 ? { ...member, nameScope: "machine" } : member))
    .filter(({ peer }) => !equalBytes(peer, self));
  if (first !== undefined) return [first, ...others];
  const text = reason`the link names no other member: ask one to ${advice("make-link", "make a link")}, or ${advice("import", "import an export")}`;
  throw new LatticeError("failed-precondition", coded("link-needed", {}, text));
}

function refusal(): LatticeError {
  return new LatticeError("permission-denied", "it does not know this node");
}

function whyFailed(error: unknown): Reason {
  if (error instanceof UnreachableError) return attemptsText(error.attempts);
  return LatticeError.from(error).code === "cancelled" ? "it did not answer" : reasonOf(error);
}

/** `errors` has one error for each member, in the same order. */
function nobodyKnows(self: PubKey, members: readonly Named[], errors: readonly unknown[]): LatticeError {
  const tried = joinReasons(
    members.map(({ peer }, at) => reason`${shortForm(peer)}: ${whyFailed(errors[at])}`),
    "; ",
  );
  if (errors.some((error) => LatticeError.from(error).code === "permission-denied")) {
    const text = reason`a link works only for members, and this node is ${shortForm(self)}: if you are one, ${advice("give-phrase", "give your phrase")}, or ${advice("import-identity", "import the identity of a member")} on an empty data directory; if not, ${advice("ask-invite", "ask for an invite", "for an invite")}. Tried ${tried}`;
    return new LatticeError("permission-denied", coded("invite-needed", {}, text));
  }
  const text = reason`no member in the link is reachable: ${advice("retry", "try again")} when one is online, or ask for a new link. Tried ${tried}`;
  return new LatticeError("unavailable", coded("nobody-reachable", {}, text));
}
