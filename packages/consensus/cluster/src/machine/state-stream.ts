/**
 * Encodes a state as bytes, for members that have fallen behind and for snapshots. Equal states give equal
 * bytes: a magic of 16 bytes, then the tables sorted by name (`dumpTables`).
 */
import { equalBytes, LatticeError, utf8 } from "@lattice/model";
import { dumpTables, TableRestore, type DumpOptions } from "@lattice/mvcc";
import type { Storage, TableReader } from "@lattice/storage";

export const STATE_MAGIC = "lattice state 1\n";

const MAGIC = utf8(STATE_MAGIC);

/** Yields pieces of at most 256 KiB. */
export function* encodeState(
  tables: readonly string[],
  table: (name: string) => TableReader,
  options?: DumpOptions,
): Generator<Uint8Array> {
  yield MAGIC;
  yield* dumpTables(table, tables.toSorted(), options);
}

/**
 * Restores a state into an empty storage, from pieces of any size. Throws `corrupt`; the storage must then be
 * discarded.
 */
export class StateReader {
  readonly #restore: TableRestore;
  /** The bytes of the magic so far. Undefined once it is complete. */
  #magic: Uint8Array | undefined = new Uint8Array();

  constructor(storage: Pick<Storage, "transaction">) {
    this.#restore = new TableRestore(storage);
  }

  add(piece: Uint8Array): void {
    if (this.#magic === undefined) this.#restore.add(piece);
    else this.#begin(Buffer.concat([this.#magic, piece]));
  }

  /** Throws `corrupt` if the state is incomplete. */
  end(): void {
    this.#restore.end();
  }

  #begin(bytes: Uint8Array): void {
    this.#magic = bytes;
    if (bytes.length < MAGIC.length) return;
    if (!equalBytes(bytes.subarray(0, MAGIC.length), MAGIC)) {
      throw new LatticeError("corrupt", "what should be the state of a cluster does not begin as one");
    }
    this.#magic = undefined;
    this.#restore.add(bytes.subarray(MAGIC.length));
  }
}
