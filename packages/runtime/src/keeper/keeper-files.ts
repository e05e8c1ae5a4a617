/**
 * The files at the top of a keeper's directory: their names, the lock, and the file with the keeper's address. The
 * teams below are the business of `KeeperDirectory`.
 *
 * A token, with which an admin adds the keeper to a team, includes that address. The keeper writes the file at each
 * start, so that other programs can make tokens without asking it.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { diskError, replaceFile, type KeeperAddress } from "@lattice/keeper";
import { fromHex, LatticeError, systemErrorName, toHex, type PubKey } from "@lattice/model";
import {
  claimDirectory,
  refuseMissingMount,
  refuseOthersDirectory,
  type ClaimedDirectory,
} from "@lattice/storage";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";

/** The private key that signs tokens. A service that signs people up needs only this and `ADDRESS_FILE`. */
export const TOKEN_KEY_FILE = "token.key";
/** The keeper's public key and its network addresses. */
export const ADDRESS_FILE = "keeper.json";
/** A copy of the keeper's identity and of the key for tokens, with a checksum. */
export const KEYS_FILE = "keys.json";
/** The place and the id of the keeper's backup. */
export const REMEMBERED_BACKUP_FILE = "backed-up-to.json";
/** That id, in the backup. */
export const BACKUP_ID_FILE = "backup-id.json";

/**
 * Creates the directory if necessary, and locks it. Unless the caller calls `keep`, releasing the lock removes the keys,
 * their copy, the address and the backup's id if they were created meanwhile. That cleans up after a failed start, in its backup too.
 */
export function lockKeeperDirectory(directory: string): ClaimedDirectory {
  refuseOthersDirectory(directory, { owner: "a keeper" });
  if (!existsSync(join(directory, KEEPER_IDENTITY_FILE))) refuseMissingMount(directory);
  const sealed = [KEYS_FILE, REMEMBERED_BACKUP_FILE, BACKUP_ID_FILE].flatMap((name) => [
    name,
    `${name}.spare`,
  ]);
  const contents = [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE, ADDRESS_FILE, ...sealed];
  return claimDirectory({ directory, lock: "lattice.lock", whatToDo: "stop it first", contents });
}

export function writeAddress(directory: string, address: KeeperAddress): Promise<void> {
  return replaceFile(join(directory, ADDRESS_FILE), encodeAddress(address));
}

/**
 * Writes the file again unless it has this address. Returns one line for the operator if it had to, and otherwise none.
 * Only the verification of a running keeper calls this, because a stopped one does not know its address.
 */
export async function repairAddress(directory: string, address: KeeperAddress): Promise<string[]> {
  const path = join(directory, ADDRESS_FILE);
  if (existsSync(path) && readFileSync(path, "utf8") === encodeAddress(address)) return [];
  await writeAddress(directory, address);
  return [`${path} was damaged or missing, and is written again: tokens from that time may not work`];
}

/** Returns the address as of the keeper's last start. Throws if no keeper has run in the directory. */
export function readAddress(directory: string): KeeperAddress {
  const path = join(directory, ADDRESS_FILE);
  try {
    return decodeAddress(readFileSync(path, "utf8"));
  } catch (cause) {
    if ((systemErrorName(cause) ?? "ENOENT") !== "ENOENT") throw diskError(cause, path);
    throw new LatticeError(
      "failed-precondition",
      existsSync(path)
        ? `${path} is damaged: verify the running keeper, or start it again`
        : `no keeper has run in ${directory}: start one there first`,
      { cause },
    );
  }
}

function encodeAddress({ identity, addresses }: KeeperAddress): string {
  return `${JSON.stringify({ identity: toHex(identity), addresses })}\n`;
}

function decodeAddress(text: string): KeeperAddress {
  const stored = JSON.parse(text) as { identity: string; addresses: string[] };
  // The spread is a check: it throws if the field is missing, and `readAddress` then reports damage.
  return { identity: fromHex(stored.identity) as PubKey, addresses: [...stored.addresses] };
}
