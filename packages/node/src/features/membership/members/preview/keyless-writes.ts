/**
 * Warns an admin who chooses to keep a removed device's last writes, if nobody would be able to read some of them
 * (circles.md §3).
 *
 * A *circle* is a part of a team with encryption keys of its own. A device that writes there while offline may make a
 * key, and announces it with a *note* in the team's root store. After its removal, its encrypted values can arrive
 * without that note. Every member sees which keys the notes announce, so an admin outside the circle can judge that
 * too.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { keyIdIn, type RootCipher } from "@lattice/keyring";
import {
  advice,
  bytesKey,
  coded,
  counted,
  equalBytes,
  reason,
  toHex,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { SealedValue } from "@lattice/store/internal/circles";
import type { MissedWrites } from "../missed-writes.ts";

interface KeylessWrite {
  readonly store: Store;
  readonly member: PubKey;
}

/**
 * Returns one entry for each write with a value whose key is in no note. `missed` are the writes that the removal has
 * *cut*, or left without effect. Call this before an admin keeps them, because `cutOp` finds only cut writes.
 */
export async function keylessWrites(store: Store, missed: readonly MissedWrites[]): Promise<KeylessWrite[]> {
  const { type, state } = store;
  const cipher = cipherOf(store) as RootCipher | undefined;
  if (missed.length === 0 || cipher === undefined || type.loadSealedValues === undefined) return [];

  const [sealedValuesOf, circles] = await Promise.all([type.loadSealedValues(), cipher.circles()]);
  const lacksNote = ({ circleId, sealed }: SealedValue): boolean => {
    const keyId = keyIdIn(sealed);
    // `offers` are the keys that the circle's notes announce.
    const offers = circles.find(circleId)?.view.offers ?? [];
    return keyId !== undefined && !offers.some((offer) => equalBytes(offer.keyId, keyId));
  };
  return missed.flatMap(({ member, ids }) =>
    ids.flatMap((id) => {
      const op = state?.cutOp(id);
      return op !== undefined && sealedValuesOf(op.payload).some(lacksNote) ? { store, member } : [];
    }),
  );
}

/**
 * Returns one warning for each device. The remedy is a readmission, because the device then sends its notes in its
 * first session.
 */
export function keylessWarnings({ system }: Store, writes: readonly KeylessWrite[]): Reason[] {
  const byDevice = Map.groupBy(writes, ({ member }) => bytesKey(member));
  return Array.from(byDevice.values(), (ofDevice) => {
    const key = ofDevice[0]!.member;
    const member = system.memberName(key) || shortForm(key);
    const count = ofDevice.length;
    const text = reason`nobody can read ${counted(count, "write")} of ${member} in circles, because only that device has the key, so those rows are hidden: to show them, ${advice("readmit", "readmit it", toHex(key))}, and let it sync`;
    return coded("writes-unreadable", { member, count }, text);
  });
}
