/** What all changes of a role share: the request, the outcome, a grant and a step down. */
import { equalBytes, LatticeError, reason, type PubKey, type Random, type Reason } from "@lattice/model";
import { assertEffect, type Store } from "@lattice/kernel";
import { askAdmin } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import { KeyKind, NONCE_BYTES, Role } from "@lattice/systemstore";
import type { Risk } from "../../copies/custody/risk.ts";
import { oneOf } from "../people/role-words.ts";
import type { Actor } from "../people/actor.ts";
import { grantStep, isUnconfirmed, presentKeys } from "../people/grants.ts";
import { systemStep } from "../people/key-chain.ts";
import type { CutPreview } from "./preview/preview-cut.ts";
import type { Revoked } from "./revoker.ts";

export interface RoleRequest {
  /** Any key of the person. */
  readonly member: PubKey;
  /** None removes the member. */
  readonly role: Role;
  /** Also cuts the member's writes from this time on. */
  readonly sinceMs?: number | undefined;
  /** Admits again those that the member has admitted since then. */
  readonly keepsAdmitted?: boolean | undefined;
  /** Lets them lose their role. Without this, `keepsAdmitted` or `force`, a change that concerns such people is refused. */
  readonly evictsAdmitted?: boolean | undefined;
  readonly force?: boolean | undefined;
  readonly isDryRun?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Acts with the recovery key of this node's person. */
  readonly phrase?: string | undefined;
  /** Removes only this device and those that it has added, except `keep` and this node. */
  readonly device?: { readonly keep: readonly PubKey[] } | undefined;
}

export interface RoleOutcome extends Omit<Revoked, "cut" | "warnings"> {
  readonly from: Role;
  readonly to: Role;
  /** Only if a role is taken from another key. */
  readonly cut?: CutPreview;
  /** The devices whose role changes. */
  readonly devices: readonly PubKey[];
  readonly warnings?: readonly Reason[];
  /** Only from `remove`: what no other member was known to hold. Unless it was a dry run, this node holds it now. */
  readonly atRisk?: readonly Risk[];
}

export type Acting = RoleRequest & { readonly actor: Actor; readonly isSynced: boolean };

export const NO_REVOCATION = { raisesFence: false, outdated: [] };

/** Returns the devices among the keys. */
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
      reason`${oneOf(roster.roleOf(actor.key))} cannot make anybody ${oneOf(role)}: ${askAdmin(who)}`,
    );
  }
  if (request.isDryRun !== true) {
    const ids = await actor.write(keys.map((key) => grantStep(system, key, { role, consent })));
    for (const [at, key] of keys.entries())
      if (!roster.hasRole(key, role)) assertEffect(root, { id: ids[at]! });
  }
  return keys.filter((key) => system.kindOf(key) === KeyKind.UNSPECIFIED);
}

export async function stepDownAs(
  root: Store,
  actor: Actor,
  { role, random }: { role: Role; random: Random },
): Promise<void> {
  const nonce = random.bytes(NONCE_BYTES);
  const stepDown = { member: actor.key, role, nonce, signature: new Uint8Array(0) };
  for (const id of await actor.write([systemStep({ oneofKind: "stepDown", stepDown })]))
    assertEffect(root, { id });
}

/** The highest role of its keys. They differ only after changes at the same time. */
export function roleOfPerson({ system }: Store, member: PubKey): Role {
  return Math.max(Role.UNSPECIFIED, ...presentKeys(system, member).map((key) => system.roleNow(key)));
}

export function isOwnPerson({ system, author }: Store, member: PubKey): boolean {
  return equalBytes(system.personOf(member), system.personOf(author));
}

export function devicesAmong({ system }: Store, keys: readonly PubKey[]): PubKey[] {
  return keys.filter((key) => system.isMember(key));
}
