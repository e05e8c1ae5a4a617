import { existsSync } from "node:fs";
import { join } from "node:path";
import { otherKeys, Postgres, S3Bucket, type Engines } from "@lattice/keeper-fleet";
import { checkOptions, signerFromSeed, toHex } from "@lattice/model";
import { KEEPER_IDENTITY_FILE } from "../../data-directory.ts";
import { TOKEN_KEY_FILE } from "../keeper-files.ts";
import { repairKeys, type KeeperKeys } from "../keeper-keys.ts";
import type { KeeperEngines } from "./fleet-options.ts";

export function openEngines({ database, bucket, bucketKeys }: KeeperEngines): Engines & AsyncDisposable {
  checkOptions(
    "fleet",
    { database, bucket, bucketKeys },
    { database: "string", bucket: "string", bucketKeys: "object" },
  );
  checkOptions("bucketKeys", bucketKeys, {
    accessKeyId: "string",
    secretAccessKey: "string",
    sessionToken: "string?",
    region: "string?",
  });
  const engines = { bucket: new S3Bucket(bucket, bucketKeys), database: new Postgres(database) };
  return { ...engines, [Symbol.asyncDispose]: () => engines.database.close() };
}

/** A process must not make new keys for a keeper that has some. */
export function assertHasKeys(directory: string, { database }: Engines): void {
  repairKeys(directory);
  if (![KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE].every((name) => existsSync(join(directory, name))))
    throw otherKeys(database);
}

export function publicKeysOf({ seed, tokenSeed }: KeeperKeys): { identity: string; tokenKey: string } {
  return {
    identity: toHex(signerFromSeed(seed).publicKey),
    tokenKey: toHex(signerFromSeed(tokenSeed).publicKey),
  };
}
