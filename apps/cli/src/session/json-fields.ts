/** Finds the fields of a table that hold no text, such as numbers. After `--`, only their values are read as JSON. */
import { LatticeError } from "@lattice/model";
import type { ArgumentWords, FieldWord } from "../fields/arguments.ts";
import { jsonOfWord, pairsFieldOf } from "../fields/json-words.ts";
import type { Context } from "../line/context.ts";
import { storeKey } from "./store-key.ts";
import type { StoreMethod } from "./store-methods.ts";

interface FieldKind {
  readonly name: string;
  readonly kind: string;
}

/** Whether a value after `--` could be JSON as well as text. */
export function needsJsonFields({ request }: StoreMethod, { literal = [] }: ArgumentWords): boolean {
  const mayBeJson = (word: string): boolean =>
    word.includes("=") && jsonOfWord(word.slice(word.indexOf("=") + 1)) !== undefined;
  return pairsFieldOf(request) !== undefined && literal.some(mayBeJson);
}

export async function jsonFieldsOf(
  context: Context,
  words: readonly FieldWord[],
): Promise<ReadonlySet<string>> {
  const table = words.find(({ field }) => field.name === "table")?.word;
  const fields = table === undefined ? [] : await kindsIn(context, table);
  const namesWith = (kinds: readonly string[]): Set<string> =>
    new Set(fields.filter(({ kind }) => kinds.includes(kind)).map(({ name }) => name));
  return namesWith(["number", "boolean", "array", "object", "set"]).difference(namesWith(["string", "text"]));
}

async function kindsIn(context: Context, table: string): Promise<readonly FieldKind[]> {
  const { session, signal, stale } = context;
  const store = await context.store();
  const method = (await session.methodsOf(store, signal)).get("fields");
  if (method?.kind !== "query") return [];
  const message = method.request.toBinary(Object.assign(method.request.create(), { table }));
  const call = { store: storeKey(store), method: method.rpc, message, stale };
  try {
    const reply = await (await context.client()).dynamic.call(call, { signal });
    const { fields = [] }: { fields?: FieldKind[] } = method.reply.fromBinary(reply.message);
    return fields;
  } catch (error) {
    // A new table has no fields, and the call itself says whether it may be created.
    if (LatticeError.from(error).code === "not-found") return [];
    throw error;
  }
}
