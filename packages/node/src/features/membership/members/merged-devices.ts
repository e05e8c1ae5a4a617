/**
 * Finds the devices that have moved from one person into another, as a merge of two persons makes them (accounts.md).
 *
 * Such a device has two grants. Its rows from before the merge belong to the *former person*, and count only under the
 * first grant. So a cut of that person's admission takes those rows, although the device keeps its role.
 */
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { mayWrite, Role, type SystemState } from "@lattice/systemstore";

export interface MergedDevice {
  readonly key: PubKey;
  /** The first key of the former person. It has revoked the device there. */
  readonly formerPerson: PubKey;
  /** The id of the device's grant in that person, and the consent that it has. */
  readonly grantId: Uint8Array;
  readonly consent: weaver.Consent;
}

/** Only devices that could write in the former person are listed. */
export function mergedDevices(system: SystemState): MergedDevice[] {
  return system.allKeys().flatMap((key) => {
    const grant = system.standingOf(key)?.terms.find((term) => isEndedByMerge(system, key, term));
    const op = grant && system.op(grant.id as IntentionId)?.op?.op;
    const consent = op?.oneofKind === "admit" ? op.admit.consent : undefined;
    if (grant === undefined || consent === undefined) return [];
    return { key, formerPerson: consent.person as PubKey, grantId: grant.id, consent };
  });
}

function isEndedByMerge(
  system: SystemState,
  key: PubKey,
  { person, role, revocations }: weaver.Term,
): boolean {
  if (person === undefined || equalBytes(person, system.personOf(key)) || !mayWrite(role)) return false;
  return revocations.some((each) => each.role === Role.UNSPECIFIED && equalBytes(each.by, person));
}
