/**
 * Remembers under which standing the writes of each author were applied, and finds those that a new standing judges
 * differently (weaver.md §7). Core. A revocation can arrive after the writes that it cuts. Those must then be
 * *reapplied*: undone, and applied with the role that they have now. The rows for this are in `meta`, outside the digest:
 *
 *   "standing/" ‖ author → Standing
 *   "rejudge/" ‖ author  → first seq u64 ‖ seq u64 ‖ wseq u64 ‖ the Standing before
 *
 * Invariants
 *  1. Each projected write has the rights that its author's row gives it, unless it has yet to be reapplied.
 *  2. Reapplying runs from the author's latest write backwards. Meanwhile nothing is projected, and the row does not change.
 */
import {
  compareBytes,
  concatBytes,
  equalBytes,
  prefixEnd,
  readSeqBe,
  u64be,
  utf8,
  ZERO_ID,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { Table, TableReader } from "@lattice/storage";
import { damagedState } from "@lattice/store";
import {
  mayWrite,
  peopleOfWrite,
  Role,
  roleOfWrite,
  tipsOfWrites,
  type Standing,
} from "@lattice/systemstore";
import { authorKey } from "../base/author-key.ts";
import type { Lineage } from "../log/lineage.ts";
import type { WitnessLog } from "../log/log.ts";
import type { Witnessed } from "../log/records.ts";
import type { StepBudget } from "../base/step-budget.ts";

const STANDING = utf8("standing/");
const REAPPLY = utf8("rejudge/");
const REAPPLY_RANGE = { gte: REAPPLY, lt: prefixEnd(REAPPLY)!, limit: 1 };

/** How release 0.1 treats every author, and this one an author whose admission it cannot see. */
const WRITER: Standing = {
  terms: [{ id: ZERO_ID, role: Role.WRITER, by: new Uint8Array(0), isReturn: false, revocations: [] }],
  revocations: [],
};

/** With what a write counts. Its role is none if it is cut. */
export interface Rights {
  readonly role: Role;
  readonly people: readonly PubKey[];
}

const NOBODY: readonly PubKey[] = [];

export interface AppliedStandingsOptions {
  /** Whether the store type asks for the people of a write. */
  readonly hasPeople: boolean;
  readonly log: WitnessLog;
  readonly lineage: Lineage;
  readonly meta: Pick<TableReader, "range">;
  /** Whether the rows must stay as they are, because no write can be applied again now. */
  readonly isFrozen: () => boolean;
  /** An author's standing in this store now. */
  readonly current: (author: PubKey) => Standing | undefined;
}

export class AppliedStandings {
  readonly #options: AppliedStandingsOptions;
  readonly #cache = new Map<string, Standing>();
  #isReapplying = false;
  /** False while any standing may differ from its row. */
  isReviewed = false;

  constructor(options: AppliedStandingsOptions) {
    this.#options = options;
    this.reload();
  }

  /** Whether some writes are still applied with a role that they no longer have. */
  get isReapplying(): boolean {
    return this.#isReapplying;
  }

  /** Must be called after the rows were changed by other code, or rolled back. */
  reload(): void {
    this.#cache.clear();
    this.isReviewed = false;
    this.#isReapplying = [...this.#options.meta.range(REAPPLY_RANGE)].length > 0;
  }

  rightsOf(meta: Table, record: Witnessed): Rights {
    return this.#rightsUnder(this.#standingOf(meta, record.intention.author), record);
  }

  /** An author without a row has no write that a standing was needed for. */
  appliedOf(meta: TableReader, author: PubKey): Standing | undefined {
    const cached = this.#cache.get(authorKey(author));
    if (cached !== undefined) return cached;
    const row = meta.get(concatBytes(STANDING, author));
    if (row === undefined) return this.#options.current(author);
    const standing = decodeStanding(row.slice());
    this.#cache.set(authorKey(author), standing);
    return standing;
  }

  #standingOf(meta: Table, author: PubKey): Standing {
    let standing = this.#cache.get(authorKey(author));
    if (standing === undefined) {
      const row = meta.get(concatBytes(STANDING, author));
      standing = row ? decodeStanding(row.slice()) : (this.#options.current(author) ?? WRITER);
      this.#cache.set(authorKey(author), standing);
      if (row === undefined) meta.put(concatBytes(STANDING, author), weaver.Standing.toBinary(standing));
    }
    return standing;
  }

  /** Compares all standings with their rows. The state has the log up to `wseq`. */
  reviewAll(meta: Table, wseq: number): void {
    this.isReviewed = false;
    if (this.#options.isFrozen()) return;
    for (const { author } of this.#options.log.tips()) this.review(meta, author, wseq);
    this.isReviewed = true;
  }

  review(meta: Table, author: PubKey, wseq: number): void {
    const { current, lineage, log, isFrozen } = this.#options;
    if (isFrozen()) {
      this.isReviewed = false;
      return;
    }
    const after = log.tipsOf(author).length === 0 ? undefined : current(author);
    if (after === undefined) return;
    const key = concatBytes(STANDING, author);
    const next = weaver.Standing.toBinary(after);
    const row = meta.get(key)?.slice();
    if ((row !== undefined && equalBytes(row, next)) || meta.has(concatBytes(REAPPLY, author))) return;
    meta.put(key, next);
    this.#cache.delete(authorKey(author));
    // Release 0.1 has no rows, and its store types ignore roles.
    if (wseq === 0 || (row === undefined && after.revocations.length === 0 && after.terms.length > 0)) return;
    const before = row === undefined ? WRITER : decodeStanding(row);
    // What a snapshot leaves of a chain has gaps, so all of it is compared.
    const hasGaps = (log.coverage?.topSeq(author) ?? 0) > 0;
    const lastSeq = hasGaps ? Number.MAX_SAFE_INTEGER - 1 : lineage.lastSeqWhere(author, (at) => at <= wseq);
    const firstSeq = hasGaps ? 1 : this.#firstDifference(author, { before, after, lastSeq });
    if (firstSeq > lastSeq) return;
    const position = concatBytes(u64be(firstSeq), u64be(lastSeq + 1), u64be(0));
    meta.put(concatBytes(REAPPLY, author), concatBytes(position, weaver.Standing.toBinary(before)));
    this.#isReapplying = true;
  }

  /** Yields the intentions up to `wseq` whose rights have changed, until the budget is spent. Each must be applied again at once. */
  *reapply(meta: Table, wseq: number, budget: StepBudget): Iterable<Witnessed> {
    while (this.#isReapplying) {
      const [job] = meta.range(REAPPLY_RANGE);
      this.#isReapplying = job !== undefined;
      if (job === undefined) return;
      const key = job[0].slice();
      const row = job[1].slice();
      if (row.length < 24) throw damagedState("the position of the writes to reapply is invalid");
      const author = key.subarray(REAPPLY.length) as PubKey;
      const before = decodeStanding(row.subarray(24));
      const range = {
        firstSeq: readSeqBe(row),
        before: { seq: readSeqBe(row, 8), wseq: readSeqBe(row, 16) },
      };
      for (const at of wseq === 0 ? [] : this.#options.log.chainBackwards(author, range)) {
        const record = this.#options.log.at(at.wseq);
        budget.spendOnRow(record.intention.body.length);
        if (at.wseq <= wseq && this.#differs(record, before, this.#standingOf(meta, author))) yield record;
        if (!budget.isSpent) continue;
        row.set(concatBytes(u64be(at.seq), u64be(at.wseq)), 8);
        return meta.put(key, row);
      }
      meta.delete(key);
      this.review(meta, author, wseq);
    }
  }

  /** Along a chain, a role changes only at a grant, a step down or the end of a cut. After a fork, it can differ anywhere. */
  #firstDifference(author: PubKey, change: { before: Standing; after: Standing; lastSeq: number }): number {
    const { log, lineage } = this.#options;
    const { before, after, lastSeq } = change;
    const seqBefore = (id: Uint8Array): number =>
      lineage.lastSeqWhere(author, (wseq) => compareBytes(log.at(wseq).intention.id, id) < 0);
    const seqsOf = ({ id, cut }: { id: Uint8Array; cut?: weaver.CutRow }): number[] =>
      cut ? tipsOfWrites(cut).map((tip) => log.get(tip as IntentionId)?.intention.seq ?? 0) : [seqBefore(id)];
    const ends = [...before.terms, ...after.terms].flatMap((term) =>
      [term, ...term.revocations].flatMap(seqsOf),
    );
    const first = [0, ...ends]
      .map((seq) => seq + 1)
      .sort((a, b) => a - b)
      .find((seq) => {
        const record = seq > lastSeq ? undefined : log.at(lineage.positionsAt(author, seq)[0]!);
        return record !== undefined && this.#differs(record, before, after);
      });
    return Math.min(first ?? Infinity, lineage.firstForkOf(author) ?? Infinity);
  }

  #differs(record: Witnessed, before: Standing, after: Standing): boolean {
    const a = this.#rightsUnder(before, record);
    const b = this.#rightsUnder(after, record);
    // The order matters, because the first is the person of the write.
    return (
      a.role !== b.role ||
      a.people.length !== b.people.length ||
      a.people.some((person, index) => !equalBytes(person, b.people[index]!))
    );
  }

  #rightsUnder(standing: Standing, record: Witnessed): Rights {
    const { lineage, hasPeople } = this.#options;
    const position = lineage.positionOfRecord(record);
    const role = roleOfWrite(standing, position);
    const people = hasPeople ? peopleOfWrite(standing, record.intention.author, position) : NOBODY;
    return { role: mayWrite(role) ? role : Role.UNSPECIFIED, people };
  }
}

function decodeStanding(row: Uint8Array): Standing {
  try {
    return weaver.Standing.fromBinary(row);
  } catch (cause) {
    throw damagedState("the standing of an author is invalid", cause);
  }
}
