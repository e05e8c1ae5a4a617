/**
 * Tells whose intentions a root store will witness once some new admissions are folded. Core.
 *
 * Without this, a first sync would fold all ops again for each member that has ever joined, because its intentions wait
 * for its admission and later admissions cite them. More ops never take a grant away, so whoever is named here stays witnessed.
 */
import { compareBytes, type PubKey } from "@lattice/model";
import type { SystemOpAt } from "../apply-op.ts";
import type { Creator } from "../settle-members.ts";
import { Affiliations } from "./affiliations.ts";

export class Newcomers {
  readonly #affiliations: Affiliations;
  readonly #folded: SystemOpAt[] = [];
  #foldedCount = 0;

  /** `folded` are the ops that the store has, in the order of their ids. */
  constructor(creator: Creator, folded: Iterable<SystemOpAt>) {
    this.#affiliations = new Affiliations(creator, []);
    for (const at of folded) if (isRelevant(at)) this.#folded.push(at);
  }

  /** New ops must come in the order of their ids. */
  add(at: SystemOpAt): void {
    for (; this.#isNextBefore(at); this.#foldedCount++)
      this.#affiliations.add(this.#folded[this.#foldedCount]!);
    if (isRelevant(at)) this.#affiliations.add(at);
  }

  has(key: PubKey): boolean {
    return this.#affiliations.isWitnessed(key);
  }

  #isNextBefore({ id }: SystemOpAt): boolean {
    const next = this.#folded[this.#foldedCount];
    return next !== undefined && compareBytes(next.id, id) < 0;
  }
}

/** Any writer can store large ops without effect. And only the fold knows whether a redemption gets its member witnessed. */
function isRelevant({ op: { op } }: SystemOpAt): boolean {
  return op.oneofKind === "admit" || op.oneofKind === "setSchema";
}
