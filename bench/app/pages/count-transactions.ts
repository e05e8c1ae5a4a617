declare const IDBDatabase: { prototype: { transaction: (stores: unknown, mode?: string) => unknown } };

const SAVE_WAIT_MS = 2_000;

/** Returns a function that counts the transactions of this page that have written to IndexedDB. */
export function countTransactions(): () => Promise<number> {
  const { transaction } = IDBDatabase.prototype;
  let count = 0;
  IDBDatabase.prototype.transaction = function (...all) {
    if (all[1] === "readwrite") count += 1;
    return transaction.apply(this, all);
  };
  return () => new Promise((resolve) => setTimeout(() => resolve(count), SAVE_WAIT_MS));
}
