/** What tests compare to learn whether copies of a store agree. */
import type { Replica, Store } from "../../../packages/kernel/src/index.ts";
import { toHex, type IntentionId } from "../../../packages/model/src/index.ts";

/** Returns everything that must be equal on two replicas with the same set, after any rebuild has finished. */
export function picture(replica: Replica): Record<string, unknown> {
  while (replica.catchUp().more);
  const { log, projection, floating } = replica;
  const ids = [...log.ids()];
  return {
    digest: toHex(projection.digest()),
    tables: projection.tableSums().map(({ table, sum }) => `${table} ${toHex(sum.encode())}`),
    setSum: toHex(log.head.setSum.encode()),
    maxTimestamp: log.head.maxTimestamp,
    ids: ids.map(toHex),
    tips: log.tips().map(({ author, seq, id }) => `${toHex(author)} ${seq} ${toHex(id)}`),
    frontier: toHex(log.frontierDigest()),
    heads: log.heads().map(toHex),
    forks: log
      .forks()
      .map(({ author, storePrev, branches }) =>
        [toHex(author), toHex(storePrev), ...branches.map(toHex).sort()].join(" "),
      )
      .sort(),
    poison: ids.map((id) => projection.poisonReason(id)),
    void: ids.map((id) => replica.system.voidReason(id)),
    floating: idsOf([...floating.all()].map((each) => each.intention)),
    schema: replica.system.raises().map(({ id, schema }) => `${toHex(id)}=${schema}`),
  };
}

export function idsOf(intentions: Iterable<{ id: IntentionId }>): string[] {
  return [...intentions].map(({ id }) => toHex(id)).sort();
}

export function stateOf(store: Store): string {
  return `${setOf(store)} ${toHex(store.state!.digest())}`;
}

export function setOf(store: Store): string {
  return toHex(store.log.head.setSum.encode());
}
