/** Checks and imports a backup that the user has chosen. It reads the file in parts, so its size does not matter. */
import { equalBytes } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { EXPORT_MAGIC, importExport, verifyExport, type Imported } from "@lattice/rpc/backup";
import { lattice } from "../connection/lattice.ts";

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

export async function* chunksOf(file: File, { signal, onProgress }: Reading): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < file.size; at += CHUNK_BYTES) {
    signal.throwIfAborted();
    onProgress(at / file.size);
    yield new Uint8Array(await file.slice(at, at + CHUNK_BYTES).arrayBuffer());
  }
}
