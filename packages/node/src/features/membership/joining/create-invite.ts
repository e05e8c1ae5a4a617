/**
 * Creates invites (weaver.md §7).
 *
 * An invite is a random secret. The token carries the secret, and the log only its hash, so every admin can check a token
 * although none can make it again from the log. The admission of the newcomer names the hash and uses the invite up. Two
 * admins that are apart can still both accept one token; `secondUses` finds that afterwards. In a store with people, the secret is
 * the seed of a key instead (people.md §3).
 */
import { advice, LatticeError, reason, type Clock, type Random } from "@lattice/model";
import { isForBrowsers, scopeOf, SCOPES } from "@lattice/net";
import type { Store } from "@lattice/kernel";
import { cipherOf, assertAdmin } from "@lattice/kernel/internal";
import {
  decodeInviteToken,
  encodeInviteToken,
  EXPIRES_MS_MAX,
  INVITE_DEFAULT_MS,
  inviteId,
  inviteKey,
  type InviteToken,
  type Role,
  roleName,
  SECRET_BYTES,
  TICKET_LEVEL,
  TICKET_USES_MAX,
} from "@lattice/systemstore";
import { ownActor } from "../people/actor.ts";
import { inviteStep } from "../people/key-invites.ts";
import { oneOf } from "../people/role-words.ts";
import type { MadeInvite, NewInvite } from "../people/invite-types.ts";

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
  assertUses(store, invite);
  const uses = store.system.hasTickets() && { uses: invite.uses ?? 1 };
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
  if (isKey)
    await ownActor(store).write([
      inviteStep(store, { ...invite, uses: undefined, ...uses, secret, expiresMs }),
    ]);
  else await store.submitSystem({ oneofKind: "invite", invite: row });
  const contacts = await ports.contacts({ membersAdmit });
  const token = encodeInviteToken({
    genesisHash: store.genesisHash,
    inviter: store.author,
    ...contacts,
    membersAdmit,
    isKey,
    ...uses,
    ...(isKey && {
      person: invite.isForDevice === true ? store.system.personOf(store.author) : new Uint8Array(0),
    }),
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
  const isForPages = [contacts, ...helpers].some(({ addresses }) => addresses.some(isForBrowsers));
  return { token, secretHash, expiresMs, isLocal: scope === "private", isForPages, scope, helpers };
}

function assertUses({ system, roster }: Store, { uses = 1, role }: NewInvite): void {
  if (!Number.isInteger(uses) || uses < 1 || uses > TICKET_USES_MAX)
    throw new LatticeError("invalid-argument", `an invite can admit 1 to ${TICKET_USES_MAX} people`);
  // Every admin must outrank the ticket, so that each can close it.
  if (uses > 1 && roster.gives(role, "admin"))
    throw new LatticeError("invalid-argument", "an invite for a group admits only readers or writers");
  if (uses > 1 && !system.hasTickets())
    throw new LatticeError(
      "failed-precondition",
      reason`an invite for a group needs level ${TICKET_LEVEL} of the store: once all members are updated, ${advice("upgrade", "upgrade the store")}`,
    );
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
