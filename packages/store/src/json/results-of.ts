/** Lists all that a JSON type shows, so that members with different layouts can compare their states. */
import { copyBytes, utf8 } from "@lattice/model";
import type { StoreType } from "../store-type.ts";
import { TABLE, type Engine } from "./engine.ts";
import type { JsonStoreDefinition } from "./json-definition.ts";
import { jsonReader } from "./json-state.ts";
import { sortedJson } from "./json-text.ts";
import { REFUSED } from "./ordered/journal.ts";

/** Undefined for a type with queries, which may show what `read` does not. */
export function resultsOf(
  definition: Pick<JsonStoreDefinition<any, any, unknown>, "read" | "queries">,
  { refusals }: Pick<Engine, "refusals">,
): StoreType["results"] {
  if (Object.keys(definition.queries ?? {}).length > 0) return undefined;
  return function* (read) {
    yield utf8(sortedJson(definition.read(jsonReader(read.table(TABLE))) ?? null));
    if (refusals !== undefined) for (const [id] of read.table(REFUSED).range()) yield copyBytes(id);
  };
}
