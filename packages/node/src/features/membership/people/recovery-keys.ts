/**
 * Looks up the recovery keys in a team's log, when a user types a recovery phrase or a new device asks to recover with
 * one (people.md §4).
 *
 * A *recovery key* admits new devices to its *person*, the group of keys of one user. No device holds its secret. The
 * op that admits the key carries the secret instead, encrypted so that only the phrase opens it. That part of the op is
 * the `box`: `sealed` is the encrypted secret, and `tag` is a hash by which the holder of the phrase finds it.
 *
 * A key may have been admitted several times, also by a hostile admin, so this file chooses the admission to trust. An
 * admission no longer *counts* if its author was removed as of an earlier time. A key is *present* while it has a role.
 */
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
  /** The signed agreement of the key to belong to its person. */
  readonly consent: weaver.Consent;
  readonly tag: Uint8Array;
  readonly sealed: Uint8Array;
}

/**
 * What was found in one version of the system ops. The maps are by the `bytesKey` of a recovery key. A key without a
 * box is remembered too, as undefined.
 */
interface Cache {
  readonly version: number | undefined;
  readonly recoveries: Map<string, Recovery | undefined>;
  /** See `readBoxIds`. It is read when it is first needed. */
  boxIds?: ReadonlyMap<string, IntentionId>;
}

/** Any stranger can ask for a tag, so only the first request after a change may search the ops. */
const caches = new WeakMap<SystemState, Cache>();

const TAG_CONTEXT = utf8("lattice/box-tag/1");

/**
 * `phraseKey` is the public key of a phrase. The tag differs in each store, so nobody can see that members of two
 * stores use the same phrase.
 */
export function boxTag(phraseKey: Uint8Array, genesisHash: Hash): Uint8Array {
  return sha256Parts(TAG_CONTEXT, genesisHash, phraseKey);
}

/** The present recovery keys of the key's person, oldest first. */
export function recoveryKeysOf(system: SystemState, key: PubKey): Recovery[] {
  return system.recoveryKeysOf(key).flatMap((each) => recoveryOf(system, each) ?? []);
}

/**
 * The present recovery keys with this tag, oldest first. Any member can copy a tag, so only the phrase shows which is
 * the true one.
 */
export function recoveryKeysWith(system: SystemState, tag: Uint8Array): Recovery[] {
  const all = system.recoveryKeys().flatMap((key) => recoveryOf(system, key) ?? []);
  return all.filter((each) => equalBytes(each.tag, tag));
}

/** Undefined unless the key is a recovery key with a box. The store must know the key, but it need not have a role. */
export function recoveryOf(system: SystemState, key: PubKey): Recovery | undefined {
  const { recoveries } = cacheOf(system);
  const name = bytesKey(key);
  if (!recoveries.has(name)) recoveries.set(name, readRecovery(system, key));
  return recoveries.get(name);
}

function readRecovery(system: SystemState, key: PubKey): Recovery | undefined {
  // The `terms` are the key's grants that count, oldest first. The first of them with a box is trusted.
  const grants = system.standingOf(key)!.terms.filter(({ kind }) => kind === KeyKind.RECOVERY);
  const counting = grants.flatMap(({ id }) => admitIn(system.op(id as IntentionId)?.op) ?? []);
  const trusted = counting.find(({ box }) => box !== undefined) ?? counting[0];
  // The earliest admission is the last resort, because any former admin can date one of its own before the true one.
  const earliest = admitIn(system.op(system.admissionOf(key)!)?.op);

  // If the admission with the box no longer counts and an admin has admitted the key again, the admission that counts
  // has no box. The box then comes from an admission by the key's own person. If no admission counts, the key has no
  // person, so only the earliest admission is left.
  const box = trusted?.box ?? (trusted && boxFromOwnPerson(system, key)) ?? earliest?.box;
  const consent = (trusted ?? earliest)?.consent;
  return box && consent && { key, consent, ...box };
}

function boxFromOwnPerson(system: SystemState, key: PubKey): weaver.Admit["box"] {
  const cache = cacheOf(system);
  cache.boxIds ??= readBoxIds(system);
  const id = cache.boxIds.get(bytesKey(key));
  return id && admitIn(system.op(id)?.op)?.box;
}

/** For each recovery key, the first admission with a box by a key of the same person, even if it does not count. */
function readBoxIds(system: SystemState): Map<string, IntentionId> {
  const ids = new Map<string, IntentionId>();
  for (const { id, author, op } of system.opsOf(({ hasBox }) => hasBox)) {
    const admit = admitIn(op);
    if (!admit?.box || ids.has(bytesKey(admit.member))) continue;
    if (equalBytes(system.personOf(author), system.personOf(admit.member as PubKey)))
      ids.set(bytesKey(admit.member), id);
  }
  return ids;
}

/** A storage without versions cannot show that the ops are unchanged, so it gets an empty cache each time. */
function cacheOf(system: SystemState): Cache {
  const version = system.opsVersion();
  const isCurrent = version !== undefined && caches.get(system)?.version === version;
  if (!isCurrent) caches.set(system, { version, recoveries: new Map() });
  return caches.get(system)!;
}

function admitIn(op: weaver.SystemOp | undefined): weaver.Admit | undefined {
  return op?.op.oneofKind === "admit" ? op.op.admit : undefined;
}
