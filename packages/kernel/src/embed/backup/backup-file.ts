/** Reads and writes a signed export on disk (docs/internals/formats.md). Driver. */
import { closeSync, createReadStream, fsync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { LatticeError, systemRandom, toHex } from "@lattice/model";
import { readFrames, type FrameReader } from "@lattice/model/internal/export-frames";
import type { daemon } from "@lattice/proto";
import { EXPORT_MESSAGES } from "@lattice/proto/export-messages";
import { directoryError, makeDirectory, renameDurably } from "@lattice/storage";
import { system } from "@lattice/system";

export type BackupReader = FrameReader<daemon.ExportHeader, daemon.ExportBatch>;

export function readBackup<T>(file: string, read: (reader: BackupReader) => Promise<T>): Promise<T> {
  return readFrames(EXPORT_MESSAGES, chunksOf(file), read);
}

async function* chunksOf(file: string): AsyncIterable<Uint8Array> {
  try {
    yield* createReadStream(file);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === "ENOENT")
      throw new LatticeError("not-found", `there is no file ${file}: check the path`, { cause });
    throw new LatticeError("failed-precondition", `cannot read ${file} (${code}): check the path`, { cause });
  }
}

/** Only its owner can read the file. It is replaced as a whole, so a crash or an error leaves the earlier one. */
export async function writeBackup(file: string, parts: AsyncIterable<Uint8Array>): Promise<void> {
  const directory = dirname(file);
  const aside = `${file}.${toHex(systemRandom.bytes(4))}.partial`;
  try {
    makeDirectory(directory);
    const fd = system.openPrivate(aside, "w");
    try {
      await writeAndClose(fd, parts);
      renameDurably(aside, file);
    } finally {
      rmSync(aside, { force: true });
    }
  } catch (error) {
    throw directoryError(error, { directory, purpose: "the place of a backup", whatToDo: "choose another" });
  }
}

async function writeAndClose(fd: number, parts: AsyncIterable<Uint8Array>): Promise<void> {
  try {
    for await (const part of parts) writeFileSync(fd, part);
    await promisify(fsync)(fd);
  } finally {
    closeSync(fd);
  }
}

/** Throws `cancelled`, whatever the reason of the signal is. */
export function assertNotCancelled(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true)
    throw new LatticeError("cancelled", "the call was cancelled", { cause: signal.reason });
}
