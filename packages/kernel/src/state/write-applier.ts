/**
 * Hands writes to the store type within one transaction, and records those that have no effect. Core.
 *
 * A store type may throw at any point of `apply`. Its changes for that write are then undone, and the write becomes poison,
 * which happens alike on every node. A failure of the disk or a full stack must not do that, because it hits only this node,
 * so it ends the whole transaction. A write whose author's role changes later is undone and applied again, if the type has
 * an `undo`.
 */
import {
  assert,
  ID_BYTES,
  isStackOverflow,
  LatticeError,
  sha256,
  utf8,
  type IntentionId,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { Table } from "@lattice/storage";
import { Refusal, type AppliedOp, type AuthorRole, type Seeing } from "@lattice/store";
import { isLevel, mayWrite, roleName } from "@lattice/systemstore";
import { AppTx } from "./app-tx.ts";
import type { Rights } from "./applied-standings.ts";
import { citedSeeing } from "./cited-seeing.ts";
import { decodeOps } from "./decode-ops.ts";
import { decodeOp } from "./payload.ts";
import { DigestTable } from "./digest-table.ts";
import type { WitnessLog } from "../log/log.ts";
import type { PendingSums } from "./pending-sums.ts";
import { PoisonReason, refusedBecause } from "./poison-reasons.ts";
import type { Witnessed } from "../log/records.ts";
import { SeenIndex } from "./seen-index.ts";
import type { Sealable } from "../base/cipher.ts";
import type { StepBudget } from "../base/step-budget.ts";
import { CUT_SUM, POISON_TABLE, SEEN_TABLE, UNAGREED_SUM } from "../base/tables.ts";

export interface WriteApplierOptions {
  readonly table: (name: string) => Table;
  readonly sums: PendingSums;
  readonly type: Sealable;
  readonly log: WitnessLog;
  readonly layout: () => number;
}

const DECODER = new TextDecoder();
/** Reasons for poison that hold whatever role the author has. */
const FINAL: ReadonlySet<string | undefined> = new Set([
  PoisonReason.undecodable,
  PoisonReason.locked,
  PoisonReason.schemaAboveAgreed,
  PoisonReason.outdated,
]);

export class WriteApplier {
  readonly #options: WriteApplierOptions;
  #tx: AppTx | undefined;
  readonly events: unknown[] = [];

  constructor(options: WriteApplierOptions) {
    this.#options = options;
  }

  /** Applies a write with its author's rights at that point of its chain. It is cut if they, or the type, do not allow it. */
  apply(record: Witnessed, app: weaver.AppOp, { role, people }: Rights): void {
    const { intention } = record;
    const { type, layout } = this.#options;
    const named = mayWrite(role) ? (roleName(role) as AuthorRole) : undefined;
    const decoded = decodeOp(type, intention, app, named);
    if (decoded === undefined) {
      const isLocked = type.cipher?.isLocked(app.payload) === true;
      return this.poison(intention.id, isLocked ? PoisonReason.locked : PoisonReason.undecodable);
    }
    const isCut = named === undefined || type.allows?.({ ...decoded, role: named, people }) === false;
    const seeing = type.tracksSeen === true ? { ...decoded, ...this.#seeingAt(record) } : decoded;
    const placed = type.layoutOf === undefined ? seeing : { ...seeing, layout: layout() };
    const op = type.tracksPeople === true && !isCut ? { ...placed, person: people[0] } : placed;
    const tx = this.#begin();
    try {
      const events = isCut ? (type.applyCut?.(tx, op) ?? []) : type.apply(tx, op);
      // Not a spread: the maximum number of arguments differs between machines.
      for (const event of events) this.events.push(event);
    } catch (error) {
      if (isStackOverflow(error)) throw error;
      tx.undo();
      if (this.#isDamage(error)) throw error;
      return this.poison(
        op.id,
        error instanceof Refusal ? refusedBecause(error.message) : PoisonReason.refused,
      );
    }
    if (!isCut) return;
    this.poison(op.id, PoisonReason.cut);
    this.#options.sums.of(CUT_SUM).add(op.hash);
  }

  /** See `Ordering.settle`. It throws only if the storage fails or the stack is full. */
  settle(budget?: StepBudget): boolean {
    return this.#options.type.ordering?.settle(this.#begin(), undefined, budget) === true;
  }

  /** See `AppTx.finish`. */
  finish(): void {
    this.#tx?.finish();
  }

  /** Invalid rows can come from a forged snapshot. No rebuild would mend those, and only an open store can go back. */
  #isDamage(error: unknown): boolean {
    const mayBeForged =
      this.#options.log.snapshot !== undefined && "rows" in LatticeError.from(error).details;
    return isDamage(error) && !mayBeForged;
  }

  /** Undoes a projected intention and applies it with other rights. The state has the log up to `lastWseq`. */
  applyAgain(record: Witnessed, rights: Rights, lastWseq: number): "same" | "changed" | "impossible" {
    assert(record.wseq <= lastWseq, "only a projected write is undone");
    const { intention } = record;
    const { type } = this.#options;
    const ops = decodeOps(intention)?.op;
    if (ops?.oneofKind !== "app" || isLevel(ops.app.schema) || FINAL.has(this.#reason(intention.id)))
      return "same";
    if (type.undo === undefined) return "impossible";
    const op = this.#applied(intention.id, lastWseq);
    try {
      if (op !== undefined) type.undo(this.#begin(), op, (id) => this.#applied(id, lastWseq));
    } catch (error) {
      if (LatticeError.from(error).code !== "internal" && this.#isDamage(error)) throw error;
      // A rebuild gives the right state without the faulty `undo`.
      return "impossible";
    }
    if (this.#reason(intention.id) === PoisonReason.cut)
      this.#options.sums.of(CUT_SUM).remove(intention.hash);
    this.#poison.delete(intention.id);
    this.apply(record, ops.app, rights);
    return "changed";
  }

  poison(id: IntentionId, reason: string): void {
    this.#poison.put(id, utf8(reason));
    if (reason === PoisonReason.schemaAboveAgreed) this.#options.sums.of(UNAGREED_SUM).add(sha256(id));
  }

  isOutdated(id: IntentionId): boolean {
    return this.#reason(id) === PoisonReason.outdated;
  }

  #seeingAt(record: Witnessed): Seeing {
    const { intention, wseq } = record;
    const { table, log } = this.#options;
    if (log.coverage !== undefined) return citedSeeing(intention, log, table(SEEN_TABLE));
    const index = new SeenIndex(table(SEEN_TABLE), log);
    index.advance(wseq, record);
    return { hasSeen: (id) => id.length === ID_BYTES && index.hasSeen(wseq, id as IntentionId) };
  }

  /** Returns a write that `apply` or `applyCut` of the store type has accepted. If that is unknown, it throws, which leads to a rebuild. */
  #applied(id: IntentionId, lastWseq: number): AppliedOp<unknown> | undefined {
    const { log, type } = this.#options;
    const record = log.get(id);
    if (record === undefined && log.snapshot !== undefined) throw new Error("the write may be covered");
    const ops = record && record.wseq <= lastWseq ? decodeOps(record.intention)?.op : undefined;
    if (ops?.oneofKind !== "app" || isLevel(ops.app.schema)) return undefined;
    const reason = this.#reason(id);
    const isCut = reason === PoisonReason.cut;
    if (reason !== undefined && !(isCut && type.applyCut !== undefined)) return undefined;
    const op = decodeOp(type, record!.intention, ops.app);
    return op && { ...op, isCut };
  }

  #reason(id: IntentionId): string | undefined {
    const row = this.#options.table(POISON_TABLE).get(id);
    return row && DECODER.decode(row);
  }

  get #poison(): DigestTable {
    const { table, sums } = this.#options;
    return new DigestTable(table(POISON_TABLE), sums.of(POISON_TABLE));
  }

  #begin(): AppTx {
    const { table, sums, type } = this.#options;
    this.#tx ??= new AppTx(table, sums, type);
    this.#tx.begin();
    return this.#tx;
  }
}

/** Whether the disk failed. Such errors must not count as a fault of the op, unlike a row that is too large. */
function isDamage(error: unknown): boolean {
  return error instanceof LatticeError && error.code !== "invalid-argument" && error.code !== "too-large";
}
