/** Reads and writes the identity in a data directory, without a node. */
import { placeIdentitySeed, readIdentitySeed } from "@lattice/kernel";
import { advice, LatticeError, reason, signerFromSeed, toHex } from "@lattice/model";
import { dataPaths, lockDataDirectory } from "./data-directory.ts";

export { decodeIdentity, encodeIdentity, unsealSeed } from "@lattice/kernel";

/** Returns the seed, even while a node runs there. Throws `not-found` if there is none. */
export function readIdentity(dataDirectory: string): Uint8Array {
  const seed = readIdentitySeed(dataPaths(dataDirectory).identity);
  if (seed !== undefined) return seed;
  throw new LatticeError(
    "not-found",
    reason`there is no identity in ${dataDirectory}: start a node to create one, or ${advice("other-directory", "choose another directory")}`,
  );
}

/**
 * Stores an identity, which is on disk when this returns. Creates the directory if necessary. Throws
 * `already-exists` if it has an identity, and `in-use` if another process owns it.
 */
export function putIdentity(dataDirectory: string, seed: Uint8Array): void {
  const whatToDo = reason`stop it, or ${advice("other-directory", "choose another directory")}`;
  const lock = lockDataDirectory(dataDirectory, whatToDo);
  try {
    const { identity } = dataPaths(dataDirectory);
    if (placeIdentitySeed(identity, seed)) return lock.keep();
    const key = toHex(signerFromSeed(readIdentity(dataDirectory)).publicKey);
    throw new LatticeError(
      "already-exists",
      reason`${dataDirectory} already has the identity ${key}: ${advice("other-directory", "choose another directory")}, or move ${identity} away to replace it`,
    );
  } finally {
    lock.release();
  }
}
