/** Finds the public calls that take a mistyped option, so that a new call without a check fails a test. */

type Call = (...given: unknown[]) => unknown;

/**
 * Calls each function of an object and of its class with `{ dryrun: true }` after up to three texts, and returns the
 * names of those that do not refuse it by name. `leading` has the first arguments of calls that take more than texts.
 * `skipped` are those that cannot have options.
 */
export async function uncheckedCalls(
  object: object,
  { leading = {}, skipped = [] }: { leading?: Record<string, unknown[]>; skipped?: string[] } = {},
): Promise<string[]> {
  const unchecked: string[] = [];
  for (const name of callNamesOf(object).filter((each) => !skipped.includes(each))) {
    const call = (Reflect.get(object, name) as Call).bind(object);
    const attempts = leading[name] ? [leading[name]] : [[], ["x"], ["x", "x"], ["x", "x", "x"]];
    if (!(await refusesOption(call, attempts))) unchecked.push(name);
  }
  return unchecked;
}

function callNamesOf(object: object): string[] {
  const names = new Set<string>();
  for (let at: unknown = object; at !== null && at !== Object.prototype; at = Object.getPrototypeOf(at))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at)))
      if (typeof value === "function" && name !== "constructor" && !/^[A-Z]/.test(name)) names.add(name);
  if (names.size === 0) throw new Error("the object has no calls");
  return [...names];
}

async function refusesOption(call: Call, attempts: unknown[][]): Promise<boolean> {
  for (const first of attempts) {
    try {
      const result = await call(...first, { dryrun: true });
      await (result as Partial<AsyncIterator<unknown>> | undefined)?.next?.();
      return false;
    } catch (error) {
      const { code, message } = error as { code?: string; message: string };
      if (code !== "invalid-argument") return false;
      if (message.includes('"dryrun"')) return true;
    }
  }
  return false;
}
