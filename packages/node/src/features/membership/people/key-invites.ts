/**
 * Builds the op that creates an invite, and reads back whom an invite admits (people.md §3, §6).
 *
 * The secret in an invite's token is the private half of a key. The inviter admits that key with the invite's role, and
 * the node that joins, the *newcomer*, signs its own admission with it.
 *
 * A *person* is the group of keys of one user. Like any key, the invite's key signs a *consent*: its agreement to
 * belong to a person. That is the inviter's person if the invite adds a device. Otherwise the invite's key is its own
 * person, and its user founds a new one.
 */
import type { Store } from "@lattice/kernel";
import { assert, defined, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { inviteSigner, KeyKind, type Role, type InviteState, type SystemState } from "@lattice/systemstore";
import { admission } from "./enrolment.ts";
import type { Step } from "./key-chain.ts";

/** The admission that creates an invite. */
export function inviteStep(
  { system, genesisHash, author }: Store,
  invite: {
    secret: Uint8Array;
    role: Role;
    expiresMs: number;
    isForDevice?: boolean | undefined;
    uses: number;
  },
): Step {
  const signer = inviteSigner(invite.secret);
  const person = invite.isForDevice === true ? system.personOf(author) : signer.publicKey;
  const fields = {
    kind: KeyKind.INVITE,
    expiresMs: BigInt(invite.expiresMs),
    uses: invite.uses,
  };
  return admission(signer, { genesisHash, person, role: invite.role }, fields);
}

/**
 * Returns the consent in the invite's admission, which tells a newcomer the person that it joins. The key must be that
 * of an invite which the system table lists.
 */
export function consentOfInvite(system: SystemState, key: PubKey): weaver.Consent {
  const { id } = defined(system.inviteTermOf(key), "a listed invite has a grant");
  const { op } = defined(system.op(id as IntentionId)?.op, "the op of a grant is kept");
  assert(op.oneofKind === "admit", "only an admission makes a key an invite");
  return defined(op.admit.consent, "a key becomes an invite only with its consent");
}

/**
 * Whether the invite adds a device to its maker's person. Only then does its *grant*, the op that gave it a role, name
 * a `person`.
 */
export function isForDevice(system: SystemState, { key }: Pick<InviteState, "key">): boolean {
  return key !== undefined && system.inviteTermOf(key as PubKey)?.person !== undefined;
}
