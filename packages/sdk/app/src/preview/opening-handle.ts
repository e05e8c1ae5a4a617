/**
 * Stands in for the handle of a store that is still being opened.
 *
 * After a reload, a page returns its team before the node has started, and shows the rows of a saved *preview*. The
 * team needs handles at once, so it gets these. They answer the id and the name from the preview. Every call waits for
 * the real handle, in order. From then on, a stand-in has just the properties of that handle.
 */
import type { StoreHandle } from "@lattice/handle";
import type { RowsClient } from "@lattice/rows/client";
import { rowsService } from "../rows-service.ts";
import type { SavedStore } from "./saved-preview.ts";

type Handle = StoreHandle<RowsClient>;
type Functions = Record<PropertyKey, (...args: unknown[]) => unknown>;

/**
 * The methods of a handle and of its client that return an `AsyncIterable`. A stand-in must return the right kind of
 * result before the real method exists. For any other method, it returns a promise.
 */
const STREAMS: ReadonlySet<PropertyKey> = new Set([
  "watchStatus",
  "watchNotices",
  "watchCircles",
  ...rowsService.service.methods.flatMap(({ localName, serverStreaming }) =>
    serverStreaming ? localName : [],
  ),
]);

/**
 * Promises, frameworks and printers look for such properties on any object, so a stand-in must not invent them. With a
 * `then`, for example, it would pass for a promise.
 */
const PROBED_NAME = /^(then|toJSON)$|^[$_@]/;

/**
 * `store` describes this store in the preview: the team's root, or its child with the tables. Calls also wait for
 * `whenPeopleLoaded`, so that no current row names its author or its holders as they were saved. Only the two watches
 * that load those do not.
 */
export function openingHandle(
  opening: Promise<Handle>,
  store: SavedStore,
  whenPeopleLoaded: Promise<unknown>,
): Handle {
  const usable = opening.then((handle) => whenPeopleLoaded.then(() => handle));
  let opened: Handle | undefined;
  let described = store;
  // The error is ignored only here. Each call that waits for the store gets it.
  opening.then((handle) => (described = handle)).catch(() => undefined);
  usable.then((handle) => (opened = handle)).catch(() => undefined);

  const standIn = <Target extends object>(targetOf: (handle: Handle) => Target, known = {}): Target => {
    let target: Target | undefined;
    const cached = (handle: Handle): Target => (target ??= targetOf(handle));
    return standInFor({
      known,
      current: () => opened && cached(opened),
      // All waiting calls hang directly on one promise, so that no later call can pass them.
      callLater: (name, args) => usable.then((handle) => (cached(handle) as Functions)[name]!(...args)),
    });
  };
  const earlyWatch = (name: "watchMembers" | "watchHoldings") =>
    async function* (options: object) {
      yield* (await opening)[name](options);
    };
  // A store that has failed to open needs no closing.
  const close = (): Promise<void> =>
    usable.then(
      (handle) => handle.close(),
      () => undefined,
    );

  return standIn((handle) => handle, {
    // The team may have a new name, or its tables may now be in a child store.
    get id() {
      return described.id;
    },
    get name() {
      return described.name;
    },
    isEncrypted: store.isEncrypted,
    // Only the handle from a join has other values for these two.
    isInviteUnused: false,
    joinProblems: [],
    // These two are objects with methods, and not methods, so each needs a stand-in of its own.
    client: standIn(({ client }) => client),
    operations: standIn(({ operations }) => operations),
    // `at` must return a client for the past synchronously.
    at: (time: Date | number) => standIn((handle) => handle.at(time)),
    watchMembers: earlyWatch("watchMembers"),
    watchHoldings: earlyWatch("watchHoldings"),
    close,
    [Symbol.asyncDispose]: close,
  });
}

interface StandInOptions<Target> {
  /** The properties until the target exists. Any other name is then taken for a method. */
  readonly known: object;
  /** Returns the target once it exists. */
  readonly current: () => Target | undefined;
  /** Waits for the target, and calls a method there. */
  readonly callLater: (name: PropertyKey, args: unknown[]) => Promise<unknown>;
}

function standInFor<Target extends object>({ known, current, callLater }: StandInOptions<Target>): Target {
  const source = (): object => current() ?? known;
  const isAssumed = (name: string | symbol): boolean =>
    current() === undefined && typeof name === "string" && !(name in known) && !PROBED_NAME.test(name);

  return new Proxy(known as Target, {
    get(_, name): unknown {
      if (isAssumed(name)) {
        if (!STREAMS.has(name)) return (...args: unknown[]) => callLater(name, args);
        return async function* (...args: unknown[]) {
          yield* (await callLater(name, args)) as AsyncIterable<unknown>;
        };
      }
      const value: unknown = Reflect.get(source(), name);
      // The methods of a class cannot reach their private fields through a proxy.
      const isOfClass =
        typeof value === "function" && name !== "constructor" && !Object.hasOwn(source(), name);
      return isOfClass ? value.bind(source()) : value;
    },
    has: (_, name) => isAssumed(name) || name in source(),
    set: (_, name, value) => Reflect.set(source(), name, value),
    defineProperty: (_, name, property) => Reflect.defineProperty(source(), name, property),
    ownKeys: () => Reflect.ownKeys(source()),
    getPrototypeOf: () => Reflect.getPrototypeOf(source()),
    getOwnPropertyDescriptor(_, name) {
      const property = Reflect.getOwnPropertyDescriptor(source(), name);
      // A proxy must not call a property fixed unless that of `known` is.
      return property && { ...property, configurable: true };
    },
  });
}
