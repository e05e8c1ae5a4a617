/**
 * What the start of a fleet's process, an import and an export have in common. A *fleet* is a keeper of several
 * processes, and its *engines* are the PostgreSQL database and the S3 bucket that hold its teams.
 *
 * The database knows the public halves of the keeper's two keys: its identity, and the key that signs its tokens. Each
 * process has the private ones in its own directory.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { otherKeys, Postgres, S3Bucket, type Engines } from "@lattice/keeper-fleet";
import {
  advice,
  checkOptions,
  LatticeError,
  reason,
  SEED_BYTES,
  signerFromSeed,
  toHex,
  type Reason,
} from "@lattice/model";
import { KEEPER_IDENTITY_FILE } from "../../data-directory.ts";
import { TOKEN_KEY_FILE } from "../keeper-files.ts";
import { hasSealedKeys, repairKeys, type KeeperKeys } from "../keeper-keys.ts";
import type { KeeperEngines } from "./fleet-options.ts";

/**
 * Checks the keys and the connection to the database, and adds what it finds to `warnings`. Disposing of the result
 * closes the connections.
 */
export async function openEngines(
  options: KeeperEngines,
  warnings: Reason[],
): Promise<Engines & AsyncDisposable> {
  const { database, bucket, bucketKeys, renewBucketKeys } = options;
  const keys = checkedKeys("bucketKeys", bucketKeys);
  const renewKeys =
    renewBucketKeys && (async () => checkedKeys("the result of renewBucketKeys", await renewBucketKeys()));

  const engines = { bucket: new S3Bucket(bucket, keys, renewKeys), database: new Postgres(database) };
  try {
    warnings.push(...(await engines.database.check()));
  } catch (error) {
    await engines.database.close();
    throw error;
  }
  return { ...engines, [Symbol.asyncDispose]: () => engines.database.close() };
}

function checkedKeys(name: string, keys: KeeperEngines["bucketKeys"]): KeeperEngines["bucketKeys"] {
  // The keys of a cloud's SDK come with further fields, such as their expiry.
  const { accessKeyId, secretAccessKey, sessionToken, region } = { ...keys };
  checkOptions(
    name,
    { accessKeyId, secretAccessKey, sessionToken, region },
    {
      accessKeyId: "string",
      secretAccessKey: "string",
      sessionToken: "string?",
      region: "string?",
    },
  );
  return keys;
}

/**
 * Throws unless the directory has both keys whole. For a keeper that exists, this must precede `loadKeys`, which would make
 * new ones. Returns a warning for each key that it has repaired.
 */
export function assertHasKeys(directory: string, { database }: Engines): string[] {
  // A key that the directory's spare copy can restore does not count as missing.
  const repairs = hasSealedKeys(directory) ? repairKeys(directory) : [];
  // This error tells the operator to copy both keys from another process.
  if (lostKeyIn(directory) !== undefined) throw otherKeys(database);
  return repairs;
}

/** Returns one line if a running process has lost the file of a key, alone or with its whole directory. */
export function describeLostKey(directory: string): string | undefined {
  const path = lostKeyIn(directory);
  if (path === undefined) return undefined;
  return `${path} is damaged or gone: mount its disk again, or copy it from another process, and then restart this one`;
}

function lostKeyIn(directory: string): string | undefined {
  return [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE]
    .map((name) => join(directory, name))
    .find((path) => statSync(path, { throwIfNoEntry: false })?.size !== SEED_BYTES);
}

/** Returns the error for engines that await an import. */
export function unfinishedImport(): LatticeError {
  return new LatticeError(
    "failed-precondition",
    reason`the last import was interrupted, had problems or came from a backup, so it lacks writes: ${advice("keeper-final-import", "stop the old keeper, and import its directory")}`,
  );
}

/** Returns the public keys in hex, as the database has them. */
export function publicKeysOf({ seed, tokenSeed }: KeeperKeys): { identity: string; tokenKey: string } {
  return {
    identity: toHex(signerFromSeed(seed).publicKey),
    tokenKey: toHex(signerFromSeed(tokenSeed).publicKey),
  };
}
