/**
 * Makes an app's worker listen to its page, which then starts the node there. Only the entry `page-worker.ts` calls
 * this.
 *
 * WebKit runs the entry of a worker a second time if a later chunk imports it, but runs this module only once. So the
 * flag here keeps a second listener from starting a second node.
 */
import { serve } from "@lattice/browser/worker";
import { pageTypes } from "./page-types.ts";

let isServing = false;

export function serveOnce(): void {
  if (isServing) return;
  // A bundler names the worker by a hash, which also covers the files that it imports.
  serve({ types: pageTypes(location.href) });
  isServing = true;
}
