/**
 * Finds the writes that a revocation has cut only because the revoker had not seen them (weaver.md §7).
 *
 * Say Ben writes on Monday, while he is offline, and Ann removes him on Tuesday. The revocation's *cut* keeps only what
 * Ann had, so Ben's write has no effect, although it is dated before the revocation's *time*. Such a write is *missed*.
 * Admins are warned of it, and can keep it with a further cut, because the cuts of one revocation add up. This file
 * works out those cuts too.
 */
import type { Store } from "@lattice/kernel";
import { isWithinCut, PoisonReason, tipsBefore } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { Role, type SystemState } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../../limits.ts";
import { cutsOf, endedTerms, revocationsIn, type Cut, type EndedTerm } from "./revocations.ts";

/** The missed writes of one device in one store. */
export interface MissedWrites {
  readonly member: PubKey;
  readonly ids: readonly IntentionId[];
  /** When the last one arrived on this node. */
  readonly arrivedMs: number;
  /** The cuts that would keep them. */
  readonly cuts: readonly Cut[];
}

interface Arrival {
  readonly id: IntentionId;
  readonly atMs: number;
}

/** One loss of a role: the revocations that have caused it, and the time before which writes should have that role. */
type Stage = EndedTerm & { readonly limitMs: number };

/** An entry is valid while the revocations are the same object, and the store's cut writes have the same version. */
interface Cached {
  readonly revocations: unknown;
  readonly version: Uint8Array;
  readonly missed: readonly MissedWrites[];
}

const cache = new WeakMap<Store, Cached>();

/**
 * The missed writes that have arrived lately, so that an admin may still want them. `members` is the table of members,
 * which a child store shares with its root.
 */
export function recentlyMissed(store: Store, members: SystemState, nowMs: number): MissedWrites[] {
  const version = store.state?.cutWrites()?.version;
  const revocations = revocationsIn(members);
  if (version === undefined) return [];

  let cached = cache.get(store);
  if (cached?.revocations !== revocations || !equalBytes(cached.version, version)) {
    cached = { revocations, version, missed: missedWrites(store, members) };
    cache.set(store, cached);
  }
  return cached.missed.filter(({ arrivedMs }) => nowMs - arrivedMs < CUT_WARNING_MS);
}

/** Finds the cut writes that are dated before their revocation's time, or before another time that an admin chooses. */
export function missedWrites(store: Store, members: SystemState, chosenMs?: number): MissedWrites[] {
  // A *term* is a grant of a role. A grant that is only lowered to writer is included, because a store type may require
  // an admin's role for some writes.
  const ended = endedTerms(members, { withLowered: true });
  const termsByMember = Map.groupBy(ended, ({ member }) => bytesKey(member));

  return [...termsByMember.values()].flatMap((terms) => {
    const arrivalById = new Map<string, Arrival>();
    // If several stages need a cut for one revocation, the last one wins. The stages of a grant come in the order of
    // their limits, so the last cut keeps the most.
    const cutByRevocation = new Map<string, Cut>();
    for (const stage of terms.flatMap((term) => stagesOf(term, chosenMs)))
      for (const cut of cutsFor(store, stage, arrivalById))
        cutByRevocation.set(bytesKey(cut.revocation), cut);
    if (arrivalById.size === 0) return [];

    const arrivals = [...arrivalById.values()];
    return {
      member: terms[0]!.member,
      ids: arrivals.map(({ id }) => id),
      arrivedMs: arrivals.reduce((latest, { atMs }) => Math.max(latest, atMs), 0),
      cuts: [...cutByRevocation.values()],
    };
  });
}

/**
 * Returns one stage for each role that revocations have left of a grant, the highest first. Say an admin is lowered to
 * writer on Monday, and removed on Tuesday. The first stage has both revocations, and ends on Monday. The second has
 * only the removal, and ends on Tuesday. `chosenMs` can shorten any stage, but extend only the last, because the writes
 * after Monday must not count as those of an admin.
 */
function stagesOf(ended: EndedTerm, chosenMs: number | undefined): Stage[] {
  // For writes, a removal is the same as a reader's role.
  const rolesLeft = new Set(ended.revocations.map(({ role }) => Math.max(role, Role.READER)));
  return [...rolesLeft]
    .sort((a, b) => b - a)
    .map((left: Role, at) => {
      const revocations = ended.revocations.filter(({ role }) => role <= left);
      const timeMs = Math.min(...revocations.map((each) => each.untilMs));
      const isLast = at === rolesLeft.size - 1;
      const limitMs = Math.min(chosenMs ?? timeMs, isLast ? Infinity : timeMs);
      return { ...ended, revocations, limitMs };
    });
}

/** Returns the cuts that would keep the missed writes of a stage, and adds those writes to `arrivalById`. */
function cutsFor(store: Store, stage: Stage, arrivalById: Map<string, Arrival>): Cut[] {
  const { history, state } = store;
  const { member, term, limitMs } = stage;
  const presentCuts = cutsOf(store, stage);
  const cutsAgainst = (id: IntentionId): Cut[] =>
    presentCuts.filter(({ tips }) => !isWithinCut(store, id, tips));
  // `isReturn` marks a readmission. That covers only later writes, so no cut of this grant can keep an earlier one. Ids
  // sort by time.
  const isBeforeReturn = (id: IntentionId): boolean => term.isReturn && compareBytes(id, term.id) < 0;

  // A *tip* is the member's last write before the limit. It has several if it has *forked*: it has continued its writes
  // in two ways, as after a restored backup. Each branch is followed back to a write that all cuts keep, or to the
  // store's first write, whose `seq` is 0. `history.local` has all that this node holds, with the time at which each
  // write arrived.
  const tips: IntentionId[] = [];
  for (const tip of tipsBefore(store, member, limitMs)) {
    let hasMissedWrite = false;
    let write = history.local.get(tip.intention.id);
    while (write?.intention.seq) {
      const { id, storePrev } = write.intention;
      if (cutsAgainst(id).length === 0 || isBeforeReturn(id)) break;
      // `poisonReason` says why a write has no effect. One beyond these cuts may still count under another grant, or
      // have no effect for another reason. It is then not missed.
      if (state?.poisonReason(id) === PoisonReason.cut) {
        arrivalById.set(bytesKey(id), { id, atMs: write.wallMs });
        hasMissedWrite = true;
      }
      write = history.local.get(storePrev);
    }
    if (hasMissedWrite) tips.push(tip.intention.id);
  }

  // With several revocations, a write counts only if it lies within the cut of each. So each cut that leaves out one of
  // the tips is extended to all of them.
  const tooShort = new Set(tips.flatMap(cutsAgainst));
  return Array.from(tooShort, ({ revocation }) => ({ revocation, tips }));
}
