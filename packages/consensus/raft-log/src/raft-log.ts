/**
 * Implements `RaftStorage` with a write-ahead log on disk.
 *
 *   log → segments (files, filled with zeros in advance) → frames (one for each sync) → sectors (512 bytes, with a stamp)
 *
 * After a crash, an interrupted write must be ignored, but damage to an acknowledged one must be reported. The layout
 * lets `recoverLog` tell the two apart. `LogWriter` has the rules for what is written.
 *
 * One write to disk is in progress at a time. Requests that arrive meanwhile share the next one, so a slower disk gets
 * larger writes, without a timer.
 *
 * After a failed write, everything is rejected: the kernel may have discarded the data and report the error only once, so
 * a retry could falsely succeed.
 */
import { LatticeError } from "@lattice/model";
import type { Persisted, RaftStorage, RaftWrite } from "@lattice/raft";
import { GROUP_BYTES_MAX } from "./limits.ts";
import { LogWriter, type SegmentWrite } from "./log-writer.ts";
import type { RecoveredLog, SegmentLocation } from "./recover-log.ts";

/** Stores segments in files or in a simulation. */
export interface LogDisk {
  /**
   * Resolves when the write is durable; only then is it called again. New segments are filled with zeros
   * first.
   */
  write(write: SegmentWrite): Promise<void>;
  /** Never rejects. The segments may reappear after a crash. */
  remove(segments: readonly number[]): Promise<void>;
  close(): Promise<void>;
}

export interface RaftLogOptions {
  readonly recovered: RecoveredLog;
  readonly disk: LogDisk;
  /** The size of new segments, in whole sectors. */
  readonly segmentBytes: number;
  /** Calls `begin` soon. Requests until then share a write. Default: `setImmediate`. */
  readonly schedule?: (begin: () => void) => void;
}

interface Waiting {
  readonly write: RaftWrite;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class RaftLog implements RaftStorage {
  readonly persisted: Persisted;
  /** The position of a write that a crash interrupted, for diagnostics. */
  readonly torn: SegmentLocation | undefined;
  readonly #disk: LogDisk;
  readonly #writer: LogWriter;
  readonly #schedule: (begin: () => void) => void;
  #waiting: Waiting[] = [];
  #running: Promise<void> | undefined;
  #removing: Promise<void> = Promise.resolve();
  /** The error of all further writes. */
  #ended: LatticeError | undefined;
  #closed: Promise<void> | undefined;

  constructor({ recovered, disk, segmentBytes, schedule = setImmediate }: RaftLogOptions) {
    this.persisted = recovered.persisted;
    this.torn = recovered.torn;
    this.#disk = disk;
    this.#writer = new LogWriter(recovered.end, { segmentBytes });
    // Do not write at once: a caller that awaits each write would block the event loop.
    this.#schedule = schedule;
  }

  write(write: RaftWrite): Promise<void> {
    if (this.#ended) return Promise.reject(this.#ended);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ write, resolve, reject });
      this.#running ??= this.#run();
    });
  }

  close(): Promise<void> {
    this.#ended ??= new LatticeError("closed", "the log is closed");
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    await this.#running;
    await this.#removing;
    await this.#disk.close();
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0) {
      await new Promise<void>((resolve) => this.#schedule(resolve));
      const group = this.#group();
      try {
        await this.#commit();
      } catch (error) {
        this.#fail(group, LatticeError.from(error));
        break;
      }
      for (const { resolve } of group) resolve();
    }
    this.#running = undefined;
  }

  /** Adds pending requests to the next write. One that does not fit the log is rejected on its own. */
  #group(): Waiting[] {
    const group: Waiting[] = [];
    let count = 0;
    for (const waiting of this.#waiting) {
      if (this.#writer.waitingBytes >= GROUP_BYTES_MAX) break;
      count += 1;
      try {
        this.#writer.add(waiting.write);
        group.push(waiting);
      } catch (error) {
        waiting.reject(LatticeError.from(error));
      }
    }
    this.#waiting.splice(0, count);
    return group;
  }

  async #commit(): Promise<void> {
    const write = this.#writer.take();
    if (!write) return;
    await this.#disk.write(write);
    if (write.removable.length > 0) this.#remove(write.removable);
  }

  #fail(group: readonly Waiting[], error: LatticeError): void {
    // This may replace the error `closed`, because pending writes were lost.
    this.#ended = error;
    for (const { reject } of [...group, ...this.#waiting.splice(0)]) reject(error);
  }

  #remove(segments: readonly number[]): void {
    this.#removing = this.#removing.then(() => this.#disk.remove(segments));
  }
}
