/** The files at the top of a keeper's directory. `KeeperDirectory` has the rest. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile, type KeeperAddress } from "@lattice/keeper";
import { advice, fromHex, LatticeError, reason, toHex, type PubKey } from "@lattice/model";
import { claimDirectory, type ClaimedDirectory } from "@lattice/storage";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";

/** Signs tokens. A service that signs people up needs only this and `ADDRESS_FILE`. */
export const TOKEN_KEY_FILE = "token.key";
export const ADDRESS_FILE = "keeper.json";
/** A sealed copy of both keys. */
export const KEYS_FILE = "keys.json";

export function lockKeeperDirectory(directory: string): ClaimedDirectory {
  if (existsSync(join(directory, "meta.db")))
    throw new LatticeError(
      "failed-precondition",
      reason`${directory} belongs to a node, and a keeper needs its own: ${advice("other-directory", "choose another directory")}`,
    );
  const contents = [KEEPER_IDENTITY_FILE, TOKEN_KEY_FILE, ADDRESS_FILE];
  return claimDirectory({ directory, lock: "lattice.lock", whatToDo: "stop it first", contents });
}

export function writeAddress(directory: string, address: KeeperAddress): Promise<void> {
  return replaceFile(join(directory, ADDRESS_FILE), textOf(address));
}

/** Returns one line if it had to. */
export async function repairAddress(directory: string, address: KeeperAddress): Promise<string[]> {
  const path = join(directory, ADDRESS_FILE);
  if (existsSync(path) && readFileSync(path, "utf8") === textOf(address)) return [];
  await writeAddress(directory, address);
  return [`${path} was damaged or missing, and is written again: tokens from that time may not work`];
}

function textOf({ identity, addresses }: KeeperAddress): string {
  return `${JSON.stringify({ identity: toHex(identity), addresses })}
`;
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
      existsSync(join(directory, ADDRESS_FILE))
        ? `${join(directory, ADDRESS_FILE)} is damaged: verify the running keeper, or start it again`
        : `no keeper has run in ${directory}: start one there first`,
      { cause },
    );
  }
}
