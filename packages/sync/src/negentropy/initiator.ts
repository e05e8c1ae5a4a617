import { assert, bytesKey, HASH_BYTES, idHash, type Hash, type IntentionId } from "@lattice/model";
import { answer, split, type PeerList, type Side } from "./answer.ts";
import type { Bound } from "./bound.ts";
import type { ItemSource } from "./item-source.ts";
import { HAVE_COUNT_MAX } from "./limits.ts";
import { malformed } from "./malformed.ts";
import { messageVersion, VERSION } from "./message.ts";
import { MessageWriter } from "./message-writer.ts";
import type { ReconcileOptions } from "./responder.ts";

export interface InitiatorOptions extends ReconcileOptions {
  /** Approximate limit of ids in `have` per message. Later messages report the rest. */
  readonly haveCountMax?: number;
}

export interface Reconciled {
  /** The next message to the responder. undefined when the reconciliation is complete. */
  readonly reply: Uint8Array | undefined;
  /** Ids that the responder lacks, as far as this message shows. */
  readonly have: readonly IntentionId[];
  /**
   * Hashes of what only the responder has. The protocol's lists carry no timestamps, so these are not ids.
   */
  readonly need: readonly Hash[];
}

/**
 * The side that asks, and that learns the differences. It finds all of them if both sets stay the same and
 * both sides follow the protocol. Each one is reported once if the answers fit their frames; otherwise some
 * are reported again (answer.ts, 2).
 *
 * A malicious responder can name hashes that do not exist or that the initiator has, and can continue without
 * end. So the caller must limit the number of rounds (README.md). Keeps no state between messages.
 */
export class Initiator {
  readonly #source: ItemSource;
  readonly #newMessage: () => MessageWriter;
  readonly #haveCountMax: number;

  constructor(source: ItemSource, options: InitiatorOptions) {
    const { frameBytesMax, bucketCount, haveCountMax = HAVE_COUNT_MAX } = options;
    assert(haveCountMax >= 1, "a round finds something");
    this.#source = source;
    this.#newMessage = () => new MessageWriter(frameBytesMax, bucketCount);
    this.#haveCountMax = haveCountMax;
  }

  /** Returns the first message. */
  start(): Uint8Array {
    const out = this.#newMessage();
    const { count } = this.#source.sum(undefined, undefined);
    split(this.#source, { from: undefined, to: undefined, count }, out);
    return out.finish();
  }

  /** Throws `invalid-argument` if `message` is malformed or of another version, and no other error. */
  receive(message: Uint8Array): Reconciled {
    if (messageVersion(message) !== VERSION) throw malformed("version");
    const out = this.#newMessage();
    const differences = new Differences(this.#source, this.#haveCountMax);
    answer(this.#source, differences, message, out);
    const reply = out.finish();
    const { have, need } = differences;
    return { reply: reply.length === 1 ? undefined : reply, have, need };
  }
}

/** Compares the peer's list of a range with this side's ids. */
class Differences implements Side {
  readonly have: IntentionId[] = [];
  readonly need: Hash[] = [];
  readonly #source: ItemSource;
  readonly #haveCountMax: number;

  constructor(source: ItemSource, haveCountMax: number) {
    this.#source = source;
    this.#haveCountMax = haveCountMax;
  }

  get hasRoom(): boolean {
    return this.have.length < this.#haveCountMax;
  }

  /**
   * If `have` fills up, the range is settled only up to that point. The peer's hashes carry no timestamps, so
   * those beyond that point cannot be told apart, and all are reported in `need`. A later round reports them
   * again unless they have been fetched.
   */
  takeList({ from, to, hashes }: PeerList, out: MessageWriter): Bound {
    const theirs = hashesByKey(hashes);
    let cut: Bound;
    for (const id of this.#source.ids(from, to)) {
      if (theirs.delete(bytesKey(idHash(id))) || cut !== undefined) continue;
      if (this.hasRoom) this.have.push(id);
      else cut = id;
    }
    for (const hash of theirs.values()) this.need.push(new Uint8Array(hash) as Hash);
    out.skip(cut ?? to);
    return cut;
  }
}

function hashesByKey(hashes: Uint8Array): Map<string, Uint8Array> {
  const byKey = new Map<string, Uint8Array>();
  for (let at = 0; at < hashes.length; at += HASH_BYTES) {
    const hash = hashes.subarray(at, at + HASH_BYTES);
    byKey.set(bytesKey(hash), hash);
  }
  return byKey;
}
