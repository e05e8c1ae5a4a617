/** What a node remembers about the files of one store. If it is lost, content stays longer and counts as held only here. */
import type { BlobStorage } from "./blob-storage.ts";

interface Stored {
  readonly fetch?: string | undefined;
  readonly held?: readonly string[];
  readonly holders: readonly (readonly [string, readonly string[]])[];
  readonly unusedSinceMs: readonly (readonly [string, number])[];
}

export class Notes {
  /** Older software kept the fetch mode here. This is set until the node has taken over an `always`. */
  fetchesAlways = false;
  /** The files that were complete here, and that nobody has dropped. By `keyOf`. */
  held = new Set<string>();
  /** The keys of the peers, in hex, that have said that they hold a file. By `keyOf`. */
  holders = new Map<string, Set<string>>();
  /** Since when nothing refers to a blob. */
  unusedSinceMs = new Map<string, number>();
  readonly #storage: BlobStorage;
  #saved: string;
  #saving: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(storage: BlobStorage, text: string | undefined) {
    this.#storage = storage;
    try {
      if (text !== undefined) this.#load(JSON.parse(text) as Stored);
    } catch {
      // The defaults are safe.
    }
    this.#saved = this.#text();
  }

  noteHolder(file: string, peer: string, isHolder: boolean): void {
    if (isHolder) this.holders.set(file, (this.holders.get(file) ?? new Set<string>()).add(peer));
    else this.holders.get(file)?.delete(peer);
  }

  /** Writes only if something has changed. */
  save(): Promise<void> {
    const saving = this.#saving.then(() => this.#write());
    this.#saving = saving.catch(() => undefined);
    return saving;
  }

  /** Nothing is written afterwards, because the store may be deleted. Never rejects. */
  async close(): Promise<void> {
    await this.save().catch(() => undefined);
    this.#isClosed = true;
    await this.#saving;
  }

  async #write(): Promise<void> {
    if (this.#isClosed) return;
    const text = this.#text();
    if (text !== this.#saved) await this.#storage.writeNotes(text);
    this.#saved = text;
  }

  #load({ fetch, held, holders, unusedSinceMs }: Stored): void {
    this.fetchesAlways = fetch === "always";
    this.held = new Set(held);
    this.holders = new Map(holders.map(([file, peers]) => [file, new Set(peers)]));
    this.unusedSinceMs = new Map(unusedSinceMs.filter(([, ms]) => Number.isFinite(ms)));
  }

  #text(): string {
    const holders = [...this.holders].map(([file, peers]) => [file, [...peers]] as const);
    const fetch = this.fetchesAlways ? "always" : undefined;
    const stored: Stored = { fetch, held: [...this.held], holders, unusedSinceMs: [...this.unusedSinceMs] };
    return JSON.stringify(stored);
  }
}
