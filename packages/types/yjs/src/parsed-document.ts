/** A document in memory, made of those stored updates that are sound. Readers get their updates from here, never from the rows. */
import { equalBytes } from "@lattice/store";
import * as Y from "yjs";
import { integrate } from "./integrate.ts";
import { BREAKS_PER_AUTHOR_MAX, ENVELOPE_BYTES, RECENT_COUNT_MAX, SNAPSHOT_AFTER_COUNT } from "./limits.ts";
import type { StoredUpdate } from "./parts.ts";
import { asTombstones, decodeUpdate, encodeUpdate, fits, type Update } from "./update.ts";

interface Candidate {
  readonly author: Uint8Array;
  readonly bytes: Uint8Array;
  readonly update: Update;
}

export class ParsedDocument {
  /** The Yjs client of this node's own edits. It is new after each parse, because its last writes may have been lost. */
  readonly client: number = crypto.getRandomValues(new Uint32Array(1))[0]!;
  /** The updates that make up the document, in an order in which each fits. */
  readonly accepted: Uint8Array[] = [];
  #doc = new Y.Doc();
  #waiting: Candidate[] = [];
  readonly #breakers: Candidate[] = [];
  readonly #recent: Uint8Array[] = [];
  #version = 0;
  #snapshotBytes = 0;
  #updateCount = 0;
  #updateBytes = 0;
  #hasSnapshotFailed = false;

  constructor(updates: readonly StoredUpdate[]) {
    const live = updates.filter(({ isCut }) => !isCut);
    for (const stored of live) if (stored.isSnapshot) this.#enqueue(stored);
    for (const stored of live) if (!stored.isSnapshot) this.#enqueue(stored);
    this.#drain();
    // Cut updates come last, so that they fill no range of clocks that another update has.
    for (const stored of updates) if (stored.isCut) this.add(stored);
  }

  /** Only to be read. */
  get doc(): Y.Doc {
    return this.#doc;
  }

  /** Counts the changes. */
  get version(): number {
    return this.#version;
  }

  get isSnapshotDue(): boolean {
    const isLong = this.#updateCount >= SNAPSHOT_AFTER_COUNT && this.#updateBytes >= this.#snapshotBytes;
    return (isLong || this.#breakers.length > 0) && !this.#hasSnapshotFailed;
  }

  wasBrokenBy(update: Uint8Array): boolean {
    return this.#breakers.some(({ bytes }) => equalBytes(bytes, update));
  }

  add(stored: StoredUpdate): void {
    this.#enqueue(stored);
    this.#drain();
  }

  /** Returns undefined if they are no longer kept. */
  changesSince(version: number): Uint8Array[] | undefined {
    const start = this.#recent.length - (this.#version - version);
    return start < 0 ? undefined : this.#recent.slice(start);
  }

  /** Returns undefined if the snapshot could not be read back. It would then destroy the document. */
  snapshot(): Uint8Array | undefined {
    const bytes = Y.encodeStateAsUpdate(this.#doc);
    const update = decodeUpdate(bytes);
    this.#hasSnapshotFailed = update === undefined || integrate(new Y.Doc(), update, bytes) === undefined;
    return this.#hasSnapshotFailed ? undefined : bytes;
  }

  #enqueue({ author, update: bytes, isSnapshot, isCut }: StoredUpdate): void {
    if (!isCut) this.#weigh(bytes, isSnapshot);
    const decoded = decodeUpdate(bytes);
    if (decoded === undefined) return;
    const update = isCut ? asTombstones(decoded) : decoded;
    this.#waiting.push({ author, update, bytes: isCut ? encodeUpdate(update) : bytes });
  }

  #weigh({ length }: Uint8Array, isSnapshot: boolean): void {
    if (isSnapshot) this.#snapshotBytes = Math.max(this.#snapshotBytes, length);
    else {
      this.#updateCount += 1;
      this.#updateBytes += length + ENVELOPE_BYTES;
    }
  }

  /** Yjs could hold back updates itself, but a bad one would then fail inside the honest update that releases it. */
  #drain(): void {
    for (let before = Infinity; this.#waiting.length < before;) {
      before = this.#waiting.length;
      this.#waiting = this.#waiting.filter((candidate) => {
        if (!fits(candidate.update, this.#doc)) return true;
        this.#apply(candidate);
        return false;
      });
    }
  }

  #apply(candidate: Candidate): void {
    const { author, update, bytes } = candidate;
    const breaks = this.#breakers.filter((each) => equalBytes(each.author, author));
    if (breaks.length >= BREAKS_PER_AUTHOR_MAX) return;
    const changes = integrate(this.#doc, update, bytes);
    if (changes === undefined) {
      this.#breakers.push(candidate);
      this.#doc = new Y.Doc();
      for (const each of this.accepted) Y.applyUpdate(this.#doc, each);
      return;
    }
    this.accepted.push(bytes);
    this.#version += changes.length;
    this.#recent.push(...changes);
    this.#recent.splice(0, this.#recent.length - RECENT_COUNT_MAX);
  }
}
