import { WATCH_FRAGMENT_BYTES } from "../limits.ts";

/** The encoded field that says that more follows. */
const FRAGMENT = Uint8Array.of(0x38, 1);

/** Divides the events of a response into fragments, each a list of encoded fields. */
export class Fragments {
  readonly #head: readonly Uint8Array[];
  #events: Uint8Array[] = [];
  #bytes = 0;

  /** Each fragment starts with `head`. */
  constructor(head: readonly Uint8Array[]) {
    this.#head = head;
  }

  /** Takes one or more whole events. Returns the fragment before them if they do not fit into it. */
  add(events: Uint8Array): Uint8Array[] | undefined {
    let full: Uint8Array[] | undefined;
    if (this.#bytes > 0 && this.#bytes + events.length > WATCH_FRAGMENT_BYTES) {
      full = [Buffer.concat([...this.#head, FRAGMENT]), ...this.#events];
      this.#events = [];
      this.#bytes = 0;
    }
    this.#events.push(events);
    this.#bytes += events.length;
    return full;
  }

  last(): Uint8Array[] {
    return [Buffer.concat(this.#head), ...this.#events];
  }
}
