/**
 * A snapshot file that notices damage when it is read. The receiver would notice it too, but only at the end,
 * and would get the same damaged file again.
 */
import { assert, crc32, LatticeError } from "@lattice/model";
import { CHECKED_BLOCK_BYTES as BLOCK_BYTES } from "../limits.ts";
import type { SnapshotFile } from "../snapshots/snapshot-files.ts";

export class CheckedFile implements SnapshotFile {
  readonly #file: SnapshotFile;
  /** One for each block. */
  readonly #checksums: number[] = [];
  #sizeBytes = 0;

  constructor(file: SnapshotFile) {
    this.#file = file;
  }

  write(bytes: Uint8Array, offset: number): Promise<void> {
    assert(offset === this.#sizeBytes, "a snapshot is written from start to end");
    for (let at = 0; at < bytes.length;) {
      const block = Math.floor((offset + at) / BLOCK_BYTES);
      const end = (block + 1) * BLOCK_BYTES - offset;
      this.#checksums[block] = crc32(bytes.subarray(at, end), this.#checksums[block] ?? 0);
      at = end;
    }
    this.#sizeBytes += bytes.length;
    return this.#file.write(bytes, offset);
  }

  sync(): Promise<void> {
    return this.#file.sync();
  }

  /** Rejects with `corrupt` if the file no longer has what was written. */
  async read(offset: number, bytesMax: number): Promise<Uint8Array> {
    const first = Math.floor(offset / BLOCK_BYTES);
    const count = Math.ceil(Math.min(offset + bytesMax, this.#sizeBytes) / BLOCK_BYTES) - first;
    const bytes = await this.#file.read(first * BLOCK_BYTES, count * BLOCK_BYTES);
    for (let at = 0; at < count; at++) {
      if (crc32(bytes.subarray(at * BLOCK_BYTES, (at + 1) * BLOCK_BYTES)) !== this.#checksums[first + at])
        throw new LatticeError("corrupt", "the snapshot to send does not match its checksum");
    }
    const start = offset - first * BLOCK_BYTES;
    return bytes.subarray(start, start + bytesMax);
  }

  remove(): Promise<void> {
    return this.#file.remove();
  }
}
