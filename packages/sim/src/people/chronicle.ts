/** Every intention that anybody has signed, whether or not a store has taken it. */
import { decodeOps, type Offered, type Store } from "@lattice/kernel";
import { bytesKey, decodeIntention, equalBytes, type Intention } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isLevel } from "@lattice/systemstore";

/** Ids and keys are the strings of `bytesKey`, which sort like their bytes. */
export interface Write {
  readonly id: string;
  readonly author: string;
  /** Undefined for the first in its author's chain. */
  readonly prev: Write | undefined;
  readonly intention: Intention;
  readonly signed: Offered;
  /** Undefined unless it is an op of the system. */
  readonly op: weaver.SystemOp["op"] | undefined;
  /** Whether it is an op of the store type. */
  readonly isData: boolean;
}

export class Chronicle {
  readonly #writes: Map<string, Write>;

  constructor(from?: Chronicle) {
    this.#writes = new Map(from === undefined ? [] : from.#writes);
  }

  get size(): number {
    return this.#writes.size;
  }

  add(signed: Offered): Write {
    const intention = decodeIntention(signed.body) as Intention;
    const { op } = decodeOps(intention)!;
    const write = {
      id: bytesKey(intention.id),
      author: bytesKey(intention.author),
      prev: this.#writes.get(bytesKey(intention.storePrev)),
      intention,
      signed,
      op: op.oneofKind === "system" ? op.system.op : undefined,
      isData: op.oneofKind === "app" && !isLevel(op.app.schema),
    };
    if (!this.#writes.has(write.id)) this.#writes.set(write.id, write);
    return write;
  }

  /** In the order in which they were signed. */
  all(): Write[] {
    return [...this.#writes.values()];
  }

  madeFor({ id }: Store): Write[] {
    return this.all().filter(({ intention }) => equalBytes(intention.storeId, id));
  }

  /** Without the genesis, in the order of their ids. */
  heldBy(store: Store): Write[] {
    return [...store.log.ids()].flatMap((id) => this.#writes.get(bytesKey(id)) ?? []).sort(byId);
  }
}

function byId(a: Write, b: Write): number {
  return a.id < b.id ? -1 : 1;
}
