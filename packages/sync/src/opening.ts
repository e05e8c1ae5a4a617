/**
 * The opening of a session: both sides exchange what the frontiers show that the other lacks (weaver.md §6).
 *
 *   new → greeting --(hello)--> frontiers --(frontier)--> catching up --(drained, both ways)--> done
 *
 * If both hellos have the same fingerprint, nobody sends a frontier, and the opening is done at once. If they name different
 * checkpoints, the two sides are *apart* until one of them switches, which ends the session.
 */
import { equalBytes, LatticeError, SetSum, type Clock, type PubKey } from "@lattice/model";
import { PREVIOUS_RELEASE, VERSION } from "@lattice/model/internal/version";
import { STORE_LEVEL, type Tip } from "@lattice/kernel";
import type { Greeting, SharedStore } from "@lattice/kernel/internal";
import type { sync } from "@lattice/proto";
import type { Frame } from "./frames.ts";
import { appendTips, toFrontierFrames } from "./frontier.ts";
import {
  APPEAL_OVERLAP_COUNT,
  HELLO_WAIT_MS,
  NO_PROTOCOL_VERSION,
  OWN_CHAIN_WAIT_MS,
  PROTOCOL_VERSION,
} from "./limits.ts";
import type { Outbox } from "./outbox.ts";

const NONE = new Uint8Array(0);
const UPDATE_NEWCOMER = `this node's Lattice is too old: update it to ${PREVIOUS_RELEASE} or later`;

type Phase =
  | { readonly kind: "new" }
  /** This node waits for the peer's hello. */
  | { readonly kind: "greeting"; readonly ownGreeting: Greeting }
  /** The sets differ. The peer's frontier may come in several parts. */
  | { readonly kind: "frontiers"; readonly tips: Tip[] }
  | CatchingUp
  | { readonly kind: "apart"; readonly checkpoint: Uint8Array | undefined }
  | { readonly kind: "done" };

/** Each side sends what follows the other's frontier. */
interface CatchingUp {
  readonly kind: "catching-up";
  readonly isOwnDone: boolean;
  readonly isPeerDone: boolean;
  readonly announcedCount: number;
}

export interface OpeningOptions {
  readonly store: SharedStore;
  readonly peer: PubKey;
  readonly clock: Clock;
  readonly outbox: Outbox;
  readonly send: (frame: Frame) => void;
  /** The optional fields of the hello. */
  readonly features: Partial<sync.Hello>;
  /** See `SessionOptions`. */
  readonly onlyReceives: boolean;
  /** This node's time, for the hello. */
  readonly ownMs: () => number;
  /** Number of received intentions that were new to this node. */
  readonly newCount: () => number;
  /** Drops what the peer claimed about this node's own chain, even if the store is closed. */
  readonly dropClaim: () => void;
  /** The peer's hello is valid. Called before anything else is sent. */
  readonly onHello: (hello: sync.Hello) => void;
  readonly onSilence: () => void;
  readonly onDone: () => void;
}

export class Opening {
  readonly #options: OpeningOptions;
  #phase: Phase = { kind: "new" };
  #isClosed = false;
  #cancelTimer: (() => void) | undefined;

  constructor(options: OpeningOptions) {
    this.#options = options;
  }

  get isGreeting(): boolean {
    return this.#phase.kind === "greeting";
  }

  get isDone(): boolean {
    return this.#phase.kind === "done";
  }

  /** Set if the peer's log begins at another checkpoint, or at none. */
  get apart(): { readonly checkpoint: Uint8Array | undefined } | undefined {
    return this.#phase.kind === "apart" ? this.#phase : undefined;
  }

  /** The writes that the peer's frontier shows, with the genesis, while both catch up; otherwise 0. A fork makes it too high. */
  get announcedCount(): number {
    return this.#phase.kind === "catching-up" ? this.#phase.announcedCount : 0;
  }

  start(version = PROTOCOL_VERSION): void {
    const { store, outbox, ownMs, send, onSilence } = this.#options;
    const ownGreeting = outbox.feed.greet();
    this.#enter({ kind: "greeting", ownGreeting });
    this.#startTimer(HELLO_WAIT_MS, onSilence);
    const hello = {
      version,
      software: VERSION,
      genesisHash: store.genesisHash,
      fingerprint: ownGreeting.fingerprint,
      frontierDigest: ownGreeting.frontierDigest,
      timeMs: ownMs(),
      level: STORE_LEVEL,
      schema: store.type.schema,
      ...(store.history.snapshot && { checkpoint: store.history.snapshot.ref.name }),
      ...this.#options.features,
    };
    send({ oneofKind: "hello", hello });
  }

  /**
   * Answers the hello of a release that is too old, which then ends the session.
   *
   * A newcomer has only the genesis, and its join shows the text of a refusal to the user. Any other node would take
   * `Refused` for a lost copy. A hello of another protocol makes it ask for an update instead, even if that is this node's
   * second one.
   */
  turnAway({ fingerprint }: sync.Hello): void {
    const isNewcomer = SetSum.decode(fingerprint)?.count === 1;
    if (!isNewcomer) return this.start(NO_PROTOCOL_VERSION);
    const refused = { code: "permission-denied", message: UPDATE_NEWCOMER, level: STORE_LEVEL };
    this.#options.send({ oneofKind: "refused", refused });
  }

  async receiveHello(hello: sync.Hello): Promise<void> {
    const { store, send, onHello } = this.#options;
    if (this.#phase.kind !== "greeting") {
      throw new LatticeError("invalid-argument", "the peer sent a second hello");
    }
    const { ownGreeting } = this.#phase;
    checkHello(hello, store);
    const checkpoint = hello.checkpoint?.slice();
    const isApart = !equalBytes(checkpoint ?? NONE, store.history.snapshot?.ref.name ?? NONE);
    this.#enter(isApart ? { kind: "apart", checkpoint } : { kind: "frontiers", tips: [] });
    onHello(hello);
    if (isApart) return;
    // Both sides compare the same two hellos, so both reach the same decision.
    if (!equalBytes(hello.fingerprint, ownGreeting.fingerprint)) {
      for (const frame of toFrontierFrames(store.history.tips())) send(frame);
      return;
    }
    await ownGreeting.follow();
    this.#finish();
  }

  async receiveFrontier({ tips: part, last }: sync.Frontier): Promise<void> {
    if (this.#phase.kind !== "frontiers") {
      throw new LatticeError("invalid-argument", "the peer sent a second frontier");
    }
    const { tips } = this.#phase;
    appendTips(tips, part);
    if (!last) return;
    const { store, peer, onlyReceives } = this.#options;
    if (onlyReceives) return this.#catchUp(undefined);
    const own = tips.filter(({ author }) => equalBytes(author, store.author));
    // Only the frontier shows whether another copy of this store has sent what is unsent here, so the feed starts later.
    const releasing = store.history.noteHeldElsewhere(own);
    if (releasing !== undefined) await releasing;
    // Nobody would drop the claim of a session that has ended.
    if (this.#isClosed) return;
    // If this node forked, the peer holds several tips of it.
    const ownSeq = own.reduce((greatest, { seq }) => Math.max(greatest, seq), 0);
    // Its writes may be those that are unsent here, with other dates. So they must arrive first, even if they are fewer.
    // The tips do not suffice: they lag behind a release if this node has written again meanwhile.
    const isKnown =
      ownSeq === 0 ||
      own.every((tip) => store.history.holds(tip)) ||
      store.history.tips().some(({ author, seq }) => seq >= ownSeq && equalBytes(author, store.author));
    if (own.length > 0)
      store.ownChain.claim(peer, isKnown ? ownSeq : Math.max(ownSeq, store.ownChain.tip().seq + 1));
    await this.#catchUp(tips);
    if (own.length > 0 && store.gate.find("missing-own-writes")) this.#limitWaitForOwnChain();
  }

  /** The peer has sent everything that follows this node's frontier. */
  async receiveDrained(): Promise<void> {
    if (this.#phase.kind !== "catching-up" || this.#phase.isPeerDone) {
      throw new LatticeError("invalid-argument", "the peer sent drained out of its turn");
    }
    const { store, peer, outbox } = this.#options;
    const hasWaited = store.gate.find("missing-own-writes") !== undefined;
    store.ownChain.dropClaim(peer);
    if (hasWaited) await outbox.feed.release();
    this.#noteCaughtUp({ ...this.#phase, isPeerDone: true });
  }

  /** This node has sent everything that follows the peer's frontier. */
  noteDrained(): void {
    if (this.#phase.kind === "catching-up") this.#noteCaughtUp({ ...this.#phase, isOwnDone: true });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimer?.();
  }

  async #catchUp(tips: readonly Tip[] | undefined): Promise<void> {
    if (this.#isClosed) return;
    const announcedCount = tips?.reduce((sum, { seq }) => sum + seq, 1) ?? 0;
    this.#enter({ kind: "catching-up", isOwnDone: false, isPeerDone: false, announcedCount });
    const { outbox, features } = this.#options;
    // A peer that hears an appeal does not reconcile, and a recovery key forks whenever it is used in two places.
    await outbox.feed.catchUp(tips, {
      overlapCount: features.appeal === undefined ? 0 : APPEAL_OVERLAP_COUNT,
    });
  }

  /**
   * This node does not write while a peer claims to hold more of this node's chain. If the peer then sends nothing,
   * the claim is dropped.
   */
  #limitWaitForOwnChain(): void {
    const { newCount, dropClaim } = this.#options;
    const before = newCount();
    this.#startTimer(OWN_CHAIN_WAIT_MS, () => {
      if (newCount() === before) dropClaim();
      else this.#limitWaitForOwnChain();
    });
  }

  #noteCaughtUp(phase: CatchingUp): void {
    if (phase.isOwnDone && phase.isPeerDone) this.#finish();
    else this.#phase = phase;
  }

  #finish(): void {
    if (this.#isClosed) return;
    this.#enter({ kind: "done" });
    this.#options.onDone();
  }

  #enter(phase: Phase): void {
    this.#cancelTimer?.();
    this.#phase = phase;
  }

  #startTimer(afterMs: number, callback: () => void): void {
    if (!this.#isClosed) this.#cancelTimer = this.#options.clock.after(afterMs, callback);
  }
}

function checkHello({ version, genesisHash }: sync.Hello, store: SharedStore): void {
  if (version !== PROTOCOL_VERSION) {
    throw new LatticeError("invalid-argument", `the peer speaks version ${version} of the protocol`);
  }
  if (!equalBytes(genesisHash, store.genesisHash)) {
    throw new LatticeError("invalid-argument", "the peer's hello is about another store");
  }
}
