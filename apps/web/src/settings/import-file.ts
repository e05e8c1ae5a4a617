/** Checks and imports a file that the user has chosen. It reads the file in parts, so its size does not matter. */
import { equalBytes } from "@lattice/model";
import { LatticeError, reason, reasonOf } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import { EXPORT_MAGIC, importExport, verifyExport, type Imported } from "@lattice/rpc/backup";
import { lattice } from "../connection/lattice.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { entryBatches } from "./json-lines.ts";

const CHUNK_BYTES = 256 << 10;

export interface Reading {
  readonly signal: AbortSignal;
  /** From 0 to 1. */
  readonly onProgress: (share: number) => void;
}

export async function isBackup(file: File): Promise<boolean> {
  const start = new Uint8Array(await file.slice(0, EXPORT_MAGIC.length).arrayBuffer());
  return file.name.endsWith(".lattice") || equalBytes(start, EXPORT_MAGIC);
}

/** Throws if the file is damaged, or if the node lacks what it builds on. Changes nothing. */
export async function checkBackup(file: File, reading: Reading): Promise<daemon.ExportHeader> {
  const header = await verifyExport(chunksOf(file, reading));
  await lattice.store.checkImport(header, { signal: reading.signal });
  return header;
}

export function importBackup(file: File, reading: Reading): Promise<Imported> {
  return importExport(lattice, chunksOf(file, reading), { signal: reading.signal });
}

/** Returns the number of keys. Throws if a line is invalid. Changes nothing. */
export async function checkKeys(file: File, reading: Reading): Promise<number> {
  let count = 0;
  for await (const { entries } of entryBatches(chunksOf(file, reading))) count += entries.length;
  if (count === 0) throw new LatticeError("invalid-argument", "the file is empty: choose another one");
  return count;
}

export async function importKeys(file: File, methods: StoreMethods, reading: Reading): Promise<void> {
  for await (const { firstLine, entries } of entryBatches(chunksOf(file, reading))) {
    await methods.call("Batch", { writes: entries }, { signal: reading.signal }).catch((cause: unknown) => {
      const done = firstLine === 1 ? "" : `; the lines before line ${firstLine} are imported`;
      throw new LatticeError(LatticeError.from(cause).code, reason`${reasonOf(cause)}${done}`, { cause });
    });
  }
}

async function* chunksOf(file: File, { signal, onProgress }: Reading): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < file.size; at += CHUNK_BYTES) {
    signal.throwIfAborted();
    onProgress(at / file.size);
    yield new Uint8Array(await file.slice(at, at + CHUNK_BYTES).arrayBuffer());
  }
}
