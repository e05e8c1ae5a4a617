/** IndexedDB with promises, and with the errors of Lattice. */
import { HANDLE_VERSION } from "@lattice/handle";
import { coded, LatticeError } from "@lattice/model";

export interface Stores {
  /** The journals and runs of all storages (block-file.ts). */
  readonly blocks: IDBObjectStore;
  /** The identity, which tab may write, the content of files (blob-keys.ts), and what push needs (saved-push.ts). */
  readonly meta: IDBObjectStore;
}

/** Opens the database as it is, or creates it. Refuses one of a later version. */
export async function openDatabase(name: string): Promise<IDBDatabase> {
  try {
    const database = (await open(name)) ?? (await open(name, { from: 0 })) ?? (await open(name))!;
    const isOurs = database.objectStoreNames.contains("blocks");
    if (isOurs && database.version <= HANDLE_VERSION) return database;
    database.close();
    if (!isOurs) throw new Error("another program uses that name");
    throw outdatedPage(`a newer version of this page has written the database "${name}"`);
  } catch (cause) {
    if (cause instanceof LatticeError) throw cause;
    throw new LatticeError(
      "failed-precondition",
      `cannot open the database "${name}" of this site (${LatticeError.from(cause).message}): allow the site to store data, or choose another with the option database`,
      { cause },
    );
  }
}

export function outdatedPage(cause: string): LatticeError {
  return new LatticeError("failed-precondition", coded("update-needed", {}, `${cause}: reload the page`));
}

/** A database that is missing, or is another program's, needs no raise. So it counts as one of this version. */
export async function versionOf(name: string): Promise<number> {
  const database = await open(name);
  const version = database?.objectStoreNames.contains("blocks") ? database.version : HANDLE_VERSION;
  database?.close();
  return version;
}

/** Does nothing unless the database still has the version `from`. `onBlocked` hears of a connection that stays open. */
export async function raiseVersion(name: string, from: number, onBlocked: () => void): Promise<void> {
  (await open(name, { from, onBlocked }))?.close();
}

interface Raise {
  /** Zero for a missing database. */
  readonly from: number;
  readonly onBlocked?: () => void;
}

/** Returns undefined if the database would need another raise than this one, or has a later version. */
function open(name: string, raise?: Raise): Promise<IDBDatabase | undefined> {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(name, raise && HANDLE_VERSION);
    let isRefused = false;
    opening.onblocked = () => raise?.onBlocked?.();
    opening.onupgradeneeded = ({ oldVersion }) => {
      isRefused = oldVersion !== raise?.from;
      if (isRefused) opening.transaction!.abort();
      else if (oldVersion === 0) {
        opening.result.createObjectStore("blocks", { keyPath: ["file", "seq"] });
        opening.result.createObjectStore("meta");
      }
    };
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = (event) => {
      // Firefox would also report it as an uncaught error.
      event.preventDefault();
      if (isRefused || opening.error!.name === "VersionError") resolve(undefined);
      else reject(opening.error!);
    };
  });
}

/**
 * Resolves when the transaction has committed; with "strict", when it is on disk. `body` may await only requests of
 * this transaction.
 */
export async function transact<T>(
  database: IDBDatabase,
  how: "read" | "relaxed" | "strict",
  body: (stores: Stores) => Promise<T>,
): Promise<T> {
  let transaction: IDBTransaction | undefined;
  try {
    const [mode, durability] =
      how === "read" ? (["readonly", "default"] as const) : (["readwrite", how] as const);
    transaction = database.transaction(["blocks", "meta"], mode, { durability });
    const stores = { blocks: transaction.objectStore("blocks"), meta: transaction.objectStore("meta") };
    const [result] = await Promise.all([body(stores), completionOf(transaction)]);
    return result;
  } catch (error) {
    throw storageError(transaction?.error ?? abort(transaction, error));
  }
}

export function resultOf<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error!);
  });
}

function completionOf(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () => reject(transaction.error ?? new Error("the transaction was aborted"));
  });
}

/** Returns `error`. */
function abort(transaction: IDBTransaction | undefined, error: unknown): unknown {
  try {
    transaction?.abort();
  } catch {
    // It has ended already.
  }
  return error;
}

function storageError(cause: unknown): LatticeError {
  if (cause instanceof LatticeError) return cause;
  const { name, message } = cause as Error;
  return name === "QuotaExceededError"
    ? new LatticeError(
        "disk-full",
        "the browser has no more room for this site: free some space to write again",
        { cause },
      )
    : new LatticeError("internal", `the browser's storage has failed (${message}): reload the page`, {
        cause,
      });
}
