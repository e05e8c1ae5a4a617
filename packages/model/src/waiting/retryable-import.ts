import { lateImports } from "./late-imports.ts";

/** By address, because a bundler can put the modules of several imports into one file. */
const failedCounts = new Map<string, number>();

/**
 * Returns a function that runs an `import()`, and that can succeed after it has failed. Chromium remembers a failed import
 * until the page is reloaded, so the function then asks for the same file under a new address, which it reads from the error.
 */
export function retryableImport<Module>(load: () => Promise<Module>): () => Promise<Module> {
  let loading: Promise<Module> | undefined;
  const again = async (error: unknown): Promise<Module> => {
    const address = /dynamically imported module: (https?:\S+)/.exec(String(error))?.[1];
    if (address === undefined) throw error;
    const failedCount = failedCounts.get(address) ?? 0;
    try {
      if (failedCount === 0) throw error;
      const url = new URL(address);
      url.searchParams.set("attempt", String(failedCount));
      return (await import(/* @vite-ignore */ /* webpackIgnore: true */ url.href)) as Module;
    } catch (cause) {
      failedCounts.set(address, failedCount + 1);
      throw cause;
    }
  };
  const loadOnce = (): Promise<Module> =>
    (loading ??= load()
      .catch(again)
      .catch((error: unknown) => {
        loading = undefined;
        throw error;
      }));
  lateImports.push(loadOnce);
  return loadOnce;
}
