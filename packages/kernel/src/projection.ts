/**
 * Projects the witness log into the state (weaver.md §3 "Poison", §4, §8). Core.
 *
 * Invariants
 *  1. The state is the fold of the log up to the cursor. The cursor includes the chain hash, so a state of
 *     another log is detected and rebuilt.
 *  2. The effects of an intention and the cursor are written in one transaction.
 *  3. An op that is invalid or rejected changes only the poison table, and does so equally on every node.
 *  4. Whether the schema of an op is agreed depends on the order of ids, never on the order of arrival. If
 *     that changes for a projected op, the store type's part is rebuilt.
 *  5. During a rebuild, system ops are still folded up to the end of the log. Old rows are removed before
 *     anything is projected.
 *  6. Each write counts with its author's role at that place. If that changes, the write is undone and applied
 *     again, or the store type's part is rebuilt.
 */
import { equalBytes, LatticeError, type Hash, type Intention, type IntentionId } from "@lattice/model";
import type { Row, Storage, Table } from "@lattice/storage";
import { allTables, type StateReader, type StateTx, type StoreType } from "@lattice/store";
import {
  foldAgain,
  foldLateSystemOps,
  hasSkippedOps,
  refold,
  SystemState,
  withCuts,
  type FoldContext,
  type RoleSource,
  type SystemOpAt,
} from "@lattice/systemstore";
import { AppliedStandings } from "./applied-standings.ts";
import { AuditedStorage, type RowAudit } from "./audited-storage.ts";
import type { Cursor } from "./cursor.ts";
import { decodeOps } from "./decode-ops.ts";
import { parseGenesis } from "./genesis.ts";
import { isJudgedOtherwise } from "./judged-otherwise.ts";
import { PROJECT_COUNT_MAX, STEP_BYTES, STEP_ROW_BYTES } from "./limits.ts";
import { Lineage } from "./lineage.ts";
import type { WitnessLog } from "./log.ts";
import type { PendingSums } from "./pending-sums.ts";
import { genesisAt, ProjectionStep } from "./projection-step.ts";
import type { Witnessed } from "./records.ts";
import type { Replaced } from "./replace-in-log.ts";
import { RowRemover } from "./row-remover.ts";
import { codeOf, StateLedger, type TableSum } from "./state-ledger.ts";
import { StepBudget } from "./step-budget.ts";
import { systemTx } from "./system-tx.ts";
import {
  appTable,
  assertDeclared,
  clearTable,
  CUT_SUM,
  indexTables,
  META_TABLE,
  POISON_TABLE,
  seenTables,
  stateTables,
} from "./tables.ts";
import { PoisonReason } from "./poison-reasons.ts";

/** The changes made by one step of the projection. */
export interface Projected {
  /** The events that the store type's `apply` returned. */
  readonly events: readonly unknown[];
  readonly wseq: number;
  /** The chain hash of the log at `wseq`. */
  readonly chainHash: Hash;
  /** See `Projection.cuts`. */
  readonly cuts?: Uint8Array | undefined;
  /** Whether members, names, children or other system data may have changed. */
  readonly systemChanged: boolean;
  /** Whether the store type's part has changed in ways that the events do not show, as when it is rebuilt. */
  readonly restarted: boolean;
}

export interface ProjectionOptions {
  readonly storage: Storage;
  readonly log: WitnessLog;
  readonly type: StoreType;
  /** The members of the root, for a child store. A root store uses its own. */
  readonly roles?: RoleSource | undefined;
  /** Later records of the log are ignored. */
  readonly lastWseq?: number;
}

export class Projection {
  readonly #storage: AuditedStorage;
  readonly #lastWseq: number;
  readonly #oldRows: RowRemover;
  readonly #log: WitnessLog;
  readonly #type: StoreType;
  readonly #context: FoldContext;
  readonly #standings: AppliedStandings;
  readonly system: SystemState;
  readonly lineage: Lineage;
  #ledger: StateLedger;
  #paused = "";
  #refoldCount = 0;
  #restartCount = 0;
  /** Up to here, every state that a rollback can bring back has the same system ops as the log. */
  #sharedWseq = Infinity;

  constructor(options: ProjectionOptions) {
    this.#storage = new AuditedStorage(options.storage);
    this.#lastWseq = options.lastWseq ?? Infinity;
    this.#oldRows = new RowRemover([
      POISON_TABLE,
      ...seenTables(options.type),
      ...allTables(options.type).map(appTable),
    ]);
    this.#log = options.log;
    this.#type = options.type;
    this.lineage = new Lineage(options.log);
    this.#context = { roles: options.roles, ancestry: this.lineage };
    this.system = new SystemState(this.#storage, () => this.#storage.table("system").version);
    this.#standings = new AppliedStandings({
      log: options.log,
      lineage: this.lineage,
      meta: { range: (range) => this.#storage.table(META_TABLE).range(range) },
      current: (author) => {
        const standing = (options.roles ?? this.system).standingOf?.(author);
        return standing && options.roles ? withCuts(standing, (name) => this.system.cutOf(name)) : standing;
      },
    });
    this.#ledger = this.#readLedger();
  }

  get cursor(): Cursor {
    return this.#ledger.cursor;
  }

  /** Why the projection waits, in one line; empty if it does not. */
  get paused(): string {
    return this.#paused;
  }

  /** How often the members of the root have changed. That can change the state without a write. */
  get refoldCount(): number {
    return this.#refoldCount;
  }

  /** How often the store type's part has changed in a way that new operations do not explain. */
  get restartCount(): number {
    return this.#restartCount;
  }

  get #endWseq(): number {
    return Math.min(this.#log.head.wseq, this.#lastWseq);
  }

  /** The store type's own tables. */
  readonly app: StateReader = {
    table: (name) => {
      assertDeclared(this.#type, name);
      return this.#storage.table(appTable(name));
    },
  };

  /** Whether there is something to project now, or an index to rebuild. */
  get isBehind(): boolean {
    if (this.#ledger.indexes.isBehind || this.#standings.isRejudging || !this.#standings.isReviewed)
      return true;
    return this.#paused === "" ? this.cursor.wseq < this.#endWseq : this.isSystemBehind;
  }

  get isSystemBehind(): boolean {
    return this.cursor.systemWseq < this.#endWseq;
  }

  /** Whether the store type's part is behind the system's part, lacks indexes, or has cut writes. It should not be read then. */
  get isRebuilding(): boolean {
    if (this.#ledger.indexes.isBehind || this.#standings.isRejudging) return true;
    return this.#paused === "" && this.cursor.wseq < this.cursor.systemWseq;
  }

  /**
   * Checks the existing rows. Removes the state if it belongs to another log. If other code wrote the store
   * type's rows, starts to rebuild them; the system's part remains usable.
   */
  adopt(): void {
    if (!this.belongsToLog() || !this.#foldSkippedOps()) return this.clear();
    const { schema, typeLayout, systemLayout } = this.cursor.code;
    const code = codeOf(this.#type);
    if (schema === code.schema && typeLayout === code.typeLayout && systemLayout === code.systemLayout)
      return;
    const sums = this.#ledger.pendingSums();
    this.#ledger.indexes.startOver();
    const cursor = this.#storage.transaction((table) => {
      if (systemLayout !== code.systemLayout) this.#foldSystemAgain(systemTx(table, sums));
      forgetApp(sums, this.#type);
      return this.#ledger.write(table, sums, { ...this.cursor, wseq: 0 });
    });
    this.#ledger.keep(cursor, sums);
  }

  /** Folds the ops that the first release has skipped. Returns false if it has kept one that this code cannot decode. */
  #foldSkippedOps(): boolean {
    try {
      if (!this.system.hasLevelOps() && hasSkippedOps(this.#storage))
        this.#refold((tx) => this.#foldSystemAgain(tx));
      return true;
    } catch (error) {
      if (LatticeError.from(error).code === "corrupt") return false;
      throw error;
    }
  }

  #foldSystemAgain(tx: StateTx): void {
    const { intention } = this.#log.at(1);
    foldAgain(tx, genesisAt(intention, parseGenesis(intention)), this.#context);
    this.#standings.isReviewed = false;
  }

  /**
   * Must be called after a rollback, before `adopt`. If the state has writes that a long log has lost, takes them
   * out of the system's part, and leaves the store type's part to a rebuild in the background.
   */
  rewind(): void {
    if (this.belongsToLog()) return;
    const systemWseq = Math.min(this.#sharedWseq, this.#endWseq, this.cursor.systemWseq);
    this.#sharedWseq = systemWseq;
    // A short log is projected again at once, so that it stays readable on a full disk.
    if (systemWseq <= PROJECT_COUNT_MAX) return;
    const sums = this.#ledger.pendingSums();
    this.#ledger.indexes.startOver();
    const cursor = this.#storage.transaction((table) => {
      const tx = systemTx(table, sums);
      const ops = tx.table("system-ops");
      for (const id of Array.from(ops.range(), ([key]) => key as IntentionId))
        if ((this.#log.wseqOf(id) ?? Infinity) > systemWseq) ops.delete(id);
      this.#foldSystemAgain(tx);
      forgetApp(sums, this.#type);
      return this.#ledger.write(table, sums, { ...this.cursor, wseq: 0, systemWseq });
    });
    this.#ledger.keep(cursor, sums);
  }

  /** Whether the state is the fold of a part of this log. */
  belongsToLog(): boolean {
    const { wseq, systemWseq, chainHash } = this.cursor;
    if (systemWseq === 0) return this.#ledger.isEmpty;
    if (wseq > systemWseq || systemWseq > this.#log.head.wseq) return false;
    return equalBytes(this.#log.chainHashAt(systemWseq), chainHash);
  }

  /** Like `advance`, but short enough for work in the background. */
  step(): Projected {
    return this.advance(STEP_BYTES / STEP_ROW_BYTES, new StepBudget());
  }

  /**
   * Projects at most `limit` intentions after the cursor. System ops are folded further while the store
   * type's part waits, because permissions must not depend on the version of this program.
   */
  advance(limit = PROJECT_COUNT_MAX, budget: StepBudget = new StepBudget(Infinity)): Projected {
    if (!this.isBehind) return this.#outcome(NOTHING);
    if (limit > 0 && (this.#removeOldRows() || this.#ledger.fillIndexes())) return this.#outcome(NOTHING);
    const head = this.#endWseq;
    const sums = this.#ledger.pendingSums();
    const done = this.#transaction((table) => {
      const step = new ProjectionStep({
        table,
        sums,
        log: this.#log,
        type: this.#type,
        context: this.#context,
        standings: this.#standings,
        system: this.system,
        cursor: this.cursor,
      });
      step.paused = this.#paused;
      if (!this.#standings.isReviewed) this.#standings.reviewAll(table(META_TABLE), step.wseq);
      if (limit > 0) step.rejudge();
      step.until = Math.min(head, step.wseq + limit);
      while (step.wseq < step.until && step.goesOn && !budget.isSpent)
        step.project(this.#read(step.wseq + 1, budget));
      const { wseq } = step;
      const isApart = limit === 0 || step.paused !== "" || wseq < step.systemWseq;
      step.systemWseq = Math.max(wseq, step.systemWseq);
      step.until = isApart ? Math.min(head, step.systemWseq + PROJECT_COUNT_MAX) : step.systemWseq;
      while (step.systemWseq < step.until && !step.restart && !budget.isSpent)
        step.projectSystem(this.#read(step.systemWseq + 1, budget));
      if (step.restart) forgetApp(sums, this.#type);
      const { systemWseq, latestOp } = step;
      const cursor = { wseq: step.restart ? 0 : wseq, systemWseq, latestOp };
      return { step, cursor: this.#ledger.write(table, sums, cursor) };
    });
    this.#ledger.keep(done.cursor, sums);
    const { events, systemChanged, restart, hasRejudged, paused } = done.step;
    this.#paused = restart ? "" : paused;
    return this.#outcome({ events, systemChanged, restarted: restart || hasRejudged });
  }

  #transaction<T>(body: (table: (name: string) => Table) => T): T {
    try {
      return this.#storage.transaction(body);
    } catch (error) {
      this.#standings.reload();
      throw error;
    }
  }

  #read(wseq: number, budget: StepBudget): Witnessed {
    const record = this.#log.at(wseq);
    budget.spendOnRow(record.intention.body.length);
    return record;
  }

  /** Removes some of the store type's rows before a rebuild. Returns false if there are none left. */
  #removeOldRows(): boolean {
    if (this.cursor.wseq > 0 || this.cursor.systemWseq === 0) return false;
    return this.#storage.transaction((table) => this.#oldRows.step(table));
  }

  /** Empties the state. `advance` then projects the whole log. */
  clear(): void {
    this.#sharedWseq = 0;
    this.#storage.transaction((table) => {
      for (const name of stateTables(this.#type)) clearTable(table(name));
    });
    this.reload();
  }

  /** Must be called after the storage was changed by other code. */
  reload(): void {
    this.#restartCount += 1;
    this.#storage.restartAudits();
    this.#oldRows.reset();
    this.lineage.reload();
    this.#standings.reload();
    this.#ledger = this.#readLedger();
    this.#paused = "";
  }

  /** To be called after intentions were replaced. Corrects the system's part and rebuilds the type's part. */
  replace(replaced: readonly Replaced[]): Projected {
    this.lineage.reload();
    this.#standings.isReviewed = false;
    const sums = this.#ledger.pendingSums();
    const done = this.#storage.transaction((table) => {
      const tx = systemTx(table, sums);
      const ops = tx.table("system-ops");
      // Those that are not folded yet are folded later, as usual.
      const folded = replaced.filter(({ before }) => ops.delete(before.id));
      const renamed = folded.flatMap(({ after }) => systemOpOf(after) ?? []);
      if (renamed.length > 0) foldLateSystemOps(tx, renamed, this.#context);
      forgetApp(sums, this.#type);
      const cursor = this.#ledger.write(table, sums, { ...this.cursor, wseq: 0 });
      return { cursor, systemChanged: renamed.length > 0 };
    });
    this.#ledger.keep(done.cursor, sums);
    this.#paused = "";
    if (done.systemChanged) this.#sharedWseq = 0;
    return this.#outcome({ events: [], systemChanged: done.systemChanged, restarted: true });
  }

  /** To be called on a child store after the members of its root changed. */
  refoldSystem(): Projected {
    this.#refoldCount += 1;
    if (this.cursor.systemWseq === 0) return this.#outcome(NOTHING);
    return this.#refold((tx) => refold(tx, this.#context));
  }

  #refold(fold: (tx: StateTx) => void): Projected {
    this.#standings.isReviewed = false;
    const sums = this.#ledger.pendingSums();
    const done = this.#storage.transaction((table) => {
      const tx = systemTx(table, sums);
      const before = this.system.raises();
      fold(tx);
      const projected = {
        log: this.#log,
        poison: table(POISON_TABLE),
        latestOp: this.cursor.latestOp,
      };
      const restarted = isJudgedOtherwise(before, new SystemState(tx).raises(), projected);
      if (restarted) forgetApp(sums, this.#type);
      const { wseq } = this.cursor;
      return {
        cursor: this.#ledger.write(table, sums, { ...this.cursor, wseq: restarted ? 0 : wseq }),
        restarted,
      };
    });
    this.#ledger.keep(done.cursor, sums);
    if (done.restarted) this.#paused = "";
    return this.#outcome({ events: [], systemChanged: true, restarted: done.restarted });
  }

  /** The sums of all tables that the digest covers. */
  tableSums(): TableSum[] {
    return this.#ledger.tableSums();
  }

  /** The sums of the indexes. They may differ between nodes, because some programs do not know the indexes. */
  indexSums(): TableSum[] {
    return this.#ledger.tableSums(indexTables(this.#type));
  }

  /** A hash of the digests of all tables (weaver.md §8). */
  digest(): Hash {
    return this.#ledger.digest().slice() as Hash;
  }

  /** Returns at most `limit` stored rows with keys greater than `after`. */
  rows(table: string, after: Uint8Array | undefined, limit: number): Iterable<Row> {
    return this.#storage.table(table).range({ ...(after && { gt: after }), limit });
  }

  /** Starts to sum the stored rows of a table. */
  audit(table: string): RowAudit {
    return this.#storage.audit(table);
  }

  poisonReason(id: IntentionId): string | undefined {
    const row = this.#storage.table(POISON_TABLE).get(id);
    return row === undefined ? undefined : new TextDecoder().decode(row);
  }

  /** Changes whenever the set of cut writes does. Undefined while it is empty. */
  cuts(): Uint8Array | undefined {
    return this.cutCount() === 0 ? undefined : this.#ledger.sumOf(CUT_SUM).sum();
  }

  /** The writes of the store type that are cut. */
  *cutIds(): Iterable<IntentionId> {
    for (const [id, reason] of this.#storage.table(POISON_TABLE).range())
      if (new TextDecoder().decode(reason) === PoisonReason.cut) yield new Uint8Array(id) as IntentionId;
  }

  /** They are part of `poisonCount`. */
  cutCount(): number {
    return this.#ledger.sumOf(CUT_SUM).count;
  }

  poisonCount(): number {
    return this.#ledger.sumOf(POISON_TABLE).count;
  }

  #outcome({
    events,
    systemChanged,
    restarted,
  }: Pick<Projected, "events" | "systemChanged" | "restarted">): Projected {
    if (restarted) this.#restartCount += 1;
    const { wseq } = this.cursor;
    return {
      events,
      systemChanged,
      restarted,
      wseq,
      chainHash: this.#log.chainHashAt(wseq),
      cuts: this.cuts(),
    };
  }

  #readLedger(): StateLedger {
    const isGuarded = (): boolean =>
      this.system.hasLevelOps() || this.#context.roles?.hasLevelOps?.() === true;
    return new StateLedger({ storage: this.#storage, log: this.#log, type: this.#type, isGuarded });
  }
}

function systemOpOf(intention: Intention): SystemOpAt | undefined {
  const op = decodeOps(intention)?.op;
  const { id, author } = intention;
  return op?.oneofKind === "system" ? { id, author, op: op.system } : undefined;
}

const NOTHING = { events: [], systemChanged: false, restarted: false };

/** Resets the sums of the store type's tables and of the poison table. Their rows are removed later, in steps. */
function forgetApp(sums: PendingSums, type: StoreType): void {
  for (const name of [POISON_TABLE, CUT_SUM, ...allTables(type).map(appTable)]) sums.reset(name);
}
