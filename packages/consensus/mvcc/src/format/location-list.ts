/** A compact list of locations. Each takes about 6 bytes, while an object would take more than 100. */
import { LOCATION_BYTES_MAX, readLocation, writeLocation, type Location } from "./location.ts";
import { VarintReader } from "./varint.ts";

const START_BYTES = 256;

export class LocationList implements Iterable<Location> {
  #bytes = new Uint8Array(START_BYTES);
  #length = 0;

  push(location: Location): void {
    if (this.#length + LOCATION_BYTES_MAX > this.#bytes.length) {
      const grown = new Uint8Array(2 * this.#bytes.length);
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
    this.#length = writeLocation(this.#bytes, this.#length, location);
  }

  *[Symbol.iterator](): Generator<Location> {
    const reader = new VarintReader(this.#bytes);
    while (reader.at < this.#length) yield readLocation(reader);
  }
}
