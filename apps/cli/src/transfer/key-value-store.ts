/**
 * Lists and writes the entries of a key-value store, for imports and exports of JSON Lines and CSV.
 *
 * The command knows no store type by name. So any type counts as a key-value store if it has one query that
 * lists entries page by page, and one command that writes a batch of them. The functions at the end recognize
 * these methods, and an optional one that compares entries, by the fields of their messages.
 */
import { isBytes } from "@lattice/rpc/reflecting";
import { bytesKey, equalBytes, LatticeError } from "@lattice/model";
import type { Comparison } from "@lattice/rpc/internal/importing";
import type { MessageType } from "../fields/message.ts";
import type { StoreMethod } from "../session/store-methods.ts";
import type { StoreCalls } from "./store-calls.ts";

export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** Whether the key has several concurrent versions. `value` is the one that the store shows. */
  readonly conflicted?: boolean;
}

interface Methods {
  readonly list: StoreMethod;
  readonly batch: StoreMethod;
  readonly compare: StoreMethod | undefined;
}

/** A comparison has only this much of the stored value. */
const COMPARED_BYTES_MAX = 1024;

export class KeyValueStore {
  readonly id: string;
  /** The number of keys that `pages` has left out, because they have a file, which these formats cannot hold. */
  fileCount = 0;
  readonly #calls: StoreCalls;
  readonly #methods: Methods;
  /** By `bytesKey`. Only for a store that cannot compare. */
  #allEntries: Map<string, Entry> | undefined;

  /** Throws if the store has no such methods. */
  constructor(calls: StoreCalls) {
    const list = calls.find(listsEntries);
    const batch = calls.find(writesEntries);
    if (list === undefined || batch === undefined)
      throw new LatticeError(
        "failed-precondition",
        `JSON Lines and CSV need a key-value store or tables, and this is a ${calls.type}: use a signed export (.lattice)`,
      );
    this.id = calls.id;
    this.#calls = calls;
    this.#methods = { list, batch, compare: calls.find(comparesEntries) };
  }

  /** Yields the entries whose keys start with the prefix. The last page has an empty cursor. */
  async *pages(prefix: Uint8Array): AsyncGenerator<readonly Entry[]> {
    let cursor: Uint8Array | undefined;
    do {
      const page = (await this.#calls.call(this.#methods.list, { prefix, cursor })) as {
        entries: (Entry & { file?: unknown })[];
        next: Uint8Array;
      };
      const values = page.entries.filter(({ file }) => file === undefined);
      this.fileCount += page.entries.length - values.length;
      yield values;
      cursor = page.next;
    } while (cursor.length > 0);
  }

  /**
   * Says what each entry would change, and throws if the store would refuse one. A store type without that
   * method is listed once instead, and refuses an entry only when it writes.
   */
  async compare(entries: readonly Entry[]): Promise<readonly Comparison[]> {
    const { compare } = this.#methods;
    if (compare !== undefined)
      return ((await this.#calls.call(compare, { pairs: entries })) as { comparisons: Comparison[] })
        .comparisons;
    const all = (this.#allEntries ??= await this.#listAll());
    return entries.map(({ key, value }) => {
      const stored = all.get(bytesKey(key));
      const same = stored !== undefined && equalBytes(stored.value, value);
      return { ...stored, same };
    });
  }

  /** Compares the entries with the whole stored values. Each long value that differs takes a further call. */
  async compareWhole(entries: readonly Entry[]): Promise<readonly Comparison[]> {
    const comparisons = [...(await this.compare(entries))];
    for (const [at, comparison] of comparisons.entries()) {
      if (comparison.value?.length !== COMPARED_BYTES_MAX) continue;
      const { key } = entries[at]!;
      // A key is the first of all keys that start with it.
      const page = (await this.#calls.call(this.#methods.list, { prefix: key, limit: 1 })) as {
        entries: Entry[];
      };
      const stored = page.entries.find((entry) => equalBytes(entry.key, key));
      if (stored !== undefined) comparisons[at] = { ...comparison, value: stored.value };
    }
    return comparisons;
  }

  /** Writes all entries or none, and resolves when they are on disk. */
  async write(entries: readonly Entry[]): Promise<void> {
    await this.#calls.call(this.#methods.batch, { writes: entries });
  }

  async #listAll(): Promise<Map<string, Entry>> {
    const all = new Map<string, Entry>();
    for await (const entries of this.pages(new Uint8Array()))
      for (const entry of entries) all.set(bytesKey(entry.key), entry);
    return all;
  }
}

function listsEntries({ kind, request, reply }: StoreMethod): boolean {
  const isPaged = hasBytes(request, ["prefix", "cursor"]) && hasBytes(reply, ["next"]);
  return kind === "query" && isPaged && hasEntries(reply, "entries");
}

function writesEntries({ kind, request }: StoreMethod): boolean {
  return kind === "command" && hasEntries(request, "writes");
}

function comparesEntries({ kind, request, reply }: StoreMethod): boolean {
  return (
    kind === "query" &&
    hasEntries(request, "pairs") &&
    reply.fields.some(({ name }) => name === "comparisons")
  );
}

function hasEntries(type: MessageType, listName: string): boolean {
  const list = type.fields.find(({ name }) => name === listName);
  return list?.kind === "message" && hasBytes(list.T(), ["key", "value"]);
}

function hasBytes({ fields }: Pick<MessageType, "fields">, names: readonly string[]): boolean {
  return names.every((name) => fields.some((field) => field.name === name && isBytes(field)));
}
