/** Checks the writes of a signed export by the rules of weaver.md §3, as far as that is possible without the store. */
import {
  bytesKey,
  decodeIntention,
  equalBytes,
  idTimestamp,
  isGenesis,
  isIdentityKey,
  LatticeError,
  parentsOf,
  SIGNATURE_BYTES,
  storeIdOf,
  verifyIntention,
  vouchesForPrev,
  type Intention,
  type IntentionId,
  type RejectReason,
  type StoreId,
} from "@lattice/model";
import { weaver, type daemon } from "@lattice/proto";

/** The place of a write in its author's chain. The genesis has no author here, because all chains begin with it. */
interface Link {
  readonly author: string | undefined;
  readonly seq: number;
}

/** The writes of one store in one file. Throws `invalid-argument` if one of them is invalid. */
export class ExportedWrites {
  readonly target: daemon.ExportedStore;
  /** The genesis hash of the parent store; empty for a root store. */
  readonly parent: Uint8Array;
  /** The latest timestamp of each author, by `bytesKey`. */
  readonly latest: Map<string, bigint> = new Map();
  readonly #storeId: StoreId;
  readonly #links = new Map<string, Link>();
  /** Cited writes that the file has not brought by then, with the write that continues each as its author's next one. */
  readonly #cited: { readonly id: IntentionId; readonly next: Link | undefined }[] = [];

  constructor(target: daemon.ExportedStore) {
    const genesis = decode(target.genesis);
    if (!isGenesis(genesis) || !isSigned(genesis, target.genesisSignature)) throw invalid("genesis");
    this.target = target;
    this.parent = parentOf(genesis);
    this.#storeId = storeIdOf(genesis.hash);
    this.#links.set(bytesKey(genesis.id), { author: undefined, seq: 0 });
  }

  add({ bodies, signatures }: daemon.ExportBatch): void {
    const intentions = bodies.map(decode);
    const vouched = new Set<string>();
    const keyOf = ({ author }: Intention, id: IntentionId): string => bytesKey(author) + bytesKey(id);
    for (const [at, each] of [...intentions.entries()].toReversed()) {
      if (!vouched.has(keyOf(each, each.id)) && !isSigned(each, signatures[at]))
        throw invalid("bad-signature");
      if (vouchesForPrev(each)) vouched.add(keyOf(each, each.storePrev));
    }
    for (const each of intentions) this.#append(each);
  }

  /** Returns the ids of the writes that this file needs, and that neither it nor the earlier files contain. */
  lackedAfter(earlier: readonly ExportedWrites[]): Uint8Array[] {
    const find = (id: Uint8Array): Link | undefined =>
      earlier.map((each) => each.#links.get(bytesKey(id))).find((link) => link !== undefined);
    for (const { id, next } of this.#cited) {
      const prev = find(id);
      if (prev !== undefined && next !== undefined) assertFollows(prev, next);
    }
    const { base, tips } = this.target;
    const outside = tips.filter(({ id }) => !this.#links.has(bytesKey(id)));
    const needed = [...base, ...[...outside, ...this.#cited].map(({ id }) => id)];
    return [...new Map(needed.map((id) => [bytesKey(id), id])).values()].filter((id) => !find(id));
  }

  #append(intention: Intention): void {
    const { id, timestamp, storePrev } = intention;
    const link = { author: bytesKey(intention.author), seq: intention.seq };
    const latest = this.latest.get(link.author);
    if (isGenesis(intention)) throw invalid("second-genesis");
    if (!equalBytes(intention.storeId, this.#storeId)) throw invalid("wrong-store");
    if (latest === undefined && !isIdentityKey(intention.author)) throw invalid("bad-author-key");
    for (const parent of parentsOf(intention)) {
      if (idTimestamp(parent) >= timestamp) throw invalid("timestamp-not-after-parent");
      const known = this.#links.get(bytesKey(parent));
      const next = equalBytes(parent, storePrev) ? link : undefined;
      if (known === undefined) this.#cited.push({ id: parent, next });
      else if (next !== undefined) assertFollows(known, next);
    }
    this.#links.set(bytesKey(id), link);
    if (latest === undefined || timestamp > latest) this.latest.set(link.author, timestamp);
  }
}

function assertFollows(prev: Link, next: Link): void {
  if (prev.author !== undefined && prev.author !== next.author) throw invalid("prev-of-another");
  if (next.seq !== prev.seq + 1) throw invalid("wrong-seq");
}

function decode(body: Uint8Array): Intention {
  const intention = decodeIntention(body);
  if (typeof intention === "string") throw invalid(intention);
  return intention;
}

function isSigned({ author, hash }: Intention, signature: Uint8Array | undefined): boolean {
  return signature?.length === SIGNATURE_BYTES && verifyIntention(author, hash, signature);
}

function parentOf({ ops }: Intention): Uint8Array {
  try {
    const { op } = weaver.Ops.fromBinary(ops);
    if (op.oneofKind === "genesis") return op.genesis.parent;
  } catch {
    // Bytes that cannot be decoded get the same error.
  }
  throw invalid("genesis");
}

function invalid(why: RejectReason | "genesis"): LatticeError {
  return new LatticeError("invalid-argument", `a write is invalid (${why}): export the store again`);
}
