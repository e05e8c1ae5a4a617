/** The streams for requests that name circles. Each takes the ordinary method last. */
import { sha256Parts, utf8 } from "@lattice/model";
import type { Context } from "../follow/change-tracker.ts";
import { FollowEvent } from "../gen/lattice/rows/v1/rows.ts";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { circlesOf, OpenTables } from "./open-tables.ts";
import { changesWithGaps, stamped, stampsOf, unstamped, versionOfAll } from "./version-gaps.ts";

type Stream<Request, Event> = (
  context: Context,
  request: Request,
  signal: AbortSignal,
) => AsyncIterable<Event>;

export function followInCircles(
  context: Context,
  request: v1.FollowRequest,
  signal: AbortSignal,
  follow: Stream<v1.FollowRequest, FollowEvent>,
): AsyncIterable<FollowEvent> {
  return withTables(context, async function* (tables) {
    const stored = {
      tables: request.tables.map((table) => tables.storedName(table)),
      queries: request.queries.map((query) => tables.storedQuery(query)),
      relations: tables.storedRelations(request.relations),
    };
    const stamps = stampsOf(tables.circles);
    const since = unstamped(request.since, stamps);
    if (since === undefined) return yield FollowEvent.create({ isFirst: true, isGap: true });

    for await (const event of follow(streamContext(context, tables), { ...stored, since }, signal)) {
      const changes = event.changes
        .filter(({ table }) => isReadable(tables, table))
        .map((change) => ({ ...change, table: tables.openName(change.table) }));
      const endsStep = event.position.length > 0;
      yield { ...event, changes, position: endsStep ? stamped(event.position, stamps) : event.position };
    }
  });
}

/** For `FollowTotals` and `FollowUnread`. */
export function summaryInCircles<Request extends v1.TotalsRequest | v1.UnreadRequest, Event>(
  context: Context,
  request: Request,
  signal: AbortSignal,
  follow: Stream<Request, Event>,
): AsyncIterable<Event> {
  return withTables(context, (tables) => {
    const stored = tables.storedQuery(request);
    const relations = tables.storedRelationsAbove(stored.table, request.relations);
    return follow(streamContext(context, tables), { ...stored, relations }, signal);
  });
}

export function orphansInCircles(
  context: Context,
  request: v1.FollowOrphansRequest,
  signal: AbortSignal,
  follow: Stream<v1.FollowOrphansRequest, v1.OrphanList>,
): AsyncIterable<v1.OrphanList> {
  return withTables(context, async function* (tables) {
    const relations = tables.storedRelations(request.relations);
    for await (const list of follow(streamContext(context, tables), { relations }, signal)) {
      const orphans = list.orphans.map((orphan) => ({
        ...orphan,
        table: tables.openName(orphan.table),
        parentTable: tables.openName(orphan.parentTable),
      }));
      yield { ...list, orphans };
    }
  });
}

/** Another version of the circle counts as another past, and so causes a reset. */
export function changesInCircles(
  context: Context,
  request: v1.ChangesRequest,
  signal: AbortSignal,
  changes: Stream<v1.ChangesRequest, v1.ChangesEvent>,
): AsyncIterable<v1.ChangesEvent> {
  return withTables(context, async function* (tables) {
    const table = tables.storedName(request.table);
    const relations = tables.storedRelationsAbove(table, request.relations);
    const circle = tables.find(table)?.circle;
    const feedContext = { ...streamContext(context, tables) };
    const { appliedWrites } = context;
    if (appliedWrites !== undefined && circle !== undefined)
      feedContext.appliedWrites = () => {
        const applied = appliedWrites();
        return { ...applied, pastDigest: sha256Parts(applied.pastDigest, utf8(versionOfAll([circle]))) };
      };

    for await (const event of changes(feedContext, { ...request, table, relations }, signal))
      yield isReadable(tables, table) ? event : { ...event, deleted: [] };
  });
}

async function* withTables<Event>(
  context: Context,
  run: (tables: OpenTables) => AsyncIterable<Event>,
): AsyncIterable<Event> {
  const tables = new OpenTables(await circlesOf(context), context.read);
  // The state may be half rebuilt after the wait, and a pause ends only when it is whole.
  await context.pause?.();
  try {
    yield* run(tables);
  } catch (error) {
    throw tables.reworded(error);
  }
}

function streamContext(context: Context, tables: OpenTables): Context {
  return { ...tables.contextFor(context), changes: changesWithGaps(context, tables.all, tables.circles) };
}

/** To an outsider, each written row would seem deleted. */
function isReadable(tables: OpenTables, stored: string): boolean {
  return tables.find(stored)?.circle.isInside() ?? true;
}
