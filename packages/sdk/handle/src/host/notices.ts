/** Keeps the warnings of the calls that return none, for the status of their team. */
import type { Store } from "@lattice/kernel";
import { Broadcast, equalBytes, type PubKey } from "@lattice/model";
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

  /** One about a keeper lasts until that has the change. The others last long enough to be read. */
  of(node: NodeCore, root: Store): Problem[] {
    const lasting = (this.#byRoot.get(root) ?? []).filter(({ problem, endMs, seq }) => {
      const name = problem.advice.find(({ kind }) => kind === "stay-online")?.subject;
      if (name === undefined) return node.nowMs < endMs;
      const keeper = node.keepersOf(root).find((key) => node.labelOf(root, key) === name);
      return keeper !== undefined && confirmedSeq(node, root, keeper) < seq;
    });
    this.#byRoot.set(root, lasting);
    return lasting.map(({ problem }) => problem);
  }
}

function confirmedSeq(node: NodeCore, root: Store, keeper: PubKey): number {
  const { seqs = [] } = node.holdings.confirmed(root).find(({ member }) => equalBytes(member, keeper)) ?? {};
  return seqs.find(({ author }) => equalBytes(author, node.self))?.seq ?? 0;
}
