/** The names in the directory of a keeper. A backup has the same, and so has each of its generations. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { formatStoreId, systemErrorName, type StoreId } from "@lattice/model";

export const TEAM_NAME: RegExp = /^[0-9a-f]{64}$/;
export const RECORD_FILE = "team.json";
export const BARS_FILE = "bars.json";
export const TERMS_FILE = "accounts.json";
export const INVENTORY_FILE = "meta.db";
/** See restored.ts for these two. */
export const BACKUP_FILE = "backup.json";
export const RESTORED_FILE = "restored.json";
export const GENERATIONS = "generations";
/** See expected.ts. */
export const EXPECTED = "expected";

/** See sealed-file.ts. */
export const SEALED: RegExp = /^(team|bars|accounts|keys)\.json$/;
export const DATABASE: RegExp = /^(meta|log|state|archive-\d+)\.db$/;
/** It is named by its content. */
export const CHUNK: RegExp = /^[0-9a-f]{64}$/;
/** What a repair has kept of a file or a folder. */
export const SET_ASIDE: RegExp = /damaged-\d+$/;

export function teamsIn(directory: string): string {
  return join(directory, "teams");
}

/** The ids of teams that name an entry of this folder. It may be missing. */
export function teamNamesIn(folder: string): string[] {
  try {
    return readdirSync(folder).filter((name) => TEAM_NAME.test(name));
  } catch (error) {
    if (systemErrorName(error) === "ENOENT") return [];
    throw error;
  }
}

export function journalOf(database: string): string {
  return database.replace(/\.db$/, ".journal");
}

export function storeIn(team: string, id: StoreId): string {
  return join(team, "stores", formatStoreId(id));
}
