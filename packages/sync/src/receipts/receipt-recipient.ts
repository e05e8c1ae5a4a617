/**
 * Decides which receipts one peer gets. Core. A session has at most one frame of receipts in its queue, and fills it just
 * before it is sent. So a slow peer skips receipts instead of collecting them.
 */
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { RECEIPT_BYTES_MAX, RECEIPTS_COUNT_MAX } from "../limits.ts";
import type { ReceiptBook } from "./receipt-book.ts";
import { isLater, isWithdrawal, type Receipt, shorten } from "./receipt.ts";

export interface ReceiptRecipientOptions {
  readonly peer: PubKey;
  readonly book: ReceiptBook;
  /** Asks the session to call `take` when it can send. */
  readonly onDue: () => void;
}

export class ReceiptRecipient {
  readonly #options: ReceiptRecipientOptions;
  /** The latest receipt of each other member that went through this session. */
  readonly #known = new Map<string, { receipt: Receipt; isFromPeer: boolean }>();
  #ownSent: Receipt | undefined;
  #wantedByPeer: ReadonlySet<string> = new Set();
  #wanted: readonly PubKey[] = [];
  #hurryHops = 0;
  /** How the next frame has this node's receipt; undefined if it need not. */
  #ownForm: "whole" | "short" | undefined;
  #asks = false;
  #isDue = false;
  #peerReceipt: Receipt | undefined;
  /** Whether this node has asked the peer for its whole receipt, and still waits for it. */
  isAsked = false;
  /** When the peer last asked for receipts without delay. */
  hurriedMs = -Infinity;

  constructor(options: ReceiptRecipientOptions) {
    this.#options = options;
  }

  get peer(): PubKey {
    return this.#options.peer;
  }

  /** The last receipt that the peer has sent of itself in this session. */
  get peerReceipt(): Receipt | undefined {
    return this.#peerReceipt;
  }

  noteReceived(receipt: Receipt): void {
    if (equalBytes(receipt.member, this.peer)) {
      this.isAsked = false;
      this.#peerReceipt = receipt;
    }
    this.#known.set(bytesKey(receipt.member), { receipt, isFromPeer: true });
  }

  noteWantedByPeer(members: readonly Uint8Array[]): void {
    this.#wantedByPeer = new Set(members.map(bytesKey));
  }

  /** Whether the peer has no session with a member. */
  wants(member: PubKey): boolean {
    return this.#wantedByPeer.has(bytesKey(member));
  }

  /** The next `update` sends this node's whole receipt, even if the peer has had it. Those of others go at once. */
  noteAsked(): void {
    this.#ownSent = undefined;
    if (this.hasNews) this.#request();
  }

  /** Sends this node's receipt, unless the peer has it. */
  sendOwn(form: "whole" | "short"): void {
    if (this.#ownSent === this.#options.book.own) return;
    if (this.#ownForm !== "whole") this.#ownForm = this.#ownSent === undefined ? "whole" : form;
    this.#request();
  }

  ask(): void {
    this.#asks = this.isAsked = true;
    this.#request();
  }

  /** Whether the peer needs a receipt of another member. */
  get hasNews(): boolean {
    return this.#news().length > 0;
  }

  /** Whether the peer needs the receipt of the member with this `bytesKey`. */
  needs(key: string): boolean {
    const receipt = this.#options.book.others.get(key);
    if (receipt === undefined) return false;
    const known = this.#known.get(key);
    if (!isLater(receipt, known?.receipt)) return false;
    // The answer to an outdated receipt travels back to its member, which may have lost what the later one names.
    // A node that has a session with the member tells it directly.
    const isForItsMember =
      known?.isFromPeer === true && this.#wanted.some((member) => equalBytes(member, receipt.member));
    return (
      isForItsMember ||
      this.#passesOn(receipt) ||
      this.#wantedByPeer.has(key) ||
      (known !== undefined && equalBytes(receipt.member, this.peer))
    );
  }

  /** Sends a frame if the peer needs a receipt, or if this node wants those of other members than before. */
  update(wanted: readonly PubKey[]): void {
    const before = this.#wanted;
    this.#wanted = wanted;
    const isSame = wanted.length === before.length && wanted.every((key, at) => equalBytes(key, before[at]!));
    if (this.#ownSent === undefined) this.sendOwn("whole");
    if (!isSame || this.hasNews) this.#request();
  }

  hurry(hops: number): void {
    this.#hurryHops = Math.max(this.#hurryHops, hops);
    this.#request();
  }

  take(): sync.Receipts {
    const { book } = this.#options;
    const receipts = this.#ownForm === "whole" ? [book.own!] : [];
    const extras = {
      hurryHops: this.#hurryHops,
      ...(this.#ownForm === "short" && { short: shorten(book.own!) }),
      ...(this.#asks && { asks: true }),
    };
    if (this.#ownForm !== undefined) this.#ownSent = book.own;
    this.#ownForm = undefined;
    this.#asks = false;
    this.#hurryHops = 0;
    this.#isDue = false;
    let bytes = 0;
    for (const receipt of this.#news()) {
      if (bytes > RECEIPT_BYTES_MAX || receipts.length === RECEIPTS_COUNT_MAX) {
        this.#request();
        break;
      }
      if (!book.approve(receipt)) continue;
      this.#known.set(bytesKey(receipt.member), { receipt, isFromPeer: false });
      receipts.push(receipt);
      bytes += receipt.body.length;
    }
    return { receipts, wanted: [...this.#wanted], ...extras };
  }

  #news(): Receipt[] {
    const news: Receipt[] = [];
    const { others, own } = this.#options.book;
    for (const key of this.#known.keys()) if (this.needs(key)) news.push(others.get(key)!);
    for (const key of isWithdrawal(own) ? others.keys() : this.#wantedByPeer)
      if (!this.#known.has(key) && this.needs(key)) news.push(others.get(key)!);
    return news;
  }

  /** The peer may end up with the last copy, so it must know of all members that have withdrawn before this node. */
  #passesOn(receipt: Receipt): boolean {
    return isWithdrawal(receipt) && isWithdrawal(this.#options.book.own);
  }

  #request(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#options.onDue();
  }
}
