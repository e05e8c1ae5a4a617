import { startRuntime, type Runtime } from "./open-runtime.ts";
import type { RuntimeOptions } from "./runtime-options.ts";

/**
 * Opens a node for a single command, which answers first. The network starts after a moment, when a call of `client` needs
 * it, or for a last sync in `close`. If it is failing at the end, `close` rejects, unless `onNetworkFailure` has got the
 * reason. That also hears why a reached peer has not taken the writes.
 */
export function openShortRuntime(
  options: RuntimeOptions,
  onNetworkFailure?: (text: string) => void,
): Promise<Runtime> {
  return startRuntime(
    { ...options, opensChildrenLater: true },
    { opensRootsLater: false, startsNetworkLater: true, onNetworkFailure },
  );
}
