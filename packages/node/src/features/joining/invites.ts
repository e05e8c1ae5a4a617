/**
 * Creates invites (weaver.md §7).
 *
 * An invite is a random secret. The token carries the secret, and the log only its hash, so every admin can check a token
 * although none can make it again from the log. The admission of the newcomer names the hash and uses the invite up. Two
 * admins that are apart can still both accept one token; `secondUses` finds that afterwards. In a store with people, the secret is
 * the seed of a key instead (people.md §3).
 */
import {
  bytesKey,
  equalBytes,
  LatticeError,
  toHex,
  type Clock,
  type Hash,
  type PubKey,
  type Random,
} from "@lattice/model";
import { scopeOf, SCOPES, type Scope } from "@lattice/net";
import type { Store } from "@lattice/kernel";
import { cipherOf, assertAdmin } from "@lattice/kernel/internal";
import {
  decodeInviteToken,
  decodeStoreLink,
  encodeInviteToken,
  EXPIRES_MS_MAX,
  INVITE_DEFAULT_MS,
  inviteId,
  inviteKey,
  type InviteState,
  type InviteToken,
  type Role,
  roleName,
  SECRET_BYTES,
} from "@lattice/systemstore";
import { ownActor } from "../people/actor.ts";
import { inviteStep } from "../people/key-invites.ts";

export interface NewInvite {
  readonly role: Role;
  /** 0 means the default of seven days. */
  readonly expiresInMs: number;
  /** The newcomer joins the inviter's own person. */
  readonly isForDevice?: boolean;
}

export interface MadeInvite {
  readonly token: string;
  readonly secretHash: Hash;
  readonly expiresMs: number;
  /** The token has private addresses, but no public one. */
  readonly isLocal: boolean;
  /** The widest scope of the addresses in the token. Undefined if it has none. */
  readonly scope?: Scope | undefined;
  /** The other members in the token, as far as they fit. Each admits the newcomer once it has the invite, or only relays. */
  readonly helpers: readonly { peer: PubKey; addresses: readonly string[]; canAdmit: boolean }[];
}

/** Writes an invite to a root store and returns its token. */
export async function createInvite(
  store: Store,
  invite: NewInvite,
  ports: {
    clock: Clock;
    random: Random;
    contacts: (invite: { membersAdmit: boolean }) => Promise<Pick<InviteToken, "addresses" | "helpers">>;
  },
): Promise<MadeInvite> {
  if (invite.isForDevice !== true) assertMayInvite(store, invite.role);
  const expiresMs = ports.clock.now() + (invite.expiresInMs || INVITE_DEFAULT_MS);
  if (!Number.isSafeInteger(invite.expiresInMs) || invite.expiresInMs < 0 || expiresMs > EXPIRES_MS_MAX) {
    throw new LatticeError(
      "invalid-argument",
      "the lifetime of an invite must be a whole number of milliseconds",
    );
  }
  const secret = ports.random.bytes(SECRET_BYTES);
  const isKey = store.system.hasPeople();
  const secretHash = inviteId({ secret, isKey });
  // Release 0.1 would not know the members that writers admit.
  const membersAdmit = isKey || (store.system.levelNow() > 0 && !store.roster.gives(invite.role, "admin"));
  const row = {
    secretHash,
    role: invite.role,
    expiresMs: BigInt(expiresMs),
    ...(membersAdmit && { key: inviteKey(secret) }),
  };
  if (isKey) await ownActor(store).write([inviteStep(store, { ...invite, secret, expiresMs })]);
  else await store.submitSystem({ oneofKind: "invite", invite: row });
  const contacts = await ports.contacts({ membersAdmit });
  const token = encodeInviteToken({
    genesisHash: store.genesisHash,
    inviter: store.author,
    ...contacts,
    membersAdmit,
    isKey,
    isEncrypted: cipherOf(store) !== undefined,
    secret,
    role: invite.role,
    expiresMs,
  });
  const helpers = (decodeInviteToken(token).helpers ?? []).map(({ peer, addresses, admits }) => ({
    peer,
    addresses,
    canAdmit: admits || isKey || (membersAdmit && store.roster.can(peer, "write")),
  }));
  const scopes = [contacts, ...helpers].flatMap(({ addresses }) => addresses.map(scopeOf));
  const scope = SCOPES.find((each) => scopes.includes(each));
  return { token, secretHash, expiresMs, isLocal: scope === "private", scope, helpers };
}

function assertMayInvite(store: Store, role: Role): void {
  if (store.parent !== undefined) {
    throw new LatticeError(
      "failed-precondition",
      "a child store has the same members as its root: invite to the root store",
    );
  }
  const { gate, roster, author } = store;
  gate.assert("use");
  const own = roster.roleOf(author);
  assertAdmin(store, "invite");
  if (roleName(role) === "")
    throw new LatticeError("invalid-argument", "the role must be reader, writer, admin or owner");
  if (!roster.canGrant(author, role))
    throw new LatticeError("permission-denied", `${oneOf(own)} cannot invite ${oneOf(role)}`);
}

export function oneOf(role: Role): string {
  const name = roleName(role) || "non-member";
  return `${/^[aeiou]/.test(name) ? "an" : "a"} ${name}`;
}

export type InviteCondition = "open" | "used" | "revoked" | "expired";

export function conditionOf(invite: InviteState, nowMs: number): InviteCondition {
  if (invite.usedBy.length > 0) return "used";
  if (invite.revoked) return "revoked";
  return Number(invite.expiresMs) <= nowMs ? "expired" : "open";
}

/** Finds members that were admitted with the invite of another, because two members redeemed it while they were apart. */
export function secondUses({ system }: Store): { member: PubKey; invite: InviteState }[] {
  const invites = system.invites();
  const firstUsers = new Set(invites.map(({ usedBy }) => bytesKey(usedBy)));
  return system
    .memberKeys()
    .filter((member) => !firstUsers.has(bytesKey(member)))
    .flatMap((member) => {
      const secretHash = firstInviteOf(system, member);
      if (secretHash === undefined) return [];
      return invites
        .filter((invite) => invite.usedBy.length > 0 && equalBytes(invite.secretHash, secretHash))
        .map((invite) => ({ member, invite }));
    });
}

/** Says so if this node was a member before the invite, because its user may expect to be somebody new. Otherwise empty. */
export function whyInviteAdmitsNobody({ system, roster, author }: Store, tokenText: string): string {
  const role = roster.roleOf(author);
  if (decodeStoreLink(tokenText) !== undefined || !roster.can(author, "read")) return "";
  const secretHash = inviteId(decodeInviteToken(tokenText));
  const first = firstInviteOf(system, author);
  if (first !== undefined && equalBytes(first, secretHash)) return "";
  const isUsed = system
    .invites()
    .some((each) => equalBytes(each.secretHash, secretHash) && equalBytes(each.usedBy, author));
  // This invite has readmitted a former member, so there is nothing to warn of.
  if (isUsed && system.revocationsOf(author) !== undefined) return "";
  const member = `this is the member "${system.memberName(author) || toHex(author).slice(0, 8)}" already`;
  return isUsed
    ? `${member}, now ${oneOf(role)}: the invite is used up, and admitted nobody new`
    : `${member}, ${oneOf(role)}: the invite was not used`;
}

/** The hash of the secret; undefined for the creator. */
function firstInviteOf(system: Store["system"], member: PubKey): Uint8Array | undefined {
  const op = system.op(system.admissionOf(member)!)?.op?.op;
  return op?.oneofKind === "admit"
    ? op.admit.secretHash
    : op?.oneofKind === "redeem"
      ? op.redeem.secretHash
      : undefined;
}
