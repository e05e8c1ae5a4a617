/** The number of keys. The state does not store it, so they are counted once, and their changes from then on. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import type { MemberParts } from "../../member/member-parts.ts";

type Parts = Pick<MemberParts, "machine" | "counts">;

const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), countOnly: true };

export class KeyCount {
  readonly #parts: Parts;
  /** The number of keys without the counted changes, and the state for which it holds. */
  #base: { readonly count: number; readonly state: number } | undefined;
  #counting: Promise<void> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Returns undefined if a compaction or a snapshot has interrupted the count. The next call tries again. */
  async read(): Promise<number | undefined> {
    if (this.#known === undefined) {
      // The other metrics are still useful without this one.
      this.#counting ??= this.#count()
        .catch(() => {})
        .finally(() => (this.#counting = undefined));
      await this.#counting;
    }
    return this.#known;
  }

  get #known(): number | undefined {
    const { createdKeys, deletedKeys, replacedStates } = this.#parts.counts;
    return this.#base?.state === replacedStates ? this.#base.count + createdKeys - deletedKeys : undefined;
  }

  async #count(): Promise<void> {
    const { machine, counts } = this.#parts;
    const { createdKeys, deletedKeys, replacedStates: state } = counts;
    const request = etcdserverpb.RangeRequest.create({ ...ALL, revision: BigInt(machine.revision) });
    const steps = machine.keys.rangeInSteps(request, Infinity);
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) await nextTurn();
    if (step.value instanceof EtcdError) return;
    this.#base = { count: step.value.count - createdKeys + deletedKeys, state };
  }
}
