/**
 * Deals with keys that a revocation would have left out, had an admin not given them a role at the same time (people.md §5).
 *
 * A promotion of Ben reaches all his devices, also one that a thief has added. The admin did not mean that device, so it is revoked
 * unasked. A person that an admin has named stays, and admins are asked.
 */
import { writeRevocation, type Store } from "@lattice/kernel";
import { bytesKey, equalBytes, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, NONCE_BYTES, remainingRole, Role } from "@lattice/systemstore";
import { admissionCuts, hadSeen, revocationsIn, timeOf } from "../revocations.ts";

export interface BlindGrant {
  readonly key: PubKey;
  readonly term: weaver.Term;
  /** Whether the key was added to a person that is a member without it. */
  readonly isOfDevice: boolean;
  /** Before this time, its writes may be honest. */
  readonly untilMs: number;
}

const found = new WeakMap<object, readonly BlindGrant[]>();

export function blindGrants(root: Store): readonly BlindGrant[] {
  const revocations = revocationsIn(root.system);
  if (!found.has(revocations))
    found.set(
      revocations,
      revocations.size === 0 ? [] : root.system.allKeys().flatMap((key) => blindGrantOf(root, key)),
    );
  return found.get(revocations)!;
}

/** Every node that may revoke such a device does, so that none waits for another. */
export async function revokeBlindDevices(root: Store, random: Random): Promise<void> {
  const isDue = ({ key, isOfDevice }: BlindGrant): boolean =>
    isOfDevice && root.roster.mayRevoke(root.author, key);
  const due = blindGrants(root).filter(isDue);
  if (due.length === 0 || root.gate.check("automatic-write")) return;
  const removal = { role: Role.UNSPECIFIED, children: [], isOfDevice: true };
  await Promise.all(
    due.map(({ key: member, untilMs: sinceMs }) =>
      writeRevocation(root, { ...removal, member, sinceMs, nonce: random.bytes(NONCE_BYTES) }),
    ),
  );
}

function blindGrantOf(root: Store, key: PubKey): BlindGrant[] {
  const { system } = root;
  const term = system.standingOf(key)!.terms.find((each) => remainingRole(each) !== Role.UNSPECIFIED);
  if (term === undefined || term.isReturn || system.kindOf(key) === KeyKind.INVITE) return [];
  const cuts = admissionCuts(root, key);
  const isKnown = ({ id, by }: weaver.Revocation): boolean =>
    equalBytes(by, term.by) || hadSeen(root, term.id, id) || hadSeen(root, id, term.id);
  if (cuts.length === 0 || cuts.some(isKnown)) return [];
  const person = system.personOf(key);
  const times = cuts.map(({ name }) => revocationsIn(system).get(bytesKey(name))?.untilMs ?? Infinity);
  const isOfDevice = !equalBytes(person, key) && admissionCuts(root, person).length === 0;
  return [{ key, term, isOfDevice, untilMs: Math.min(timeOf(term.id), ...times) }];
}
