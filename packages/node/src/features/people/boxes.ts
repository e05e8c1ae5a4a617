/** Finds the sealed seeds of recovery keys in a root store (people.md §4). */
import {
  compareBytes,
  equalBytes,
  sha256Parts,
  utf8,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, type SystemState } from "@lattice/systemstore";

const TAG_CONTEXT = utf8("lattice/box-tag/1");

/** It differs in each store, so it does not show that two members are one person. */
export function boxTag(phraseKey: Uint8Array, genesisHash: Hash): Uint8Array {
  return sha256Parts(TAG_CONTEXT, genesisHash, phraseKey);
}

/** The box of the key's person. Undefined unless its recovery key has a role. */
export function boxOf(system: SystemState, key: PubKey): weaver.Box | undefined {
  const recovery = system.recoveryKeyOf(key);
  if (recovery === undefined) return undefined;
  // The admission with the box need not count, if an admin has admitted the key again.
  for (const id of [
    ...system.standingOf(recovery)!.terms.map((term) => term.id),
    system.admissionOf(recovery),
  ]) {
    const op = system.op(id as IntentionId)?.op?.op;
    if (op?.oneofKind === "admit" && op.admit.box !== undefined) return op.admit.box;
  }
  return undefined;
}

/** Any member can copy a tag, so the earliest key with it is the true one. */
export function recoveryKeyWith(system: SystemState, tag: Uint8Array): PubKey | undefined {
  const hasTag = (key: PubKey): boolean => {
    const box = system.kindOf(key) === KeyKind.RECOVERY ? boxOf(system, key) : undefined;
    return box !== undefined && equalBytes(box.tag, tag) && equalBytes(system.recoveryKeyOf(key)!, key);
  };
  const firstId = (key: PubKey): Uint8Array => system.standingOf(key)!.terms[0]!.id;
  return system
    .allKeys()
    .filter(hasTag)
    .sort((a, b) => compareBytes(firstId(a), firstId(b)))[0];
}
