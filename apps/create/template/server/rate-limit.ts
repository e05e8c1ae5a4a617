/** Allows so many events for each key within a period, and forgets them at its end. */
export class RateLimit {
  readonly #counts = new Map<string, number>();
  readonly #limit: number;
  readonly #periodMs: number;
  #endMs = 0;

  constructor(limit: number, periodMs: number) {
    this.#limit = limit;
    this.#periodMs = periodMs;
  }

  /** How long the key must wait; 0 if it need not. */
  waitMs(key = ""): number {
    if (Date.now() >= this.#endMs) {
      this.#counts.clear();
      this.#endMs = Date.now() + this.#periodMs;
    }
    return (this.#counts.get(key) ?? 0) < this.#limit ? 0 : this.#endMs - Date.now();
  }

  count(key = ""): void {
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}
