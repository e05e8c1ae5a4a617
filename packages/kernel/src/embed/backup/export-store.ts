/** Writes the backup of a store that a program has opened. Driver. */
import { existsSync, statSync } from "node:fs";
import { checkArguments, equalBytes, ID_BYTES, LatticeError } from "@lattice/model";
import { FrameWriter } from "@lattice/model/internal/export-frames";
import type { daemon } from "@lattice/proto";
import { EXPORT_MESSAGES } from "@lattice/proto/export-messages";
import type { Store } from "../../driver/store.ts";
import { toExportedTip, toTip } from "../../exported/exported-tip.ts";
import type { ExportContent } from "../../history/export-content.ts";
import { assertPlain } from "../assert-plain.ts";
import { embeddingOf, type Embedding } from "../embedding.ts";
import { assertNotCancelled, readBackup, writeBackup } from "./backup-file.ts";

const NOTHING = new Uint8Array(0);

/**
 * Writes all present writes of a store to a signed export, which `restoreStore` and any node can read. The file is not
 * encrypted, and lacks the identity. Resolves when it is on disk. Throws `already-exists` if the file has anything that
 * the new one would lack.
 */
export async function exportStore(
  store: Store,
  file: string,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<void> {
  checkArguments(
    "exportStore",
    [store, file, options],
    ["the store: object", "the file: string", { signal: "signal?" }],
  );
  const embedding = embeddingOf("exportStore", store);
  await assertMayReplace(store, file);
  await store.state?.rebuilt();
  assertPlain(store, "export");
  if (store.replica.withheld.redatingToNow() !== undefined)
    throw new LatticeError(
      "failed-precondition",
      "writes of this copy are dated ahead of its clock, and a backup makes that final: check the clock, and if it is right, call redateWrites(store) first",
    );
  const content = await store.history.local.export([]);
  await writeBackup(file, partsOf(store, content, { ...embedding, ...options }));
}

async function assertMayReplace({ history }: Store, file: string): Promise<void> {
  if (!existsSync(file) || statSync(file).size === 0) return;
  const refuse = (what: string, cause?: unknown): never => {
    throw new LatticeError("already-exists", `${file} ${what}: choose another file`, { cause });
  };
  const { stores } = await readBackup(file, (reader) => reader.header()).catch((cause: unknown) =>
    refuse("exists, and is not a backup", cause),
  );
  const { genesis, tips } = stores[0]!;
  if (!equalBytes(genesis, history.genesis.intention.body)) refuse("is the backup of another store");
  if (!tips.every((tip) => tip.id.length === ID_BYTES && history.holds(toTip(tip))))
    refuse("has writes that this copy lacks");
}

async function* partsOf(
  store: Store,
  content: ExportContent,
  { signer, clock, signal }: Embedding & { readonly signal?: AbortSignal | undefined },
): AsyncIterable<Uint8Array> {
  const writer = new FrameWriter(EXPORT_MESSAGES);
  const stores = [describe(store, content)];
  const createdMs = BigInt(clock.now());
  yield writer.header({ exporter: signer.publicKey, createdMs, stores, peers: [], missing: [] });
  for await (const items of content.batches()) {
    assertNotCancelled(signal);
    const signatures = items.map(({ signature }) => signature ?? NOTHING);
    yield writer.batch({ storeIndex: 0, bodies: items.map(({ body }) => body), signatures, chunks: [] });
    if (!store.isOpen) throw new LatticeError("closed", "the store was closed during the export");
  }
  yield writer.signature(signer);
}

function describe({ history }: Store, { tips, count }: ExportContent): daemon.ExportedStore {
  const { intention, signature } = history.genesis;
  return {
    genesis: intention.body,
    genesisSignature: signature,
    name: "",
    tips: tips.map(toExportedTip),
    base: [],
    intentionCount: BigInt(count),
    files: NOTHING,
  };
}
