/** Finds the sealed seeds of recovery keys in a root store (people.md §4). */
import {
  bytesKey,
  equalBytes,
  sha256Parts,
  utf8,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, type SystemState } from "@lattice/systemstore";

export interface Recovery {
  readonly key: PubKey;
  readonly consent: weaver.Consent;
  readonly tag: Uint8Array;
  readonly sealed: Uint8Array;
}

/** The maps are by the `bytesKey` of a recovery key. */
interface Found {
  readonly version: number | undefined;
  readonly recoveries: Map<string, Recovery | undefined>;
  boxIds?: ReadonlyMap<string, IntentionId>;
}

/** Anybody can ask for a tag, so only the first request after a change may search the ops. */
const found = new WeakMap<SystemState, Found>();

const TAG_CONTEXT = utf8("lattice/box-tag/1");

/** It differs in each store, so it does not show that two members are one person. */
export function boxTag(phraseKey: Uint8Array, genesisHash: Hash): Uint8Array {
  return sha256Parts(TAG_CONTEXT, genesisHash, phraseKey);
}

/** The present ones of the key's person, oldest first. */
export function recoveryKeysOf(system: SystemState, key: PubKey): Recovery[] {
  return system.recoveryKeysOf(key).flatMap((each) => recoveryOf(system, each) ?? []);
}

/** Oldest first. Any member can copy a tag, so only the phrase shows which is the true one. */
export function recoveryKeysWith(system: SystemState, tag: Uint8Array): Recovery[] {
  const all = system.recoveryKeys().flatMap((key) => recoveryOf(system, key) ?? []);
  return all.filter((each) => equalBytes(each.tag, tag));
}

/** Undefined unless the key is a recovery key with a box. It need not be present. */
export function recoveryOf(system: SystemState, key: PubKey): Recovery | undefined {
  const { recoveries } = foundIn(system);
  const name = bytesKey(key);
  if (!recoveries.has(name)) recoveries.set(name, readRecovery(system, key));
  return recoveries.get(name);
}

function readRecovery(system: SystemState, key: PubKey): Recovery | undefined {
  const terms = system.standingOf(key)!.terms.filter(({ kind }) => kind === KeyKind.RECOVERY);
  const counting = terms.flatMap(({ id }) => admitIn(system.op(id as IntentionId)?.op) ?? []);
  const first = admitIn(system.op(system.admissionOf(key)!)?.op);
  const own = counting.find(({ box }) => box !== undefined) ?? counting[0];
  // The admission with the box need not count, if an admin has admitted the key again.
  const box = own?.box ?? (own && boxByPerson(system, key)) ?? first?.box;
  const consent = (own ?? first)?.consent;
  return box && consent && { key, consent, ...box };
}

/** Any former admin can date another admission of the key before the true one. */
function boxByPerson(system: SystemState, key: PubKey): weaver.Admit["box"] {
  const id = (foundIn(system).boxIds ??= readBoxIds(system)).get(bytesKey(key));
  return id && admitIn(system.op(id)?.op)?.box;
}

function readBoxIds(system: SystemState): Map<string, IntentionId> {
  const ids = new Map<string, IntentionId>();
  for (const { id, author, op } of system.ops()) {
    const admit = admitIn(op);
    if (!admit?.box || ids.has(bytesKey(admit.member))) continue;
    if (equalBytes(system.personOf(author), system.personOf(admit.member as PubKey)))
      ids.set(bytesKey(admit.member), id.slice() as IntentionId);
  }
  return ids;
}

function foundIn(system: SystemState): Found {
  const version = system.opsVersion();
  if (version === undefined || found.get(system)?.version !== version)
    found.set(system, { version, recoveries: new Map() });
  return found.get(system)!;
}

function admitIn(op: weaver.SystemOp | undefined): weaver.Admit | undefined {
  return op?.op.oneofKind === "admit" ? op.op.admit : undefined;
}
