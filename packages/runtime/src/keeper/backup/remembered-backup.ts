/**
 * What a keeper knows of its backup, in a file of its own directory. Without it, a start could not tell a backup whose
 * disk is unmounted from one that has yet to begin.
 *
 * No backup has this file. A restored keeper has a copy of the backup's id instead, and expects that backup.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { BACKUP_FILE, readSealed, writeSealed } from "@lattice/keeper";
import { LatticeError } from "@lattice/model";
import { BACKUP_ID_FILE, REMEMBERED_BACKUP_FILE } from "../keeper-files.ts";

export interface KnownBackup {
  /** A random name. The keys would not do, because a mount can hide an earlier backup of the same keeper. */
  readonly id: string;
  /** The backup has all writes from before this time; 0 if it was never complete. */
  readonly completeMs: number;
}

type Remembered = KnownBackup & { readonly directory: string };

export class RememberedBackup {
  readonly path: string;
  /** The backup from which the keeper has just been restored. Those of release 0.6 and earlier have no id. */
  readonly source: KnownBackup | undefined;
  #value: Remembered | undefined;
  /** The value that the file has, as JSON. */
  #savedText: string | undefined;

  constructor(dataDirectory: string) {
    this.path = join(dataDirectory, REMEMBERED_BACKUP_FILE);
    // The operator may have copied the backup over the old directory.
    if (existsSync(join(dataDirectory, BACKUP_FILE))) {
      this.source = sourceOf(dataDirectory);
      return;
    }

    const { value, isDamaged } = readSealed(this.path);
    if (isDamaged && value === undefined)
      throw new LatticeError(
        "corrupt",
        `${this.path} and its spare are damaged: check that the backup's disk is mounted, and delete both`,
      );
    this.#value = value as Remembered | undefined;
    if (!isDamaged) this.#savedText = JSON.stringify(value);
  }

  get value(): Remembered | undefined {
    return this.#value;
  }

  isAt(directory: string): boolean {
    return this.#value?.directory === resolve(directory);
  }

  /** The error for a start without the backup, or with a directory that lacks it. */
  refusal(): LatticeError {
    return new LatticeError(
      "failed-precondition",
      `this keeper has a backup in ${this.#value!.directory}: start it with that backup, or delete ${this.path}* to give it up`,
    );
  }

  /**
   * Resolves with whether the file has it. A keeper must go on with a full disk, and its next backup tries again. Calls
   * must not overlap.
   */
  async save(directory: string, { id, completeMs }: KnownBackup): Promise<boolean> {
    // The clock may have gone back.
    const latestMs = Math.max(completeMs, this.#value?.id === id ? this.#value.completeMs : 0);
    this.#value = { directory: resolve(directory), id, completeMs: latestMs };
    const text = JSON.stringify(this.#value);
    if (text === this.#savedText) return true;
    try {
      await writeSealed(this.path, this.#value);
      this.#savedText = text;
      return true;
    } catch (error) {
      if (LatticeError.from(error).code !== "disk-full") throw error;
      return false;
    }
  }
}

export function backupIdIn(directory: string): string | undefined {
  return readSealed(join(directory, BACKUP_ID_FILE)).value?.["id"] as string | undefined;
}

export function completeMsIn(directory: string): number {
  return (readSealed(join(directory, BACKUP_FILE)).value?.["fromMs"] as number | undefined) ?? 0;
}

function sourceOf(restoredDirectory: string): KnownBackup | undefined {
  const id = backupIdIn(restoredDirectory);
  if (id === undefined) return undefined;
  // The operator may have chosen an older generation, so only a backup after the restore counts as newer.
  return { id, completeMs: Math.max(Date.now(), completeMsIn(restoredDirectory)) };
}
