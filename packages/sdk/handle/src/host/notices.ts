/** Keeps the warnings of the calls that return none, for the status of their team. */
import type { Store } from "@lattice/kernel";
import { Broadcast, equalBytes } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import { NOTICE_MS } from "../limits.ts";
import type { Problem } from "../types.ts";

interface Notice {
  readonly problem: Problem;
  readonly endMs: number;
  /** The last write of the change. */
  readonly seq: number;
}

export class Notices {
  readonly #byRoot = new WeakMap<Store, Notice[]>();
  readonly changes = new Broadcast<"change">({ pendingMax: 1, gap: () => "change" });

  add(node: NodeCore, root: Store, problems: readonly Problem[]): void {
    const seq = Math.max(0, ...root.history.local.tips(node.self).map((tip) => tip.seq));
    const added = problems.map((problem) => ({ problem, seq, endMs: node.nowMs + NOTICE_MS }));
    this.#byRoot.set(root, [...(this.#byRoot.get(root) ?? []), ...added]);
    this.changes.publish("change");
  }

  /** All last until the keepers have heard of the change. Those about something else also last long enough to be read. */
  of(node: NodeCore, root: Store): Problem[] {
    const isUntold = (last: number): boolean =>
      node.holdings
        .confirmed(root)
        .filter(
          ({ member, seqs }) =>
            node.isKeeper(root, member) &&
            (seqs.find(({ author }) => equalBytes(author, node.self))?.seq ?? 0) >= last,
        ).length < node.keepersOf(root).length;
    const lasting = (this.#byRoot.get(root) ?? []).filter(
      ({ problem, endMs, seq }) =>
        (problem.code !== "keeper-unreachable" && node.nowMs < endMs) || isUntold(seq),
    );
    this.#byRoot.set(root, lasting);
    return lasting.map(({ problem }) => problem);
  }
}
