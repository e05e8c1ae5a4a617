/** Implements the methods of `StoreService` for export files. The node never opens a file itself. */
import { cipherOf } from "@lattice/kernel/internal";
import { equalBytes, LatticeError } from "@lattice/model";
import type { Node } from "@lattice/node";
import { daemon, type StoreServiceClient } from "@lattice/proto";
import type { Handlers } from "@lattice/rpc";
import { ExportWriter } from "@lattice/rpc/serving";
import { gatherFiles } from "./exported-files.ts";
import { toStore } from "../stores/store-message.ts";

const SOMETHING = "some data that the exporting node did not have";

type BackupHandlers = Pick<
  Handlers<StoreServiceClient>,
  "export" | "checkImport" | "import" | "finishImport"
>;

export function backupHandlers(node: Node): BackupHandlers {
  return {
    export: (request, { signal }) => exportParts(node, request, signal),
    checkImport: async (header) => {
      await node.whenAllSwitched();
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

const KEYS_DUE =
  "a phrase may not open all circles in this export, because this node has yet to pass some keys on: sync, and export again";

async function* exportParts(
  node: Node,
  { store, ...options }: daemon.ExportRequest,
  signal: AbortSignal,
): AsyncIterable<Partial<daemon.ExportPart>> {
  await node.noticeClock();
  await node.whenSwitched(store);
  // A new phrase opens the circles in the file only if their keys have been passed on to it.
  const hasSharedKeys = await node.offerCircleKeys(node.rootOf(node.open(store)));
  await node.whenSwitched(store);
  const top = node.open(store);
  const begun = await node.exporter.begin(top, { ...options, signal });
  if (!hasSharedKeys) begun.warnings.push(KEYS_DUE);
  const { header, parts, assertNotSwitched } = begun;
  try {
    for await (const part of fileParts(begun, { since: options.since, signal })) {
      assertNotSwitched();
      yield part;
    }
  } catch (error) {
    assertNotSwitched();
    throw error;
  }
  // A child store cannot be restored without its parent.
  const isRoot = top.parent === undefined;
  if (isRoot && options.since === undefined && header.missing.length === 0 && !signal.aborted)
    await node.exporter.noteBackup(parts, Number(header.createdMs));
}

async function* fileParts(
  { header, parts, batches, signer, warnings }: Awaited<ReturnType<Node["exporter"]["begin"]>>,
  { since, signal }: { since: daemon.ExportHeader | undefined; signal: AbortSignal },
): AsyncIterable<Partial<daemon.ExportPart>> {
  const files: AsyncIterable<Uint8Array>[] = [];
  for (const [at, target] of header.stores.entries()) {
    const earlier = since?.stores.find(({ genesis }) => equalBytes(genesis, target.genesis))?.files;
    const gathered = await gatherFiles(parts[at]!, { earlier: earlier ?? new Uint8Array(0), signal });
    target.files = gathered.prefixes;
    header.missing.push(...gathered.missing);
    files.push(gathered.blobs);
  }
  const { missing } = header;
  warnings.push(...missing.map((text) => `the export lacks ${text}`));
  const writer = new ExportWriter();
  const totalCount = header.stores.reduce((sum, each) => sum + each.intentionCount, 0n);
  let intentionCount = 0n;
  // These texts name stores and keys.
  const written = cipherOf(parts[0]!.store) && missing.length > 0 ? [SOMETHING] : missing;
  yield { data: writer.header({ ...header, missing: written }), totalCount, warnings, missing };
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
