/**
 * Temporary files for snapshots in transit. All methods reject with `disk-full` if there is no space.
 */
export interface SnapshotFiles {
  /** Removes the files of an earlier process. */
  clear(): Promise<void>;
  /** Replaces any file of that name. */
  create(name: string): Promise<SnapshotFile>;
}

export interface SnapshotFile {
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** Makes all earlier writes durable. */
  sync(): Promise<void>;
  /** Returns fewer bytes only at the end of the file. */
  read(offset: number, bytesMax: number): Promise<Uint8Array>;
  /** May be called twice. */
  remove(): Promise<void>;
}
