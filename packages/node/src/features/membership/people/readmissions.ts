/**
 * Recognizes people who come back to a root store after they have left or were removed (people.md §5).
 *
 * A former member may ask to join on a device that the store has never seen. It is then known only by the *tag* of its
 * recovery phrase: a hash that the request carries, and that the log has beside each recovery key. A `Term` is one
 * grant of a role to a key.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import { KeyKind, remainingRole, Role, type SystemState } from "@lattice/systemstore";
import { recoveryKeysWith, recoveryOf } from "./boxes.ts";
import { hasGoneAlone } from "./has-gone-alone.ts";

/**
 * The recovery key with this tag that a readmission of its person would bring back. Undefined if a present key has the
 * tag. Anybody can copy a tag, so it proves nothing.
 */
export function formerPhraseWith(system: SystemState, tag: Uint8Array): PubKey | undefined {
  if (recoveryKeysWith(system, tag).length > 0) return undefined;
  return system.allKeys().find((key) => {
    const isFormerPhrase = system.kindOf(key) === KeyKind.RECOVERY && system.isFormerMember(key);
    if (!isFormerPhrase || grantCountOf(system, key) === 0) return false;

    const recovery = recoveryOf(system, key);
    if (recovery === undefined || !equalBytes(recovery.tag, tag)) return false;

    // A phrase that was replaced or removed on its own stays out, and a person with a device has not gone.
    return !hasGoneAlone(system, key) && system.devicesOf(key).length === 0;
  });
}

/** The id of the grant that has last brought the key back after all its earlier grants had ended. */
export function readmissionOf(system: SystemState, key: PubKey): Uint8Array | undefined {
  const terms = system.standingOf(key)?.terms ?? [];
  const wasOutBefore = (at: number): boolean =>
    at > 0 && terms.slice(0, at).every((term) => remainingRole(term) === Role.UNSPECIFIED);
  return terms.findLast(({ isReturn }, at) => isReturn && wasOutBefore(at))?.id;
}

/** The number of the key's grants, including those that have ended. A grant that lies beyond a cut does not count. */
export function grantCountOf(system: SystemState, key: PubKey): number {
  return system.standingOf(key)?.terms.length ?? 0;
}
