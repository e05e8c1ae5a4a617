/** The files at the top of a keeper's directory. `KeeperDirectory` has the rest. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile, type KeeperAddress } from "@lattice/keeper";
import { placeIdentitySeed, readIdentitySeed } from "@lattice/kernel";
import { advice, equalBytes, fromHex, LatticeError, reason, toHex, type PubKey } from "@lattice/model";
import { claimDirectory, type ClaimedDirectory } from "@lattice/storage";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";

/** Signs tokens. A service that signs people up needs only this and `ADDRESS_FILE`. */
export const TOKEN_KEY_FILE = "token.key";
const ADDRESS_FILE = "keeper.json";

export function lockKeeperDirectory(directory: string): ClaimedDirectory {
  if (existsSync(join(directory, "meta.db")))
    throw new LatticeError(
      "failed-precondition",
      reason`${directory} belongs to a node, and a keeper needs its own: ${advice("other-directory", "choose another directory")}`,
    );
  const contents = [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE, ADDRESS_FILE];
  return claimDirectory({ directory, lock: "lattice.lock", whatToDo: "stop it first", contents });
}

export function writeAddress(directory: string, { identity, addresses }: KeeperAddress): Promise<void> {
  return replaceFile(
    join(directory, ADDRESS_FILE),
    `${JSON.stringify({ identity: toHex(identity), addresses })}\n`,
  );
}

/** As of the keeper's last start. */
export function readAddress(directory: string): KeeperAddress {
  try {
    const stored = JSON.parse(readFileSync(join(directory, ADDRESS_FILE), "utf8")) as Record<string, unknown>;
    return {
      identity: fromHex(stored["identity"] as string) as PubKey,
      addresses: [...(stored["addresses"] as string[])],
    };
  } catch (cause) {
    throw new LatticeError(
      "failed-precondition",
      `no keeper has run in ${directory}: start one there first`,
      { cause },
    );
  }
}

/** Throws if the backup is that of another keeper, whose teams this one would replace. */
export function backUpKey(name: string, seed: Uint8Array, backupDirectory: string): void {
  const path = join(backupDirectory, name);
  if (placeIdentitySeed(path, seed) || equalBytes(readIdentitySeed(path)!, seed)) return;
  if (name === KEEPER_IDENTITY_FILE)
    throw new LatticeError(
      "failed-precondition",
      `${backupDirectory} has the backup of another keeper: choose another directory`,
    );
}
