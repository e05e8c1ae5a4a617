/**
 * Throws if an invariant of this program does not hold. Also runs in production, where a broken invariant
 * closes only the affected store. Never use it to check input from peers, files or users: invalid input is an
 * error with a code.
 */
export function assert(condition: unknown, invariant: string): asserts condition {
  if (!condition) throw new InvariantError(invariant);
}

/** Like `assert`, for a value that the invariant guarantees. Returns the value. */
export function defined<T>(value: T | undefined, invariant: string): T {
  assert(value !== undefined, invariant);
  return value;
}

/** Thrown by `assert`. */
export class InvariantError extends Error {
  /** @internal Simulations and fuzz tests see each one here, even if the code catches it. */
  static readonly watchers: Set<(error: InvariantError) => void> = new Set();
  override readonly name = "InvariantError";
  constructor(invariant: string) {
    super(`invariant broken: ${invariant}`);
    for (const watcher of InvariantError.watchers) watcher(this);
  }
}
