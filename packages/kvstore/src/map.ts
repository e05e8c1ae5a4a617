/**
 * A key-value store of text and JSON, for programs. It needs only the typed methods of the store, so it works
 * in process, on a node, over a socket and in browsers.
 */
import { checkCalls, type CallRules } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import type { Live } from "@lattice/store/live";
import type { CallOptions, Methods } from "@lattice/store/methods";
import type { KvStoreClient } from "./gen/lattice/kvstore/v1/kvstore.client.ts";
import { WatchEvent_Kind as Kind, type File, type KeyChange } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { LiveMap } from "./live-map.ts";
import { decodeText, encodeText, encodeValue, type MapValue } from "./map-value.ts";
import { changesIn } from "./watch/watch-changes.ts";

/** Selects keys. Default: all. */
export interface MapRange {
  /** Only keys that start with this text. */
  readonly prefix?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The value of a key, now or after a change. */
export interface MapChange {
  readonly key: string;
  /** Undefined after a delete. Reading this throws if `bytes` or `file` is set. */
  readonly value: string | undefined;
  /** Set if the value is neither text nor a file. */
  readonly bytes?: Uint8Array;
  /** Set if the key has a file. */
  readonly file?: File;
  /** Whether the key has several versions; see `conflicts`. */
  readonly conflicted: boolean;
}

/** A key that got different values on several devices at once. */
export interface MapConflict {
  readonly key: string;
  /**
   * All versions, first the one that `get` returns. Undefined is a delete, and a version that is not text is a
   * `Uint8Array`, or the reference to a file.
   */
  readonly values: readonly (string | Uint8Array | File | undefined)[];
}

/** Returns a map over the methods of a `core:kvstore`, such as `store.methods` or those of `methodsOfStore`. */
export function mapOf(methods: Methods<KvStoreClient>): KvMap {
  const isKvStore = ["put", "get", "inspect", "watch"].every(
    (name) => typeof (methods as Record<string, unknown> | undefined)?.[name] === "function",
  );
  if (isKvStore) return new KvMap(methods);
  throw new LatticeError(
    "invalid-argument",
    "mapOf needs the methods of a core:kvstore: pass store.methods, or methodsOfStore(client, { store, service: KvStoreClient })",
  );
}

const KEY = "the key: string";

const MAP_RULES: CallRules<KvMap> = {
  rejecting: {
    set: [KEY, "the value: any?", { signal: "signal?", stale: "boolean?" }],
    get: [KEY, { signal: "signal?", stale: "boolean?" }],
    getJson: [KEY, { signal: "signal?", stale: "boolean?" }],
    getBytes: [KEY, { signal: "signal?", stale: "boolean?" }],
    has: [KEY, { signal: "signal?", stale: "boolean?" }],
    delete: [KEY, { signal: "signal?", stale: "boolean?" }],
  },
  throwing: {
    entries: [{ prefix: "string?", signal: "signal?" }],
    watch: [{ prefix: "string?", signal: "signal?" }],
    conflicts: [{ prefix: "string?", signal: "signal?" }],
    live: [{ prefix: "string?" }],
  },
};

/** Use `mapOf` to get one. */
export class KvMap {
  readonly #methods: Methods<KvStoreClient>;
  readonly #lives = new Set<LiveMap>();

  static {
    checkCalls("", this.prototype, MAP_RULES);
  }

  constructor(methods: Methods<KvStoreClient>) {
    this.#methods = methods;
  }

  /** Stores text and bytes unchanged, and everything else as JSON. Ends a conflict of the key. */
  async set(key: string, value: MapValue, options?: CallOptions): Promise<void> {
    const request = { key: encodeText("key", key), value: encodeValue(key, value) };
    await this.#show(key, request.value, this.#methods.put(request, options));
  }

  /** Undefined if there is no such key. Throws `failed-precondition` if the value is not text. */
  async get(key: string, options?: CallOptions): Promise<string | undefined> {
    const value = await this.getBytes(key, options);
    return value && textOf(key, value);
  }

  /** Undefined if there is no such key. Throws `failed-precondition` if the value is not JSON. */
  async getJson(key: string, options?: CallOptions): Promise<unknown> {
    const text = await this.get(key, options);
    if (text === undefined) return undefined;
    try {
      return JSON.parse(text) as unknown;
    } catch (cause) {
      throw new LatticeError(
        "failed-precondition",
        `the value of "${key}" is not JSON: read it with get instead of getJson`,
        { cause },
      );
    }
  }

  /** Undefined if there is no such key. Throws `failed-precondition` if the key has a file. */
  async getBytes(key: string, options?: CallOptions): Promise<Uint8Array | undefined> {
    const { value, file } = await this.#methods.get({ key: encodeText("key", key) }, options);
    return file === undefined ? value : refuseFile(key);
  }

  async has(key: string, options?: CallOptions): Promise<boolean> {
    return (await this.#methods.get({ key: encodeText("key", key) }, options)).value !== undefined;
  }

  /** Returns whether there was something to delete. Ends a conflict of the key. */
  async delete(key: string, options?: CallOptions): Promise<boolean> {
    const deleted = this.#methods.delete({ key: encodeText("key", key) }, options);
    return (await this.#show(key, undefined, deleted)).hash.length > 0;
  }

  /** All keys and their values in the order of the keys. If a value is not text, reading it throws. */
  async *entries(range: MapRange = {}): AsyncGenerator<[key: string, value: string], void> {
    const { prefix, options } = rangeOf(range);
    let cursor: Uint8Array | undefined;
    while (cursor?.length !== 0) {
      const page = await this.#methods.list({ prefix, ...(cursor && { cursor }) }, options);
      for (const { key, ...content } of page.entries) {
        const name = keyOf(key);
        yield withText([name, ""] as [string, string], 1, name, content);
      }
      cursor = page.next;
    }
  }

  /**
   * First the current value of every key, then every change, until the signal aborts. If changes come faster
   * than the program reads them, it gets only the latest of each key. Leaves out keys that are not text, which a map
   * cannot name.
   */
  async *watch(range: MapRange = {}): AsyncGenerator<MapChange, void> {
    const { prefix, options } = rangeOf(range);
    const present = new Set<string>();
    /** After a gap, the keys that the store has not repeated yet. */
    let missing = new Set<string>();
    try {
      for await (const event of this.#methods.watch({ prefix, batched: true }, options)) {
        if (event.kind === Kind.GAP) missing = new Set(present);
        if (event.kind === Kind.READY) {
          for (const key of missing) {
            present.delete(key);
            yield { key, value: undefined, conflicted: false };
          }
          missing.clear();
        }
        for (const change of changesIn(event)) {
          const key = decodeText(change.key);
          if (key === undefined) continue;
          missing.delete(key);
          if (change.value === undefined) present.delete(key);
          else present.add(key);
          yield changeOf(key, change);
        }
      }
    } catch (error) {
      // Some clients throw when the signal aborts, and others just end.
      if (range.signal?.aborted !== true) throw error;
    }
  }

  /**
   * The keys and their texts as one value that stays current, for user interfaces. It changes once for each write, and shows
   * `set` and `delete` of this map at once. Leaves out keys and values that are not text. A prefix gives the same object while
   * it is in use.
   */
  live({ prefix = "" }: Pick<MapRange, "prefix"> = {}): Live<ReadonlyMap<string, string>> {
    const known = [...this.#lives].find((each) => each.prefix === prefix);
    return (known ?? new LiveMap(this.#methods, prefix, this.#lives)).live;
  }

  /** All keys in conflict. `set` and `delete` end a conflict. */
  async *conflicts(range: MapRange = {}): AsyncGenerator<MapConflict, void> {
    const { prefix, options } = rangeOf(range);
    let cursor: Uint8Array | undefined;
    while (cursor?.length !== 0) {
      const page = await this.#methods.conflicts({ prefix, ...(cursor && { cursor }) }, options);
      for (const { key } of page.conflicts) {
        const { heads } = await this.#methods.inspect({ key }, options);
        // The conflict may have ended since.
        if (heads.length < 2) continue;
        const values = heads.map(({ value, file }) => file ?? (value && (decodeText(value) ?? value)));
        yield { key: keyOf(key), values };
      }
      cursor = page.next;
    }
  }

  #show<Reply>(key: string, value: Uint8Array | undefined, written: Promise<Reply>): Promise<Reply> {
    for (const live of this.#lives) live.show(key, value, written);
    return written;
  }
}

function rangeOf({ prefix = "", signal }: MapRange): { prefix: Uint8Array; options: CallOptions } {
  return { prefix: encodeText("prefix", prefix), options: signal === undefined ? {} : { signal } };
}

function changeOf(key: string, { conflicted, value, file }: KeyChange): MapChange {
  if (value === undefined) return { key, value: undefined, conflicted };
  const text = file === undefined ? decodeText(value) : undefined;
  if (text !== undefined) return { key, value: text, conflicted };
  const change = { key, value: undefined, conflicted, ...(file === undefined ? { bytes: value } : { file }) };
  return withText<MapChange>(change, "value", key, { value, ...(file && { file }) });
}

/**
 * Sets a property to the text of a value. If the value is not text, only reading the property throws, so that
 * one value of another program does not end a loop over all keys.
 */
function withText<T extends object>(
  target: T,
  name: keyof T,
  key: string,
  { value, file }: { value: Uint8Array; file?: File },
): T {
  const text = file === undefined ? decodeText(value) : undefined;
  const get = (): string => (file === undefined ? textOf(key, value) : refuseFile(key));
  const property = text === undefined ? { get } : { value: text, writable: true };
  return Object.defineProperty(target, name, { ...property, enumerable: true, configurable: true });
}

function textOf(key: string, value: Uint8Array): string {
  const text = decodeText(value);
  if (text !== undefined) return text;
  throw new LatticeError("failed-precondition", `the value of "${key}" is not text: read it with getBytes`);
}

function refuseFile(key: string): never {
  throw new LatticeError(
    "failed-precondition",
    `"${key}" is a file: read it with downloadFile, or in a page with getFile`,
  );
}

function keyOf(key: Uint8Array): string {
  const text = decodeText(key);
  if (text !== undefined) return text;
  const hex = Array.from(key, (byte) => byte.toString(16).padStart(2, "0")).join("");
  throw new LatticeError(
    "failed-precondition",
    `the key 0x${hex} is not text: choose a prefix without it, or use the methods of the store`,
  );
}
