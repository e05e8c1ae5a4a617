/**
 * Lets a node use the store that `openStore` has made in the node's directory. Driver.
 *
 * The log and the state stay where they are, so `openStore` of any release opens them again once the node has
 * stopped. The lock of the log keeps the two apart, and both go on with the same chain of writes. An empty file, the
 * *mark*, in the store's own directory in the node says that they are there.
 */
import { existsSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  equalBytes,
  LatticeError,
  type Hash,
  type Intention,
  type PubKey,
  type Random,
} from "@lattice/model";
import { makeDirectory, openLmdbStorage, type Storage } from "@lattice/storage";
import { system } from "@lattice/system";
import { parseGenesis } from "../base/genesis.ts";
import type { StorePlace } from "../base/place.ts";
import { LOG_TABLES } from "../base/tables.ts";
import { hasStore } from "../driver/open-store.ts";
import { WitnessLog } from "../log/log.ts";
import { decodeOps } from "../state/decode-ops.ts";
import {
  directoryPlace,
  storePaths,
  type DirectoryPlaceOptions,
  type StorePaths,
} from "./directory-place.ts";
import { assertLogIsNotLost } from "./assert-log-is-not-lost.ts";

const MARK = "borrowed";

/** The node that uses the store. */
export interface Borrower {
  /** The directory for the store with this genesis hash. */
  directoryOf(genesisHash: Hash): string;
  /** The directories of the stores that the node has already. */
  directories(): string[];
  /** Durably adds the store to the node's list, or throws to refuse it. A repeated attempt calls it again. */
  list(genesis: Intention, mayBeOf: (key: PubKey) => boolean): Promise<void>;
}

/**
 * Does nothing if the directory has no such store, or if the node has data of its own: then a program uses both side
 * by side. Otherwise, throws `in-use` while the store is open. Call it at each start of the node.
 */
export async function lendStore(directory: string, borrower: Borrower): Promise<void> {
  const from = storePaths(directory);
  // A node that has the store already reports the loss itself, and can get the store back.
  if (borrower.directories().length === 0) assertLogIsNotLost(directory);
  if (!existsSync(from.log)) return;
  const marked = borrower.directories().find(isMarked);
  if (marked !== undefined) {
    if (await isStillLent(from, (hash) => borrower.directoryOf(hash) === marked))
      return removeSecondName(from, marked);
    rmSync(join(marked, MARK));
  }
  for (const other of borrower.directories()) if (await hasOtherData(other, from)) return;
  await withLog(from, async (records) => {
    const { intention } = records.at(1);
    const own = borrower.directoryOf(intention.hash);
    removeSecondName(from, own);
    await borrower.list(intention, (key) => mayBeOf(records, key));
    makeDirectory(own);
    writeFileSync(join(own, MARK), "", { mode: 0o600 });
    system.sync(own);
  });
}

interface PlaceOptions extends DirectoryPlaceOptions {
  /** The store's own directory in the node. */
  readonly own: string;
  readonly random: Random;
}

/** Returns the place of a store of the node in `directory`, whether it is lent or not. */
export function placeInNode(directory: string, { own, random, ...options }: PlaceOptions): StorePlace {
  const ownPlace = directoryPlace(own, random, options);
  if (!isMarked(own)) return ownPlace;
  const place = directoryPlace(directory, random, options);
  const folders = foldersOf(storePaths(directory));
  // The directory also has the node's other files, so these three must not treat all of it as the store.
  return {
    ...place,
    bytes: () =>
      [...folders, own].reduce((sum, each) => sum + (existsSync(each) ? directoryPlace(each).bytes() : 0), 0),
    remove: () => {
      removeFolders(folders);
      ownPlace.remove!();
    },
    // The next log lacks some of this identity's writes at first, and only a node waits for them.
    setAside: () => {
      place.setAside!();
      rmSync(join(own, MARK), { force: true });
    },
  };
}

/** Whether the directory has a root store with more than its genesis. */
export async function hasUsedRoot(directory: string): Promise<boolean> {
  if (!directoryPlace(directory).exists()) return false;
  const isUsedRoot = async (records: WitnessLog): Promise<boolean> =>
    records.head.wseq > 1 && parseGenesis(records.at(1).intention).parent.length === 0;
  try {
    return (await withLog(storePaths(directory), isUsedRoot)) === true;
  } catch (error) {
    // A damaged log may still have data.
    if (LatticeError.from(error).code === "corrupt") return true;
    throw error;
  }
}

function isMarked(own: string): boolean {
  return existsSync(join(own, MARK));
}

/** False if release 0.6 has moved the log meanwhile, or a user has put another one there. */
async function isStillLent(
  from: StorePaths,
  isMarkedStore: (genesisHash: Hash) => boolean,
): Promise<boolean> {
  try {
    return (await withLog(from, async (records) => isMarkedStore(records.at(1).intention.hash))) === true;
  } catch (error) {
    // The node starts with a damaged store, reports it, and can rebuild it.
    if (LatticeError.from(error).code === "corrupt") return true;
    throw error;
  }
}

/** Returns undefined if the log has no store. */
async function withLog<T>(
  { log: path }: StorePaths,
  work: (records: WitnessLog) => Promise<T>,
): Promise<T | undefined> {
  const log = openLmdbStorage({ path, tables: [...LOG_TABLES], durability: "journal" });
  try {
    return hasStore(log) ? await work(new WitnessLog(log)) : undefined;
  } finally {
    await log.close();
  }
}

/** Whether the store in `directory` is not the one at `from`, and has a write of its type. */
async function hasOtherData(directory: string, from: StorePaths): Promise<boolean> {
  const place = directoryPlace(directory, undefined, { onLogDamage: () => undefined });
  if (!place.exists() || isSameLog(from, storePaths(directory))) return false;
  let log: Storage | undefined;
  try {
    log = place.openLog();
    for (const { intention } of new WitnessLog(log).records({ from: 1 })) {
      const op = decodeOps(intention)?.op;
      if (op?.oneofKind === "app" && op.app.payload.length > 0) return true;
    }
    return false;
  } catch {
    // A log that cannot be read may have data. The node reports the damage when it starts.
    return true;
  } finally {
    await log?.close();
  }
}

/** Whether this can be the copy of the member with this key. A copy that has never synced names only the founder. */
function mayBeOf(log: WitnessLog, key: PubKey): boolean {
  if (log.head.wseq === 1 || log.tipsOf(key).length > 0) return true;
  for (const { intention } of log.records({ from: 1 })) {
    const op = decodeOps(intention)?.op;
    const change = op?.oneofKind === "system" ? op.system.op : undefined;
    if (change?.oneofKind === "admit" && equalBytes(change.admit.member, key)) return true;
  }
  return false;
}

function isSameLog(one: StorePaths, other: StorePaths): boolean {
  const inodeOf = (path: string): bigint => statSync(path, { bigint: true }).ino;
  return inodeOf(one.log) === inodeOf(other.log);
}

/** Release 0.6 moves the log, and a crash meanwhile leaves it with a second name. Throws if that is another file. */
function removeSecondName(from: StorePaths, own: string): void {
  const to = storePaths(own);
  if (!existsSync(to.log)) return;
  if (isSameLog(from, to)) return removeFolders(foldersOf(to));
  throw new LatticeError(
    "failed-precondition",
    `${dirname(from.log)} and ${dirname(to.log)} are two copies of one store, with one identity: move one of them away`,
  );
}

function foldersOf({ state, log }: StorePaths): string[] {
  return [dirname(state), dirname(log)];
}

function removeFolders(folders: readonly string[]): void {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
}
