/**
 * `List`, `Get` and `Dump` for the stored name of a circle's table, with which an export or the command reads it. They
 * know no schema, so they cannot make an open name.
 */
import { LatticeError } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import type { Circle } from "@lattice/store/internal/circles";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { storedRelations } from "../parents/stored-relations.ts";
import { fieldsOf } from "../state/catalog.ts";
import { cachedWithCircleGraphs } from "./circle-graphs.ts";
import { openTableName } from "./open-name.ts";
import { circlesOf, OpenTables } from "./open-tables.ts";
import { parseStoredCircleTable } from "./stored-name.ts";

type Context = QueryContext<RowsOp>;

export async function readForPeople<Request extends { readonly table: string }, Reply>(
  context: Context,
  request: Request,
  method: (context: Context, request: Request) => Reply,
): Promise<Awaited<Reply>> {
  const { name, rule } = parseStoredCircleTable(request.table)!;
  const { address } = await ownCircle(context, request.table);
  // A sealed value is stored as an object, so queries can compare all other fields.
  const fields = fieldsOf(context.read, request.table);
  const sealed = new Set(fields.filter(({ kind }) => kind === "object").map((field) => field.name));
  const plainFields = fields.map((field) => field.name).filter((field) => !sealed.has(field));

  const tables = new OpenTables(await circlesOf(context), context.read);
  try {
    const table = openTableName({ address, name, rule, plainFields });
    const query = tables.storedQuery({ ...request, table });
    const cached = cachedWithCircleGraphs(context.cached, storedRelations(context.read, request));
    return await method({ ...tables.contextFor(context), cached }, query);
  } catch (error) {
    throw tables.reworded(error);
  }
}

/** Returns the circle that has a stored table. Throws unless this device is inside. */
export async function ownCircle(context: Pick<Context, "circles">, table: string): Promise<Circle> {
  const circle = (await context.circles?.())?.find(parseStoredCircleTable(table)!.circleId);
  if (circle?.isInside() === true) return circle;
  throw new LatticeError(
    "permission-denied",
    "you are not in the circle of this table: ask one of its people",
  );
}
