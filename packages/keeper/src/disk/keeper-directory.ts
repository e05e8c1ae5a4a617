/**
 * The teams of a keeper on disk. Each has a directory like that of a node, and shares no file with another:
 *
 *   teams/<genesis hash of the root>/
 *     team.json    its record
 *     bars.json    who was removed, and which invites are withdrawn
 *     meta.db      its stores, receipts and the list of its files
 *     stores/      as on a node
 */
import { existsSync, statfsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { DirectoryStorage } from "@lattice/files/directory";
import { directoryPlace, storePaths } from "@lattice/kernel";
import {
  LatticeError,
  systemClock,
  systemErrorName,
  type Clock,
  type Log,
  type Random,
} from "@lattice/model";
import { openLmdbStorage, removeLmdbStorage } from "@lattice/storage";
import { system } from "@lattice/system";
import type { Terms } from "../accounts/customers.ts";
import {
  TEAM_TABLES,
  type Checking,
  type KeeperDisk,
  type Lasting,
  type Restored,
  type TeamDisk,
} from "../keeper-disk.ts";
import type { TeamRecord } from "../team-record.ts";
import type { Bar } from "../team/bars.ts";
import { findDamage, prepareRepair, removeSetAside } from "./check-team.ts";
import { recoverCopies, type BackupFolder } from "./directory-backup.ts";
import { diskError } from "./disk-error.ts";
import {
  addExpected,
  expectPresent,
  isTeamMissing,
  missingTeams,
  missingText,
  removeExpected,
} from "./expected.ts";
import {
  BARS_FILE,
  CHUNK,
  INVENTORY_FILE,
  RECORD_FILE,
  storeIn,
  teamNamesIn,
  teamsIn,
  TERMS_FILE,
} from "./layout.ts";
import { countChunks, findMissing } from "./missing-files.ts";
import { MountGuard } from "./mount-guard.ts";
import { ReadOnlyGuard } from "./read-only-guard.ts";
import { noticeRestore } from "./restored.ts";
import { readSealed, writeSealed } from "./sealed-file.ts";
import { unshare } from "./unshare.ts";

const FORMAT = 1;
const FREE_BYTES_MS = 100;

export interface KeeperDirectoryOptions {
  readonly directory: string;
  /** Gets a copy of each team. Default: no backups. */
  readonly backup?: BackupFolder | undefined;
  /** Whether the path still leads to the directory that the caller owns. Default: it does. */
  readonly isInPlace?: (() => boolean) | undefined;
  readonly random: Random;
  /** Dates a restore. Default: that of the system. */
  readonly clock?: Clock | undefined;
  readonly log?: Log | undefined;
}

/** The caller must own the directory. */
export class KeeperDirectory implements KeeperDisk {
  readonly #options: KeeperDirectoryOptions;
  readonly #teams: string;
  readonly #guard: MountGuard;
  readonly #writes: ReadOnlyGuard;

  #free = { bytes: 0, atMs: -Infinity };

  readonly backup: BackupFolder | undefined;
  readonly terms: Lasting<Terms>;
  readonly restored: Restored | undefined;

  constructor(options: KeeperDirectoryOptions) {
    const { directory, backup, clock = systemClock, log } = options;
    this.#options = options;
    this.#teams = teamsIn(directory);
    this.#guard = new MountGuard(directory, options.isInPlace);
    this.#writes = new ReadOnlyGuard(directory);
    this.backup = backup;
    this.terms = this.#lasting(TERMS_FILE);
    recoverCopies(this.#teams);
    expectPresent(directory);
    this.restored = noticeRestore(directory, clock.now(), log);
  }

  records(onUnusable?: (id: string) => void): TeamRecord[] {
    return readRecords(this.#options.directory, (team, text) => {
      this.#options.log?.("warn", "a team is left out, because its record is unusable", { team, text });
      onUnusable?.(team);
    });
  }

  has(id: string): boolean {
    return existsSync(join(this.#teams, id)) || isTeamMissing(this.#options.directory, id);
  }

  isMissing(id: string): boolean {
    return isTeamMissing(this.#options.directory, id) && this.loss() === undefined;
  }

  loss(): LatticeError | undefined {
    return this.#guard.loss();
  }

  isReadOnly(): boolean {
    return this.loss() === undefined && this.#writes.isReadOnly();
  }

  async write(record: TeamRecord): Promise<void> {
    const directory = join(this.#teams, record.id);
    const chunkCount = record.isOpen ? undefined : await countChunks(directory);
    this.#guard.assertInPlace();
    await this.#writes.watch(
      writeSealed(join(directory, RECORD_FILE), { format: FORMAT, ...record, chunkCount }),
    );
    // The first write has made the folder of teams, which the guard must learn.
    this.#guard.assertInPlace();
    addExpected(this.#options.directory, [record.id]);
  }

  open(id: string, onDamage: (error: LatticeError) => void): TeamDisk {
    this.#guard.assertInPlace();
    const { random, log } = this.#options;
    const directory = join(this.#teams, id);
    const path = join(directory, INVENTORY_FILE);
    return {
      inventory: openLmdbStorage({
        path,
        tables: [...TEAM_TABLES],
        durability: "journal",
        checksums: true,
        closesIdleFile: true,
        onDamage,
      }),
      placeOf: (store) =>
        directoryPlace(storeIn(directory, store), random, {
          onLogDamage: onDamage,
          onRepair: (text) => log?.("warn", text, { team: id }),
          fetchBackup: (to) => this.#fetch(id, storePaths(storeIn("", store)).log, to),
        }),
      blobsOf: (store) =>
        new DirectoryStorage(join(storeIn(directory, store), "files"), (file) => this.#logMisread(id, file)),
      removeSetAside: () => removeSetAside(directory),
    };
  }

  async check(id: string, { repairs, ...how }: Checking & { repairs: boolean }): Promise<string[]> {
    const directory = join(this.#teams, id);
    this.#guard.assertInPlace();
    if (this.isMissing(id)) return [`${directory} is missing`];
    if (repairs) await unshare(directory);
    const missing = await findMissing(directory);
    const onMisread = (path: string): void => {
      // A team in use may have changed any other file between the two reads.
      if (repairs || CHUNK.test(basename(path))) this.#logMisread(id, path);
    };
    const found = await findDamage(directory, { ...how, onMisread });
    for (const { path } of repairs ? found : [])
      await prepareRepair(path, (to) => this.#fetch(id, INVENTORY_FILE, to));
    return [...missing, ...found.map(({ text }) => text)];
  }

  barsOf(id: string): Lasting<Bar> {
    return this.#lasting(join(teamsIn(""), id, BARS_FILE));
  }

  /** Every batch asks, so the answer may be a moment old. */
  freeBytes(): number {
    if (performance.now() - this.#free.atMs >= FREE_BYTES_MS) {
      const takesWrites = this.loss() === undefined && !this.#writes.isReadOnly();
      this.#free = { bytes: takesWrites ? freeBytesIn(this.#options.directory) : 0, atMs: performance.now() };
    }
    return this.#free.bytes;
  }

  #logMisread(team: string, path: string): void {
    const text = "a read was wrong, and the next one right: check the disk if this repeats";
    this.#options.log?.("warn", text, { team, path });
  }

  /** A repair goes on without the backup. */
  async #fetch(team: string, name: string, to: string): Promise<void> {
    removeLmdbStorage(to);
    await this.backup?.fetch(join(teamsIn(""), team, name), to).catch((error: unknown) => {
      removeLmdbStorage(to);
      this.#options.log?.("warn", "cannot read the backup", { team, text: LatticeError.from(error).message });
    });
  }

  #lasting<Item>(name: string): Lasting<Item> {
    const { directory, log } = this.#options;
    const path = join(directory, name);
    return {
      read: () => {
        const { value, isDamaged } = readSealed(path);
        if (isDamaged && value === undefined && name === TERMS_FILE)
          throw new LatticeError(
            "corrupt",
            `${path} and its spare are damaged: restore them from the backup, or delete them to forget all suspensions and revoked tokens`,
          );
        return (value?.["items"] ?? []) as Item[];
      },
      write: async (items, onSaved) => {
        this.#guard.assertInPlace();
        await this.#writes.watch(writeSealed(path, { items }));
        if (name === TERMS_FILE) addExpected(directory, [name]);
        onSaved?.();
        await this.backup
          ?.spread(name)
          .catch((error: unknown) =>
            log?.("warn", "cannot write to the backup", { text: LatticeError.from(error).message }),
          );
      },
    };
  }

  /** The rename comes first, so that a crash leaves no part of a team. */
  async remove(id: string): Promise<void> {
    this.#guard.assertInPlace();
    await removeExpected(this.#options.directory, id);
    const dropped = join(this.#teams, `${id}.dropped`);
    await system.renameInBackground(join(this.#teams, id), dropped).catch((error: unknown) => {
      if (systemErrorName(error) !== "ENOENT") throw error;
    });
    await rm(dropped, { recursive: true, force: true });
  }
}

/** Can be called while the keeper runs. The records of open teams are then behind. A lost team counts as unusable. */
export function readRecords(
  directory: string,
  onUnusable: (team: string, why: string) => void,
): TeamRecord[] {
  const teams = teamsIn(directory);
  const missing = new Set(missingTeams(directory));
  for (const id of missing) onUnusable(id, missingText(directory, id));
  return teamNamesIn(teams).flatMap((id) => {
    if (missing.has(id)) return [];
    try {
      const { format, ...record } = (readSealed(join(teams, id, RECORD_FILE)).value ?? {
        format: FORMAT,
      }) as unknown as TeamRecord & { format: unknown };
      if (format === FORMAT && record.id === id && isWhole(record)) return record;
      onUnusable(id, format === FORMAT ? "it is damaged" : "it needs a newer Lattice");
    } catch (error) {
      onUnusable(id, systemErrorName(error) === undefined ? "it is damaged" : diskError(error).message);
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

function freeBytesIn(directory: string): number {
  try {
    const { bavail, bsize, blocks } = statfsSync(existsSync(directory) ? directory : dirname(directory));
    // Some file systems do not report their size.
    return blocks === 0 ? Infinity : bavail * bsize;
  } catch {
    // The directory is gone, which counts as a full disk.
    return 0;
  }
}
