/** Fills an empty state from etcd's database. */
import { LatticeError } from "@lattice/model";
import { keyOf, KeySpace, type KeySpaceWriter, type StoredChange } from "@lattice/mvcc";
import type { CheckpointedStorage } from "@lattice/storage";
import { ROLE_TABLE, USER_TABLE, writeEnabled, writeRevision } from "../auth/auth-rows.ts";
import { STATE_STAGED_BYTES_MAX } from "../limits.ts";
import { countedBytesOf } from "../machine/counted-bytes.ts";
import type { EtcdDatabase, OwnRow } from "./etcd-database.ts";
import { RESTORED_BYTES_PER_STEP } from "./limits.ts";
import { portions } from "./portions.ts";
import { keyText } from "./unfit-change.ts";

export async function loadEtcdDatabase(
  database: EtcdDatabase,
  { storage, quotaBytes }: { readonly storage: CheckpointedStorage; readonly quotaBytes: number },
): Promise<void> {
  for (const changes of portions(
    database.changes(),
    ({ keyValue }) => keyValue.length,
    RESTORED_BYTES_PER_STEP,
  )) {
    writeKeys(storage, (keys) => {
      keys.packBlocks();
      for (const change of changes) keys.replay(change);
    });
    const mayExceed = countedBytesOf(storage.size()) + storage.bytesPending() > quotaBytes;
    await (mayExceed ? storage.checkpoint() : checkpointIfDue(storage));
    if (countedBytesOf(storage.size()) > quotaBytes) throw overQuota(changes.at(-1)!, quotaBytes);
  }
  writeKeys(storage, (keys) => {
    keys.skipTo(database.revision);
    if (database.compactRevision >= 0) keys.compact({ revision: BigInt(database.compactRevision) });
  });
  for (const leases of portions(database.leases(), () => 0, RESTORED_BYTES_PER_STEP)) {
    writeKeys(storage, (keys) => {
      for (const { id, ttlSeconds } of leases) keys.grantLease({ id, ttl: BigInt(ttlSeconds) });
      keys.checkpointLeases(leases);
    });
    await checkpointIfDue(storage);
  }
  await loadRows(database, storage);
  await storage.checkpoint();
}

export function writeKeys(storage: CheckpointedStorage, body: (keys: KeySpaceWriter) => void): void {
  const keys = new KeySpace((name) => storage.table(name));
  storage.transaction((table) => keys.write(table, body));
}

async function loadRows(database: EtcdDatabase, storage: CheckpointedStorage): Promise<void> {
  storage.transaction((table) => {
    writeEnabled(table, database.isAuthEnabled);
    writeRevision(table, database.authRevision);
  });
  const bytesOf = ({ key, value }: OwnRow): number => key.length + value.length;
  for (const rows of portions(plainRows(database), bytesOf, RESTORED_BYTES_PER_STEP)) {
    storage.transaction((table) => rows.forEach((row) => table(row.table).put(row.key, row.value)));
    await checkpointIfDue(storage);
  }
}

function* plainRows(database: EtcdDatabase): Generator<OwnRow> {
  for (const [key, value] of database.roles()) yield { table: ROLE_TABLE, key, value };
  for (const [key, value] of database.users()) yield { table: USER_TABLE, key, value };
  yield* database.ownRows();
}

async function checkpointIfDue(storage: CheckpointedStorage): Promise<void> {
  if (storage.bytesPending() > STATE_STAGED_BYTES_MAX) await storage.checkpoint();
}

function overQuota({ keyValue, main }: StoredChange, quotaBytes: number): LatticeError {
  return new LatticeError(
    "resource-exhausted",
    `the data exceeds the quota of ${quotaBytes} bytes at the key ${keyText(keyOf(keyValue))} of revision ${main}: ` +
      `give a larger --quota-backend-bytes here and to the members`,
  );
}
