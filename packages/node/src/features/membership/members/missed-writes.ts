/** Finds the writes that a revocation has cut only because its author had not seen them (weaver.md §7). */
import type { Store } from "@lattice/kernel";
import { isWithinCut, PoisonReason, tipsBefore } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { Role, tipsOfWrites, type SystemState } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../../limits.ts";
import { endedTerms, revocationsIn, type EndedTerm } from "./revocations.ts";

/** Those of one device in one store. */
export interface MissedWrites {
  readonly member: PubKey;
  readonly count: number;
  /** When the last one has arrived here. */
  readonly arrivedMs: number;
  /** The cuts that keep them. */
  readonly cuts: readonly { readonly revocation: Uint8Array; readonly tips: IntentionId[] }[];
}

interface Found {
  readonly revocations: unknown;
  readonly version: Uint8Array;
  readonly missed: readonly MissedWrites[];
}

const found = new WeakMap<Store, Found>();

/** Those that have arrived lately, so that an admin may still want them. */
export function recentlyMissed(store: Store, members: SystemState, nowMs: number): MissedWrites[] {
  const version = store.state?.cutWrites()?.version;
  const revocations = revocationsIn(members);
  if (version === undefined) return [];
  let known = found.get(store);
  if (known?.revocations !== revocations || !equalBytes(known.version, version))
    found.set(store, (known = { revocations, version, missed: missedWrites(store, members) }));
  return known.missed.filter(({ arrivedMs }) => nowMs - arrivedMs < CUT_WARNING_MS);
}

/** The cut writes from before `untilMs`. Default: the time of their revocation. */
export function missedWrites(store: Store, members: SystemState, untilMs?: number): MissedWrites[] {
  const ended = endedTerms(members, { withLowered: true });
  return [...Map.groupBy(ended, ({ member }) => bytesKey(member)).values()].flatMap((terms) => {
    const arrivals = new Map<string, number>();
    const cuts = new Map(
      terms.flatMap((term) => stagesOf(term, untilMs)).flatMap((stage) => cutsFor(store, stage, arrivals)),
    );
    if (arrivals.size === 0) return [];
    const arrivedMs = arrivals.values().reduce((latest, each) => Math.max(latest, each));
    return { member: terms[0]!.member, count: arrivals.size, arrivedMs, cuts: [...cuts.values()] };
  });
}

type Stage = EndedTerm & { readonly limitMs: number };

/**
 * One for each role that the member has lost, the highest first. An admin that was lowered and later removed keeps the writes in
 * between only as a writer. So `untilMs` extends only the last stage.
 */
function stagesOf(ended: EndedTerm, untilMs: number | undefined): Stage[] {
  const roles = new Set(ended.revocations.map(({ role }) => Math.max(role, Role.READER)));
  return [...roles]
    .sort((a, b) => b - a)
    .map((left: Role, at) => {
      const revocations = ended.revocations.filter(({ role }) => role <= left);
      const timeMs = Math.min(...revocations.map((each) => each.untilMs));
      const limitMs = Math.min(untilMs ?? timeMs, at === roles.size - 1 ? Infinity : timeMs);
      return { ...ended, revocations, limitMs };
    });
}

/** Adds each write to `arrivals`, by its id. */
function cutsFor(
  store: Store,
  { member, term, revocations, limitMs }: Stage,
  arrivals: Map<string, number>,
): [string, MissedWrites["cuts"][number]][] {
  const { history, state, system, parent } = store;
  const present = revocations.flatMap(({ name }) => {
    const cut = parent
      ? system.cutOf(name)
      : term.revocations.find((each) => equalBytes(each.name, name))!.cut;
    return cut ? { revocation: name, kept: tipsOfWrites(cut) as IntentionId[] } : [];
  });
  const cutsAgainst = (id: IntentionId) => present.filter(({ kept }) => !isWithinCut(store, id, kept));
  const leadsToMissed = (tip: IntentionId): boolean => {
    let isFound = false;
    for (
      let write = history.local.get(tip);
      write?.intention.seq;
      write = history.local.get(write.intention.storePrev)
    ) {
      const { id } = write.intention;
      if (cutsAgainst(id).length === 0 || (term.isReturn && compareBytes(id, term.id) < 0)) break;
      if (state?.poisonReason(id) !== PoisonReason.cut) continue;
      arrivals.set(bytesKey(id), write.wallMs);
      isFound = true;
    }
    return isFound;
  };
  const tips = tipsBefore(store, member, limitMs)
    .map(({ intention }) => intention.id)
    .filter(leadsToMissed);
  const short = new Set(tips.flatMap(cutsAgainst));
  return Array.from(short, ({ revocation }) => [bytesKey(revocation), { revocation, tips }]);
}
