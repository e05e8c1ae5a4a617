/**
 * Loads, repairs and backs up the two private keys of a keeper: its identity, by which its teams know it, and the key
 * that signs its tokens. A lost identity cannot be replaced. The operator may replace the other key, to void all
 * tokens.
 *
 * Each key is a file of plain random bytes, so a damaged one looks like another valid key. Therefore `keys.json` has a
 * *sealed* copy of both: one with a checksum and a spare. That copy shows damage, and repairs it.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { backupsIn, readSealed, writeSealed } from "@lattice/keeper";
import { loadIdentitySeed, readIdentitySeed } from "@lattice/kernel";
import { equalBytes, fromHex, LatticeError, signerFromSeed, toHex, type Reason } from "@lattice/model";
import { replaceFile } from "@lattice/storage";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";
import { ADDRESS_FILE, KEYS_FILE, readAddress, TOKEN_KEY_FILE } from "./keeper-files.ts";

export interface KeeperKeys {
  /** The private key of the keeper's identity. */
  readonly seed: Uint8Array;
  /** The private key that signs tokens. */
  readonly tokenSeed: Uint8Array;
}

/** The content of `KEYS_FILE`: each key in hex, by the name of its file. */
type SealedKeys = Readonly<Record<string, string | undefined>>;

/**
 * Returns the keys, and creates those of a new directory. It adds a warning for each repair. Throws rather than let a
 * keeper start with another identity.
 */
export function loadKeys(directory: string, warnings: Reason[]): KeeperKeys {
  warnings.push(...repairKeys(directory));
  const hasLostTokenKey = hasKeeperRun(directory) && tokenKeysIn(directory).length === 0;
  if (hasLostTokenKey)
    warnings.push(
      `${TOKEN_KEY_FILE} was missing, so all earlier tokens are void: give out new ones, or put the backup's replaced-token-*.key in its place`,
    );
  // `loadIdentitySeed` reads any private key, and creates a new one if the file is missing.
  const seed = loadIdentitySeed(join(directory, KEEPER_IDENTITY_FILE));
  const tokenSeed = loadIdentitySeed(join(directory, TOKEN_KEY_FILE));

  // The sealed copy is brought up to date only later, by `sealKeys`, so it still has the key of the last start.
  const [asidePath] = setAsideTokenKeys(tokenKeysIn(directory), { directory, replacement: tokenSeed });
  if (asidePath === undefined) return { seed, tokenSeed };

  const isBack = existsSync(asidePathOf(directory, tokenSeed));
  warnings.push(
    isBack
      ? `an earlier ${TOKEN_KEY_FILE} is back, so its tokens are valid again: if it has leaked, put ${asidePath} in its place`
      : `${TOKEN_KEY_FILE} was missing or replaced, so all earlier tokens are void: give out new ones, or put ${asidePath} in its place if that is a mistake`,
  );
  return { seed, tokenSeed };
}

/**
 * Saves each key that differs from `replacement` in the directory, and returns those paths. The replacement may be a
 * mistake, and is about to overwrite the sealed copy and all backups.
 */
function setAsideTokenKeys(
  formerKeys: readonly Uint8Array[],
  { directory, replacement }: { directory: string; replacement: Uint8Array },
): string[] {
  const paths = new Set<string>();
  for (const former of formerKeys.filter((key) => isAnotherKey(key, replacement))) {
    const path = asidePathOf(directory, former);
    writeIfDifferent(path, former);
    paths.add(path);
  }
  return [...paths];
}

/** Returns the key for tokens from the sealed copy and from its own file, as far as they exist. */
function tokenKeysIn(directory: string): Uint8Array[] {
  const path = join(directory, TOKEN_KEY_FILE);
  const sealedHex = readSealedKeys(directory)?.[TOKEN_KEY_FILE];
  const sealed = sealedHex === undefined ? undefined : fromHex(sealedHex);
  const found = existsSync(path) ? readFileSync(path) : undefined;
  return [sealed, found].filter((key) => key !== undefined);
}

/** Each key has its own name, so that a second mistake does not overwrite the right one. */
function asidePathOf(directory: string, tokenSeed: Uint8Array): string {
  const id = toHex(signerFromSeed(tokenSeed).publicKey).slice(0, 8);
  return join(directory, `replaced-token-${id}.key`);
}

/** Returns the private key of the directory's identity, if it has one. It changes no file. */
export function identityIn(directory: string): Uint8Array | undefined {
  const sealedHex = readSealedKeys(directory)?.[KEEPER_IDENTITY_FILE];
  return sealedHex ? fromHex(sealedHex) : readIdentitySeed(join(directory, KEEPER_IDENTITY_FILE));
}

export function hasOtherIdentity(directory: string, { seed }: KeeperKeys): boolean {
  return !equalBytes(identityIn(directory) ?? seed, seed);
}

/** Restores damaged keys from the sealed copy, and returns one line for each. Throws if the identity is lost. */
export function repairKeys(directory: string): string[] {
  const sealed = readSealedKeys(directory);
  const identityPath = join(directory, KEEPER_IDENTITY_FILE);
  // With a sealed copy, the loop below restores the identity. Without one, it can only be checked.
  if (sealed === undefined && !identityFits(directory, readIdentitySeed(identityPath)))
    throw new LatticeError(
      "failed-precondition",
      `${identityPath} is damaged or missing, and its teams know no other keeper: restore it from the backup, or choose an empty directory`,
    );

  const lines: string[] = [];
  for (const name of [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE]) {
    const path = join(directory, name);
    const found = existsSync(path) ? readFileSync(path) : undefined;
    const sealedHex = sealed?.[name];
    if (!sealedHex) continue;

    const seed = fromHex(sealedHex)!;
    const isIntact = found !== undefined && equalBytes(found, seed);
    if (isIntact) continue;
    // The operator deletes or replaces the key for tokens on purpose, to void them all.
    if (name === TOKEN_KEY_FILE && (found === undefined || isAnotherKey(found, seed))) continue;

    replaceFile(path, seed);
    lines.push(`${path} was damaged or missing, and is restored from ${KEYS_FILE}: check the disk`);
  }
  return lines;
}

/**
 * Returns the key for tokens, from the sealed copy if its own file is damaged. Undefined if there is none. It changes
 * no file, so the keeper may run meanwhile.
 */
export function readTokenSeed(directory: string): Uint8Array | undefined {
  const path = join(directory, TOKEN_KEY_FILE);
  const sealedHex = readSealedKeys(directory)?.[TOKEN_KEY_FILE];
  // A missing file was deleted on purpose, so the sealed copy must not replace it.
  if (sealedHex === undefined || !existsSync(path)) return readIdentitySeed(path);

  const sealedSeed = fromHex(sealedHex)!;
  return isAnotherKey(readFileSync(path), sealedSeed) ? readIdentitySeed(path) : sealedSeed;
}

/** Writes the sealed copy, unless it is sound and has these keys. So an ordinary start needs no free space for it. */
export async function sealKeys(directory: string, { seed, tokenSeed }: KeeperKeys): Promise<void> {
  const path = join(directory, KEYS_FILE);
  const keys = { [KEEPER_IDENTITY_FILE]: toHex(seed), [TOKEN_KEY_FILE]: toHex(tokenSeed) };
  const { value, isDamaged } = readSealed(path);
  if (isDamaged || JSON.stringify(value) !== JSON.stringify(keys)) await writeSealed(path, keys);
}

/**
 * Copies the keys into another directory: a backup, or the target of an import or an export. Throws if that belongs to
 * another keeper, whose teams this one would replace. Returns a warning for each key for tokens that it replaces.
 */
export async function backUpKeys(directory: string, keys: KeeperKeys): Promise<string[]> {
  if (hasOtherIdentity(directory, keys))
    throw new LatticeError(
      "failed-precondition",
      `${directory} has the backup of another keeper: if that keeper should run here, mount its disk or restore it, and otherwise choose another directory`,
    );

  // `backupsIn` lists the directory itself and its *generations*, the dated copies from earlier days. Those get the
  // keys too, so that no restore brings back a key for tokens that has leaked.
  const backups = backupsIn(directory);
  const formerKeys = backups.flatMap((backup) => tokenKeysIn(backup));
  const asidePaths = setAsideTokenKeys(formerKeys, { directory, replacement: keys.tokenSeed });
  for (const backup of backups) {
    writeIfDifferent(join(backup, KEEPER_IDENTITY_FILE), keys.seed);
    writeIfDifferent(join(backup, TOKEN_KEY_FILE), keys.tokenSeed);
    await sealKeys(backup, keys);
  }
  return asidePaths.map(
    (path) =>
      `${directory} had another ${TOKEN_KEY_FILE}, which is now ${path}: if the keeper's own is a mistake, put that in its place`,
  );
}

function writeIfDifferent(path: string, seed: Uint8Array): void {
  if (!existsSync(path) || !equalBytes(readFileSync(path), seed)) replaceFile(path, seed);
}

export function hasSealedKeys(directory: string): boolean {
  return readSealedKeys(directory) !== undefined;
}

function readSealedKeys(directory: string): SealedKeys | undefined {
  return readSealed(join(directory, KEYS_FILE)).value as SealedKeys | undefined;
}

/**
 * Whether `found` is a new random key, and not a damaged copy of `seed`. A new key differs in nearly all bytes, and
 * those have many distinct values. Damage leaves much of a key as it was, fills it with few values such as zeros, or
 * changes its length.
 */
function isAnotherKey(found: Uint8Array, seed: Uint8Array): boolean {
  const differingValues = new Set(found.filter((byte, at) => byte !== seed[at]));
  return found.length === seed.length && differingValues.size > seed.length / 2;
}

/**
 * Judges an identity without the sealed copy. It must match the keeper's address, and may be missing only in a new
 * directory.
 */
function identityFits(directory: string, seed: Uint8Array | undefined): boolean {
  if (seed === undefined) return !hasKeeperRun(directory);

  try {
    return equalBytes(readAddress(directory).identity, signerFromSeed(seed).publicKey);
  } catch {
    // There is no readable address to compare with, as in a backup. Nothing then speaks against the key.
    return true;
  }
}

function hasKeeperRun(directory: string): boolean {
  return [ADDRESS_FILE, "teams"].some((name) => existsSync(join(directory, name)));
}
