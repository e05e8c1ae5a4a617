/** Exports and imports the store "notes" without a file. */
import { say } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Node } from "../src/index.ts";

const { signal } = new AbortController();

export interface File {
  readonly header: daemon.ExportHeader;
  readonly batches: readonly daemon.ExportBatch[];
}

export async function exported(node: Node, options: Partial<daemon.ExportRequest> = {}): Promise<File> {
  const { header, batches } = await node.exporter.begin(node.open("notes"), {
    acceptAhead: false,
    signal,
    ...options,
  });
  const all: daemon.ExportBatch[] = [];
  for await (const batch of batches) all.push(batch);
  return { header, batches: all };
}

export async function imported({ importer }: Node, { header, batches }: File): Promise<string[]> {
  importer.check(header);
  for (const batch of batches) await importer.add(header.stores[batch.storeIndex]!, batch, signal);
  return (await importer.finish(header)).warnings.map((each) => say(each));
}
