/**
 * The rule for an invite of level 3, which is the first key of its user's person (people.md §6). It must never change; see
 * invites.ts. Core.
 */
import { equalBytes } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind } from "../people/consent.ts";

/**
 * Whether an op with this consent counts under an invite of this person. A closing keeps a whole use, so that must not
 * hide another invite, a stranger or a revocation.
 */
export function isEnrolment(consent: weaver.Consent | undefined, person: Uint8Array): boolean {
  return consent !== undefined && consent.kind !== KeyKind.INVITE && equalBytes(consent.person, person);
}
