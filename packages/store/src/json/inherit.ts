/** Completes the definition of a later version from its `previous`. */
import { LatticeError } from "@lattice/model";
import { isStoreType } from "../store-type.ts";
import { isJsonStoreType, type JsonStoreDefinition, type JsonStoreType } from "./json-definition.ts";

/** A definition that has all of its options, and links to that of the version before it. */
export interface Definition extends JsonStoreDefinition<any, any, unknown> {
  readonly earlier?: Definition | undefined;
}

type Given = Partial<JsonStoreDefinition<any, any, unknown>> & { readonly previous?: unknown };

/** Throws `invalid-argument` if the definition cannot follow its `previous`. The caller checks the rest of the result. */
export function inherit(given: Given, isOrdered: boolean): Definition {
  if (given?.previous === undefined) {
    // A circle of imports gives `undefined`, and the new rules would then pass for the first version.
    if (typeof given === "object" && given !== null && "previous" in given)
      throw invalid(given, "previous is undefined: check the import of the earlier version");
    return given as Definition;
  }
  const { previous, ...changed } = given;
  if (!isStoreType(previous) || !isJsonStoreType(previous) || previous.json.definition === undefined)
    throw invalid(
      given,
      "previous must be the result of defineJsonStore or defineOrderedStore of this release",
    );
  const earlier = previous.json.definition as Definition;
  const definition: Definition = {
    ...earlier,
    schema: previous.schema + 1,
    ...Object.fromEntries(Object.entries(changed).filter(([, value]) => value !== undefined)),
    queries: { ...earlier.queries, ...changed.queries },
    earlier,
  };
  const problem = problemOf(definition, previous, isOrdered);
  if (problem !== undefined) throw invalid(definition, problem);
  return definition;
}

function problemOf(definition: Definition, previous: JsonStoreType, isOrdered: boolean): string | undefined {
  if (definition.type !== previous.type)
    return `previous is the type ${previous.type}: all versions need the same name`;
  if ((previous.ordering !== undefined) !== isOrdered)
    return `previous is ${isOrdered ? "not " : ""}ordered: define all versions with ${isOrdered ? "defineJsonStore" : "defineOrderedStore"}`;
  if (definition.schema! <= previous.schema)
    return `schema must be above ${previous.schema}, which previous has: remove it`;
  if (definition.tracksSeen === true && previous.tracksSeen !== true)
    return "a later version cannot add tracksSeen, because earlier snapshots lack what it needs: remove it";
  return undefined;
}

function invalid({ type = "defineJsonStore" }: Given, problem: string): LatticeError {
  return new LatticeError("invalid-argument", `${type}: ${problem}`);
}
