/**
 * Takes in the content of export files (docs/backup.md). Service.
 *
 * A file is trusted no more than a peer: its intentions get the same verdicts. But no later sync brings back what
 * a store drops, so an import fails as soon as one intention is not accepted. Each call can be repeated.
 *
 * It restores all children of the file, wanted here or not, except those that are destroyed.
 */
import {
  bytesKey,
  decodeIntention,
  equalBytes,
  formatStoreId,
  ID_BYTES,
  LatticeError,
  sha256,
  SIGNATURE_BYTES,
  storeIdOf,
  type Hash,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import type { Files } from "@lattice/files";
import { parseGenesis, verifyGenesis, type Offered, type Store } from "@lattice/kernel";
import type { daemon, weaver } from "@lattice/proto";
import { isAddressBook } from "@lattice/sync";
import { mayWrite, Role } from "@lattice/systemstore";
import type { Connector } from "./connector.ts";
import { IMPORT_STEP_BYTES, IMPORT_STEP_COUNT } from "./limits.ts";
import { riskText } from "./custody/risk.ts";
import { filePrefix, filePrefixes } from "./file-prefixes.ts";
import { cutCreation } from "./members/cut-creation.ts";
import type { Membership } from "./membership.ts";
import type { Reach } from "./reach/reach.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

interface ImporterOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
  readonly reach: Reach;
  readonly connector: Connector;
  readonly files?: Files | undefined;
}

export class Importer {
  readonly #options: ImporterOptions;
  /** The children that were left out. Their own children can be recognized only by this. */
  readonly #destroyed = new Set<string>();

  constructor(options: ImporterOptions) {
    this.#options = options;
  }

  /** Throws if this node lacks something that the file builds on. Changes nothing. */
  check(header: daemon.ExportHeader): void {
    const top = topOf(header);
    this.#parentOf(top);
    for (const target of header.stores) {
      if (this.#isDestroyed(target)) continue;
      this.#options.stores.type(genesisOf(target).storeType);
      const store = this.#find(sha256(target.genesis));
      if (target.base.every((id) => store !== undefined && holds(store, id))) continue;
      throw new LatticeError(
        "failed-precondition",
        `it continues an earlier export of ${labelOf(top)} that this node lacks: import that one first, or give all files in one command`,
      );
    }
  }

  /** Returns how many intentions were new. They are on disk. */
  async add(target: daemon.ExportedStore, batch: daemon.ExportBatch, signal: AbortSignal): Promise<number> {
    const store = await this.#open(target);
    if (store === undefined) return 0;
    await store.noteExported();
    // A write before the rest of this node's own chain has arrived would fork it.
    store.replica.noteOwnSeqElsewhere(store.author, ownSeqIn(target, store));
    let newCount = 0;
    for (const step of stepsOf(batch)) {
      await store.turn();
      signal.throwIfAborted();
      newCount += await ingestAll(store, step);
    }
    if (batch.chunks.length > 0) await this.#options.files?.restore(store, batch.chunks);
    return newCount;
  }

  /** Throws unless this node has everything that the exporter had. */
  async finish(header: daemon.ExportHeader): Promise<{ entry: Entry; warnings: string[] }> {
    const { catalog, membership, reach, connector } = this.#options;
    const top = await this.#open(topOf(header));
    if (top === undefined)
      throw new LatticeError(
        "failed-precondition",
        `${labelOf(topOf(header))} is destroyed: to read it, import an earlier export of its root into an empty data directory`,
      );
    const notes = header.missing.map((text) => `the export lacks ${text}`);
    const isMember = membership.of(top).roleNow(top.author) !== Role.UNSPECIFIED;
    // With this node as the teller, addresses from the file never replace known ones.
    if (isMember)
      reach.learn(top, header.peers.filter(isAddressBook), { teller: top.author, scope: "machine" });
    for (const target of header.stores) {
      const store = await this.#open(target);
      if (store === undefined) {
        notes.push(`${labelOf(target)} is destroyed, so it is left out`);
        continue;
      }
      store.replica.forgetPeer(store.author);
      if (!target.tips.every(({ id }) => holds(store, id)))
        throw invalid(`some writes of ${labelOf(target)} are missing`);
      connector.retryNow(store);
      notes.push(...(await this.#filesLeftOut(store, target)));
    }
    return { entry: catalog.entryOf(top)!, warnings: [...notes, ...this.#warningsAfter(header, top)] };
  }

  /** An earlier export may have brought only files, so that no missing write shows a gap in the chain. */
  async #filesLeftOut(store: Store, { files: prefixes }: daemon.ExportedStore): Promise<string[]> {
    const { catalog, files: all } = this.#options;
    const files = prefixes.length === 0 ? undefined : await all?.ifUsed(store);
    if (files === undefined) return [];
    await store.rebuilt();
    const named = filePrefixes(prefixes);
    const { files: listed } = await files.status();
    const lacked = listed.filter(({ file, isHere }) => !isHere && named.has(filePrefix(file)));
    if (lacked.length === 0) return [];
    const what = riskText({ path: catalog.pathOf(catalog.entryOf(store)!), kind: "files", files: lacked });
    return [`this node lacks ${what}, which an earlier export contains: import all exports of the chain`];
  }

  #warningsAfter({ exporter }: daemon.ExportHeader, store: Store): string[] {
    const { membership, connector } = this.#options;
    const role = membership.of(store).roleNow(store.author);
    if (role === Role.UNSPECIFIED)
      return [
        'this node is not a member, so it can only read the store: join with an invite, or make your own with "store copy NAME"',
      ];
    const isCutOff = membership.peersOf(store).length > 0 && connector.sessions(store).length === 0;
    if (!isCutOff || !mayWrite(role) || !equalBytes(exporter, store.author)) return [];
    return ['other members may have later writes of this node: run "store sync" before you write'];
  }

  /** Adds the store if this node lacks it. Returns undefined if it is a destroyed child. */
  async #open(target: daemon.ExportedStore): Promise<Store | undefined> {
    const { stores } = this.#options;
    const hash = sha256(target.genesis);
    if (this.#find(hash) !== undefined) return this.#find(hash);
    if (this.#isDestroyed(target)) return undefined;
    stores.type(genesisOf(target).storeType);
    const parent = this.#parentOf(target);
    await parent?.rebuilt();
    if (this.#isDestroyed(target)) return undefined;
    if (parent === undefined) await stores.begin(offeredGenesis(target), { inviter: undefined });
    else if (parent.system.child(hash) !== undefined || cutCreation(parent.system, hash) !== undefined)
      await stores.adopt(parent, offeredGenesis(target));
    const store = this.#find(hash);
    if (store !== undefined) return store;
    throw new LatticeError(
      "failed-precondition",
      `the parent store does not list ${labelOf(target)} yet: import an export of the root store`,
    );
  }

  /** Whether the target is a child that this node lacks, and that is destroyed or lies below such a one. */
  #isDestroyed(target: daemon.ExportedStore): boolean {
    const { catalog } = this.#options;
    const [hash, parentHash] = [sha256(target.genesis), genesisOf(target).parent as Hash];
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
    if (entry === undefined || entry.store !== undefined) return entry?.store;
    throw new LatticeError("failed-precondition", `the store is not open: ${entry.problem}`);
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
  const { log, replica } = store;
  const intentions = offered.map(decodeOffered);
  const isMissing = ({ id }: Intention): boolean => !log.has(id);
  // This log is an older copy of the one that made the file.
  if (
    replica.offered.unoffered !== undefined &&
    intentions.some(({ id }) => log.has(id) && !replica.offered.has(id))
  )
    await store.releaseAll();
  const fresh = intentions.filter(isMissing);
  if (fresh.length === 0) return 0;
  const [rejection] = (await store.ingest(offered)).rejectedByReason.keys();
  if (rejection !== undefined) throw invalid(`a write is invalid (${rejection})`);
  if (!fresh.some(isMissing)) return fresh.length;
  // The admission of an author may not be applied yet.
  await store.rebuilt();
  await store.reconsider();
  const held = fresh.filter(isMissing);
  if (held.length === 0) return fresh.length;
  // The others of its group only wait for the signed one.
  const signed = intentions.find((each, at) => offered[at]!.signature !== undefined && isMissing(each));
  throw new LatticeError(
    "failed-precondition",
    `the import stopped at a write that this node holds back: ${replica.holdReason(signed ?? held[0]!)}; correct the clock or sync the root store, then import again`,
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

function ownSeqIn({ tips }: daemon.ExportedStore, store: Store): number {
  const own = tips.filter(({ author }) => equalBytes(author, store.author));
  return own.reduce((greatest, { seq }) => Math.max(greatest, Number(seq)), 0);
}

function holds({ log }: Store, id: Uint8Array): boolean {
  return id.length === ID_BYTES && log.has(id as IntentionId);
}

function labelOf({ name, genesis }: daemon.ExportedStore): string {
  return name === "" ? `store ${formatStoreId(storeIdOf(sha256(genesis)))}` : `"${name}"`;
}

function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", `${what}: export the store again`);
}
