/**
 * Gives intentions of this node new timestamps. Core.
 *
 * This corrects writes that were made while the clock was ahead. They keep their ops, parents and positions
 * in the chain. Only their ids change, which are replaced wherever they occur.
 *
 * Invariants
 *  1. Every intention is later than everything before it in the log, as when it was first written
 *     (weaver.md §3).
 *  2. The same log and shift give the same intentions, so redating can be repeated after a crash.
 */
import {
  bytesKey,
  compareBytes,
  concatBytes,
  encodeIntention,
  signIntention,
  type Hlc,
  type Intention,
  type IntentionId,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { citationsEnd } from "../log/citations.ts";
import { decodeOps } from "../state/decode-ops.ts";
import type { Sealable } from "../base/cipher.ts";
import { decodePayload, encodePayload, openPayload } from "../state/payload.ts";
import type { Offered } from "../ingest/ingest-context.ts";

export interface RedaterOptions {
  readonly signer: Signer;
  readonly type: StoreType;
  /** How far timestamps move back, as far as the first invariant allows. */
  readonly shift: bigint;
  /** The greatest timestamp before the first redated intention. */
  readonly newest: bigint;
}

export class Redater {
  readonly #options: RedaterOptions;
  readonly #newIds = new Map<string, IntentionId>();
  #newest: bigint;

  constructor(options: RedaterOptions) {
    this.#options = options;
    this.#newest = options.newest;
  }

  get author(): PubKey {
    return this.#options.signer.publicKey;
  }

  /** Must be called for each intention that keeps its time, in the order of the log. */
  keep({ timestamp }: Intention): void {
    if (timestamp > this.#newest) this.#newest = timestamp;
  }

  /** Signs the result if the intention was signed before. Vouchers remain vouchers. */
  redate(before: Intention, offered: Pick<Offered, "signature">, shift = this.#options.shift) {
    const wanted = before.timestamp - shift;
    return this.redateTo(before, offered, (wanted > this.#newest ? wanted : this.#newest + 1n) as Hlc);
  }

  /** Like `redate`, but sets a timestamp that is known to be valid. */
  redateTo(before: Intention, { signature }: Pick<Offered, "signature">, timestamp: Hlc) {
    const intention = encodeIntention({
      ...before,
      timestamp,
      storePrev: this.#newIdOf(before.storePrev),
      condition: before.condition.map((id) => this.#newIdOf(id)).sort(compareBytes),
      ops: this.#opsOf(before),
    });
    this.keep(intention);
    this.#newIds.set(bytesKey(before.id), intention.id);
    return { intention, signature: signature && signIntention(this.#options.signer, intention.hash) };
  }

  #newIdOf(id: IntentionId): IntentionId {
    return this.#newIds.get(bytesKey(id)) ?? id;
  }

  #opsOf(intention: Intention): Uint8Array {
    const type: Sealable = this.#options.type;
    const op = decodeOps(intention)?.op;
    if (type.replaceIds === undefined || op?.oneofKind !== "app") return intention.ops;
    try {
      const plain = openPayload(type, op.app, intention);
      // Decodes with the latest schema, as other copies of this log do that run an earlier release.
      const before = plain && decodePayload(type, { ...plain, schema: type.schema });
      if (before === undefined) return intention.ops;
      const payload = type.replaceIds(before, (id) => this.#newIdOf(id as IntentionId));
      const bytes = encodePayload(type, payload, op.app.schema).payload;
      const app = { ...op.app, payload: type.cipher?.reseal(op.app.payload, bytes, intention) ?? bytes };
      // The citations stay: an unsent write can only be the previous one of the next, which needs none.
      const citations = intention.ops.subarray(0, citationsEnd(intention.ops));
      return concatBytes(citations, weaver.Ops.toBinary({ op: { oneofKind: "app", app } }));
    } catch {
      // The op is invalid, and stays so.
      return intention.ops;
    }
  }
}
