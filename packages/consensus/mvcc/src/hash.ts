/**
 * Computes the same hash as etcd's `HashKV`: the CRC-32C of all changes since the last compaction, and of
 * older ones that are still current at the requested revision.
 */
import { EtcdError } from "@lattice/etcd-proto";
import { utf8, writeU64be } from "@lattice/model";
import { crc32c } from "./format/crc32c.ts";
import { changesOf, type Change } from "./format/history-block.ts";
import { keyOf } from "./format/key-value.ts";
import { BLOCKS_PER_STEP, KEYS_PER_PAUSE } from "./limits.ts";
import type { Reading } from "./read/reading.ts";

export interface KeySpaceHash {
  readonly hash: number;
  /** The last revision included. */
  readonly revision: number;
  /** Compare only hashes for which this is equal. -1 before the first compaction. */
  readonly compactRevision: number;
}

/** The name of etcd's table of changes. */
const BUCKET = utf8("key");
const UNDERSCORE = 0x5f;
const TOMBSTONE = 0x74;

export function hash(reading: Reading, revision: number): KeySpaceHash | EtcdError {
  const steps = hashInSteps(() => reading, revision);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/**
 * Runs in steps of a few milliseconds, with writes possible in between; a compaction restarts it.
 * `wanted` 0 is the current revision. Refuses future revisions with `futureRev`, and revisions before
 * the compacted one with `compacted`.
 */
export function* hashInSteps(open: () => Reading, wanted: number): Generator<void, KeySpaceHash | EtcdError> {
  for (;;) {
    const reading = open();
    const { compactRevision } = reading;
    if (wanted > 0 && wanted < compactRevision) return EtcdError.of("compacted");
    if (wanted > reading.revision) return EtcdError.of("futureRev");
    const revision = wanted > 0 ? wanted : reading.revision;
    const sum = yield* hashUpTo(open, { compactRevision, revision });
    if (sum !== undefined) return { hash: sum, revision, compactRevision };
  }
}

interface Span {
  readonly compactRevision: number;
  readonly revision: number;
}

/** Returns undefined after a compaction. */
function* hashUpTo(open: () => Reading, span: Span): Generator<void, number | undefined> {
  const sums = new Sums(span);
  let from = { main: 0, sub: 0 };
  for (;;) {
    const reading = open();
    if (reading.compactRevision !== span.compactRevision) return undefined;
    let blocksLeft = BLOCKS_PER_STEP;
    let changesLeft = KEYS_PER_PAUSE;
    let isDone = true;
    for (const { id, bytes } of reading.history.blocksFrom(from)) {
      if (id.main > span.revision) break;
      if (blocksLeft-- === 0 || changesLeft <= 0) {
        isDone = false;
        break;
      }
      for (const change of changesOf(bytes, id.main)) {
        if (change.main < from.main || (change.main === from.main && change.sub < from.sub)) continue;
        if (change.main <= span.revision) sums.add(reading, change);
        changesLeft -= 1;
        from = { main: change.main, sub: change.sub + 1 };
      }
    }
    if (isDone) return sums.result;
    yield;
  }
}

/**
 * If no key exists at the revision, etcd includes everything that existed at the last compaction. So this
 * keeps two sums until it finds an existing key.
 */
class Sums {
  readonly #span: Span;
  #sum = crc32c(BUCKET, 0);
  #sumIfNoneIsLeft = crc32c(BUCKET, 0);
  #isOneLeft = false;

  constructor(span: Span) {
    this.#span = span;
  }

  add(reading: Reading, change: Change): void {
    const { compactRevision, revision } = this.#span;
    const isOld = change.main <= compactRevision;
    const isLeft = (isOld || !this.#isOneLeft) && isThere(reading, change, revision);
    this.#isOneLeft ||= isLeft;
    if (!isOld || isLeft) this.#sum = addChange(this.#sum, change);
    if (!this.#isOneLeft && (!isOld || isThere(reading, change, compactRevision))) {
      this.#sumIfNoneIsLeft = addChange(this.#sumIfNoneIsLeft, change);
    }
  }

  get result(): number {
    return this.#isOneLeft ? this.#sum : this.#sumIfNoneIsLeft;
  }
}

/** Whether the change is current at a revision. */
function isThere(reading: Reading, change: Change, revision: number): boolean {
  if (change.isDelete) return false;
  const key = keyOf(change.keyValue);
  const row = reading.row(key);
  const location = row && reading.versionAt(key, row, revision)?.location;
  return location?.main === change.main && location.sub === change.sub;
}

/** Uses etcd's format on disk: the revision as key, then the `KeyValue`. */
function addChange(sum: number, { main, sub, isDelete, keyValue }: Change): number {
  writeU64be(revisionKey, main, 0);
  writeU64be(revisionKey, sub, 9);
  return crc32c(keyValue, crc32c(isDelete ? revisionKey : revisionKey.subarray(0, -1), sum));
}

const revisionKey = new Uint8Array(18);
revisionKey[8] = UNDERSCORE;
revisionKey[17] = TOMBSTONE;
