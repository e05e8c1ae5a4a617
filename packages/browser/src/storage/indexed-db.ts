/** IndexedDB with promises, and with the errors of Lattice. */
import { LatticeError } from "@lattice/model";

const VERSION = 1;

export interface Stores {
  /** Records of type `Block`. */
  readonly blocks: IDBObjectStore;
  /** The identity, which tab may write, and the content of files (blob-keys.ts). */
  readonly meta: IDBObjectStore;
}

export async function openDatabase(name: string): Promise<IDBDatabase> {
  try {
    const opening = indexedDB.open(name, VERSION);
    opening.onupgradeneeded = () => {
      opening.result.createObjectStore("blocks", { keyPath: ["file", "seq"] });
      opening.result.createObjectStore("meta");
    };
    const database = await resultOf(opening);
    if (database.objectStoreNames.contains("blocks")) return database;
    database.close();
    throw new Error("another program uses that name");
  } catch (cause) {
    throw new LatticeError(
      "failed-precondition",
      `cannot open the database "${name}" of this site (${LatticeError.from(cause).message}): allow the site to store data, or choose another with the option database`,
      { cause },
    );
  }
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
