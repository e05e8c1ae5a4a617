/**
 * Keeps the identity of a device. The database has its public key, which names the secret in the key store. So a key store that
 * outlives the app, as the keychain of iOS does, never gives a new database an old identity.
 */
import {
  advice,
  coded,
  fromHex,
  LatticeError,
  reason,
  SEED_BYTES,
  signerFromSeed,
  systemRandom,
  toHex,
} from "@lattice/model";
import type { Database } from "./sqlite/database.ts";

/** A place for secrets. `expo-secure-store` is one. */
export interface KeyStore {
  /** Null if there is no such item. It must throw if it cannot tell, for example while the phone is locked. */
  getItemAsync(name: string): Promise<string | null>;
  setItemAsync(name: string, value: string, options?: { keychainAccessible: number }): Promise<void>;
  deleteItemAsync(name: string): Promise<void>;
  /** That of `expo-secure-store`, whose default lets a backup of iOS take a secret to another phone. It is passed as `keychainAccessible`. */
  readonly AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY?: number | undefined;
}

const PREFIX = "lattice.";

/** Creates an identity if there is none, and moves one from the database to a key store that is new. */
export async function loadSeed(database: Database, keyStore: KeyStore | undefined): Promise<Uint8Array> {
  const [key, own] = saved(database);
  // The identity is not lost then, so nothing may offer to delete the data.
  if (key !== null && own === null && keyStore === undefined)
    throw new LatticeError(
      "failed-precondition",
      "the identity of this database is in a key store: pass the one that you passed before",
    );
  const text =
    key === null
      ? toHex(systemRandom.bytes(SEED_BYTES))
      : (own ?? (await ask(() => keyStore?.getItemAsync(PREFIX + key))));
  const seed = fromHex(text ?? "");
  if (seed?.length !== SEED_BYTES || (key !== null && key !== nameOf(seed)))
    throw new LatticeError(
      "failed-precondition",
      coded(
        "identity-missing",
        {},
        reason`the key store lacks the identity of this database: pass the key store that has it, or ${advice("force", "call signOut with force")} to delete this copy, then recover or join again`,
      ),
    );
  if (key !== null && (own === null || keyStore === undefined)) return seed;
  const name = nameOf(seed);
  const keychainAccessible = keyStore?.AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY;
  const options = keychainAccessible === undefined ? undefined : { keychainAccessible };
  await ask(() => keyStore?.setItemAsync(PREFIX + name, text!, options));
  database.erase(() => database.run("UPDATE device SET key = ?, seed = ?", name, keyStore ? null : text!));
  return seed;
}

export async function eraseSeed(database: Database, keyStore: KeyStore | undefined): Promise<void> {
  const [key] = saved(database);
  database.erase(() => database.run("UPDATE device SET key = NULL, seed = NULL"));
  if (key !== null) await keyStore?.deleteItemAsync(PREFIX + key);
}

async function ask<Answer>(call: () => Answer): Promise<Awaited<Answer>> {
  try {
    return await call();
  } catch (cause) {
    const { message } = LatticeError.from(cause);
    throw new LatticeError(
      "failed-precondition",
      `the key store has failed (${message}): unlock the device, and try again`,
      { cause },
    );
  }
}

function nameOf(seed: Uint8Array): string {
  return toHex(signerFromSeed(seed).publicKey);
}

function saved(database: Database): [key: string | null, seed: string | null] {
  return database.run("SELECT key, seed FROM device")[0] as [string | null, string | null];
}
