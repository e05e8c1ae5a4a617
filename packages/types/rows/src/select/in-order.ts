/**
 * Sorts the candidates of a query, without keeping more of them than the caller will probably take. Core; no I/O.
 *
 * A query usually wants the first few of many rows. So one pass over all candidates keeps only the first `limit + 1`.
 * The extra one shows whether further rows exist. The caller may need more, for example because it has rejected some.
 * Another pass then finds twice as many of those that follow, and so on.
 *
 * A candidate is a function that returns its id and the values by which it is sorted. Both generators here yield
 * undefined to pass on a request for a pause.
 */
import { compareRows, type FieldReader } from "../query.ts";
import type { Selection } from "./selection.ts";
import type { Steps } from "./turn.ts";

/** Bounds the memory of the first pass, for a query with a high limit or with none. */
const FIRST_PASS_COUNT_MAX = 1024;

interface Pass {
  readonly orderBy: readonly string[];
  /** Only candidates that sort after this one count. */
  readonly after: FieldReader | undefined;
  readonly count: number;
}

/**
 * Yields all candidates after `selection.after`, the last row of the previous page, until the caller stops.
 * `candidates` is called once for each pass.
 */
export function* inOrder(candidates: () => Steps<FieldReader>, selection: Selection): Steps<FieldReader> {
  const { orderBy, limit } = selection;
  let { after } = selection;
  for (let count = Math.min(limit + 1, FIRST_PASS_COUNT_MAX); ; count *= 2) {
    const first = yield* firstOf(candidates(), { orderBy, after, count });
    yield* first;
    // A pass that is not full has found all that were left.
    if (first.length < count) return;
    after = first.at(-1);
  }
}

/**
 * Returns the first `count` candidates, sorted. It collects twice as many, drops the later half, and goes on. So it
 * need not sort after each candidate.
 */
function* firstOf(
  candidates: Steps<FieldReader>,
  { orderBy, after, count }: Pass,
): Steps<never, FieldReader[]> {
  const compare = (a: FieldReader, b: FieldReader): number => compareRows(orderBy, a, b);
  let kept: FieldReader[] = [];
  /** The last of the first `count` candidates so far. A candidate that sorts after it cannot be in the result. */
  let cutoff: FieldReader | undefined;
  for (const candidate of candidates) {
    if (candidate === undefined) {
      yield;
      continue;
    }
    if (cutoff !== undefined && compare(candidate, cutoff) > 0) continue;
    if (after !== undefined && compare(candidate, after) <= 0) continue;

    kept.push(candidate);
    if (kept.length === 2 * count) {
      kept = kept.sort(compare).slice(0, count);
      cutoff = kept.at(-1);
    }
  }
  return kept.sort(compare).slice(0, count);
}
