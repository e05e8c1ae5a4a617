/**
 * Finds the devices that would keep their role but lose their older rows, when an admin is removed as of an earlier
 * time (accounts.md). The user is then warned, or can keep those rows. Core.
 *
 * A *person* is a group of keys, named by its first one. Say Cara has joined twice, with her laptop and with her phone,
 * and so is two persons. A *merge* moves the phone into the laptop's person, so the phone has two grants of a role. Its
 * earlier rows belong to the *former person*, and count only under the first grant.
 *
 * Now Ann removes the admin who has admitted the former person, as of a time before that admission. That *cuts* the
 * first grant: it no longer counts. The phone keeps its role, but its earlier rows are gone.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { mayWrite, Role, type SystemState } from "@lattice/systemstore";
import { admitOpOf, grantsOf, type Grant } from "../key-checks.ts";
import type { RevocationPlan } from "./revocation-plan.ts";

interface MergedDevice {
  /** The device that has moved. */
  readonly key: PubKey;
  /** The first key of the former person. It has revoked the device there. */
  readonly formerPerson: PubKey;
  /** The device's signed agreement to belong to that person. */
  readonly consent: weaver.Consent;
}

/**
 * Only devices that could write in the former person are listed. Without a time, `sinceMs`, a revocation cuts no grant
 * that this node has. A device that is revoked itself, a *target*, is left out.
 */
export function cutMergedDevices(plan: RevocationPlan): MergedDevice[] {
  const { system } = plan.root;
  if (plan.request.sinceMs === undefined) return [];
  return system.allKeys().flatMap((key) => {
    const grant = grantsOf(system, key).find((each) => isEndedByMerge(system, key, each));
    const consent = admitOpOf(system, grant)?.consent;
    if (consent === undefined || plan.isTarget(key)) return [];
    const survives = plan.grantsLeft(key).some(({ id }) => equalBytes(id, grant!.id));
    return survives ? [] : { key, formerPerson: consent.person as PubKey, consent };
  });
}

/** Whether the grant let the key write in another person than its present one, whose first key has removed it. */
function isEndedByMerge(system: SystemState, key: PubKey, { person, role, revocations }: Grant): boolean {
  if (person === undefined || equalBytes(person, system.personOf(key)) || !mayWrite(role)) return false;
  return revocations.some((each) => each.role === Role.UNSPECIFIED && equalBytes(each.by, person));
}
