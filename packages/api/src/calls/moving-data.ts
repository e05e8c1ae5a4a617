/** A plain root can get a data child while a stream runs on it. The stream then continues in that child, after a gap. */
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { StoreMethod } from "@lattice/store";
import { teamOf } from "../teams/resolve-team.ts";

interface Stream<Event> {
  readonly signal: AbortSignal;
  readonly run: (signal: AbortSignal) => AsyncIterable<Event>;
}

/** Runs a stream of a root, and throws an error for `hasDataMoved` once the root has a data child. */
export async function* whileDataStays<Event>(
  node: NodeCore,
  root: Store,
  { signal, run }: Stream<Event>,
): AsyncIterable<Event> {
  const moved = new AbortController();
  const check = (): void => {
    const entry = node.entries().find(({ store }) => store === root);
    if (entry === undefined || teamOf(node, entry).data === entry) return;
    const text = "the team's data has moved: start the stream again";
    moved.abort(new LatticeError("unavailable", text, { details: { cause: "data-moved" } }));
  };
  const stop = root.listen({ systemChanged: () => queueMicrotask(check) });
  check();
  try {
    yield* run(AbortSignal.any([signal, moved.signal]));
  } catch (error) {
    if (!moved.signal.aborted) throw error;
  } finally {
    stop();
  }
  if (!signal.aborted) moved.signal.throwIfAborted();
}

export function hasDataMoved(error: unknown): boolean {
  return LatticeError.from(error).details["cause"] === "data-moved";
}

/** A watch that starts again would not report what was deleted meanwhile. Undefined if its events have no kind for a gap. */
export function gapOf({ O: event }: StoreMethod["info"]): Uint8Array | undefined {
  const field = event.fields.find(({ name }) => name === "kind");
  const kind = field?.kind === "enum" ? field.T()[1]["GAP"] : undefined;
  return kind === undefined ? undefined : event.toBinary(event.create({ kind }));
}
