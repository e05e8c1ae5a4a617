/**
 * Imports keys batch by batch: it compares each batch with the store, writes only what differs, and counts. A dry run
 * takes the same steps without the write, so it counts the same. The caller passes each key only once.
 */
import { equalBytes, toHex } from "@lattice/model/internal/bytes";
import { excerptsOf } from "@lattice/model/internal/excerpts";

/** An import lists this many changes of each kind, and counts all. */
export const LISTED_COUNT_MAX = 20;
/** A comparison has only this much of the old value. */
const COMPARED_BYTES_MAX = 1024;

export interface Pair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** As in kvstore.proto. */
export interface Comparison {
  readonly same: boolean;
  readonly value?: Uint8Array | undefined;
  readonly file?: unknown;
  readonly conflicted?: boolean;
  readonly deleted?: boolean;
  readonly earlier?: boolean;
}

export interface KeyChange {
  /** A *revived* key had been deleted. One that is *set back* gets a value that it had before. */
  readonly kind: "added" | "revived" | "changed" | "set-back";
  readonly key: Uint8Array;
  /** The values for people: shortened, and in hex if they are not text. `before` is undefined for a key that is added. */
  readonly before: string | undefined;
  readonly after: string;
  readonly endsConflict: boolean;
}

interface Target {
  /** Returns one comparison for each pair. */
  compare(pairs: readonly Pair[]): Promise<readonly Comparison[]>;
  /** Writes all pairs or none. Undefined for a dry run. */
  readonly write: ((pairs: readonly Pair[]) => Promise<unknown>) | undefined;
}

export class KeyImport {
  readonly #target: Target;
  readonly counts = { added: 0, revived: 0, changed: 0, "set-back": 0, unchanged: 0 };
  /** In the order of the file. */
  readonly listed: KeyChange[] = [];

  constructor(target: Target) {
    this.#target = target;
  }

  /** Includes the revived keys. */
  get addedCount(): number {
    return this.counts.added + this.counts.revived;
  }

  /** Includes the keys that are set back. */
  get changedCount(): number {
    return this.counts.changed + this.counts["set-back"];
  }

  /** Counts nothing if it fails, so the caller may try the pairs again. */
  async write(pairs: readonly Pair[]): Promise<void> {
    const compared = await this.#target.compare(pairs);
    // Writing the shown value of a conflict would drop its other values, which a revert cannot bring back.
    const comparisons = compared.map((each, at) => (isShown(pairs[at]!, each) ? { same: true } : each));
    const differing = pairs.filter((_, at) => !comparisons[at]!.same);
    if (differing.length > 0) await this.#target.write?.(differing);
    for (const [at, pair] of pairs.entries()) this.#count(pair, comparisons[at]!);
  }

  #count(pair: Pair, comparison: Comparison): void {
    const kind = kindOf(comparison);
    this.counts[kind] += 1;
    if (kind === "unchanged" || this.counts[kind] > LISTED_COUNT_MAX) return;
    const { value, file, conflicted = false } = comparison;
    const old = file === undefined ? textOf(value ?? new Uint8Array()) : "(a file)";
    const { before, after } = excerptsOf(old, textOf(pair.value));
    this.listed.push({ kind, key: pair.key, before: value && before, after, endsConflict: conflicted });
  }
}

/** False for a long value, because the comparison may have only its start. */
function isShown(pair: Pair, { value, file }: Comparison): boolean {
  if (value === undefined || file !== undefined) return false;
  return value.length < COMPARED_BYTES_MAX && equalBytes(value, pair.value);
}

function kindOf({ same, value, deleted, earlier }: Comparison): KeyChange["kind"] | "unchanged" {
  if (same) return "unchanged";
  if (value === undefined) return deleted === true ? "revived" : "added";
  return earlier === true ? "set-back" : "changed";
}

function textOf(value: Uint8Array): string {
  const start = value.subarray(0, COMPARED_BYTES_MAX);
  // With `stream`, the decoder drops a last character that the cut has split.
  const stream = start.length === COMPARED_BYTES_MAX;
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(start, { stream });
  } catch {
    // The decoder throws only for bytes that are not text.
    return `0x${toHex(start)}`;
  }
}
