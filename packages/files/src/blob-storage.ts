/** The port to the place where one store keeps the content of its files. It need not verify anything. */
export interface BlobStorage {
  /** Returns the size of each blob by its name, and removes what a crash left. Is called first, and once. */
  open(): Promise<Map<string, number>>;
  /** Undefined if the blob is missing. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** Whether a blob is still there. Only for a place that people can change while the node runs. */
  has?(name: string): Promise<boolean>;
  /** After a crash, the blob is complete or missing. Throws `disk-full`. */
  write(name: string, bytes: Uint8Array): Promise<void>;
  remove(name: string): Promise<void>;
  /** Resolves when all finished writes survive a crash. */
  flush(): Promise<void>;
  /** How many more bytes may be stored on behalf of other members. The rest of the disk is a reserve for its owner. */
  roomBytes(): Promise<number>;
  /** One small text, kept apart so that it shows if the blobs are lost; undefined if none was written. */
  readNotes(): Promise<string | undefined>;
  /** Replaces the text, atomically and durably. */
  writeNotes(text: string): Promise<void>;
}
