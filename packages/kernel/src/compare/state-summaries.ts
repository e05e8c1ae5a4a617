/**
 * Sums up the state of a store for other members, and judges their summaries (weaver.md §8). Core.
 *
 * Equal writes must give equal results, whatever code a member runs. But a state also follows from facts that honest members
 * learn at different times. A summary has a hash of all those facts, its *basis*, and only equal bases give a verdict.
 *
 * Rows in two layouts cannot be compared. The *results* are compared then: what the store type shows, and which writes it
 * refuses. If a type cannot list all that it shows, nothing proves that two layouts agree, so they count as different.
 * Members with one version also compare *samples* of what the type shows, because their code may show equal rows in different ways.
 */
import { equalBytes, LatticeError, sha256All, utf8, versioned, type Hash, type PubKey } from "@lattice/model";
import { decodeBounded, sync, weaver } from "@lattice/proto";
import type { Origin, Sealable } from "../base/cipher.ts";
import { isBuiltIn } from "../base/is-built-in.ts";
import { appTable, POISON_TABLE } from "../base/tables.ts";
import type { Replica } from "../core/replica.ts";
import { encodeSamples, haveConflict } from "./samples.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import type { TableSum } from "../state/state-metadata.ts";

/** See `StateSummary` in sync.proto. */
export type StateSummary = sync.StateSummary;

/** The part of a summary that names the member's code for the store type. */
export type MemberCode = Pick<StateSummary, "schema" | "layout">;

/** `unknown`: the summaries have different bases, or one of them is missing or lacks its results. */
export type StateVerdict = "same" | "different" | "unknown";

interface StateSummariesOptions {
  readonly replica: Replica;
  readonly type: Sealable;
  /** See `State.isComplete`. */
  readonly isComplete: () => boolean;
}

/** The hashes only reveal accidents, since a member can claim any. Each receipt carries them, so they are short. */
const SUMMARY_HASH_BYTES = 12;
const FIELD_COUNT_MAX = 32;
const LOCKED = utf8(PoisonReason.locked);

export class StateSummaries {
  readonly #options: StateSummariesOptions;
  readonly #summary = this.#perState(() => this.#summarize());
  readonly #samples = this.#perState(() => this.#takeSamples());
  readonly #results = this.#perState(() => this.#hashResults());
  readonly #lockedIds = this.#perState(() => this.#findLocked());

  constructor(options: StateSummariesOptions) {
    this.#options = options;
  }

  /** Changes whenever the summary may have changed. It costs nothing, and can be compared with `===`. */
  get version(): unknown {
    return this.#options.replica.projection.cursor;
  }

  get code(): MemberCode {
    const { replica, type } = this.#options;
    return { schema: type.schema, layout: replica.projection.layout };
  }

  /** Whether the rows cannot show that this node agrees with a member that runs this code. */
  needsResults(other: MemberCode): boolean {
    return other.layout !== this.#options.replica.projection.layout;
  }

  /** Whether this node lacks the key of some write. That of a removed member does not make the state incomplete. */
  get hasLockedWrites(): boolean {
    return this.#lockedIds().length > 0;
  }

  /** Whether the state shows the whole log. Only then does it have a summary. */
  get isAvailable(): boolean {
    const { replica, isComplete } = this.#options;
    return isComplete() && !replica.projection.isBehind && !replica.gate.find("needs-update");
  }

  /** The results read the whole state, so they are added only if a peer needs them. */
  own(peers: readonly MemberCode[] = []): StateSummary | undefined {
    if (!this.isAvailable) return undefined;
    const samples = this.#samples();
    const summary = { ...this.#summary(), ...(samples.length > 0 && { samples }) };
    const needsResults = peers.some((peer) => this.needsResults(peer));
    return needsResults ? { ...summary, results: this.#results() } : summary;
  }

  compare(other: StateSummary | undefined): StateVerdict {
    const own = this.isAvailable ? this.#summary() : undefined;
    if (own === undefined || other === undefined || !equalBytes(own.basis, other.basis)) return "unknown";
    // A new version may show the same rows in a new form.
    if (own.schema === other.schema && haveConflict(this.#samples(), other.samples)) return "different";
    if (equalBytes(own.digest, other.digest)) return "same";
    if (own.layout === other.layout) return "different";
    // Lattice's own tests show that the layouts of its types agree.
    if (isBuiltIn(this.#options.type)) return "same";
    if (other.results === undefined) return "unknown";
    return equalBytes(this.#results(), other.results) ? "same" : "different";
  }

  /** Returns the bytes for a receipt, which keepers see. Undefined while an encrypted store has no key to write with. */
  seal(summary: StateSummary): Uint8Array | undefined {
    const { replica, type } = this.#options;
    const plain = sync.StateSummary.toBinary(summary);
    return type.cipher === undefined ? plain : type.cipher.sealIfReady(plain, this.#originOf(replica.self));
  }

  /** Undoes `seal`. Undefined if the bytes are invalid, or if this node lacks their key. */
  open(bytes: Uint8Array, member: PubKey): StateSummary | undefined {
    const { cipher } = this.#options.type;
    const plain = cipher === undefined ? bytes : cipher.open(bytes, this.#originOf(member));
    try {
      return plain && decodeBounded(sync.StateSummary, plain, FIELD_COUNT_MAX);
    } catch {
      // An invalid summary says nothing, and the rest of its receipt still holds.
      return undefined;
    }
  }

  #summarize(): StateSummary {
    const { replica } = this.#options;
    return {
      ...this.code,
      basis: shortHash(this.#basis()),
      digest: shortHash(partsOf(replica.projection.tableSums())),
    };
  }

  /** A snapshot leaves out obsolete rows, and a child store takes the rights of its authors from the root. */
  #basis(): Uint8Array[] {
    const { log, projection, isRoot } = this.#options.replica;
    const standings = (isRoot ? [] : log.tips()).map(({ author }) =>
      weaver.Standing.toBinary(projection.appliedStandingOf(author) ?? weaver.Standing.create()),
    );
    const checkpoint = log.snapshot === undefined ? [] : [log.snapshot.ref.name];
    return [log.head.setSum.encode(), ...checkpoint, ...standings, ...this.#lockedIds()];
  }

  #findLocked(): Uint8Array[] {
    const { replica, type } = this.#options;
    const { projection } = replica;
    const ids: Uint8Array[] = [];
    if (type.cipher === undefined || projection.poisonCount() === projection.cutCount()) return ids;
    for (const [id, reason] of projection.rows(POISON_TABLE, undefined, Infinity))
      if (equalBytes(reason, LOCKED)) ids.push(id.slice());
    return ids;
  }

  #takeSamples(): Uint8Array {
    const { replica, type } = this.#options;
    try {
      return encodeSamples(type.samples?.(replica.projection.app) ?? []);
    } catch {
      // A damaged state has no samples. The next read finds the damage, and has it repaired.
      return new Uint8Array(0);
    }
  }

  #hashResults(): Uint8Array {
    const { replica, type } = this.#options;
    const { projection } = replica;
    const { digest } = this.#summary();
    if (type.results === undefined) return digest;
    const ofKernel = projection.tableSums().filter(({ table }) => !table.startsWith(appTable("")));
    try {
      return shortHash([...partsOf(ofKernel), ...type.results(projection.app)]);
    } catch (error) {
      if (error instanceof LatticeError && error.code === "corrupt") throw error;
      // The type's own code has failed, so it shows nothing that another layout could agree with.
      return digest;
    }
  }

  #originOf(author: PubKey): Origin {
    return { storeId: this.#options.replica.storeId, author, purpose: "state" };
  }

  #perState<T>(compute: () => T): () => T {
    return versioned(() => this.version, compute);
  }
}

/** Empty tables are left out, because a new version of a type may declare one before any write fills it. */
function partsOf(sums: readonly TableSum[]): Uint8Array[] {
  return sums
    .filter(({ sum }) => sum.count > 0)
    .flatMap(({ table, sum }) => [utf8(`${table}\0`), sum.encode()]);
}

function shortHash(parts: readonly Uint8Array[]): Uint8Array {
  const hash: Hash = sha256All(parts);
  return hash.slice(0, SUMMARY_HASH_BYTES);
}
