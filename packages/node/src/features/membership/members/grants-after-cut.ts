import { bytesKey, compareBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role, type SystemState } from "@lattice/systemstore";

/** Predicts the grants that each key has left after a cut. A grant gives no more than its author has left, so a loss spreads. */
export function grantsAfterCut(
  system: SystemState,
  isCut: (op: Pick<weaver.Term, "id" | "by">) => boolean,
): (key: PubKey) => weaver.Term[] {
  const grants = system
    .allKeys()
    .flatMap((key) => system.standingOf(key)?.terms.map((term) => ({ key, term })) ?? []);
  const left = new Map<string, weaver.Term[]>();
  // A grant is later than that of its author, except the creator's.
  for (const { key, term } of grants.sort((a, b) => compareBytes(a.term.id, b.term.id))) {
    const ofAuthor = left.get(bytesKey(term.by)) ?? [term];
    const role = isCut(term)
      ? Role.UNSPECIFIED
      : Math.min(term.role, Math.max(...ofAuthor.map((each) => each.role)));
    const revocations = term.revocations.filter((each) => !isCut(each));
    left.set(bytesKey(key), [...(left.get(bytesKey(key)) ?? []), { ...term, role, revocations }]);
  }
  return (key) => left.get(bytesKey(key))?.filter(({ role }) => role !== Role.UNSPECIFIED) ?? [];
}
