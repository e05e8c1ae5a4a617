/** Sorts the candidates of a search, without keeping more of them than the caller will probably take. Core; no I/O. */
import { compareRows, type FieldReader } from "../query.ts";
import type { Selection } from "./selection.ts";
import type { Steps } from "./turn.ts";

const FIRST_COUNT_MAX = 1024;

/** If the caller takes more, it passes over the candidates again, and keeps twice as many. */
export function* inOrder(
  candidates: () => Steps<FieldReader>,
  { orderBy, limit, after: start }: Selection,
): Steps<FieldReader> {
  const compare = (a: FieldReader, b: FieldReader): number => compareRows(orderBy, a, b);
  for (let count = Math.min(limit + 1, FIRST_COUNT_MAX), after = start; ; count *= 2) {
    let best: FieldReader[] = [];
    let worst: FieldReader | undefined;
    for (const each of candidates()) {
      if (each === undefined) yield;
      else if (worst !== undefined && compare(each, worst) > 0) continue;
      else if ((after === undefined || compare(each, after) > 0) && best.push(each) === 2 * count) {
        best = best.sort(compare).slice(0, count);
        worst = best.at(-1);
      }
    }
    yield* best.sort(compare).slice(0, count);
    if (best.length < count) return;
    after = best[count - 1];
  }
}
