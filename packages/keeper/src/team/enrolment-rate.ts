/** Limits the enrolments of a day. They pass a full quota, and each makes every later change of the members slower. */
import type { Store } from "@lattice/kernel";
import { equalBytes, LatticeError, type PubKey } from "@lattice/model";
import { ENROLMENTS_PER_PERSON_MAX, ENROLMENTS_PER_TEAM_MAX } from "../limits.ts";
import { passOf } from "../team-record.ts";
import type { Allowances } from "./allowances.ts";

/** A person's first phrase has an allowance of its own, which a stolen device cannot use up. */
export function countEnrolment(allowances: Allowances, { system }: Store, key: PubKey): void {
  const isFirstPhrase = equalBytes(system.recoveryKeyOf(key) ?? new Uint8Array(0), key);
  const limits = isFirstPhrase
    ? { [`recoveries of ${passOf(key)}`]: ENROLMENTS_PER_PERSON_MAX }
    : {
        [`enrolments of ${passOf(system.personOf(key))}`]: ENROLMENTS_PER_PERSON_MAX,
        enrolments: ENROLMENTS_PER_TEAM_MAX,
      };
  if (Object.entries(limits).some(([name, max]) => allowances.spent(name) >= max))
    throw new LatticeError(
      "resource-exhausted",
      "the keeper admits no more devices today: try again when a member is online, or tomorrow",
    );
  for (const name of Object.keys(limits)) allowances.spend(name, 1);
}
