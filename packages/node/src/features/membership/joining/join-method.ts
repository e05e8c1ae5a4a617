/**
 * Reads what a caller of `Node.join` asks for. The caller gives the text of a token and `JoinChoices`. Most of the
 * choices apply to only one kind of token, so this file turns both into a `JoinMethod`, on which the join then acts.
 *
 * A token is an *invite*, whose secret admits a newcomer, or a *link*, which only says how to reach the members of a
 * store. A *recovery* makes this node a device of a person who is a member already, with that person's recovery phrase.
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
   * With an invite: the phrase of this node's person. If the store has readmitted that person, the join becomes a
   * recovery.
   */
  readonly ownPhrase?: string | undefined;
  /** With a phrase: accepts a member that lacks changes which the link knows. */
  readonly force?: boolean | undefined;
  /**
   * With a link, true says that another device has admitted this node, so it has no earlier writes to wait for.
   * With an invite, false says that this node was a member before.
   */
  readonly isNew?: boolean | undefined;
  /** With a phrase: removes no device to make room. An account does that in all its teams together. */
  readonly sparesDevices?: boolean | undefined;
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
   * A member finds its store again. `isNew` says that another device has only just admitted this node, or is about to.
   */
  | { readonly kind: "link"; readonly token: Link; readonly isNew: boolean }
  | ({ readonly kind: "recovery"; readonly token: Link } & Recovering)
  /**
   * The second attempt after an `invite`, if the store has readmitted this node's person. The invite only names whom to
   * ask.
   */
  | ({ readonly kind: "recovery-by-invite" } & Invited & Recovering);

interface Invited {
  readonly token: InviteToken;
  /** False if this node was a member before. It must then not enrol, that is, sign its own admission as a new key. */
  readonly mayEnrol: boolean;
}

export interface Recovering {
  readonly phrase: string;
  /**
   * The latest changes of the members that the link knows. A copy without them may hide a removal, so it is refused.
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
  assertTicket(token, ports);
  assertNotOwnInvite(token, ports);
  if (phrase !== undefined) {
    const said = reason`a recovery phrase needs a link, and this is an invite: ask any member to ${advice("make-link", "make a link")}`;
    throw new LatticeError("invalid-argument", coded("link-needed", {}, said));
  }
  return token;
}

export function methodOf(
  token: InviteToken | Link,
  { phrase, force, isNew, sparesDevices }: JoinChoices,
): JoinMethod {
  const makesRoom = sparesDevices !== true;
  if (isInvite(token)) {
    const mayEnrol = isNew !== false;
    // `readToken` refuses a caller's phrase with an invite. Only the join's second attempt passes one, from
    // `ownPhrase`. An invite has no `heads`.
    if (phrase === undefined) return { kind: "invite", token, mayEnrol };
    return { kind: "recovery-by-invite", token, mayEnrol, phrase, heads: [], makesRoom };
  }

  if (phrase === undefined) return { kind: "link", token, isNew: isNew === true };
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

/** Only a ticket has a number of uses. */
function assertTicket({ uses, genesisHash }: InviteToken, { self, catalog }: TokenPorts): void {
  if (uses !== undefined) return;
  const text = reason`the invite is from an earlier Lattice: ${advice("ask-invite", "ask for a new one", "for a new one")} from an updated device`;
  // An app that opens its store with a saved invite must learn of its removal, as it does from a member with a ticket.
  const { store, row } = catalog.byGenesis(genesisHash) ?? {};
  const isOut = row?.removal !== undefined || store?.system.isFormerMember(self) === true;
  if (isOut && row?.leaving === undefined)
    throw new LatticeError("permission-denied", coded("removed", {}, text));
  throw new LatticeError("invite-invalid", coded("invite-invalid", { cause: "withdrawn" }, text));
}

/** A node can never use its own invite. The rest of this only chooses the error. */
function assertNotOwnInvite({ inviter, genesisHash }: InviteToken, { self, catalog }: TokenPorts): void {
  if (!equalBytes(inviter, self)) return;

  const { store, row } = catalog.byGenesis(genesisHash) ?? {};
  // A removed node may never get its revocation. `removal` then has the refusal that a member has sent instead.
  const isStillMember = store?.system.isMember(self) === true && row?.removal === undefined;
  if (isStillMember) {
    const text = "this node created the invite itself: join from another node";
    throw new LatticeError("failed-precondition", coded("already-member", {}, text));
  }
  const text = reason`this node created the invite while it was a member: ${advice("ask-invite", "ask for a new one", "for a new one")}`;
  throw new LatticeError("failed-precondition", coded("invite-invalid", { cause: "withdrawn" }, text));
}
