/** Checks and imports a backup that the user has chosen. It reads the file in parts, so its size does not matter. */
import { advises, equalBytes, toHex } from "@lattice/model";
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

export interface Restoring {
  /** Empty if this device needs no phrase, or the user gives none. */
  readonly phrase: string;
  /** Whether this device lacks the first store of the file. */
  readonly isNew: boolean;
}

export async function importBackup(
  file: File,
  { phrase, isNew, ...reading }: Reading & Restoring,
): Promise<Imported> {
  const { signal } = reading;
  const send = (onlyRoot = false): Promise<Imported> =>
    importExport(lattice, chunksOf(file, reading), { signal, onlyRoot });
  // The snapshots of an encrypted store open only with the keys that the phrase takes from its root.
  const root = phrase === "" ? undefined : await send(true);
  const stores = root === undefined ? [] : [toHex(root.store.id)];
  const entered =
    root && (await lattice.node.recoverStores({ stores, phrase, added: isNew ? stores : [] }, { signal }));
  const whole = await send().catch((error: unknown) => {
    // The file itself has made this node a member, so the node can open the snapshots only in a second pass.
    if (advises(error, "import-again")) return send();
    throw error;
  });
  return {
    ...whole,
    newCount: (root?.newCount ?? 0) + whole.newCount,
    warnings: [...(entered?.warnings ?? []), ...whole.warnings],
  };
}

async function* chunksOf(file: File, { signal, onProgress }: Reading): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < file.size; at += CHUNK_BYTES) {
    signal.throwIfAborted();
    onProgress(at / file.size);
    yield new Uint8Array(await file.slice(at, at + CHUNK_BYTES).arrayBuffer());
  }
}
