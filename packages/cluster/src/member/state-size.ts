/**
 * Measures the state against its quota. Only used space counts: compaction frees it at once, although the
 * file shrinks only when it is defragmented.
 */
import { LatticeError } from "@lattice/model";
import type { StorageSize } from "@lattice/storage";
import type { EtcdMachine } from "../machine/etcd-machine.ts";

export interface StateSizeOptions {
  readonly machine: Pick<EtcdMachine, "storage">;
  readonly quotaBytes: number;
}

export class StateSize {
  readonly #options: StateSizeOptions;
  #size: StorageSize = { file: 0, used: 0 };
  /** Applied, but not yet written to the file. */
  #pendingBytes = 0;

  constructor(options: StateSizeOptions) {
    this.#options = options;
    this.measure();
  }

  get fileBytes(): number {
    return this.#size.file + this.#pendingBytes;
  }

  get usedBytes(): number {
    return this.#size.used + this.#pendingBytes;
  }

  get isExceeded(): boolean {
    return this.usedBytes > this.#options.quotaBytes;
  }

  /** To be called after requests were applied. */
  grown(): void {
    const pendingBytes = this.#options.machine.storage.bytesPending();
    // Some of it has been written to the file.
    if (pendingBytes < this.#pendingBytes) this.measure();
    this.#pendingBytes = pendingBytes;
  }

  /**
   * Keeps the last size while the state is closed, which happens when a snapshot from the leader replaces it,
   * or damaged.
   */
  measure(): void {
    const { storage } = this.#options.machine;
    try {
      this.#size = storage.size();
      this.#pendingBytes = storage.bytesPending();
    } catch (error) {
      if (!["closed", "corrupt"].includes(LatticeError.from(error).code)) throw error;
    }
  }

  hasRoomFor(bytes: number): boolean {
    return this.usedBytes + bytes <= this.#options.quotaBytes;
  }
}
