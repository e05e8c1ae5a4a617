/** The tables of circles that one request names. It translates their names, and gives the method its context. */
import { LatticeError, toHex } from "@lattice/model";
import type { QueryContext, StateReader } from "@lattice/store";
import type { Circle, Circles } from "@lattice/store/internal/circles";
import type { Relation, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { OPEN_NAME_MARK } from "../names.ts";
import { allConditions } from "../query.ts";
import { BUILT_IN_FIELDS, orderedField, selectionOf } from "../select/selection.ts";
import { cachedWithCircleGraphs, relationsAbove } from "./circle-graphs.ts";
import { CircleLens, withLenses } from "./circle-lens.ts";
import { parseOpenName } from "./open-name.ts";
import { prefixOf, storedCircleTable } from "./stored-name.ts";

export interface OpenTable {
  readonly open: string;
  readonly stored: string;
  /** As the app calls it. */
  readonly name: string;
  readonly circle: Circle;
  readonly plainFields: ReadonlySet<string>;
  readonly lens: CircleLens;
}

/** The parts of a request that compare fields. */
interface Comparing {
  readonly table: string;
  readonly where?: string;
  readonly orderBy?: string[];
  readonly by?: string;
  readonly sum?: string;
}

export function circlesOf({ circles }: Pick<QueryContext<RowsOp>, "circles">): Circles | Promise<Circles> {
  if (circles !== undefined) return circles();
  throw new LatticeError(
    "failed-precondition",
    "circles need an encrypted team: create one, or make an encrypted copy of this one",
  );
}

export class OpenTables {
  /** All circles of the team, also those that the request does not name. */
  readonly team: Circles;
  readonly #read: StateReader;
  readonly #byOpenName = new Map<string, OpenTable>();
  readonly #byStoredName = new Map<string, OpenTable>();
  #relations: readonly Relation[] = [];

  constructor(circles: Circles, read: StateReader) {
    this.team = circles;
    this.#read = read;
  }

  /** The circles that the translated names belong to, in the order of their ids. */
  get circles(): Circle[] {
    const byId = new Map(this.#byStoredName.values().map(({ circle }) => [toHex(circle.id), circle]));
    return [...byId.keys()].sort().map((id) => byId.get(id)!);
  }

  /** Undefined for an ordinary table. */
  find(stored: string): OpenTable | undefined {
    return this.#byStoredName.get(stored);
  }

  /** Translates an open name, and returns any other as it is. `openName` is the reverse. */
  storedName(table: string): string {
    if (!table.startsWith(OPEN_NAME_MARK)) return table;
    return (this.#byOpenName.get(table) ?? this.#add(table)).stored;
  }

  openName(stored: string): string {
    return this.find(stored)?.open ?? stored;
  }

  /** Refuses a query that compares a sealed field. */
  storedQuery<Query extends Comparing>(query: Query): Query {
    const table = this.storedName(query.table);
    if (this.find(table) === undefined) return query;
    const { where, orderBy } = selectionOf({ ...query, table });
    for (const [field] of allConditions(where)) this.#checkPlain(table, field, "filter by");
    for (const field of orderBy.map(orderedField)) this.#checkPlain(table, field, "sort by");
    if (query.by) this.#checkPlain(table, query.by, "group by");
    if (query.sum) this.#checkPlain(table, query.sum, "add up");
    return { ...query, table };
  }

  storedRelations(given: readonly Relation[]): Relation[] {
    const relations = given.map(({ table, field, parent }) => ({
      table: this.storedName(table),
      field,
      parent: this.storedName(parent),
    }));
    for (const { table, field } of relations) this.#checkPlain(table, field, "find a parent by");
    this.#relations = relations;
    return relations;
  }

  /** Like `storedRelations`, for a method that reads one table. */
  storedRelationsAbove(stored: string, given: readonly Relation[]): Relation[] {
    const relations = relationsAbove([stored], this.storedRelations(given));
    this.#relations = relations;
    return relations;
  }

  /** Call it after translating the request. */
  contextFor<Context extends QueryContext<RowsOp>>(context: Context): Context {
    const read = withLenses(context.read, (table) => this.find(table)?.lens);
    return { ...context, read, cached: cachedWithCircleGraphs(context.cached, this.#relations) };
  }

  /** Makes an error call the tables as the app does. */
  reworded(error: unknown): unknown {
    if (!(error instanceof LatticeError)) return error;
    const message = this.circles.reduce((text, { id }) => text.replaceAll(prefixOf(id), ""), error.message);
    if (message === error.message) return error;
    return new LatticeError(error.code, message, { details: error.details });
  }

  #add(open: string): OpenTable {
    const { address, name, rule, plainFields } = parseOpenName(open);
    if (address === undefined)
      throw new LatticeError("invalid-argument", `this call needs "${name}" of one circle, not of all`);
    const circle = this.team.get(address);
    const stored = storedCircleTable({ circleId: circle.id, name, rule });
    if (this.#byStoredName.has(stored))
      throw new LatticeError("invalid-argument", `the request has two open names for "${name}": use one`);

    const plain = new Set(plainFields);
    const lens = new CircleLens(circle, this.#read, plain);
    const table = { open, stored, name, circle, plainFields: plain, lens };
    this.#byOpenName.set(open, table);
    this.#byStoredName.set(stored, table);
    return table;
  }

  #checkPlain(stored: string, field: string, verb: string): void {
    const table = this.find(stored);
    if (table === undefined || table.plainFields.has(field) || BUILT_IN_FIELDS.includes(field)) return;
    throw new LatticeError(
      "invalid-argument",
      `"${field}" of "${table.name}" is sealed, so a node cannot ${verb} it: do that in the app`,
    );
  }
}
