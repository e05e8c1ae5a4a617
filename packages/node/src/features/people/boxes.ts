/** Finds the sealed seeds of recovery keys in a root store (people.md §4). */
import { equalBytes, sha256Parts, utf8, type Hash, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, type SystemState } from "@lattice/systemstore";

export interface Recovery {
  readonly key: PubKey;
  readonly consent: weaver.Consent;
  readonly sealed: Uint8Array;
}

const TAG_CONTEXT = utf8("lattice/box-tag/1");

/** It differs in each store, so it does not show that two members are one person. */
export function boxTag(phraseKey: Uint8Array, genesisHash: Hash): Uint8Array {
  return sha256Parts(TAG_CONTEXT, genesisHash, phraseKey);
}

/** The box of the key's person. Undefined unless its recovery key has a role. */
export function boxOf(system: SystemState, key: PubKey): weaver.Box | undefined {
  const recovery = system.recoveryKeyOf(key);
  return recovery && admissionOf(system, recovery)?.box;
}

/** Oldest first. Any member can copy a tag, so only the phrase shows which is the true one. */
export function recoveryKeysWith(system: SystemState, tag: Uint8Array): Recovery[] {
  return system.recoveryKeys().flatMap((key) => {
    const { box, consent } = admissionOf(system, key) ?? {};
    return box && consent && equalBytes(box.tag, tag) ? { key, consent, sealed: box.sealed } : [];
  });
}

/** The admission with the box need not count, if an admin has admitted the key again. */
function admissionOf(system: SystemState, recovery: PubKey): weaver.Admit | undefined {
  const terms = system.standingOf(recovery)!.terms.filter(({ kind }) => kind === KeyKind.RECOVERY);
  for (const id of [...terms.map((term) => term.id), system.admissionOf(recovery)]) {
    const op = system.op(id as IntentionId)?.op?.op;
    if (op?.oneofKind === "admit" && op.admit.box !== undefined) return op.admit;
  }
  return undefined;
}
