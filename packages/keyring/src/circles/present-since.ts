/** Finds when a person last came into the team (circles.md §2). Core. */
import { compareBytes, equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, remainingRole, Role, type SystemState } from "@lattice/systemstore";

/** The ids between which a grant has given a role. */
interface Span {
  readonly startId: Uint8Array;
  /** Undefined if it still does. */
  readonly endId: Uint8Array | undefined;
}

/**
 * Returns the id of the earliest grant since which the person has always had a device or a recovery key. Undefined if
 * they have none now. `keys` must include all keys that the person ever had.
 */
export function presentSince(
  system: SystemState,
  person: PubKey,
  keys: readonly PubKey[],
): Uint8Array | undefined {
  const spans = keys.flatMap((key) => termsIn(system, person, key)).map(spanOf);
  let sinceId: Uint8Array | undefined;
  for (const { startId, endId } of spans.sort((a, b) => compareBytes(b.startId, a.startId))) {
    const reachesOn = endId === undefined || (sinceId !== undefined && compareBytes(endId, sinceId) > 0);
    if (reachesOn) sinceId = startId;
  }
  return sinceId;
}

function termsIn(system: SystemState, person: PubKey, key: PubKey): weaver.Term[] {
  const terms = system.standingOf(key)?.terms ?? [];
  return terms.filter((term) => term.kind !== KeyKind.INVITE && equalBytes(term.person ?? key, person));
}

/** The first removal ends a grant. A later one, as of a device that had left, must not close the gap before a return. */
function spanOf(term: weaver.Term): Span {
  if (remainingRole(term) !== Role.UNSPECIFIED) return { startId: term.id, endId: undefined };
  const removals = term.revocations.filter(({ role }) => role === Role.UNSPECIFIED);
  const [endId = term.id] = removals.map(({ id }) => id).sort(compareBytes);
  return { startId: term.id, endId };
}
