/**
 * Replays the log with this code into a scratch state, and compares that with the store's own. Driver.
 *
 * The replay stops at the cursor of the state, and gives each author the standing that the state has applied. So neither
 * new writes nor a change of the members can cause a difference.
 */
import { bytesKey, equalBytes, LatticeError, type IntentionId } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { MemoryStorage, type Storage } from "@lattice/storage";
import type { RoleSource, Standing } from "@lattice/systemstore";
import type { Sealable } from "../base/cipher.ts";
import { CHECK_IN_MEMORY_BYTES_MAX } from "../base/limits.ts";
import type { StorePlace } from "../base/place.ts";
import { StepBudget } from "../base/step-budget.ts";
import { appTable, POISON_TABLE, stateTables } from "../base/tables.ts";
import type { Replica } from "../core/replica.ts";
import type { Witnessed } from "../log/records.ts";
import type { CodeVerdict } from "../state/code/code-guard.ts";
import type { Cursor } from "../state/cursor.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import { Projection } from "../state/projection.ts";

export interface CodeReplayOptions {
  readonly replica: Replica;
  readonly type: Sealable;
  readonly roles?: RoleSource | undefined;
  readonly place?: StorePlace | undefined;
}

/** The log was rewritten, or the state has changed in a way that new writes do not explain. */
class Outdated extends Error {}

export class CodeReplay {
  readonly #options: CodeReplayOptions;
  readonly #pause: () => Promise<void>;
  readonly #kept: Projection;
  readonly #cursor: Cursor;
  readonly #restartCount: number;
  readonly #results: string;
  readonly #raises: string;
  readonly #standings = new Map<string, Standing | undefined>();

  /** `pause` lets other work run, and throws if the store has closed. */
  constructor(options: CodeReplayOptions, pause: () => Promise<void>) {
    const { projection, log } = options.replica;
    this.#options = options;
    this.#pause = pause;
    this.#kept = projection;
    this.#cursor = projection.cursor;
    this.#restartCount = projection.restartCount;
    this.#results = resultsOf(projection);
    this.#raises = raisesOf(projection);
    for (const { author } of log.tips())
      this.#standings.set(bytesKey(author), projection.appliedStandingOf(author));
  }

  /** Undefined if the replay must start again. Throws `disk-full` if a long log finds no space for the scratch state. */
  async run(): Promise<CodeVerdict | undefined> {
    try {
      return await this.#run();
    } catch (error) {
      if (error instanceof Outdated) return undefined;
      const { code } = LatticeError.from(error);
      // Damage in the log, or a snapshot without its key, says nothing about the code.
      if (code === "corrupt" || code === "unavailable") return "unknown";
      throw error;
    }
  }

  async #run(): Promise<CodeVerdict> {
    const tables = stateTables(this.#options.type);
    let bytes = 0;
    await this.#readWhile(({ intention }) => (bytes += intention.body.length) <= CHECK_IN_MEMORY_BYTES_MAX);
    const isSmall = bytes <= CHECK_IN_MEMORY_BYTES_MAX && this.#options.replica.log.snapshot === undefined;
    const draft = isSmall ? undefined : this.#options.place?.openDraftState?.(tables);
    const storage = draft?.storage ?? new MemoryStorage({ tables });
    try {
      await this.#foldSystem(storage);
      using scratch = this.#projection(storage, this.#cursor.wseq);
      while (scratch.isBehind) {
        scratch.step();
        await storage.flush();
        await this.#turn();
      }
      return await this.#compare(scratch);
    } finally {
      await draft?.discard();
    }
  }

  /** The system ops of the state may be ahead of its writes, and a late raise changes which of those count. */
  async #foldSystem(storage: Storage): Promise<void> {
    using scratch = this.#projection(storage, this.#cursor.systemWseq);
    scratch.advance(1);
    for (; scratch.isSystemBehind; await this.#turn()) scratch.advance(0, new StepBudget());
  }

  #projection(storage: Storage, lastWseq: number): Projection {
    const { replica, type, roles } = this.#options;
    const standingOf = (author: Uint8Array): Standing | undefined => this.#standings.get(bytesKey(author));
    return new Projection({ storage, log: replica.log, type, roles, lastWseq, standingOf });
  }

  async #compare(scratch: Projection): Promise<CodeVerdict> {
    if (scratch.missingSchema !== undefined || raisesOf(scratch) !== this.#raises) return "unknown";
    const { hasOtherLayout } = this.#kept.code;
    if (!hasOtherLayout && resultsOf(scratch) === this.#results) return "same";
    // Rows of two layouts cannot be compared, so only the refusals count then.
    let verdict: CodeVerdict = hasOtherLayout ? "same" : "different";
    await this.#readWhile(({ intention: { id } }) => {
      const before = this.#fateIn(this.#kept, id);
      const now = this.#fateIn(scratch, id);
      if (before !== now) verdict = before === "locked" || now === "locked" ? "unknown" : "different";
      return verdict !== "unknown";
    });
    return verdict;
  }

  #fateIn(projection: Projection, id: IntentionId): "applied" | "refused" | "locked" {
    const reason = projection.poisonReason(id);
    if (reason === PoisonReason.locked) return "locked";
    const isRefused = reason !== undefined || this.#options.type.ordering?.isRefused(projection.app, id);
    return isRefused === true ? "refused" : "applied";
  }

  /** Visits the records up to the cursor in steps, until `visit` returns false. */
  async #readWhile(visit: (record: Witnessed) => boolean): Promise<void> {
    let budget = new StepBudget();
    for (let wseq = 1; wseq <= this.#cursor.wseq; wseq++) {
      const record = this.#options.replica.log.at(wseq);
      if (!visit(record)) return;
      budget.spendOnRow(record.intention.body.length);
      if (!budget.isSpent) continue;
      await this.#turn();
      budget = new StepBudget();
    }
  }

  async #turn(): Promise<void> {
    await this.#pause();
    const { log } = this.#options.replica;
    const { systemWseq, chainHash } = this.#cursor;
    const isSameLog = log.head.wseq >= systemWseq && equalBytes(log.chainHashAt(systemWseq), chainHash);
    if (!isSameLog || this.#kept.restartCount !== this.#restartCount) throw new Outdated();
  }
}

/** Covers the tables of the store type, and the writes without effect. */
function resultsOf(projection: Projection): string {
  return projection
    .tableSums()
    .filter(({ table }) => table === POISON_TABLE || table.startsWith(appTable("")))
    .map(({ sum }) => bytesKey(sum.encode()))
    .join();
}

function raisesOf({ system }: Projection): string {
  return bytesKey(weaver.SchemaRow.toBinary({ raises: [...system.raises()] }));
}
