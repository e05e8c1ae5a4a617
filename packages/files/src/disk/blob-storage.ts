/**
 * The port through which one store keeps the content of its files: in a directory, or in a browser's database. It need
 * not verify anything.
 */

/** The port to the place where one store keeps the content of its files. It need not verify anything. */
export interface BlobStorage {
  /**
   * Returns the size of each blob by its name, and removes what a crash left. Must be called first, and only once. A storage in the
   * folder of a store calls `assertInPlace` before each change, because the folder at that path may have become another one.
   */
  open(assertInPlace?: () => void): Promise<Map<string, number>>;
  /** Undefined if the blob is missing. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** Whether a blob is still there. Needed only if people can delete blobs while the node runs. */
  has?(name: string): Promise<boolean>;
  /** Like `has`, for all blobs: returns those that may be gone. It must be cheap while nothing changes. */
  findMissing?(names: Iterable<string>): Promise<string[]>;
  /** After a crash, the blob is complete or missing. Throws `disk-full`. */
  write(name: string, bytes: Uint8Array): Promise<void>;
  remove(name: string): Promise<void>;
  /**
   * Marks a blob that seems damaged or missing, so that `open` leaves it out. `read` still tries it, `write` replaces
   * it, and `remove` deletes it. Without this method, the blob counts as held again after a restart.
   */
  setAside?(name: string): Promise<void>;
  /** The blobs that `open` has left out for that reason. */
  namesSetAside?(): Iterable<string>;
  /** Called if a read of a blob was wrong and the next one right, which is a sign of a failing disk. */
  noteMisread?(name: string): void;
  /** Resolves when all finished writes survive a crash. */
  flush(): Promise<void>;
  /** How many more bytes may be stored on behalf of other members. The rest of the disk is a reserve for its owner. */
  roomBytes(): Promise<number>;
  /**
   * Returns the encoded `Notes`; undefined if none were written. They are kept apart from the blobs, so that a loss of
   * the blobs is noticed.
   */
  readNotes(): Promise<string | undefined>;
  /** Replaces the text, atomically and durably. */
  writeNotes(text: string): Promise<void>;
}
