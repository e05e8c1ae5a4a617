/** Stands in for the handle of a store that is still being opened. Its calls wait for that, in order. */
import type { StoreHandle } from "@lattice/handle";
import type { RowsClient } from "@lattice/rows/client";
import { rowsService } from "../rows-service.ts";
import type { SavedPreview, SavedStore } from "./saved-preview.ts";

type Handle = StoreHandle<RowsClient>;
type Functions = Record<PropertyKey, (...args: unknown[]) => unknown>;

const STREAMS: ReadonlySet<PropertyKey> = new Set([
  "watchStatus",
  "watchMembers",
  "watchHoldings",
  ...rowsService.service.methods.flatMap(({ localName, serverStreaming }) =>
    serverStreaming ? localName : [],
  ),
]);

export function openingHandle(opening: Promise<Handle>, store: SavedStore, saved: SavedPreview): Handle {
  let opened: Handle | undefined;
  // Those who wait for the store get the error.
  opening.then((handle) => (opened = handle)).catch(() => undefined);
  const startingWith = <Value>(first: Value, name: "watchMembers" | "watchHoldings") =>
    async function* (options: object) {
      if (opened === undefined) yield first;
      yield* (await opening)[name](options);
    };
  // A store that has not opened needs no closing.
  const close = (): Promise<void> =>
    opening.then(
      (handle) => handle.close(),
      () => undefined,
    );
  return waitingFor(() => opening, {
    get id() {
      return (opened ?? store).id;
    },
    get name() {
      return (opened ?? store).name;
    },
    isEncrypted: store.isEncrypted,
    isInviteUnused: false,
    joinProblems: [],
    client: waitingFor(async () => (await opening).client),
    operations: waitingFor(async () => (await opening).operations),
    at: (time: Date | number) => opened?.at(time) ?? waitingFor(async () => (await opening).at(time)),
    watchMembers: startingWith(saved.members, "watchMembers"),
    watchHoldings: startingWith(saved.holdings, "watchHoldings"),
    close,
    [Symbol.asyncDispose]: close,
  });
}

function waitingFor<Target extends object>(target: () => Promise<Target>, known: object = {}): Target {
  return new Proxy(known as Target, {
    get(_, name): unknown {
      // Promises, frameworks and printers look for their own marks on any object.
      if (name in known || typeof name === "symbol" || /^(then|toJSON)$|^[$_@]/.test(name))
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
