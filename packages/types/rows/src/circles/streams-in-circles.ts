/** The streams for requests that name circles. Each takes the ordinary method last. */
import { concatBytes } from "@lattice/model";
import type { Context } from "../follow/change-tracker.ts";
import { FollowEvent } from "../gen/lattice/rows/v1/rows.ts";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import type { FeedRequest } from "../news/changes.ts";
import { CircleWatch, STAMP_BYTES } from "./circle-watch.ts";
import { circlesOf, OpenTables } from "./open-tables.ts";
import { changesUntilOutdated, WatchedCircles } from "./watched-circles.ts";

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
    const watched = new WatchedCircles(context, tables);
    const since = watched.unstamped(request.since);
    if (since === undefined) return yield FollowEvent.create({ isFirst: true, isGap: true });

    for await (const event of follow(watched.streamContext(), { ...stored, since }, signal)) {
      const changes = event.changes
        .filter(({ table }) => isReadable(tables, table))
        .map((change) => ({ ...change, table: tables.openName(change.table) }));
      const endsStep = event.position.length > 0;
      yield { ...event, changes, position: endsStep ? watched.stamped(event.position) : event.position };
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
    return follow(new WatchedCircles(context, tables).streamContext(), { ...stored, relations }, signal);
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
    const watched = new WatchedCircles(context, tables);
    for await (const list of follow(watched.streamContext(), { relations }, signal)) {
      const orphans = list.orphans.map((orphan) => ({
        ...orphan,
        table: tables.openName(orphan.table),
        parentTable: tables.openName(orphan.parentTable),
      }));
      yield { ...list, orphans };
    }
  });
}

/**
 * A cursor ends with the circle's stamp, and an outdated one causes a reset. A running feed resumes from its last cursor
 * when its rows are outdated. So it needs no reset if it has sent nothing while a row was hidden.
 */
export function changesInCircles(
  context: Context,
  request: v1.ChangesRequest,
  signal: AbortSignal,
  changes: Stream<FeedRequest, v1.ChangesEvent>,
): AsyncIterable<v1.ChangesEvent> {
  return withTables(context, async function* (tables) {
    const table = tables.storedName(request.table);
    const relations = tables.storedRelationsAbove(table, request.relations);
    const circle = tables.find(table)?.circle;
    if (circle === undefined)
      return yield* changes(tables.contextFor(context), { ...request, relations }, signal);

    let { resume } = request;
    let rested: Promise<void> | undefined;
    while (!signal.aborted) {
      const watch = new CircleWatch(circle);
      const feedContext: Context = {
        ...tables.contextFor(context),
        changes: (ended) => changesUntilOutdated(context, { tables, watches: [watch] }, ended),
        rest: async (ms) => await (rested = context.rest?.(ms)),
      };
      const stored = { ...request, table, relations, ...cursorIn(resume, watch) };
      for await (const event of changes(feedContext, stored, signal)) {
        resume = concatBytes(event.resume, watch.stamp());
        yield { ...event, resume, deleted: circle.isInside() ? event.deleted : [] };
      }
      if (!request.follow || signal.aborted || !watch.isOutdated()) return;
      await rested;
    }
  });
}

/** The feed itself refuses a cursor that is too short. */
function cursorIn(stamped: Uint8Array, watch: CircleWatch): Pick<FeedRequest, "resume" | "isOutdated"> {
  if (stamped.length <= STAMP_BYTES) return { resume: stamped };
  return { resume: stamped.slice(0, -STAMP_BYTES), isOutdated: !watch.resumes(stamped.slice(-STAMP_BYTES)) };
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

/** To an outsider, each written row would seem deleted. */
function isReadable(tables: OpenTables, stored: string): boolean {
  return tables.find(stored)?.circle.isInside() ?? true;
}
