/** `#session-code` in browsers. */
import { assert } from "@lattice/model";
import { retryableImport } from "@lattice/net";
import type * as code from "./session-code.ts";

const load = retryableImport(() => import("./session-code.ts"));
let loaded: typeof code | undefined;

export function sessionCode(): typeof code {
  assert(loaded !== undefined, "a channel is open before the code for sessions has loaded");
  return loaded;
}

export function loadSessionCode(): Promise<void> | undefined {
  return loaded === undefined ? load().then((module) => void (loaded = module)) : undefined;
}

export function hasSessionCode(): boolean {
  return loaded !== undefined;
}
