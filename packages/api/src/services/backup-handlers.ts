/** Implements the methods of `StoreService` for export files. The node never opens a file itself. */
import type { Store } from "@lattice/kernel";
import { equalBytes, LatticeError } from "@lattice/model";
import type { Node } from "@lattice/node";
import { daemon, type StoreServiceClient } from "@lattice/proto";
import { ExportWriter } from "../backup/export-file.ts";
import type { Handlers } from "../handlers.ts";
import { gatherFiles } from "./exported-files.ts";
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
  const { header, stores, batches, signer, warnings } = await node.exporter.begin(node.open(store), {
    ...options,
    signal,
  });
  const files = await filesOfExport(node, { header, stores, warnings, since: options.since, signal });
  const writer = new ExportWriter();
  const totalCount = header.stores.reduce((sum, each) => sum + each.intentionCount, 0n);
  let intentionCount = 0n;
  yield { data: writer.header(header), totalCount, warnings };
  for await (const batch of batches) {
    intentionCount += BigInt(batch.bodies.length);
    yield { data: writer.batch(batch), intentionCount, totalCount };
  }
  for (const [storeIndex, blobs] of files.entries()) {
    for await (const blob of blobs) {
      const batch = daemon.ExportBatch.create({ storeIndex });
      yield { data: writer.batch({ ...batch, chunks: [blob] }), intentionCount, totalCount };
    }
  }
  yield { data: writer.signature(signer), intentionCount, totalCount };
}

interface BegunExport {
  readonly header: daemon.ExportHeader;
  readonly stores: readonly Store[];
  readonly warnings: string[];
  readonly since: daemon.ExportHeader | undefined;
  readonly signal: AbortSignal;
}

/** Returns the chunks for each store, and notes their files in the header. */
async function filesOfExport(
  { files }: Node,
  { header, stores, warnings, since, signal }: BegunExport,
): Promise<(AsyncIterable<Uint8Array> | [])[]> {
  const opened = await Promise.all(stores.map(async (store) => store.type.files && (await files?.of(store))));
  for (const store of stores) await store.rebuilt();
  // Fetching takes long, and the states move on meanwhile.
  const wanted = opened.map((each) => each?.referenced() ?? []);
  const all: (AsyncIterable<Uint8Array> | [])[] = stores.map(() => []);
  for (const [at, each] of opened.entries()) {
    if (each === undefined) continue;
    const target = header.stores[at]!;
    const earlier = since?.stores.find(({ genesis }) => equalBytes(genesis, target.genesis))?.files;
    const wish = { name: target.name, wanted: wanted[at]!, earlier: earlier ?? new Uint8Array(0), signal };
    const gathered = await gatherFiles(each, wish);
    target.files = gathered.prefixes;
    warnings.push(...gathered.warnings);
    all[at] = gathered.blobs;
  }
  return all;
}
