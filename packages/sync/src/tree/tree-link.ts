/** One session's part in the spanning tree. Each direction is eager, as at the start, or lazy; its receiver decides. */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { Store, Tip } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import type { Frame } from "../frames.ts";
import { owedTo } from "../frontier.ts";
import { FRONTIER_PART_COUNT } from "../limits.ts";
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
  #announced = "";
  /** The peer's latest announcement. */
  #heard: readonly IntentionId[] = [];
  /** An announcement that was not fulfilled at the last tick, and how far the peer's own chain had arrived. */
  #awaited: { readonly ids: readonly IntentionId[]; readonly peerSeq: number } | undefined;

  constructor(options: TreeLinkOptions) {
    this.#options = options;
  }

  get peer(): PubKey {
    return this.#options.peer;
  }

  get isLazy(): boolean {
    return this.#ownView !== undefined || this.#peerView !== undefined;
  }

  get isWaiting(): boolean {
    return this.#awaited !== undefined;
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

  /** A peer with the same view hears from all other authors itself, so it is told only about this node's writes. */
  announce(news: { view: Uint8Array; own: readonly IntentionId[]; all: readonly IntentionId[] }): void {
    if (this.#peerView === undefined) return;
    const ids = equalBytes(news.view, this.#peerView) ? news.own : news.all;
    const announced = ids.map(bytesKey).join();
    if (ids.length === 0 || announced === this.#announced) return;
    this.#announced = announced;
    this.#options.send({ oneofKind: "have", have: { ids: [...ids] } });
  }

  /** Returns whether something announced has been missing since the last tick, without any progress. */
  tick(): boolean {
    if (this.#ownView === undefined) return false;
    const { log } = this.#options.store;
    const stillMissing = this.#awaited?.ids.filter((id) => !log.has(id)) ?? [];
    this.#heard = this.#heard.filter((id) => !log.has(id));
    const ids = stillMissing.length > 0 ? stillMissing : this.#heard;
    const seqBefore = this.#awaited?.peerSeq;
    this.#awaited = ids.length === 0 ? undefined : { ids, peerSeq: log.tipsOf(this.peer).at(-1)?.seq ?? 0 };
    return stillMissing.length > 0 && this.#awaited?.peerSeq === seqBefore;
  }

  receivePrune({ view }: sync.Prune): void {
    this.#peerView = new Uint8Array(view);
    this.#options.outbox.stopPushing();
  }

  receiveGraft({ tips }: sync.Graft): void {
    const { store, outbox } = this.#options;
    this.#peerView = undefined;
    outbox.resumePushing(owedTo(tips as Tip[], store.replica.offered));
  }

  receiveHave({ ids }: sync.Have): void {
    this.#heard = ids.map((id) => new Uint8Array(id) as IntentionId);
  }
}

/** The tip of an old fork would make the peer send everything since then. Comparisons find the other branches. */
function longestBranches({ replica }: Store): Tip[] {
  const byAuthor = Map.groupBy(replica.offered.tips(), ({ author }) => bytesKey(author));
  const longest = byAuthor.values().map((tips) => tips.reduce((a, b) => (b.seq > a.seq ? b : a)));
  return longest.take(FRONTIER_PART_COUNT).toArray();
}
