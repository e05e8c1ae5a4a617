import { LatticeError, retryableImport } from "@lattice/model";
import type * as steps from "./steps.ts";

const load = retryableImport(() => import("./steps.ts"));

/**
 * Loads the rarely used steps of an account in a browser, where package.json maps `#rare-account-steps` to this file.
 * Callers load the steps before they change anything, so a call that fails here can be repeated.
 */
export function loadRareSteps(): Promise<typeof steps> {
  return load().catch((cause: unknown) => {
    const text =
      "cannot load the code for this change of the account: try again when the page is online, or reload it";
    throw new LatticeError("unavailable", text, { cause });
  });
}
