/**
 * Returns a function that calls `compute` again only when the version of its source has changed. Without a version, it always
 * does. Callers share the result, so they must not change it.
 */
export function versioned<T>(version: () => unknown, compute: () => T): () => T {
  let known: unknown;
  let result: T;
  return () => {
    const present = version();
    if (present === undefined || present !== known) {
      result = compute();
      known = present;
    }
    return result;
  };
}
