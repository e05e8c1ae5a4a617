/**
 * Lets a write wait for the links between parents and children. A write cannot pause while it is planned, and the first
 * one after a start that needs the links would scan all related tables at once.
 *
 * Apps send writes without awaiting the earlier ones, and rely on their order. So their later writes wait too. The same
 * holds while a write to a circle waits for its code or its key.
 */
import type { StateReader } from "@lattice/store";
import { Change_Kind, type Relation, type WriteRequest } from "../gen/lattice/rows/v1/rows.ts";
import { graphOf, PAUSED_GRAPH_COUNT_MAX } from "../parents/hidden.ts";
import type { RowGraph } from "../parents/row-graph.ts";
import { withoutLenses } from "../state/lens.ts";
import type { Context } from "./submit.ts";

/** The work for which a store's writes are waiting. Each store has its own reader. */
const waitByReader = new WeakMap<StateReader, Promise<unknown>>();

/** Calls `write` after the writes that wait, or at once if there are none. */
export async function inOrder<Result>(context: Context, write: () => Promise<Result>): Promise<Result> {
  const read = withoutLenses(context.read);
  // A scan fails if the store closes or can no longer be read. Then the writes behind it must fail too.
  while (waitByReader.has(read)) await waitByReader.get(read);
  return await write();
}

/** Holds back the later writes until `work` ends, even in failure. Await the result at once, to go on before them. */
export function holdingWrites<Result>(context: Context, work: Promise<Result>): Promise<Result> {
  const read = withoutLenses(context.read);
  const end = (): boolean => waitByReader.delete(read);
  waitByReader.set(read, work.then(end, end));
  return work;
}

/** Like `inOrder`, but first links the rows if the request needs that. */
export function whenLinked<Result>(
  context: Context,
  request: WriteRequest,
  write: () => Promise<Result>,
): Promise<Result> {
  const { relations } = request;
  return inOrder(context, async () => {
    if (context.pause !== undefined && needsLinks(request) && !graphOf(context, relations).linkSome()) {
      const scan = linkWithPauses(context, relations);
      const read = withoutLenses(context.read);
      waitByReader.set(read, scan);
      try {
        // This write is the first to await the scan, so it also goes on first.
        await scan;
      } finally {
        waitByReader.delete(read);
      }
    }
    return await write();
  });
}

/** The delete of a parent marks the rows below it. The undo of a restore has their hash. */
function needsLinks({ changes, relations }: WriteRequest): boolean {
  return changes.some(
    ({ kind, table }) =>
      (kind === Change_Kind.DELETE || kind === Change_Kind.RESTORE) &&
      relations.some(({ parent }) => parent === table),
  );
}

/** If the graph is dropped again and again, this gives up, and the write links the rest without a pause. */
async function linkWithPauses(context: Context, relations: readonly Relation[]): Promise<void> {
  const startedGraphs = new Set<RowGraph>();
  while (startedGraphs.size <= PAUSED_GRAPH_COUNT_MAX) {
    await context.pause?.();
    const graph = graphOf(context, relations);
    if (graph.linkSome()) return;
    startedGraphs.add(graph);
  }
}
