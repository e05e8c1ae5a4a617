/** Checks the snapshot of one store in a signed export, and says which writes it covers (pruning.md §1 and §3). */
import {
  bytesKey,
  equalBytes,
  idTimestamp,
  LatticeError,
  readSeqBe,
  readU64be,
  sha256,
  type IntentionId,
} from "@lattice/model";
import { checkpoint, type daemon } from "@lattice/proto";

/** firstSeq u64 ‖ firstTime u64 ‖ prevTime u64 ‖ last seq u64 ‖ last id */
const SPAN_BYTES = 72;

export class ExportedSnapshot {
  readonly #window: daemon.ExportedWindow;
  /** By `bytesKey` of the author. */
  readonly #spans = new Map<string, Uint8Array[]>();
  #entries: readonly checkpoint.ManifestEntry[] = [];
  #count = 0;

  constructor(window: daemon.ExportedWindow) {
    this.#window = window;
  }

  add({ index, data }: daemon.ExportedSnapshotPart): void {
    const entry = this.#entries[index - 1];
    const hash = index === 0 ? this.#window.snapshot : entry?.hash;
    if (index !== this.#count++ || hash === undefined || !equalBytes(sha256(data), hash))
      throw invalid(`part ${index} of a snapshot is not the one that its checkpoint names`);
    if (index === 0) this.#entries = decode(checkpoint.Manifest, data).parts;
    else if (entry!.table === "spans") this.#addSpans(decode(checkpoint.SnapshotRows, data));
  }

  /** Must be called after the last part. */
  assertComplete(): void {
    const { partCount, covered } = this.#window;
    if (partCount === 0 && this.#count === 0) return;
    const hasAll = this.#count === partCount && this.#count === this.#entries.length + 1;
    if (!hasAll || !covered.every((tip) => this.covers(tip))) throw invalid("a snapshot is incomplete");
  }

  covers({ author, seq, id }: daemon.ExportedTip): boolean {
    const time = idTimestamp(id as IntentionId);
    return (this.#spans.get(bytesKey(author)) ?? []).some((span) => {
      const [lastSeq, lastId] = [readSeqBe(span, 24), span.subarray(32) as IntentionId];
      if (seq < readSeqBe(span) || seq > lastSeq) return false;
      if (Number(seq) === lastSeq && time === idTimestamp(lastId)) return equalBytes(id, lastId);
      return readU64be(span, 8) <= time && time <= idTimestamp(lastId);
    });
  }

  #addSpans({ keys, values }: checkpoint.SnapshotRows): void {
    for (const [at, author] of keys.entries()) {
      const row = values[at];
      if (row === undefined || row.length % SPAN_BYTES !== 0) throw invalid("a snapshot is malformed");
      const spans = this.#spans.get(bytesKey(author)) ?? [];
      for (let from = 0; from < row.length; from += SPAN_BYTES)
        spans.push(row.subarray(from, from + SPAN_BYTES));
      this.#spans.set(bytesKey(author), spans);
    }
  }
}

function decode<T extends object>(type: { fromBinary(bytes: Uint8Array): T }, part: Uint8Array): T {
  try {
    return type.fromBinary(part);
  } catch {
    throw invalid("a snapshot is malformed");
  }
}

function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", `${what}: export the store again`);
}
