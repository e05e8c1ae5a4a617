/** An open store of any type, and an open map. They share a file because each returns the other. */
import {
  bytesOf,
  checkBlob,
  Handle,
  type CalledType,
  type Opened,
  type Share,
  type SignalOptions,
  type StoreHandle,
} from "@lattice/handle";
import {
  kvstore,
  KvMap,
  type KvStoreClient,
  type Live,
  type MapChange,
  type MapConflict,
  type MapRange,
  type MapValue,
} from "@lattice/kvstore";
import { checkArguments, INLINE_BYTES_MAX, utf8, type FileRef } from "@lattice/model";
import type { CallOptions } from "@lattice/store";
import { typeOrKvstore } from "./type-or-kvstore.ts";

/** A `PageMap` for the default type, and a `PageStore` for every other. */
export type StoreOf<Client> = Client extends KvStoreClient ? PageMap : PageStore<Client>;

export interface ChildOptions<Client> extends SignalOptions {
  /** Default: `kvstore`. */
  readonly type?: CalledType<Client> | undefined;
  /** For a new child: how long it keeps its writes, in milliseconds or as a text such as `30d`. Default: it keeps all. */
  readonly window?: string | number | undefined;
}

/** This page's copy of a store. Use `join` or `open` to get one. */
export class PageStore<Client> extends Handle<Client> {
  /** Also takes the `file` of a change whose content is in the value itself. */
  override async downloadFile(file: FileRef, options?: SignalOptions): Promise<Blob> {
    const bytes = (file as Partial<SmallFile> | undefined)?.bytes;
    if (bytes !== undefined) return new Blob([bytes as Uint8Array<ArrayBuffer>]);
    return await super.downloadFile(file, options);
  }

  override async child<Child = KvStoreClient>(
    name: string,
    options: ChildOptions<Child> & { readonly create?: boolean | undefined } = {},
  ): Promise<ChildOf<Child>> {
    checkArguments("child", [options], ["the options: object"]);
    return (await super.child(name, { ...options, type: typeOrKvstore(options.type) })) as ChildOf<Child>;
  }

  override async createChild<Child = KvStoreClient>(
    name: string,
    options: ChildOptions<Child> = {},
  ): Promise<ChildOf<Child>> {
    checkArguments("createChild", [options], ["the options: object"]);
    return (await super.createChild(name, {
      ...options,
      type: typeOrKvstore(options.type),
    })) as ChildOf<Child>;
  }

  protected override handleOf<Child>(
    share: Share,
    info: Opened,
    type: CalledType<Child>,
  ): StoreHandle<Child> {
    return storeOf(share, info, type) as ChildOf<Child>;
  }
}

/** The compiler cannot see that every `StoreOf` is a `PageStore`. */
type ChildOf<Client> = StoreOf<Client> & PageStore<Client>;

/** This page's copy of a `core:kvstore`, with text and JSON. See `KvMap` of `@lattice/kvstore` for the details. */
export class PageMap extends PageStore<KvStoreClient> {
  readonly #map = new KvMap(this.client);

  /**
   * Stores text and bytes unchanged, and everything else as JSON. Resolves when the write is on this device's disk.
   *
   * @example
   * ```ts
   * import { open } from "@lattice/browser";
   *
   * const notes = await open("notes");
   * await notes.put("city", "Bern");
   * await notes.put("trip", { days: 3 });
   * ```
   */
  put(key: string, value: MapValue, options?: CallOptions): Promise<void> {
    return this.#map.set(key, value, options);
  }

  /** The same as `put`, under the name that maps have in Node. */
  set(key: string, value: MapValue, options?: CallOptions): Promise<void> {
    return this.#map.set(key, value, options);
  }

  /** Returns the value as text, or undefined if there is no such key. */
  get(key: string, options?: CallOptions): Promise<string | undefined> {
    return this.#map.get(key, options);
  }

  /** Like `get`, and parses the text as JSON. */
  getJson(key: string, options?: CallOptions): Promise<unknown> {
    return this.#map.getJson(key, options);
  }

  /** Like `get`, for a value that need not be text. */
  getBytes(key: string, options?: CallOptions): Promise<Uint8Array | undefined> {
    return this.#map.getBytes(key, options);
  }

  /** Content of up to 512 KiB becomes an ordinary value. Resolves when all of it is on this device's disk. */
  async putFile(key: string, content: Blob, options?: CallOptions): Promise<void> {
    checkArguments("putFile", [key, options], ["the key: string", { signal: "signal?", stale: "boolean?" }]);
    checkBlob(content);
    if (content.size <= INLINE_BYTES_MAX) return await this.put(key, await bytesOf(content), options);
    // Refuses a bad key before the upload.
    await this.has(key, options);
    await this.client.put(
      { key: utf8(key), file: await this.uploadFile(content, { signal: options?.signal }) },
      options,
    );
  }

  /** Returns a file or an ordinary value; undefined if there is no such key. See `downloadFile`. */
  async getFile(key: string, options?: CallOptions): Promise<Blob | undefined> {
    checkArguments("getFile", [key, options], ["the key: string", { signal: "signal?", stale: "boolean?" }]);
    const { value, file } = await this.client.get({ key: utf8(key) }, options);
    if (file !== undefined) return await this.downloadFile(file, { signal: options?.signal });
    return value && new Blob([value as Uint8Array<ArrayBuffer>]);
  }

  /** Returns whether the key has a value. */
  has(key: string, options?: CallOptions): Promise<boolean> {
    return this.#map.has(key, options);
  }

  /** Returns whether there was something to delete. */
  delete(key: string, options?: CallOptions): Promise<boolean> {
    return this.#map.delete(key, options);
  }

  /** Yields the keys in order, each with its text. */
  entries(range?: MapRange): AsyncGenerator<[key: string, value: string], void> {
    return this.#map.entries(range);
  }

  /**
   * First the current value of every key, then every change, until the signal aborts or the store is closed. A value
   * that is not text has `file`, however small it is.
   *
   * @example
   * ```ts
   * import { open } from "@lattice/browser";
   *
   * const notes = await open("notes");
   * for await (const { key, value } of notes.watch({ prefix: "trips/" })) console.log(key, value);
   * ```
   */
  async *watch(range?: MapRange): AsyncGenerator<MapChange, void> {
    for await (const change of this.#map.watch(range))
      yield change.bytes === undefined ? change : Object.assign(change, { file: smallFile(change.bytes) });
  }

  /** The keys and their texts as one value that stays current, with own writes at once. */
  live(range?: Pick<MapRange, "prefix">): Live<ReadonlyMap<string, string>> {
    return this.#map.live(range);
  }

  /** All keys that were changed on several devices at once. `put` and `delete` end a conflict. */
  conflicts(range?: MapRange): AsyncGenerator<MapConflict, void> {
    return this.#map.conflicts(range);
  }
}

/** Stands for content that is in the value itself. */
interface SmallFile extends FileRef {
  readonly bytes: Uint8Array;
}

function smallFile(bytes: Uint8Array): SmallFile {
  return { hash: new Uint8Array(0), size: BigInt(bytes.length), bytes };
}

export function storeOf<Client>(share: Share, info: Opened, type: CalledType<Client>): StoreOf<Client> {
  const store =
    type.type === kvstore.type ? new PageMap(share, info, kvstore) : new PageStore(share, info, type);
  return store as StoreOf<Client>;
}
