import { coded, LatticeError } from "@lattice/model";
import { OLDEST_BROWSERS } from "./limits.ts";
import { addPolyfills } from "./polyfills.ts";
import { warn } from "./warn.ts";
import { INSECURE } from "./wording.ts";

let hasWarned = false;

/** Throws if this is not a browser in which a page can be a member. `caller` names the function in errors. */
export function checkBrowser(caller: string): void {
  if (!("indexedDB" in globalThis))
    throw new LatticeError(
      "failed-precondition",
      `${caller} needs a browser with IndexedDB: in Node, use openMap of @lattice/runtime`,
    );
  // It came with exactly these versions.
  if (!Reflect.has(String.prototype, "isWellFormed")) {
    const text = `this browser is too old: use at least ${OLDEST_BROWSERS}`;
    throw new LatticeError("failed-precondition", coded("browser-too-old", {}, text));
  }
  addPolyfills();
  if (hasWarned || globalThis.isSecureContext) return;
  hasWarned = true;
  warn(INSECURE);
}
