/**
 * Frees the blobs that the state no longer refers to: mark and sweep, with a grace period.
 *
 * A sweep notes since when each blob has been unused, and a later one removes it once `GRACE_MS` have passed. Until then,
 * a member that is behind can still fetch it, and a revocation can bring back the write that named it.
 *
 * Invariant: a blob is removed only if the references at that very moment do not lead to it, and the state is complete.
 */
import type { Blobs, Walk } from "./disk/blobs.ts";
import { GRACE_MS, LOST_LIST_GRACE_MS, SWEEP_MS, UPLOAD_MS } from "./limits.ts";
import type { Notes } from "./notes.ts";
import type { Reference, StoreHost } from "./store-host.ts";
import type { Tasks } from "./tasks.ts";
import type { Timer } from "./timers.ts";

interface CollectorOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly tasks: Tasks;
  readonly closing: AbortSignal;
}

export class Collector {
  readonly #options: CollectorOptions;
  readonly #timer: Timer;
  /** Blobs of uploads that no write has named yet, and how often each was noted. `Infinity` if it was here before. */
  readonly #uploaded = new Map<string, number>();
  #uploadedMs = -Infinity;

  constructor(options: CollectorOptions) {
    this.#options = options;
    // A sweep that fails leaves unused chunks for the next one.
    this.#timer = options.tasks.timer("free unused chunks", () => this.sweep());
  }

  /** Must be called before a blob is stored. Its grace period starts again. */
  noteArrival(name: string): void {
    this.#options.notes.noteUnused(name, undefined);
    this.#schedule();
  }

  noteUpload(name: string): void {
    if (!this.#isUploading) this.#uploaded.clear();
    this.#uploadedMs = this.#options.host.clock.now();
    const count = this.#uploaded.get(name) ?? (this.#options.blobs.sizes.has(name) ? Infinity : 0);
    this.#uploaded.set(name, count + 1);
    this.noteArrival(name);
  }

  /** Frees the chunks of an upload that was refused, except those that anything else has brought or uses. */
  async discardUpload(names: readonly string[]): Promise<void> {
    const { host, notes } = this.#options;
    for (const name of names) {
      const count = this.#uploaded.get(name) ?? 0;
      if (count > 1) this.#uploaded.set(name, count - 1);
      if (count !== 1) continue;
      this.#uploaded.delete(name);
      notes.noteUnused(name, host.clock.now() - GRACE_MS);
    }
    await this.sweep();
  }

  /** Ends the protection of all uploads, so that `sweep` can free the chunks of one that has failed. */
  endUploads(): void {
    this.#uploadedMs = -Infinity;
  }

  /** Returns the number of bytes freed. Even without a grace period, it spares running uploads. */
  async sweep(graceMs = GRACE_MS): Promise<number> {
    const { host, blobs, notes } = this.#options;
    const references = host.references();
    const { names: live, lostFile } = await this.#walk(references, { retries: true });
    if (!host.isSettled() || host.references() !== references) {
      this.#schedule();
      return 0;
    }
    const due = this.#mark(live, lostFile ? Math.max(graceMs, LOST_LIST_GRACE_MS) : graceMs);
    const freedBytes = this.#bytesOf(due);
    notes.keepOnly(references);
    blobs.keepLists(references);
    if (notes.unusedSinceMs.size > 0) this.#schedule();
    else this.#timer.stop();
    await Promise.all(due.map((name) => blobs.remove(name)));
    await notes.save();
    return freedBytes;
  }

  /** Frees blobs that the state may refer to, except those that a running upload shares. Returns the number of bytes. */
  async free(names: ReadonlySet<string>): Promise<number> {
    const { blobs } = this.#options;
    const due = [...blobs.storedNames].filter(
      (name) => names.has(name) && !(this.#isUploading && this.#uploaded.has(name)),
    );
    const freedBytes = this.#bytesOf(due);
    await Promise.all(due.map((name) => blobs.remove(name)));
    return freedBytes;
  }

  async unusedBytes(): Promise<number> {
    const { host, blobs } = this.#options;
    const { names: live, lostFile } = await this.#walk(host.references(), { retries: false });
    return lostFile ? 0 : this.#bytesOf([...blobs.storedNames.difference(live)]);
  }

  /** Notes which blobs are unused, and returns those whose grace period has ended. */
  #mark(live: ReadonlySet<string>, graceMs: number): string[] {
    const { host, blobs, notes } = this.#options;
    const now = host.clock.now();
    const marks = new Map<string, number>();
    const due: string[] = [];
    if (!this.#isUploading) this.#uploaded.clear();
    for (const name of live) this.#uploaded.delete(name);
    for (const name of blobs.storedNames) {
      if (live.has(name)) continue;
      const sinceMs = Math.min(now, notes.unusedSinceMs.get(name) ?? now);
      if (now - sinceMs >= graceMs && !this.#uploaded.has(name)) due.push(name);
      else marks.set(name, sinceMs);
    }
    for (const name of [...notes.unusedSinceMs.keys(), ...marks.keys()])
      notes.noteUnused(name, marks.get(name));
    return due;
  }

  #walk(references: ReadonlyMap<string, Reference>, how: { readonly retries: boolean }): Promise<Walk> {
    const files = references.values().map(({ file }) => file);
    return this.#options.blobs.walk(files, how);
  }

  #bytesOf(names: readonly string[]): number {
    return names.reduce((sum, name) => sum + (this.#options.blobs.sizes.get(name) ?? 0), 0);
  }

  get #isUploading(): boolean {
    return Math.abs(this.#options.host.clock.now() - this.#uploadedMs) < UPLOAD_MS;
  }

  #schedule(): void {
    if (!this.#options.closing.aborted) this.#timer.start(SWEEP_MS);
  }
}
