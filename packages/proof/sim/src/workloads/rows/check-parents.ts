/** Reads a store as an app whose refs cascade. */
import type { Store } from "@lattice/kernel";
import { rows, type rowsV1 } from "@lattice/rows";
import { Violation } from "../../violation.ts";
import { methodsOf } from "../workload.ts";
import type { NaiveParents } from "./naive-parents.ts";
import { applyStep, RELATIONS, WHOLE_TABLES, type Rows } from "./tables.ts";

export async function checkParents(
  store: Store,
  all: Rows,
  { hidden, orphans }: NaiveParents,
): Promise<void> {
  const wanted = [...all.keys()].filter((name) => !hidden.includes(name));
  for (const order of ["id", "$updated"])
    assertNames(`the rows by ${order}`, (await visibleRows(store, order)).keys(), wanted);
  const found = await orphansOf(store);
  assertNames("the orphans", found.keys(), orphans.keys());
  for (const [name, parent] of found)
    if (!orphans.get(name)!.includes(parent))
      throw new Violation("rows", `the orphan ${name} is not below ${parent}`);
}

export async function visibleRows(store: Store, order = "id"): Promise<Rows> {
  const all: Rows = new Map();
  const step: rowsV1.FollowEvent[] = [];
  const queries = WHOLE_TABLES.map((query) => ({ ...query, orderBy: [order] }));
  for await (const event of methodsOf(store, rows).followRelated({ queries, relations: RELATIONS }))
    if (step.push(event) > 0 && event.position.length > 0) break;
  applyStep(all, step);
  return all;
}

/** Each with its deleted parent, or its parent in a cycle. */
export async function orphansOf(store: Store): Promise<Map<string, string>> {
  for await (const { orphans } of methodsOf(store, rows).followOrphans({ relations: RELATIONS }))
    return new Map(
      orphans.map((each) => [`${each.table}/${each.row!.id}`, `${each.parentTable}/${each.parentId}`]),
    );
  throw new Violation("stream", "the list of orphans has not come");
}

export function assertNames(what: string, found: Iterable<string>, wanted: Iterable<string>): void {
  const wrong = new Set(found).symmetricDifference(new Set(wanted));
  if (wrong.size > 0) throw new Violation("rows", `${what} are wrong about ${[...wrong].join(", ")}`);
}
