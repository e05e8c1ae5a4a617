/**
 * Adds one author's newly covered writes to its spans, and keeps their number bounded (pruning.md §1). Core.
 *
 * Each write starts as its own span, which covers nothing else. If there are too many, the neighbours with the shortest pause
 * between them are joined, because a write of another branch most likely lies in a long pause.
 */
import { defined, idTimestamp, type Intention } from "@lattice/model";
import type { Tip } from "../base/tips.ts";
import type { Span } from "../log/coverage.ts";

interface SpanBuilderOptions {
  readonly spans: readonly Span[];
  readonly countMax: number;
  /** Writes of this author that are known, and must stay uncovered. */
  readonly spared: readonly Tip[];
}

export class SpanBuilder {
  readonly #options: SpanBuilderOptions;
  #spans: Span[];
  #joinsAt: number;

  constructor(options: SpanBuilderOptions) {
    this.#options = options;
    this.#spans = [...options.spans];
    this.#joinsAt = 2 * Math.max(options.countMax, options.spans.length);
  }

  add({ author, seq, id, timestamp, storePrev }: Intention): void {
    const last = { author: this.#spans[0]?.last.author ?? (author.slice() as Tip["author"]), seq, id };
    this.#spans.push({ firstSeq: seq, firstTime: timestamp, prevTime: idTimestamp(storePrev), last });
    if (this.#spans.length < this.#joinsAt) return;
    this.#join();
    // Branches cannot be joined, so an author that forks may keep more.
    this.#joinsAt = 2 * Math.max(this.#options.countMax, this.#spans.length);
  }

  finish(): readonly Span[] {
    this.#join();
    return this.#spans;
  }

  #join(): void {
    const spans = this.#spans.sort((a, b) => a.firstSeq - b.firstSeq);
    const predecessors = this.#choosePairs(spans);
    /** For each span, the one that it has become the end of. */
    const joined = new Map<Span, Span>();
    for (const span of spans) {
      const before = predecessors.get(span);
      const start = before && defined(joined.get(before), "only one span is joined to the end of another");
      const whole = start && { ...start, last: span.last };
      const isJoined = whole !== undefined && !this.#options.spared.some((write) => contains(whole, write));
      if (isJoined) joined.delete(before!);
      joined.set(span, isJoined ? whole : span);
    }
    this.#spans = [...joined.values()];
  }

  /** Returns the span that each chosen one continues. */
  #choosePairs(spans: readonly Span[]): Map<Span, Span> {
    const chosen = new Map<Span, Span>();
    const excess = spans.length - this.#options.countMax;
    if (excess <= 0) return chosen;
    const ends = Map.groupBy(spans, ({ last }) => last.seq);
    const pairs = spans.flatMap((span) => {
      const befores = ends
        .get(span.firstSeq - 1)
        ?.filter(({ last }) => idTimestamp(last.id) === span.prevTime);
      return befores?.length === 1
        ? { span, before: befores[0]!, pause: Number(span.firstTime - span.prevTime) }
        : [];
    });
    const taken = new Set<Span>();
    for (const { span, before } of pairs.sort((a, b) => a.pause - b.pause)) {
      if (chosen.size === excess) break;
      if (taken.has(before)) continue;
      taken.add(before);
      chosen.set(span, before);
    }
    return chosen;
  }
}

function contains({ firstSeq, firstTime, last }: Span, { seq, id }: Tip): boolean {
  const time = idTimestamp(id);
  return firstSeq <= seq && seq <= last.seq && firstTime <= time && time <= idTimestamp(last.id);
}
