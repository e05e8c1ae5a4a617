/**
 * The members that `Replica` had in release 0.2, for programs that use them. Lattice itself uses the gate and `OwnChain`.
 * Each is marked as deprecated, so that the linter refuses it in the product.
 */
import { say, type PubKey } from "@lattice/model";
import type { Tip } from "../base/tips.ts";
import type { OwnChain } from "../core/own-chain.ts";
import { blockError, blockReason } from "../gate/block-error.ts";
import type { Gate } from "../gate/gate.ts";

export abstract class ReplicaOf02 {
  abstract readonly gate: Gate;
  abstract readonly ownChain: OwnChain;
  abstract readonly self: PubKey;

  /** @deprecated Use `ownChain`. */
  ownTip(): Tip {
    return this.ownChain.tip();
  }

  /** @deprecated Use `ownChain`. */
  noteOwnSeqElsewhere(peer: PubKey, seq: number, options?: { isCertain?: boolean }): void {
    this.ownChain.claim(peer, seq, options);
  }

  /** @deprecated Use `ownChain`. */
  limitClaim(peer: PubKey): void {
    this.ownChain.limitClaim(peer);
  }

  /** @deprecated Use `ownChain`. */
  forgetPeer(peer: PubKey): void {
    this.ownChain.dropClaim(peer);
  }

  /** @deprecated Use `ownChain`. */
  get waitsForOwnParents(): boolean {
    return this.ownChain.waitsForParents;
  }

  /** @deprecated Use `ownChain`. */
  get isCloned(): boolean {
    return this.ownChain.isCloned;
  }

  /** @deprecated Use `ownChain`. */
  get isBehindItself(): boolean {
    return this.ownChain.missing() !== undefined;
  }

  /** @deprecated Use `gate`. */
  assertMayWrite(): void {
    const block = this.gate.find("returning") ?? this.gate.find("not-writer");
    if (block !== undefined) throw blockError(block);
  }

  /** @deprecated Use `gate`. */
  get whyArchived(): string {
    return say(blockReason(this.gate.find("archived")));
  }

  /** @deprecated Use `gate`. */
  set whyArchived(message: string) {
    const block = { kind: "archived", cause: "archived", by: this.self, byName: "", message } as const;
    this.gate.set("archived", () => (message === "" ? undefined : block));
  }

  /** @deprecated Use `gate`. */
  get whyWritesPause(): (() => string) | undefined {
    const block = this.gate.find("returning");
    return block && (() => say(blockReason(block)));
  }

  /** @deprecated Use `gate`. */
  set whyWritesPause(why: (() => string) | undefined) {
    this.gate.set("returning", () => {
      const message = why?.();
      return message ? { kind: "returning", waitsFor: "sync", holders: [], message } : undefined;
    });
  }

  /** @deprecated Use `gate`. */
  get isLeaving(): (() => boolean) | undefined {
    const block = this.gate.find("leaving");
    return () => block !== undefined;
  }

  /** @deprecated Use `gate`. */
  set isLeaving(isLeaving: (() => boolean) | undefined) {
    this.gate.set("leaving", () => (isLeaving?.() === true ? { kind: "leaving" } : undefined));
  }
}
