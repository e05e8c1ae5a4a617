/** The results of a range, copied into the form in which they are sent. Above a limit, it holds only their locations and size. */
import { fieldBytesOf, FieldWriter } from "../format/key-value-fields.ts";
import type { Location } from "../format/location.ts";
import { LocationList } from "../format/location-list.ts";
import { PART_BYTES_MAX } from "../limits.ts";

export class FoundKeyValues {
  readonly locations = new LocationList();
  readonly #heldBytesMax: number;
  #held: { readonly writer: FieldWriter; readonly full: Uint8Array[] } | undefined = {
    writer: new FieldWriter(),
    full: [],
  };
  #length = 0;
  #bytes = 0;
  #fieldBytes = 0;

  constructor(heldBytesMax: number) {
    this.#heldBytesMax = heldBytesMax;
  }

  /** See `RangeResult.fields`. Undefined above the limit. */
  get fields(): readonly Uint8Array[] | undefined {
    if (this.#held === undefined) return undefined;
    const { last } = this.#held.writer;
    return last === undefined ? [] : [...this.#held.full, last];
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Their size as fields of a message, with tags and lengths. */
  get fieldBytes(): number {
    return this.#fieldBytes;
  }

  /** The caller may overwrite `keyValue` afterwards. */
  add(location: Location, keyValue: Uint8Array): void {
    this.locations.push(location);
    this.#length += 1;
    this.#bytes += keyValue.length;
    if (this.#bytes > this.#heldBytesMax) this.#held = undefined;
    // The parts double in size, so that a short range takes little memory.
    const full = this.#held?.writer.add(keyValue, Math.min(this.#fieldBytes, PART_BYTES_MAX));
    if (full !== undefined) this.#held?.full.push(full);
    this.#fieldBytes += fieldBytesOf(keyValue);
  }
}
