/**
 * The stream `Follow`: the results of queries, then steps of changes.
 *
 * The queries pause, so the state can change under them. The rows that were touched meanwhile come again at the end of the
 * first step. All changed rows of a step are read at once, so each write in it is whole.
 *
 * With relations, a position ends with the digest of the hidden rows. So a stream can report what was hidden or has returned
 * since, and rows that were saved under other relations lead to a gap.
 */
import { concatBytes, equalBytes, LatticeError } from "@lattice/model";
import type { Change } from "@lattice/store";
import type { FollowEvent, FollowRequest } from "../gen/lattice/rows/v1/rows.ts";
import { QUERY_COUNT_MAX, STEP_BYTES_MAX, STEP_ROW_COUNT_MAX } from "../limits.ts";
import { checkStoredName } from "../names.ts";
import { hiddenInOnlyOne, graphOf, isHidden, withHidden } from "../parents/hidden.ts";
import type { Hidden } from "../parents/row-graph.ts";
import { selectRows } from "../select/select.ts";
import { selectionOf, type Selection } from "../select/selection.ts";
import { rowKey, type RowName } from "../state/keys.ts";
import { rowMessage } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { EventPacker } from "./event-packer.ts";
import { ChangeTracker, type Context } from "./change-tracker.ts";

/** A short query never pauses by itself. */
const QUERIES_PER_TURN = 4;
const DIGEST_BYTES = 32;

export async function* follow(
  context: Context,
  request: FollowRequest,
  signal: AbortSignal,
): AsyncIterable<FollowEvent> {
  const { queries, relations } = request;
  if (queries.length > QUERY_COUNT_MAX)
    throw new LatticeError("too-large", `one stream may load at most ${QUERY_COUNT_MAX} queries`);
  request.tables.forEach(checkStoredName);
  const tables = new Set(request.tables);
  const selections = queries.map(selectionOf);
  const left = new AbortController();
  try {
    const changes = context.changes(AbortSignal.any([signal, left.signal]));
    const isNew = request.since.length === 0;
    const since = relations.length === 0 ? request.since : request.since.slice(0, -DIGEST_BYTES);
    const tracker = new ChangeTracker(context, isNew ? undefined : since);
    const packer = new EventPacker();
    if (!isNew && context.opsSince(since) === undefined) return yield packer.gap();
    const first = await withHidden(context, relations, (hidden) => hidden);
    const fits = ({ digest }: Hidden): boolean => equalBytes(digest, request.since.slice(since.length));
    const earlier = isNew || fits(first) ? first : graphOf(context, relations).recent.find(fits);
    if (earlier === undefined) return yield packer.gap();
    // The caller's rows are from these states.
    let known = [earlier, first];
    const step = (among: ReadonlySet<string>, change?: Change<string>): Promise<boolean> =>
      withHidden(context, relations, (hidden) => {
        const written = tracker.advance(among, change);
        if (written === undefined) return false;
        const others = known
          .flatMap((each) => hiddenInOnlyOne(each, hidden))
          .filter(({ table }) => among.has(table));
        const touched = [...new Map([...written, ...others].map((name) => [rowKey(name), name])).values()];
        known = [hidden];
        if (!packChanges(context, packer, { touched, hidden })) return false;
        if (change === undefined || touched.length > 0)
          packer.endStep(concatBytes(tracker.position, hidden.digest));
        return true;
      });
    const visible = selections.map((each) => ({ ...each, hidden: first.ids.get(each.table) }));
    yield* load(context, visible, { packer, signal });
    if (signal.aborted) return;
    if (!(await step(new Set([...tables, ...queries.map(({ table }) => table)])))) return yield packer.gap();
    yield* packer.take();
    for await (const change of changes) {
      if (change.kind === "gap" || !(await step(tables, change))) return yield packer.gap();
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
function packChanges(
  { read }: Context,
  packer: EventPacker,
  { touched, hidden }: { readonly touched: readonly RowName[]; readonly hidden: Hidden },
): boolean {
  if (touched.length > STEP_ROW_COUNT_MAX) return false;
  let bytes = 0;
  for (const name of touched) {
    const row = new StoredRow(read, name);
    const message = row.exists && !isHidden(hidden, name) ? rowMessage(read, row) : undefined;
    if ((bytes += message?.bytes ?? row.weight) > STEP_BYTES_MAX) return false;
    packer.addChange(name, message);
  }
  return true;
}
