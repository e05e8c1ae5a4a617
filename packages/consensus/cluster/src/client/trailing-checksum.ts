/** Checks a snapshot while it arrives. */
import { createHash } from "node:crypto";
import { LatticeError } from "@lattice/model";

/** A snapshot consists of whole sectors, followed by the SHA-256 of everything before. */
const SECTOR_BYTES = 512;
const CHECKSUM_BYTES = 32;

/** Checks that the last bytes are the hash of all others. */
export class TrailingChecksum {
  bytes = 0;
  readonly #hash = createHash("sha256");
  #rest: Buffer = Buffer.alloc(0);

  add(blob: Uint8Array): void {
    this.bytes += blob.length;
    const isLong = blob.length >= CHECKSUM_BYTES;
    if (isLong) this.#hash.update(this.#rest);
    const all = isLong ? blob : Buffer.concat([this.#rest, blob]);
    const end = Math.max(0, all.length - CHECKSUM_BYTES);
    this.#hash.update(all.subarray(0, end));
    this.#rest = Buffer.from(all.subarray(end));
  }

  check(): void {
    if (this.bytes % SECTOR_BYTES !== CHECKSUM_BYTES || !this.#hash.digest().equals(this.#rest)) {
      throw new LatticeError("corrupt", "the snapshot is damaged or incomplete; save it again");
    }
  }
}
