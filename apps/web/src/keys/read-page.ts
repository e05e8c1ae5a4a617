/** Reads one page of the list. That takes many calls if few keys match, because each call is bounded. */
import type { Found, KeySource, SearchReply, SearchRequest } from "./key-source.ts";

interface PageReading<Row extends Found> {
  readonly signal: AbortSignal;
  /** Called with all rows so far, after the first call and whenever there are more. */
  readonly onRows: (found: readonly Row[]) => void;
}

export async function readPage<Row extends Found>(
  source: KeySource<Row>,
  request: SearchRequest,
  { signal, onRows }: PageReading<Row>,
): Promise<SearchReply<Row>> {
  let found: readonly Row[] = [];
  for (let { cursor } = request; ;) {
    const reply = await source.search({ ...request, limit: request.limit - found.length, cursor }, signal);
    signal.throwIfAborted();
    found = [...found, ...reply.found];
    if (reply.next.length === 0 || found.length >= request.limit) return { found, next: reply.next };
    if (reply.found.length > 0 || cursor === request.cursor) onRows(found);
    cursor = reply.next;
  }
}
