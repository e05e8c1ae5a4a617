/**
 * Finds the checkpoints that stand in the way of a revocation (pruning.md §8). Service.
 *
 * The verdict on a covered write is final. So a checkpoint is *disputed* if a revocation has cut it, or if its author had not heard
 * of a revocation, and has covered what that should cut. Its nodes keep their archives until an admin has gone back or built on it.
 */
import type { Store } from "@lattice/kernel";
import { lineOf, replacedBy, type Checkpoint } from "@lattice/kernel/internal/pruning";
import { advice, equalBytes, hlcToMs, reason, type PubKey, type Reason } from "@lattice/model";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import {
  admissionCuts,
  endedTerms,
  hadSeen,
  revocationsIn,
  timeOf,
  type EndedTerm,
} from "../../membership/members/revocations.ts";
import { shortName, type KnownCheckpoints } from "./known-checkpoints.ts";

export interface Dispute {
  /** `cut`: the member has written the checkpoint. `covered`: it has made writes or checkpoints of the member final. */
  readonly kind: "cut" | "covered";
  readonly member: PubKey;
  /** The checkpoint to go back to; undefined for the start. */
  readonly earlier: Checkpoint | undefined;
}

export class Disputes {
  readonly #catalog: StoreCatalog;
  readonly #known: KnownCheckpoints;
  readonly #found = new WeakMap<Checkpoint, Dispute | undefined>();

  constructor({ catalog, known }: { catalog: StoreCatalog; known: KnownCheckpoints }) {
    this.#catalog = catalog;
    this.#known = known;
  }

  /** Why the checkpoint that the store is on is disputed; undefined if it is not. */
  of(store: Store): Dispute | undefined {
    const own = this.#known.own(store);
    if (own === undefined) return undefined;
    // Each system op of the root makes new objects for the checkpoints.
    if (!this.#found.has(own)) this.#found.set(own, judge(store, this.#catalog.openRootOf(store), own));
    return this.#found.get(own);
  }

  /** The latest checkpoint that a revoked member has written after the time of its revocation, unless the store has left it behind. */
  stray(store: Store): Checkpoint | undefined {
    const own = this.#known.own(store);
    const isStray = (each: Checkpoint): boolean =>
      each.position > (own?.position ?? 0) &&
      isAfterRevocation(this.#catalog.openRootOf(store), each) &&
      !replacedBy(own).some((name) => equalBytes(name, each.name));
    return this.#known.of(store)?.all().findLast(isStray);
  }
}

/** The latest checkpoint before this one that counts; undefined for the start. */
export function trustedBefore({ basis }: Checkpoint): Checkpoint | undefined {
  return lineOf(basis).find(({ counts }) => counts);
}

/** Whether the store has gone back to before an erasure that counts. */
export function mustEraseAgain(own: Checkpoint | undefined): boolean {
  return own !== undefined && own.isReturn && own.isErasure;
}

export function disputeText(
  { kind, member, earlier }: Dispute,
  own: Checkpoint,
  label: (key: PubKey) => string,
): Reason {
  const name = shortName(earlier?.name);
  const ownName = shortName(own.name);
  const back = advice("prune", `prune from ${name}`, name);
  const keep = advice("prune", `prune from ${ownName}`, ownName);
  return kind === "cut"
    ? reason`a revocation has cut the checkpoint by ${label(member)} that this node is on: to undo it, an admin must ${back}; to keep what it has changed or erased, for good, ${keep}; until then, writes of removed members may count`
    : reason`writes of ${label(member)} that a revocation should cut still count, because a checkpoint covers them: to cut them, an admin must ${back}; to keep them for good, ${keep}`;
}

function judge(store: Store, root: Store, own: Checkpoint): Dispute | undefined {
  if (!own.counts) return { kind: "cut", member: own.author, earlier: trustedBefore(own) };
  // A checkpoint that goes back knows no more than the one whose snapshot it repeats.
  const maker = lineOf(own).find(({ isReturn }) => !isReturn);
  const { system } = root;
  if (maker === undefined || revocationsIn(system).size === 0) return undefined;
  const isUnknown = ({ id }: { readonly id: Uint8Array }): boolean => !hadSeen(root, maker.id, id);
  const { coverage } = store.history.snapshot!;
  const coversLate = ({ member, term, revocations }: EndedTerm): boolean => {
    const next = system
      .standingOf(member)!
      .terms.find(({ id, isReturn }) => isReturn && timeOf(id) > timeOf(term.id));
    const hasWrites = (fromMs: number, toMs: number): boolean =>
      coverage
        .spans(member)
        .some(
          ({ firstTime, last }) =>
            timeOf(last.id) >= Math.max(fromMs, term.isReturn ? timeOf(term.id) : 0) &&
            hlcToMs(firstTime) < toMs,
        );
    const endMs = next ? timeOf(next.id) : Infinity;
    if (!revocations.some(({ untilMs }) => hasWrites(untilMs, endMs))) return false;
    const { unknown = [], known = [] } = Object.groupBy(revocations, (each) =>
      isUnknown(each) ? "unknown" : "known",
    );
    const cutFromMs = Math.min(endMs, ...known.map(({ untilMs }) => untilMs));
    return unknown.some(({ untilMs }) => untilMs < cutFromMs && hasWrites(untilMs, cutFromMs));
  };
  const isCoveredStranger = (key: PubKey): boolean => {
    const cuts =
      coverage.topSeq(key) > 0 && system.standingOf(key)!.terms.length === 0 ? admissionCuts(root, key) : [];
    return cuts.length > 0 && cuts.every(isUnknown);
  };
  const isBuiltOnUnaware = (each: Checkpoint): boolean =>
    isAfterRevocation(root, each) && revocationsOf(root, each.author).every(isUnknown);
  const member =
    endedTerms(system).find(coversLate)?.member ??
    system.allKeys().find(isCoveredStranger) ??
    lineOf(maker).find(isBuiltOnUnaware)?.author;
  return member && { kind: "covered", member, earlier: trustedBefore(maker) };
}

function isAfterRevocation(root: Store, { counts, author, id }: Checkpoint): boolean {
  return !counts && revocationsOf(root, author).some(({ untilMs }) => untilMs <= timeOf(id));
}

function revocationsOf({ system }: Store, member: PubKey): { id: Uint8Array; untilMs: number }[] {
  return [...revocationsIn(system).values()].filter((each) => equalBytes(each.member, member));
}
