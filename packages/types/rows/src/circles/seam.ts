/**
 * Attaches circles to the methods of tables. A request with an open name goes to the other files of this folder, which
 * load on first use. They run the ordinary method with a context that opens and seals values.
 */
import { retryableImport } from "@lattice/model";
import { isCircleTable, OPEN_NAME_MARK } from "../names.ts";
import type { Context } from "../write/submit.ts";
import { holdingWrites, inOrder } from "../write/when-linked.ts";
import type { RowsInCircles } from "./rows-in-circles.ts";

/** The parts of any request that name tables. */
interface Naming {
  readonly table?: string;
  readonly parent?: string;
  readonly tables?: readonly string[];
  readonly changes?: readonly Naming[];
  readonly references?: readonly Naming[];
  readonly queries?: readonly Naming[];
  readonly relations?: readonly Naming[];
}

/** The ordinary method, which the code for circles takes as its last argument. */
type MethodOf<Name extends keyof RowsInCircles> =
  Parameters<RowsInCircles[Name]> extends [...unknown[], infer Method] ? Method : never;
// oxlint-disable-next-line typescript/no-explicit-any -- `MethodOf` checks each method where it is attached.
type AnyMethod = (context: any, request: any, ...rest: any[]) => any;

const importCircles = retryableImport(() => import("./rows-in-circles.ts"));
let loaded: RowsInCircles | undefined;

export async function loadCircles(): Promise<RowsInCircles> {
  return (loaded ??= (await importCircles()).rowsInCircles);
}

/** Later writes wait while the code loads. */
export function commandWithCircles<Name extends "write" | "deleteHidden">(
  name: Name,
  method: MethodOf<Name> & AnyMethod,
): MethodOf<Name> {
  const inCircles = async (context: Context, request: Naming): Promise<object> => {
    const code = loaded ?? (await holdingWrites(context, loadCircles()));
    return await (code[name] as AnyMethod)(context, request, method);
  };
  return choosing(method, (context, request) => inOrder(context, () => inCircles(context, request)));
}

export function queryWithCircles<Name extends "count" | "countRelated" | "dump" | "trash" | "activity">(
  name: Name,
  method: MethodOf<Name> & AnyMethod,
): MethodOf<Name> {
  return choosing(method, async (...given) => ((await loadCircles())[name] as AnyMethod)(...given, method));
}

export function streamWithCircles<
  Name extends "follow" | "followOrphans" | "followTotals" | "followUnread" | "changes",
>(name: Name, method: MethodOf<Name> & AnyMethod): MethodOf<Name> {
  return choosing(method, async function* (...given) {
    yield* ((await loadCircles())[name] as AnyMethod)(...given, method);
  });
}

/** Lets a query for people open a circle's table by its stored name. */
export function openingStoredNames<Method extends AnyMethod>(ordinary: Method): Method {
  const method: AnyMethod = (context, request) =>
    isCircleTable(request.table)
      ? loadCircles().then((code) => code.readForPeople(context, request, ordinary))
      : ordinary(context, request);
  return method as Method;
}

/** Refuses a command for people that names the table of a circle, unless this device is in that circle. */
export function onlyInOwnCircles<Method extends AnyMethod>(ordinary: Method): Method {
  const method: AnyMethod = async (context, request) => {
    if (isCircleTable(request.table)) await (await loadCircles()).ownCircle(context, request.table);
    return await ordinary(context, request);
  };
  return method as Method;
}

function choosing<Method extends AnyMethod>(ordinary: Method, inCircles: AnyMethod): Method {
  const method: AnyMethod = (context, request, ...rest) =>
    (namesCircle(request) ? inCircles : ordinary)(context, request, ...rest);
  return method as Method;
}

function namesCircle({ table, parent, tables, changes, references, queries, relations }: Naming): boolean {
  return (
    isOpenName(table) ||
    isOpenName(parent) ||
    (tables?.some(isOpenName) ?? false) ||
    [changes, references, queries, relations].some((parts) => parts?.some(namesCircle))
  );
}

function isOpenName(table: string | undefined): boolean {
  return table?.[0] === OPEN_NAME_MARK;
}
