/**
 * Lists the keys of a user, and builds the op that gives one of them a role, for promotions and for the return of
 * former members (people.md §1, §5).
 *
 * A *person* is the group of keys of one user: devices, invites, and the *recovery keys* that a phrase opens. A *grant*
 * is an op that gives one key a role. So a promotion, or the return of a former member, takes one grant for each key. A
 * grant keeps a key in its person only if it repeats the key's *consent*, which is its signed agreement to belong to
 * that person. The system table calls a grant that counts a `Term`.
 */
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { DEVICES_MAX, KeyKind, leadingTerm, Role, type SystemState } from "@lattice/systemstore";
import { systemStep, type Step } from "./key-chain.ts";

const NOTHING = new Uint8Array(0);

/**
 * The devices and recovery keys of a person that have a role, oldest first. A key with an earlier grant *ranks* higher,
 * and can remove the later keys of its person. A promotion in this order keeps those ranks.
 */
export function presentKeys(system: SystemState, member: PubKey): PubKey[] {
  return devicesAndRecoveryKeys(system, member).filter((key) => system.roleNow(key) !== Role.UNSPECIFIED);
}

/** The present and former devices and recovery keys of a person, oldest first. Its invites are left out. */
export function devicesAndRecoveryKeys(system: SystemState, member: PubKey): PubKey[] {
  return system.keysOf(member).filter((key) => system.kindOf(key) !== KeyKind.INVITE);
}

/** `secretHash` marks an invite as used by this grant, and `name` names the key. */
interface Granting extends Partial<Pick<weaver.Admit, "secretHash" | "name" | "after">> {
  /** The role that the key gets. */
  readonly role: Role;
  /** Default: the consent with which the key is in its person now. */
  readonly consent?: weaver.Consent | undefined;
  /** The grant has no consent, so the key becomes a person of its own. */
  readonly isAlone?: boolean;
  /**
   * By default, a grant *lifts* the key's revocations so far: they do not apply to it, so a former member is back. With
   * this flag they still apply, so that, say, an old invite cannot undo a demotion.
   */
  readonly liftsNothing?: boolean;
}

export function grantStep(
  system: SystemState,
  member: PubKey,
  { isAlone, liftsNothing, consent: given, ...fields }: Granting,
): Step {
  // `after` names the revocations that do not apply to this grant. With `liftsNothing`, a caller may pass its own list
  // in `fields`. So `after` is spread below only if it is defined.
  const after = liftsNothing === true ? undefined : system.revocationsOf(member);
  const consent = isAlone === true ? undefined : (given ?? consentOf(system, member));
  const admit = {
    member,
    // The format requires these two. Empty, they redeem no invite and give no name.
    secretHash: NOTHING,
    name: "",
    ...fields,
    ...(after && { after }),
    ...(consent && { consent }),
  };
  return systemStep({ oneofKind: "admit", admit });
}

/** Finds the consent in an earlier admission of the key. A device that is its own person needs none. */
function consentOf(system: SystemState, key: PubKey): weaver.Consent | undefined {
  // A term has no `person` if the key is its own person, and no `kind` if the key is a device.
  const { person = key, kind } = leadingTermOf(system, key) ?? {};
  if (kind === undefined && equalBytes(person, key)) return undefined;

  // A consent names a person and a kind, and a thief can make a key consent to others. So it must match both.
  for (const term of system.standingOf(key)!.terms) {
    const op = system.op(term.id as IntentionId)?.op?.op;
    if (op?.oneofKind === "admit" && term.kind === kind && equalBytes(term.person ?? key, person))
      return op.admit.consent;
  }
  return undefined;
}

/**
 * Whether the key has joined its person with an invite, and no key of that person has vouched for it yet. They do that
 * when they *close* the invite: they revoke it, and name the admission that counts. Anybody who has seen the invite
 * could have joined, so until then only its own person can give the key a further role.
 */
export function isUnconfirmed(system: SystemState, key: PubKey): boolean {
  return leadingTermOf(system, key)?.isUnconfirmed === true;
}

/** The grant that gives the key its rank, or else its last one. Undefined if it has none that counts. */
function leadingTermOf(system: SystemState, key: PubKey): weaver.Term | undefined {
  const standing = system.standingOf(key);
  return standing && leadingTerm(standing);
}

/**
 * How many more devices of this node's person the members would sync with. Recovery keys count towards that limit too.
 */
export function freeDeviceSlots({ system, author }: { system: SystemState; author: PubKey }): number {
  const phraseCount = system.recoveryKeysOf(author).length;
  return DEVICES_MAX - system.devicesOf(author).length - phraseCount;
}
