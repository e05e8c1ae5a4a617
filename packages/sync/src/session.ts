/**
 * One sync session: two nodes exchange one store over an authenticated channel (weaver.md §6).
 *
 * `Opening` exchanges what the frontiers show. From then on the session is live: new intentions are sent as they are
 * witnessed, and `Comparison` finds what the frontiers did not show. A session may end at any byte: what was witnessed
 * stays, and the next session continues from there. All other frames belong to a `SessionExtension`.
 *
 * Invariants
 *  1. Non-members neither receive nor add anything.
 *  2. The reader never waits for the writer, so two sessions cannot block each other.
 *  3. Nothing that the peer sends can end more than this session.
 */
import {
  equalBytes,
  LatticeError,
  reasonOf,
  reason,
  type Clock,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { Store } from "@lattice/kernel";
import type { SharedStore } from "@lattice/kernel/internal";
import { goneError, type SyncChannel } from "./channel.ts";
import { Comparison } from "./comparison.ts";
import type { PeerSoftware, SessionExtension, SessionPort } from "./extension.ts";
import { decodeFrame, encodeFrame, fromBatchFrame, type Frame } from "./frames.ts";
import { Intake } from "./intake.ts";
import { isWorthVerifyingAhead } from "./worth-verifying-ahead.ts";
import { mustUpdate, versionOf } from "./must-update.ts";
import { Opening } from "./opening.ts";
import { Outbox, type Outgoing } from "./outbox.ts";
import { PeerClock } from "./peer-clock.ts";
import { OUTDATED, readRefusal, REMOVED } from "./refusal.ts";

const OPENING: ReadonlySet<Frame["oneofKind"]> = new Set(["hello", "frontier", "batch", "drained"]);

export interface SessionOptions<Given extends SharedStore = Store> {
  readonly store: Given;
  readonly channel: SyncChannel;
  readonly clock: Clock;
  /** Makes the extensions of the session. Their order is the order of their first frames. */
  extend?(session: SessionPort<Given>): readonly SessionExtension[];
  /** The level of the store; see `OUTDATED`. */
  readonly level?: number;
  /** Puts names in place of the keys in a refusal as removed. */
  readonly withNames?: (text: string) => string;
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
}

export interface SyncResult {
  readonly same: boolean;
  readonly received: number;
  readonly sent: number;
}

/** Why a session ended. */
export type SessionEnd =
  /** `message` describes an error on this side, if there was one. */
  | { readonly kind: "closed"; readonly message?: Reason; readonly isDiskFull?: true }
  /** The peer has refused this node, or must be updated; see `OUTDATED`. */
  | { readonly kind: "refused"; readonly code: string; readonly message: string }
  /** The peer broke the protocol or sent too many invalid intentions. */
  | { readonly kind: "fault"; readonly message: Reason };

export class SyncSession<Given extends SharedStore = Store> implements SessionPort<Given> {
  readonly #options: SessionOptions<Given>;
  readonly #outbox: Outbox;
  readonly #opening: Opening;
  readonly #intake: Intake;
  readonly #comparison: Comparison;
  readonly #peerClock: PeerClock;
  readonly #extensions: readonly SessionExtension[];
  /** The extensions without a flag, and those whose flag the peer has shown. */
  readonly #active: SessionExtension[];
  readonly #syncWaiters: PromiseWithResolvers<SyncResult>[] = [];
  #end: SessionEnd | undefined;
  /** Set while a peer that must update reads why. The session then ends like this, whatever follows. */
  #outdated: SessionEnd | undefined;
  #software: PeerSoftware | undefined;
  #lastHeardMs: number;
  /** Whether the peer has answered a fingerprint, which it does after all that it had to send. */
  #isAnswered = false;
  #lastSame: { readonly atMs: number; readonly fingerprint: Uint8Array } | undefined;

  constructor(options: SessionOptions<Given>) {
    const { store, clock } = options;
    this.#options = options;
    this.#lastHeardMs = clock.now();
    this.#peerClock = new PeerClock(clock);
    this.#outbox = new Outbox(store.history);
    this.#extensions = options.extend?.(this) ?? [];
    this.#active = this.#extensions.filter(({ flag }) => flag === undefined);
    const parts = { store, clock, outbox: this.#outbox, send: (frame: Frame) => this.send(frame) };
    this.#intake = new Intake({
      ...parts,
      onError: (error) => this.#fail(error),
      onTaken: (witnessed) => this.#active.forEach((extension) => extension.onTaken?.(witnessed)),
    });
    this.#comparison = new Comparison({
      ...parts,
      history: store.history,
      isLazy: () => this.isLazy,
      isBypassed: () => this.isBypassed,
      isWithholding: () => !this.maySendBatch(),
      onResult: (isSame) => this.#onCompared(isSame),
    });
    this.#opening = new Opening({
      ...parts,
      peer: options.channel.peer,
      features: {
        ...Object.fromEntries(this.#extensions.flatMap(({ flag }) => (flag ? [[flag, true]] : []))),
        ...(options.appeal && { appeal: options.appeal }),
      },
      onlyReceives: options.onlyReceives === true,
      ownMs: () => this.#peerClock.ownMs,
      newCount: () => this.#intake.newCount,
      dropClaim: () => this.#dropClaim(),
      onHello: (hello) => this.#onHello(hello),
      onSilence: () => this.#finish({ kind: "closed", message: "the peer said nothing" }),
      onDone: () => {
        if (options.onlyReceives === true) return this.close();
        for (const extension of this.#active) extension.onLive?.();
        this.#comparison.start({ isRequested: this.#syncWaiters.length > 0 });
      },
    });
  }

  get peer(): PubKey {
    return this.#options.channel.peer;
  }

  get store(): Given {
    return this.#options.store;
  }

  /** Whether this node opened the connection. */
  get outbound(): boolean {
    return this.#options.channel.outbound;
  }

  get software(): PeerSoftware | undefined {
    return this.#software;
  }

  get feed(): SessionPort["feed"] {
    return this.#outbox.feed;
  }

  get isLazy(): boolean {
    return this.#active.some(({ isLazy }) => isLazy);
  }

  get isBypassed(): boolean {
    return this.#active.some(({ isBypassed }) => isBypassed);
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

  /**
   * Whether all that the peer had at the start has arrived. A live session may still lack writes that the peer has never sent to
   * anybody, because those follow the opening. Stays true when the session ends.
   */
  get isCaughtUp(): boolean {
    return this.#isAnswered || this.#lastSame !== undefined;
  }

  /** Set if the peer is on another checkpoint. The session then never becomes live. */
  get apart(): SessionPort["apart"] {
    return this.#opening.apart;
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

  /** See `Opening.announcedCount`. */
  get announcedCount(): number {
    return this.#opening.announcedCount;
  }

  get sent(): number {
    return this.#outbox.sentCount;
  }

  /** Number of intentions that this node has yet to send, unless the peer turns out to have them. */
  get unsentCount(): number {
    return this.#outbox.feed.pendingCount;
  }

  /**
   * Runs the session until it ends. Never rejects. `first` is a frame that was read before, such as the hello that
   * named the store.
   */
  async run(frames: AsyncIterator<Uint8Array>, first?: Frame): Promise<SessionEnd> {
    const writing = this.#write();
    try {
      if (first?.oneofKind !== "hello" || mustUpdate(first.hello) === undefined) this.#opening.start();
      if (first !== undefined) await this.#receive(first);
      await this.#read(frames);
    } catch (error) {
      this.#fail(error);
    }
    await this.#intake.saved;
    const end = this.#finish({ kind: "closed" });
    await writing;
    // The channel is aborted already, and `end` says why.
    await this.#options.channel.close().catch(() => undefined);
    return end;
  }

  /** Compares both sets and exchanges what differs. Resolves with the result, or rejects if the session ends first. */
  syncNow(): Promise<SyncResult> {
    if (this.isClosed) return Promise.reject(goneError());
    const waiter = Promise.withResolvers<SyncResult>();
    this.#syncWaiters.push(waiter);
    if (this.isLive) this.#comparison.restart();
    return waiter.promise;
  }

  mayRead(): boolean {
    return this.#options.onlyReceives !== true && this.#options.mayRead?.() !== false;
  }

  maySendBatch(): boolean {
    return this.mayRead() && !this.#active.some(({ holdsBack }) => holdsBack);
  }

  send(frame: Outgoing): void {
    if (this.#outbox.say(frame)) return;
    this.#finish({ kind: "fault", message: "the peer sends requests but does not read the answers" });
  }

  /** Ends the session; `run` then resolves. */
  close(): void {
    this.#finish({ kind: "closed" });
  }

  #fail(error: unknown): void {
    // Other codes are this node's own trouble, such as a full disk or a store that was closed.
    const { code } = LatticeError.from(error);
    const message = reasonOf(error);
    if (code === "disk-full")
      this.#finish({
        kind: "closed",
        message: reason`this node cannot save what it receives: ${message}`,
        isDiskFull: true,
      });
    else this.#finish({ kind: code === "invalid-argument" ? "fault" : "closed", message });
  }

  /** The first reason is the one that counts, and is returned. */
  #finish(cause: SessionEnd): SessionEnd {
    if (this.#end !== undefined) return this.#end;
    const end = this.#outdated ?? cause;
    this.#end = end;
    this.#outbox.close();
    this.#opening.close();
    this.#comparison.close();
    for (const extension of this.#active) extension.close?.();
    this.#dropClaim();
    this.#options.channel.abort();
    const isOwn = end.kind === "closed" && end.isDiskFull;
    for (const waiter of this.#syncWaiters)
      waiter.reject(isOwn ? new LatticeError("disk-full", end.message!) : goneError());
    return end;
  }

  /** Drops what the peer claimed about this node's own chain. No caller could take an error. */
  #dropClaim(): void {
    try {
      this.#options.store.ownChain.dropClaim(this.peer);
    } catch (error) {
      // The store is closed or damaged. It reports that itself, and takes no more writes.
      if (!(error instanceof LatticeError)) throw error;
    }
  }

  async #write(): Promise<void> {
    try {
      for (let next = await this.#outbox.next(); next !== undefined; next = await this.#outbox.next()) {
        const frame = typeof next === "function" ? next() : next;
        if (frame?.oneofKind === "batch")
          for (const extension of this.#active) {
            const delay = extension.beforeBatch?.();
            if (delay !== undefined) await delay;
          }
        if (frame === undefined || (frame.oneofKind === "batch" && !this.maySendBatch())) {
          // Sending would let other work run.
          await this.store.turn();
          continue;
        }
        if (frame.oneofKind === "reconciled") this.#comparison.noteReconciled("own");
        if (frame.oneofKind === "fingerprint") this.#stamp(frame.fingerprint);
        await this.#options.channel.send(encodeFrame(frame));
        if (frame.oneofKind === "drained") this.#opening.noteDrained();
      }
    } catch (error) {
      const { code } = LatticeError.from(error);
      this.#finish(code === "closed" ? { kind: "closed" } : { kind: "closed", message: reasonOf(error) });
    }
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
      // Most frames rely on the batches before them. Waiting for the disk would slow a long transfer, though.
      const isIndependent = frame.oneofKind === "batch" || this.#ownerOf(frame)?.isIndependent === true;
      const saved = isIndependent ? undefined : this.#intake.saved;
      if (saved !== undefined) await saved;
      if (!this.isClosed) await this.#receive(frame);
      if (this.isClosed) return;
    }
  }

  async #receive(frame: Frame): Promise<void> {
    if (this.#outdated !== undefined) return;
    if (this.#opening.isGreeting && frame.oneofKind !== "hello" && frame.oneofKind !== "refused") {
      throw new LatticeError("invalid-argument", `the peer sent ${frame.oneofKind} before its hello`);
    }
    if (this.#options.onlyReceives === true && !OPENING.has(frame.oneofKind)) return;
    if (this.apart !== undefined && frame.oneofKind !== "refused") return this.#pass(frame);
    switch (frame.oneofKind) {
      case "hello":
        return this.#receiveHello(frame.hello);
      case "frontier":
        return this.#opening.receiveFrontier(frame.frontier);
      case "batch": {
        const offered = fromBatchFrame(frame.batch);
        if (isWorthVerifyingAhead(offered, this.#options.clock)) await this.#outbox.feed.verifyAhead(offered);
        if (this.isClosed) return;
        for (const extension of this.#active)
          if (extension.screen && (!(await extension.screen(frame.batch)) || this.isClosed)) return;
        await this.#intake.receive(offered);
        // The batches of a merge often lie in a buffer, and would otherwise all be taken in one turn.
        if (this.store.state?.isDeferring === true) await this.store.turn();
        return;
      }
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
      case "refused":
        return this.#endAsRefused(frame.refused);
      default:
        return this.#pass(frame);
    }
  }

  #receiveHello(hello: sync.Hello): Promise<void> | void {
    const message = this.#software === undefined ? mustUpdate(hello) : undefined;
    if (message === undefined) return this.#opening.receiveHello(hello);
    this.#outdated = { kind: "refused", code: OUTDATED, message };
    this.#opening.turnAway(hello);
  }

  #endAsRefused(refused: sync.Refused): void {
    const { level, withNames } = this.#options;
    const { code, message } = readRefusal(refused, level);
    const named = code === REMOVED ? withNames?.(message) : undefined;
    void this.#finish({ kind: "refused", code, message: named ?? message });
  }

  /** Ignores a frame that no active extension takes. */
  #pass(frame: Frame): void {
    const kind = frame.oneofKind!;
    // The compiler cannot see that the handler and the message are of the same kind.
    this.#ownerOf(frame)?.receive[kind]?.(frame[kind as never]);
  }

  #ownerOf({ oneofKind: kind }: Frame): SessionExtension | undefined {
    return this.#active.find(({ receive }) => kind! in receive);
  }

  #onHello(hello: sync.Hello): void {
    const { level, schema, timeMs } = hello;
    const version = versionOf(hello);
    this.#software = { level, schema, ...(version !== undefined && { version }) };
    this.#hearTime(timeMs);
    this.#options.onHello?.(this.#software);
    for (const extension of this.#extensions) {
      const { flag } = extension;
      if (this.isClosed || (flag !== undefined && (hello[flag] !== true || this.apart !== undefined)))
        continue;
      if (flag !== undefined) this.#active.push(extension);
      extension.open?.();
    }
  }

  async #onFingerprint({ fingerprint, reply: isQuestion, timeMs }: sync.Fingerprint): Promise<void> {
    // A fingerprint follows all that the peer had to send, and the sync may count as done after it.
    this.#options.store.state?.endDeferral();
    if (!isQuestion) this.#hearTime(timeMs);
    if (isQuestion) this.#outbox.sayFingerprint({ reply: false });
    if (!this.isLive) return;
    this.#isAnswered ||= !isQuestion;
    if (isQuestion && timeMs !== undefined && this.#peerClock.seemsSet(timeMs)) this.#comparison.ask();
    await this.#comparison.receiveFingerprint(fingerprint, { isAnswer: !isQuestion });
  }

  #onCompared(isSame: boolean): void {
    for (const extension of this.#active) extension.onCompared?.(isSame);
    if (isSame) {
      const fingerprint = this.#options.store.history.fingerprint();
      this.#lastSame = { atMs: this.#options.clock.now(), fingerprint };
      this.#options.onSame?.();
    }
    this.#options.store.history.indexInBackground();
    const result = { same: isSame, received: this.received, sent: this.sent };
    for (const waiter of this.#syncWaiters.splice(0)) waiter.resolve(result);
  }

  #hearTime(peerMs: number | undefined): void {
    if (peerMs !== undefined) this.#options.onClock?.(this.#peerClock.aheadMs(peerMs));
  }

  #hasFingerprint(fingerprint: Uint8Array): boolean {
    return equalBytes(fingerprint, this.#options.store.history.fingerprint());
  }
}
