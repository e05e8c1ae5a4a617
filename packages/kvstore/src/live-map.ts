/**
 * The live value behind `KvMap.live`: the texts under one prefix, kept current for a user interface.
 *
 * It has two layers. The *stored* texts come from the store's `watch` stream. The *own* edits are the writes
 * made through the same `KvMap`. They lie on top, so that they show before the store has answered.
 *
 * An own edit must stay on top until the stored texts include it. The events do not say when that is, because
 * a write may cause no event. So the map restarts the stream after each own write, from its last position.
 * The first complete state of a stream includes all writes that were on disk when the stream began.
 *
 *     stopped ── first watcher ──► catching-up ── a complete state ──► following
 *        ▲                              ▲                                  │
 *        └── no watcher for LINGER_MS   └──── own write on disk, error ────┘
 */
import { LatticeError } from "@lattice/model/errors";
import { RetryingStream } from "@lattice/model/internal/retrying-stream";
import { Watchers } from "@lattice/model/internal/watchers";
import { Listeners, liveOf, type Snapshot } from "@lattice/store/live";
import type { Methods } from "@lattice/store/methods";
import type { KvStoreClient } from "./gen/lattice/kvstore/v1/kvstore.client.ts";
import { WatchEvent_Kind as Kind, type WatchEvent } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { decodeText, encodeText } from "./map-value.ts";
import { changesIn } from "./watch/watch-changes.ts";

/** A map stays current for this time after its last use, so that a component can come back to it. */
const LINGER_MS = 5_000;
/** The pause before a broken stream is started again. */
const RETRY_MS = 1_000;

type Texts = ReadonlyMap<string, string>;

interface Edit {
  readonly key: string;
  /** Undefined removes the key from the map: it was deleted, or its value is not a text. */
  readonly text: string | undefined;
}

export class LiveMap {
  readonly prefix: string;
  readonly live = liveOf({ read: () => this.#snapshot, watch: (onChange) => this.#watch(onChange) });
  readonly #methods: Methods<KvStoreClient>;
  readonly #prefixBytes: Uint8Array;
  /**
   * The maps that the `KvMap` shares among callers, and tells of its writes. A map leaves the set when it is
   * released.
   */
  readonly #inUse: Set<LiveMap>;
  readonly #listeners = new Listeners();
  readonly #watchers = new Watchers({ lingerMs: LINGER_MS, release: () => this.#release() });
  readonly #stream = new RetryingStream({
    read: (signal) => this.#read(signal),
    onError: (error) => this.#noteError(error),
    retryMs: RETRY_MS,
  });
  #state: "stopped" | "catching-up" | "following" = "stopped";
  /** The own edits, in the order of their writes. */
  readonly #isOnDiskByEdit = new Map<Edit, boolean>();
  /** Undefined until the stream has sent a complete state. */
  #stored: Map<string, string> | undefined;
  /** The position of `#stored` in the store. With an empty one, the stream sends all keys. */
  #resume: Uint8Array = new Uint8Array();
  #snapshot: Snapshot<Texts> = { value: new Map(), isReady: false, error: undefined };

  constructor(methods: Methods<KvStoreClient>, prefix: string, inUse: Set<LiveMap>) {
    this.#methods = methods;
    this.prefix = prefix;
    this.#inUse = inUse;
    this.#prefixBytes = encodeText("prefix", prefix);
    inUse.add(this);
    this.#watchers.linger();
  }

  /**
   * Shows an own write until the stored texts include it, or `written` rejects. A deletion has no `value`.
   */
  show(key: string, value: Uint8Array | undefined, written: Promise<unknown>): void {
    if (!key.startsWith(this.prefix)) return;
    const edit: Edit = { key, text: value && decodeText(value) };
    this.#isOnDiskByEdit.set(edit, false);
    this.#publish(this.#snapshot.error);
    written.then(
      () => this.#noteOnDisk(edit),
      // The caller of the write gets the error.
      () => this.#rollBack(edit),
    );
  }

  #noteOnDisk(edit: Edit): void {
    // A release may have dropped the edit meanwhile.
    if (this.#isOnDiskByEdit.has(edit)) this.#isOnDiskByEdit.set(edit, true);
    // A stream that is catching up is not interrupted, or frequent writes could keep it from ever completing
    // a state.
    if (this.#state === "following") this.#stream.restart();
  }

  #rollBack(edit: Edit): void {
    const wasShown = this.#isOnDiskByEdit.delete(edit);
    if (wasShown) this.#publish(this.#snapshot.error);
  }

  #watch(onChange: () => void): () => void {
    const removeListener = this.#listeners.add(onChange);
    const stop = this.#watchers.add(removeListener);
    // A caller may have kept `live` beyond a release.
    this.#inUse.add(this);
    if (this.#state === "stopped") this.#stream.restart();
    return stop;
  }

  #release(): void {
    this.#inUse.delete(this);
    this.#stream.stop();
    this.#state = "stopped";
    this.#isOnDiskByEdit.clear();
    this.#stored = undefined;
    this.#resume = new Uint8Array();
    this.#publish(undefined);
  }

  async #read(signal: AbortSignal): Promise<void> {
    this.#state = "catching-up";
    let includedEdits = this.#editsOnDisk();
    const request = { prefix: this.#prefixBytes, resume: this.#resume, batched: true };
    // Events are collected until they complete a state, so that watchers see all of a write or nothing.
    let collected: Edit[] = [];
    let replacesStored: boolean = this.#stored === undefined;

    for await (const event of this.#methods.watch(request, { signal })) {
      if (signal.aborted) return;
      // After a gap, the store sends all keys again.
      if (event.kind === Kind.GAP) {
        collected = [];
        replacesStored = true;
      }
      collectEdits(event, collected);
      if (!completesState(event)) continue;

      this.#stored = applyEdits(replacesStored ? new Map() : this.#stored!, collected);
      this.#resume = event.resume;
      this.#state = "following";
      for (const edit of includedEdits) this.#isOnDiskByEdit.delete(edit);
      includedEdits = [];
      collected = [];
      replacesStored = false;

      // Edits that reached the disk after this stream began are still on top, where they could hide parts of
      // later writes.
      if (this.#editsOnDisk().length > 0) this.#stream.restart();
      else this.#publish(undefined);
    }
    throw new LatticeError("closed", "the store is closed: open it again");
  }

  #noteError(error: LatticeError): void {
    this.#state = "catching-up";
    // Watchers see neither a temporary error, nor the same error again after each retry.
    if (!error.retry && error.message !== this.#snapshot.error?.message) this.#publish(error);
  }

  #editsOnDisk(): Edit[] {
    return [...this.#isOnDiskByEdit.keys()].filter((edit) => this.#isOnDiskByEdit.get(edit));
  }

  /** Merges the two layers. The snapshot and its value stay the same objects unless they differ. */
  #publish(error: LatticeError | undefined): void {
    const last = this.#snapshot;
    const isReady = this.#stored !== undefined;
    const texts = new Map(this.#stored);
    if (isReady) applyEdits(texts, this.#isOnDiskByEdit.keys());
    const value = areEqual(texts, last.value) ? last.value : texts;
    if (value === last.value && isReady === last.isReady && error === last.error) return;
    this.#snapshot = { value, isReady, error };
    this.#listeners.notify();
  }
}

/** Skips keys that are not text. A file, or a value that is not text, counts as a deletion. */
function collectEdits(event: WatchEvent, edits: Edit[]): void {
  for (const change of changesIn(event)) {
    const key = decodeText(change.key);
    if (key === undefined) continue;
    edits.push({ key, text: change.value && !change.file ? decodeText(change.value) : undefined });
  }
}

/**
 * Events in the middle of the initial state have no position, and a large write continues in the next event.
 */
function completesState({ resume, batch }: WatchEvent): boolean {
  return resume.length > 0 && batch?.hasMore !== true;
}

/** Changes `texts` in place, and returns it. */
function applyEdits(texts: Map<string, string>, edits: Iterable<Edit>): Map<string, string> {
  for (const { key, text } of edits) {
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
