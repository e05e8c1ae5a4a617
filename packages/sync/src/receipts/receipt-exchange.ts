/**
 * Exchanges the receipts of one store over all of its sessions (weaver.md §10). Driver.
 *
 * A change starts one timer, and everything that changes until it fires shares one receipt. Without a change there is no
 * timer and no frame. While somebody waits for a receipt, the delay is skipped.
 */
import { bytesKey, equalBytes, LatticeError, steadyNow, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { HURRY_HOPS_MAX, HURRY_MS, RECEIPT_DELAY_MS, RECEIPTS_WANTED_MAX } from "../limits.ts";
import { ReceiptBook, type ReceiptBookOptions } from "./receipt-book.ts";
import { ReceiptLink } from "./receipt-link.ts";
import { decodeReceipt, type Receipt } from "./receipt.ts";

export interface ReceiptExchangeOptions extends ReceiptBookOptions {
  /** The present members except this node. */
  readonly members: () => readonly PubKey[];
  /** Called with each new receipt of another member. */
  readonly onReceipt: (receipt: Receipt) => void;
}

export class ReceiptExchange {
  readonly #options: ReceiptExchangeOptions;
  readonly #links = new Set<ReceiptLink>();
  /** Only receipts with these keys are kept, which bounds their number. */
  readonly #accepted = new Set<string>();
  /** The members without a session; undefined after members or sessions changed. */
  #wanted: readonly PubKey[] | undefined;
  #hurried = { atMs: -Infinity, hops: 0 };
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
  receive(link: ReceiptLink, { receipts, wanted, hurryHops }: sync.Receipts): void {
    link.noteWantedByPeer(wanted);
    for (const signed of receipts) this.#add(link, signed);
    if (hurryHops > 0) this.#hurry(Math.min(hurryHops, HURRY_HOPS_MAX) - 1, link);
    if (this.#cancelTimer === undefined && link.hasNews) this.#schedule();
  }

  /** Asks the members to send receipts without delay for a short time. */
  hurry(): void {
    this.#hurry(HURRY_HOPS_MAX, undefined);
  }

  /** Sends now what waits for the timer. */
  flush(): void {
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
    for (const link of this.#links) link.update(wanted);
  }

  #add(link: ReceiptLink, signed: sync.SignedReceipt): void {
    const receipt = decodeReceipt(signed);
    if (receipt === undefined)
      throw new LatticeError("invalid-argument", "the peer sent a malformed receipt");
    const key = bytesKey(receipt.member);
    if (!this.#accepted.has(key)) return;
    link.noteReceived(receipt);
    if (!this.book.add(receipt, link.peer)) return;
    if (equalBytes(receipt.member, this.#options.store.author)) this.#schedule();
    else this.#options.onReceipt(receipt);
    for (const each of this.#links) if (this.#cancelTimer === undefined && each.needs(key)) this.#schedule();
  }

  #hurry(hops: number, from: ReceiptLink | undefined): void {
    const atMs = steadyNow(this.#options.clock);
    if (Math.abs(atMs - this.#hurried.atMs) < HURRY_MS / 4 && hops <= this.#hurried.hops) return;
    this.#hurried = { atMs, hops };
    this.flush();
    if (hops > 0) for (const link of this.#links) if (link !== from) link.hurry(hops);
  }

  get #isHurried(): boolean {
    return Math.abs(steadyNow(this.#options.clock) - this.#hurried.atMs) < HURRY_MS;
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
      this.flush(),
    );
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }
}
