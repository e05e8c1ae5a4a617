/** Fills an empty state from etcd's database. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import { keyOf, KeySpace, type KeySpaceWriter, type StoredChange } from "@lattice/mvcc";
import type { LmdbLoader } from "@lattice/storage";
import { ROLE_TABLE, USER_TABLE, writeEnabled, writeRevision } from "../auth/auth-rows.ts";
import { countedBytesOf } from "../quota/counted-bytes.ts";
import type { EtcdDatabase, OwnRow } from "./etcd-database.ts";
import { ITEM_OVERHEAD_BYTES, REPLAYED_BYTES_PER_STEP, RESTORED_BYTES_PER_STEP } from "./limits.ts";
import { portions } from "./portions.ts";
import { keyText } from "./unsupported-change.ts";

export async function loadEtcdDatabase(
  database: EtcdDatabase,
  { storage, quotaBytes }: { readonly storage: LmdbLoader; readonly quotaBytes: number },
): Promise<void> {
  const changes = database.changes();
  const bytesMax = Math.min(REPLAYED_BYTES_PER_STEP, Math.max(RESTORED_BYTES_PER_STEP, quotaBytes / 64));
  for (let last; (last = writeKeys(storage, (keys) => replaySome(keys, changes, bytesMax)));) {
    if (countedBytesOf(storage.size()) > quotaBytes) throw overQuota(last, quotaBytes);
    await nextTurn();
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
  }
  loadRows(database, storage);
}

/** Returns the last change that it stored, or undefined if none was left. */
function replaySome(
  keys: KeySpaceWriter,
  changes: Iterator<StoredChange>,
  bytesMax: number,
): StoredChange | undefined {
  keys.packBlocks();
  let last: StoredChange | undefined;
  for (let bytes = 0; bytes < bytesMax; bytes += ITEM_OVERHEAD_BYTES + last.keyValue.length) {
    const next = changes.next();
    if (next.done === true) break;
    keys.replay((last = next.value));
  }
  return last;
}

export function writeKeys<T>(storage: LmdbLoader, body: (keys: KeySpaceWriter) => T): T {
  const keys = new KeySpace((name) => storage.table(name));
  return storage.transaction((table) => keys.write(table, body));
}

function loadRows(database: EtcdDatabase, storage: LmdbLoader): void {
  storage.transaction((table) => {
    writeEnabled(table, database.isAuthEnabled);
    writeRevision(table, database.authRevision);
  });
  const bytesOf = ({ key, value }: OwnRow): number => key.length + value.length;
  for (const rows of portions(plainRows(database), bytesOf, RESTORED_BYTES_PER_STEP)) {
    storage.transaction((table) => rows.forEach((row) => table(row.table).put(row.key, row.value)));
  }
}

function* plainRows(database: EtcdDatabase): Generator<OwnRow> {
  for (const [key, value] of database.roles()) yield { table: ROLE_TABLE, key, value };
  for (const [key, value] of database.users()) yield { table: USER_TABLE, key, value };
  yield* database.ownRows();
}

function overQuota({ keyValue, main }: StoredChange, quotaBytes: number): LatticeError {
  return new LatticeError(
    "resource-exhausted",
    `the data exceeds the quota of ${quotaBytes} bytes at the key ${keyText(keyOf(keyValue))} of revision ${main}: ` +
      `give a larger --quota-backend-bytes here and to the members`,
  );
}
