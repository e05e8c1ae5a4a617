/** Keeps the warnings of the last change of members for the status of its team, because the named calls return none. */
import type { Store } from "@lattice/kernel";
import { Broadcast, bytesKey } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import { RECENT_WARNING_MS } from "../limits.ts";
import type { Problem } from "../types.ts";

export class RecentWarnings {
  readonly #byRoot = new WeakMap<Store, { problem: Problem; atMs: number; inviteCount: number }[]>();
  readonly changes = new Broadcast<"change">({ pendingMax: 1, gap: () => "change" });

  set(node: NodeCore, root: Store, problems: readonly Problem[]): void {
    const added = problems.map((problem) => ({
      problem,
      atMs: node.nowMs,
      inviteCount: inviteCountOf(root),
    }));
    this.#byRoot.set(root, added);
    this.changes.publish("change");
  }

  /**
   * One about a keeper lasts until that has the change. The others last long enough to be read, but one about an ended
   * link only until the next invite.
   */
  of(node: NodeCore, root: Store): Problem[] {
    const lasting = (this.#byRoot.get(root) ?? []).filter(({ problem, atMs, inviteCount }) => {
      if (problem.code === "group-link-ended" && inviteCountOf(root) > inviteCount) return false;
      const name = problem.advice.find(({ kind }) => kind === "stay-online")?.subject;
      if (name === undefined) return node.nowMs < atMs + RECENT_WARNING_MS;
      const keeper = node.keepersOf(root).find((key) => node.labelOf(root, key) === name);
      if (keeper === undefined) return false;
      return (
        node.seenMs(keeper) < atMs || node.holdings.copies(root).get(bytesKey(keeper))?.lackedCount !== 0
      );
    });
    this.#byRoot.set(root, lasting);
    return lasting.map(({ problem }) => problem);
  }
}

function inviteCountOf({ system }: Store): number {
  return system.invites().length;
}
