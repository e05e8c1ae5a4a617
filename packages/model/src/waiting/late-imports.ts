/** The functions that `retryableImport` has returned. Each loads a module at its first call. */
export const lateImports: (() => Promise<unknown>)[] = [];

/**
 * Loads all modules that would otherwise load at their first use. A simulation does this before it begins, because an
 * import takes real time, which would change the order of its events from run to run.
 */
export async function importLateCode(): Promise<void> {
  // A module may add further imports, which this loop then meets too.
  for (const load of lateImports) await load();
}
