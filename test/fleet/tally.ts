/** Counts what has happened, so that a run cannot pass by doing nothing. */
export class Tally {
  readonly #counts = new Map<string, number>();

  add(event: string): void {
    this.#counts.set(event, this.of(event) + 1);
  }

  of(event: string): number {
    return this.#counts.get(event) ?? 0;
  }

  toString(): string {
    return [...this.#counts.keys()]
      .toSorted()
      .map((event) => `${String(this.of(event)).padStart(6)} ${event}`)
      .join("\n");
  }
}
