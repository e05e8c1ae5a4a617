/**
 * Decides whether this node takes the writes that a removed device has made offline, and into which stores (weaver.md
 * §7). That delivery is a *handover*. A removal has a *cut* in each store, which names the device's last writes that
 * count. A store takes further ones only once it has that cut, so that none of them counts unless an admin chooses to
 * keep it.
 *
 * `root` is the store that lists the members. A *term* is one grant of a role to a key.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, equalBytes, type PubKey } from "@lattice/model";
import { mayWrite } from "@lattice/systemstore";
import type { Membership } from "../../../../stores/membership.ts";
import { cutsOf, endedTerms, type EndedTerm } from "../revocations.ts";

/** The end of a device's right to write. */
export interface Removal {
  readonly member: PubKey;
  /** The time of the removal. Only writes that are dated before it are taken. Admins are told of those. */
  readonly untilMs: number;
  /** The grants under which the device could write, the latest last. */
  readonly terms: readonly EndedTerm[];
}

/**
 * Undefined if the device may hand over nothing. A member can sync instead, and a reader has no data to deliver. For a
 * device that has left by itself, see `hasGrantWithoutCut`.
 *
 * It is also undefined after a removal as of an earlier time, `sinceMs`, because that is for a thief or a vandal. Say a
 * thief adds a device X with Ben's phone and removes X again, and Ann then removes the phone as of the theft. X must
 * not deliver either, so such a later removal of any key of the person rules a device out.
 */
export function removalOf(root: Store, member: PubKey, membership: Membership): Removal | undefined {
  const { system } = root;
  const terms = endedTermsOf(root, member);
  const last = terms.at(-1);
  if (last === undefined || !system.isFormerMember(member)) return undefined;
  // `terms` lacks a grant that the device has given up by itself. That has no cut, so a write with a false, earlier
  // date would count under it.
  const writingGrants = system.standingOf(member)!.terms.filter(({ role }) => mayWrite(role));
  const hasGrantWithoutCut = writingGrants.length > terms.length;
  if (hasGrantWithoutCut) return undefined;

  // Ids sort by time, so this is the first revocation of the last grant.
  const [firstId] = last.revocations.map(({ id }) => id).sort(compareBytes);
  const isDistrusted = system
    .keysOf(member)
    .flatMap((key) => membership.revocationsOf(root, key))
    .some(({ id, sinceMs }) => sinceMs > 0 && compareBytes(id, firstId!) >= 0);
  if (isDistrusted) return undefined;
  return { member, terms, untilMs: Math.min(...last.revocations.map(({ untilMs }) => untilMs)) };
}

/**
 * Whether no further write of the device can count in this store. A child store gets its cut separately from an admin.
 * `isSystemBehind` says that the store has not read all changes of the members in its log yet.
 */
export function isCutIn(store: Store, { terms }: Removal): boolean {
  return store.state?.isSystemBehind !== true && terms.every((term) => cutsOf(store, term).length > 0);
}

export function endedTermsOf({ system }: Store, member: PubKey): EndedTerm[] {
  return endedTerms(system).filter((each) => equalBytes(each.member, member));
}
