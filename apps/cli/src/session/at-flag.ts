/** `--at`: a query reads the store as it was at a time. */
import { UsageError } from "../errors.ts";
import { fieldSpellings } from "../fields/names.ts";
import { takeFlags, type Flag } from "../line/flags.ts";
import { parseMomentMs } from "../line/moment.ts";
import type { StoreMethod } from "./store-methods.ts";

const AT_FLAG: Flag = {
  name: "at",
  value: "TIME",
  help: "show the store as it was then: 2026-03-14T09:30, or 2h for two hours ago",
};

export function atFlagsOf(method: StoreMethod): readonly Flag[] {
  return method.kind === "query" && !hasOwnAt(method) ? [AT_FLAG] : [];
}

/** Returns the time among the words of a method, and the other words. Throws if the method is not a query. */
export function takeAt(
  method: StoreMethod,
  given: readonly string[],
): { readonly atMs: number | undefined; readonly words: readonly string[] } {
  const { values, words } = takeFlags(given, hasOwnAt(method) ? [] : [AT_FLAG]);
  const [text] = values.get("at") ?? [];
  if (text === undefined) return { atMs: undefined, words };
  if (method.kind === "query") return { atMs: parseMomentMs(text, Date.now()), words };
  throw new UsageError(
    method.kind === "command"
      ? `--at only reads, but "${method.name}" writes; "store restore" writes old values again`
      : `--at works only for queries, but "${method.name}" follows changes; leave it out`,
  );
}

/** Fields of the method keep their names. */
function hasOwnAt({ request }: StoreMethod): boolean {
  return request.fields.some((field) => fieldSpellings(field).includes(AT_FLAG.name));
}
