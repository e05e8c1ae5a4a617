/** The stream `changes`: the entries that have reached this node since a cursor, also those with an earlier time. */
import type { StreamContext } from "@lattice/store";
import { Feed } from "@lattice/store/internal/feed";
import type { Entry } from "./entries.ts";
import { EntrySource } from "./entry-source.ts";
import type { ChangesEvent, ChangesRequest, LogOp } from "./gen/lattice/logstore/v1/logstore.ts";

export async function* changes(
  context: StreamContext<LogOp, Entry>,
  request: ChangesRequest,
  signal: AbortSignal,
): AsyncIterable<ChangesEvent> {
  const start = request.fromNow ? undefined : { reverse: false };
  const source = new EntrySource(context, { start, repeatsInReset: true });
  yield* new Feed(context, source, request).events(signal);
}
