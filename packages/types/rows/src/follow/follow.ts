/**
 * The stream `Follow`: the results of queries, then steps of changes.
 *
 * The queries pause, so the state can change under them. The rows that were touched meanwhile come again at the end of the
 * first step. All changed rows of a step are read at once, so each write in it is whole.
 */
import { LatticeError } from "@lattice/model";
import type { FollowEvent, FollowRequest } from "../gen/lattice/rows/v1/rows.ts";
import { QUERY_COUNT_MAX, STEP_BYTES_MAX } from "../limits.ts";
import { checkStoredName } from "../names.ts";
import { selectRows } from "../select/select.ts";
import { selectionOf, type Selection } from "../select/selection.ts";
import type { RowName } from "../state/keys.ts";
import { rowMessage } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { EventPacker } from "./event-packer.ts";
import { Trail, type Context } from "./trail.ts";

/** A short query never pauses by itself. */
const QUERIES_PER_TURN = 4;

export async function* follow(
  context: Context,
  request: FollowRequest,
  signal: AbortSignal,
): AsyncIterable<FollowEvent> {
  const { queries, since } = request;
  if (queries.length > QUERY_COUNT_MAX)
    throw new LatticeError("too-large", `one stream may load at most ${QUERY_COUNT_MAX} queries`);
  request.tables.forEach(checkStoredName);
  const [tables, selections] = [new Set(request.tables), queries.map(selectionOf)];
  const left = new AbortController();
  try {
    const changes = context.changes(AbortSignal.any([signal, left.signal]));
    const trail = new Trail(context, since.length === 0 ? undefined : since);
    const packer = new EventPacker();
    const step = (touched: readonly RowName[] | undefined): boolean => {
      const isWhole = touched !== undefined && packChanges(context, packer, touched);
      if (isWhole) packer.endStep(trail.position);
      return isWhole;
    };
    if (since.length > 0 && context.opsSince(since) === undefined) return yield packer.gap();
    yield* load(context, selections, { packer, signal });
    if (signal.aborted) return;
    if (!step(trail.advance(new Set([...tables, ...queries.map(({ table }) => table)]))))
      return yield packer.gap();
    yield* packer.take();
    for await (const change of changes) {
      const touched = change.kind === "gap" ? undefined : trail.advance(tables, change);
      if (touched?.length === 0) continue;
      if (!step(touched)) return yield packer.gap();
      yield* packer.take();
    }
  } finally {
    left.abort();
  }
}

async function* load(
  context: Context,
  selections: readonly Selection[],
  { packer, signal }: { readonly packer: EventPacker; readonly signal: AbortSignal },
): AsyncIterable<FollowEvent> {
  for (const [at, selection] of selections.entries()) {
    let count = 0;
    for await (const row of selectRows(context, selection, signal)) {
      if (++count > selection.limit) break;
      packer.addResult(at, rowMessage(context.read, row));
      for (const event of packer.take()) {
        yield event;
        await context.pause?.();
      }
    }
    packer.endResult(at, count > selection.limit);
    if (at % QUERIES_PER_TURN === QUERIES_PER_TURN - 1) await context.pause?.();
  }
}

/** Returns false if the rows are too large for one step. */
function packChanges({ read }: Context, packer: EventPacker, touched: readonly RowName[]): boolean {
  let bytes = 0;
  for (const name of touched) {
    const row = new StoredRow(read, name);
    const message = row.exists ? rowMessage(read, row) : undefined;
    if ((bytes += message?.bytes ?? row.weight) > STEP_BYTES_MAX) return false;
    packer.addChange(name, message);
  }
  return true;
}
