/** Measures the state, and compares it with its quota. */
import { LatticeError } from "@lattice/model";
import type { StorageSize } from "@lattice/storage";
import { countedBytesOf } from "./counted-bytes.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";

export interface StateSizeOptions {
  readonly machine: Pick<EtcdMachine, "storage">;
  readonly quotaBytes: number;
}

export class StateSize {
  readonly #options: StateSizeOptions;
  #size: StorageSize = { file: 0, used: 0 };
  #countedBytes = 0;
  /** Applied, but not yet written to the file. */
  #pendingBytes = 0;
  /** The part of these that only rewrites rows without compacted changes. */
  #sweptBytes = 0;
  /** What a checkpoint was adding to the file at the last measurement. */
  #writtenBytes = 0;

  constructor(options: StateSizeOptions) {
    this.#options = options;
    this.measure();
  }

  get fileBytes(): number {
    return this.#size.file + this.#addedBytes;
  }

  get usedBytes(): number {
    return this.#size.used + this.#addedBytes;
  }

  /** What counts against the quota. */
  get countedBytes(): number {
    return this.#countedBytes + this.#addedBytes;
  }

  get isExceeded(): boolean {
    return !this.hasRoomFor(0);
  }

  /** To be called after requests were applied. */
  applied({ hasSwept }: { readonly hasSwept: boolean }): void {
    const pendingBytes = this.#options.machine.storage.bytesPending();
    // Some of it has been written to the file.
    if (pendingBytes < this.#pendingBytes) this.measure();
    else if (hasSwept) this.#sweptBytes += pendingBytes - this.#pendingBytes;
    this.#pendingBytes = pendingBytes;
  }

  /** Keeps the last size while the state is closed or damaged. A snapshot from the leader then replaces it. */
  measure(): void {
    const { storage } = this.#options.machine;
    try {
      this.#size = storage.size();
    } catch (error) {
      if (["closed", "corrupt"].includes(LatticeError.from(error).code)) return;
      throw error;
    }
    this.#countedBytes = countedBytesOf(this.#size);
    const pendingBytes = storage.bytesPending();
    if (pendingBytes < this.#pendingBytes) {
      this.#writtenBytes = this.#pendingBytes - this.#sweptBytes;
      this.#sweptBytes = 0;
    }
    if (this.#size.isChanging !== true) this.#writtenBytes = 0;
    this.#pendingBytes = pendingBytes;
  }

  hasRoomFor(bytes: number): boolean {
    return this.countedBytes + bytes <= this.#options.quotaBytes;
  }

  get #addedBytes(): number {
    return this.#writtenBytes + this.#pendingBytes - this.#sweptBytes;
  }
}
