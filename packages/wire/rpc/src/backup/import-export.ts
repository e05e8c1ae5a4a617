/** Sends an export file to a node, one batch at a time. */
import type { daemon } from "@lattice/proto";
import type { LatticeClient } from "../client/client.ts";
import { readExport, type ExportReader } from "./export-file.ts";

export interface ImportOptions {
  readonly signal?: AbortSignal;
  /** Imports only the first store of the file. The snapshots of an encrypted store open only with the keys in its root. */
  readonly onlyRoot?: boolean;
  /** Called after each batch with the number of intentions so far. */
  readonly onProgress?: (intentionCount: number) => void;
}

export interface Imported {
  /** The first store of the file. The others are below it. */
  readonly store: daemon.Store;
  readonly intentionCount: number;
  /** Intentions that the node did not have. */
  readonly newCount: number;
  readonly warnings: readonly string[];
}

/**
 * Resolves when the node has all of the file on disk. Can be repeated after an error. If the file is damaged,
 * the part before the damage stays imported; call `verifyExport` first to avoid that.
 */
export async function importExport(
  client: Pick<LatticeClient, "store">,
  file: AsyncIterable<Uint8Array>,
  options: ImportOptions = {},
): Promise<Imported> {
  return await readExport(file, (reader) => sendBatches(client, reader, options));
}

async function sendBatches(
  client: Pick<LatticeClient, "store">,
  reader: ExportReader,
  { onProgress, onlyRoot = false, ...call }: ImportOptions,
): Promise<Imported> {
  const whole = await reader.header();
  const header = onlyRoot ? { ...whole, stores: whole.stores.slice(0, 1) } : whole;
  await client.store.checkImport(header, call);
  let intentionCount = 0;
  let newCount = 0;
  for (let batch = await reader.batch(whole); batch !== undefined; batch = await reader.batch(whole)) {
    if (onlyRoot && batch.storeIndex > 0) continue;
    // The list of files can be long, and only a later export needs it.
    const target = { ...header.stores[batch.storeIndex]!, files: new Uint8Array(0) };
    const reply = await client.store.import({ target, batch }, call);
    newCount += Number(reply.newCount);
    intentionCount += batch.bodies.length;
    onProgress?.(intentionCount);
  }
  // An empty batch marks a child as partial. Otherwise it would pass for an empty store until the rest is imported.
  const empty = { storeIndex: 0, bodies: [], signatures: [], chunks: [] };
  for (const child of whole.stores.slice(header.stores.length))
    await client.store.import({ target: { ...child, files: new Uint8Array(0) }, batch: empty }, call);
  const { store, warnings } = await client.store.finishImport(header, call);
  return { store: store!, intentionCount, newCount, warnings };
}
