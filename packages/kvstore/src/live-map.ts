/**
 * The texts under a prefix, kept current for a user interface, with own writes laid over them.
 *
 * An own write must stay on top until the stream has it, and a write may cause no event. So the stream resumes after each write:
 * its next KIND_READY covers that write.
 */
import { LatticeError } from "@lattice/model/errors";
import { Listeners, liveOf, type Snapshot } from "@lattice/store/live";
import type { Methods } from "@lattice/store/methods";
import type { KvStoreClient } from "./gen/lattice/kvstore/v1/kvstore.client.ts";
import { WatchEvent_Kind as Kind } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { decodeText, encodeText } from "./map-value.ts";
import { changesIn } from "./watch/watch-changes.ts";

/** A map stays current for this time after its last use, so that a component can come back to it. */
const LINGER_MS = 5_000;
/** The pause before a broken stream is started again. */
const RETRY_MS = 1_000;

type Texts = ReadonlyMap<string, string>;
/** Undefined removes the key. */
type Edit = readonly [key: string, text: string | undefined];

export class LiveMap {
  readonly prefix: string;
  readonly live = liveOf({ read: () => this.#snapshot, watch: (onChange) => this.#watch(onChange) });
  readonly #methods: Methods<KvStoreClient>;
  readonly #prefixBytes: Uint8Array;
  /** Has this map while it is in use. */
  readonly #inUse: Set<LiveMap>;
  readonly #listeners = new Listeners();
  /** The own writes in order, and whether each is on disk. */
  readonly #own = new Map<Edit, boolean>();
  #snapshot: Snapshot<Texts> = { value: new Map(), isReady: false, error: undefined };
  #stored: Map<string, string> | undefined;
  #resume: Uint8Array = new Uint8Array();
  #stream: AbortController | undefined;
  /** A stream is not interrupted before KIND_READY, or frequent writes could keep it from ever getting there. */
  #isFollowing = false;
  #watcherCount = 0;
  #cancelRelease: (() => void) | undefined;

  constructor(methods: Methods<KvStoreClient>, prefix: string, inUse: Set<LiveMap>) {
    this.#methods = methods;
    this.prefix = prefix;
    this.#inUse = inUse;
    this.#prefixBytes = encodeText("prefix", prefix);
    inUse.add(this);
    this.#releaseLater();
  }

  /** Shows a write until the store has it, or has refused it. */
  show(key: string, value: Uint8Array | undefined, written: Promise<unknown>): void {
    if (!key.startsWith(this.prefix)) return;
    const edit: Edit = [key, value && decodeText(value)];
    this.#own.set(edit, false);
    this.#publish(this.#snapshot.error);
    written.then(
      () => {
        if (this.#own.has(edit)) this.#own.set(edit, true);
        if (this.#isFollowing) void this.#follow();
      },
      // The caller of the write gets the error.
      () => this.#own.delete(edit) && this.#publish(this.#snapshot.error),
    );
  }

  #watch(onChange: () => void): () => void {
    const remove = this.#listeners.add(onChange);
    let isWatching = true;
    this.#watcherCount += 1;
    this.#inUse.add(this);
    this.#cancelRelease?.();
    if (this.#stream === undefined) void this.#follow();
    return () => {
      remove();
      if (isWatching && --this.#watcherCount === 0) this.#releaseLater();
      isWatching = false;
    };
  }

  #releaseLater(): void {
    this.#cancelRelease = later(LINGER_MS, () => {
      this.#inUse.delete(this);
      this.#stream?.abort();
      this.#own.clear();
      this.#stream = undefined;
      this.#stored = undefined;
      this.#resume = new Uint8Array();
      this.#isFollowing = false;
      this.#publish(undefined);
    });
  }

  async #follow(): Promise<void> {
    this.#stream?.abort();
    const { signal } = (this.#stream = new AbortController());
    this.#isFollowing = false;
    try {
      await this.#read(signal);
      throw new LatticeError("closed", "the store is closed: open it again");
    } catch (caught) {
      if (signal.aborted) return;
      const error = LatticeError.from(caught);
      this.#isFollowing = false;
      if (error.code !== "closed") later(RETRY_MS, () => void (signal.aborted || this.#follow()));
      if (!error.retry && error.message !== this.#snapshot.error?.message) this.#publish(error);
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const covered = this.#written();
    const request = { prefix: this.#prefixBytes, resume: this.#resume, batched: true };
    let edits: Edit[] = [];
    let isWhole: boolean = this.#stored === undefined;
    for await (const event of this.#methods.watch(request, { signal })) {
      if (signal.aborted) return;
      if (event.kind === Kind.GAP) {
        edits = [];
        isWhole = true;
      }
      for (const { key, value, file } of changesIn(event)) {
        const name = decodeText(key);
        if (name !== undefined) edits.push([name, value && !file ? decodeText(value) : undefined]);
      }
      if (event.resume.length === 0 || event.batch?.hasMore === true) continue;
      this.#stored = withEdits(isWhole ? new Map() : this.#stored!, edits);
      edits = [];
      isWhole = false;
      this.#resume = event.resume;
      this.#isFollowing = true;
      for (const edit of covered.splice(0)) this.#own.delete(edit);
      // Own writes that are on disk but still on top would hide parts of later writes.
      if (this.#written().length > 0) void this.#follow();
      else this.#publish(undefined);
    }
  }

  #written(): Edit[] {
    return [...this.#own.keys()].filter((edit) => this.#own.get(edit));
  }

  #publish(error: LatticeError | undefined): void {
    const last = this.#snapshot;
    const isReady = this.#stored !== undefined;
    const texts = withEdits(new Map(this.#stored), isReady ? this.#own.keys() : []);
    const value = areEqual(texts, last.value) ? last.value : texts;
    if (value === last.value && isReady === last.isReady && error === last.error) return;
    this.#snapshot = { value, isReady, error };
    this.#listeners.notify();
  }
}

function withEdits(texts: Map<string, string>, edits: Iterable<Edit>): Map<string, string> {
  for (const [key, text] of edits) {
    if (text === undefined) texts.delete(key);
    else texts.set(key, text);
  }
  return texts;
}

function areEqual(a: Texts, b: Texts): boolean {
  if (a.size !== b.size) return false;
  for (const [key, text] of a) if (b.get(key) !== text) return false;
  return true;
}

/** Does not keep a program in Node alive. Returns a function that cancels the call. */
function later(delayMs: number, callback: () => void): () => void {
  // oxlint-disable-next-line no-restricted-globals -- A map is a client of the store, and has no Clock port.
  const timer = setTimeout(callback, delayMs);
  (timer as Partial<typeof timer>).unref?.();
  return () => clearTimeout(timer);
}
