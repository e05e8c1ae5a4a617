/**
 * What counts against the quota: the rows themselves, without the pages around them, so that a compaction frees all that it
 * removes. The indexes of keys do not count, because etcd keeps them in memory: what fits into etcd's quota must fit here.
 */
import { MVCC_INDEX_TABLES } from "@lattice/mvcc";
import type { StorageSize } from "@lattice/storage";

export function countedBytesOf({ used, tables }: StorageSize): number {
  if (tables === undefined) return used;
  return tables
    .entries()
    .reduce((sum, [name, bytes]) => (MVCC_INDEX_TABLES.includes(name) ? sum : sum + bytes), 0);
}
