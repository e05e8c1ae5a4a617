/**
 * Computes the state of a store from its witness log (weaver.md §3 "Poison", §4, §8). Core.
 *
 * The log is the source of truth, and the state is only its *projection*: the result of applying each intention in turn.
 * So the state needs no sync to disk, and can be thrown away and rebuilt. A cursor says how far it has come. The state
 * has two parts:
 *
 *  system table   members, invites, children and versions, from system ops. Kept up to date in any case.
 *  store type     the tables that `apply` writes. It pauses at an op that needs newer software.
 *
 * An op that is invalid or refused cannot be removed from the log, so it is recorded as *poison* and has no effect.
 * If the log or the code changes under an existing state, `Corrections` brings it back to where it can go on.
 *
 * Invariants
 *  1. The state is the fold of the log up to the cursor, on top of the log's snapshot. The cursor includes the chain hash, so a state of
 *     another log is detected and rebuilt.
 *  2. The effects of an intention and the cursor are written in one transaction.
 *  3. An op that is invalid or rejected changes only the poison table, and does so equally on every node.
 *  4. Whether the schema of an op is agreed depends on the order of ids, never on the order of arrival. If
 *     that changes for a projected op, the store type's part is rebuilt.
 *  5. During a rebuild, system ops are still folded up to the end of the log. Old rows are removed before
 *     anything is projected.
 *  6. Each write counts with its author's role at that point of its chain. If that changes, the write is undone and applied
 *     again, or the store type's part is rebuilt.
 *  7. While an ordered type has an unfinished replay, the state counts as being rebuilt; see `Replays`.
 */
import {
  say,
  equalBytes,
  isStackOverflow,
  LatticeError,
  storeIdOf,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Row, Storage, Table } from "@lattice/storage";
import { allTables, type StateReader, type StoreType } from "@lattice/store";
import {
  isLevel,
  LEVEL_BASE,
  PEOPLE_LEVEL,
  STORE_LEVEL,
  TICKET_LEVEL,
  agreedAt,
  hasSkippedOps,
  SystemState,
  withCuts,
  type FoldContext,
  type RoleSource,
  type Standing,
} from "@lattice/systemstore";
import { AppliedStandings } from "./applied-standings.ts";
import { AuditedStorage, type RowAudit } from "./audited-storage.ts";
import { CodeGuard } from "./code/code-guard.ts";
import { Corrections, forgetApp } from "./corrections.ts";
import type { Cursor } from "./cursor.ts";
import { LayeredStorage } from "./in-place/layered-storage.ts";
import type { Sealable } from "../base/cipher.ts";
import { PROJECT_COUNT_MAX, STEP_BYTES, STEP_ROW_BYTES } from "../base/limits.ts";
import { layoutUnder } from "../base/layout.ts";
import { assertUnordered } from "../base/window.ts";
import { Lineage } from "../log/lineage.ts";
import type { WitnessLog } from "../log/log.ts";
import { Replays } from "./ordered/replays.ts";
import { ProjectionStep } from "./projection-step.ts";
import type { Witnessed } from "../log/records.ts";
import type { Replaced } from "../log/replace-in-log.ts";
import { RowRemover } from "../base/row-remover.ts";
import { assertReadable, isLoading, loadNextPart, partOpener } from "./snapshot-loader.ts";
import { StateMetadata, type TableSum } from "./state-metadata.ts";
import { StepBudget } from "../base/step-budget.ts";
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
  UNAGREED_SUM,
} from "../base/tables.ts";
import { MissingType } from "./missing-type.ts";
import { PoisonReason } from "./poison-reasons.ts";
import { blockReason } from "../gate/block-error.ts";
import { MORE_STACK, type BlockOf } from "../gate/block.ts";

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
  /** Set if the only change of the system data is that these children may have been added. */
  readonly addedChildren?: readonly Hash[] | undefined;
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
  /** Replaces the standings that the members give the authors. */
  readonly standingOf?: (author: PubKey) => Standing | undefined;
}

export class Projection {
  readonly #storage: AuditedStorage;
  readonly #layered: LayeredStorage | undefined;
  readonly #lastWseq: number;
  readonly #oldRows: RowRemover;
  readonly #log: WitnessLog;
  readonly #type: Sealable;
  readonly #context: FoldContext;
  readonly #standings: AppliedStandings;
  readonly #corrections: Corrections;
  readonly system: SystemState;
  readonly lineage: Lineage;
  readonly code: CodeGuard;
  readonly replays: Replays;
  #metadata: StateMetadata;
  #missingSchema: number | undefined;
  #refoldCount = 0;
  #restartCount = 0;
  /** Set during the search for a write that overflows the stack. Each step then finishes its replay, so that it can stop there. */
  #isSearching = false;
  /** Up to here, every state that a rollback can bring back has the same system ops as the log. */
  #sharedWseq = Infinity;

  constructor(options: ProjectionOptions) {
    this.#layered = this.#layer(options);
    this.#storage = new AuditedStorage(this.#layered ?? options.storage);
    this.#lastWseq = options.lastWseq ?? Infinity;
    this.#oldRows = new RowRemover([
      POISON_TABLE,
      ...seenTables(options.type),
      ...allTables(options.type).map(appTable),
    ]);
    this.#log = options.log;
    this.#type = options.type;
    if (options.log.windowMs !== undefined) assertUnordered(options.type);
    if (options.log.snapshot !== undefined) assertReadable(options.log.snapshot, options.type);
    this.lineage = new Lineage(options.log);
    this.system = new SystemState(
      this.#storage,
      () => this.#storage.table("system").version,
      (name) => this.#type.cipher?.openName(name) ?? name,
    );
    this.#context = { roles: options.roles, ancestry: this.lineage, system: this.system };
    this.#standings = new AppliedStandings({
      hasPeople: options.type.allows !== undefined || options.type.tracksPeople === true,
      log: options.log,
      lineage: this.lineage,
      meta: { range: (range) => this.#storage.table(META_TABLE).range(range) },
      isFrozen: () => this.code.isHolding,
      current: (author) => {
        if (options.standingOf !== undefined) return options.standingOf(author);
        const standing = (options.roles ?? this.system).standingOf?.(author);
        return standing && options.roles ? withCuts(standing, (name) => this.system.cutOf(name)) : standing;
      },
    });
    this.replays = new Replays({
      log: options.log,
      isOrdered: options.type.ordering !== undefined,
      cursor: () => this.cursor,
      endWseq: () => this.#endWseq,
      mayDefer: () => !this.isRebuilding && this.#missingSchema === undefined,
      isReapplying: () => this.#standings.isReapplying,
    });
    this.code = new CodeGuard({
      storage: this.#storage,
      type: this.#type,
      system: this.system,
      cursor: () => this.cursor,
      isWhole: () => !this.#isLoading && !this.#standings.isReapplying && !this.replays.isUnfinished,
    });
    this.#metadata = this.#readMetadata();
    this.#corrections = new Corrections({
      storage: this.#storage,
      log: this.#log,
      type: this.#type,
      context: this.#context,
      system: this.system,
      standings: this.#standings,
      metadata: () => this.#metadata,
    });
  }

  get cursor(): Cursor {
    return this.#metadata.cursor;
  }

  /** Of the store type's rows. */
  get layout(): number {
    return layoutUnder(this.system.raises(), { type: this.#type, log: this.#log });
  }

  /** The schema or level of the next write, if this program is too old for it, or `MORE_STACK`. The store type's part then waits. */
  get missingSchema(): number | undefined {
    return this.#missingSchema;
  }

  /** The source of this block for the gate. */
  needsUpdate(): BlockOf<"needs-update"> | undefined {
    const needed = this.#missingSchema;
    // No update would help a node that lacks the type.
    if (needed === undefined || this.#type instanceof MissingType) return this.code.block();
    return needed !== MORE_STACK && isLevel(needed)
      ? { kind: "needs-update", type: undefined, needed: needed - LEVEL_BASE, supported: STORE_LEVEL }
      : { kind: "needs-update", type: this.#type.type, needed, supported: this.#type.schema };
  }

  /** How far a rebuild has come. */
  progress(): BlockOf<"rebuilding"> {
    return { kind: "rebuilding", projectedCount: this.cursor.wseq, intentionCount: this.#log.head.wseq };
  }

  /** `needsUpdate` in words; empty if the projection does not wait. */
  get paused(): string {
    return say(blockReason(this.needsUpdate()));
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

  /** Frees the parts of the snapshot that are in memory. */
  [Symbol.dispose](): void {
    this.#layered?.dropCache();
  }

  /** All tables of the state. Its storage alone lacks the rows that are read in place. */
  get tables(): Pick<Storage, "table"> {
    return this.#storage;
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
    if (this.code.isHolding) return this.isSystemBehind;
    if (this.#isLoading || this.replays.isUnfinished) return true;
    if (this.#metadata.indexes.isBehind || this.#standings.isReapplying || !this.#standings.isReviewed)
      return true;
    return this.#missingSchema === undefined ? this.cursor.wseq < this.#endWseq : this.isSystemBehind;
  }

  get #isLoading(): boolean {
    return (
      this.#log.snapshot !== undefined && this.cursor.wseq === 1 && isLoading(this.#storage.table(META_TABLE))
    );
  }

  /** See `Table.version`. */
  systemVersion(): number | undefined {
    return this.#storage.table("system-ops").version;
  }

  get isSystemBehind(): boolean {
    return this.cursor.systemWseq < this.#endWseq;
  }

  /** Whether the store type's part is behind the system's part, lacks indexes, or has cut writes. It should not be read then. */
  get isRebuilding(): boolean {
    if (this.code.isHolding) return this.code.isChecking;
    if (this.#isLoading || this.#metadata.indexes.isBehind || this.#standings.isReapplying) return true;
    if (this.replays.isUnfinished) return true;
    return (
      this.#missingSchema === undefined &&
      !this.replays.isDeferring &&
      this.cursor.wseq < this.cursor.systemWseq
    );
  }

  /** Whether this code would misread the rows, so that not even a stale read is possible. */
  get isUnreadable(): boolean {
    if (!this.code.isHolding) return false;
    return this.code.hasOtherLayout || this.#metadata.indexes.isBehind || this.cursor.wseq === 0;
  }

  /**
   * Checks the existing rows. Removes the state if it belongs to another log. If other code wrote the store
   * type's rows, starts to rebuild them; the system's part remains usable. With `checksCode`, the rows of a user's type
   * may first wait for a `CodeCheck`.
   */
  adopt({ checksCode = false }: { checksCode?: boolean | undefined } = {}): void {
    if (!this.belongsToLog()) return this.clear();
    if (checksCode) this.code.open(this.#log.head.wseq);
    if (!this.#foldSkippedOps()) return this.clear();
    if (!this.code.isHolding) this.#adoptCode({ restarts: this.code.hasOtherNote });
    this.#layered?.assertUnlocked();
  }

  /** Lets this code continue the state. If it may be other code, and `isSame` does not vouch for it, it rebuilds the state. */
  adoptCode({ isSame }: { isSame: boolean }): Projected {
    return this.#adoptCode({ restarts: !isSame && this.code.hasOtherNote });
  }

  /** Gives earlier writes the results of this code, in a rebuild. */
  acceptCode(): Projected {
    return this.#adoptCode({ restarts: true });
  }

  /** Keeps the state from this code, which gives earlier writes other results. */
  pauseCode(): Projected {
    this.code.pause();
    this.#missingSchema = undefined;
    return this.#outcome(NOTHING);
  }

  #adoptCode(how: { restarts: boolean }): Projected {
    this.code.release();
    const restarted = this.#corrections.adoptCode(how);
    this.code.approve();
    if (!restarted) return this.#outcome(NOTHING);
    this.#missingSchema = undefined;
    return this.#outcome({ ...NOTHING, restarted });
  }

  /** Folds the ops that an older release has skipped. Returns false if it has kept one that this code cannot decode. */
  #foldSkippedOps(): boolean {
    try {
      const { system } = this;
      const isRoot = this.#context.roles === undefined;
      const lacksPeople = isRoot && system.levelNow() >= PEOPLE_LEVEL && !system.hasPeople();
      if (
        lacksPeople ||
        (isRoot && system.levelNow() >= TICKET_LEVEL && !system.hasTickets()) ||
        (!system.hasLevelOps() && hasSkippedOps(this.#storage))
      )
        this.#refold({ fromGenesis: true });
      return true;
    } catch (error) {
      if (LatticeError.from(error).code === "corrupt") return false;
      throw error;
    }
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
    if (systemWseq > PROJECT_COUNT_MAX) this.#corrections.rewindTo(systemWseq);
  }

  /** Whether the state is the fold of a part of this log. */
  belongsToLog(): boolean {
    const { wseq, systemWseq, chainHash } = this.cursor;
    if (systemWseq === 0) return this.#metadata.isEmpty;
    if (wseq > systemWseq || systemWseq > this.#log.head.wseq) return false;
    return equalBytes(this.#log.chainHashAt(systemWseq), chainHash);
  }

  /** Like `advance`, but short enough for work in the background. */
  step(): Projected {
    this.replays.endDeferral();
    return this.advance(STEP_BYTES / STEP_ROW_BYTES, new StepBudget());
  }

  /**
   * Projects at most `limit` intentions after the cursor. System ops are folded further while the store
   * type's part waits, because permissions must not depend on the version of this program.
   */
  advance(limit = PROJECT_COUNT_MAX, budget: StepBudget = new StepBudget(Infinity)): Projected {
    try {
      return this.#advance(this.code.isHolding ? 0 : limit, budget);
    } catch (error) {
      if (!isStackOverflow(error) || limit === 0) throw error;
      this.#isSearching = true;
      // Half a replay is not a state in which to wait, so the search begins at the start of the log.
      if (this.replays.isUnfinished || (this.#type.ordering && this.#standings.isReapplying))
        return this.replace([]);
      if (this.#missingSchema !== undefined) throw error;
      // Another node may have the stack for this write, so this one gives no verdict. It finds the write, and waits before it.
      const half = Math.floor(Math.min(limit, this.#endWseq - this.cursor.wseq) / 2);
      if (half === 0) this.#missingSchema = MORE_STACK;
      return this.advance(half, new StepBudget());
    }
  }

  #advance(limit: number, budget: StepBudget): Projected {
    if (!this.isBehind) return this.#outcome(NOTHING);
    if (limit > 0 && (this.#removeOldRows() || this.#loadPart() || this.#metadata.fillIndexes()))
      return this.#outcome(NOTHING);
    const head = this.#endWseq;
    const sums = this.#metadata.pendingSums();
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
      step.missingSchema = this.#missingSchema;
      if (!this.#standings.isReviewed) this.#standings.reviewAll(table(META_TABLE), step.wseq);
      if (limit > 0) step.reapply();
      step.until = Math.min(head, step.wseq + limit);
      while (step.wseq < step.until && step.goesOn && !budget.isSpent)
        step.project(this.#read(step.wseq + 1, budget));
      const { wseq } = step;
      const isApart = limit === 0 || step.missingSchema !== undefined || wseq < step.systemWseq;
      step.systemWseq = Math.max(wseq, step.systemWseq);
      step.until = isApart ? Math.min(head, step.systemWseq + PROJECT_COUNT_MAX) : step.systemWseq;
      while (step.systemWseq < step.until && !step.restart && !budget.isSpent)
        step.projectSystem(this.#read(step.systemWseq + 1, budget));
      const isReplaying =
        limit === 0 || step.restart
          ? this.replays.isUnfinished
          : this.replays.settle(step, { mustFinish: this.#isSearching });
      step.finish();
      if (step.restart) forgetApp(sums, this.#type);
      const { systemWseq, latestOp } = step;
      const cursor = { wseq: step.restart ? 0 : wseq, systemWseq, latestOp, isReplaying };
      return { step, cursor: this.#metadata.write(table, sums, cursor) };
    });
    this.#metadata.keep(done.cursor, sums);
    const { events, systemChanged, addedChildren, restart, hasReapplied, missingSchema } = done.step;
    this.#missingSchema = restart ? undefined : missingSchema;
    if (systemChanged) this.#reviewPause();
    if (this.cursor.wseq === head) this.#isSearching = false;
    return this.#outcome({ events, systemChanged, addedChildren, restarted: restart || hasReapplied });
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
    this.#storage.restartAudits();
    return this.#storage.transaction((table) => {
      this.#layered?.removeParts();
      return this.#oldRows.step(table);
    });
  }

  /** Returns false if all of the snapshot is in the state. */
  #loadPart(): boolean {
    if (!this.#isLoading) return false;
    const sums = this.#metadata.pendingSums();
    const cursor = this.#transaction((table) => {
      const storeId = storeIdOf(this.#log.at(1).intention.hash);
      loadNextPart(this.#log.snapshot!, {
        table,
        sums,
        type: this.#type,
        storeId,
        layout: this.layout,
        layered: this.#layered,
      });
      this.#metadata.indexes.markOutdated(table(META_TABLE));
      return this.#metadata.write(table, sums, this.cursor);
    });
    this.#metadata.keep(cursor, sums);
    return true;
  }

  /** Empties the state. `advance` then projects the whole log. */
  clear(): void {
    this.#sharedWseq = 0;
    this.code.release();
    this.#storage.transaction((table) => {
      this.#layered?.removeParts();
      for (const name of stateTables(this.#type)) clearTable(table(name));
    });
    this.reload();
  }

  /** Must be called after the storage was changed by other code. */
  reload(): void {
    this.#restartCount += 1;
    this.replays.endDeferral();
    this.#storage.restartAudits();
    this.#oldRows.reset();
    this.lineage.reload();
    this.#standings.reload();
    this.#metadata = this.#readMetadata();
    this.#missingSchema = undefined;
  }

  /** To be called after intentions were replaced. Corrects the system's part and rebuilds the type's part. */
  replace(replaced: readonly Replaced[]): Projected {
    this.lineage.reload();
    const systemChanged = this.#corrections.replace(replaced);
    this.#missingSchema = undefined;
    if (systemChanged) this.#sharedWseq = 0;
    return this.#outcome({ events: [], systemChanged, restarted: true });
  }

  /** To be called on a child store after the members of its root changed. */
  refoldSystem(): Projected {
    this.#refoldCount += 1;
    if (this.cursor.systemWseq === 0) return this.#outcome(NOTHING);
    return this.#refold({ fromGenesis: false });
  }

  #refold(how: { fromGenesis: boolean }): Projected {
    const restarted = this.#corrections.refold(how);
    if (restarted) this.#missingSchema = undefined;
    this.#reviewPause();
    return this.#outcome({ events: [], systemChanged: true, restarted });
  }

  /** A revocation can cut the raise that the store type's part waits for, and an admin can accept changed code. */
  #reviewPause(): void {
    if (this.code.isHolding && this.code.isAccepted) this.acceptCode();
    const needed = this.#missingSchema;
    if (needed === undefined) return;
    const { id } = this.#log.at(this.cursor.wseq + 1).intention;
    if (needed > agreedAt(this.system.raises(), needed, id)) this.#missingSchema = undefined;
  }

  /** The sums of all tables that the digest covers. */
  tableSums(): TableSum[] {
    return this.#metadata.tableSums();
  }

  /** The encoded sum of one of the store type's tables or indexes. */
  appSum(name: string): Uint8Array {
    return this.#metadata.sumOf(appTable(name)).encode();
  }

  /** The sums of the indexes. They may differ between nodes, because some programs do not know the indexes. */
  indexSums(): TableSum[] {
    return this.#metadata.tableSums(indexTables(this.#type));
  }

  /** A hash of the digests of all tables (weaver.md §8). */
  digest(): Hash {
    return this.#metadata.digest().slice() as Hash;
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

  /** Changes with the set of writes that are cut, locked or above the agreed schema. Undefined while it is empty. */
  cuts(): Uint8Array | undefined {
    const isOnlyCuts = this.#type.cipher === undefined && this.#metadata.sumOf(UNAGREED_SUM).count === 0;
    const sum = this.#metadata.sumOf(isOnlyCuts ? CUT_SUM : POISON_TABLE);
    return sum.count === 0 ? undefined : sum.sum();
  }

  /** The standing under which the state has an author's writes. */
  appliedStandingOf(author: PubKey): Standing | undefined {
    return this.#standings.appliedOf(this.#storage.table(META_TABLE), author);
  }

  /** The writes of the store type that have no effect for one of these reasons, in the order of time. */
  *poisonedIds(...reasons: readonly string[]): Iterable<IntentionId> {
    for (const [id, reason] of this.#storage.table(POISON_TABLE).range())
      if (reasons.includes(new TextDecoder().decode(reason))) yield new Uint8Array(id) as IntentionId;
  }

  cutIds(): Iterable<IntentionId> {
    return this.poisonedIds(PoisonReason.cut);
  }

  /** They are part of `poisonCount`. */
  cutCount(): number {
    return this.#metadata.sumOf(CUT_SUM).count;
  }

  poisonCount(): number {
    return this.#metadata.sumOf(POISON_TABLE).count;
  }

  #outcome({
    events,
    systemChanged,
    addedChildren,
    restarted,
  }: Pick<Projected, "events" | "systemChanged" | "addedChildren" | "restarted">): Projected {
    if (restarted) this.#restartCount += 1;
    // Listeners that learn of a revocation ask the state which writes are cut, so it must have all.
    if (restarted || systemChanged) this.replays.endDeferral();
    const { wseq } = this.cursor;
    return {
      events,
      systemChanged,
      addedChildren,
      restarted,
      wseq,
      chainHash: this.#log.chainHashAt(wseq),
      cuts: this.cuts(),
    };
  }

  /** Only a compressed snapshot is read in place. Its copy would take several times its space. */
  #layer({ storage, log, type }: ProjectionOptions): LayeredStorage | undefined {
    const { snapshot } = log;
    if (snapshot?.manifest.isCompressed !== true) return undefined;
    const storeId = storeIdOf(log.at(1).intention.hash);
    return new LayeredStorage({
      storage,
      snapshot,
      storeId,
      open: partOpener(type, storeId),
      tables: type.tables.map(appTable),
      countOf: (table) => this.#metadata.sumOf(table).count,
    });
  }

  #readMetadata(): StateMetadata {
    const isGuarded = (): boolean =>
      this.system.hasLevelOps() || this.#context.roles?.hasLevelOps?.() === true;
    const isLayered = (): boolean => this.#layered?.hasParts === true;
    return new StateMetadata({
      storage: this.#storage,
      log: this.#log,
      type: this.#type,
      isGuarded,
      isLayered,
      keepsCode: () => this.code.isHolding,
    });
  }
}

const NOTHING = { events: [], systemChanged: false, restarted: false };
