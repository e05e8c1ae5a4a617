/** Knows since when there has been no fault that may keep a member from renewing leases. */

/** A member that was started needs this long to answer, also on a busy machine. */
const RECOVERY_MS = 10_000;

export class Calm {
  #openCount = 0;
  #sinceMs = -Infinity;

  /** Infinity during such a fault. */
  get sinceMs(): number {
    return this.#openCount > 0 ? Infinity : this.#sinceMs;
  }

  disturb(): Disposable {
    this.#openCount += 1;
    return {
      [Symbol.dispose]: () => {
        this.#openCount -= 1;
        this.#sinceMs = performance.now() + RECOVERY_MS;
      },
    };
  }
}
