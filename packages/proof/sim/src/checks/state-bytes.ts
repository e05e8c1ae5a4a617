import type { Store } from "@lattice/kernel";

/** The keys and values of an open store's tables. A search of the disk misses those that only a compressed snapshot has. */
export function stateBytes(store: Store | undefined): Buffer {
  if (store?.state === undefined || !store.isOpen) return Buffer.alloc(0);
  const { tables } = store.state;
  return Buffer.concat(store.type.tables.flatMap((name) => [...tables.table(name).range()].flat()));
}
