/**
 * One sync session: two nodes exchange one store over an authenticated channel (weaver.md §6).
 *
 * `Opening` exchanges what the frontiers show. From then on the session is live: new intentions are sent as they are
 * witnessed, and `Comparison` finds what the frontiers did not show. A session may end at any byte: what was witnessed
 * stays, and the next session continues from there.
 *
 * Invariants
 *  1. Non-members neither receive nor add anything.
 *  2. The reader never waits for the writer, so two sessions cannot block each other.
 *  3. Nothing that the peer sends can end more than this session.
 */
import {
  equalBytes,
  LatticeError,
  type Clock,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { Store } from "@lattice/kernel";
import type { SyncChannel } from "./channel.ts";
import { Comparison } from "./comparison.ts";
import { decodeFrame, encodeFrame, readableAddresses, type Frame } from "./frames.ts";
import { Intake } from "./intake.ts";
import { COMPARE_EVERY_MS, REASON_CHARS_MAX } from "./limits.ts";
import { Opening } from "./opening.ts";
import { Outbox } from "./outbox.ts";
import { PeerClock } from "./peer-clock.ts";
import { PresenceLink } from "./presence-link.ts";
import type { ReceiptExchange } from "./receipts/receipt-exchange.ts";
import type { ReceiptLink } from "./receipts/receipt-link.ts";
import type { PushTree } from "./tree/push-tree.ts";
import { TreeLink } from "./tree/tree-link.ts";

const VERSION = /^\d[\w.+-]{0,31}$/;
/** Other frames rely on the batches before them, and wait until those are saved. These interrupt every long transfer. */
const INDEPENDENT: ReadonlySet<Frame["oneofKind"]> = new Set(["batch", "receipts", "presence"]);
const OPENING: ReadonlySet<Frame["oneofKind"]> = new Set(["hello", "frontier", "batch", "drained"]);

export interface SessionOptions {
  readonly store: Store;
  readonly channel: SyncChannel;
  readonly clock: Clock;
  /** Addresses of all members, including this node, to send to the peer. */
  readonly addressBook: () => sync.PeerAddresses[];
  readonly onAddresses?: (peers: readonly sync.PeerAddresses[]) => void;
  /** The version of this software, which the peer shows to people. */
  readonly version?: string | undefined;
  readonly onHello?: (software: PeerSoftware) => void;
  /** Both sides hold the same set. */
  readonly onSame?: () => void;
  /** How far the peer's clock is ahead of this node's; negative if it is behind. */
  readonly onClock?: (aheadMs: number) => void;
  /** While this returns false, the peer gets no intentions. A later comparison finds what it has missed. */
  readonly mayRead?: (() => boolean) | undefined;
  /** The peer gets only the frontier, its claims do not count, and the session ends when it has sent what follows. */
  readonly onlyReceives?: boolean;
  /** For a peer that has refused this node as removed. See `makeAppeal`. */
  readonly appeal?: sync.Batch | undefined;
  /** The peer is a reader that wants to leave. */
  readonly onLeave?: (notice: sync.Leave) => void;
  readonly compareEveryMs?: number;
  /** Shared by all sessions of the store. Without it, this node neither sends nor gets receipts. */
  readonly receipts?: ReceiptExchange | undefined;
  /** Shared by all sessions of the store. Without it, both sides send all new intentions. */
  readonly tree?: PushTree | undefined;
  /** Called if the peer also exchanges frames about reach. Gets the function that sends one; returns the one that receives. */
  readonly onReach?: ((send: (reach: sync.Reach) => void) => (reach: sync.Reach) => void) | undefined;
}

export interface SyncResult {
  readonly same: boolean;
  readonly received: number;
  readonly sent: number;
}

/** The versions that the peer's software supports. */
export interface PeerSoftware {
  /** See `STORE_LEVEL`. 0 for the first release. */
  readonly level: number;
  /** The highest schema of the store's type that it can read. 0 if unknown, as for the first release. */
  readonly schema: number;
  /** Such as "1.2.0". Absent if it does not tell. */
  readonly version?: string;
}

export interface PeerDigest {
  readonly sameSet: boolean;
  readonly stateDigest: Hash;
  /** The peer's state does not reflect its whole set yet. */
  readonly isPartial: boolean;
  /** The peer has lost its disk, and still waits for its log. */
  readonly isReturning?: boolean | undefined;
}

/** Why a session ended. */
export type SessionEnd =
  /** `message` describes an error on this side, if there was one. */
  | { readonly kind: "closed"; readonly message?: string }
  | { readonly kind: "refused"; readonly code: string; readonly message: string }
  /** The peer broke the protocol or sent too many invalid intentions. */
  | { readonly kind: "fault"; readonly message: string };

interface Waiter<T> {
  resolve(value: T): void;
  reject(error: LatticeError): void;
}

export class SyncSession {
  readonly #options: SessionOptions;
  readonly #outbox: Outbox;
  readonly #opening: Opening;
  readonly #intake: Intake;
  readonly #comparison: Comparison;
  readonly #peerClock: PeerClock;
  readonly #stopListening: () => void;
  #end: SessionEnd | undefined;
  /** Each of these is set if both sides have the feature. */
  #receiptLink: ReceiptLink | undefined;
  #treeLink: TreeLink | undefined;
  #presenceLink: PresenceLink | undefined;
  #receiveReach: ((reach: sync.Reach) => void) | undefined;
  #syncWaiters: Waiter<SyncResult>[] = [];
  #digestWaiters: Waiter<PeerDigest>[] = [];
  #peerLevel = 0;
  #lastHeardMs: number;
  #lastSame: { readonly atMs: number; readonly fingerprint: Uint8Array } | undefined;

  constructor(options: SessionOptions) {
    const { store, clock } = options;
    this.#options = options;
    this.#lastHeardMs = clock.now();
    this.#peerClock = new PeerClock(clock);
    this.#outbox = new Outbox(store);
    const parts = { store, clock, outbox: this.#outbox, send: (frame: Frame) => this.#send(frame) };
    this.#intake = new Intake({ ...parts, onError: (error) => this.#fail(error) });
    this.#comparison = new Comparison({
      ...parts,
      everyMs: options.compareEveryMs ?? COMPARE_EVERY_MS,
      isLazy: () => this.#treeLink?.isLazy ?? false,
      onResult: (isSame) => this.#onCompared(isSame),
    });
    this.#opening = new Opening({
      ...parts,
      peer: options.channel.peer,
      features: {
        ...(options.onlyReceives !== true && { presence: true }),
        ...(options.receipts && { receipts: true }),
        ...(options.onReach && { reach: true }),
        ...(options.tree && { tree: true }),
        ...(options.appeal && { appeal: options.appeal }),
        ...(options.version !== undefined && { software: options.version }),
      },
      onlyReceives: options.onlyReceives === true,
      ownMs: () => this.#peerClock.ownMs,
      newCount: () => this.#intake.newCount,
      onHello: (hello) => this.#onHello(hello),
      onSilence: () => this.#finish({ kind: "closed", message: "the peer said nothing" }),
      onDone: () => {
        if (options.onlyReceives === true) return this.close();
        if (this.#treeLink !== undefined) options.tree?.add(this.#treeLink);
        this.#comparison.start({ isRequested: this.#syncWaiters.length > 0 });
      },
    });
    this.#stopListening = store.listen({
      witnessed: () => this.#outbox.wake(),
      released: (fromSeq) => this.#outbox.sendLate(fromSeq),
    });
  }

  get peer(): PubKey {
    return this.#options.channel.peer;
  }

  get store(): Store {
    return this.#options.store;
  }

  /** Whether this node opened the connection. */
  get outbound(): boolean {
    return this.#options.channel.outbound;
  }

  get isClosed(): boolean {
    return this.#end !== undefined;
  }

  /** Undefined while the session runs. */
  get end(): SessionEnd | undefined {
    return this.#end;
  }

  /** Whether both sides caught up with each other's frontier. Stays true when the session ends. */
  get isLive(): boolean {
    return this.#opening.isDone;
  }

  /** Whether this node has witnessed nothing since both sides held the same set. */
  get isSame(): boolean {
    return this.#lastSame !== undefined && this.#hasFingerprint(this.#lastSame.fingerprint);
  }

  /** When both sides last held the same set. 0 if they have not in this session. */
  get lastSameMs(): number {
    return this.#lastSame?.atMs ?? 0;
  }

  get lastHeardMs(): number {
    return this.#lastHeardMs;
  }

  /** Number of received intentions that were new to this node. */
  get received(): number {
    return this.#intake.newCount;
  }

  get sent(): number {
    return this.#outbox.sentCount;
  }

  /** Number of intentions that this node has yet to send, unless the peer turns out to have them. */
  get unsentCount(): number {
    return this.#outbox.unsentCount;
  }

  /**
   * Runs the session until it ends. Never rejects. `first` is a frame that was read before, such as the hello that
   * named the store.
   */
  async run(frames: AsyncIterator<Uint8Array>, first?: Frame): Promise<SessionEnd> {
    const writing = this.#write();
    try {
      this.#opening.start();
      if (first !== undefined) await this.#receive(first);
      await this.#read(frames);
    } catch (error) {
      this.#fail(error);
    }
    await this.#intake.saved;
    const end = this.#finish({ kind: "closed" });
    await writing;
    await this.#options.channel.close().catch(() => undefined);
    return end;
  }

  /** Compares both sets and exchanges what differs. Resolves with the result, or rejects if the session ends first. */
  syncNow(): Promise<SyncResult> {
    return new Promise((resolve, reject) => {
      if (this.isClosed) return reject(goneError());
      this.#syncWaiters.push({ resolve, reject });
      if (this.isLive) this.#comparison.restart();
    });
  }

  /** The answer comes after the peer has handled all earlier requests. */
  peerDigest(): Promise<PeerDigest> {
    return new Promise((resolve, reject) => {
      if (this.isClosed) return reject(goneError());
      this.#digestWaiters.push({ resolve, reject });
      this.#send({ oneofKind: "digestRequest", digestRequest: {} });
    });
  }

  /** Does nothing if the peer's software does not know this frame, or has not said so yet. */
  sendLeave(leave: sync.Leave): void {
    if (this.#peerLevel > 0) this.#send({ oneofKind: "leave", leave });
  }

  /** Ends the session; `run` then resolves. */
  close(): void {
    this.#finish({ kind: "closed" });
  }

  #fail(error: unknown): void {
    // Other codes are this node's own trouble, such as a full disk or a store that was closed.
    const { code, message } = LatticeError.from(error);
    this.#finish({ kind: code === "invalid-argument" ? "fault" : "closed", message });
  }

  /** The first reason is the one that counts, and is returned. */
  #finish(end: SessionEnd): SessionEnd {
    if (this.#end !== undefined) return this.#end;
    this.#end = end;
    this.#stopListening();
    this.#outbox.close();
    this.#opening.close();
    this.#comparison.close();
    this.#presenceLink?.close();
    if (this.#receiptLink !== undefined) this.#options.receipts?.disconnect(this.#receiptLink);
    if (this.#treeLink !== undefined) this.#options.tree?.remove(this.#treeLink);
    this.#forgetClaims();
    this.#options.channel.abort();
    for (const waiter of [...this.#syncWaiters, ...this.#digestWaiters]) waiter.reject(goneError());
    return end;
  }

  /** Drops what the peer claimed about this node's own chain. The store may be closed by now. */
  #forgetClaims(): void {
    try {
      this.#options.store.replica.forgetPeer(this.peer);
    } catch (error) {
      if (LatticeError.from(error).code !== "closed") throw error;
    }
  }

  async #write(): Promise<void> {
    try {
      for (let frame = await this.#outbox.next(); frame !== undefined; frame = await this.#outbox.next()) {
        if (frame.oneofKind === "presence") frame.presence = this.#presenceLink!.take();
        if (this.#mustWithhold(frame)) {
          // Sending would let other work run.
          await this.store.turn();
          continue;
        }
        if (frame.oneofKind === "reconciled") this.#comparison.noteReconciled("own");
        if (frame.oneofKind === "fingerprint") this.#stamp(frame.fingerprint);
        if (frame.oneofKind === "receipts") frame.receipts = this.#receiptLink!.take();
        await this.#options.channel.send(encodeFrame(frame));
        if (frame.oneofKind === "drained") this.#opening.noteDrained();
      }
    } catch (error) {
      const { code, message } = LatticeError.from(error);
      this.#finish(code === "closed" ? { kind: "closed" } : { kind: "closed", message });
    }
  }

  #mustWithhold({ oneofKind: kind }: Frame): boolean {
    const { mayRead, onlyReceives } = this.#options;
    return (kind === "batch" || kind === "presence") && (onlyReceives === true || mayRead?.() === false);
  }

  /** Sets the time just before the frame is sent, since it may have waited. */
  #stamp(fingerprint: sync.Fingerprint): void {
    fingerprint.timeMs = this.#peerClock.ownMs;
    if (fingerprint.reply) this.#peerClock.noteAsked();
  }

  async #read(frames: AsyncIterator<Uint8Array>): Promise<void> {
    for (let next = await frames.next(); next.done !== true; next = await frames.next()) {
      this.#lastHeardMs = this.#options.clock.now();
      const frame = decodeFrame(next.value);
      const saved = INDEPENDENT.has(frame.oneofKind) ? undefined : this.#intake.saved;
      if (saved !== undefined) await saved;
      if (!this.isClosed) await this.#receive(frame);
      if (this.isClosed) return;
    }
  }

  async #receive(frame: Frame): Promise<void> {
    if (this.#opening.isGreeting && frame.oneofKind !== "hello" && frame.oneofKind !== "refused") {
      throw new LatticeError("invalid-argument", `the peer sent ${frame.oneofKind} before its hello`);
    }
    if (this.#options.onlyReceives === true && !OPENING.has(frame.oneofKind)) return;
    switch (frame.oneofKind) {
      case "hello":
        return this.#opening.receiveHello(frame.hello);
      case "frontier":
        return this.#opening.receiveFrontier(frame.frontier);
      case "batch":
        return this.#intake.receive(frame.batch);
      case "drained":
        return this.#opening.receiveDrained();
      case "fingerprint":
        return this.#onFingerprint(frame.fingerprint);
      case "reconcile":
        return this.#comparison.receiveMessage(frame.reconcile);
      case "reconciled":
        return this.#comparison.noteReconciled("peer");
      case "fetch":
        return this.#outbox.serve(frame.fetch.ids as IntentionId[]);
      case "addresses":
        return this.#options.onAddresses?.(frame.addresses.peers);
      case "digestRequest":
        return this.#onDigestRequest();
      case "digest":
        return this.#onDigest(frame.digest);
      case "receipts":
        return this.#receiptLink && this.#options.receipts?.receive(this.#receiptLink, frame.receipts);
      case "reach":
        return this.#receiveReach?.(frame.reach);
      case "prune":
      case "graft":
      case "have":
      case "claim":
        this.#treeLink?.receive(frame);
        return this.#options.tree?.wake();
      case "presence":
        return this.#presenceLink?.receive(frame.presence);
      case "leave":
        return this.#options.onLeave?.(frame.leave);
      case "refused":
        return this.#onRefused(frame.refused);
      case undefined:
    }
  }

  #onHello({ level, schema, timeMs, software: version = "", ...features }: sync.Hello): void {
    this.#peerLevel = level;
    this.#hearTime(timeMs);
    this.#options.onHello?.({ level, schema, ...(VERSION.test(version) && { version }) });
    const peers = readableAddresses(this.#options.addressBook(), level);
    this.#send({ oneofKind: "addresses", addresses: { peers } });
    if (this.isClosed) return;
    const { store, tree, onReach } = this.#options;
    const send = (frame: Frame): void => this.#send(frame);
    if (features.tree === true)
      this.#treeLink = tree && new TreeLink({ store, peer: this.peer, outbox: this.#outbox, send });
    if (features.presence === true && this.#options.onlyReceives !== true)
      this.#presenceLink = new PresenceLink({
        board: store.presence,
        peer: this.peer,
        isLazy: () => this.#treeLink?.isLazy ?? false,
        request: () => send({ oneofKind: "presence", presence: { notes: [] } }),
      });
    if (features.reach === true)
      this.#receiveReach = onReach?.((reach) => send({ oneofKind: "reach", reach }));
    if (features.receipts !== true) return;
    this.#receiptLink = this.#options.receipts?.connect(this.peer, () =>
      // The writer fills the frame.
      this.#send({ oneofKind: "receipts", receipts: { receipts: [], wanted: [], hurryHops: 0 } }),
    );
  }

  async #onFingerprint({ fingerprint, reply: isQuestion, timeMs }: sync.Fingerprint): Promise<void> {
    if (!isQuestion) this.#hearTime(timeMs);
    if (isQuestion) this.#outbox.sayFingerprint({ reply: false });
    if (!this.isLive) return;
    if (isQuestion && timeMs !== undefined && this.#peerClock.seemsSet(timeMs)) this.#comparison.ask();
    await this.#comparison.receiveFingerprint(fingerprint, { isAnswer: !isQuestion });
  }

  #onCompared(isSame: boolean): void {
    if (this.#receiptLink !== undefined) this.#options.receipts?.noteCompared(this.#receiptLink, isSame);
    if (isSame) {
      const fingerprint = this.#options.store.replica.offered.setSum.encode();
      this.#lastSame = { atMs: this.#options.clock.now(), fingerprint };
      this.#options.onSame?.();
    }
    this.#options.store.indexInBackground();
    const result = { same: isSame, received: this.received, sent: this.sent };
    for (const waiter of this.#syncWaiters.splice(0)) waiter.resolve(result);
  }

  #onDigestRequest(): void {
    const { store } = this.#options;
    const digest = {
      fingerprint: store.log.head.setSum.encode(),
      stateDigest: store.digest(),
      partial: store.isRebuilding || store.replica.projection.paused !== "",
      ...(store.replica.whyWritesPause && { returning: true }),
    };
    this.#send({ oneofKind: "digest", digest });
  }

  #onDigest({ fingerprint, stateDigest, partial, returning }: sync.Digest): void {
    const sameSet = equalBytes(fingerprint, this.#options.store.log.head.setSum.encode());
    const digest = { sameSet, stateDigest: stateDigest as Hash, isPartial: partial, isReturning: returning };
    this.#digestWaiters.shift()?.resolve(digest);
  }

  #onRefused({ code, message }: sync.Refused): void {
    this.#finish({ kind: "refused", code, message: message.slice(0, REASON_CHARS_MAX) });
  }

  #hearTime(peerMs: number | undefined): void {
    if (peerMs !== undefined) this.#options.onClock?.(this.#peerClock.aheadMs(peerMs));
  }

  #hasFingerprint(fingerprint: Uint8Array): boolean {
    return equalBytes(fingerprint, this.#options.store.replica.offered.setSum.encode());
  }

  #send(frame: Frame): void {
    if (this.#outbox.say(frame)) return;
    this.#finish({ kind: "fault", message: "the peer sends requests but does not read the answers" });
  }
}

function goneError(): LatticeError {
  return new LatticeError("unavailable", "the connection to the peer is gone");
}
