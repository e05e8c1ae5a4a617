/**
 * Reads from the system table of an account or a team what has happened to a device: whether it belongs to this node's
 * person, whether and as of when it was removed, and which devices it has added. Core.
 *
 * The removal of a device saves no progress, and asks these questions to find what is left to do. The answers must hold
 * even if a thief has written to the log with a stolen device.
 *
 * A *grant* is an op that gives a key a role in a person. A removal can name a past time, such as that of a theft. The
 * device's writes since then are *cut*: they stay in the log, but have no effect.
 */
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import { KeyKind, type SystemState } from "@lattice/systemstore";
import { grantsOf } from "../../members/key-checks.ts";
import { revocationsIn } from "../../members/revocations.ts";
import type { RootView } from "../../people/root-view.ts";

export interface AccountView {
  readonly system: SystemState;
  /** The key of the account's recovery phrase, which has signed the account's first write. */
  readonly founder: PubKey;
}

/**
 * Whether a key has had a grant in this node's person. All grants count, because a thief can have a stolen key admitted
 * to another person too.
 */
export function hasBelongedToOwnPerson({ system, author }: RootView, key: PubKey): boolean {
  return grantsOf(system, key).some(({ person = key }) => equalBytes(person, system.personOf(author)));
}

/** The earliest time that a removal of the device has named. Undefined if none has named a time. */
export function earliestCutMs(system: SystemState, device: PubKey): number | undefined {
  const times = [...revocationsIn(system).values()].flatMap(({ id, member }) => {
    const op = equalBytes(member, device) ? system.op(id)?.op?.op : undefined;
    // A time of 0 means that the removal has named none, and keeps all writes that its author has seen.
    const hasTime = op?.oneofKind === "revoke" && op.revoke.sinceMs > 0n;
    return hasTime ? Number(op.revoke.sinceMs) : [];
  });
  return times.length > 0 ? Math.min(...times) : undefined;
}

/**
 * The devices that `device` has added, directly or through others, except `kept` and what those have added. Cut
 * admissions count too: an honest device may have admitted such a device to a team before it heard of the cut.
 */
export function devicesAddedBy(
  { system, founder }: AccountView,
  device: PubKey,
  kept: readonly PubKey[],
): PubKey[] {
  // No device has added the founder, whatever a thief's op claims.
  const keptIds = new Set([...kept, founder].map(bytesKey));
  const descendants = new Map([[bytesKey(device), device]]);
  // An invite or a recovery key is between the device that has made it and the one that has used it. So the search
  // follows those keys, but leaves them out of the result.
  const nonDeviceIds = new Set<string>();
  // The ops come in the order of time, and a key is admitted before it admits others. So one pass finds all
  // generations.
  for (const { author, op: systemOp } of system.ops()) {
    if (systemOp.op.oneofKind !== "admit") continue;
    const { member, consent } = systemOp.op.admit;
    const id = bytesKey(member);
    if (consent?.kind === KeyKind.INVITE || consent?.kind === KeyKind.RECOVERY) nonDeviceIds.add(id);
    // `member` is a view of a stored row, so the result gets a copy.
    if (descendants.has(bytesKey(author)) && !keptIds.has(id)) descendants.set(id, member.slice() as PubKey);
  }

  descendants.delete(bytesKey(device));
  return [...descendants.values()].filter((key) => !nonDeviceIds.has(bytesKey(key)));
}
