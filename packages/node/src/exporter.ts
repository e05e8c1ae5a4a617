/**
 * Reads a store and all stores below it for an export file (docs/backup.md). Service.
 *
 * Invariants
 *  1. An export shows all its stores at the same moment, so the root has the members that its children need.
 *  2. Exported writes count as offered, on disk, before any of them leaves. They are never redated afterwards.
 */
import {
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  ID_BYTES,
  idTimestamp,
  LatticeError,
  type Clock,
  type IntentionId,
  type Signer,
} from "@lattice/model";
import { toBatches, type Store } from "@lattice/kernel";
import type { daemon } from "@lattice/proto";
import { ExportContent } from "./export-content.ts";
import type { StoreCatalog } from "./store-catalog.ts";

interface ExporterOptions {
  readonly catalog: StoreCatalog;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly addressBook: (store: Store) => daemon.ExportedPeer[];
}

interface ExportOptions extends Omit<daemon.ExportRequest, "store"> {
  readonly signal: AbortSignal;
}

interface Export {
  readonly header: daemon.ExportHeader;
  /** In the order of the header. */
  readonly stores: readonly Store[];
  readonly batches: AsyncIterable<daemon.ExportBatch>;
  readonly signer: Signer;
  readonly warnings: string[];
}

const NO_SIGNATURE = new Uint8Array(0);

export class Exporter {
  readonly #options: ExporterOptions;

  constructor(options: ExporterOptions) {
    this.#options = options;
  }

  /** Fixes the content of an export. Later writes are not part of it. */
  async begin(top: Store, { since, acceptAhead, signal }: ExportOptions): Promise<Export> {
    const { signer, clock, addressBook } = this.#options;
    const warnings: string[] = [];
    const family = this.#familyOf(top, warnings);
    if (since !== undefined && findStore(since, top) === undefined)
      throw new LatticeError(
        "invalid-argument",
        "the earlier export is of another store: choose an export of this one",
      );
    if (!acceptAhead) family.forEach(assertNotAhead);
    if (top.parent !== undefined)
      warnings.push(
        "only a node that has the parent store can import this file; for a backup, export the root store",
      );
    const contents = family.map((store) => new ExportContent(store, heldBy(since, store)));
    await Promise.all(family.flatMap((store) => [store.releaseAll(), store.noteExported()]));
    for (const content of contents) await content.leaveOutBase(signal);
    const header = {
      exporter: signer.publicKey,
      createdMs: BigInt(clock.now()),
      stores: contents.map((content) => this.#describe(content)),
      peers: addressBook(top),
    };
    return { header, stores: family, batches: batchesOf(contents), signer, warnings };
  }

  /** Parents come before their children. Throws if a store with data is not open. */
  #familyOf(parent: Store, warnings: string[]): Store[] {
    const { catalog } = this.#options;
    const children = catalog
      .entries()
      .filter(({ row }) => row.parentHash && equalBytes(row.parentHash, parent.genesisHash));
    const below = children.flatMap((entry) => {
      if (entry.store !== undefined) return this.#familyOf(entry.store, warnings);
      const child = `the child store "${catalog.nameOf(entry)}"`;
      // The row keeps the genesis only until the store is opened for the first time.
      if (entry.row.genesis === undefined)
        throw new LatticeError("failed-precondition", `${child} is not open: ${entry.problem}`);
      warnings.push(`${child} is left out: ${entry.problem}`);
      return [];
    });
    return [parent, ...below];
  }

  #describe({ store, tips, base, count }: ExportContent): daemon.ExportedStore {
    const { catalog } = this.#options;
    const { intention, signature } = store.log.at(1);
    return {
      genesis: intention.body,
      genesisSignature: signature!,
      name: catalog.nameOf(catalog.entryOf(store)!),
      tips: tips.map(({ author, seq, id }) => ({ author, seq: BigInt(seq), id })),
      base: [...base],
      intentionCount: BigInt(count),
      files: new Uint8Array(0),
    };
  }
}

function assertNotAhead({ replica }: Store): void {
  if (replica.offered.unoffered === undefined) return;
  const waitMs = replica.withheld.waitMs(idTimestamp(replica.ownTip().id));
  if (waitMs <= 0) return;
  throw new LatticeError(
    "failed-precondition",
    `some writes are dated ${durationText(waitMs + FUTURE_MS_MAX)} ahead, and an export makes that final: correct the clock and connect to a member, or add --accept-ahead`,
  );
}

/** Returns ids that every node has that has imported the file with this header. */
function heldBy(header: daemon.ExportHeader | undefined, store: Store): IntentionId[] {
  const tips = (header && findStore(header, store))?.tips ?? [];
  return tips.map(({ id }) => id as IntentionId).filter(({ length }) => length === ID_BYTES);
}

function findStore({ stores }: daemon.ExportHeader, { log }: Store): daemon.ExportedStore | undefined {
  const { body } = log.at(1).intention;
  return stores.find(({ genesis }) => equalBytes(genesis, body));
}

async function* batchesOf(contents: readonly ExportContent[]): AsyncIterable<daemon.ExportBatch> {
  for (const [storeIndex, content] of contents.entries()) {
    const { store } = content;
    for (const { items } of toBatches(store.log, content.records())) {
      const signatures = items.map(({ signature }) => signature ?? NO_SIGNATURE);
      yield { storeIndex, bodies: items.map(({ body }) => body), signatures, chunks: [] };
      await store.turn();
    }
  }
}
