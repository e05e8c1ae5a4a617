import { LatticeError, type Hlc } from "@lattice/model";
import { Caches, type Op, type Presence, type QueryContext, type StateReader } from "@lattice/store";

const NO_PRESENCE: Presence = {
  set: () => {
    throw new LatticeError("invalid-argument", "presence has no past: call this method without a time");
  },
  list: () => [],
  async *changes() {},
};

/** An earlier state never changes, so its cached values last as long as it does. */
const cachesByState = new WeakMap<StateReader, Caches>();

/** Returns the context in which a query sees an earlier state, and no later operation. */
export function pastContext(
  today: QueryContext<unknown>,
  { read, until }: { read: StateReader; until: Hlc },
): QueryContext<unknown> {
  const caches =
    cachesByState.get(read) ??
    new Caches({ read, position: () => new Uint8Array(0), opsSince: () => undefined });
  cachesByState.set(read, caches);
  const earlier = (op: Op<unknown> | undefined): Op<unknown> | undefined =>
    op !== undefined && op.timestamp <= until ? op : undefined;
  return {
    ...today,
    read,
    op: (id) => earlier(today.op(id)),
    cutOp: (id) => earlier(today.cutOp?.(id)),
    log: undefined,
    cached: (cache) => caches.get(cache),
    presence: NO_PRESENCE,
  };
}

export function withoutPresence(today: QueryContext<unknown>): QueryContext<unknown> {
  return { ...today, presence: NO_PRESENCE };
}
