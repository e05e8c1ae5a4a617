/**
 * Reads a store and all stores below it for an export file (docs/internals/formats.md). Service.
 *
 * Invariants
 *  1. An export shows all its stores at the same moment, so the root has the members that its children need.
 *  2. Exported writes count as offered, on disk, before any of them leaves. They are never redated afterwards.
 *  3. The header names everything that the export lacks. It leaves out destroyed children, which nobody misses.
 *  4. The snapshot and the writes of a store come from one log. If a switch replaces that log, the export fails.
 */
import {
  advice,
  compareBytes,
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  ID_BYTES,
  idTimestamp,
  LatticeError,
  reason,
  type Clock,
  type Signer,
  type StoreId,
} from "@lattice/model";
import type { Files, Reference, StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { blockError, cipherOf, toExportedTip, toTip, type ExportContent } from "@lattice/kernel/internal";
import type { daemon } from "@lattice/proto";
import { familyOf, type Family, type OpenPart } from "../../copies/custody/family.ts";
import type { PartialJoins } from "../../copies/custody/partial-joins.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Listings } from "../../../stores/listings.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import type { Pruning } from "../pruning/pruning.ts";
import type { Reach } from "../../../reach/reach.ts";
import { holdsExport } from "./exported-tips.ts";

interface ExporterOptions {
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly holdings: Holdings;
  readonly partialJoins: PartialJoins;
  readonly files?: Files | undefined;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly reach: Reach;
  readonly repairs: Repairs;
  readonly listings: Listings;
  readonly pruning: Pruning;
}

interface ExportOptions extends Pick<daemon.ExportRequest, "since" | "acceptAhead" | "replaces"> {
  readonly signal: AbortSignal;
}

interface Export {
  readonly header: daemon.ExportHeader;
  /** In the order of the header. */
  readonly parts: readonly ExportedPart[];
  readonly batches: AsyncIterable<daemon.ExportBatch>;
  readonly signer: Signer;
  readonly warnings: string[];
  /** Throws if a switch has closed one of the stores. That is then the cause of any other error. */
  readonly assertNotSwitched: () => void;
}

export interface ExportedPart extends OpenPart {
  readonly files: StoreFiles | undefined;
  /** The files that the state referred to at the moment of the export. */
  readonly references: readonly Reference[];
}

interface ListedFamily extends Family {
  readonly unlisted: readonly OpenPart[];
}

/** What the file has of one store. */
interface Selection {
  readonly store: Store;
  readonly content: ExportContent;
  readonly window: daemon.ExportedWindow | undefined;
}

const NOTHING = new Uint8Array(0);

export class Exporter {
  readonly #options: ExporterOptions;

  constructor(options: ExporterOptions) {
    this.#options = options;
  }

  /** Fixes the content of an export. Later writes are not part of it. */
  async begin(top: Store, { since, acceptAhead, replaces, signal }: ExportOptions): Promise<Export> {
    const { catalog, signer, clock, reach, repairs } = this.#options;
    const warnings: string[] = [];
    const files = await this.#openFiles(top);
    const whole = this.#listedFamilyOf(top);
    const parts = whole.open.map((part) => {
      const opened = files.get(part.store);
      const references = opened?.references() ?? [];
      // The order of the state would tell that of the keys.
      if (cipherOf(top)) references.sort((a, b) => compareBytes(a.file.hash, b.file.hash));
      return { ...part, files: opened, references };
    });
    const family = parts.map(({ store }) => store);
    const missing = this.#missingIn(whole);
    if (since !== undefined && findStore(since, top) === undefined)
      throw new LatticeError(
        "invalid-argument",
        "the earlier export is of another store: choose an export of this one",
      );
    if (replaces !== undefined && !holdsExport(catalog, replaces))
      throw new LatticeError(
        "conflict",
        "the export to replace has writes that this node lacks: import it first, or keep both",
      );
    if (!acceptAhead) family.forEach(assertNotAhead);
    if (top.parent !== undefined)
      warnings.push(
        "only a node that has the parent store can import this file; for a backup, export the root store",
      );
    const assertNotSwitched = (): void => {
      const switched = parts.find(({ store }) => repairs.isReplaced(store));
      if (switched === undefined) return;
      const text = `"${switched.path}" was pruned or rebuilt during the export: export again`;
      throw new LatticeError("unavailable", text);
    };
    try {
      const selections = await Promise.all(family.map((store) => select(store, since)));
      for (const { content } of selections) await content.leaveOutBase(signal);
      const header = {
        exporter: signer.publicKey,
        createdMs: BigInt(clock.now()),
        stores: selections.map((selection) => this.#describe(selection)),
        peers: reach.addressList(top),
        missing,
      };
      return { header, parts, batches: batchesOf(selections), signer, warnings, assertNotSwitched };
    } finally {
      assertNotSwitched();
    }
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

  /** No node could import a copy that its parent does not list yet, so the export leaves it out. */
  #listedFamilyOf(top: Store): ListedFamily {
    const { catalog, listings } = this.#options;
    const { open, closed, absent } = familyOf(catalog, top);
    const unlisted = open.filter(({ store }) => store !== top && listings.isUnlisted(store));
    const leftOut = new Set(unlisted.flatMap(({ store }) => [store, ...catalog.below(store)]));
    return { open: open.filter(({ store }) => !leftOut.has(store)), closed, absent, unlisted };
  }

  /** Resolves at a moment when all states are complete, so that they know their files. */
  async #openFiles(top: Store): Promise<Map<Store, StoreFiles | undefined>> {
    const opened = new Map<Store, StoreFiles | undefined>();
    const { catalog, files, repairs } = this.#options;
    for (;;) {
      const switching = repairs.whenAllSwitched();
      if (switching !== undefined) {
        await switching;
        continue;
      }
      const { open } = familyOf(catalog, top);
      const next = open.find(({ store }) => !opened.has(store) || store.gate.find("rebuilding"))?.store;
      if (next === undefined) return opened;
      await repairs.acrossSwitches(next, async (store) => {
        await store.state?.rebuilt();
        opened.set(store, store.type.files && (await files?.of(store)));
      });
    }
  }

  /** Throws if a store with data is not open, because a repair may bring it back. */
  #missingIn({ open, closed: [closed], absent, unlisted }: ListedFamily): string[] {
    const { catalog, holdings, pruning, partialJoins } = this.#options;
    if (closed !== undefined)
      throw new LatticeError(
        "failed-precondition",
        reason`the child store "${closed.path}" is not open: ${closed.problem}`,
      );
    if (open.some(({ store }) => store.gate.find("importing"))) throw blockError({ kind: "importing" });
    const partial = open.flatMap(({ store, path }) => {
      const { isReturning, isRecovering } = catalog.entryOf(store)!.row;
      const gap = pruning.gapOf(store);
      if (gap === "archived-writes")
        return `writes in "${path}" that are only in the exporting node's archives`;
      if (isReturning === true || isRecovering || holdings.isBehind(store) || partialJoins.isPartial(store))
        return `writes in "${path}" that have not reached the exporting node yet`;
      if (store.gate.find("locked") && store.type.files)
        return `the files of writes in "${path}" whose key is missing`;
      if (gap === "checkpoint")
        return `the checkpoint of "${path}", which has not reached the root store yet`;
      const isPaused = store.gate.find("needs-update") && store.type.files !== undefined;
      return isPaused ? `newer files in "${path}", which needs a newer Lattice` : [];
    });
    return [
      ...absent.map(({ path }) => `the store "${path}", which is not on the exporting node`),
      ...unlisted.map(({ path }) => `the copy "${path}", which its parent does not list yet`),
      ...partial,
    ];
  }

  #describe({ store, content: { tips, base, count }, window }: Selection): daemon.ExportedStore {
    const { catalog } = this.#options;
    const { intention, signature } = store.history.genesis;
    return {
      genesis: intention.body,
      genesisSignature: signature,
      name: cipherOf(store) ? "" : catalog.nameOf(catalog.entryOf(store)!),
      tips: tips.map(toExportedTip),
      base: window?.base.map(({ id }) => id) ?? [...base],
      intentionCount: BigInt(count),
      files: new Uint8Array(0),
      ...(window && { window }),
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

/** Every node that has imported the file with the header `since` has its tips and its snapshot. */
async function select(store: Store, since: daemon.ExportHeader | undefined): Promise<Selection> {
  const { history } = store;
  const earlier = since && findStore(since, store);
  const { name = NOTHING, snapshot = NOTHING } = history.snapshot?.ref ?? {};
  // Another checkpoint may cover less than the earlier one, so the store then starts again in full.
  const isContinued = earlier !== undefined && equalBytes(earlier.window?.checkpoint ?? NOTHING, name);
  const held = isContinued ? earlier.tips.filter(({ id }) => id.length === ID_BYTES).map(toTip) : [];
  const covered = history.snapshot?.coverage.tips() ?? [];
  const base = isContinued ? [...held.filter(({ id }) => history.has(id)), ...covered] : [];
  const window = {
    checkpoint: name,
    snapshot,
    partCount: isContinued ? 0 : (history.snapshot?.partCount ?? 0),
    covered: covered.map(toExportedTip),
    base: base.map(toExportedTip),
  };
  const content = await history.local.export(held.map(({ id }) => id));
  return { store, content, window: history.windowMs === undefined ? undefined : window };
}

function findStore({ stores }: daemon.ExportHeader, { history }: Store): daemon.ExportedStore | undefined {
  const { body } = history.genesis.intention;
  return stores.find(({ genesis }) => equalBytes(genesis, body));
}

async function* batchesOf(selections: readonly Selection[]): AsyncIterable<daemon.ExportBatch> {
  for (const [storeIndex, { store, content, window }] of selections.entries()) {
    for (let index = 0; index < (window?.partCount ?? 0); index++) {
      const snapshotPart = { index, data: partOf(store, index) };
      yield { storeIndex, bodies: [], signatures: [], chunks: [], snapshotPart };
      await store.turn();
    }
    for await (const items of content.batches()) {
      const signatures = items.map(({ signature }) => signature ?? NOTHING);
      yield { storeIndex, bodies: items.map(({ body }) => body), signatures, chunks: [] };
    }
  }
}

function partOf({ history }: Store, index: number): Uint8Array {
  try {
    return history.snapshot!.part(index);
  } catch (cause) {
    if (LatticeError.from(cause).code !== "corrupt") throw cause;
    const text = reason`the snapshot in log.db is damaged: ${advice("rebuild", "rebuild the store")}, then export again`;
    throw new LatticeError("corrupt", text, { cause });
  }
}
