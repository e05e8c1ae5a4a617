/**
 * Writes an invite to a team's top store, and makes the token that the user then gives to a newcomer (weaver.md §7,
 * people.md §3).
 *
 * An invite is a random secret, which only the token carries. The secret is the private half of a signing key, and the
 * inviter gives that key the invite's role. The newcomer later signs its own admission with it, so any member can let
 * it in while the inviter is offline. An invite with several `uses` lets a whole group do so. One with `isForDevice`
 * adds a device to the inviter's own *person*, the group of keys of one user.
 */
import { LatticeError, type Clock, type Hash, type Random } from "@lattice/model";
import { isForBrowsers, scopeOf, SCOPES } from "@lattice/net";
import type { Store } from "@lattice/kernel";
import { cipherOf, assertAdmin } from "@lattice/kernel/internal";
import {
  decodeInviteToken,
  encodeInviteToken,
  EXPIRES_MS_MAX,
  INVITE_DEFAULT_MS,
  inviteId,
  type InviteToken,
  type Role,
  roleName,
  SECRET_BYTES,
  TICKET_USES_MAX,
} from "@lattice/systemstore";
import { assertMigrated } from "../people/migration/assert-migrated.ts";
import { ownActor } from "../people/actor.ts";
import { inviteStep } from "../people/key-invites.ts";
import type { People } from "../people/people.ts";
import { roleWithArticle } from "../people/role-words.ts";
import type { MadeInvite, NewInvite } from "../people/invite-types.ts";

interface InvitePorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly people: Pick<People, "name">;
  /** Returns this node's addresses, and the other members for the token. It is called when the invite is in the log. */
  readonly contacts: () => Promise<Pick<InviteToken, "addresses" | "helpers">>;
}

/** An invite that is checked, and has its secret. */
interface CheckedInvite extends NewInvite {
  readonly secret: Uint8Array;
  /** The id of the invite in the log. */
  readonly secretHash: Hash;
  readonly expiresMs: number;
  readonly uses: number;
}

export async function createInvite(store: Store, invite: NewInvite, ports: InvitePorts): Promise<MadeInvite> {
  // Any member may add a device to its own person. `People.addDevice` has made the checks for such an invite.
  if (invite.isForDevice !== true) assertMayInvite(store, invite.role);
  assertUses(store, invite);
  const checked = checkInvite(invite, ports);
  // A store of an earlier release takes no new invite until an admin's node has *migrated* it to today's rules.
  assertMigrated(store);
  await ownActor(store).write([inviteStep(store, checked)]);

  const contacts = await ports.contacts();
  const token = encodeToken(store, checked, { ...contacts, inviterName: givenName(store, ports) });

  // The token is decoded again, because it may have room for only some of the `helpers`, the other members that it
  // names.
  const { secretHash, expiresMs } = checked;
  const helpers = decodeInviteToken(token).helpers ?? [];
  const allAddresses = [contacts, ...helpers].flatMap(({ addresses }) => addresses);
  const scopes = allAddresses.map(scopeOf);
  // A scope says from where an address is reachable: "public", "private" or "machine", which is the order of `SCOPES`.
  // The caller tells the user if the token works only nearby. `isLocal` means in the local network, so it is false for
  // a token that works only on this machine.
  const scope = SCOPES.find((each) => scopes.includes(each));
  const isForPages = allAddresses.some(isForBrowsers);
  return { token, secretHash, expiresMs, isLocal: scope === "private", isForPages, scope, helpers };
}

function checkInvite(invite: NewInvite, { clock, random }: InvitePorts): CheckedInvite {
  const { expiresInMs, uses = 1 } = invite;
  // A lifetime of 0 asks for the default.
  const expiresMs = clock.now() + (expiresInMs || INVITE_DEFAULT_MS);
  if (!Number.isSafeInteger(expiresInMs) || expiresInMs < 0 || expiresMs > EXPIRES_MS_MAX) {
    throw new LatticeError(
      "invalid-argument",
      "the lifetime of an invite must be a whole number of milliseconds",
    );
  }

  const secret = random.bytes(SECRET_BYTES);
  return { ...invite, secret, secretHash: inviteId({ secret, isKey: true }), expiresMs, uses };
}

/** Anyone can read the name in a token. So it is never that of a device, which may be a host name that nobody chose. */
function givenName({ system, author }: Store, { people }: InvitePorts): string {
  // A store does not note the person's name if the first device has the same name. The name that this node has saved is
  // used then.
  return system.isPersonNamed(author) ? system.personName(author) : people.name;
}

function encodeToken(
  store: Store,
  { secret, role, expiresMs, uses, isForDevice }: CheckedInvite,
  { inviterName, ...contacts }: Pick<InviteToken, "addresses" | "helpers"> & { inviterName: string },
): string {
  const { genesisHash, author, system } = store;
  // An empty person says that the newcomer founds one.
  const person = isForDevice === true ? system.personOf(author) : new Uint8Array(0);
  return encodeInviteToken({
    genesisHash,
    inviter: author,
    ...contacts,
    // Invites of earlier releases may lack these two: any member lets the newcomer in, and the secret is a signing key.
    membersAdmit: true,
    isKey: true,
    uses,
    person,
    // An invite for a device leaves the names out: its user knows both, and it may become the link of an account.
    ...(isForDevice !== true && { teamName: system.name(), inviterName }),
    isEncrypted: cipherOf(store) !== undefined,
    secret,
    role,
    expiresMs,
  });
}

function assertUses({ roster }: Store, { uses = 1, role }: NewInvite): void {
  if (!Number.isInteger(uses) || uses < 1 || uses > TICKET_USES_MAX)
    throw new LatticeError("invalid-argument", `an invite can admit 1 to ${TICKET_USES_MAX} people`);
  // Every admin must be able to revoke an invite for a group. An admin can revoke any reader or writer, but not an
  // admin that is older than itself.
  if (uses > 1 && roster.gives(role, "admin"))
    throw new LatticeError("invalid-argument", "an invite for a group admits only readers or writers");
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
  assertAdmin(store, "invite");

  const isKnownRole = roleName(role) !== "";
  if (!isKnownRole)
    throw new LatticeError("invalid-argument", "the role must be reader, writer, admin or owner");
  if (!roster.canGrant(author, role))
    throw new LatticeError(
      "permission-denied",
      `${roleWithArticle(roster.roleOf(author))} cannot invite ${roleWithArticle(role)}`,
    );
}
