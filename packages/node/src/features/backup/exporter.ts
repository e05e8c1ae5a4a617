/**
 * Reads a store and all stores below it for an export file (docs/backup.md). Service.
 *
 * Invariants
 *  1. An export shows all its stores at the same moment, so the root has the members that its children need.
 *  2. Exported writes count as offered, on disk, before any of them leaves. They are never redated afterwards.
 *  3. The header names everything that the export lacks. It leaves out destroyed children, which nobody misses.
 */
import {
  advice,
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  ID_BYTES,
  idTimestamp,
  LatticeError,
  reason,
  type Clock,
  type IntentionId,
  type Signer,
  type StoreId,
} from "@lattice/model";
import type { Files, Reference, StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import type { ExportContent } from "@lattice/kernel/internal";
import type { daemon } from "@lattice/proto";
import { familyOf, type Family, type OpenPart } from "../custody/family.ts";
import type { Holdings } from "../receipts/holdings.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { Inventory } from "../../stores/inventory.ts";
import type { Reach } from "../../reach/reach.ts";

interface ExporterOptions {
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly holdings: Holdings;
  readonly files?: Files | undefined;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly reach: Reach;
}

interface ExportOptions extends Pick<daemon.ExportRequest, "since" | "acceptAhead"> {
  readonly signal: AbortSignal;
}

interface Export {
  readonly header: daemon.ExportHeader;
  /** In the order of the header. */
  readonly parts: readonly ExportedPart[];
  readonly batches: AsyncIterable<daemon.ExportBatch>;
  readonly signer: Signer;
  readonly warnings: string[];
}

export interface ExportedPart extends OpenPart {
  readonly files: StoreFiles | undefined;
  /** The files that the state referred to at the moment of the export. */
  readonly references: readonly Reference[];
}

const NO_SIGNATURE = new Uint8Array(0);

export class Exporter {
  readonly #options: ExporterOptions;

  constructor(options: ExporterOptions) {
    this.#options = options;
  }

  /** Fixes the content of an export. Later writes are not part of it. */
  async begin(top: Store, { since, acceptAhead, signal }: ExportOptions): Promise<Export> {
    const { catalog, signer, clock, reach } = this.#options;
    const warnings: string[] = [];
    const files = await this.#openFiles(top);
    const whole = familyOf(catalog, top);
    const parts = whole.open.map((part) => {
      const opened = files.get(part.store);
      return { ...part, files: opened, references: opened?.references() ?? [] };
    });
    const family = parts.map(({ store }) => store);
    const missing = this.#missingIn(whole);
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
    const contents = await Promise.all(
      family.map((store) => store.history.local.export(heldBy(since, store))),
    );
    for (const content of contents) await content.leaveOutBase(signal);
    const header = {
      exporter: signer.publicKey,
      createdMs: BigInt(clock.now()),
      stores: contents.map((content, at) => this.#describe(family[at]!, content)),
      peers: reach.addressList(top),
      missing,
    };
    return { header, parts, batches: batchesOf(contents), signer, warnings };
  }

  /** Remembers that an export with everything in these stores has been sent to its end. */
  async noteBackup(parts: readonly ExportedPart[], createdMs: number): Promise<void> {
    const { catalog, inventory } = this.#options;
    const entries = parts.flatMap(({ store }) => catalog.entryOf(store) ?? []);
    await Promise.all(entries.map(({ row }) => inventory.putBackupMs(row.id, createdMs)));
  }

  /** Returns 0 if the store is in no backup. */
  lastBackupMs(id: StoreId): number {
    return this.#options.inventory.backupMs(id);
  }

  /** Resolves at a moment when all states are complete, so that they know their files. */
  async #openFiles(top: Store): Promise<Map<Store, StoreFiles | undefined>> {
    const opened = new Map<Store, StoreFiles | undefined>();
    for (;;) {
      const { open } = familyOf(this.#options.catalog, top);
      const next = open.find(({ store }) => !opened.has(store) || store.gate.find("rebuilding"))?.store;
      if (next === undefined) return opened;
      await next.state?.rebuilt();
      opened.set(next, next.type.files && (await this.#options.files?.of(next)));
    }
  }

  /** Throws if a store with data is not open, because a repair may bring it back. */
  #missingIn({ open, closed: [closed], absent }: Family): string[] {
    const { catalog, holdings } = this.#options;
    if (closed !== undefined)
      throw new LatticeError(
        "failed-precondition",
        reason`the child store "${closed.path}" is not open: ${closed.problem}`,
      );
    const partial = open.flatMap(({ store, path }) => {
      const { isReturning, isRecovering } = catalog.entryOf(store)!.row;
      if (isReturning === true || isRecovering || holdings.isBehind(store))
        return `writes in "${path}" that have not reached the exporting node yet`;
      const isPaused = store.gate.find("needs-update") && store.type.files !== undefined;
      return isPaused ? `newer files in "${path}", which needs a newer Lattice` : [];
    });
    return [
      ...absent.map(({ path }) => `the store "${path}", which is not on the exporting node`),
      ...partial,
    ];
  }

  #describe(store: Store, { tips, base, count }: ExportContent): daemon.ExportedStore {
    const { catalog } = this.#options;
    const { intention, signature } = store.history.genesis;
    return {
      genesis: intention.body,
      genesisSignature: signature,
      name: catalog.nameOf(catalog.entryOf(store)!),
      tips: tips.map(({ author, seq, id }) => ({ author, seq: BigInt(seq), id })),
      base: [...base],
      intentionCount: BigInt(count),
      files: new Uint8Array(0),
    };
  }
}

function assertNotAhead({ history: { local, unsent } }: Store): void {
  if (unsent.isEmpty) return;
  const waitMs = unsent.waitMs(idTimestamp(local.ownTip().id));
  if (waitMs <= 0) return;
  throw new LatticeError(
    "failed-precondition",
    reason`some writes are dated ${durationText(waitMs + FUTURE_MS_MAX)} ahead, and an export makes that final: correct the clock and connect to a member, or ${advice("accept-ahead", "accept the dates")}`,
  );
}

/** Returns ids that every node has that has imported the file with this header. */
function heldBy(header: daemon.ExportHeader | undefined, store: Store): IntentionId[] {
  const tips = (header && findStore(header, store))?.tips ?? [];
  return tips.map(({ id }) => id as IntentionId).filter(({ length }) => length === ID_BYTES);
}

function findStore({ stores }: daemon.ExportHeader, { history }: Store): daemon.ExportedStore | undefined {
  const { body } = history.genesis.intention;
  return stores.find(({ genesis }) => equalBytes(genesis, body));
}

async function* batchesOf(contents: readonly ExportContent[]): AsyncIterable<daemon.ExportBatch> {
  for (const [storeIndex, content] of contents.entries()) {
    for await (const items of content.batches()) {
      const signatures = items.map(({ signature }) => signature ?? NO_SIGNATURE);
      yield { storeIndex, bodies: items.map(({ body }) => body), signatures, chunks: [] };
    }
  }
}
