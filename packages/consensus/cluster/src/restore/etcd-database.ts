/** Reads etcd's database, and checks that Lattice can hold what is in it. Everything may throw `corrupt`. */
import { BoltFile, type Row } from "@lattice/bbolt";
import { authpb } from "@lattice/etcd-proto";
import { equalBytes, LatticeError, readU64be } from "@lattice/model";
import { REVISION_MAX, verifyChange, type LeaseRow, type StoredChange } from "@lattice/mvcc";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "@lattice/storage";
import { NAME_BYTES_MAX, ROW_BYTES_MAX } from "../auth/limits.ts";
import { LEASE_TTL_MAX } from "../limits.ts";
import {
  AUTH_ENABLED,
  AUTH_REVISION,
  decodeLease,
  decodeRevisionKey,
  EtcdBucket,
  FINISHED_COMPACTION,
  OWN_TABLES,
  SCHEDULED_COMPACTION,
} from "./etcd-buckets.ts";
import { keyText, unsupportedChange } from "./unsupported-change.ts";
import { nameProblem } from "./name-problem.ts";

export interface OwnRow {
  readonly table: string;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export class EtcdDatabase implements Disposable {
  /** -1 if there was no compaction. */
  readonly compactRevision: number;
  readonly #path: string;
  readonly #file: BoltFile;
  #lastRevision = 1;

  /** Throws `failed-precondition` for the bbolt file of another program. See `BoltFile` for the descriptor. */
  constructor(path: string, descriptor?: number) {
    this.#path = path;
    this.#file = new BoltFile(path, descriptor);
    try {
      if (this.#file.root.bucket(EtcdBucket.KEY) === undefined)
        throw new LatticeError("failed-precondition", `${path} is a bbolt database, but not one of etcd`);
      const compactions = [FINISHED_COMPACTION, SCHEDULED_COMPACTION].map((name) => this.#compaction(name));
      this.compactRevision = Math.max(...compactions);
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  /** Known once `changes` has ended. */
  get revision(): number {
    return Math.max(this.#lastRevision, this.compactRevision);
  }

  get isAuthEnabled(): boolean {
    return this.#get(EtcdBucket.AUTH, AUTH_ENABLED)?.[0] === 1;
  }

  get authRevision(): number {
    const row = this.#get(EtcdBucket.AUTH, AUTH_REVISION);
    if (row === undefined) return 1;
    const revision = row.length === 8 ? Number(readU64be(row)) : Infinity;
    if (revision > REVISION_MAX) throw this.#damaged("the revision of its users");
    return Math.max(1, revision);
  }

  /** In the order of their revisions. Throws `too-large` for a change that Lattice cannot hold. */
  *changes(): Generator<StoredChange> {
    let last = { main: 0, sub: 0 };
    for (const [key, keyValue] of this.#rows(EtcdBucket.KEY)) {
      const revision = decodeRevisionKey(key);
      if (revision === undefined || (revision.main === last.main && revision.sub === last.sub))
        throw this.#damaged(`the revision after ${last.main}`);
      last = revision;
      this.#lastRevision = Math.max(1, revision.main);
      const change = { main: revision.main, sub: revision.sub, isDelete: revision.isDelete, keyValue };
      if (this.#counts(change)) yield change;
    }
  }

  *leases(): Generator<LeaseRow> {
    for (const [, row] of this.#rows(EtcdBucket.LEASE)) {
      const lease = this.#decoded("a lease", () => decodeLease(row));
      if (lease.id === 0n || lease.ttlSeconds > LEASE_TTL_MAX) throw this.#damaged("a lease");
      yield lease;
    }
  }

  /** Names with their encoded `authpb.User`. Read the roles first: a user with an invalid role counts as damaged. */
  users(): Iterable<Row> {
    return this.#named(EtcdBucket.USERS, "user", authpb.User);
  }

  /** Names with their encoded `authpb.Role`. */
  roles(): Iterable<Row> {
    return this.#named(EtcdBucket.ROLES, "role", authpb.Role);
  }

  /** The rows that only Lattice has, if it wrote the file. */
  *ownRows(): Generator<OwnRow> {
    for (const [path, value] of this.#rows(EtcdBucket.LATTICE)) {
      const at = path.indexOf(0);
      const table = Buffer.from(path.subarray(0, at)).toString();
      const key = path.subarray(at + 1);
      const isFit = key.length > 0 && key.length <= KEY_BYTES_MAX && value.length <= VALUE_BYTES_MAX;
      if (at < 0 || !isFit) throw this.#damaged("a row of a store");
      if (!OWN_TABLES.includes(table))
        throw new LatticeError(
          "failed-precondition",
          `${this.#path} is from a later Lattice: update Lattice`,
        );
      yield { table, key, value };
    }
  }

  [Symbol.dispose](): void {
    this.#file.close();
  }

  #counts(change: StoredChange): boolean {
    // etcd's `--bump-revision` leaves an empty row at the new revision.
    if (change.keyValue.length === 0) return false;
    const verdict = verifyChange(change);
    if (verdict.kind === "valid") return true;
    if (verdict.kind === "invalid") throw this.#damaged(`the change at revision ${change.main}`);
    // Newer etcds keep the deletes of the compacted revision, so the advice of the error would not help.
    if (change.isDelete && change.main <= this.compactRevision) return false;
    throw unsupportedChange(verdict.keyValue);
  }

  *#named(
    bucket: string,
    noun: string,
    type: { fromBinary(bytes: Uint8Array): { name: Uint8Array } },
  ): Generator<Row> {
    for (const [name, row] of this.#rows(bucket)) {
      const record = this.#decoded(`the ${noun} ${keyText(name)}`, () => type.fromBinary(row));
      const fault = nameProblem(noun, name, record.name);
      if (fault !== undefined)
        throw new LatticeError("failed-precondition", `${fault}: delete the ${noun} in etcd, then try again`);
      if (name.length > NAME_BYTES_MAX || row.length > ROW_BYTES_MAX) {
        throw new LatticeError(
          "too-large",
          `the ${noun} ${keyText(name)} is too large: Lattice allows ${NAME_BYTES_MAX} bytes for the name and ` +
            `${ROW_BYTES_MAX} for the rest; delete the ${noun} in etcd, then try again`,
        );
      }
      yield [name, row];
    }
  }

  #compaction(name: Uint8Array): number {
    const row = this.#get(EtcdBucket.META, name);
    if (row === undefined) return -1;
    const revision = decodeRevisionKey(row);
    if (revision === undefined) throw this.#damaged("the revision of its compaction");
    return revision.main;
  }

  #get(bucket: string, wanted: Uint8Array): Uint8Array | undefined {
    for (const [key, value] of this.#rows(bucket)) if (equalBytes(key, wanted)) return value;
    return undefined;
  }

  #rows(bucket: string): Iterable<Row> {
    return this.#file.root.bucket(bucket)?.rows() ?? [];
  }

  #decoded<T>(what: string, decode: () => T): T {
    try {
      return decode();
    } catch {
      throw this.#damaged(what);
    }
  }

  #damaged(what: string): LatticeError {
    return new LatticeError("corrupt", `${this.#path} is damaged: ${what} is invalid; use another copy`);
  }
}
