/** Encodes a view of the state as etcd's database. Other work goes on between its steps. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { encodeBolt, measureBolt, type BoltLayout, type BucketSource, type Row } from "@lattice/bbolt";
import { authpb } from "@lattice/etcd-proto";
import { concatBytes, u64be, utf8 } from "@lattice/model";
import { KeySpace } from "@lattice/mvcc";
import type { StorageView } from "@lattice/storage";
import { readEnabled, readRevision, ROLE_TABLE, USER_TABLE, type ReadTable } from "../auth/auth-rows.ts";
import { bcryptHashIn } from "../auth/passwords.ts";
import type { Log } from "../member/options.ts";
import type { Snapshot } from "../services/maintenance-service.ts";
import {
  AUTH_ENABLED,
  AUTH_REVISION,
  EMPTY_BUCKETS,
  encodeLease,
  encodeRevisionKey,
  EtcdBucket,
  FINISHED_COMPACTION,
  OWN_TABLES,
  SCHEDULED_COMPACTION,
} from "./etcd-buckets.ts";
import { MEASURED_BYTES_PER_STEP, NAMED_USERS_MAX } from "./limits.ts";

export interface EtcdSnapshotOptions {
  readonly log: Log;
  readonly signal: AbortSignal;
}

/** The snapshot owns the view. If this rejects, the view is closed. */
export async function openEtcdSnapshot(
  view: StorageView,
  { log, signal }: EtcdSnapshotOptions,
): Promise<Snapshot> {
  try {
    const table: ReadTable = (name) => view.table(name);
    const buckets = bucketsOf(table);
    const layout = await measure(buckets, signal);
    warnOfPasswords(table, log);
    return {
      sizeBytes: layout.bytes,
      pieces: () => encodeBolt(buckets, layout, { reusesPiece: true }),
      [Symbol.asyncDispose]: async () => view.close(),
    };
  } catch (error) {
    view.close();
    throw error;
  }
}

async function measure(buckets: readonly BucketSource[], signal: AbortSignal): Promise<BoltLayout> {
  const steps = measureBolt(buckets);
  for (let pausedAt = 0; ;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    if (value - pausedAt < MEASURED_BYTES_PER_STEP) continue;
    pausedAt = value;
    await nextTurn(undefined, { signal });
  }
}

function bucketsOf(table: ReadTable): BucketSource[] {
  const keys = new KeySpace(table);
  return [
    { name: EtcdBucket.KEY, rows: () => changeRows(keys) },
    { name: EtcdBucket.META, rows: () => metaRows(keys) },
    { name: EtcdBucket.LEASE, rows: () => leaseRows(keys) },
    { name: EtcdBucket.AUTH, rows: () => authRows(table) },
    { name: EtcdBucket.USERS, rows: () => userRows(table) },
    { name: EtcdBucket.ROLES, rows: () => table(ROLE_TABLE).range() },
    { name: EtcdBucket.LATTICE, rows: () => ownRows(table) },
    ...EMPTY_BUCKETS.map((name) => ({ name, rows: () => [] })),
  ];
}

function* changeRows(keys: KeySpace): Generator<Row> {
  for (const change of keys.changes()) yield [encodeRevisionKey(change), change.keyValue];
}

/**
 * A compaction counts as finished even if it is still being swept, because etcd takes its revision from a
 * finished one if no change is that late. etcd's next compaction removes the rest.
 */
function* metaRows({ compactRevision: main }: KeySpace): Generator<Row> {
  if (main < 0) return;
  const revision = encodeRevisionKey({ main, sub: 0, isDelete: false });
  yield [FINISHED_COMPACTION, revision];
  yield [SCHEDULED_COMPACTION, revision];
}

/** By default etcd never clears a checkpoint, so it would shorten the lease after every renewal. */
function* leaseRows(keys: KeySpace): Generator<Row> {
  for (const lease of keys.leases())
    yield [u64be(BigInt.asUintN(64, lease.id)), encodeLease({ ...lease, remainingSeconds: 0 })];
}

function* authRows(table: ReadTable): Generator<Row> {
  yield [AUTH_ENABLED, Uint8Array.of(Number(readEnabled(table)))];
  yield [AUTH_REVISION, u64be(readRevision(table))];
}

/** A hash without bcrypt stays as it is. It matches no password in etcd, but works again in Lattice. */
function* userRows(table: ReadTable): Generator<Row> {
  for (const [name, row] of table(USER_TABLE).range()) {
    const user = authpb.User.fromBinary(row);
    yield [name, authpb.User.toBinary({ ...user, password: bcryptHashIn(user.password) ?? user.password })];
  }
}

function* ownRows(table: ReadTable): Generator<Row> {
  for (const name of OWN_TABLES) {
    const prefix = utf8(`${name}\0`);
    for (const [key, value] of table(name).range()) yield [concatBytes(prefix, key), value];
  }
}

function warnOfPasswords(table: ReadTable, log: Log): void {
  const names: string[] = [];
  for (const [name, row] of table(USER_TABLE).range()) {
    const { password } = authpb.User.fromBinary(row);
    if (password.length > 0 && bcryptHashIn(password) === undefined) names.push(Buffer.from(name).toString());
  }
  if (names.length === 0) return;
  const named =
    names.slice(0, NAMED_USERS_MAX).join(", ") + (names.length > NAMED_USERS_MAX ? " and others" : "");
  log(
    "warn",
    `etcd cannot check the passwords of ${named} in this snapshot: set them again, then save another`,
  );
}
