/** Implements the methods of `StoreService` for export files. The node never opens a file itself. */
import { LatticeError } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon, StoreServiceClient } from "@lattice/proto";
import { ExportWriter } from "../backup/export-file.ts";
import type { Handlers } from "../handlers.ts";
import { toStore } from "./store-message.ts";

type BackupHandlers = Pick<
  Handlers<StoreServiceClient>,
  "export" | "checkImport" | "import" | "finishImport"
>;

export function backupHandlers(node: Node): BackupHandlers {
  return {
    export: (request, { signal }) => exportParts(node, request, signal),
    checkImport: async (header) => {
      node.importer.check(header);
      return {};
    },
    import: async ({ target, batch }, { signal }) => {
      if (target === undefined || batch === undefined)
        throw new LatticeError("invalid-argument", "an import needs a target and a batch");
      return { newCount: BigInt(await node.importer.add(target, batch, signal)) };
    },
    finishImport: async (header) => {
      const { entry, warnings } = await node.importer.finish(header);
      return { store: toStore(node, entry), warnings };
    },
  };
}

async function* exportParts(
  node: Node,
  { store, ...options }: daemon.ExportRequest,
  signal: AbortSignal,
): AsyncIterable<Partial<daemon.ExportPart>> {
  await node.noticeClock();
  const { header, batches, signer, warnings } = await node.exporter.begin(node.open(store), {
    ...options,
    signal,
  });
  const writer = new ExportWriter();
  const totalCount = header.stores.reduce((sum, each) => sum + each.intentionCount, 0n);
  let intentionCount = 0n;
  yield { data: writer.header(header), totalCount, warnings };
  for await (const batch of batches) {
    intentionCount += BigInt(batch.bodies.length);
    yield { data: writer.batch(batch), intentionCount, totalCount };
  }
  yield { data: writer.signature(signer), intentionCount, totalCount };
}
