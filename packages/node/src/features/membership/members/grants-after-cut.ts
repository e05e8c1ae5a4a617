/**
 * Predicts which roles a planned revocation leaves, before it is written. `RevocationPlan` needs that.
 *
 * A revocation *cuts* some ops of its target, which then have no effect. A grant of a role, or `Term`, that is cut
 * gives nothing. Its key can then give nothing either, so the loss spreads. A revocation that is cut no longer ends the
 * grant that it was against.
 */
import { bytesKey, compareBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role, type SystemState } from "@lattice/systemstore";

/**
 * Returns a function that lists the grants which a key would have left. Each has the role that it would grant, and the
 * revocations that would still apply to it. `isCut` says whether an op lies beyond a planned cut.
 */
export function grantsAfterCut(
  system: SystemState,
  isCut: (op: Pick<weaver.Term, "id" | "by">) => boolean,
): (key: PubKey) => weaver.Term[] {
  const grants = system
    .allKeys()
    .flatMap((key) => system.standingOf(key)?.terms.map((term) => ({ key, term })) ?? []);

  // A key gets its role before it grants one, so one pass in the order of the ids is enough.
  grants.sort((a, b) => compareBytes(a.term.id, b.term.id));
  const left = new Map<string, weaver.Term[]>();
  for (const { key, term } of grants) {
    // A grant gives at most the highest role that its author was granted. The creator's grant has no earlier one, so it
    // stands in for itself.
    const ofAuthor = left.get(bytesKey(term.by)) ?? [term];
    const roleOfAuthor = Math.max(...ofAuthor.map((each) => each.role));
    const role = isCut(term) ? Role.UNSPECIFIED : Math.min(term.role, roleOfAuthor);
    const revocations = term.revocations.filter((each) => !isCut(each));
    // A grant without a role stays in the list until the end. Otherwise its key would look like the creator in the
    // lookup above.
    left.set(bytesKey(key), [...(left.get(bytesKey(key)) ?? []), { ...term, role, revocations }]);
  }

  return (key) => left.get(bytesKey(key))?.filter(({ role }) => role !== Role.UNSPECIFIED) ?? [];
}
