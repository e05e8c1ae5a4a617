/** What a node remembers about the files of one store. If it is lost, content stays longer and counts as held only here. */
import type { BlobStorage } from "./disk/blob-storage.ts";
import { sharedRuns } from "./shared-runs.ts";

export interface StoredNotes {
  readonly held?: readonly string[];
  readonly holders: readonly (readonly [string, readonly string[]])[];
  readonly unusedSinceMs: readonly (readonly [string, number])[];
}

interface NotesOptions {
  /** The next save replaces the text even without a change. */
  readonly isOutdated?: boolean;
  /** Called when a holder of a file was added or removed. */
  readonly onHolders?: (() => void) | undefined;
}

export class Notes {
  #held = new Set<string>();
  #holders = new Map<string, Set<string>>();
  #unusedSinceMs = new Map<string, number>();
  #version = 0;
  readonly #storage: BlobStorage;
  readonly #onHolders: (() => void) | undefined;
  #savedVersion: number | undefined;
  readonly #save = sharedRuns(() => this.#write());
  #isClosed = false;

  constructor(
    storage: BlobStorage,
    text: string | undefined,
    { isOutdated = false, onHolders }: NotesOptions = {},
  ) {
    this.#storage = storage;
    this.#onHolders = onHolders;
    try {
      if (text !== undefined) this.#load(JSON.parse(text) as StoredNotes);
    } catch {
      // The defaults are safe.
    }
    this.#savedVersion = isOutdated ? undefined : this.#version;
  }

  /** Grows with each change. */
  get version(): number {
    return this.#version;
  }

  /** The files that were complete here, and that nobody has dropped. By `keyOf`. */
  get held(): ReadonlySet<string> {
    return this.#held;
  }

  /** The keys of the peers, in hex, that have said that they hold a file. By `keyOf`. */
  get holders(): ReadonlyMap<string, ReadonlySet<string>> {
    return this.#holders;
  }

  /** Since when nothing refers to a blob. */
  get unusedSinceMs(): ReadonlyMap<string, number> {
    return this.#unusedSinceMs;
  }

  noteHeld(file: string, isHeld: boolean): void {
    if (isHeld === this.#held.has(file)) return;
    if (isHeld) this.#held.add(file);
    else this.#held.delete(file);
    this.#version += 1;
  }

  isHolder(file: string, peer: string): boolean {
    return this.#holders.get(file)?.has(peer) ?? false;
  }

  noteHolder(file: string, peer: string, isHolder: boolean): void {
    if (isHolder === this.isHolder(file, peer)) return;
    if (isHolder) this.#holders.set(file, (this.#holders.get(file) ?? new Set<string>()).add(peer));
    else this.#holders.get(file)?.delete(peer);
    this.#version += 1;
    this.#onHolders?.();
  }

  forgetHolders(file: string): void {
    if (!this.#holders.delete(file)) return;
    this.#version += 1;
    this.#onHolders?.();
  }

  forgetPeer(peer: string): void {
    for (const holders of this.#holders.values()) if (holders.delete(peer)) this.#version += 1;
  }

  /** Forgets who holds any file except these. */
  keepOnly(files: ReadonlyMap<string, unknown>): void {
    for (const noted of [this.#holders, this.#held])
      for (const file of noted.keys()) if (!files.has(file) && noted.delete(file)) this.#version += 1;
  }

  /** Without a time, the blob no longer counts as unused. */
  noteUnused(blob: string, sinceMs: number | undefined): void {
    if (sinceMs === this.#unusedSinceMs.get(blob)) return;
    if (sinceMs === undefined) this.#unusedSinceMs.delete(blob);
    else this.#unusedSinceMs.set(blob, sinceMs);
    this.#version += 1;
  }

  /** Writes only if something has changed. */
  save(): Promise<void> {
    return this.#save();
  }

  /** Nothing is written afterwards, because the store may be deleted. Never rejects. */
  async close(): Promise<void> {
    // A full disk must not keep the store open. The next start uses the older notes.
    await this.save().catch(() => undefined);
    this.#isClosed = true;
    // This waits for a write that another caller has begun meanwhile.
    await this.save();
  }

  async #write(): Promise<void> {
    const version = this.#version;
    if (this.#isClosed || version === this.#savedVersion) return;
    await this.#storage.writeNotes(this.#text());
    this.#savedVersion = version;
  }

  #load({ held, holders, unusedSinceMs }: StoredNotes): void {
    this.#held = new Set(held);
    this.#holders = new Map(holders.map(([file, peers]) => [file, new Set(peers)]));
    this.#unusedSinceMs = new Map(unusedSinceMs.filter(([, ms]) => Number.isFinite(ms)));
  }

  #text(): string {
    const holders = [...this.holders].map(([file, peers]) => [file, [...peers]] as const);
    const stored: StoredNotes = { held: [...this.held], holders, unusedSinceMs: [...this.unusedSinceMs] };
    return JSON.stringify(stored);
  }
}
