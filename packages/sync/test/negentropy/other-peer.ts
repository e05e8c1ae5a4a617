/**
 * A simple version of `Initiator` and `respond` that makes other choices where the protocol allows it, like
 * the implementations of other projects. `src/negentropy` must understand it in both roles.
 */
import {
  assert,
  bytesKey,
  concatBytes,
  equalBytes,
  HASH_BYTES,
  idHash,
  idTimestamp,
  SetSum,
  type Hash,
  type IntentionId,
} from "@lattice/model";
import { fingerprintOf } from "../../src/negentropy/fingerprint.ts";
import type { Bound } from "../../src/negentropy/index.ts";
import { SortedItems } from "./sorted-items.ts";
import { readRanges } from "../../src/negentropy/message-reader.ts";
import { MODE_FINGERPRINT, MODE_LIST, MODE_SKIP, type MessageRange } from "../../src/negentropy/message.ts";
import { encodeVarint } from "../../src/negentropy/varint.ts";

export interface Choices {
  readonly frameBytesMax: number;
  /** Number of parts into which a long range is split, at most 16. */
  readonly bucketCount: number;
  /** Ranges with fewer ids are listed. */
  readonly listCountBelow: number;
  /** Whether bounds carry all 32 bytes of the hash, even at infinity. */
  readonly hasWholeBounds: boolean;
  /** Whether each message ends with a fingerprint of the rest, even if nothing is left. */
  readonly alwaysEndsWithRest: boolean;
}

export interface Found {
  readonly have: IntentionId[];
  readonly need: Hash[];
}

/** Enough for a skip and either the fingerprint of the rest or the head of a list. */
const REST_BYTES = 200;

export class OtherPeer {
  readonly #items: SortedItems;
  readonly #choices: Choices;

  constructor(ids: readonly IntentionId[], choices: Choices) {
    this.#items = new SortedItems(ids);
    this.#choices = choices;
  }

  start(): Uint8Array {
    return this.#encode(this.#split(undefined, undefined));
  }

  respond(question: Uint8Array): Uint8Array {
    return this.#encode(this.#answer(question, undefined));
  }

  /** Returns the next question, or undefined at the end. Adds the differences to `found`. */
  receive(answer: Uint8Array, found: Found): Uint8Array | undefined {
    const ranges = this.#answer(answer, found);
    return ranges.every(({ mode }) => mode === "skip") ? undefined : this.#encode(ranges);
  }

  #answer(message: Uint8Array, found: Found | undefined): MessageRange[] {
    const answer: MessageRange[] = [];
    let room = this.#choices.frameBytesMax - REST_BYTES;
    let from: Bound;
    for (const theirs of readRanges(message)) {
      const ours = this.#answerRange(theirs, { from, room }, found);
      room -= this.#encode(ours).length;
      if (room < 0) return [...answer, this.#fingerprint(from, undefined)];
      answer.push(...ours);
      const { to } = ours.at(-1)!;
      if (to !== theirs.to) return [...answer, this.#fingerprint(to, undefined)];
      from = to;
    }
    return answer;
  }

  /** If the answer is a list, it may end before the range does. */
  #answerRange(
    theirs: MessageRange,
    { from, room }: { from: Bound; room: number },
    found: Found | undefined,
  ): MessageRange[] {
    const { to } = theirs;
    if (theirs.mode === "skip") return [theirs];
    if (theirs.mode === "fingerprint") {
      const { fingerprint } = this.#fingerprint(from, to);
      return equalBytes(fingerprint, theirs.fingerprint) ? [{ mode: "skip", to }] : this.#split(from, to);
    }
    const ours = [...this.#items.ids(from, to)];
    if (found === undefined) {
      const countMax = Math.max(0, Math.floor((room - REST_BYTES) / HASH_BYTES));
      return [listOf(ours.slice(0, countMax), ours[countMax] ?? to)];
    }
    compareLists(ours, theirs.hashes, found);
    return [{ mode: "skip", to }];
  }

  #split(from: Bound, to: Bound): MessageRange[] {
    const { bucketCount, listCountBelow } = this.#choices;
    const ids = [...this.#items.ids(from, to)];
    if (ids.length < listCountBelow) return [listOf(ids, to)];
    const starts = Array.from({ length: bucketCount }, (_, bucket) =>
      bucket === 0 ? from : ids[Math.floor((ids.length * bucket) / bucketCount)],
    );
    return starts.map((start, bucket) =>
      this.#fingerprint(start, bucket === bucketCount - 1 ? to : starts[bucket + 1]),
    );
  }

  #fingerprint(from: Bound, to: Bound) {
    return { mode: "fingerprint", to, fingerprint: fingerprintOf(this.#items.sum(from, to)) } as const;
  }

  #encode(ranges: readonly MessageRange[]): Uint8Array {
    const isWhole = ranges.length === 0 || ranges.at(-1)!.to === undefined;
    const ends = isWhole && this.#choices.alwaysEndsWithRest ? [FINGERPRINT_OF_NOTHING] : [];
    return encodeRanges([...ranges, ...ends], this.#choices);
  }
}

const FINGERPRINT_OF_NOTHING = {
  mode: "fingerprint",
  to: undefined,
  fingerprint: fingerprintOf(new SetSum()),
} as const;

function listOf(ids: readonly IntentionId[], to: Bound): MessageRange {
  return { mode: "list", to, hashes: concatBytes(...ids.map(idHash)) };
}

export function encodeRanges(
  ranges: readonly MessageRange[],
  { hasWholeBounds }: Pick<Choices, "hasWholeBounds">,
): Uint8Array {
  let timestamp = 0n;
  const parts = ranges.map((range) => {
    const whole = range.to === undefined ? new Uint8Array(HASH_BYTES) : idHash(range.to);
    const prefix = hasWholeBounds ? whole : withoutZerosAtEnd(whole);
    const difference = range.to === undefined ? 0n : 1n + idTimestamp(range.to) - timestamp;
    if (range.to !== undefined) timestamp = idTimestamp(range.to);
    return concatBytes(encodeVarint(difference), encodeVarint(prefix.length), prefix, encodePayload(range));
  });
  return concatBytes(Uint8Array.of(0x61), ...parts);
}

function encodePayload(range: MessageRange): Uint8Array {
  if (range.mode === "skip") return Uint8Array.of(MODE_SKIP);
  if (range.mode === "fingerprint") return concatBytes(Uint8Array.of(MODE_FINGERPRINT), range.fingerprint);
  const count = encodeVarint(range.hashes.length / HASH_BYTES);
  return concatBytes(Uint8Array.of(MODE_LIST), count, range.hashes);
}

function withoutZerosAtEnd(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
}

function compareLists(ours: readonly IntentionId[], theirs: Uint8Array, { have, need }: Found): void {
  assert(theirs.length % HASH_BYTES === 0, "a list holds whole hashes");
  const hashes = Array.from(
    { length: theirs.length / HASH_BYTES },
    (_, index) => theirs.slice(index * HASH_BYTES, (index + 1) * HASH_BYTES) as Hash,
  );
  const theirKeys = new Set(hashes.map(bytesKey));
  const ourKeys = new Set(ours.map((id) => bytesKey(idHash(id))));
  have.push(...ours.filter((id) => !theirKeys.has(bytesKey(idHash(id)))));
  need.push(...hashes.filter((hash) => !ourKeys.has(bytesKey(hash))));
}
