/**
 * Takes in the content of export files (docs/internals/formats.md). Service.
 *
 * A file is trusted no more than a peer: its intentions get the same verdicts. But no later sync brings back what
 * a store drops, so an import fails as soon as one intention is not accepted. Each call can be repeated.
 *
 * It restores all children of the file, wanted here or not, except those that are destroyed. A store that damage
 * keeps closed counts as one that this node lacks.
 *
 * If a store cannot get what the file's snapshot covers, the import leaves out that store and the children that it does not
 * list, restores the others, and then fails.
 */
import {
  advice,
  bytesKey,
  decodeIntention,
  equalBytes,
  formatStoreId,
  LatticeError,
  reason,
  sha256,
  SIGNATURE_BYTES,
  storeIdOf,
  type Hash,
  type Intention,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Files } from "@lattice/files";
import { parseGenesis, verifyGenesis, type Offered, type Store } from "@lattice/kernel";
import { cipherOf, splitTypeName } from "@lattice/kernel/internal";
import type { daemon, weaver } from "@lattice/proto";
import { isAddressBook } from "@lattice/sync";
import { mayBeWitnessed } from "@lattice/systemstore";
import type { Connector } from "../../../sessions/connector.ts";
import { IMPORT_STEP_BYTES, IMPORT_STEP_COUNT } from "../../../limits.ts";
import { riskText } from "../../copies/custody/risk.ts";
import { holdsAll, holdsBase } from "./exported-tips.ts";
import { SnapshotImports, type SnapshotImportsOptions } from "./snapshot-imports.ts";
import type { Features, NodeFeature } from "../../../feature.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import { filePrefix, filePrefixes } from "./file-prefixes.ts";
import { cutCreation } from "../../membership/members/cut-creation.ts";
import type { Rebuilds } from "../recovery/rebuilds.ts";
import type { Returns } from "../recovery/returns.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import type { Stores } from "../../../stores/stores.ts";

interface ImporterOptions extends SnapshotImportsOptions {
  readonly features: Features;
  readonly repairs: Repairs;
  readonly stores: Stores;
  readonly adoption: Adoption;
  readonly membership: Membership;
  readonly rebuilds: Rebuilds;
  readonly returns: Returns;
  readonly reach: Reach;
  readonly connector: Connector;
  readonly files?: Files | undefined;
}

export class Importer implements NodeFeature {
  readonly #options: ImporterOptions;
  /** The children that were left out. Their own children can be recognized only by this. */
  readonly #destroyed = new Set<string>();
  /** For each store with an unfinished import, by id: how far the file has this node's own chain. */
  readonly #ownSeqs = new Map<string, number>();
  readonly #snapshots: SnapshotImports;

  constructor(options: ImporterOptions) {
    this.#options = options;
    this.#snapshots = new SnapshotImports(options);
  }

  /** Keeps this node from writing until the file's part of its own chain is in. A switch opens a new `Store`, which needs that claim again. */
  attach(store: Store): void {
    const seq = this.#ownSeqs.get(bytesKey(store.id));
    if (seq !== undefined) store.ownChain.claim("import", seq);
  }

  /** Throws if this node lacks something that the file builds on. Changes nothing. */
  check(header: daemon.ExportHeader): void {
    const top = topOf(header);
    const parent = this.#parentOf(top);
    if (this.#isDestroyed(top)) throw destroyed(top);
    if (parent !== undefined) this.#checkChild(top, parent);
    const known = this.#options.catalog.byGenesis(sha256(top.genesis));
    // The children of a lost root open once the import has brought it back.
    const isLost = parent === undefined && (known?.isDamaged || known?.row.isRestoring);
    for (const target of header.stores) {
      if (this.#isDestroyed(target)) continue;
      this.#options.stores.type(splitTypeName(genesisOf(target).storeType).type);
      const store = isLost && target !== top ? undefined : this.#find(sha256(target.genesis));
      if (holdsBase(store, target)) continue;
      throw new LatticeError(
        "failed-precondition",
        `it continues an earlier export of ${labelOf(top)} that this node lacks: import that one first, or give all files in one command`,
      );
    }
  }

  /** The export of a child store lacks its creation and the admissions of its authors, which are in the stores above. */
  #checkChild(top: daemon.ExportedStore, parent: Store): void {
    const root = this.#options.catalog.rootOf(parent)?.store;
    if (root === undefined || [root, parent].some(({ gate }) => gate.find("rebuilding"))) return;
    const hash = sha256(top.genesis);
    if (this.#find(hash) === undefined && !lists(parent, hash)) throw unlisted(top);
    const { checkpoint } = top.window ?? {};
    if (checkpoint?.length && !this.#options.pruning.hasCheckpoint(root, hash, checkpoint))
      throw new LatticeError(
        "failed-precondition",
        `this node does not know the checkpoint of ${labelOf(top)}: sync the root store, or import an export of it`,
      );
    if (top.tips.every(({ author }) => mayBeWitnessed(root.system, author as PubKey))) return;
    throw new LatticeError(
      "failed-precondition",
      `this node does not know all writers of ${labelOf(top)}: sync the root store, or import an export of it`,
    );
  }

  /** Returns how many intentions were new. They are on disk. */
  async add(target: daemon.ExportedStore, batch: daemon.ExportBatch, signal: AbortSignal): Promise<number> {
    const { repairs, returns } = this.#options;
    const opened = await this.#open(target);
    if (opened === undefined) return 0;
    let newCount = 0;
    await repairs.acrossSwitches(opened, async (store) => {
      await this.#prepare(store, target);
      if (batch.snapshotPart !== undefined) {
        if (target.window === undefined) throw invalid("a snapshot has no checkpoint");
        return await this.#snapshots.add(store, target.window, batch.snapshotPart);
      }
      if (this.#refusalOf(store, target) !== undefined) return;
      for (const step of stepsOf(batch)) {
        await store.turn();
        signal.throwIfAborted();
        newCount += await ingestAll(store, step);
      }
      if (batch.chunks.length > 0) await this.#addChunks(store, target, batch.chunks);
      if (holdsAll(store, target.tips)) await returns.noteRestored(store);
    });
    return newCount;
  }

  async #prepare(store: Store, target: daemon.ExportedStore): Promise<void> {
    const hasOwnWrites = !holdsAll(store, ownTipsIn(target, store));
    const { restores } = this.#options;
    await restores.noteBatch(store, { hasOwnWrites });
    if (!holdsAll(store, target.tips)) await restores.notePartial(store, { hasOwnWrites });
    await store.history.unsent.noteExported();
    // A write before the rest of this node's own chain has arrived would fork it.
    this.#ownSeqs.set(bytesKey(store.id), ownSeqIn(target, store));
    this.attach(store);
  }

  /** A file from before an erasure must not put erased content back on the disk. */
  async #addChunks(
    store: Store,
    { window }: daemon.ExportedStore,
    chunks: readonly Uint8Array[],
  ): Promise<void> {
    const { files, pruning } = this.#options;
    const erasureOf = (name: Uint8Array | undefined): number => pruning.checkpoint(store, name)?.erasure ?? 0;
    const onlyUsed = erasureOf(store.history.snapshot?.ref.name) > erasureOf(window?.checkpoint);
    await files?.restore(store, chunks, { onlyUsed });
  }

  #refusalOf(store: Store, target: daemon.ExportedStore): LatticeError | undefined {
    const why = this.#snapshots.refusal(store, target.window);
    if (why === undefined) return undefined;
    return new LatticeError(
      "failed-precondition",
      reason`${labelOf(target)} was not imported, because ${why}`,
    );
  }

  /** Throws unless this node has everything that the exporter had. */
  async finish(header: daemon.ExportHeader): Promise<{ entry: Entry; warnings: Reason[] }> {
    const { catalog, reach, restores, repairs, stores } = this.#options;
    const top = await this.#open(topOf(header));
    if (top === undefined) {
      const target = topOf(header);
      throw this.#isDestroyed(target) ? destroyed(target) : unlisted(target);
    }
    const refusals: (() => LatticeError)[] = [];
    const notes: Reason[] = header.missing.map((text) => `the export lacks ${text}`);
    const isMember = top.roster.can(top.author, "read");
    // With this node as their reporter, addresses from the file never replace known ones.
    if (isMember)
      reach.learn(top, header.peers.filter(isAddressBook), { reporter: top.author, scope: "machine" });
    for (const target of header.stores) {
      const store = await this.#open(target);
      if (store === undefined) {
        if (this.#isDestroyed(target)) notes.push(`${labelOf(target)} is destroyed, so it is left out`);
        else refusals.push(() => unlisted(target));
        continue;
      }
      await repairs.acrossSwitches(store, async (now) => {
        this.#ownSeqs.delete(bytesKey(now.id));
        now.ownChain.dropClaim("import");
        const refusal = this.#refusalOf(now, target);
        // A store that has refused the file is as it was before.
        if (refusal !== undefined && now.history.local.summary().count > 1)
          await stores.noteWhole(now, "import");
        if (refusal === undefined) notes.push(...(await this.#finishStore(now, target)));
        // A sync can make this node a member before the import ends, which changes the advice.
        else refusals.push(() => (now.isOpen && this.#refusalOf(now, target)) || refusal);
      });
    }
    await restores.noteImported(top);
    if (refusals.length > 0) throw refusals[0]!();
    const warnings = await repairs.acrossSwitches(top, async (now) => this.#warningsAfter(header, now));
    return { entry: catalog.entryOf(top)!, warnings: [...notes, ...warnings] };
  }

  async #finishStore(store: Store, target: daemon.ExportedStore): Promise<Reason[]> {
    const { connector, features, returns, pruning, stores } = this.#options;
    if (!holdsAll(store, target.tips)) throw invalid(`some writes of ${labelOf(target)} are missing`);
    await stores.noteWhole(store);
    await returns.noteRestored(store);
    await features.emit("onImported", store);
    connector.retryNow(store);
    return [
      ...(await this.#filesLeftOut(store, target)),
      ...pruning.findings(store).map((finding) => reason`${labelOf(target)}: ${finding}`),
    ];
  }

  /** An earlier export may have brought only files, so that no missing write shows a gap in the chain. */
  async #filesLeftOut(store: Store, { files: prefixes }: daemon.ExportedStore): Promise<string[]> {
    const { catalog, files: all } = this.#options;
    const files = prefixes.length === 0 ? undefined : await all?.ifUsed(store);
    if (files === undefined) return [];
    await store.state?.rebuilt();
    const named = filePrefixes(prefixes);
    const { files: listed } = await files.status();
    const lacked = listed.filter(({ file, isHere }) => !isHere && named.has(filePrefix(file)));
    if (lacked.length === 0) return [];
    const what = riskText({ path: catalog.pathOf(catalog.entryOf(store)!), kind: "files", files: lacked });
    return [`this node lacks ${what}, which an earlier export contains: import all exports of the chain`];
  }

  #warningsAfter({ exporter }: daemon.ExportHeader, store: Store): Reason[] {
    const { membership, connector } = this.#options;
    if (cipherOf(store) && !store.roster.wasAdmitted(store.author))
      return [
        reason`the store is encrypted, and this node is not a member: to read it, ${advice("recover", "recover with a member's phrase")}, or ${advice("import-identity", "import the identity of a member")} on an empty data directory`,
      ];
    if (!store.roster.can(store.author, "read"))
      return [
        reason`this node is not a member, so it can only read the store: join with an invite, or ${advice("copy-store", "make a copy of your own")}`,
      ];
    const isCutOff = membership.peersOf(store).length > 0 && connector.sessions(store).length === 0;
    if (!isCutOff || !store.roster.can(store.author, "write") || !equalBytes(exporter, store.author))
      return [];
    return [
      reason`other members may have later writes of this node: ${advice("sync", "sync the store")} before you write`,
    ];
  }

  /** Adds the store if this node lacks it. Returns undefined for a child that is destroyed, or that no store here lists. */
  async #open(target: daemon.ExportedStore): Promise<Store | undefined> {
    const { stores, adoption, repairs } = this.#options;
    await repairs.whenAllSwitched();
    const hash = sha256(target.genesis);
    if (this.#find(hash) !== undefined) return this.#find(hash);
    if (this.#isDestroyed(target)) return undefined;
    stores.type(splitTypeName(genesisOf(target).storeType).type);
    const parentHash = genesisOf(target).parent as Hash;
    if (parentHash.length > 0 && this.#find(parentHash) === undefined) return undefined;
    const parent = this.#parentOf(target);
    await parent?.state?.rebuilt();
    if (this.#isDestroyed(target)) return undefined;
    await this.#options.rebuilds.restore(hash, offeredGenesis(target));
    if (parent === undefined)
      await stores.begin(offeredGenesis(target), { inviter: undefined, partial: "import" });
    else if (lists(parent, hash)) await adoption.adopt(parent, offeredGenesis(target));
    return this.#find(hash);
  }

  /** Whether the target is a child that this node lacks, and that is destroyed or lies below such a one. */
  #isDestroyed(target: daemon.ExportedStore): boolean {
    const { catalog } = this.#options;
    const hash = sha256(target.genesis);
    const parentHash = genesisOf(target).parent as Hash;
    if (catalog.byGenesis(hash) !== undefined) return false;
    const parent = catalog.byGenesis(parentHash);
    const isDestroyed = parent
      ? catalog.isDestroyed(hash, parent.row)
      : this.#destroyed.has(bytesKey(parentHash));
    if (isDestroyed) this.#destroyed.add(bytesKey(hash));
    return isDestroyed;
  }

  /** Returns undefined for a root store. */
  #parentOf(target: daemon.ExportedStore): Store | undefined {
    const { parent } = genesisOf(target);
    if (parent.length === 0) return undefined;
    const store = this.#find(parent as Hash);
    if (store !== undefined) return store;
    throw new LatticeError(
      "failed-precondition",
      `${labelOf(target)} is a child of a store that this node lacks: import an export of the root store`,
    );
  }

  #find(genesisHash: Hash): Store | undefined {
    const entry = this.#options.catalog.byGenesis(genesisHash);
    if (entry === undefined || entry.store !== undefined || entry.isDamaged) return entry?.store;
    throw new LatticeError("failed-precondition", reason`the store is not open: ${entry.problem}`);
  }
}

/** Cuts a batch after signatures, so that each step proves itself. */
function* stepsOf({ bodies, signatures }: daemon.ExportBatch): Iterable<Offered[]> {
  let step: Offered[] = [];
  let bytes = 0;
  for (const [at, body] of bodies.entries()) {
    const signature = signatures[at]?.length === SIGNATURE_BYTES ? signatures[at] : undefined;
    step.push({ body, signature });
    bytes += body.length;
    if (signature === undefined || (step.length < IMPORT_STEP_COUNT && bytes < IMPORT_STEP_BYTES)) continue;
    yield step;
    step = [];
    bytes = 0;
  }
  if (step.length > 0) yield step;
}

async function ingestAll(store: Store, offered: readonly Offered[]): Promise<number> {
  const { history } = store;
  const intentions = offered.map(decodeOffered);
  const isMissing = (intention: Intention): boolean => !history.holds(intention);
  await history.noteHeldElsewhere(intentions);
  const fresh = intentions.filter(isMissing);
  if (fresh.length === 0) return 0;
  const [rejection] = (await store.ingest(offered)).rejectedByReason.keys();
  if (rejection !== undefined) throw invalid(`a write is invalid (${rejection})`);
  if (!fresh.some(isMissing)) return fresh.length;
  // The admission of an author may not be applied yet.
  await store.state?.rebuilt();
  await store.reconsider();
  const held = fresh.filter(isMissing);
  if (held.length === 0) return fresh.length;
  // The others of its group only wait for the signed one.
  const signed = intentions.find((each, at) => offered[at]!.signature !== undefined && isMissing(each));
  throw new LatticeError(
    "failed-precondition",
    `the import stopped at a write that this node holds back: ${history.floating.reason(signed ?? held[0]!)}; correct the clock or sync the root store, then import again`,
  );
}

function decodeOffered({ body }: Offered): Intention {
  const intention = decodeIntention(body);
  if (typeof intention === "string") throw invalid(`a write is invalid (${intention})`);
  return intention;
}

function topOf({ stores: [top] }: daemon.ExportHeader): daemon.ExportedStore {
  if (top === undefined) throw invalid("the header lists no store");
  return top;
}

function genesisOf(target: daemon.ExportedStore): weaver.Genesis {
  try {
    return parseGenesis(verifyGenesis(offeredGenesis(target), sha256(target.genesis)));
  } catch {
    throw invalid("the genesis of a store is invalid");
  }
}

function offeredGenesis({ genesis, genesisSignature }: daemon.ExportedStore): Offered {
  return { body: genesis, signature: genesisSignature };
}

function ownSeqIn(target: daemon.ExportedStore, store: Store): number {
  return ownTipsIn(target, store).reduce((greatest, { seq }) => Math.max(greatest, Number(seq)), 0);
}

function ownTipsIn({ tips }: daemon.ExportedStore, store: Store): daemon.ExportedStore["tips"] {
  return tips.filter(({ author }) => equalBytes(author, store.author));
}

function labelOf({ name, genesis }: daemon.ExportedStore): string {
  return name === "" ? `store ${formatStoreId(storeIdOf(sha256(genesis)))}` : `"${name}"`;
}

function lists({ system }: Store, child: Hash): boolean {
  return system.child(child) !== undefined || cutCreation(system, child) !== undefined;
}

function unlisted(target: daemon.ExportedStore): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `the parent store does not list ${labelOf(target)} yet: import an export of the root store`,
  );
}

function destroyed(top: daemon.ExportedStore): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${labelOf(top)} is destroyed: to read it, import an earlier export of its root into an empty data directory`,
  );
}

function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", `${what}: export the store again`);
}
