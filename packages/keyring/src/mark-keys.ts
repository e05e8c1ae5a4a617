/** Derives the keys for the column `$base` of exports (formats.md). Only those who can read a table can derive its keys. */
import { parseGenesis, type Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { concatBytes, utf8 } from "@lattice/model";
import type { RootCipher } from "./root-cipher.ts";
import { StoreKey } from "./store-key.ts";
import { usedCirclesOf } from "./used-circles.ts";

export interface MarkedTable {
  /** That of the root, or of a store below it. */
  readonly storeId: Uint8Array;
  readonly table: string;
  /** The id of the table's circle. Empty if it has none. */
  readonly circle: Uint8Array;
}

/** The first key is for new exports. There are none while this device lacks the keys of the root or the circle. */
export async function markKeysOf(
  root: Store,
  { storeId, table, circle }: MarkedTable,
): Promise<Uint8Array[]> {
  const keys = circle.length === 0 ? keysOfRoot(root) : (await usedCirclesOf(root))?.find(circle)?.keys();
  const context = concatBytes(storeId, utf8(table));
  return [...new Set(keys)].map((key) => key.derive("mark", context));
}

function keysOfRoot(root: Store): StoreKey[] {
  const keyring = (cipherOf(root) as RootCipher | undefined)?.keyring;
  // The nonce of a child may follow from its name, so only that of the root is a secret.
  if (keyring === undefined)
    return [new StoreKey(parseGenesis(root.history.genesis.intention).nonce, root.genesisHash)];
  // No former member has the key for writing. Without one, the newest key is the best.
  return [keyring.writingKey() ?? [], keyring.all()].flat();
}
