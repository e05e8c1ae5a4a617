/** The etcd that an import reads. */
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EtcdError, GrpcCode, isEtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { LeaseRow } from "@lattice/mvcc";
import type { ClusterClient } from "../../client/index.ts";
import { TrailingChecksum } from "../../client/trailing-checksum.ts";
import { EtcdDatabase } from "../../restore/etcd-database.ts";
import { HASH_TIMEOUT_MS, LEASES_AT_ONCE } from "../limits.ts";

export interface KeysHash {
  readonly hash: number;
  readonly revision: number;
  readonly compactRevision: number;
}

const FIRST_KEY = Uint8Array.of(0);

export class EtcdSource {
  readonly #client: ClusterClient;
  readonly #options: { readonly signal: AbortSignal };

  constructor(client: ClusterClient, signal: AbortSignal) {
    this.#client = client;
    this.#options = { signal };
  }

  /** Includes every write that was acknowledged before the call. */
  async header(): Promise<{ readonly clusterId: bigint; readonly revision: number }> {
    const { header } = await this.#client.kv.range({ key: FIRST_KEY, countOnly: true }, this.#options);
    return { clusterId: header!.clusterId, revision: Number(header!.revision) };
  }

  /** etcd does not say how far it has compacted, so this searches for it. Returns `known` if it is not later. */
  async compactRevision(known: number, latest: number): Promise<number> {
    let compacted = Math.max(known, 1);
    let readable = latest;
    if (compacted >= latest || !(await this.isCompacted(compacted))) return known;
    if (await this.isCompacted(latest)) return known;
    while (readable - compacted > 1) {
      const middle = compacted + Math.floor((readable - compacted) / 2);
      if (await this.isCompacted(middle)) compacted = middle;
      else readable = middle;
    }
    return readable;
  }

  async isCompacted(revision: number): Promise<boolean> {
    try {
      await this.#client.kv.range(
        { key: FIRST_KEY, countOnly: true, revision: BigInt(revision) },
        this.#options,
      );
      return false;
    } catch (error) {
      if (isEtcdError(error, "compacted")) return true;
      throw error;
    }
  }

  /** Whole revisions of all keys. */
  watch(from: number, signal: AbortSignal): AsyncIterable<etcdserverpb.WatchResponse> {
    return this.#client.watch(
      { key: FIRST_KEY, rangeEnd: FIRST_KEY, startRevision: BigInt(from) },
      { signal },
    );
  }

  /** Saves a snapshot to a file without a name, so that not even a crash leaves the data behind. */
  async download(onProgress: (bytes: number) => void): Promise<EtcdDatabase> {
    const descriptor = openNamelessFile();
    try {
      const checksum = new TrailingChecksum();
      // A member without a leader may have outdated users.
      const options = { ...this.#options, snapshotFormat: "etcd", needsLeader: true } as const;
      const parts = this.#client.maintenance.snapshot({}, options);
      for await (const { blob } of parts) {
        append(descriptor, blob);
        checksum.add(blob);
        onProgress(checksum.bytes);
      }
      checksum.check();
    } catch (error) {
      closeSync(descriptor);
      throw error;
    }
    return new EtcdDatabase("the snapshot of etcd", descriptor);
  }

  async hash(): Promise<KeysHash> {
    const options = { ...this.#options, timeoutMs: HASH_TIMEOUT_MS };
    const { hash, header, hashRevision, compactRevision } = await this.#client.maintenance.hashKV(
      {},
      options,
    );
    // Before 3.6, etcd gives the revision of the hash only in the header.
    return {
      hash,
      revision: Number(hashRevision || header!.revision),
      compactRevision: Number(compactRevision),
    };
  }

  /** Each has its full TTL left, because clients may renew it at etcd until they move. */
  async leases(): Promise<LeaseRow[]> {
    const { lease } = this.#client;
    const { leases } = await lease.leaseLeases({}, this.#options);
    const rows: LeaseRow[] = [];
    while (leases.length > 0) {
      const asked = leases.splice(-LEASES_AT_ONCE).map(async ({ id }) => {
        const { grantedTTL } = await lease.leaseTimeToLive({ id }, this.#options);
        return { id, ttlSeconds: Math.max(1, Number(grantedTTL)), remainingSeconds: 0 };
      });
      rows.push(...(await Promise.all(asked)));
    }
    return rows;
  }

  async hasUsersOrRoles(): Promise<boolean> {
    const { auth } = this.#client;
    const { users } = await auth.userList({}, this.#options);
    const { roles } = await auth.roleList({}, this.#options);
    return users.length + roles.length > 0;
  }

  /** A text that changes with users and roles. With etcd 3.4, it changes only with their names. */
  async authFingerprint(): Promise<string> {
    const status = await this.authStatus();
    if (status !== undefined) return `${status.enabled} ${status.authRevision}`;
    const { users } = await this.#client.auth.userList({}, this.#options);
    const { roles } = await this.#client.auth.roleList({}, this.#options);
    return JSON.stringify([users, roles]);
  }

  /** Returns undefined for etcd 3.4, which cannot tell whether users have changed. */
  async authStatus(): Promise<etcdserverpb.AuthStatusResponse | undefined> {
    try {
      return await this.#client.auth.authStatus({}, this.#options);
    } catch (error) {
      if (error instanceof EtcdError && error.code === GrpcCode.UNIMPLEMENTED) return undefined;
      throw error;
    }
  }
}

function openNamelessFile(): number {
  let directory: string | undefined;
  try {
    directory = mkdtempSync(join(tmpdir(), "lattice-import-"));
    return openSync(join(directory, "snapshot"), "w+", 0o600);
  } catch (error) {
    throw cannotStore(error);
  } finally {
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  }
}

function append(descriptor: number, bytes: Uint8Array): void {
  try {
    writeFileSync(descriptor, bytes);
  } catch (error) {
    throw cannotStore(error);
  }
}

function cannotStore(cause: unknown): LatticeError {
  const { code } = cause as NodeJS.ErrnoException;
  const text = `the snapshot of etcd cannot be stored in ${tmpdir()} (${code}): set TMPDIR to a directory with room`;
  return new LatticeError("failed-precondition", text, { cause });
}
