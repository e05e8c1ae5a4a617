/**
 * Stores leases and their keys. The caller decides when a lease expires.
 *
 * Invariant: a key belongs to a lease if and only if its last version names the lease.
 */
import { concatBytes, readSeqBe, readU64be, u64be, writeU64be } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import { EMPTY } from "../format/key-value.ts";
import { LEASES_TABLE, LEASE_KEYS_TABLE, type Tables, type WritableTables } from "../tables.ts";

export interface LeaseRow {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** As of the last checkpoint; 0 if there was none since the lease was granted or renewed. */
  readonly remainingSeconds: number;
}

const ID_BYTES = 8;

export class Leases {
  readonly #leases: TableReader;
  readonly #keys: TableReader;

  constructor(tables: Tables) {
    this.#leases = tables(LEASES_TABLE);
    this.#keys = tables(LEASE_KEYS_TABLE);
  }

  has(id: bigint): boolean {
    return this.#leases.has(idBytes(id));
  }

  get(id: bigint): LeaseRow | undefined {
    const value = this.#leases.get(idBytes(id));
    return value && decodeLease(id, value);
  }

  /** The order is the same on every member. Starts behind the lease `after`, if that is given. */
  *all(after?: bigint): Generator<LeaseRow> {
    for (const [key, value] of this.#leases.range(after === undefined ? {} : { gt: idBytes(after) }))
      yield decodeLease(BigInt.asIntN(64, readU64be(key)), value);
  }

  /** In ascending order, starting at the key `from`. */
  *keysOf(id: bigint, from: Uint8Array = EMPTY): Generator<Uint8Array> {
    const start = concatBytes(idBytes(id), from);
    const end = idBytes(id + 1n);
    // Ids are sorted as unsigned numbers, so -1 is the greatest.
    for (const [key] of this.#keys.range(id === -1n ? { gte: start } : { gte: start, lt: end })) {
      yield key.subarray(ID_BYTES);
    }
  }
}

export class LeasesWriter extends Leases {
  readonly #leases: Table;
  readonly #keys: Table;

  constructor(tables: WritableTables) {
    super(tables);
    this.#leases = tables(LEASES_TABLE);
    this.#keys = tables(LEASE_KEYS_TABLE);
  }

  write({ id, ttlSeconds, remainingSeconds }: LeaseRow): void {
    const value = new Uint8Array(16);
    writeU64be(value, ttlSeconds, 0);
    writeU64be(value, remainingSeconds, 8);
    this.#leases.put(idBytes(id), value);
  }

  remove(id: bigint): void {
    this.#leases.delete(idBytes(id));
  }

  attach(id: bigint, key: Uint8Array): void {
    this.#keys.put(concatBytes(idBytes(id), key), EMPTY);
  }

  detach(id: bigint, key: Uint8Array): void {
    this.#keys.delete(concatBytes(idBytes(id), key));
  }
}

function idBytes(id: bigint): Uint8Array {
  return u64be(BigInt.asUintN(64, id));
}

function decodeLease(id: bigint, value: Uint8Array): LeaseRow {
  return { id, ttlSeconds: readSeqBe(value), remainingSeconds: readSeqBe(value, 8) };
}
