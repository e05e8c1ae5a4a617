/**
 * Revokes, or *closes*, the keys of the invites that are over, so that no holder of a token can backdate a use
 * (people.md §3). Driver of due-invites.ts.
 *
 * A closing undoes the uses that its author has not seen, and any member or keeper may have let a newcomer in. So this
 * file tells the rules with whom this node is in sync, and most invites wait until it has just synced.
 */
import type { Store } from "@lattice/kernel";
import type { Clock, PubKey, Random } from "@lattice/model";
import type { Connector } from "../../../sessions/connector.ts";
import type { Membership } from "../../../stores/membership.ts";
import { ownActor } from "./actor.ts";
import { dueInvites } from "./due-invites.ts";
import { closingSteps } from "./invite-closing.ts";
import { revokeRetiredPhrases } from "./revoke-retired-phrases.ts";

interface ClosingPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly connector: Connector;
  readonly membership: Membership;
}

/** After a sync, this also revokes the keys of replaced recovery phrases, which could backdate a write too. */
export function closeDueInvites(
  root: Store,
  { isSynced }: { readonly isSynced: boolean },
  { clock, random, connector, membership }: ClosingPorts,
): Promise<unknown> {
  const isOutOfSync = (key: PubKey): boolean => connector.session(root, key)?.isSame !== true;
  const lacksKeeper = membership.keepersOf(root).some(isOutOfSync);
  const lacksPeer = membership.peersOf(root).some(isOutOfSync);
  const syncedMs = isSynced ? clock.now() : undefined;
  const due = dueInvites(root, syncedMs, { lacksKeeper, lacksPeer });
  // An empty list writes nothing.
  const closing = ownActor(root).write(due.flatMap((key) => closingSteps(root, key, random)));
  return Promise.all([closing, isSynced && revokeRetiredPhrases(root, random)]);
}
