/** Knows which of the files that the state refers to are complete on this node. It looks again only after a change. */
import type { Blobs } from "../disk/blobs.ts";
import type { Reference, StoreHost } from "../store-host.ts";

interface StockOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  /** See `Dropper.version`. */
  readonly dropperVersion: () => number;
}

export interface Listing {
  /** See `Stock.version`. */
  readonly version: number;
  readonly references: ReadonlyMap<string, Reference>;
  /** The files among them that are complete here, by `keyOf`. */
  readonly complete: ReadonlySet<string>;
}

export class Stock {
  readonly #options: StockOptions;
  #sources: readonly unknown[] = [];
  #version = 0;
  #latest: { readonly version: number; readonly listing: Promise<Listing> } | undefined;
  /** These files stay complete until a blob is lost. */
  #known: { readonly lossCount: number; readonly complete: ReadonlySet<string> } | undefined;

  constructor(options: StockOptions) {
    this.#options = options;
  }

  /** Grows whenever this node may have come to hold other files, or has begun or ceased to give some up. */
  version(): number {
    const { host, blobs, dropperVersion } = this.#options;
    const sources = [host.references(), blobs.version, host.isWithdrawn(), dropperVersion()];
    if (sources.some((source, at) => source !== this.#sources[at])) this.#version += 1;
    this.#sources = sources;
    return this.#version;
  }

  list(): Promise<Listing> {
    const version = this.version();
    if (this.#latest?.version === version) return this.#latest.listing;
    const listing = this.#read(version);
    this.#latest = { version, listing };
    // The caller gets the error, and the next call reads again.
    listing.catch(() => (this.#latest = undefined));
    return listing;
  }

  async #read(version: number): Promise<Listing> {
    const { host, blobs } = this.#options;
    const references = host.references();
    const { lossCount } = blobs;
    const known = this.#known?.lossCount === lossCount ? this.#known.complete : undefined;
    const complete = new Set<string>();
    for (const [key, { file }] of blobs.isEmpty ? [] : references)
      if (known?.has(key) === true || (await blobs.isComplete(file))) complete.add(key);
    this.#known = { lossCount, complete };
    return { version, references, complete };
  }
}
