/**
 * Decides which invites this node should revoke by itself, because they are used up, cancelled or expired (people.md
 * §3, §6). `closeDueInvites` asks after each sync, each join and each change of the members.
 *
 * An invite is a signing key, so anybody who has seen its token could later sign a backdated *use*, the admission of a
 * newcomer. Revoking the key, called *closing* the invite, prevents that. But a closing keeps only the uses that its
 * author has seen. Say Ben joins through the team's keeper, and Ann closes the invite before she has synced: Ben is
 * out. So a node mostly closes right after a sync.
 *
 * Today's invites are called *tickets*. Older stores also have those of *level 3*, an earlier version of the protocol.
 * An invite's *maker* is the inviter, and `root` is the store that holds the members.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, defined, equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, mayEndGrant, type InviteState, type SystemState } from "@lattice/systemstore";
import { INVITE_CLOSING_WAIT_MS } from "../../../limits.ts";
import { needsClosing } from "./invite-closing.ts";
import { isForDevice } from "./key-invites.ts";
import { isMigrated } from "./migration/assert-migrated.ts";
import { owesClosing, ticketTermsOf } from "./ticket-closing.ts";

/** What this node knows about one invite that is a key. */
interface Facts {
  /** What the store lists about the invite, such as its maker and its expiry. */
  readonly invite: InviteState;
  /** The invite's own key. */
  readonly key: PubKey;
  /** This node has made it. */
  readonly isOwn: boolean;
  /** It has admitted as many as it may. */
  readonly isUsedUp: boolean;
  /** This node has just found that a peer holds the same writes. */
  readonly isSynced: boolean;
  /** This node has just synced, and the invite expired so long ago that no honest use is still on its way. */
  readonly isLongExpired: boolean;
}

/**
 * Returns the keys of the invites to close. `syncedMs` is the present time if this node has just synced, and undefined
 * otherwise. `lacksKeeper` says that it is not in sync with one of the store's keepers, and `lacksPeer` the same of any
 * other member or keeper.
 */
export function dueInvites(
  root: Store,
  syncedMs: number | undefined,
  { lacksKeeper = false, lacksPeer = false } = {},
): PubKey[] {
  const { system, author } = root;
  const isSynced = syncedMs !== undefined;
  return system.invites().flatMap((invite) => {
    const key = invite.key as PubKey | undefined;
    // An invite from before level 3 is not a key, and needs no closing.
    if (key === undefined) return [];

    const facts = {
      invite,
      key,
      isOwn: equalBytes(invite.inviter, author),
      // `usedBy` is a key, which is empty until the invite is used up.
      isUsedUp: invite.usedBy.length > 0,
      isSynced,
      isLongExpired: isSynced && syncedMs - Number(invite.expiresMs) > INVITE_CLOSING_WAIT_MS,
    };
    const isTicket = ticketTermsOf(system, key).length > 0;
    const isDue = isTicket
      ? isTicketDue(root, facts, { lacksKeeper })
      : isLevel3InviteDue(root, facts, { lacksPeer });
    return isDue ? key : [];
  });
}

/**
 * A use of a ticket counts if any closing keeps it, so two closings at once evict nobody. Therefore every node that may
 * revoke a ticket closes it once it is over. Its maker need not even sync once the ticket is used up, because no place
 * is left for an unseen use.
 */
function isTicketDue(root: Store, facts: Facts, { lacksKeeper }: { lacksKeeper: boolean }): boolean {
  const { system, author } = root;
  const { invite, key, isOwn, isUsedUp, isSynced, isLongExpired } = facts;
  // `revoked` says that the invite is *withdrawn*: members refuse it, but a backdated use would still count. A keeper
  // admits people until it hears of that, so the closing waits for all keepers. A ticket for a device does not wait,
  // because an unseen user of a leaked one would stay as a device of its maker.
  const isWithdrawn = invite.revoked && (!lacksKeeper || isForDevice(system, { key }));
  // A holder of the token can give the key a second grant of a role (a `term`). `invite` may then describe that one,
  // with any expiry, so such a ticket counts as over.
  const hasSecondGrant = system.standingOf(key)!.terms.length > 1;
  const isOver = isUsedUp || isWithdrawn || isLongExpired || hasSecondGrant;
  const mayCloseNow = (isOwn && isUsedUp) || (isSynced && isOver);
  if (!mayCloseNow) return false;

  // A new device may be a stranger's until a closing from its own person *confirms* it. So that person owes a closing,
  // even if an admin has closed the ticket already. `needsClosing` would be false then.
  const confirmsDevice = (term: weaver.Term): boolean =>
    owesClosing(root, term) && mayEndGrant(system, author, key, term);
  return ticketTermsOf(system, key).some(confirmsDevice) || needsClosing(system, { key, closer: author });
}

/**
 * Two nodes that close an invite of level 3 may keep different uses, and then none counts. So all but the inviter wait
 * a long time. Even then, they leave an unused invite to an inviter that is still a member.
 */
function isLevel3InviteDue(root: Store, facts: Facts, { lacksPeer }: { lacksPeer: boolean }): boolean {
  const { system, roster, author } = root;
  const { invite, key, isOwn, isUsedUp, isSynced, isLongExpired } = facts;
  const hasInviterGone = !roster.can(invite.inviter as PubKey, "read");
  const hasWaitedEnough = isOwn ? isUsedUp || isLongExpired : isLongExpired && (isUsedUp || hasInviterGone);
  // A member that has not heard of a withdrawal may have let a newcomer in, whom a closing would evict.
  const isWithdrawn = invite.revoked && (isLongExpired || !lacksPeer);
  // A thief could go on admitting devices with an invite that a replaced recovery phrase has made. So any synced node
  // closes an invite that is withdrawn, or whose maker has lost its role, despite the risk of two closings. This
  // applies only once the store is *migrated*: an admin's node has given it today's rules.
  const isAbandoned = isSynced && isMigrated(root) && (isWithdrawn || hasMakerLostRole(system, key));
  return (hasWaitedEnough || isAbandoned) && needsClosing(system, { key, closer: author });
}

/**
 * Whether the key that has made the invite no longer has the invite's role. An unused invite then shows as `revoked`,
 * but a used one never does, although a thief can still use its key. A thief can also make further invites with that
 * key, so this follows the makers back.
 */
function hasMakerLostRole(system: SystemState, invite: PubKey): boolean {
  const grant = system.standingOf(invite)!.terms[0];
  // An invite has no grant if a revocation of its maker has undone its admission. It then has no role to lose.
  if (grant === undefined) return false;
  const maker = grant.by as PubKey;
  if (system.roleNow(maker) < grant.role) return true;

  // Ids sort by time. Going only to older grants ends the recursion, even if invites have admitted each other.
  const makerGrant = defined(system.standingOf(maker)?.terms[0], "a key with a role has a grant");
  const isMakerOlder = compareBytes(makerGrant.id, grant.id) < 0;
  return isMakerOlder && system.kindOf(maker) === KeyKind.INVITE && hasMakerLostRole(system, maker);
}
