/** The identity file: a seed of 32 bytes that only its owner may read. */
import { existsSync, linkSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { LatticeError, SEED_BYTES, signerFromSeed, systemRandom, toHex, type Signer } from "@lattice/model";
import { makeDirectory, writePrivateFile } from "@lattice/storage";
import { system } from "@lattice/system";

/**
 * Reads the seed in `path`, or creates it if there is no such file. Throws `failed-precondition` if other
 * users can read the file or its size is wrong.
 */
export function loadIdentitySeed(path: string): Uint8Array {
  return readIdentitySeed(path) ?? createIdentity(path);
}

/** Like `loadIdentitySeed`, but returns undefined if there is no such file. */
export function readIdentitySeed(path: string): Uint8Array | undefined {
  if (!existsSync(path)) return undefined;
  const { isPrivate, rights, remedy } = system.exposureOf(path);
  if (!isPrivate)
    throw new LatticeError("failed-precondition", `${path} can be read by others (${rights}): run ${remedy}`);
  const { size } = statSync(path);
  if (size !== SEED_BYTES) {
    throw new LatticeError(
      "failed-precondition",
      `${path} has ${size} bytes, but a key has ${SEED_BYTES}: restore it from a backup, or move it away to start with a new identity`,
    );
  }
  return new Uint8Array(readFileSync(path));
}

/** Like `loadIdentitySeed`, but returns a signer. */
export function loadIdentity(path: string): Signer {
  return signerFromSeed(loadIdentitySeed(path));
}

function createIdentity(path: string): Uint8Array {
  makeDirectory(dirname(path));
  const seed = systemRandom.bytes(SEED_BYTES);
  return placeIdentitySeed(path, seed) ? seed : loadIdentitySeed(path);
}

/**
 * Writes a seed to a new file. Returns false if the file already exists, and leaves it unchanged. A crash
 * never leaves a partial key, and if two processes write at once, one of them wins.
 */
export function placeIdentitySeed(path: string, seed: Uint8Array): boolean {
  const aside = `${path}.${toHex(systemRandom.bytes(4))}`;
  try {
    writePrivateFile(aside, seed);
    linkSync(aside, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    return false;
  } finally {
    rmSync(aside, { force: true });
  }
  system.sync(dirname(path));
  return true;
}
