/**
 * Creates and redeems invites (weaver.md §7).
 *
 * An invite is a random secret. The token carries the secret, and the log only its hash, so every admin can check a token
 * although none can make it again from the log. The admission of the newcomer names the hash and uses the invite up. Two
 * admins that are apart can still both accept one token; `secondUses` finds that afterwards.
 */
import {
  advice,
  bytesKey,
  type Clock,
  compareBytes,
  durationText,
  equalBytes,
  type Hash,
  hlcToMs,
  LatticeError,
  type PubKey,
  type Random,
  reason,
  sha256,
  toHex,
} from "@lattice/model";
import { scopeOf, SCOPES, type Scope } from "@lattice/net";
import type { sync } from "@lattice/proto";
import type { Store } from "@lattice/kernel";
import { blockReason, assertAdmin } from "@lattice/kernel/internal";
import { INVITE_WITHDRAWN, type JoinGrant } from "@lattice/sync";
import {
  decodeInviteToken,
  decodeStoreLink,
  encodeInviteToken,
  EXPIRES_MS_MAX,
  INVITE_DEFAULT_MS,
  inviteKey,
  type InviteState,
  type InviteToken,
  type Role,
  roleName,
  SECRET_BYTES,
} from "@lattice/systemstore";
import type { InviteRateLimiter } from "./invite-rate-limiter.ts";
import { isProven, redeem } from "../members/redemptions.ts";
import { WAIT_MS_MAX, NODE_NAME_CHARS_MAX } from "../../limits.ts";

export interface NewInvite {
  readonly role: Role;
  /** 0 means the default of seven days. */
  readonly expiresInMs: number;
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
  assertMayInvite(store, invite.role);
  const expiresMs = ports.clock.now() + (invite.expiresInMs || INVITE_DEFAULT_MS);
  if (!Number.isSafeInteger(invite.expiresInMs) || invite.expiresInMs < 0 || expiresMs > EXPIRES_MS_MAX) {
    throw new LatticeError(
      "invalid-argument",
      "the lifetime of an invite must be a whole number of milliseconds",
    );
  }
  const secret = ports.random.bytes(SECRET_BYTES);
  const secretHash = sha256(secret);
  // Release 0.1 would not know the members that writers admit.
  const membersAdmit = store.system.levelNow() > 0 && !store.roster.gives(invite.role, "admin");
  const row = {
    secretHash,
    role: invite.role,
    expiresMs: BigInt(expiresMs),
    ...(membersAdmit && { key: inviteKey(secret) }),
  };
  await store.submitSystem({ oneofKind: "invite", invite: row });
  const contacts = await ports.contacts({ membersAdmit });
  const token = encodeInviteToken({
    genesisHash: store.genesisHash,
    inviter: store.author,
    ...contacts,
    membersAdmit,
    secret,
    role: invite.role,
    expiresMs,
  });
  const helpers = (decodeInviteToken(token).helpers ?? []).map(({ peer, addresses, admits }) => ({
    peer,
    addresses,
    canAdmit: admits || (membersAdmit && store.roster.can(peer, "write")),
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
  const secretHash = sha256(decodeInviteToken(tokenText).secret);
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

/**
 * Admits a peer that has the secret of any admin's invite, or proves that. Otherwise throws the reason, which the peer is told. The
 * peer can repeat the request.
 */
export async function grantJoin(
  store: Store | undefined,
  request: sync.JoinRequest,
  ports: { peer: PubKey; clock: Clock; limiter: InviteRateLimiter; peers: () => sync.PeerAddresses[] },
): Promise<JoinGrant> {
  const { peer, clock, limiter } = ports;
  limiter.assertAllowed(peer);
  const { proof } = request;
  const secretHash = (proof?.secretHash ?? sha256(request.secret)) as Hash;
  const invite = store?.system.invites().find((candidate) => equalBytes(candidate.secretHash, secretHash));
  if (store === undefined || invite === undefined || (proof !== undefined && !isProven(store, proof, peer))) {
    limiter.noteWrong(peer);
    throw new LatticeError("invite-invalid", "the admin does not know this invite: ask for a new one");
  }
  const isOwn = equalBytes(invite.inviter, store.author);
  const admins = [invite.inviter as PubKey, ...(proof === undefined ? [store.author] : [])];
  if ((!isOwn || proof !== undefined) && !admins.every((admin) => store.roster.canGrant(admin, invite.role)))
    throw new LatticeError(
      "invite-invalid",
      "this member cannot admit you: try again when the inviter is online",
    );
  // This does not use up the invite, which remains valid after the update. Release 0.1 prints this text.
  if (request.level < store.system.levelNow())
    throw new LatticeError("permission-denied", "this store needs a newer Lattice: update, then join again");
  assertBegun(store, request.timeMs);
  const condition = conditionOf(invite, clock.now());
  const isRetry = condition === "used" && equalBytes(invite.usedBy, peer);
  const wasMember = store.system.admissionOf(peer) !== undefined;
  const block = store.gate.check("use");
  if (block !== undefined) throw new LatticeError("permission-denied", blockReason(block));
  if (!isRetry) assertAllowed(condition);
  const isStale = isRevokedSince(store, { secretHash, member: peer });
  const after = isStale ? undefined : store.system.revocationsOf(peer);
  if (store.system.isFormerMember(peer) && (isRetry || isStale))
    throw new LatticeError(
      "permission-denied",
      "this node was removed after the invite was made: ask for a new one",
    );
  const name = request.nodeName.slice(0, NODE_NAME_CHARS_MAX);
  const isSpared = request.sparesInvite === true && store.roster.can(peer, "read");
  const isDone = isRetry || isSpared;
  if (!isDone && store.gate.find("restored")) store.gate.assert("automatic-write");
  if (!isDone && store.roster.canGrant(store.author, invite.role)) {
    const admit = {
      member: peer,
      role: invite.role,
      secretHash,
      name,
      ...(after && { after }),
    };
    await store.submitSystem({ oneofKind: "admit", admit });
  } else if (!isDone && proof !== undefined) {
    if (store.system.isFormerMember(peer))
      throw new LatticeError("invite-invalid", "only an admin can let a former member back in");
    await redeem(store, proof, { member: peer, name });
  }
  if (!store.roster.can(peer, "read")) {
    throw new LatticeError(
      "permission-denied",
      "the inviter is no longer allowed to invite: ask an admin for an invite",
    );
  }
  const { intention, signature } = store.history.genesis;
  return { genesis: { body: intention.body, signature }, peers: ports.peers(), wasMember };
}

/** An invite must not lift such a revocation, or a removed member could return with a token that it has kept. */
function isRevokedSince(
  { system }: Store,
  { secretHash, member }: { secretHash: Hash; member: PubKey },
): boolean {
  const ids = system.standingOf(member)?.terms.flatMap((term) => term.revocations.map(({ id }) => id)) ?? [];
  if (ids.length === 0) return false;
  const invite = system.inviteOp(secretHash)!;
  return ids.some((id) => compareBytes(id, invite.id) > 0);
}

/**
 * Rejects a peer if the store was created more than a day ahead of the peer's clock. The store would stay
 * empty there until that time. If the peer's clock is behind, correcting it helps. If the creator's clock was
 * ahead, only a copy of the store helps.
 */
function assertBegun(store: Store, newcomerMs: number | undefined): void {
  const aheadMs = hlcToMs(store.history.genesis.intention.timestamp) - (newcomerMs ?? Infinity);
  if (aheadMs <= WAIT_MS_MAX) return;
  throw new LatticeError(
    "permission-denied",
    reason`by the clock of its creator the store begins ${durationText(aheadMs)} after your time: correct your clock if it is wrong; if not, ask for ${advice("invite-to-copy", "an invite to a copy")}`,
  );
}

function assertAllowed(condition: InviteCondition): void {
  if (condition === "used")
    throw new LatticeError("invite-used", "the invite was used by somebody else: ask for a new one");
  if (condition === "revoked") throw new LatticeError("invite-invalid", INVITE_WITHDRAWN);
  if (condition === "expired")
    throw new LatticeError("invite-expired", "the invite has expired: ask for a new one");
}
