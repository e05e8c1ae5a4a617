/**
 * The call stack differs between devices, and between the threads of one program. So code that turns an exception into a
 * verdict on a write must let an overflow pass: another device would give another verdict.
 */

/** A generous count of small calls for the stack that a recursive library takes for one level of its input. */
const CALLS_PER_LEVEL = 24;

/** Whether the error, or one of its causes, is what some JavaScript engine throws when its stack is full. */
export function isStackOverflow(error: unknown): boolean {
  const seen = new Set<unknown>();
  for (let at = error as Error | null | undefined; at && !seen.has(at); at = at.cause as Error | undefined) {
    // An app's own error may quote a member's words, so only the errors of the engine count.
    if (/^(Range|Internal|Syntax)Error$/.test(at.name) && OVERFLOW.test(at.message)) return true;
    seen.add(at);
  }
  return false;
}

const OVERFLOW = /^(Maximum call stack size exceeded|too much recursion|stack overflow)/;

/**
 * Overflows the stack unless it has room to walk a value of this depth. If it returns, then a library that has just
 * failed on such a value did not fail for lack of stack.
 */
export function assertStackFor(levels: number): void {
  descend(levels * CALLS_PER_LEVEL);
}

/** The addition keeps an engine from reusing the frame. */
function descend(count: number): number {
  return count > 0 ? descend(count - 1) + 1 : 0;
}
