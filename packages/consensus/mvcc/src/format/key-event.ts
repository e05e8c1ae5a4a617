/** An event for watchers: a put or delete of one key. */
import { encodedField, keyOf, encodeKeyValue, EMPTY, NO_LEASE } from "./key-value.ts";
import type { Location } from "./location.ts";

/** Protobuf tags of `WatchResponse.events`, `Event.kv` and `Event.prev_kv`, and the type of a delete. */
const EVENTS = 0x5a;
const KV = 0x12;
const PREV_KV = 0x1a;
const TYPE_DELETE = Uint8Array.of(0x08, 0x01);

export interface KeyEventParts {
  readonly revision: number;
  /** Numbers the changes of a revision. */
  readonly sub: number;
  readonly isDelete: boolean;
  /** The encoded `mvccpb.KeyValue` of the change. */
  readonly keyValue: Uint8Array;
  readonly previous: Location | undefined;
}

/** Returns the encoded `mvccpb.KeyValue` that a change replaced, unless there was none or it is compacted. */
export type FindBefore = (revision: number, previous: Location | undefined) => Uint8Array | undefined;

interface PackedParts {
  readonly revision: number;
  readonly firstSub: number;
  /** The key-values, one after another. */
  readonly bytes: Uint8Array;
  /** For each event: the size of its key-value, whether it is a delete, and the previous location. */
  readonly numbers: Float64Array;
  readonly findBefore: FindBefore;
}

const PACKED_NUMBERS = 6;
const NO_LOCATION: Location = { main: 0, sub: 0, blockMain: 0, blockSub: 0 };

export class KeyEvent {
  readonly revision: number;
  readonly sub: number;
  readonly key: Uint8Array;
  readonly isDelete: boolean;
  readonly #keyValue: Uint8Array;
  readonly #previous: Location | undefined;
  readonly #findBefore: FindBefore;
  #plain: Uint8Array | undefined;
  #withPrevious: Uint8Array | undefined;

  constructor({ revision, sub, isDelete, keyValue, previous }: KeyEventParts, findBefore: FindBefore) {
    this.revision = revision;
    this.sub = sub;
    this.key = keyOf(keyValue);
    this.isDelete = isDelete;
    this.#keyValue = keyValue;
    this.#previous = previous;
    this.#findBefore = findBefore;
  }

  /** Returns consecutive events of one revision in a form that takes a sixth of the memory, outside the heap. */
  static pack(events: readonly KeyEvent[]): Iterable<KeyEvent> {
    const first = events[0]!;
    const { revision, sub: firstSub } = first;
    const findBefore = first.#findBefore;
    const bytes = Buffer.concat(events.map((each) => each.#keyValue));
    const numbers = new Float64Array(PACKED_NUMBERS * events.length);
    for (const [at, each] of events.entries()) {
      const { main, sub, blockMain, blockSub } = each.#previous ?? NO_LOCATION;
      numbers.set(
        [each.sizeBytes, Number(each.isDelete), main, sub, blockMain, blockSub],
        PACKED_NUMBERS * at,
      );
    }
    return new PackedEvents({ revision, firstSub, bytes, numbers, findBefore });
  }

  /** The size of its key and value, as they are stored. */
  get sizeBytes(): number {
    return this.#keyValue.length;
  }

  /**
   * Returns an encoded field `events` of a `WatchResponse`. The previous value is looked up only if needed.
   */
  encoded(withPrevious: boolean): Uint8Array {
    if (!withPrevious) return (this.#plain ??= this.#encode(undefined));
    return (this.#withPrevious ??= this.#encode(this.#findBefore(this.revision, this.#previous)));
  }

  #encode(before: Uint8Array | undefined): Uint8Array {
    return encodedField(
      EVENTS,
      this.isDelete ? TYPE_DELETE : EMPTY,
      encodedField(KV, this.isDelete ? this.#deletedKey() : this.#keyValue),
      before === undefined ? EMPTY : encodedField(PREV_KV, before),
    );
  }

  /** Adds the revision, which the history omits from the `KeyValue` of a delete. */
  #deletedKey(): Uint8Array {
    const { key, revision: modRevision } = this;
    return encodeKeyValue({ key, createRevision: 0, modRevision, version: 0, value: EMPTY, lease: NO_LEASE });
  }
}

class PackedEvents implements Iterable<KeyEvent> {
  readonly #parts: PackedParts;

  constructor(parts: PackedParts) {
    this.#parts = parts;
  }

  *[Symbol.iterator](): Generator<KeyEvent> {
    const { revision, firstSub, bytes, numbers, findBefore } = this.#parts;
    for (let at = 0, from = 0, sub = firstSub; at < numbers.length; at += PACKED_NUMBERS, sub++) {
      const keyValue = bytes.subarray(from, (from += numbers[at]!));
      const main = numbers[at + 2]!;
      const previous =
        main === NO_LOCATION.main
          ? undefined
          : { main, sub: numbers[at + 3]!, blockMain: numbers[at + 4]!, blockSub: numbers[at + 5]! };
      yield new KeyEvent({ revision, sub, isDelete: numbers[at + 1] === 1, keyValue, previous }, findBefore);
    }
  }
}
