/**
 * Removes a device that should have gone with a removal, but has stayed because an admin promoted its user at the same
 * time (people.md §5).
 *
 * Say a thief adds a device X with Ben's stolen laptop. Ben removes the laptop as of the theft, which *cuts* the
 * admission of X: it no longer counts. Meanwhile Ann, who has not heard of that, promotes Ben. That grants a role to
 * all his devices, so X is a member after all. Ann's grant is *blind*.
 *
 * Ann did not mean X, so nodes revoke such a device unasked. If a blind grant has kept a whole person in, the admin has
 * named that person. It stays, and `CutFindings` asks the admins.
 *
 * A *root* is the store that lists the members. A key *outranks* another if it may revoke it.
 */
import { writeRevocation, type Store } from "@lattice/kernel";
import { bytesKey, equalBytes, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { NONCE_BYTES, remainingRole, Role } from "@lattice/systemstore";
import { isInvite } from "../key-checks.ts";
import { admissionCuts, hadSeen, revocationsIn, timeOf } from "../revocations.ts";

export interface BlindGrant {
  readonly key: PubKey;
  /** The grant that keeps the key in. */
  readonly term: weaver.Term;
  /**
   * Whether the key is one further device of a rightful member, like X: its person's own admission counts. Otherwise
   * the blind grant has kept a whole person in.
   */
  readonly isOfDevice: boolean;
  /**
   * The time as of which the device is revoked; its earlier writes may be honest. It is the time of the revocation that
   * has cut its admission. It is never later than the blind grant, so no system op counts under that grant.
   */
  readonly untilMs: number;
}

/**
 * The search reads all keys, so its result is cached. The cache is keyed by the result of `revocationsIn`, which is a
 * new object after each change of the system table.
 */
const cache = new WeakMap<object, readonly BlindGrant[]>();

export function blindGrants(root: Store): readonly BlindGrant[] {
  const revocations = revocationsIn(root.system);
  if (revocations.size === 0) return [];
  const grants =
    cache.get(revocations) ?? root.system.allKeys().flatMap((key) => blindGrantOf(root, key) ?? []);
  cache.set(revocations, grants);
  return grants;
}

/**
 * Revokes the devices that only a blind grant keeps in. Every node that outranks one does, so that none waits for
 * another.
 */
export async function revokeBlindDevices(root: Store, random: Random): Promise<void> {
  const isDue = ({ key, isOfDevice }: BlindGrant): boolean =>
    isOfDevice && root.roster.mayRevoke(root.author, key);
  const due = blindGrants(root).filter(isDue);
  // `check` returns a block if this node may not write unasked now. A later call tries again.
  if (due.length === 0 || root.gate.check("automatic-write")) return;

  // `children` is empty, so admins' nodes end the device's writes in the child stores. In the op, `isOfDevice` says
  // that the key goes alone, and stays out if its person is ever readmitted. `Role.UNSPECIFIED` leaves it no role.
  const removal = { role: Role.UNSPECIFIED, children: [], isOfDevice: true };
  await Promise.all(
    due.map(({ key: member, untilMs: sinceMs }) =>
      writeRevocation(root, { ...removal, member, sinceMs, nonce: random.bytes(NONCE_BYTES) }),
    ),
  );
}

function blindGrantOf(root: Store, key: PubKey): BlindGrant | undefined {
  const { system } = root;
  // `term` is the first grant that still gives the key a role. A readmission, or *return*, is meant for this very key,
  // so it is never blind. An invite is a key too, but not a member, and other rules end it.
  const term = system.standingOf(key)!.terms.find((each) => remainingRole(each) !== Role.UNSPECIFIED);
  if (term === undefined || term.isReturn || isInvite(system, key)) return undefined;

  // `cuts` are the revocations that have cut the key's admission. The grant is deliberate if the revoker has written
  // it, or if its author knew of the revocation. So is one that the revoker knew of, and let be.
  const cuts = admissionCuts(root, key);
  const isDeliberate = ({ id, by }: weaver.Revocation): boolean =>
    equalBytes(by, term.by) || hadSeen(root, term.id, id) || hadSeen(root, id, term.id);
  if (cuts.length === 0 || cuts.some(isDeliberate)) return undefined;

  // A person is named by its first key.
  const person = system.personOf(key);
  const isOfDevice = !equalBytes(person, key) && admissionCuts(root, person).length === 0;
  // `revocationsIn` has only the revocations of devices. Any other, such as that of a recovery key, sets no limit.
  const cutTimes = cuts.map(({ name }) => revocationsIn(system).get(bytesKey(name))?.untilMs ?? Infinity);
  return { key, term, isOfDevice, untilMs: Math.min(timeOf(term.id), ...cutTimes) };
}
