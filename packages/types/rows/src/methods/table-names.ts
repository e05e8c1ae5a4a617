/** The names by which people call tables. They write a rule as in `posts@author`. Core; no I/O. */
import type { StateReader } from "@lattice/store";
import { shownName, storedName, type WriteRule } from "../rules.ts";
import { isKnownTable } from "../state/catalog.ts";
import { rangeUnder, CELLS, isRecordKey } from "../state/keys.ts";

const WITH_RULE = /^(.+)@(author|admins)$/;
/** A table without a rule can be called `posts@author` too. It gets this end, so that it cannot pass for one with a rule. */
const WITHOUT_RULE = "@writers";

export function storedTableName(read: StateReader, name: string): string {
  const plain = name.slice(0, -WITHOUT_RULE.length);
  if (name.endsWith(WITHOUT_RULE) && ruledTable(plain) !== undefined && !isKnownTable(read, name))
    return plain;
  const ruled = ruledTable(name);
  return ruled === undefined || isOfSchema1(read, name) ? name : ruled;
}

export function typedTableName(read: StateReader, table: string): string {
  return ruledTable(table) === undefined || isOfSchema1(read, table)
    ? shownName(table)
    : table + WITHOUT_RULE;
}

/** Such a store has no rules, so its tables keep the names that release 0.3 knows. */
function isOfSchema1(read: StateReader, table: string): boolean {
  const [first] = read.table(CELLS).range({ ...rangeUnder(table), limit: 1 });
  return first !== undefined && !isRecordKey(first[0]);
}

/** Lets a method take the name that people use. */
export function withTypedTableName<
  Context extends { readonly read: StateReader },
  Request extends { table: string },
  Rest extends unknown[],
  Reply,
>(method: (context: Context, request: Request, ...rest: Rest) => Reply): typeof method {
  return (context, request, ...rest) =>
    method(context, { ...request, table: storedTableName(context.read, request.table) }, ...rest);
}

function ruledTable(name: string): string | undefined {
  // A longer one is invalid, and too long for a key.
  const [, plain, rule] = (name.length < 100 && WITH_RULE.exec(name)) || [];
  return plain && storedName(plain, rule as WriteRule);
}
