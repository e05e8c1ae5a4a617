/**
 * Makes a copy of a store from a signed export. Driver.
 *
 * The file is trusted no more than a peer: its writes get the same verdicts. The directory counts as an unfinished copy
 * until it has all of them, so nothing writes on a part of its author's chain.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { checkArguments, equalBytes, ID_BYTES, LatticeError, sha256, SIGNATURE_BYTES } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { parseGenesis, verifyGenesis } from "../../base/genesis.ts";
import { splitTypeName } from "../../base/window.ts";
import { assertStoreType } from "../../driver/open-store.ts";
import type { Store } from "../../driver/store.ts";
import { toTip } from "../../exported/exported-tip.ts";
import type { Offered } from "../../ingest/ingest-context.ts";
import { directoryPlace } from "../directory-place.ts";
import { beginCopy, type OpenStoreOptions } from "../open-store-in-directory.ts";
import { hasUnfinishedCopy } from "../unfinished-copy.ts";
import { assertNotCancelled, readBackup, type BackupReader } from "./backup-file.ts";
import { markRestored } from "./restore-wait.ts";

/** Options of `restoreStore`. */
export interface RestoreOptions<Client> extends Pick<
  OpenStoreOptions<Client>,
  "directory" | "type" | "signer"
> {
  /** Ends the call with `cancelled`. Another call completes the restore. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Restores a file of `exportStore` into a directory that has no store, and returns the open copy. It checks the whole
 * file first. With the `identity.key` of a member in the directory, the copy has that member's role, but writes only after it has
 * synced with all other members, or after `resumeWrites`. Otherwise it gets a new identity, which a member must `admit`.
 */
export async function restoreStore<Client>(
  file: string,
  options: RestoreOptions<Client>,
): Promise<Store<Client>> {
  checkArguments(
    "restoreStore",
    [file, options],
    ["the file: string", { directory: "string", type: "any?", signer: "object?", signal: "signal?" }],
  );
  const { signal, ...opening } = options;
  const { directory, type } = opening;
  assertStoreType(type);
  const target = await readBackup(file, (reader) => verify(reader, options));
  const place = directoryPlace(directory);
  if (place.exists() && !hasUnfinishedCopy(directory)) throw hasStore(directory);
  // An earlier identity may have been admitted after the backup, so the file cannot show whether it has written.
  const mayHaveWritten = opening.signer !== undefined || existsSync(join(directory, "identity.key"));
  const copy = beginCopy(opening);
  if (!place.exists()) {
    // A state without its log may have data that is newer than the backup.
    place.setAside!();
    if (mayHaveWritten) markRestored(directory);
  }
  const store = await copy.open(genesisOf(target));
  try {
    if (!equalBytes(store.history.genesis.intention.body, target.genesis)) throw hasStore(directory);
    await store.history.unsent.noteExported();
    await readBackup(file, (reader) => fill(store, reader, signal));
    if (!target.tips.every((tip) => tip.id.length === ID_BYTES && store.history.holds(toTip(tip))))
      throw invalid("some writes are missing");
    copy.finish();
    return store;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/** Reads the whole file, and returns its only store. */
async function verify(
  reader: BackupReader,
  { type, signal }: Pick<RestoreOptions<unknown>, "type" | "signal">,
): Promise<daemon.ExportedStore> {
  const header = await reader.header();
  const target = header.stores[0]!;
  const { storeType, parent } = parseGenesis(verifiedGenesis(target));
  const found = splitTypeName(storeType);
  if (header.stores.length > 1 || parent.length > 0) throw needsNode("has child stores");
  if (found.isEncrypted) throw needsNode("is encrypted");
  if (target.files.length > 0) throw needsNode("has files");
  if (target.base.length > 0) throw needsNode("continues an earlier one");
  if (header.missing.length > 0) throw needsNode("is incomplete");
  if (found.type !== type.type)
    throw new LatticeError(
      "failed-precondition",
      `the backup has a ${found.type}, not a ${type.type}: pass that type`,
    );
  while ((await reader.batch(header)) !== undefined) assertNotCancelled(signal);
  return target;
}

async function fill(store: Store, reader: BackupReader, signal: AbortSignal | undefined): Promise<void> {
  const header = await reader.header();
  for (let batch = await reader.batch(header); batch !== undefined; batch = await reader.batch(header)) {
    assertNotCancelled(signal);
    const [rejection] = (await store.ingest(offeredIn(batch))).rejectedByReason.keys();
    if (rejection !== undefined) throw invalid(`a write is invalid (${rejection})`);
    await assertNoneWaits(store);
  }
}

/** No sync brings back a write that is dropped here, so the restore fails instead. */
async function assertNoneWaits(store: Store): Promise<void> {
  const { floating } = store.history;
  if (floating.count() === 0) return;
  // The admission of an author may not be applied yet.
  await store.state?.rebuilt();
  await store.reconsider();
  const [held] = floating.all();
  if (held === undefined) return;
  throw new LatticeError(
    "failed-precondition",
    `the restore stopped at a write that is held back: ${floating.reason(held)}; check the clock, and call restoreStore again`,
  );
}

function offeredIn({ bodies, signatures }: daemon.ExportBatch): Offered[] {
  return bodies.map((body, at) => ({
    body,
    signature: signatures[at]?.length === SIGNATURE_BYTES ? signatures[at] : undefined,
  }));
}

function verifiedGenesis(target: daemon.ExportedStore): ReturnType<typeof verifyGenesis> {
  try {
    return verifyGenesis(genesisOf(target), sha256(target.genesis));
  } catch {
    throw invalid("the genesis is invalid");
  }
}

function genesisOf({ genesis, genesisSignature }: daemon.ExportedStore): Offered {
  return { body: genesis, signature: genesisSignature };
}

function hasStore(directory: string): LatticeError {
  return new LatticeError("already-exists", `${directory} has a store already: restore into a new directory`);
}

function needsNode(trait: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `the export ${trait}, so only a node can import it: use importExport of @lattice/api/backup`,
  );
}

function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", `${what}: export the store again`);
}
