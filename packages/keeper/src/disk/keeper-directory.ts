/**
 * The teams of a keeper on disk. Each has a directory like that of a node, and shares no file with another:
 *
 *   teams/<genesis hash of the root>/
 *     team.json    its record
 *     meta.db      its stores, receipts and the list of its files
 *     stores/      as on a node
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { DirectoryStorage } from "@lattice/files/directory";
import { formatStoreId, systemErrorName, type Log, type Random } from "@lattice/model";
import { placesIn } from "@lattice/node";
import { openLmdbStorage } from "@lattice/storage";
import { TEAM_TABLES, type Backup, type KeeperDisk, type TeamDisk } from "../keeper-disk.ts";
import type { TeamRecord } from "../team-record.ts";
import { DirectoryBackup, recoverCopies } from "./directory-backup.ts";
import { replaceFile } from "./replace-file.ts";
import { RECORD_FILE, TEAM_NAME, teamsIn } from "./layout.ts";

const FORMAT = 1;

export interface KeeperDirectoryOptions {
  readonly directory: string;
  /** Gets a copy of each team. Default: no backups. */
  readonly backupDirectory?: string | undefined;
  readonly random: Random;
  readonly log?: Log | undefined;
}

/** The caller must own the directory. */
export class KeeperDirectory implements KeeperDisk {
  readonly #options: KeeperDirectoryOptions;
  readonly #teams: string;

  readonly backup: Backup | undefined;

  constructor(options: KeeperDirectoryOptions) {
    const { directory, backupDirectory } = options;
    this.#options = options;
    this.#teams = teamsIn(directory);
    this.backup =
      backupDirectory === undefined ? undefined : new DirectoryBackup(this.#teams, teamsIn(backupDirectory));
    recoverCopies(this.#teams);
  }

  records(): TeamRecord[] {
    return readRecords(this.#options.directory, (team, text) =>
      this.#options.log?.("warn", "a team is left out, because its record is unusable", { team, text }),
    );
  }

  has(id: string): boolean {
    return existsSync(join(this.#teams, id));
  }

  write(record: TeamRecord): Promise<void> {
    return replaceFile(
      join(this.#teams, record.id, RECORD_FILE),
      JSON.stringify({ format: FORMAT, ...record }),
    );
  }

  open(id: string): TeamDisk {
    const { random, log } = this.#options;
    const directory = join(this.#teams, id);
    const path = join(directory, "meta.db");
    return {
      inventory: openLmdbStorage({ path, tables: [...TEAM_TABLES], durability: "journal" }),
      placeOf: placesIn(directory, random, { onRepair: (text) => log?.("warn", text, { team: id }) }),
      blobsOf: (store) => new DirectoryStorage(join(directory, "stores", formatStoreId(store), "files")),
    };
  }

  /** The rename comes first, so that a crash leaves no part of a team. */
  async remove(id: string): Promise<void> {
    const dropped = join(this.#teams, `${id}.dropped`);
    await rename(join(this.#teams, id), dropped).catch((error: unknown) => {
      if (systemErrorName(error) !== "ENOENT") throw error;
    });
    await rm(dropped, { recursive: true, force: true });
  }
}

/** Can be called while the keeper runs. The records of open teams are then behind. */
export function readRecords(
  directory: string,
  onUnusable: (team: string, why: string) => void,
): TeamRecord[] {
  const teams = teamsIn(directory);
  return namesIn(teams).flatMap((id) => {
    try {
      const { format, ...record } = JSON.parse(
        readFileSync(join(teams, id, RECORD_FILE), "utf8"),
      ) as TeamRecord & {
        format: unknown;
      };
      if (format === FORMAT && record.id === id && isWhole(record)) return record;
      onUnusable(id, format === FORMAT ? "it is damaged" : "it needs a newer Lattice");
    } catch (error) {
      onUnusable(id, systemErrorName(error) ?? "it is damaged");
    }
    return [];
  });
}

function isWhole({ grant, stores, passes, bytes }: TeamRecord): boolean {
  return (
    Array.isArray(stores) &&
    Array.isArray(passes) &&
    Number.isFinite(bytes) &&
    typeof grant.account === "string"
  );
}

function namesIn(teams: string): string[] {
  try {
    return readdirSync(teams).filter((name) => TEAM_NAME.test(name));
  } catch (error) {
    if (systemErrorName(error) === "ENOENT") return [];
    throw error;
  }
}
