/** Decides whether a former member may hand over writes, and into which stores. Core. */
import type { Store } from "@lattice/kernel";
import { compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { mayWrite, tipsOfWrites } from "@lattice/systemstore";
import type { Membership } from "../../../../stores/membership.ts";
import { endedTerms, type EndedTerm } from "../revocations.ts";

/** The end of a device's right to write. */
export interface Removal {
  readonly member: PubKey;
  /** The writes that are dated before this are missed, so admins hear of them. */
  readonly untilMs: number;
  /** The grants under which the device could write, the latest last. */
  readonly terms: readonly EndedTerm[];
}

/**
 * Undefined if the device may hand over nothing: it is a member, could never write, or has left by itself. A removal as of a
 * time rules it out too, because that is for a thief or a vandal. Such a one may have added and removed further devices before,
 * so a later removal of any key of its person does the same.
 */
export function removalOf(root: Store, member: PubKey, membership: Membership): Removal | undefined {
  const { system } = root;
  const terms = endedTermsOf(root, member);
  const last = terms.at(-1);
  if (last === undefined || !system.isFormerMember(member)) return undefined;
  // A later grant that only a step down has ended has no cut, so a write that is dated back would count under it.
  if (system.standingOf(member)!.terms.filter(({ role }) => mayWrite(role)).length > terms.length)
    return undefined;

  const [firstId] = last.revocations.map(({ id }) => id).sort(compareBytes);
  const isDistrusted = system
    .keysOf(member)
    .flatMap((key) => membership.revocationsOf(root, key))
    .some(({ id, sinceMs }) => sinceMs > 0 && compareBytes(id, firstId!) >= 0);
  if (isDistrusted) return undefined;
  return { member, terms, untilMs: Math.min(...last.revocations.map(({ untilMs }) => untilMs)) };
}

/** Whether no further write of the device can count in this store. A child has to wait for an admin's cut. */
export function isCutIn(store: Store, { terms }: Removal): boolean {
  return store.state?.isSystemBehind !== true && terms.every((term) => cutsOf(store, term).length > 0);
}

export function endedTermsOf({ system }: Store, member: PubKey): EndedTerm[] {
  return endedTerms(system).filter((each) => equalBytes(each.member, member));
}

/** The last writes that stay under a grant, for each of its revocations that has a cut in this store. */
export function cutsOf({ system, parent }: Store, { term, revocations }: EndedTerm): IntentionId[][] {
  return revocations.flatMap(({ name }) => {
    const cut = parent
      ? system.cutOf(name)
      : term.revocations.find((each) => equalBytes(each.name, name))?.cut;
    return cut ? [tipsOfWrites(cut) as IntentionId[]] : [];
  });
}
