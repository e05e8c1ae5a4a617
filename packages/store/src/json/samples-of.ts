/**
 * Asks a JSON type what it shows, so that members with equal rows can compare their `read` and their queries.
 *
 * The text of a function cannot decide that: a minifier changes it, and a changed constant does not. So members compare
 * values. A query has endless arguments, and gets only a few, which all members derive from the state in the same way.
 */
import { Refusal, type StateTableReader } from "../state.ts";
import type { Sample, StoreType } from "../store-type.ts";
import { TABLE } from "./engine.ts";
import type { JsonStoreDefinition } from "./json-definition.ts";
import type { Query } from "./json-queries.ts";
import { decodeEntry, jsonReader, type JsonStateReader } from "./json-state.ts";
import { sortedJson } from "./json-text.ts";
import { invalidParts, strangerIn, validate, type Validator } from "./validate.ts";

const KEY_COUNT = 3;
/** The fields of the arguments, and those of an object or a list among them. */
const LEVEL_COUNT = 2;
/** Nobody has asked for a sample, so a query must not scan a large state for it. */
const QUERY_BYTES_MAX = 256 << 10;
const ROW_COST_BYTES = 100;

export function samplesOf(
  definition: Pick<JsonStoreDefinition<any, any, unknown>, "read" | "queries">,
): StoreType["samples"] {
  return function* (read) {
    const table = read.table(TABLE);
    const value = shown(() => definition.read(jsonReader(table)));
    if (value !== undefined) yield { question: "read", answer: value };
    for (const [name, query] of Object.entries<Query>(definition.queries ?? {}))
      yield sampleOf(name, query, table);
  };
}

/** The question has only the arguments that gave a result. A call that fails shows nothing that could differ in silence. */
function sampleOf(name: string, query: Query, table: StateTableReader): Sample {
  const { state, isSpent } = limitedReader(table);
  const sample = { question: name, answer: "" };
  for (const args of new Set(namesIn(table).map((each) => sortedJson(argsWith(query.args, each))))) {
    const verdict = validate(query.args, JSON.parse(args));
    const result = verdict.problem === undefined ? shown(() => query.read(state, verdict.value)) : undefined;
    if (result === undefined || isSpent()) continue;
    sample.question += `\n${args}`;
    sample.answer += `\n${result}`;
  }
  return sample;
}

/** Arguments usually name an entry: by its key, or by the end of a key such as `player/ann`. */
function namesIn(table: StateTableReader): string[] {
  const keys = Array.from(table.range({ limit: KEY_COUNT }), (row) => decodeEntry(row)[0]);
  return [...keys.flatMap((key) => [key, key.split(/[/:]/).at(-1)!]), ""];
}

/** Gives each required field the first value that it accepts. Numbers are small, because a query may count up to them. */
function argsWith(schema: Validator, name: string): object {
  const args = {};
  for (let level = 1; level <= LEVEL_COUNT; level++)
    for (const value of [name, /^\d{1,3}$/.test(name) ? Number(name) : 1, true, [name], {}])
      for (const { path, choice } of invalidParts(schema, args))
        if (path.length === level) setAt(args, path, strangerIn(choice) === undefined ? choice : value);
  return args;
}

function setAt(holder: unknown, [field, ...rest]: readonly string[], value: unknown): void {
  if (typeof holder !== "object" || holder === null || field === undefined) return;
  if (rest.length > 0) setAt(Reflect.get(holder, field), rest, value);
  else Reflect.set(holder, field, structuredClone(value));
}

function limitedReader(table: StateTableReader): { state: JsonStateReader; isSpent: () => boolean } {
  let leftBytes = QUERY_BYTES_MAX;
  const spend = (row: Uint8Array | undefined): void => {
    leftBytes -= ROW_COST_BYTES + (row?.length ?? 0);
    if (leftBytes < 0) throw new Refusal("the query reads too much for a sample");
  };
  const state = jsonReader({
    get(key) {
      const row = table.get(key);
      spend(row);
      return row;
    },
    *range(range) {
      for (const row of table.range(range)) {
        spend(row[1]);
        yield row;
      }
    },
  });
  return { state, isSpent: () => leftBytes < 0 };
}

function shown(read: () => unknown): string | undefined {
  try {
    return sortedJson(read() ?? null);
  } catch {
    // A caller that asks the same gets the error.
    return undefined;
  }
}
