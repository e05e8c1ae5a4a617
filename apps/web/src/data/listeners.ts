/** The components that read a value outside React, with `useSyncExternalStore`. */
export class Listeners {
  readonly #all = new Set<() => void>();

  readonly subscribe = (onChange: () => void): (() => void) => {
    this.#all.add(onChange);
    return () => this.#all.delete(onChange);
  };

  notify(): void {
    for (const listener of this.#all) listener();
  }
}
