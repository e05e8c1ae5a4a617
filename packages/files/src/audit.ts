/** Compares the content that a node should have with what is on its disk. */
import type { FileRef } from "@lattice/model";
import type { Blobs } from "./disk/blobs.ts";
import { keyOf } from "./disk/chunk-list.ts";
import type { Copies } from "./copies/copies.ts";
import type { Stock } from "./copies/stock.ts";
import type { Fetcher } from "./fetcher.ts";
import type { Notes } from "./notes.ts";
import type { Reference, StoreHost } from "./store-host.ts";

interface AuditOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly stock: Stock;
  readonly copies: Copies;
  readonly fetcher: Fetcher;
}

/** Lists of files that the state refers to. */
export interface FilesCheck {
  readonly intactCount: number;
  /** They were damaged or missing here, and a member has sent them again. */
  readonly repaired: readonly Reference[];
  /** They are damaged or missing here, and no connected member has sent them. */
  readonly damaged: readonly Reference[];
  /** They were never here, and every other member says that it lacks them too. */
  readonly nowhere: readonly Reference[];
  /** They were never here, and only a member that does not answer now can have them. */
  readonly unreachable: readonly Reference[];
}

export class Audit {
  readonly #options: AuditOptions;

  constructor(options: AuditOptions) {
    this.#options = options;
  }

  /** The files that were complete here and now lack chunks. It does not read the chunks, so it misses damage in them. */
  async lost(): Promise<Reference[]> {
    const { stock, notes } = this.#options;
    const { references, complete } = await stock.list();
    return [...notes.held].flatMap((key) => (complete.has(key) ? [] : (references.get(key) ?? [])));
  }

  /** Reads every chunk, and fetches again what is damaged. */
  async check(signal: AbortSignal): Promise<FilesCheck> {
    const { host, blobs, notes, fetcher } = this.#options;
    const repaired: Reference[] = [];
    const damaged: Reference[] = [];
    const absent: Reference[] = [];
    let intactCount = 0;
    for (const [key, reference] of host.references()) {
      const { file } = reference;
      if (await blobs.isComplete(file)) notes.noteHeld(key, true);
      let isIntact = await blobs.isComplete(file);
      for await (const isSound of blobs.reread(file)) {
        signal.throwIfAborted();
        isIntact &&= isSound;
      }
      if (isIntact) intactCount += 1;
      else if (!notes.held.has(key)) absent.push(reference);
      else ((await fetcher.tryFetch(file, { signal, isPassive: true })) ? repaired : damaged).push(reference);
    }
    return { intactCount, repaired, damaged, ...(await this.#locate(absent, signal)) };
  }

  /** Reads one file, which sets its damaged parts aside. */
  async reread(file: FileRef): Promise<void> {
    for await (const _ of this.#options.blobs.reread(file));
  }

  async #locate(
    absent: readonly Reference[],
    signal: AbortSignal,
  ): Promise<Pick<FilesCheck, "nowhere" | "unreachable">> {
    const { host, copies } = this.#options;
    const files = absent.map(({ file }) => file);
    const rest = new Set(await copies.unconfirmed(files, { attest: false, signal }));
    const storeHolders = host.possibleHolders();
    const isEverybodyOnline = storeHolders.length <= host.connected().length;
    const answers = isEverybodyOnline
      ? await Promise.all(storeHolders.map((peer) => copies.ask(peer, [...rest])))
      : [];
    const isCertain = isEverybodyOnline && answers.every(({ lacked }) => lacked.length === rest.size);
    const unheld = absent.filter(({ file }) => rest.has(file) && host.references().has(keyOf(file)));
    return isCertain ? { nowhere: unheld, unreachable: [] } : { nowhere: [], unreachable: unheld };
  }
}
