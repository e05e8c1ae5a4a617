/**
 * Projects intentions within one transaction: folds each into the tables of the system or the store type, or
 * marks it as poison. See `Projection` for the invariants.
 */
import {
  compareBytes,
  isGenesis,
  LatticeError,
  utf8,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { Table } from "@lattice/storage";
import { Refusal, type Op, type StateTx, type StoreType } from "@lattice/store";
import {
  agreedAt,
  foldGenesis,
  foldLateSystemOps,
  foldSystemOp,
  isLateSystemOp,
  isLevel,
  LEVEL_BASE,
  STORE_LEVEL,
  type GenesisAt,
  type RoleSource,
  type SystemOpAt,
  type SystemState,
} from "@lattice/systemstore";
import { AppTx } from "./app-tx.ts";
import type { Cursor } from "./cursor.ts";
import { decodeOps, decodePayload } from "./decode-ops.ts";
import { DigestTable } from "./digest-table.ts";
import { isJudgedOtherwise } from "./judged-otherwise.ts";
import type { WitnessLog } from "./log.ts";
import type { Witnessed } from "./records.ts";
import type { PendingSums } from "./pending-sums.ts";
import { PoisonReason, refusedBecause } from "./poison-reasons.ts";
import { systemTx } from "./system-tx.ts";
import { POISON_TABLE } from "./tables.ts";

export class ProjectionStep {
  readonly #table: (name: string) => Table;
  readonly #sums: PendingSums;
  readonly #type: StoreType;
  readonly #roles: RoleSource | undefined;
  readonly #system: StateTx;
  readonly #state: SystemState;
  readonly #log: WitnessLog;
  /** System ops are folded at least up to here. */
  systemWseq: number;
  /** The last position that this step may reach. */
  until = 0;
  #raises: readonly weaver.SchemaRaise[] | undefined;
  #writes: AppTx | undefined;
  readonly events: unknown[] = [];
  latestOp: IntentionId;
  systemChanged = false;
  /** Set if the verdict on a projected op changed, so that the store type's part must be rebuilt. */
  restart = false;
  paused = "";

  constructor(options: {
    table: (name: string) => Table;
    sums: PendingSums;
    type: StoreType;
    log: WitnessLog;
    roles: RoleSource | undefined;
    /** Must see the writes of this transaction. */
    system: SystemState;
    cursor: Cursor;
  }) {
    this.#log = options.log;
    this.systemWseq = options.cursor.systemWseq;
    this.latestOp = options.cursor.latestOp;
    this.#table = options.table;
    this.#sums = options.sums;
    this.#type = options.type;
    this.#roles = options.roles;
    this.#system = systemTx(options.table, options.sums);
    this.#state = options.system;
  }

  get goesOn(): boolean {
    return !this.restart && this.paused === "";
  }

  /** Returns false if the projection must stop before this intention. */
  project({ intention, wseq }: Witnessed): boolean {
    if (intention.ops.length === 0) return true;
    const ops = decodeOps(intention);
    const isFolded = wseq <= this.systemWseq;
    switch (ops?.op.oneofKind) {
      case "genesis":
        if (!isGenesis(intention)) return this.#poison(intention, PoisonReason.secondGenesis);
        return isFolded || this.#genesis(intention, ops.op.genesis);
      case "system":
        return isFolded || this.#systemOp(intention, { op: ops.op.system, wseq });
      case "app":
        return this.#appOp(intention, ops.op.app);
      default:
        return this.#poison(intention, PoisonReason.undecodable);
    }
  }

  /** Folds only system ops, while the store type's part waits. */
  projectSystem({ intention, wseq }: Witnessed): void {
    this.systemWseq = wseq;
    const ops = decodeOps(intention);
    if (ops?.op.oneofKind === "system") this.#systemOp(intention, { op: ops.op.system, wseq });
  }

  #genesis(intention: Intention, genesis: weaver.Genesis): boolean {
    foldGenesis(this.#system, genesisAt(intention, genesis));
    this.systemChanged = true;
    return true;
  }

  #systemOp({ id, author }: Intention, { op, wseq }: { op: weaver.SystemOp; wseq: number }): boolean {
    this.systemChanged = true;
    if (isLateSystemOp(this.#system, id)) return this.#foldAhead(wseq);
    const before = this.#state.raises();
    foldSystemOp(this.#system, { id, author, op }, this.#roles);
    this.#noteRaises(before);
    return true;
  }

  /**
   * Handles a system op that sorts before others that are already folded. All later ones must then be folded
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
    foldLateSystemOps(this.#system, late, this.#roles);
    this.systemWseq = this.until;
    this.#noteRaises(before);
    return true;
  }

  /** Must be called after every change of the agreed schemas. */
  #noteRaises(before: readonly weaver.SchemaRaise[]): void {
    this.#raises = this.#state.raises();
    const projected = { log: this.#log, poison: this.#table(POISON_TABLE), latestOp: this.latestOp };
    this.restart ||= isJudgedOtherwise(before, this.#raises, projected);
  }

  #appOp(intention: Intention, { schema, payload }: weaver.AppOp): boolean {
    this.#raises ??= this.#state.raises();
    const isAgreed = schema <= agreedAt(this.#raises, schema, intention.id);
    this.paused = isAgreed ? this.#missingSoftware(schema) : "";
    if (this.paused !== "") return false;
    // This includes fences: if the raise of their level becomes invalid, they are poison.
    if (compareBytes(intention.id, this.latestOp) > 0) this.latestOp = intention.id;
    // A fence has no effect except that older software waits.
    if (isAgreed && isLevel(schema)) return true;
    if (!isAgreed) return this.#poison(intention, PoisonReason.schemaAboveAgreed);
    const op = decodePayload(this.#type, intention, payload);
    return op === undefined ? this.#poison(intention, PoisonReason.undecodable) : this.#apply(intention, op);
  }

  /** Returns why this program is too old to continue, in one line; empty if it is not. */
  #missingSoftware(schema: number): string {
    const { type, schema: known } = this.#type;
    if (isLevel(schema)) {
      const level = schema - LEVEL_BASE;
      return level <= STORE_LEVEL
        ? ""
        : `the store needs a newer Lattice (level ${level}, this node has ${STORE_LEVEL}): update this node`;
    }
    return schema <= known
      ? ""
      : `the store needs a newer ${type} (schema ${schema}, this node has ${known}): update this node`;
  }

  #apply(intention: Intention, op: Op<unknown>): boolean {
    this.#writes ??= new AppTx(this.#table, this.#sums, this.#type);
    this.#writes.begin();
    try {
      // Not a spread: the maximum number of arguments differs between machines.
      for (const event of this.#type.apply(this.#writes, op)) this.events.push(event);
      return true;
    } catch (error) {
      this.#writes.undo();
      if (isDamage(error)) throw error;
      return this.#poison(
        intention,
        error instanceof Refusal ? refusedBecause(error.message) : PoisonReason.refused,
      );
    }
  }

  #poison({ id }: Intention, reason: string): boolean {
    new DigestTable(this.#table(POISON_TABLE), this.#sums.of(POISON_TABLE)).put(id, utf8(reason));
    return true;
  }
}

export function genesisAt({ id, author }: Intention, { schema, parent }: weaver.Genesis): GenesisAt {
  return { id, author, schema, root: parent.length === 0 };
}

/** Whether the disk failed. Such errors must not count as a fault of the op, unlike a row that is too large. */
function isDamage(error: unknown): boolean {
  return error instanceof LatticeError && error.code !== "invalid-argument" && error.code !== "too-large";
}
