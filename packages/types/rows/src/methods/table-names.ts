/**
 * Translates between the stored name of a table and the one that people type and see. Core; no I/O.
 *
 * A table's *write rule* restricts who may write its rows. It is stored after the name and the character U+001F, which
 * nobody can type. People write "@" instead. But any writer can create a table without a rule whose name has that "@".
 * It must not pass for the protected one, or an admin might write into it. So people see it with the suffix "@writers":
 *
 *   stored               typed
 *   posts                posts
 *   posts U+001F author  posts@author
 *   posts@author         posts@author@writers
 *
 * A store with schema 1 has no rules, so all its tables keep the names that release 0.3 knows.
 */
import type { StateReader } from "@lattice/store";
import { shownName, storedName, type WriteRule } from "../rules.ts";
import { isKnownTable } from "../state/catalog.ts";
import { CELLS, isRecordKey, rangeUnder } from "../state/keys.ts";

const WITH_RULE = /^(.+)@(author|admins)$/;
const NO_RULE_SUFFIX = "@writers";
/** A name of this length is invalid anyway. It is not looked up, because it may be too long for a key. */
const LOOKUP_LENGTH_LIMIT = 100;

/** Lets a method take the name that people type. */
export function withTypedTableName<
  Context extends { readonly read: StateReader },
  Request extends { table: string },
  Rest extends unknown[],
  Reply,
>(method: (context: Context, request: Request, ...rest: Rest) => Reply): typeof method {
  return (context, request, ...rest) =>
    method(context, { ...request, table: storedTableName(context.read, request.table) }, ...rest);
}

export function storedTableName(read: StateReader, typed: string): string {
  if (typed.endsWith(NO_RULE_SUFFIX)) {
    const withoutSuffix = typed.slice(0, -NO_RULE_SUFFIX.length);
    // The suffix is only removed from a name that needs it. If a table's stored name really ends with it, that table is
    // meant.
    if (asTableWithRule(withoutSuffix) !== undefined && !isKnownTable(read, typed)) return withoutSuffix;
  }
  const withRule = asTableWithRule(typed);
  // In a store with schema 1, "@author" is only a part of the name.
  return withRule === undefined || isTableOfSchema1(read, typed) ? typed : withRule;
}

export function typedTableName(read: StateReader, stored: string): string {
  const onlyLooksProtected = asTableWithRule(stored) !== undefined && !isTableOfSchema1(read, stored);
  return onlyLooksProtected ? stored + NO_RULE_SUFFIX : shownName(stored);
}

/** If a name ends with "@" and a rule, returns the stored name of the table that really has that rule. */
function asTableWithRule(name: string): string | undefined {
  const match = name.length < LOOKUP_LENGTH_LIMIT ? WITH_RULE.exec(name) : null;
  if (match === null) return undefined;
  const [, plainName, rule] = match;
  return storedName(plainName!, rule as WriteRule);
}

/**
 * A method is not told the store's schema, so this looks at the table's first key. From schema 2 on, each row begins
 * with a *record*, an entry that packs its fields, which schema 1 lacks. False if the table was never written.
 */
function isTableOfSchema1(read: StateReader, table: string): boolean {
  const [first] = read.table(CELLS).range({ ...rangeUnder(table), limit: 1 });
  if (first === undefined) return false;
  const [key] = first;
  return !isRecordKey(key);
}
