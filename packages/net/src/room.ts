/**
 * A condition variable for senders that wait for room in a queue. It wakes all of them after a change. Each checks again
 * whether it can continue.
 */
export class Room {
  #next: PromiseWithResolvers<void> | undefined;

  changed(): void {
    this.#next?.resolve();
    this.#next = undefined;
  }

  wait(): Promise<void> {
    this.#next ??= Promise.withResolvers<void>();
    return this.#next.promise;
  }
}
