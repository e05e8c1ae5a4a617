import { checkArguments } from "@lattice/model";

/** Closes what was opened, once and in reverse order. A failure stops nothing, and the first one is thrown at the end. */
export class OpenedParts {
  readonly #closers: (() => unknown)[] = [];
  #closed: Promise<void> | undefined;

  add(closer: () => unknown): void {
    this.#closers.push(closer);
  }

  /** The public `close` of whatever has these parts. */
  readonly checkedClose: () => Promise<void> = async (...given) => {
    checkArguments("close", given, []);
    await this.close();
  };

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    const errors: unknown[] = [];
    for (const closer of this.#closers.toReversed()) {
      try {
        await closer();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }
}
