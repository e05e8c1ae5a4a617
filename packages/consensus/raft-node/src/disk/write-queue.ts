/**
 * Writes changes to disk in order. Consecutive changes of the log are passed on together, so that they share
 * a write. A snapshot takes several steps: it waits for all earlier changes, and later ones wait for it.
 */
import type { PersistentChange, RaftStorage } from "@lattice/raft";

export type WrittenLog = Pick<RaftStorage, "write" | "close">;

export interface WriteSteps {
  /** Stores chunks of a snapshot durably. */
  readonly keep: (change: PersistentChange) => Promise<void>;
  /** Stages the state of a complete snapshot. */
  readonly stage: (change: PersistentChange) => Promise<void>;
  /** Switches to the staged state, now that the log refers to the snapshot. */
  readonly adopt: (change: PersistentChange) => Promise<void>;
}

export interface WriteQueueOptions {
  readonly log: WrittenLog;
  readonly steps: WriteSteps;
  /** Everything up to this write is durable. */
  readonly persisted: (writeId: number) => void;
  /** Called once. Nothing is written after that. */
  readonly failed: (error: unknown) => void;
}

interface Change {
  readonly kind: "change";
  readonly writeId: number;
  readonly change: PersistentChange;
}

interface Task {
  readonly kind: "task";
  readonly run: () => Promise<void>;
}

export class WriteQueue {
  readonly #options: WriteQueueOptions;
  #waiting: (Change | Task)[] = [];
  #running: Promise<void> | undefined;
  #isEnded = false;

  constructor(options: WriteQueueOptions) {
    this.#options = options;
  }

  add(writeId: number, change: PersistentChange): void {
    this.#push({ kind: "change", writeId, change });
  }

  /** Queues other work that must run in this order. If it rejects, nothing is written after that. */
  addTask(run: () => Promise<void>): void {
    this.#push({ kind: "task", run });
  }

  /** Drops the queue, and waits for the current write. */
  async end(): Promise<void> {
    this.#isEnded = true;
    this.#waiting = [];
    await this.#running;
  }

  #push(item: Change | Task): void {
    if (this.#isEnded) return;
    this.#waiting.push(item);
    this.#running ??= this.#run();
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    try {
      while (this.#waiting.length > 0) await this.#next();
    } catch (error) {
      this.#waiting = [];
      const isNews = !this.#isEnded;
      this.#isEnded = true;
      if (isNews) this.#options.failed(error);
    } finally {
      this.#running = undefined;
    }
  }

  async #next(): Promise<void> {
    const plain = this.#takePlain();
    if (plain.length > 0) {
      const writes = plain.map(({ change }) => this.#writeLog(change));
      await (writes.length === 1 ? writes[0] : Promise.all(writes));
      this.#done(plain.at(-1)!);
      return;
    }
    const item = this.#waiting.shift()!;
    if (item.kind === "task") await item.run();
    else {
      await this.#inSteps(item.change);
      this.#done(item);
    }
  }

  /** Takes the first changes that concern only the log. */
  #takePlain(): Change[] {
    const plain: Change[] = [];
    for (const item of this.#waiting) {
      if (item.kind === "task" || item.change.chunks.length > 0 || item.change.install !== undefined) break;
      plain.push(item);
    }
    this.#waiting.splice(0, plain.length);
    return plain;
  }

  async #inSteps(change: PersistentChange): Promise<void> {
    const { steps } = this.#options;
    if (change.chunks.length > 0) await steps.keep(change);
    if (change.install !== undefined) await steps.stage(change);
    await this.#writeLog(change);
    if (change.install !== undefined) await steps.adopt(change);
  }

  #writeLog({ hardState, entries, install }: PersistentChange): Promise<void> {
    if (hardState === undefined && install === undefined && entries.length === 0) return Promise.resolve();
    return this.#options.log.write({
      ...(hardState !== undefined && { hardState }),
      // The snapshot's file is not kept, so it cannot be sent to others.
      ...(install !== undefined && { snapshot: { ...install, sizeBytes: 0, checksum: 0 } }),
      ...(entries.length > 0 && { entries }),
    });
  }

  #done({ writeId }: Change): void {
    if (!this.#isEnded) this.#options.persisted(writeId);
  }
}
