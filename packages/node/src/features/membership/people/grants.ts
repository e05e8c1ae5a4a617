/** Gives a role to all keys of a person (people.md §5). */
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { DEVICES_MAX, KeyKind, leadingTerm, Role, type SystemState } from "@lattice/systemstore";
import { systemStep, type Step } from "./key-chain.ts";

const NOTHING = new Uint8Array(0);

/** The keys that a person's role applies to, oldest first. A promotion in this order keeps their ranks. */
export function presentKeys(system: SystemState, member: PubKey): PubKey[] {
  return lastingKeys(system, member).filter((key) => system.roleNow(key) !== Role.UNSPECIFIED);
}

/** The present and former keys of a person, without invites. */
export function lastingKeys(system: SystemState, member: PubKey): PubKey[] {
  return system.keysOf(member).filter((key) => system.kindOf(key) !== KeyKind.INVITE);
}

interface Granting extends Partial<Pick<weaver.Admit, "secretHash" | "name" | "after">> {
  readonly role: Role;
  /** Default: the one with which the key is in its person. */
  readonly consent?: weaver.Consent | undefined;
  /** The key becomes a person of its own. */
  readonly isAlone?: boolean;
  /** Its revocations apply to this grant too. */
  readonly liftsNothing?: boolean;
}

export function grantStep(
  system: SystemState,
  member: PubKey,
  { isAlone, liftsNothing, consent: given, ...fields }: Granting,
): Step {
  const after = liftsNothing === true ? undefined : system.revocationsOf(member);
  const consent = isAlone === true ? undefined : (given ?? consentOf(system, member));
  const admit = {
    member,
    secretHash: NOTHING,
    name: "",
    ...fields,
    ...(after && { after }),
    ...(consent && { consent }),
  };
  return systemStep({ oneofKind: "admit", admit });
}

function consentOf(system: SystemState, key: PubKey): weaver.Consent | undefined {
  const standing = system.standingOf(key);
  const { person = key, kind } = (standing && leadingTerm(standing)) ?? {};
  if (kind === undefined && equalBytes(person, key)) return undefined;
  for (const term of standing!.terms) {
    const op = system.op(term.id as IntentionId)?.op?.op;
    if (op?.oneofKind === "admit" && term.kind === kind && equalBytes(term.person ?? key, person))
      return op.admit.consent;
  }
  return undefined;
}

/** Whether only its own person can give the key a role in that person. */
export function isUnconfirmed(system: SystemState, key: PubKey): boolean {
  const standing = system.standingOf(key);
  return (standing && leadingTerm(standing))?.isUnconfirmed === true;
}

/** How many more devices of this node's person would sync. With tickets, recovery keys take places too. */
export function freePlaces({ system, author }: { system: SystemState; author: PubKey }): number {
  const phraseCount = system.hasTickets() ? system.recoveryKeysOf(author).length : 0;
  return DEVICES_MAX - system.devicesOf(author).length - phraseCount;
}
