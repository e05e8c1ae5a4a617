/**
 * Stands in for the handle of a store that is still being opened.
 *
 * After a reload, a page returns its team before the node has started, and shows the rows of a saved *preview*. The
 * team needs handles at once, so it gets these. They answer from the preview what they can: the id, the name, the
 * members, and the holdings, which say who has confirmed which writes. Every other call waits for the real handle, in
 * order.
 */
import type { StoreHandle } from "@lattice/handle";
import type { RowsClient } from "@lattice/rows/client";
import { rowsService } from "../rows-service.ts";
import type { SavedPreview, SavedStore } from "./saved-preview.ts";

type Handle = StoreHandle<RowsClient>;
type Functions = Record<PropertyKey, (...args: unknown[]) => unknown>;

/**
 * The methods of a handle and of its client that return an `AsyncIterable`. A stand-in must return the right kind of
 * result before the real method exists. For any other method, it returns a promise.
 */
const STREAMS: ReadonlySet<PropertyKey> = new Set([
  "watchStatus",
  "watchMembers",
  "watchHoldings",
  ...rowsService.service.methods.flatMap(({ localName, serverStreaming }) =>
    serverStreaming ? localName : [],
  ),
]);

/**
 * Promises, frameworks and printers look for such properties on any object, so a stand-in must not invent them. With a
 * `then`, for example, it would pass for a promise.
 */
const PROBED_NAME = /^(then|toJSON)$|^[$_@]/;

/** `store` is the part of `saved` that describes this store: the team's root, or its child with the tables. */
export function openingHandle(opening: Promise<Handle>, store: SavedStore, saved: SavedPreview): Handle {
  let opened: Handle | undefined;
  const noteOpened = (handle: Handle): void => {
    opened = handle;
  };
  // The error is ignored only here. Each call that waits for the store gets it.
  opening.then(noteOpened).catch(() => undefined);

  /** Returns a watch that starts with a saved value, unless the store is open by then. */
  const startingWith = <Value>(savedValue: Value, name: "watchMembers" | "watchHoldings") =>
    async function* (options: object) {
      if (opened === undefined) yield savedValue;
      yield* (await opening)[name](options);
    };

  // A store that has failed to open needs no closing.
  const close = (): Promise<void> =>
    opening.then(
      (handle) => handle.close(),
      () => undefined,
    );

  return standInFor(() => opening, {
    // The saved id and name may be outdated: the team may have a new name, or its tables may now be in a child store.
    // So these are getters, which prefer the real handle.
    get id() {
      return (opened ?? store).id;
    },
    get name() {
      return (opened ?? store).name;
    },
    isEncrypted: store.isEncrypted,
    // Only the handle from a join has other values for these two.
    isInviteUnused: false,
    joinProblems: [],
    // These two are objects with methods, and not methods, so each needs a stand-in of its own.
    client: standInFor(async () => (await opening).client),
    operations: standInFor(async () => (await opening).operations),
    // `at` must return a client for the past synchronously, so until the store is open it returns a further stand-in.
    at: (time: Date | number) => opened?.at(time) ?? standInFor(async () => (await opening).at(time)),
    watchMembers: startingWith(saved.members, "watchMembers"),
    watchHoldings: startingWith(saved.holdings, "watchHoldings"),
    close,
    [Symbol.asyncDispose]: close,
  });
}

/**
 * Returns an object that has the properties of `known`. Any other name is a method that waits for the target, and calls
 * it there.
 */
function standInFor<Target extends object>(target: () => Promise<Target>, known: object = {}): Target {
  return new Proxy(known as Target, {
    get(_, name): unknown {
      if (name in known || typeof name === "symbol" || PROBED_NAME.test(name))
        return Reflect.get(known, name);

      const call = async (args: unknown[]): Promise<unknown> =>
        ((await target()) as Functions)[name]!(...args);
      if (!STREAMS.has(name)) return (...args: unknown[]) => call(args);
      return async function* (...args: unknown[]) {
        yield* (await call(args)) as AsyncIterable<unknown>;
      };
    },
  });
}
