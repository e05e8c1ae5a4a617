/** Loads the two keys of a keeper. They are plain bytes, so a sealed copy tells damage from the truth, and mends it. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { backupsIn, readSealed, writeSealed } from "@lattice/keeper";
import { loadIdentitySeed, readIdentitySeed } from "@lattice/kernel";
import { equalBytes, fromHex, LatticeError, signerFromSeed, toHex, type Reason } from "@lattice/model";
import { replaceFile } from "@lattice/storage";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";
import { ADDRESS_FILE, KEYS_FILE, readAddress, TOKEN_KEY_FILE } from "./keeper-files.ts";

export interface KeeperKeys {
  readonly seed: Uint8Array;
  readonly tokenSeed: Uint8Array;
}

/** Makes them in a new directory. Throws rather than let a keeper start as another. */
export function loadKeys(directory: string, warnings: Reason[]): KeeperKeys {
  warnings.push(...repairKeys(directory));
  const [seed, tokenSeed] = [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE].map((name) =>
    loadIdentitySeed(join(directory, name)),
  );
  const before = readSealed(join(directory, KEYS_FILE)).value?.[TOKEN_KEY_FILE];
  if (before !== undefined && before !== toHex(tokenSeed!))
    warnings.push(
      `${TOKEN_KEY_FILE} was missing or replaced, so all earlier tokens are void: give out new ones`,
    );
  return { seed: seed!, tokenSeed: tokenSeed! };
}

/** Returns one line for each key that it has restored. Throws if the identity is lost. */
export function repairKeys(directory: string): string[] {
  const sealed = readSealed(join(directory, KEYS_FILE)).value as Record<string, string> | undefined;
  const path = join(directory, KEEPER_IDENTITY_FILE);
  if (sealed === undefined && !isOwnKey(directory, readIdentitySeed(path)))
    throw new LatticeError(
      "failed-precondition",
      `${path} is damaged or missing, and its teams know no other keeper: restore it from the backup, or choose an empty directory`,
    );
  return [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE].flatMap((name) => {
    const file = join(directory, name);
    const seed = fromHex(sealed?.[name] ?? "")!;
    const found = existsSync(file) ? readFileSync(file) : undefined;
    if (seed.length === 0 || (found !== undefined && equalBytes(found, seed))) return [];
    // The operator deletes or replaces the key for tokens to void them all.
    if (name === TOKEN_KEY_FILE && (found === undefined || isAnotherKey(found, seed))) return [];
    replaceFile(file, seed);
    return `${file} was damaged or missing, and is restored from ${KEYS_FILE}: check the disk`;
  });
}

/** Changes no file. Undefined if there is none. */
export function readTokenSeed(directory: string): Uint8Array | undefined {
  const path = join(directory, TOKEN_KEY_FILE);
  const sealed = readSealed(join(directory, KEYS_FILE)).value?.[TOKEN_KEY_FILE] as string | undefined;
  const isSame =
    sealed !== undefined && existsSync(path) && !isAnotherKey(readFileSync(path), fromHex(sealed)!);
  return isSame ? fromHex(sealed) : readIdentitySeed(path);
}

/** Damage leaves much of a key as it was, or fills it with few values. */
function isAnotherKey(found: Uint8Array, seed: Uint8Array): boolean {
  const others = new Set(found.filter((byte, at) => byte !== seed[at]));
  return found.length === seed.length && others.size > seed.length / 2;
}

export async function sealKeys(directory: string, { seed, tokenSeed }: KeeperKeys): Promise<void> {
  const path = join(directory, KEYS_FILE);
  const keys = { [KEEPER_IDENTITY_FILE]: toHex(seed), [TOKEN_KEY_FILE]: toHex(tokenSeed) };
  const { value, isDamaged } = readSealed(path);
  if (isDamaged || JSON.stringify(value) !== JSON.stringify(keys)) await writeSealed(path, keys);
}

/** Throws if the backup is that of another keeper, whose teams this one would replace. */
export async function backUpKeys(directory: string, keys: KeeperKeys): Promise<void> {
  if (
    existsSync(join(directory, KEEPER_IDENTITY_FILE)) &&
    !equalBytes(loadKeys(directory, []).seed, keys.seed)
  )
    throw new LatticeError(
      "failed-precondition",
      `${directory} has the backup of another keeper: choose another directory`,
    );
  const files = { [KEEPER_IDENTITY_FILE]: keys.seed, [TOKEN_KEY_FILE]: keys.tokenSeed };
  // No generation may bring back a key for tokens that has leaked.
  for (const backup of backupsIn(directory)) {
    for (const [name, seed] of Object.entries(files))
      if (!existsSync(join(backup, name)) || !equalBytes(readFileSync(join(backup, name)), seed))
        replaceFile(join(backup, name), seed);
    await sealKeys(backup, keys);
  }
}

function isOwnKey(directory: string, seed: Uint8Array | undefined): boolean {
  if (seed === undefined) return ![ADDRESS_FILE, "teams"].some((name) => existsSync(join(directory, name)));
  try {
    return equalBytes(readAddress(directory).identity, signerFromSeed(seed).publicKey);
  } catch {
    // A backup has no address.
    return true;
  }
}
