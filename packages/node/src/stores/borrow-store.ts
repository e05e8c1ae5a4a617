/** Makes the store that `openStore` of the kernel has made in a directory a store of the node in that directory. */
import { parseGenesis } from "@lattice/kernel";
import { lendStore } from "@lattice/kernel/internal/lend-store";
import { equalBytes, LatticeError, storeIdOf, type Intention, type PubKey } from "@lattice/model";
import { typeOfRow, type Inventory, type StoreRow } from "./inventory.ts";
import { storeDirectory } from "./places.ts";

interface BorrowOptions {
  readonly inventory: Inventory;
  /** Is called before anything changes, and may throw to refuse. `mayBeOf` says whether a key can be that of this copy. */
  readonly onFound: (row: StoreRow, mayBeOf: (key: PubKey) => boolean) => void;
}

/** Must precede the start of the node. See `lendStore`. */
export function borrowStore(directory: string, { inventory, onFound }: BorrowOptions): Promise<void> {
  const list = async (genesis: Intention, mayBeOf: (key: PubKey) => boolean): Promise<void> => {
    const { storeType, parent } = parseGenesis(genesis);
    if (parent.length > 0)
      throw new LatticeError(
        "failed-precondition",
        `${directory} has a child store, which a node cannot use without its root: choose another directory, and join the root there`,
      );
    const id = storeIdOf(genesis.hash);
    const row: StoreRow = {
      id,
      genesisHash: genesis.hash,
      ...typeOfRow(storeType),
      parentHash: undefined,
      inviter: undefined,
      members: [],
      isRecovering: false,
    };
    onFound(row, mayBeOf);
    if (!inventory.stores().some((known) => equalBytes(known.id, id))) await inventory.putStore(row);
  };
  return lendStore(directory, {
    list,
    directories: () => inventory.stores().map(({ id }) => storeDirectory(directory, id)),
    directoryOf: (hash) => storeDirectory(directory, storeIdOf(hash)),
  });
}
