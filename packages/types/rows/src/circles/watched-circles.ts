/**
 * Tells a stream when other rows of its circles may show, as after a late key. A running stream gets a gap, and one that
 * resumes compares the *stamps* of its circles.
 *
 *   position  that of `Follow` ‖ entry… ‖ the length of the first part, u8
 *   entry     the start of the circle's id [6] ‖ its stamp [6]
 */
import { bytesKey, concatBytes } from "@lattice/model";
import type { Change, Gap } from "@lattice/store";
import type { Context } from "../follow/change-tracker.ts";
import { CircleWatch, STAMP_BYTES } from "./circle-watch.ts";
import type { OpenTables } from "./open-tables.ts";

const ID_START_BYTES = 6;
const ENTRY_BYTES = ID_START_BYTES + STAMP_BYTES;

type Changes = AsyncIterable<Change<string> | Gap>;

export class WatchedCircles {
  readonly #context: Context;
  readonly #tables: OpenTables;
  #watches: readonly CircleWatch[];

  /** Create it after translating the request. */
  constructor(context: Context, tables: OpenTables) {
    this.#context = context;
    this.#tables = tables;
    this.#watches = this.#newWatches();
  }

  /** The context for the ordinary method. Its changes have a gap each time that the rows are outdated. */
  streamContext(): Context {
    const changes = (signal: AbortSignal): Changes => this.#withGaps(this.#subscribe(signal), signal);
    return { ...this.#tables.contextFor(this.#context), changes };
  }

  stamped(position: Uint8Array): Uint8Array {
    const entries = this.#watches.flatMap((watch) => [idStartOf(watch), watch.stamp()]);
    return concatBytes(position, ...entries, Uint8Array.of(position.length));
  }

  /** Undefined if the caller's rows are outdated. A position of a stream without circles has an even length. */
  unstamped(since: Uint8Array): Uint8Array | undefined {
    if (since.length % 2 === 0) return since;
    const length = since.at(-1)!;
    const watchById = new Map(this.#watches.map((watch) => [bytesKey(idStartOf(watch)), watch]));
    for (let at = length; at + ENTRY_BYTES < since.length; at += ENTRY_BYTES) {
      const watch = watchById.get(bytesKey(since.subarray(at, at + ID_START_BYTES)));
      if (watch?.resumes(since.subarray(at + ID_START_BYTES, at + ENTRY_BYTES)) === false) return undefined;
    }
    return since.slice(0, length);
  }

  async *#withGaps(first: Changes, signal: AbortSignal): Changes {
    yield* first;
    while (!signal.aborted && this.#watches.some((watch) => watch.isOutdated())) {
      this.#watches = this.#newWatches();
      const next = this.#subscribe(signal);
      yield { kind: "gap", position: this.#context.position() };
      yield* next;
    }
  }

  #subscribe(signal: AbortSignal): Changes {
    return changesUntilOutdated(this.#context, { tables: this.#tables, watches: this.#watches }, signal);
  }

  #newWatches(): CircleWatch[] {
    return this.#tables.circles.map((circle) => new CircleWatch(circle));
  }
}

/** Subscribes at once, like `context.changes`. */
export function changesUntilOutdated(
  context: Context,
  { tables, watches }: { readonly tables: OpenTables; readonly watches: readonly CircleWatch[] },
  outer: AbortSignal,
): Changes {
  const controller = new AbortController();
  const signal = AbortSignal.any([outer, controller.signal]);
  const isOutdated = (): boolean => watches.some((watch) => watch.isOutdated());
  const end = (): void => controller.abort();
  const untilOutdated = async (): Promise<void> => {
    const rootChanges = tables.team.changes(signal);
    if (isOutdated()) return;
    for await (const _change of rootChanges) if (isOutdated()) return;
  };
  // If the root cannot be read, the stream's own call of `isOutdated` throws that error.
  untilOutdated().then(end, end);

  async function* current(changes: Changes): Changes {
    for await (const change of changes) {
      if (isOutdated()) break;
      yield change;
    }
    end();
  }
  return current(context.changes(signal));
}

function idStartOf({ circle }: CircleWatch): Uint8Array {
  return circle.id.subarray(0, ID_START_BYTES);
}
