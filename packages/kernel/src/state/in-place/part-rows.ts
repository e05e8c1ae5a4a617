/** The rows of one part of a snapshot, as places in its encoded `SnapshotRows`. An object for each would double the memory. Core. */
import { compareBytes } from "@lattice/model";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "@lattice/storage";

const KEY_TAG = 0x0a;
const VALUE_TAG = 0x12;
const LENGTH_BITS_MAX = 28;

export class PartRows {
  readonly #encoded: Uint8Array;
  /** The start and the end of each key, and then of each value. */
  readonly #places: Uint32Array;
  readonly count: number;
  readonly bytes: number;

  private constructor(encoded: Uint8Array, places: Uint32Array) {
    this.#encoded = encoded;
    this.#places = places;
    this.count = places.length / 4;
    this.bytes = encoded.length + places.byteLength;
  }

  /** Undefined unless the message has rows that a storage would take, and nothing else. */
  static decode(encoded: Uint8Array): PartRows | undefined {
    const keys: number[] = [];
    const values: number[] = [];
    let at = 0;
    while (at < encoded.length) {
      const tag = encoded[at++];
      let length = 0;
      for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
        if (shift === LENGTH_BITS_MAX) return undefined;
        byte = encoded[at++]!;
        length |= (byte & 0x7f) << shift;
      }
      if (tag === KEY_TAG && length > 0 && length <= KEY_BYTES_MAX) keys.push(at, (at += length));
      else if (tag === VALUE_TAG && length <= VALUE_BYTES_MAX) values.push(at, (at += length));
      else return undefined;
    }
    if (at > encoded.length || keys.length === 0 || keys.length !== values.length) return undefined;
    return new PartRows(encoded, new Uint32Array(keys.concat(values)));
  }

  key(at: number): Uint8Array {
    return this.#encoded.subarray(this.#places[2 * at], this.#places[2 * at + 1]);
  }

  value(at: number): Uint8Array {
    return this.key(this.count + at);
  }

  isSorted(): boolean {
    for (let at = 1, key = this.key(0); at < this.count; at++)
      if (compareBytes(key, (key = this.key(at))) >= 0) return false;
    return true;
  }
}
