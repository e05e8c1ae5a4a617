/** Lets a node start in a directory that `openStore` of the kernel has made. Both keep their key in `identity.key`. */
import { assertNoRestoreWait, assertNoUnfinishedCopy, readIdentitySeed } from "@lattice/kernel";
import { LatticeError, signerFromSeed, type PubKey } from "@lattice/model";
import { borrowStore, Inventory, type Entry } from "@lattice/node";
import type { ClaimedDirectory, Storage } from "@lattice/storage";
import { dataPaths } from "./data-directory.ts";

export type KernelStore = Pick<Entry["row"], "type" | "genesisHash" | "isEncrypted">;

interface TakeOptions {
  readonly inventory: Storage;
  readonly lock: ClaimedDirectory;
  /** Is called if the store would be the node's only one. If it throws, the node does not start. */
  readonly check: ((store: KernelStore) => void) | undefined;
}

/** Must precede the creation of an identity, and the start of the node. */
export async function takeKernelStore(
  directory: string,
  { inventory: storage, lock, check }: TakeOptions,
): Promise<void> {
  assertNoUnfinishedCopy(directory);
  assertNoRestoreWait(directory);
  const { identity } = dataPaths(directory);
  const inventory = new Inventory(storage);
  const onFound = (store: KernelStore, mayBeOf: (key: PubKey) => boolean): void => {
    if (inventory.stores().length === 0) check?.(store);
    const seed = readIdentitySeed(identity);
    if (seed === undefined)
      throw new LatticeError(
        "failed-precondition",
        `${directory} has a store, but no identity: if openStore got a signer, write its seed to ${identity} with placeIdentitySeed of @lattice/kernel`,
      );
    if (!mayBeOf(signerFromSeed(seed).publicKey))
      throw new LatticeError(
        "failed-precondition",
        `${identity} is not the key of a member of the store there: if this copy is incomplete, admit it, and complete it with copyStore or syncStores; if openStore got a signer, move that file away and write the signer's seed with placeIdentitySeed of @lattice/kernel`,
      );
    // The store gets a directory in the node, so the inventory must stay even if the start fails.
    lock.keep();
  };
  await borrowStore(directory, { inventory, onFound });
}
