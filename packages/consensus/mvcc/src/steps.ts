/** Long work is a generator that yields after a few milliseconds, so that its caller can do other work in between. */
import { BYTES_PER_KEY, KEYS_PER_PAUSE } from "./limits.ts";

export type Steps<T> = Generator<void, T>;

/** Runs all steps at once. */
export function finish<T>(steps: Iterator<unknown, T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Ends a step after some amount of work, which it counts in keys. Results never depend on where steps end. */
export class Pace {
  readonly #keysPerStep: number;
  #left: number;

  constructor(keysPerStep: number = KEYS_PER_PAUSE) {
    this.#left = this.#keysPerStep = keysPerStep;
  }

  /** At least 1, so that work always advances. */
  get keysLeft(): number {
    return Math.max(1, Math.ceil(this.#left));
  }

  spend(keys: number, bytes = 0): void {
    this.#left -= keys + bytes / BYTES_PER_KEY;
  }

  /** If this returns true, the caller must yield. The next step then has begun. */
  takePause(): boolean {
    if (this.#left > 0) return false;
    this.restart();
    return true;
  }

  restart(): void {
    this.#left = this.#keysPerStep;
  }
}
