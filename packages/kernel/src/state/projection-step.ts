/**
 * Projects intentions within one transaction: folds each into the tables of the system or the store type, or
 * marks it as poison. See `Projection` for the invariants.
 */
import {
  assert,
  compareBytes,
  decodeIntention,
  isGenesis,
  type Hash,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { Table } from "@lattice/storage";
import type { StateTx, StoreType } from "@lattice/store";
import {
  agreedAt,
  foldAgain,
  foldGenesis,
  foldNewSystemOps,
  foldSystemOp,
  isLevel,
  KeyKind,
  LEVEL_BASE,
  needsRefold,
  STORE_LEVEL,
  type FoldContext,
  type GenesisAt,
  type SystemOpAt,
  type SystemState,
} from "@lattice/systemstore";
import { isOutdated } from "../core/is-outdated.ts";
import type { AppliedStandings } from "./applied-standings.ts";
import type { Cursor } from "./cursor.ts";
import { decodeOps } from "./decode-ops.ts";
import { isJudgedOtherwise } from "./judged-otherwise.ts";
import type { WitnessLog } from "../log/log.ts";
import type { Witnessed } from "../log/records.ts";
import type { PendingSums } from "./pending-sums.ts";
import { PoisonReason } from "./poison-reasons.ts";
import { isMerge } from "../log/citations.ts";
import { beginLoading, loadSystemOps } from "./snapshot-loader.ts";
import { layoutUnder } from "../base/layout.ts";
import { StepBudget } from "../base/step-budget.ts";
import { systemTx } from "./system-tx.ts";
import { META_TABLE, POISON_TABLE } from "../base/tables.ts";
import { WriteApplier } from "./write-applier.ts";

export class ProjectionStep {
  readonly #table: (name: string) => Table;
  readonly #type: StoreType;
  readonly #context: FoldContext;
  readonly #standings: AppliedStandings;
  readonly #writes: WriteApplier;
  readonly #system: StateTx;
  readonly #state: SystemState;
  readonly #log: WitnessLog;
  /** Everything is projected up to here. */
  wseq: number;
  /** System ops are folded at least up to here. */
  systemWseq: number;
  /** The last position that this step may reach. */
  until = 0;
  #raises: readonly weaver.SchemaRaise[] | undefined;
  #awaitsSnapshot = false;
  latestOp: IntentionId;
  systemChanged = false;
  /** See `Projected.addedChildren`. Undefined after any other change of the system table. */
  addedChildren: Hash[] | undefined = [];
  /** Set if the verdict on a projected op changed, so that the store type's part must be rebuilt. */
  restart = false;
  /** Set if projected writes were applied again with another role. */
  hasReapplied = false;
  /** See `Projection.missingSchema`. */
  missingSchema: number | undefined;

  constructor(options: {
    table: (name: string) => Table;
    sums: PendingSums;
    type: StoreType;
    log: WitnessLog;
    context: FoldContext;
    standings: AppliedStandings;
    /** Must see the writes of this transaction. */
    system: SystemState;
    cursor: Cursor;
  }) {
    this.#log = options.log;
    this.wseq = options.cursor.wseq;
    this.systemWseq = options.cursor.systemWseq;
    this.latestOp = options.cursor.latestOp;
    this.#table = options.table;
    this.#type = options.type;
    this.#context = options.context;
    this.#standings = options.standings;
    this.#writes = new WriteApplier({
      ...options,
      layout: () => layoutUnder((this.#raises ??= this.#state.raises()), options),
    });
    this.#system = options.system.track(systemTx(options.table, options.sums));
    this.#state = options.system;
  }

  get goesOn(): boolean {
    return (
      !this.restart &&
      !this.#awaitsSnapshot &&
      this.missingSchema === undefined &&
      !this.#standings.isReapplying
    );
  }

  get events(): readonly unknown[] {
    return this.#writes.events;
  }

  /** Projects the next intention, unless the projection must pause before it. */
  project(record: Witnessed): void {
    assert(record.wseq === this.wseq + 1, "records are projected in the order of the log");
    assert(!this.#standings.isReapplying, "nothing is projected while writes are reapplied");
    if (this.#project(record)) this.wseq = record.wseq;
    this.reapply();
  }

  /** Applies some of the writes again whose role has changed. If the store type cannot undo them, asks for a rebuild. */
  reapply(): void {
    if (!this.#standings.isReapplying || this.restart) return;
    for (const record of this.#standings.reapply(this.#meta, this.wseq, new StepBudget())) {
      const outcome = this.#writes.applyAgain(
        record,
        this.#standings.rightsOf(this.#meta, record),
        this.wseq,
      );
      this.hasReapplied ||= outcome !== "same";
      this.restart ||= outcome === "impossible";
      if (this.restart) return;
    }
  }

  /** See `WriteApplier.settle`. */
  settle(budget?: StepBudget): boolean {
    return this.#writes.settle(budget);
  }

  /** See `AppTx.finish`. */
  finish(): void {
    this.#writes.finish();
  }

  get #meta(): Table {
    return this.#table(META_TABLE);
  }

  #project(record: Witnessed): boolean {
    const { intention, wseq } = record;
    if (isMerge(intention, this.#log)) return true;
    const ops = decodeOps(intention);
    const isFolded = wseq <= this.systemWseq;
    switch (ops?.op.oneofKind) {
      case "genesis":
        if (!isGenesis(intention)) return this.#poison(intention, PoisonReason.secondGenesis);
        if (this.#log.snapshot !== undefined) beginLoading(this.#meta);
        this.#awaitsSnapshot = this.#log.snapshot !== undefined;
        return isFolded || this.#genesis(intention, ops.op.genesis);
      case "system":
        return isFolded || this.#systemOp(intention, { op: ops.op.system, wseq });
      case "app":
        return this.#appOp(record, ops.op.app);
      default:
        return this.#poison(intention, PoisonReason.undecodable);
    }
  }

  /** Folds only system ops, while the store type's part waits. */
  projectSystem({ intention, wseq }: Witnessed): void {
    assert(wseq === this.systemWseq + 1, "the fold skips no record of the log");
    this.systemWseq = wseq;
    const ops = decodeOps(intention);
    if (ops?.op.oneofKind === "system") this.#systemOp(intention, { op: ops.op.system, wseq });
  }

  #genesis(intention: Intention, genesis: weaver.Genesis): boolean {
    foldGenesis(this.#system, genesisAt(intention, genesis));
    if (this.#log.snapshot !== undefined) {
      loadSystemOps(this.#log.snapshot, this.#system);
      foldAgain(this.#system, genesisAt(intention, genesis), this.#context);
      // The standings were read before the covered cuts were there.
      this.#standings.reviewAll(this.#meta, this.wseq);
    }
    this.systemChanged = true;
    this.addedChildren = undefined;
    return true;
  }

  #systemOp({ id, author }: Intention, { op, wseq }: { op: weaver.SystemOp; wseq: number }): boolean {
    this.systemChanged = true;
    const isRefolding = needsRefold(this.#system, { id, op });
    const child = isRefolding ? undefined : childAddedBy(op);
    if (child === undefined) this.addedChildren = undefined;
    else this.addedChildren?.push(child);
    if (isRefolding) return this.#foldAhead(wseq);
    const before = this.#state.raises();
    foldSystemOp(this.#system, { id, author, op }, this.#context);
    if (op.op.oneofKind === "admit" && this.#state.standingOf(op.op.admit.member as PubKey) !== undefined)
      this.#standings.review(this.#meta, op.op.admit.member as PubKey, this.wseq);
    this.#noteRaises(before);
    return true;
  }

  /**
   * Handles a system op that can change the result of others that are already folded. They must then be folded
   * again, so this folds all system ops of the step at once. A peer that sends many late ops causes one such
   * fold per step, not one per op. The early fold does not change the result, because only the order of ids
   * matters.
   */
  #foldAhead(wseq: number): boolean {
    const before = this.#state.raises();
    const late: SystemOpAt[] = [];
    for (let at = wseq; at <= this.until; at++) {
      const { intention } = this.#log.at(at);
      const op = decodeOps(intention)?.op;
      if (op?.oneofKind === "system")
        late.push({ id: intention.id, author: intention.author, op: op.system });
    }
    foldNewSystemOps(this.#system, late, this.#context);
    this.#standings.reviewAll(this.#meta, this.wseq);
    assert(this.until >= this.systemWseq, "the fold never moves back within a step");
    this.systemWseq = this.until;
    this.#noteRaises(before);
    return true;
  }

  /** Must be called after every change of the agreed schemas. */
  #noteRaises(before: readonly weaver.SchemaRaise[]): void {
    this.#raises = this.#state.raises();
    const projected = {
      log: this.#log,
      type: this.#type,
      poison: this.#table(POISON_TABLE),
      latestOp: this.latestOp,
    };
    this.restart ||= isJudgedOtherwise(before, this.#raises, projected);
  }

  #appOp(record: Witnessed, app: weaver.AppOp): boolean {
    const { schema } = app;
    const { intention } = record;
    this.#raises ??= this.#state.raises();
    const isAgreed = schema <= agreedAt(this.#raises, schema, intention.id);
    const isSupported = schema <= (isLevel(schema) ? LEVEL_BASE + STORE_LEVEL : this.#type.schema);
    this.missingSchema = isAgreed && !isSupported ? schema : undefined;
    if (this.missingSchema !== undefined) return false;
    // This includes fences: if the raise of their level becomes invalid, they are poison.
    if (compareBytes(intention.id, this.latestOp) > 0) this.latestOp = intention.id;
    // A fence has no effect except that older software waits.
    if (isAgreed && isLevel(schema)) return true;
    if (!isAgreed) return this.#poison(intention, PoisonReason.schemaAboveAgreed);
    if (this.#isOutdated(intention, schema, this.#raises))
      return this.#poison(intention, PoisonReason.outdated);
    this.#writes.apply(record, app, this.#standings.rightsOf(this.#meta, record));
    return true;
  }

  /** Only a type with versions has older rules. In any other, a low schema lets more members read the write. */
  #isOutdated(write: Intention, schema: number, raises: readonly weaver.SchemaRaise[]): boolean {
    const { oldestSchema } = this.#type;
    if (oldestSchema === undefined) return false;
    const wasOutdated = (id: IntentionId): boolean => this.#writes.isOutdated(id);
    return isOutdated(write, schema, { log: this.#log, raises, oldestSchema, wasOutdated });
  }

  #poison({ id }: Intention, reason: string): boolean {
    this.#writes.poison(id, reason);
    return true;
  }
}

export function genesisAt(
  { id, author }: Intention,
  { schema, parent, isByRecoveryKey }: weaver.Genesis,
): GenesisAt {
  return {
    id,
    author,
    schema,
    root: parent.length === 0,
    ...(isByRecoveryKey && { kind: KeyKind.RECOVERY }),
  };
}

/** The genesis hash of the child that an op lists, whether or not the op has an effect. */
function childAddedBy({ op }: weaver.SystemOp): Hash | undefined {
  const genesis = op.oneofKind === "childAdd" ? decodeIntention(op.childAdd.genesisBody) : undefined;
  return typeof genesis === "object" ? genesis.hash : undefined;
}
