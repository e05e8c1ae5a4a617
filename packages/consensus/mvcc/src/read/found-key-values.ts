/**
 * The results of a range. Above a limit, it holds only their locations and total size.
 */
import type { Location } from "../format/location.ts";
import { LocationList } from "../format/location-list.ts";
import { varintBytes } from "../format/varint.ts";

export class FoundKeyValues {
  readonly locations = new LocationList();
  readonly #heldBytesMax: number;
  #held: Uint8Array[] | undefined = [];
  #length = 0;
  #bytes = 0;
  #frameBytes = 0;

  constructor(heldBytesMax: number) {
    this.#heldBytesMax = heldBytesMax;
  }

  /** Undefined above the limit. */
  get held(): readonly Uint8Array[] | undefined {
    return this.#held;
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Their size as fields of a message, with tags and lengths. */
  get fieldBytes(): number {
    return this.#bytes + this.#frameBytes;
  }

  add(location: Location, keyValue: Uint8Array): void {
    this.locations.push(location);
    this.#length += 1;
    this.#bytes += keyValue.length;
    this.#frameBytes += 1 + varintBytes(keyValue.length);
    if (this.#bytes > this.#heldBytesMax) this.#held = undefined;
    else this.#held?.push(keyValue);
  }
}
