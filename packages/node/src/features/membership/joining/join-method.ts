/**
 * Reads what a caller of `Node.join` asks for. The caller gives the text of a token and `JoinChoices`. Most of the
 * choices apply to only one kind of token, so this file turns both into a `JoinMethod`, on which the join then acts.
 *
 * A token is an *invite*, whose secret admits a newcomer, or a *link*, which only says how to reach the members of a
 * store. A *recovery* makes this node a device of a person who is a member already, with that person's recovery phrase.
 *
 * A *newcomer* is a node that asks to be admitted. If the store has never seen it, it *enrols*: it signs its own
 * admission with the key of its invite. An admin *readmits* a person who has left or was removed, by giving their keys
 * a role again.
 */
import {
  advice,
  coded,
  durationText,
  equalBytes,
  LatticeError,
  reason,
  type Clock,
  type Hash,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { decodeInviteToken, decodeStoreLink, type InviteToken, type StoreLink } from "@lattice/systemstore";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { assertNoAccountLink } from "./account-link.ts";

/** The options of `Node.join`. A choice that does not apply to the token is ignored, except `phrase`. */
export interface JoinChoices {
  readonly signal?: AbortSignal;
  /** The name with which a newcomer is admitted. Default: the name of this node. */
  readonly name?: string | undefined;
  /** If this node is a member already, the invite is left for somebody else, and does not raise its role. */
  readonly sparesInvite?: boolean;
  /** With a link: a recovery phrase, which makes this node a device of its person. */
  readonly phrase?: string | undefined;
  /**
   * With an invite: the phrase of this node's person. Say Ben has left, Ann has readmitted him, and he shows an invite
   * on a new laptop. The member refuses, because the invite would make him a second person. The join then repeats as a
   * recovery with this phrase.
   */
  readonly ownPhrase?: string | undefined;
  /** With a phrase: accepts a member whose copy lacks the link's `heads`, although it may then hide a removal. */
  readonly force?: boolean | undefined;
  /**
   * Whether this node is new to the store, if the caller knows that. The default depends on the token.
   *
   * With a link, the default is false: the node is taken for a member that has lost its copy. It must fetch its earlier
   * writes before it writes again. An account passes true for a store that this node has never had.
   *
   * With an invite, the default is true. An account passes false when it repeats an invite for a former member.
   */
  readonly isNewToStore?: boolean | undefined;
  /** With a phrase: turns `makesRoom` off. An account removes unused devices itself, in all its teams together. */
  readonly keepsUnusedDevices?: boolean | undefined;
  /**
   * Is called if the keeper says that it may have lost writes. The last `JoinStep` has that warning too, but an account
   * that joins many stores collects them here, to show each once.
   */
  readonly onLoss?: ((warning: Reason) => void) | undefined;
}

export type Link = StoreLink & { readonly genesisHash: Hash };

export type JoinMethod =
  | ({ readonly kind: "invite" } & Invited)
  /**
   * A member finds its store again. With `isNewToStore`, this node has never written there: another device of its
   * person has only just admitted it, or is about to.
   */
  | { readonly kind: "link"; readonly token: Link; readonly isNewToStore: boolean }
  | ({ readonly kind: "recovery"; readonly token: Link } & Recovering)
  /**
   * The second attempt after an `invite`, if the store has readmitted this node's person. The phrase admits this node,
   * and the invite only names the members to ask.
   */
  | ({ readonly kind: "recovery-by-invite" } & Invited & Recovering);

interface Invited {
  readonly token: InviteToken;
  /**
   * False if this node was a member before. A member with an old copy may never have heard of it, and would ask it to
   * enrol. That would make its user a second person, who could not edit the rows of the first.
   */
  readonly mayEnrol: boolean;
}

export interface Recovering {
  readonly phrase: string;
  /**
   * The ids of the latest admissions and removals that the link's maker knew. A copy without them may hide a removal,
   * so it is refused.
   */
  readonly heads: readonly IntentionId[];
  /** Whether to remove unused devices afterwards, if the person has nearly as many as it may have. */
  readonly makesRoom: boolean;
}

interface TokenPorts {
  readonly self: PubKey;
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
}

/** Decodes a token. Throws if this node can tell by itself that the token cannot work. */
export function readToken(text: string, { phrase }: JoinChoices, ports: TokenPorts): InviteToken | Link {
  // The link that adds a device to an account is a third kind of token, which a join does not take.
  assertNoAccountLink(text);
  const token = decodeStoreLink(text) ?? decodeInviteToken(text);
  if (!isInvite(token)) return token;

  assertNotExpired(token, ports);
  assertNotFromEarlierRelease(token, ports);
  assertNotOwnInvite(token, ports);
  if (phrase !== undefined) {
    const message = reason`a recovery phrase needs a link, and this is an invite: ask any member to ${advice("make-link", "make a link")}`;
    throw new LatticeError("invalid-argument", coded("link-needed", {}, message));
  }
  return token;
}

/** The store that an invite or a link is for. Throws if the text is neither, or is the link of an account. */
export function genesisOfInvite(text: string): Hash {
  assertNoAccountLink(text);
  return (decodeStoreLink(text) ?? decodeInviteToken(text)).genesisHash;
}

export function methodOf(
  token: InviteToken | Link,
  { phrase, force, isNewToStore, keepsUnusedDevices }: JoinChoices,
): JoinMethod {
  const makesRoom = keepsUnusedDevices !== true;
  if (isInvite(token)) {
    const mayEnrol = isNewToStore !== false;
    // `readToken` refuses a caller's phrase with an invite. Only the join's second attempt passes one, from
    // `ownPhrase`. An invite has no `heads`.
    if (phrase === undefined) return { kind: "invite", token, mayEnrol };
    return { kind: "recovery-by-invite", token, mayEnrol, phrase, heads: [], makesRoom };
  }

  if (phrase === undefined) return { kind: "link", token, isNewToStore: isNewToStore === true };
  const heads = force === true ? [] : (token.heads ?? []);
  return { kind: "recovery", token, phrase, heads: heads as IntentionId[], makesRoom };
}

/** Returns the method if it is one of the two recoveries. */
export function asRecovery(method: JoinMethod): Recovering | undefined {
  return "phrase" in method ? method : undefined;
}

export function isInvite(token: InviteToken | StoreLink): token is InviteToken {
  return "secret" in token;
}

function assertNotExpired({ expiresMs }: InviteToken, { clock }: TokenPorts): void {
  if (expiresMs <= clock.now()) {
    const text = reason`the invite has expired, ${durationText(clock.now() - expiresMs)} ago by this computer's clock: ${advice("ask-invite", "ask for a new one", "for a new one")}, or set the clock`;
    throw new LatticeError("invite-expired", text);
  }
}

/**
 * Refuses an invite of an earlier release, which members no longer accept. Only today's tokens have `uses`. The rest of
 * this only chooses the error.
 */
function assertNotFromEarlierRelease(
  { uses, genesisHash }: InviteToken,
  { self, catalog }: TokenPorts,
): void {
  if (uses !== undefined) return;
  const text = reason`the invite is from an earlier Lattice: ${advice("ask-invite", "ask for a new one", "for a new one")} from an updated device`;
  // An app may join with a saved invite at each start. If this node was removed, the app must hear `removed`, as it
  // would from a member. `row` is what this node has saved about the store. Its `removal` is set while a member refuses
  // this node as removed.
  const { store, row } = catalog.byGenesis(genesisHash) ?? {};
  const isOut = row?.removal !== undefined || store?.system.isFormerMember(self) === true;
  // `leaving` is set if this node is leaving or has left by its own will, which is not a removal.
  if (isOut && row?.leaving === undefined)
    throw new LatticeError("permission-denied", coded("removed", {}, text));
  throw new LatticeError("invite-invalid", coded("invite-invalid", { cause: "withdrawn" }, text));
}

/** A node can never use its own invite. The rest of this only chooses the error. */
function assertNotOwnInvite({ inviter, genesisHash }: InviteToken, { self, catalog }: TokenPorts): void {
  if (!equalBytes(inviter, self)) return;

  const { store, row } = catalog.byGenesis(genesisHash) ?? {};
  // Members stop syncing with a removed node, so its own log may never show the removal. Only `removal` does.
  const isStillMember = store?.system.isMember(self) === true && row?.removal === undefined;
  if (isStillMember) {
    const text = "this node created the invite itself: join from another node";
    throw new LatticeError("failed-precondition", coded("already-member", {}, text));
  }
  const text = reason`this node created the invite while it was a member: ${advice("ask-invite", "ask for a new one", "for a new one")}`;
  throw new LatticeError("failed-precondition", coded("invite-invalid", { cause: "withdrawn" }, text));
}
