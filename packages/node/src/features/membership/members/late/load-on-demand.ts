import { LatticeError, retryableImport } from "@lattice/model";
import type * as roleChanges from "./changes.ts";

const load = retryableImport(() => import("./changes.ts"));

/**
 * What the import `#role-changes` is in browsers. A caller changes nothing before this resolves, so it can be repeated.
 */
export function loadRoleChanges(): Promise<typeof roleChanges> {
  return load().catch((cause: unknown) => {
    const text =
      "cannot load the code for this change of the members: try again when the page is online, or reload it";
    throw new LatticeError("unavailable", text, { cause });
  });
}
