/**
 * Decides which signature in a batch vouches for which intentions (weaver.md §6, "Tip-signed batches"). Core.
 *
 * If a later signature vouches for a signed intention, the intention's own signature is neither verified nor
 * kept, and everything that depended on it now depends on the later one. Such groups would grow from node to
 * node until they were too large to send. Merging therefore stops at the size that an author may leave
 * unsigned.
 */
import { assert, vouchesForPrev, type Intention, type IntentionId } from "@lattice/model";
import { GROUP_BYTES_MAX, GROUP_COUNT_MAX } from "../base/limits.ts";

/** The author, the id and the `storePrev` of an intention as keys of maps. Each is looked up several times. */
export interface IdKeys {
  readonly authorKey: string;
  readonly key: string;
  readonly prevKey: string;
}

export interface InBatch extends IdKeys {
  readonly intention: Intention;
  readonly signature: Uint8Array | undefined;
  /** Whether the log has it already. */
  readonly isHeld: boolean;
  /** Whether its signature is known to be valid. */
  readonly isVerified?: boolean;
}

interface Size {
  readonly count: number;
  readonly bytes: number;
}

interface Group {
  readonly voucher: IntentionId;
  count: number;
  bytes: number;
}

/** Must be asked about each intention of a batch, from the last to the first. */
export class Groups {
  /** For each signed intention: the size of itself and of the unsigned ones that depend on it. */
  readonly #sizes: ReadonlyMap<string, Size>;
  /** Open groups, keyed by the intention that would be next in them. */
  readonly #open = new ByAuthor<Group>();

  constructor(batch: readonly InBatch[]) {
    this.#sizes = sizesOf(batch);
  }

  /** Returns an intention's voucher, undefined if its own signature must be verified, or `none` for neither. */
  voucherOf({ intention, signature, authorKey, key }: InBatch): IntentionId | undefined | "none" {
    const group = this.#open.of(authorKey).get(key);
    const size = this.#sizes.get(key) ?? { count: 1, bytes: intention.body.length };
    const fits =
      group !== undefined &&
      group.count + size.count <= GROUP_COUNT_MAX &&
      group.bytes + size.bytes <= GROUP_BYTES_MAX;
    if (fits) return group.voucher;
    return signature === undefined ? "none" : undefined;
  }

  /** Adds an authenticated intention, which can vouch for the previous one of its author. */
  add({ intention, authorKey, key, prevKey }: InBatch, voucher: IntentionId | undefined): void {
    const open = this.#open.of(authorKey);
    const group = (voucher && open.get(key)) ?? { voucher: intention.id, count: 0, bytes: 0 };
    group.count += 1;
    group.bytes += intention.body.length;
    assert(
      group.count <= GROUP_COUNT_MAX && group.bytes <= GROUP_BYTES_MAX,
      "a group is small enough to send",
    );
    if (vouchesForPrev(intention)) open.set(prevKey, group);
  }
}

function sizesOf(batch: readonly InBatch[]): Map<string, Size> {
  const sizes = new Map<string, Size>();
  const unsignedBy = new ByAuthor<Size>();
  for (const { intention, signature, authorKey, key, prevKey } of batch) {
    const unsigned = unsignedBy.of(authorKey);
    const below = vouchesForPrev(intention) ? unsigned.get(prevKey) : undefined;
    const size = {
      count: (below?.count ?? 0) + 1,
      bytes: (below?.bytes ?? 0) + intention.body.length,
    };
    (signature === undefined ? unsigned : sizes).set(key, size);
  }
  return sizes;
}

/** A map for each author, because nobody can vouch for another author. */
class ByAuthor<V> {
  readonly #maps = new Map<string, Map<string, V>>();

  of(authorKey: string): Map<string, V> {
    let map = this.#maps.get(authorKey);
    if (map === undefined) this.#maps.set(authorKey, (map = new Map()));
    return map;
  }
}
