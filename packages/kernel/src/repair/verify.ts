/**
 * Checks that the log is consistent and that the state matches it. Driver.
 *
 * It reads everything in steps while the store answers. The result describes the store as it was at the start,
 * so the check ends however fast others write.
 */
import {
  advice,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  say,
  toHex,
  verifyIntention,
  type Hash,
  type IntentionId,
  type Reason,
} from "@lattice/model";
import { MemoryStorage, type Storage } from "@lattice/storage";
import { LogCheck } from "./log-check.ts";
import type { Pacer } from "../base/pacer.ts";
import { blockReason } from "../gate/block-error.ts";
import { Projection } from "../state/projection.ts";
import type { LogHead } from "../log/records.ts";
import type { TableSum } from "../state/state-metadata.ts";
import { StepBudget } from "../base/step-budget.ts";
import type { Store } from "../driver/store.ts";
import { stateTables } from "../base/tables.ts";
import type { UpkeepOptions } from "./maintenance-options.ts";
import { stateOf } from "../driver/state.ts";

const PROBLEM_COUNT_MAX = 20;
/** A log of up to this size is replayed in memory, and a larger one too if the disk is full. */
const IN_MEMORY_BYTES_MAX = 1 << 20;
const FULL_DISK_BYTES_MAX = 32 << 20;

/** The result of `verifyStore`. */
export interface Verification {
  readonly intentionCount: number;
  readonly stateDigest: Hash;
  /** The digest of a second state that is projected from the log. */
  readonly rebuiltDigest: Hash;
  /** One line for each problem, at most 20. */
  readonly problems: readonly string[];
  /** The same problems, with their advice. */
  readonly reasons: readonly Reason[];
}

/** Options of `verifyStore`. */
export interface VerifyOptions extends UpkeepOptions {
  /** Holds the second state. Default: a temporary file beside the state, or memory if the store is small. */
  readonly scratch?: Storage | undefined;
}

/**
 * Checks each record, its signature, its index entries and the chain of hashes, then the heads, tips and
 * forks. Then counts the rows of the state, projects the log again and compares the results. Throws
 * `disk-full` if there is no space for the second state.
 */
export function verifyStore(store: Store, options: VerifyOptions = {}): Promise<Verification> {
  return againIfOutdated(
    async () => await stateOf(store).readComplete(() => new Verifier(store, options).run(), options),
  );
}

/** The first half of `verifyStore`, which needs no state. Returns the problems. */
export function verifyLog(store: Store, options: UpkeepOptions = {}): Promise<readonly Reason[]> {
  return againIfOutdated(() => new Verifier(store, options).runOnLog());
}

async function againIfOutdated<T>(check: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (!(error instanceof Outdated)) throw error;
    }
  }
}

/** The check must start again: writes were redated or taken back, or the members of the root changed. */
class Outdated extends Error {}

class Verifier {
  readonly #store: Store;
  readonly #options: VerifyOptions;
  readonly #pacer: Pacer;
  readonly #head: LogHead;
  readonly #stateDigest: Hash;
  readonly #indexSums: readonly TableSum[];
  readonly #refoldCount: number;
  readonly #problems: Reason[] = [];
  /** Unknown until all of the log was read. */
  #logBytes = Infinity;

  constructor(store: Store, options: VerifyOptions) {
    this.#store = store;
    this.#options = options;
    this.#pacer = store.pacer(options.signal);
    this.#head = store.log.head;
    this.#stateDigest = store.replica.projection.digest();
    this.#indexSums = store.replica.projection.indexSums();
    this.#refoldCount = store.replica.projection.refoldCount;
  }

  /** Must be called directly after the constructor. */
  async run(): Promise<Verification> {
    await this.runOnLog();
    await this.#notingDamage(this.#checkRows());
    const second = await this.#projectAgain();
    this.#compareWith(second);
    return {
      intentionCount: this.#head.wseq,
      stateDigest: this.#stateDigest,
      rebuiltDigest: second.digest(),
      problems: this.#problems.slice(0, PROBLEM_COUNT_MAX).map((each) => say(each)),
      reasons: this.#problems.slice(0, PROBLEM_COUNT_MAX),
    };
  }

  async runOnLog(): Promise<readonly Reason[]> {
    await this.#notingDamage(this.#checkLog());
    await this.#notingDamage(this.#checkFloating());
    return this.#problems;
  }

  async #checkLog(): Promise<void> {
    const check = new LogCheck(this.#store.log);
    while (!check.isDone && this.#problems.length < PROBLEM_COUNT_MAX) {
      await this.#step(() => check.step(this.#problems));
      this.#options.onProgress?.({ stage: "check-log", done: check.wseq, total: this.#head.wseq });
    }
    if (check.isDone) this.#logBytes = check.bytes;
  }

  async #checkFloating(): Promise<void> {
    let last: IntentionId | undefined;
    const checkSome = (): boolean => {
      const budget = new StepBudget();
      for (const { intention, authentication } of this.#store.replica.floating.all(last)) {
        const { author, hash, id, body } = intention;
        if (authentication.kind === "signature" && !verifyIntention(author, hash, authentication.signature))
          this.#problems.push(`floating ${toHex(id)}: the signature does not fit the record`);
        last = id;
        budget.spendOnRow(body.length);
        budget.spendOnSignature();
        if (budget.isSpent) break;
      }
      return budget.isSpent;
    };
    while (await this.#step(checkSome));
  }

  /** Compares the rows of each table with its stored digest. */
  async #checkRows(): Promise<void> {
    const { projection } = this.#store.replica;
    const sums = (): TableSum[] => [...projection.tableSums(), ...projection.indexSums()];
    const total = sums().reduce((count, { sum }) => count + sum.count, 0);
    let before = 0;
    for (const [at, { table, sum: atStart }] of sums().entries()) {
      using audit = projection.audit(table);
      const countSome = (): boolean => {
        const { sum, isDone } = audit.step();
        if (isDone && !sum.equals(sums()[at]!.sum))
          this.#problems.push(
            reason`state ${table}: its rows are not those that were written: ${advice("rebuild", "rebuild the store")}`,
          );
        this.#options.onProgress?.({
          stage: "check-state",
          done: Math.min(before + sum.count, total),
          total,
        });
        return !isDone;
      };
      while (await this.#step(countSome));
      before += atStart.count;
    }
  }

  async #projectAgain(): Promise<Projection> {
    try {
      return await this.#project({ inMemory: this.#logBytes <= IN_MEMORY_BYTES_MAX });
    } catch (error) {
      if (LatticeError.from(error).code !== "disk-full" || this.#logBytes > FULL_DISK_BYTES_MAX) throw error;
      return await this.#project({ inMemory: true });
    }
  }

  async #project({ inMemory }: { inMemory: boolean }): Promise<Projection> {
    const { log, type, outerRoles: roles, place } = this.#store;
    const { scratch } = this.#options;
    const tables = stateTables(type);
    const needsFile = scratch === undefined && !inMemory;
    const draft = needsFile ? place?.openDraftState?.(tables) : undefined;
    try {
      const storage = scratch ?? draft?.storage ?? new MemoryStorage({ tables });
      const projection = new Projection({ storage, log, type, roles, lastWseq: this.#head.wseq });
      if (scratch !== undefined) projection.clear();
      await this.#notingDamage(this.#replay(projection, storage));
      return projection;
    } finally {
      await draft?.discard();
    }
  }

  async #replay(projection: Projection, storage: Storage): Promise<void> {
    while (projection.isBehind) {
      const { wseq } = await this.#step(() => projection.step());
      this.#options.onProgress?.({ stage: "replay", done: wseq, total: this.#head.wseq });
      await storage.flush();
    }
  }

  #compareWith(second: Projection): void {
    const block = this.#store.gate.find("needs-update");
    // A rebuild would accept the changed code, so it must not be the advice.
    if (block?.cause === "changed-code") this.#problems.push(blockReason(block));
    else if (!equalBytes(this.#stateDigest, second.digest())) {
      if (this.#store.replica.projection.refoldCount !== this.#refoldCount) throw new Outdated();
      this.#problems.push(
        reason`the state does not match the log: ${advice("rebuild", "rebuild the store")}`,
      );
    } else if (!second.indexSums().every(({ sum }, at) => sum.equals(this.#indexSums[at]!.sum))) {
      this.#problems.push(
        reason`the indexes of the state do not match the log: ${advice("rebuild", "rebuild the store")}`,
      );
    }
  }

  async #step<T>(body: () => T): Promise<T> {
    await this.#pacer.pause();
    const { log, state, isOpen } = this.#store;
    const read = (): T => {
      const { wseq, chainHash } = this.#head;
      if (log.head.wseq < wseq || !equalBytes(log.chainHashAt(wseq), chainHash)) throw new Outdated();
      return body();
    };
    if (state !== undefined) return state.readComplete(read, this.#options);
    if (!isOpen) throw new LatticeError("closed", "the store has closed during its check: try again");
    return read();
  }

  /** Reports damage as a problem, and throws all other errors. */
  async #notingDamage(check: Promise<void>): Promise<void> {
    try {
      await check;
    } catch (error) {
      const { code, message, details } = LatticeError.from(error);
      // An error with `details.remedy` has closed the store for a repair, so the check cannot go on.
      if (code !== "corrupt" || details["remedy"]) throw error;
      // Several checks can run into the same damage.
      if (!this.#problems.some((each) => say(each) === message)) this.#problems.push(reasonOf(error));
    }
  }
}
