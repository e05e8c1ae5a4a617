/**
 * What all changes of a role share: the request, the outcome, and the two simple ops, a grant and a step down.
 *
 * A *person* is a group of keys: devices, recovery keys and invites. Each key has its own role, and `Role.UNSPECIFIED`
 * is no role at all. Taking a role from another key is a revocation, which `Revoker` writes. Its *cut* names the key's
 * last writes that still count. A *step down* is the op with which a key lowers its own role.
 *
 * The *actor* signs the ops. It is this node, `root.author`, or the recovery key that the user's phrase opens. `root`
 * is the store that lists the members.
 */
import { LatticeError, reason, type PubKey, type Random, type Reason } from "@lattice/model";
import { assertEffect, type Store } from "@lattice/kernel";
import { askAdmin } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import { NONCE_BYTES, Role } from "@lattice/systemstore";
import type { Risk } from "../../copies/custody/risk.ts";
import { roleWithArticle } from "../people/role-words.ts";
import type { Actor } from "../people/actor.ts";
import { grantStep, isUnconfirmed, presentKeys } from "../people/grants.ts";
import { systemStep } from "../people/key-chain.ts";
import { isDevice, isSamePerson } from "./key-checks.ts";
import type { CutPreview } from "./preview/preview-cut.ts";
import type { Revoked } from "./revoker.ts";

export interface RoleRequest {
  /** Any key of the person. */
  readonly member: PubKey;
  /** The new role. `Role.UNSPECIFIED` removes the member. */
  readonly role: Role;
  /** Also cuts the member's writes from this time on. */
  readonly sinceMs?: number | undefined;
  /** Admits again the people that the member has admitted since `sinceMs`. */
  readonly keepsAdmitted?: boolean | undefined;
  /**
   * Lets those people lose their role. Without this, `keepsAdmitted` or `force`, a change that concerns such
   * people is refused.
   */
  readonly evictsAdmitted?: boolean | undefined;
  /**
   * For a theft: the sync before the change leaves out the member, and the change goes ahead even if people whom the
   * member has admitted lose their role.
   */
  readonly force?: boolean | undefined;
  /** Only checks the change, and returns what it would do. */
  readonly isDryRun?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** The recovery phrase of this node's person. Its key then signs the change, and not this node's. */
  readonly phrase?: string | undefined;
  /**
   * A removed device takes along a recovery phrase that it has added, which may be a thief's or the user's new one. The
   * user must normally give their earlier phrase to confirm that. This allows it without.
   */
  readonly withoutPhrase?: boolean | undefined;
  /** Removes only this device and those that it has added, except `keep` and this node. */
  readonly device?: { readonly keep: readonly PubKey[] } | undefined;
}

export interface RoleOutcome extends Omit<Revoked, "cut" | "warnings"> {
  /** The role before the change. */
  readonly from: Role;
  readonly to: Role;
  /** What the cut keeps and drops. Present only if a role is taken from another key. */
  readonly cut?: CutPreview;
  /** The devices whose role changes. */
  readonly devices: readonly PubKey[];
  readonly warnings?: readonly Reason[];
  /**
   * The child stores and files that only the removed devices were known to hold. Only `RoleChanges.remove` sets this.
   * Unless it was a dry run, this node has fetched them.
   */
  readonly atRisk?: readonly Risk[];
}

/** A request together with the key that signs it, and with whether the sync before it has succeeded. */
export type Acting = RoleRequest & { readonly actor: Actor; readonly isSynced: boolean };

/**
 * Gives the keys a role, and returns the devices among those that get it. A `consent` is a key's signed agreement to
 * belong to a person, and puts it there. Without one, each key stays in its person.
 *
 * It skips a device of another person that is *unconfirmed*: it has joined with an invite, and no key of its person has
 * vouched for it yet. Anybody who has seen that invite could have added it. A device of this node's own person is not
 * skipped, because this grant vouches for it.
 */
export async function grantRole(
  root: Store,
  all: readonly PubKey[],
  request: Pick<Acting, "actor" | "role" | "isDryRun"> & { readonly consent?: weaver.Consent | undefined },
): Promise<PubKey[]> {
  const { system, roster } = root;
  const { actor, role, consent } = request;
  const keys = all.filter((key) => !isUnconfirmed(system, key) || isOwnPerson(root, key));
  if (!roster.canGrant(actor.key, role)) {
    const who = role === Role.OWNER ? "an owner" : "an admin or an owner";
    throw new LatticeError(
      "permission-denied",
      reason`${roleWithArticle(roster.roleOf(actor.key))} cannot make anybody ${roleWithArticle(role)}: ${askAdmin(who)}`,
    );
  }

  if (request.isDryRun !== true) {
    const ids = await actor.write(keys.map((key) => grantStep(system, key, { role, consent })));
    // `assertEffect` throws if a grant has no effect. That is not an error if the key has the role anyway.
    for (const [at, key] of keys.entries())
      if (!roster.hasRole(key, role)) assertEffect(root, { id: ids[at]! });
  }
  return keys.filter((key) => isDevice(system, key));
}

/** Lowers the actor's own role. */
export async function stepDownAs(
  root: Store,
  actor: Actor,
  { role, random }: { role: Role; random: Random },
): Promise<void> {
  // The nonce gives the step down a unique name, by which a later grant can say that it no longer applies.
  const nonce = random.bytes(NONCE_BYTES);
  // Only a step down that another member writes for a reader needs a signature of its own.
  const stepDown = { member: actor.key, role, nonce, signature: new Uint8Array(0) };
  const ids = await actor.write([systemStep({ oneofKind: "stepDown", stepDown })]);
  for (const id of ids) assertEffect(root, { id });
}

/** The highest role among the keys of the member's person. Their roles can differ, as after concurrent changes. */
export function roleOfPerson({ system }: Store, member: PubKey): Role {
  return Math.max(Role.UNSPECIFIED, ...presentKeys(system, member).map((key) => system.roleNow(key)));
}

export function isOwnPerson({ system, author }: Store, member: PubKey): boolean {
  return isSamePerson(system, member, author);
}

/** The keys that are devices and have a role. `isMember` holds only for those, and not for recovery keys or invites. */
export function devicesAmong({ system }: Store, keys: readonly PubKey[]): PubKey[] {
  return keys.filter((key) => system.isMember(key));
}
