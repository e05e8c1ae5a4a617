/**
 * Corrects a state whose basis has changed, while `Projection` only moves one forward. Core.
 *
 * The basis changes with new code, with a log that has lost or replaced writes, and with the members of a child's root. The
 * system table is small, so a correction folds it again at once. The store type's part can be large, so a correction only
 * forgets it: the cursor goes back to the start, and the projection rebuilds that part in steps.
 *
 * Invariant: a correction writes its rows, their sums and the cursor in one transaction.
 */
import type { Intention, IntentionId } from "@lattice/model";
import type { Storage, Table } from "@lattice/storage";
import { allTables, type StateTx, type StoreType } from "@lattice/store";
import {
  foldAgain,
  foldLateSystemOps,
  refold,
  SystemState,
  type FoldContext,
  type SystemOpAt,
} from "@lattice/systemstore";
import { parseGenesis } from "../base/genesis.ts";
import { appTable, CUT_SUM, POISON_TABLE, UNAGREED_SUM } from "../base/tables.ts";
import type { WitnessLog } from "../log/log.ts";
import type { Replaced } from "../log/replace-in-log.ts";
import type { AppliedStandings } from "./applied-standings.ts";
import type { Cursor } from "./cursor.ts";
import { decodeOps } from "./decode-ops.ts";
import { isJudgedOtherwise } from "./judged-otherwise.ts";
import type { PendingSums } from "./pending-sums.ts";
import { genesisAt } from "./projection-step.ts";
import { codeOf, type StateMetadata } from "./state-metadata.ts";
import { systemTx } from "./system-tx.ts";

export interface CorrectionsOptions {
  readonly storage: Pick<Storage, "transaction">;
  readonly log: WitnessLog;
  readonly type: StoreType;
  readonly context: FoldContext;
  readonly system: SystemState;
  readonly standings: AppliedStandings;
  /** The projection reads the metadata again after each rollback. */
  readonly metadata: () => StateMetadata;
}

/** What a correction asks for besides its changes to the system table. */
interface Corrected extends Partial<Pick<Cursor, "systemWseq">> {
  /** Whether the store type's part must be rebuilt. */
  readonly restarts: boolean;
}

export class Corrections {
  readonly #options: CorrectionsOptions;

  constructor(options: CorrectionsOptions) {
    this.#options = options;
  }

  /** Restarts the store type's part if code with another schema or layout has written the state, or on request. Returns whether it has. */
  adoptCode({ restarts }: Corrected): boolean {
    const metadata = this.#options.metadata();
    const { schema, typeLayout, systemLayout } = metadata.cursor.code;
    const code = codeOf(this.#options.type);
    const isSame =
      schema === code.schema && typeLayout === code.typeLayout && systemLayout === code.systemLayout;
    if (isSame && !restarts) return false;
    metadata.indexes.startOver();
    this.#correct((tx) => {
      if (systemLayout !== code.systemLayout) this.#foldFromGenesis(tx);
      return { restarts: true };
    });
    return true;
  }

  /** Takes out the system ops that the log lacks or has after `systemWseq`, and restarts the store type's part. */
  rewindTo(systemWseq: number): void {
    const { log, metadata } = this.#options;
    metadata().indexes.startOver();
    this.#correct((tx) => {
      const ops = tx.table("system-ops");
      for (const id of Array.from(ops.range(), ([key]) => key as IntentionId))
        if ((log.wseqOf(id) ?? Infinity) > systemWseq && !log.snapshot?.hasSystemOp(id)) ops.delete(id);
      this.#foldFromGenesis(tx);
      return { restarts: true, systemWseq };
    });
  }

  /** Gives replaced system ops their new ids, and restarts the store type's part. Returns whether there were such ops. */
  replace(replaced: readonly Replaced[]): boolean {
    this.#options.standings.isReviewed = false;
    return this.#correct((tx) => {
      const ops = tx.table("system-ops");
      // Those that are not folded yet are folded later, as usual.
      const folded = replaced.filter(({ before }) => ops.delete(before.id));
      const renamed = folded.flatMap(({ after }) => systemOpOf(after) ?? []);
      if (renamed.length > 0) foldLateSystemOps(tx, renamed, this.#options.context);
      return { restarts: true, hasSystemOps: renamed.length > 0 };
    }).hasSystemOps;
  }

  /**
   * Judges the system ops again. With `fromGenesis`, nothing in the present table is trusted. Returns whether the store
   * type's part restarts, which it does if another schema now applies to one of its writes.
   */
  refold({ fromGenesis }: { fromGenesis: boolean }): boolean {
    const { log, type, context, system, metadata } = this.#options;
    this.#options.standings.isReviewed = false;
    return this.#correct((tx, table) => {
      const before = system.raises();
      if (fromGenesis) this.#foldFromGenesis(tx);
      else refold(tx, context);
      const projected = { log, type, poison: table(POISON_TABLE), latestOp: metadata().cursor.latestOp };
      return { restarts: isJudgedOtherwise(before, new SystemState(tx).raises(), projected) };
    }).restarts;
  }

  #foldFromGenesis(tx: StateTx): void {
    const { log, context, standings } = this.#options;
    const { intention } = log.at(1);
    foldAgain(tx, genesisAt(intention, parseGenesis(intention)), context);
    standings.isReviewed = false;
  }

  #correct<T extends Corrected>(change: (tx: StateTx, table: (name: string) => Table) => T): T {
    const metadata = this.#options.metadata();
    const sums = metadata.pendingSums();
    const done = this.#options.storage.transaction((table) => {
      const corrected = change(this.#options.system.track(systemTx(table, sums)), table);
      const { restarts, systemWseq = metadata.cursor.systemWseq } = corrected;
      if (restarts) forgetApp(sums, this.#options.type);
      const wseq = restarts ? 0 : metadata.cursor.wseq;
      return { corrected, cursor: metadata.write(table, sums, { ...metadata.cursor, wseq, systemWseq }) };
    });
    metadata.keep(done.cursor, sums);
    return done.corrected;
  }
}

/** Resets the sums of the store type's tables and of the poison table. Their rows are removed later, in steps. */
export function forgetApp(sums: PendingSums, type: StoreType): void {
  for (const name of [POISON_TABLE, CUT_SUM, UNAGREED_SUM, ...allTables(type).map(appTable)])
    sums.reset(name);
}

function systemOpOf(intention: Intention): SystemOpAt | undefined {
  const op = decodeOps(intention)?.op;
  const { id, author } = intention;
  return op?.oneofKind === "system" ? { id, author, op: op.system } : undefined;
}
