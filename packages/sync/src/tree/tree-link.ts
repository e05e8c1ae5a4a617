/** One session's part in the spanning tree. Each direction is eager, as at the start, or lazy; its receiver decides. */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { Store, Tip } from "@lattice/kernel";
import type { Frame } from "../frames.ts";
import { owedTo } from "../frontier.ts";
import { FRONTIER_PART_COUNT, HAVE_COUNT_MAX } from "../limits.ts";
import type { Outbox } from "../outbox.ts";

export interface TreeLinkOptions {
  readonly store: Store;
  readonly peer: PubKey;
  readonly outbox: Outbox;
  readonly send: (frame: Frame) => void;
}

export class TreeLink {
  readonly #options: TreeLinkOptions;
  /** The view in the last `prune` of each side; undefined while that side takes new intentions from the other. */
  #ownView: Uint8Array | undefined;
  #peerView: Uint8Array | undefined;
  /** Whether each side has claimed the other as its neighbour. */
  readonly #claims = { own: false, peer: false };
  #announced: ReadonlySet<string> = new Set();
  /** The peer's latest announcement. */
  #heard: readonly IntentionId[] = [];
  /** An announcement that was not fulfilled at the last tick, and how far the peer's own chain had arrived. */
  #awaited:
    | { readonly ids: readonly IntentionId[]; readonly peerSeq: number; readonly tickCount: number }
    | undefined;

  constructor(options: TreeLinkOptions) {
    this.#options = options;
  }

  get peer(): PubKey {
    return this.#options.peer;
  }

  get isLazy(): boolean {
    return this.#ownView !== undefined || this.#peerView !== undefined;
  }

  get isClaimed(): boolean {
    return this.#claims.peer;
  }

  get isWaiting(): boolean {
    return this.#awaited !== undefined;
  }

  /** A neighbour that prunes this node has another view. Without a claim, this node's writes might get nowhere. */
  claim(isNeighbour: boolean): void {
    if (isNeighbour === this.#claims.own || (isNeighbour && this.#peerView === undefined)) return;
    this.#claims.own = isNeighbour;
    this.#options.send({ oneofKind: "claim", claim: { isNeighbour } });
  }

  prune(view: Uint8Array): void {
    if (this.#ownView !== undefined && equalBytes(this.#ownView, view)) return;
    this.#ownView = view;
    this.#options.send({ oneofKind: "prune", prune: { view } });
  }

  graft(): void {
    if (this.#ownView === undefined) return;
    this.#ownView = undefined;
    this.#awaited = undefined;
    this.#heard = [];
    this.#options.send({ oneofKind: "graft", graft: { tips: longestBranches(this.#options.store) } });
  }

  /** A peer with the same view hears from the other authors in it, so it is told only about the rest. */
  announce(news: { view: Uint8Array; rest: readonly IntentionId[]; all: readonly IntentionId[] }): void {
    if (this.#peerView === undefined) return;
    const ids = equalBytes(news.view, this.#peerView) ? news.rest : news.all;
    const fresh = ids.filter((id) => !this.#announced.has(bytesKey(id)));
    if (fresh.length === 0) return;
    this.#announced = new Set(ids.map(bytesKey));
    this.#options.send({ oneofKind: "have", have: { ids: fresh } });
  }

  /** Returns for how many ticks something announced has been missing, without any write of the peer arriving. */
  tick(): number {
    if (this.#ownView === undefined) return 0;
    const { log } = this.#options.store;
    const before = this.#awaited;
    const stillMissing = before?.ids.filter((id) => !log.has(id)) ?? [];
    this.#heard = this.#heard.filter((id) => !log.has(id));
    const ids = stillMissing.length > 0 ? stillMissing : this.#heard;
    this.#awaited = undefined;
    if (ids.length === 0) return 0;
    const peerSeq = log.tipsOf(this.peer).at(-1)?.seq ?? 0;
    const tickCount = stillMissing.length > 0 && peerSeq === before?.peerSeq ? before.tickCount + 1 : 0;
    this.#awaited = { ids, peerSeq, tickCount };
    return tickCount;
  }

  receive(frame: Extract<Frame, { oneofKind: "prune" | "graft" | "have" | "claim" }>): void {
    const { store, outbox } = this.#options;
    switch (frame.oneofKind) {
      case "prune":
        this.#peerView = new Uint8Array(frame.prune.view);
        return outbox.stopPushing();
      case "graft":
        if (this.#peerView === undefined) return;
        this.#peerView = undefined;
        return outbox.resumePushing(owedTo(frame.graft.tips as Tip[], store.replica.offered));
      case "have":
        this.#heard = [
          ...this.#heard,
          ...frame.have.ids.map((id) => new Uint8Array(id) as IntentionId),
        ].slice(-HAVE_COUNT_MAX);
        return;
      case "claim":
        this.#claims.peer = frame.claim.isNeighbour;
    }
  }
}

/** The tip of an old fork would make the peer send everything since then. Comparisons find the other branches. */
function longestBranches({ replica }: Store): Tip[] {
  const byAuthor = Map.groupBy(replica.offered.tips(), ({ author }) => bytesKey(author));
  const longest = byAuthor.values().map((tips) => tips.reduce((a, b) => (b.seq > a.seq ? b : a)));
  return longest.take(FRONTIER_PART_COUNT).toArray();
}
