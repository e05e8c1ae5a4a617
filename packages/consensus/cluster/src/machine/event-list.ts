/** The events of a batch. Those of a long request are packed at each pause, so that they do not fill the heap. */
import { KeyEvent } from "@lattice/mvcc";

export class EventList implements Iterable<KeyEvent> {
  /** They come first, and all have `#packedRevision`. */
  readonly #packs: Iterable<KeyEvent>[] = [];
  #packedRevision = 0;
  readonly #loose: KeyEvent[] = [];
  length = 0;
  deleteCount = 0;

  push(event: KeyEvent): void {
    this.#loose.push(event);
    this.length += 1;
    if (event.isDelete) this.deleteCount += 1;
  }

  /** Splits the list after `revision`. The rest is from one request. Do not use this list afterwards. */
  split(revision: number): [complete: EventList, rest: EventList] {
    if (this.#packedRevision > revision) return [new EventList(), this.#pack()];
    const rest = new EventList();
    const count = this.#loose.findLastIndex((each) => each.revision <= revision) + 1;
    for (const event of this.#loose.splice(count)) rest.push(event);
    this.length -= rest.length;
    this.deleteCount -= rest.deleteCount;
    return [this, rest.#pack()];
  }

  [Symbol.iterator](): Iterator<KeyEvent> {
    if (this.#packs.length === 0) return this.#loose.values();
    return [...this.#packs, this.#loose].values().flatMap((events) => events);
  }

  #pack(): this {
    if (this.#loose.length === 0) return this;
    this.#packedRevision = this.#loose[0]!.revision;
    this.#packs.push(KeyEvent.pack(this.#loose.splice(0)));
    return this;
  }
}
