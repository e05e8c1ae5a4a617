/**
 * Copies teams into another directory, which a keeper can later use as its own.
 *
 * A new copy grows beside the old one as `<id>.new`, and shares the files that have not changed. Once it is checked, the old one
 * becomes `<id>.old`, and the new one takes its name. No file is ever changed in place, so generations share them too.
 */
import { createReadStream, existsSync, readdirSync, rmSync, statSync } from "node:fs";
import { copyFile, link, mkdir, open, readdir, rm, utimes } from "node:fs/promises";
import { dirname, join } from "node:path";
import { LatticeError, systemErrorName } from "@lattice/model";
import { copyLmdbStorage } from "@lattice/storage";
import { system } from "@lattice/system";
import type { Backup } from "../keeper-disk.ts";
import { GENERATION_COUNT, GENERATION_MS } from "../limits.ts";
import { damageIn, findDamage } from "./check-team.ts";
import { expectPresent, isExpected, isTeamMissing, missingTeams, removeExpected } from "./expected.ts";
import {
  BACKUP_FILE,
  BARS_FILE,
  CHUNK,
  DATABASE,
  GENERATIONS,
  journalOf,
  RECORD_FILE,
  RESTORED_FILE,
  SEALED,
  SET_ASIDE,
  teamNamesIn,
  teamsIn,
  TERMS_FILE,
} from "./layout.ts";
import { findMissing, noteChunkCount, refill } from "./missing-files.ts";
import { readSealed, writeSealed } from "./sealed-file.ts";

/** A store computes its state again, locks end with their process, and a journal goes with its database. */
const NOT_COPIED = /^state$|-lock$|-open$|\.(partial|journal|lock|sock)$|\.(new|salvaged)\.db$/;
const GENERATION = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z$/;
/** Only root can read the `lost+found` of a disk that holds nothing but the backup. */
const NOT_IN_GENERATION = /^lattice\.lock|\.partial$|^lost\+found$/;
const PART_BYTES = 4 << 20;

type Paths = Readonly<Record<"from" | "to" | "earlier", string>>;
type CopyStorage = (from: string, to: string) => Promise<void>;

/** All that a `KeeperDirectory` does with its backup. Each `name` begins at the top of a keeper's directory. */
export interface BackupFolder extends Backup {
  /** Copies a sealed file into every generation that has its folder. */
  spread(name: string): Promise<void>;
  /** Copies a database out of the backup, if that has it. */
  fetch(name: string, to: string): Promise<void>;
}

/** It hangs with the backup's disk, and so does its process. */
export class DirectoryBackup implements BackupFolder {
  readonly #copyStorage: CopyStorage;
  readonly #from: string;
  readonly #to: string;
  /** All that changes a finished copy takes turns, so that no copy or generation misses a removal. */
  #changing: Promise<unknown> = Promise.resolve();

  /** Only the process that has a database open can begin a copy of it. */
  constructor(from: string, to: string, copyStorage: CopyStorage = copyLmdbStorage) {
    this.#copyStorage = copyStorage;
    this.#from = from;
    this.#to = to;
    recoverCopies(teamsIn(to));
  }

  async has(id: string): Promise<boolean> {
    const [own, copy] = [this.#from, this.#to].map(
      (each) => readSealed(join(teamsIn(each), id, RECORD_FILE)).value,
    );
    return copy?.["isOpen"] === false && copy["activeMs"] === own?.["activeMs"];
  }

  async copy(id: string, { sharesNothing }: { sharesNothing: boolean }): Promise<void> {
    const target = join(teamsIn(this.#to), id);
    const fresh = `${target}.new`;
    const old = `${target}.old`;
    try {
      await rm(old, { recursive: true, force: true });
      await copyTree(
        {
          from: join(teamsIn(this.#from), id),
          to: fresh,
          earlier: sharesNothing ? old : target,
        },
        this.#copyStorage,
      );
      await keepEarlierCopies({ from: join(teamsIn(this.#from), id), to: fresh, earlier: target });
      const [missing] = await findMissing(fresh);
      if (missing !== undefined)
        throw new LatticeError("corrupt", missing.replace(fresh, join(teamsIn(this.#from), id)));
      await noteChunkCount(fresh);
      await this.#inTurn(async () => {
        await copySealed(join(teamsIn(this.#from), id, BARS_FILE), join(fresh, BARS_FILE));
        if (existsSync(target)) await system.renameInBackground(target, old);
        await system.renameInBackground(fresh, target);
        await system.syncInBackground(teamsIn(this.#to));
      });
      await rm(old, { recursive: true, force: true });
      await this.spread(join(teamsIn(""), id, BARS_FILE));
    } finally {
      await rm(fresh, { recursive: true, force: true });
    }
  }

  copyTerms(): Promise<void> {
    return this.spread(TERMS_FILE);
  }

  noteTeams(failed: readonly string[]): Promise<void> {
    const isKept = (id: string): boolean => isExpected(this.#from, id);
    return this.#inTurn(async () => {
      // The operator may have given up a team that the keeper has lost.
      for (const id of missingTeams(this.#to)) if (!isKept(id)) await removeExpected(this.#to, id);
      expectPresent(this.#to, failed.filter(isKept));
    });
  }

  noteComplete(sinceMs: number): Promise<void> {
    return this.#inTurn(async () => {
      await writeSealed(join(this.#to, BACKUP_FILE), { fromMs: sinceMs });
      // The copy lacks what an earlier restore has lost. This note comes second, because alone it would hide a restore.
      await copySealed(join(this.#from, RESTORED_FILE), join(this.#to, RESTORED_FILE));
    });
  }

  async check(id: string, signal?: AbortSignal): Promise<string[]> {
    const directory = join(teamsIn(this.#to), id);
    if (isTeamMissing(this.#to, id)) return [`${directory} is missing`];
    const found = await findDamage(directory, { withFiles: true, signal });
    return [
      ...found.map(({ text }) => `${text}, and generations may share it`),
      ...(await findMissing(directory)),
    ];
  }

  async teams(): Promise<string[]> {
    return teamNamesIn(teamsIn(this.#to));
  }

  refill(id: string): Promise<void> {
    return refill(join(teamsIn(this.#to), id), join(teamsIn(this.#from), id));
  }

  remove(id: string): Promise<void> {
    return this.#inTurn(async () => {
      for (const directory of backupsIn(this.#to)) {
        await removeExpected(directory, id);
        await rm(join(teamsIn(directory), id), { recursive: true, force: true });
      }
    });
  }

  async fetch(name: string, to: string): Promise<void> {
    if (existsSync(join(this.#to, name))) await copyLmdbStorage(join(this.#to, name), to);
  }

  spread(name: string): Promise<void> {
    return this.#inTurn(async () => {
      for (const path of backupsIn(this.#to).map((directory) => join(directory, name)))
        if (existsSync(dirname(path))) await copySealed(join(this.#from, name), path);
    });
  }

  async generationMs(): Promise<number> {
    const name = generationsIn(this.#to).at(-1);
    return name === undefined ? 0 : timeOf(name);
  }

  addGeneration(nowMs: number): Promise<string> {
    return this.#inTurn(() => this.#addGeneration(nowMs));
  }

  async #addGeneration(nowMs: number): Promise<string> {
    const folder = join(this.#to, GENERATIONS);
    const name = new Date(Math.max(nowMs, (await this.generationMs()) + 1))
      .toISOString()
      .replaceAll(":", "-");
    const fresh = join(folder, "new");
    const old = join(folder, "old");
    await rm(fresh, { recursive: true, force: true });
    await linkTree(this.#to, fresh);
    await system.renameInBackground(fresh, join(folder, name));
    await system.syncInBackground(folder);
    for (const oldest of expiredOf(generationsIn(this.#to), timeOf(name))) {
      await rm(old, { recursive: true, force: true });
      await system.renameInBackground(join(folder, oldest), old);
    }
    await rm(old, { recursive: true, force: true });
    return join(folder, name);
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return (this.#changing = this.#changing.then(work, work));
  }
}

/** A backup and its generations. */
export function backupsIn(directory: string): string[] {
  return [directory, ...generationsIn(directory).map((name) => join(directory, GENERATIONS, name))];
}

/** Oldest first. */
function generationsIn(directory: string): string[] {
  const folder = join(directory, GENERATIONS);
  return (existsSync(folder) ? readdirSync(folder) : []).filter((name) => GENERATION.test(name)).sort();
}

/**
 * The newest generations stay, and so does the first of each recent day. Otherwise an operator who repeats a backup,
 * as after a failure, would lose the states of the last week. `names` are oldest first.
 */
function expiredOf(names: readonly string[], nowMs: number): string[] {
  const dayOf = (name: string): number => Math.floor(timeOf(name) / GENERATION_MS);
  return names.slice(0, -GENERATION_COUNT).filter((name, index) => {
    const isFirstOfDay = index === 0 || dayOf(names[index - 1]!) !== dayOf(name);
    const isRecent = nowMs - timeOf(name) < GENERATION_COUNT * GENERATION_MS;
    return !(isFirstOfDay && isRecent);
  });
}

function timeOf(generation: string): number {
  return Date.parse(generation.replace(/-(\d\d)-(\d\d\.)/, ":$1:$2"));
}

async function copySealed(from: string, to: string): Promise<void> {
  const { value } = readSealed(from);
  const copy = readSealed(to);
  if (value !== undefined && (copy.isDamaged || JSON.stringify(copy.value) !== JSON.stringify(value)))
    await writeSealed(to, value);
}

/** Cleans up after a crash during a copy or a removal. */
export function recoverCopies(teams: string): void {
  for (const name of existsSync(teams) ? readdirSync(teams) : []) {
    const [, id, kind] = /^([0-9a-f]{64})\.(old|new|dropped)$/.exec(name) ?? [];
    if (kind === "old" && !existsSync(join(teams, id!))) system.rename(join(teams, name), join(teams, id!));
    else if (kind !== undefined) rmSync(join(teams, name), { recursive: true, force: true });
  }
}

/** In the order of the names. So the list of the stores comes before them, and a restored keeper finds each that it names. */
async function copyTree({ from, to, earlier }: Paths, copyStorage: CopyStorage): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const entry of (await readdir(from, { withFileTypes: true })).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )) {
    const { name } = entry;
    if (NOT_COPIED.test(name) || SET_ASIDE.test(name)) continue;
    const paths = { from: join(from, name), to: join(to, name), earlier: join(earlier, name) };
    if (entry.isDirectory()) await copyTree(paths, copyStorage);
    else
      await copyChecked(paths, name, copyStorage).catch((error: unknown) => {
        // An open team may have freed it.
        if (!CHUNK.test(name) || systemErrorName(error) !== "ENOENT") throw error;
      });
  }
  await system.syncInBackground(to);
}

/** If the team has set a file aside and not replaced it, the earlier copy may be the only sound one. */
async function keepEarlierCopies({ from, to, earlier }: Paths): Promise<void> {
  for (const path of await readdir(from, { recursive: true })) {
    const name = /^(.+)\.damaged-\d+$/.exec(path)?.[1];
    if (name !== undefined && existsSync(join(earlier, name)) && !existsSync(join(to, name)))
      await linkOrCopy(join(earlier, name), join(to, name));
  }
}

async function copyChecked(paths: Paths, name: string, copyStorage: CopyStorage): Promise<void> {
  const { from, to, earlier } = paths;
  if (CHUNK.test(name) && existsSync(earlier)) return await linkOrCopy(earlier, to);
  if (DATABASE.test(name) && (await shareDatabase(paths))) return;
  if (SEALED.test(name) && readSealed(from).value === undefined)
    throw new LatticeError("corrupt", `${from} is damaged`);
  if (!DATABASE.test(name)) await copyFile(from, to).then(() => system.syncInBackground(to));
  else await copyDatabase(paths, copyStorage);
  const text = CHUNK.test(name) || DATABASE.test(name) ? await damageIn(to) : undefined;
  if (text !== undefined) throw new LatticeError("corrupt", text.replace(to, from));
}

/** The copy gets the times of the files, unless they are in use. */
async function copyDatabase(paths: Paths, copyStorage: CopyStorage): Promise<void> {
  const times = isInUse(paths.from)
    ? []
    : partsOf(paths).map(({ from, to }) => [to, statSync(from)] as const);
  await copyStorage(paths.from, paths.to);
  for (const [to, { atimeMs, mtimeMs }] of times) await utimes(to, atimeMs / 1000, mtimeMs / 1000);
}

/** Returns false if it may have changed. */
async function shareDatabase(paths: Paths): Promise<boolean> {
  const isSame = ({ from, earlier }: Paths): boolean => {
    const own = statSync(from);
    const copy = statSync(earlier, { throwIfNoEntry: false });
    return copy?.size === own.size && Math.abs(copy.mtimeMs - own.mtimeMs) < 1;
  };
  if (isInUse(paths.from) || !partsOf(paths).every(isSame)) return false;
  for (const { earlier, to } of partsOf(paths)) await linkOrCopy(earlier, to);
  return true;
}

/** After a crash or a restore, the journal has rows that the database lacks, although that is closed. */
function partsOf(database: Paths): Paths[] {
  const of = (name: keyof Paths): string => journalOf(database[name]);
  const journal = { from: of("from"), to: of("to"), earlier: of("earlier") };
  return existsSync(journal.from) ? [database, journal] : [database];
}

function isInUse(database: string): boolean {
  return existsSync(`${database}-open`);
}

async function linkTree(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const entry of await readdir(from, { withFileTypes: true })) {
    if (entry.name === GENERATIONS || NOT_IN_GENERATION.test(entry.name)) continue;
    await (entry.isDirectory() ? linkTree : linkOrCopy)(join(from, entry.name), join(to, entry.name));
  }
  await system.syncInBackground(to);
}

/** Some file systems have no links. */
function linkOrCopy(existing: string, path: string): Promise<void> {
  return link(existing, path).catch(() => copyInParts(existing, path));
}

/** One long call would look like a disk that hangs. */
async function copyInParts(from: string, to: string): Promise<void> {
  await using file = await open(to, "w", 0o600);
  for await (const part of createReadStream(from, { highWaterMark: PART_BYTES })) {
    await file.writeFile(part as Buffer);
    await file.datasync();
  }
}
