/** Reads and writes many keys of a store. It finds the methods for that by their messages (docs/backup.md). */
import { isBytes } from "@lattice/api/reflecting";
import { LatticeError } from "@lattice/model";
import type { Context } from "../context.ts";
import type { MessageType } from "../fields/message.ts";
import { storeKey } from "../store-key.ts";
import type { StoreMethod } from "../store-methods.ts";

export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly conflicted?: boolean;
}

interface Methods {
  readonly list: StoreMethod;
  readonly batch: StoreMethod;
}

export class KeyValueStore {
  readonly id: string;
  /** The keys that `pages` has left out, because they have files. */
  fileCount = 0;
  readonly #context: Context;
  readonly #methods: Methods;
  #hasWarned = false;

  private constructor(context: Context, id: string, methods: Methods) {
    this.#context = context;
    this.id = id;
    this.#methods = methods;
  }

  /** Opens the selected store. */
  static async open(context: Context): Promise<KeyValueStore> {
    const store = await context.store();
    const methods = [...(await context.session.methodsOf(store, context.signal)).values()];
    const [list, batch] = [only(methods.filter(listsEntries)), only(methods.filter(writesEntries))];
    if (list !== undefined && batch !== undefined)
      return new KeyValueStore(context, storeKey(store), { list, batch });
    throw new LatticeError(
      "failed-precondition",
      `JSON Lines and CSV need a key-value store, and this is a ${store.type}: use a signed export (.lattice)`,
    );
  }

  async *pages(prefix: Uint8Array): AsyncGenerator<readonly Entry[]> {
    let cursor: Uint8Array | undefined;
    do {
      const page = (await this.#call(this.#methods.list, { prefix, cursor })) as {
        entries: (Entry & { file?: unknown })[];
        next: Uint8Array;
      };
      const values = page.entries.filter(({ file }) => file === undefined);
      this.fileCount += page.entries.length - values.length;
      yield values;
      cursor = page.next;
    } while (cursor.length > 0);
  }

  /** Writes all entries or none, and resolves when they are on disk. */
  async write(entries: readonly Entry[]): Promise<void> {
    await this.#call(this.#methods.batch, { writes: entries });
  }

  async #call({ rpc, request, reply }: StoreMethod, fields: Record<string, unknown>): Promise<object> {
    const { client, output, signal, stale } = this.#context;
    const call = {
      store: this.id,
      method: rpc,
      message: request.toBinary(request.create(fields as never)),
      stale,
    };
    const { message, warnings } = await (await client()).dynamic.call(call, { signal });
    if (!this.#hasWarned) for (const text of warnings) output.warn(text);
    this.#hasWarned ||= warnings.length > 0;
    return reply.fromBinary(message);
  }
}

function only(methods: readonly StoreMethod[]): StoreMethod | undefined {
  return methods.length === 1 ? methods[0] : undefined;
}

function listsEntries({ kind, request, reply }: StoreMethod): boolean {
  const isPaged = hasBytes(request, ["prefix", "cursor"]) && hasBytes(reply, ["next"]);
  return kind === "query" && isPaged && hasEntries(reply, "entries");
}

function writesEntries({ kind, request }: StoreMethod): boolean {
  return kind === "command" && hasEntries(request, "writes");
}

function hasEntries(type: MessageType, listName: string): boolean {
  const list = type.fields.find(({ name }) => name === listName);
  return list?.kind === "message" && hasBytes(list.T(), ["key", "value"]);
}

function hasBytes({ fields }: Pick<MessageType, "fields">, names: readonly string[]): boolean {
  return names.every((name) => fields.some((field) => field.name === name && isBytes(field)));
}
