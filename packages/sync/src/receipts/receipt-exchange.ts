/**
 * Exchanges the receipts of one store over all of its sessions (weaver.md §10). Driver.
 *
 * A change starts one timer, and everything that changes until it fires shares one receipt. Without a change there is no
 * timer and no frame. While somebody waits for a receipt, the delay is skipped.
 *
 * Receipts grow with the number of authors, and everybody sends one to everybody. In a large store they would cost far more
 * than the writes. There, a peer gets one only if it asks or after a comparison, and an author asks one peer to confirm its writes.
 */
import { bytesKey, equalBytes, LatticeError, PUBKEY_BYTES, steadyNow, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { SessionExtension, SharedPort } from "../extension.ts";
import { checkShape, isList } from "../frames.ts";
import {
  CONFIRM_EVERY_DELAYS,
  CONFIRM_TRIES_MAX,
  FLOOD_SESSIONS_MAX,
  HURRY_HOPS_MAX,
  HURRY_MS,
  RECEIPT_DELAY_MS,
  RECEIPT_POLL_MS,
  RECEIPT_ROUND_BYTES_MAX,
  RECEIPTS_COUNT_MAX,
  RECEIPTS_WANTED_MAX,
} from "../limits.ts";
import { ReceiptBook, type ReceiptBookOptions } from "./receipt-book.ts";
import { ReceiptRecipient } from "./receipt-recipient.ts";
import {
  decodeReceipt,
  equalTips,
  fitTips,
  isWithdrawal,
  type Receipt,
  seqIn,
  verifyReceipt,
  withTips,
} from "./receipt.ts";
import { Shortcut } from "./shortcut.ts";

export interface ReceiptExchangeOptions extends ReceiptBookOptions {
  /** The present members except this node. */
  readonly members: () => readonly PubKey[];
  /** Called with each new receipt of another member. */
  readonly onReceipt: (receipt: Receipt) => void;
  /** Called when a member's state begins or ends to differ from this node's. */
  readonly onDifference?: () => void;
  /** Called after each frame of receipts, even if none was new. */
  readonly onFrame?: (peer: PubKey) => void;
}

export class ReceiptExchange {
  readonly #options: ReceiptExchangeOptions;
  readonly #recipients = new Set<ReceiptRecipient>();
  /** Only receipts with these keys are kept, which bounds their number. */
  readonly #accepted = new Set<string>();
  /** The members without a session; undefined after members or sessions changed. */
  #wanted: readonly PubKey[] | undefined;
  #hurried = { atMs: -Infinity, hops: 0 };
  /** When a caller on this node last waited for a receipt. */
  #waitedMs = -Infinity;
  readonly #shortcut: Shortcut;
  /** This node's latest write, and for how many flushes it has waited for a confirmation. */
  #unconfirmed = { seq: 0, flushCount: 0 };
  #polledMs = -Infinity;
  #cancelTimer: (() => void) | undefined;
  readonly book: ReceiptBook;

  constructor(options: ReceiptExchangeOptions) {
    const { store } = options;
    this.#options = options;
    this.book = new ReceiptBook(options);
    this.#shortcut = new Shortcut(this.book);
    this.#accepted.add(bytesKey(store.author));
    let seen = store.history.durableEnd;
    let seenState = store.state?.summaries.version;
    store.listen({
      witnessed: () => {
        // A rebuild changes the state without a write.
        if (store.history.durableEnd !== seen || store.state?.summaries.version !== seenState)
          this.#schedule();
        seen = store.history.durableEnd;
        seenState = store.state?.summaries.version;
      },
      released: () => this.#schedule(),
    });
  }

  extend(session: SharedPort): SessionExtension {
    const recipient: ReceiptRecipient = new ReceiptRecipient({
      peer: session.peer,
      book: this.book,
      onDue: () => session.send(() => ({ oneofKind: "receipts", receipts: recipient.take() })),
    });
    return {
      flag: "receipts",
      isIndependent: true,
      receive: { receipts: (frame) => this.#receive(recipient, frame) },
      open: () => {
        this.#shortcut.sessions.add(session);
        this.#connect(recipient);
      },
      onCompared: (isSame) => this.#noteCompared(recipient, isSame),
      close: () => {
        this.#shortcut.sessions.delete(session);
        this.#disconnect(recipient);
      },
    };
  }

  /** The first frame is this node's receipt, which replaces one from before a restored backup. */
  #connect(recipient: ReceiptRecipient): void {
    this.book.renew();
    this.#recipients.add(recipient);
    this.#accepted.add(bytesKey(recipient.peer));
    // Other sessions often begin at the same time, so it is too early to say whose receipts this peer should pass on.
    recipient.update([]);
    if (this.#isHurried && this.#hurried.hops > 0) recipient.hurry(this.#hurried.hops);
    this.noteMembersChanged();
  }

  #disconnect(recipient: ReceiptRecipient): void {
    this.#recipients.delete(recipient);
    if (this.#recipients.size === 0) this.#stopTimer();
    this.noteMembersChanged();
  }

  noteMembersChanged(): void {
    this.#wanted = undefined;
    this.#schedule();
  }

  /** Throws `invalid-argument` if a receipt is malformed or forged. */
  #receive(recipient: ReceiptRecipient, { receipts, wanted, hurryHops, short, asks }: sync.Receipts): void {
    checkShape(
      "receipts",
      receipts.length <= RECEIPTS_COUNT_MAX && isList(wanted, RECEIPTS_WANTED_MAX, PUBKEY_BYTES),
    );
    recipient.noteWantedByPeer(wanted);
    for (const signed of receipts) this.#add(recipient, signed);
    if (short !== undefined && !recipient.isAsked) this.#addShort(recipient, short);
    if (asks === true) recipient.noteAsked();
    if (hurryHops > 0) this.#hurry(Math.min(hurryHops, HURRY_HOPS_MAX) - 1, recipient);
    if (this.#cancelTimer === undefined && (asks === true || recipient.hasNews)) this.#schedule();
    this.#options.onFrame?.(recipient.peer);
  }

  #noteCompared(recipient: ReceiptRecipient, isSame: boolean): void {
    // A program that only syncs once closes the session next.
    if (isSame) this.#flush();
    recipient.sendOwn(isSame && this.#isLarge ? "short" : "whole");
  }

  /** Sends a new receipt to all peers at once. Must be called when `isWithdrawn` changes. */
  announce(): void {
    if (this.#recipients.size === 0) return;
    this.book.renew();
    for (const recipient of this.#recipients) recipient.sendOwn("whole");
  }

  /** The receipt that a peer has sent of itself in its present session, so not an old one. */
  presentReceipt(peer: PubKey): Receipt | undefined {
    return this.#recipients.values().find((recipient) => equalBytes(recipient.peer, peer))?.peerReceipt;
  }

  /** Whether a peer has confirmed, in its present session, the tips of its receipt in the book. */
  isFresh(peer: PubKey): boolean {
    const present = this.presentReceipt(peer);
    const kept = this.book.others.get(bytesKey(peer));
    if (present === undefined || kept === undefined) return false;
    return present === kept || equalTips(present.tips, kept.tips);
  }

  /** Asks the members to send receipts without delay for a short time. */
  hurry(): void {
    this.#waitedMs = steadyNow(this.#options.clock);
    this.#hurry(HURRY_HOPS_MAX, undefined);
    this.#shortcut.send();
  }

  /** Asks the peers whose receipts differ from this node's for new ones, unless it has just done so. */
  poll(): void {
    const nowMs = steadyNow(this.#options.clock);
    if (Math.abs(nowMs - this.#polledMs) < RECEIPT_POLL_MS) return;
    // With so few members, the store is large for none of them, so their receipts come unasked.
    if (this.#options.members().length <= FLOOD_SESSIONS_MAX) return;
    for (const recipient of this.#recipients) {
      if (equalTips(this.book.others.get(bytesKey(recipient.peer))?.tips ?? [], this.book.own!.tips))
        continue;
      this.#polledMs = nowMs;
      recipient.ask();
    }
  }

  /** Asks a peer now for the receipts of all members that this node has no session with. */
  collect(peer: PubKey): void {
    const recipient = this.#recipients.values().find((each) => equalBytes(each.peer, peer));
    recipient?.update((this.#wanted = this.#unconnected()));
    recipient?.ask();
  }

  /** Compares this node's state with some receipts, or with all. See `ReceiptStates`. */
  compareStates(receipts?: readonly Receipt[]): void {
    if (this.book.states.compare(receipts)) this.#options.onDifference?.();
  }

  /** Sends now what waits for the timer. */
  #flush(): void {
    if (this.#cancelTimer === undefined) return;
    this.#stopTimer();
    try {
      this.book.renew();
      this.compareStates();
      this.#wanted ??= this.#unconnected();
    } catch (error) {
      // The store is closed or damaged. It reports that itself, and its sessions end.
      if (error instanceof LatticeError) return;
      throw error;
    }
    if (this.#isRecent(this.#waitedMs)) this.#shortcut.send();
    const wanted = this.#wanted;
    for (const recipient of this.#recipients) {
      if (!this.#isLarge || this.#isRecent(recipient.hurriedMs)) recipient.sendOwn("whole");
      recipient.update(wanted);
    }
    if (this.#recipients.size + wanted.length > FLOOD_SESSIONS_MAX) this.#askToConfirm();
  }

  get #isLarge(): boolean {
    return (
      this.#recipients.size > FLOOD_SESSIONS_MAX &&
      this.#recipients.size * this.book.own!.body.length > RECEIPT_ROUND_BYTES_MAX
    );
  }

  #askToConfirm(): void {
    const own = this.book.own!;
    const seq = seqIn(own, own.member);
    if (this.#isHurried || this.book.others.values().some((receipt) => seqIn(receipt, own.member) >= seq))
      return;
    if (seq !== this.#unconfirmed.seq) this.#unconfirmed = { seq, flushCount: 0 };
    const tryCount = this.#unconfirmed.flushCount++ / CONFIRM_EVERY_DELAYS;
    if (tryCount >= CONFIRM_TRIES_MAX) return;
    if (Number.isInteger(tryCount)) [...this.#recipients][(seq + tryCount) % this.#recipients.size]?.ask();
    this.#schedule();
  }

  #addShort(recipient: ReceiptRecipient, short: sync.SignedReceipt): void {
    const { store } = this.#options;
    for (const tips of [this.book.own!.tips, fitTips(store.history.durableTips())]) {
      const receipt = withTips(short, tips);
      if (receipt !== undefined && verifyReceipt(receipt, store.genesisHash))
        return this.#add(recipient, receipt);
    }
    recipient.ask();
  }

  #add(recipient: ReceiptRecipient, signed: sync.SignedReceipt): void {
    const receipt = decodeReceipt(signed);
    if (receipt === undefined)
      throw new LatticeError("invalid-argument", "the peer sent a malformed receipt");
    const key = bytesKey(receipt.member);
    // A withdrawal may come before this node has listed the members that it has no session with.
    if (!this.#accepted.has(key) && isWithdrawal(receipt)) this.#unconnected();
    if (!this.#accepted.has(key)) return;
    recipient.noteReceived(receipt);
    if (!this.book.add(receipt, recipient.peer)) return;
    if (equalBytes(receipt.member, this.#options.store.author)) this.#schedule();
    else this.#noteNew(receipt);
    for (const each of this.#recipients)
      if (this.#cancelTimer === undefined && each.needs(key)) this.#schedule();
  }

  #noteNew(receipt: Receipt): void {
    this.#options.onReceipt(receipt);
    this.compareStates([receipt]);
    if (this.book.states.needsResults(receipt)) this.#schedule();
  }

  #hurry(hops: number, from: ReceiptRecipient | undefined): void {
    const atMs = steadyNow(this.#options.clock);
    if (from !== undefined) from.hurriedMs = atMs;
    from?.sendOwn("whole");
    if (Math.abs(atMs - this.#hurried.atMs) < HURRY_MS / 4 && hops <= this.#hurried.hops) return;
    this.#hurried = { atMs, hops };
    this.#flush();
    if (hops === 0) return;
    for (const recipient of this.#recipients)
      if (recipient !== from && (!this.#isLarge || from?.wants(recipient.peer) !== false))
        recipient.hurry(hops);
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
    const connected = new Set(this.#recipients.values().map(({ peer }) => bytesKey(peer)));
    return members.filter((member) => !connected.has(bytesKey(member))).slice(0, RECEIPTS_WANTED_MAX);
  }

  #schedule(): void {
    if (this.#recipients.size === 0) return;
    this.#cancelTimer ??= this.#options.clock.after(this.#isHurried ? 0 : RECEIPT_DELAY_MS, () =>
      this.#flush(),
    );
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }
}
