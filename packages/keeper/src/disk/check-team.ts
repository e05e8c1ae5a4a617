/**
 * Finds the damaged files in the directory of a team, and prepares their repair.
 *
 * The fault may pass, and a file may be the only copy. So a repair sets files aside, and removes only a state, which
 * the store computes again.
 */
import { existsSync, linkSync, readdirSync, rmSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { DirectoryStorage } from "@lattice/files/directory";
import { LatticeError, sha256, systemErrorName, toHex } from "@lattice/model";
import {
  openLmdbStorage,
  removeLmdbStorage,
  renameDurably,
  salvageLmdbStorage,
  verifyLmdbStorage,
} from "@lattice/storage";
import { DEPOSITS_TABLE, TEAM_TABLES, type Checking } from "../keeper-disk.ts";
import { CHUNK, DATABASE, EXPECTED, GENERATIONS, INVENTORY_FILE, SEALED, SET_ASIDE } from "./layout.ts";
import { readSealed, writeSealed } from "./sealed-file.ts";

export interface Damage {
  readonly path: string;
  readonly text: string;
}

/** The team may be in use. A file that changes or goes meanwhile may then seem damaged. */
export async function findDamage(directory: string, how: Checking): Promise<Damage[]> {
  const found: Damage[] = [];
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(ifGone([]))) {
    const path = join(directory, entry.name);
    how.signal?.throwIfAborted();
    if (
      SET_ASIDE.test(entry.name) ||
      entry.name === GENERATIONS ||
      entry.name === EXPECTED ||
      (entry.name === "files" && !how.withFiles)
    )
      continue;
    if (entry.isDirectory()) found.push(...(await findDamage(path, how)));
    const text = entry.isFile() ? await damageIn(path, how.onMisread).catch(ifGone(undefined)) : undefined;
    if (text !== undefined) found.push({ path, text });
  }
  return found;
}

/** Undefined if the file is sound, or of a kind that needs no check. */
export async function damageIn(path: string, onMisread?: Checking["onMisread"]): Promise<string | undefined> {
  if ((await faultIn(path)) === undefined) return undefined;
  // Only a fault that a second read shows too counts.
  const fault = await faultIn(path);
  if (fault === undefined) onMisread?.(path);
  return fault;
}

async function faultIn(path: string): Promise<string | undefined> {
  const name = basename(path);
  try {
    if (DATABASE.test(name)) await verifyLmdbStorage(path);
    const isSound = CHUNK.test(name)
      ? toHex(sha256(await readFile(path))) === name
      : !SEALED.test(name) || !readSealed(path).isDamaged;
    return isSound ? undefined : `${path} is damaged`;
  } catch (error) {
    if (systemErrorName(error) === "EIO") return `${path} cannot be read`;
    const { code, message } = LatticeError.from(error);
    if (code === "corrupt") return message;
    if (code === "closed") return undefined;
    throw error;
  }
}

/** The team must be closed. A log stays, because its next opening finds the damage, and rebuilds it. */
export async function prepareRepair(
  path: string,
  fetchInventory: (to: string) => Promise<void>,
): Promise<void> {
  const name = basename(path);
  if (name === INVENTORY_FILE) await salvageInventory(path, fetchInventory);
  else if (name === "state.db") removeLmdbStorage(path);
  else if (name !== "log.db" && DATABASE.test(name)) setArchiveAside(path);
  else if (SEALED.test(name)) await reseal(path);
  else if (CHUNK.test(name)) await new DirectoryStorage(dirname(path)).setAside(name);
}

function setArchiveAside(path: string): void {
  renameDurably(path, pathAside(path));
  removeLmdbStorage(path);
}

/** A file without its row would be freed, so those of the backup count too. */
async function salvageInventory(path: string, fetch: (to: string) => Promise<void>): Promise<void> {
  const fresh = `${path}.new.db`;
  const backup = `${path}.earlier.new.db`;
  await fetch(backup);
  removeLmdbStorage(fresh);
  {
    await using copy = openLmdbStorage({
      path: fresh,
      tables: TEAM_TABLES,
      durability: "journal",
      checksums: true,
      isMovedAfterClose: true,
    });
    const earlier = existsSync(backup) ? [{ path: backup, tables: [DEPOSITS_TABLE] }] : [];
    for (const source of [...earlier, { path, tables: TEAM_TABLES }])
      await salvageLmdbStorage(copy, source).catch((error: unknown) => {
        if (LatticeError.from(error).code !== "corrupt") throw error;
      });
  }
  linkSync(path, pathAside(path));
  renameDurably(fresh, path);
  removeLmdbStorage(fresh);
  removeLmdbStorage(backup);
}

async function reseal(path: string): Promise<void> {
  const { value } = readSealed(path);
  if (value !== undefined) return await writeSealed(path, value);
  for (const copy of [path, `${path}.spare`]) if (existsSync(copy)) renameDurably(copy, pathAside(copy));
}

/** Removes the files that `prepareRepair` has set aside directly in this directory. */
export function removeSetAside(directory: string): void {
  for (const name of readdirSync(directory))
    if (SET_ASIDE.test(name)) rmSync(join(directory, name), { force: true });
}

function pathAside(path: string): string {
  let number = 0;
  while (existsSync(`${path}.damaged-${number}`)) number += 1;
  return `${path}.damaged-${number}`;
}

export function ifGone<T>(instead: T): (error: unknown) => T {
  return (error) => {
    if (systemErrorName(error) === "ENOENT") return instead;
    throw error;
  };
}
