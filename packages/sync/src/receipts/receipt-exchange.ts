/**
 * Exchanges the receipts of one store over all of its sessions (weaver.md §10). Driver.
 *
 * A change starts one timer, and everything that changes until it fires shares one receipt. Without a change there is no
 * timer and no frame. While somebody waits for a receipt, the delay is skipped.
 *
 * Receipts grow with the number of authors, and everybody sends one to everybody. In a large store they would cost far more
 * than the writes. There, a peer gets one only if it asks or after a comparison, and an author asks one peer to confirm its writes.
 */
import { bytesKey, equalBytes, LatticeError, steadyNow, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import {
  CONFIRM_EVERY_DELAYS,
  CONFIRM_TRIES_MAX,
  FLOOD_SESSIONS_MAX,
  HURRY_HOPS_MAX,
  HURRY_MS,
  RECEIPT_DELAY_MS,
  RECEIPT_POLL_MS,
  RECEIPT_ROUND_BYTES_MAX,
  RECEIPTS_WANTED_MAX,
} from "../limits.ts";
import { ReceiptBook, type ReceiptBookOptions } from "./receipt-book.ts";
import { ReceiptLink } from "./receipt-link.ts";
import {
  decodeReceipt,
  equalTips,
  fitTips,
  isWithdrawal,
  type Receipt,
  verifyReceipt,
  withTips,
} from "./receipt.ts";

export interface ReceiptExchangeOptions extends ReceiptBookOptions {
  /** The present members except this node. */
  readonly members: () => readonly PubKey[];
  /** Called with each new receipt of another member. */
  readonly onReceipt: (receipt: Receipt) => void;
  /** Called after each frame of receipts, even if none was new. */
  readonly onFrame?: () => void;
}

export class ReceiptExchange {
  readonly #options: ReceiptExchangeOptions;
  readonly #links = new Set<ReceiptLink>();
  /** Only receipts with these keys are kept, which bounds their number. */
  readonly #accepted = new Set<string>();
  /** The members without a session; undefined after members or sessions changed. */
  #wanted: readonly PubKey[] | undefined;
  #hurried = { atMs: -Infinity, hops: 0 };
  /** This node's latest write, and for how many flushes it has waited for a confirmation. */
  #unconfirmed = { seq: 0, flushCount: 0 };
  #polledMs = -Infinity;
  #cancelTimer: (() => void) | undefined;
  readonly book: ReceiptBook;

  constructor(options: ReceiptExchangeOptions) {
    const { store } = options;
    this.#options = options;
    this.book = new ReceiptBook(options);
    this.#accepted.add(bytesKey(store.author));
    let seenWseq = store.durableWseq;
    store.listen({
      witnessed: (wseq) => {
        if (wseq !== seenWseq) this.#schedule();
        seenWseq = wseq;
      },
      released: () => this.#schedule(),
    });
  }

  /** Adds a session. Its first frame is this node's receipt, which replaces one from before a restored backup. */
  connect(peer: PubKey, onDue: () => void): ReceiptLink {
    const link = new ReceiptLink({ peer, book: this.book, onDue });
    this.book.renew();
    this.#links.add(link);
    this.#accepted.add(bytesKey(peer));
    // Other sessions often begin at the same time, so it is too early to say whose receipts this peer should pass on.
    link.update([]);
    if (this.#isHurried && this.#hurried.hops > 0) link.hurry(this.#hurried.hops);
    this.noteMembersChanged();
    return link;
  }

  disconnect(link: ReceiptLink): void {
    this.#links.delete(link);
    if (this.#links.size === 0) this.#stopTimer();
    this.noteMembersChanged();
  }

  noteMembersChanged(): void {
    this.#wanted = undefined;
    this.#schedule();
  }

  /** Throws `invalid-argument` if a receipt is malformed or forged. */
  receive(link: ReceiptLink, { receipts, wanted, hurryHops, short, asks }: sync.Receipts): void {
    link.noteWantedByPeer(wanted);
    for (const signed of receipts) this.#add(link, signed);
    if (short !== undefined && !link.isAsked) this.#addShort(link, short);
    if (asks === true) link.noteAsked();
    if (hurryHops > 0) this.#hurry(Math.min(hurryHops, HURRY_HOPS_MAX) - 1, link);
    if (this.#cancelTimer === undefined && (asks === true || link.hasNews)) this.#schedule();
    this.#options.onFrame?.();
  }

  noteCompared(link: ReceiptLink, isSame: boolean): void {
    // A program that only syncs once closes the session next.
    if (isSame) this.#flush();
    link.sendOwn(isSame && this.#isLarge ? "short" : "whole");
  }

  /** Sends a new receipt to all peers at once. Must be called when `isWithdrawn` changes. */
  announce(): void {
    if (this.#links.size === 0) return;
    this.book.renew();
    for (const link of this.#links) link.sendOwn("whole");
  }

  /** The receipt that a peer has sent of itself in its present session, so not an old one. */
  presentReceipt(peer: PubKey): Receipt | undefined {
    return this.#links.values().find((link) => equalBytes(link.peer, peer))?.peerReceipt;
  }

  /** Asks the members to send receipts without delay for a short time. */
  hurry(): void {
    this.#hurry(HURRY_HOPS_MAX, undefined);
  }

  /** Asks the peers whose receipts differ from this node's for new ones, unless it has just done so. */
  poll(): void {
    const nowMs = steadyNow(this.#options.clock);
    if (Math.abs(nowMs - this.#polledMs) < RECEIPT_POLL_MS) return;
    for (const link of this.#links) {
      if (equalTips(this.book.others.get(bytesKey(link.peer))?.tips ?? [], this.book.own!.tips)) continue;
      this.#polledMs = nowMs;
      link.ask();
    }
  }

  /** Asks a peer now for the receipts of all members that this node has no session with. */
  collect(peer: PubKey): void {
    const link = this.#links.values().find((each) => equalBytes(each.peer, peer));
    link?.update((this.#wanted = this.#unconnected()));
    link?.ask();
  }

  /** Sends now what waits for the timer. */
  #flush(): void {
    if (this.#cancelTimer === undefined) return;
    this.#stopTimer();
    try {
      this.book.renew();
      this.#wanted ??= this.#unconnected();
    } catch (error) {
      // The store is closed or damaged. It reports that itself, and its sessions end.
      if (error instanceof LatticeError) return;
      throw error;
    }
    const wanted = this.#wanted;
    for (const link of this.#links) {
      if (!this.#isLarge || this.#isRecent(link.hurriedMs)) link.sendOwn("whole");
      link.update(wanted);
    }
    if (this.#links.size + wanted.length > FLOOD_SESSIONS_MAX) this.#askToConfirm();
  }

  get #isLarge(): boolean {
    return (
      this.#links.size > FLOOD_SESSIONS_MAX &&
      this.#links.size * this.book.own!.body.length > RECEIPT_ROUND_BYTES_MAX
    );
  }

  #askToConfirm(): void {
    const own = this.book.own!;
    const seqIn = ({ tips }: Receipt): number =>
      tips.findLast(({ author }) => equalBytes(author, own.member))?.seq ?? 0;
    const seq = seqIn(own);
    if (this.#isHurried || this.book.others.values().some((receipt) => seqIn(receipt) >= seq)) return;
    if (seq !== this.#unconfirmed.seq) this.#unconfirmed = { seq, flushCount: 0 };
    const tryCount = this.#unconfirmed.flushCount++ / CONFIRM_EVERY_DELAYS;
    if (tryCount >= CONFIRM_TRIES_MAX) return;
    if (Number.isInteger(tryCount)) [...this.#links][(seq + tryCount) % this.#links.size]?.ask();
    this.#schedule();
  }

  #addShort(link: ReceiptLink, short: sync.SignedReceipt): void {
    const { store } = this.#options;
    for (const tips of [this.book.own!.tips, fitTips(store.durableTips())]) {
      const receipt = withTips(short, tips);
      if (receipt !== undefined && verifyReceipt(receipt, store.genesisHash)) return this.#add(link, receipt);
    }
    link.ask();
  }

  #add(link: ReceiptLink, signed: sync.SignedReceipt): void {
    const receipt = decodeReceipt(signed);
    if (receipt === undefined)
      throw new LatticeError("invalid-argument", "the peer sent a malformed receipt");
    const key = bytesKey(receipt.member);
    // A withdrawal may come before this node has listed the members that it has no session with.
    if (!this.#accepted.has(key) && isWithdrawal(receipt)) this.#unconnected();
    if (!this.#accepted.has(key)) return;
    link.noteReceived(receipt);
    if (!this.book.add(receipt, link.peer)) return;
    if (equalBytes(receipt.member, this.#options.store.author)) this.#schedule();
    else this.#options.onReceipt(receipt);
    for (const each of this.#links) if (this.#cancelTimer === undefined && each.needs(key)) this.#schedule();
  }

  #hurry(hops: number, from: ReceiptLink | undefined): void {
    const atMs = steadyNow(this.#options.clock);
    if (from !== undefined) from.hurriedMs = atMs;
    from?.sendOwn("whole");
    if (Math.abs(atMs - this.#hurried.atMs) < HURRY_MS / 4 && hops <= this.#hurried.hops) return;
    this.#hurried = { atMs, hops };
    this.#flush();
    if (hops === 0) return;
    for (const link of this.#links)
      if (link !== from && (!this.#isLarge || from?.wants(link.peer) !== false)) link.hurry(hops);
  }

  get #isHurried(): boolean {
    return this.#isRecent(this.#hurried.atMs);
  }

  #isRecent(hurriedMs: number): boolean {
    return Math.abs(steadyNow(this.#options.clock) - hurriedMs) < HURRY_MS;
  }

  #unconnected(): PubKey[] {
    const members = this.#options.members();
    for (const member of members) this.#accepted.add(bytesKey(member));
    const connected = new Set(this.#links.values().map(({ peer }) => bytesKey(peer)));
    return members.filter((member) => !connected.has(bytesKey(member))).slice(0, RECEIPTS_WANTED_MAX);
  }

  #schedule(): void {
    if (this.#links.size === 0) return;
    this.#cancelTimer ??= this.#options.clock.after(this.#isHurried ? 0 : RECEIPT_DELAY_MS, () =>
      this.#flush(),
    );
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }
}
