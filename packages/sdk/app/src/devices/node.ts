/**
 * What the import `#device` means in Node. `page.ts` has the same exports for browsers, and `package.json` chooses one.
 *
 * The device keeps its stores in a folder. Its code is in `@lattice/runtime`, which is an optional dependency and loads
 * on first use. So a server that only renders the pages of an app does not need it.
 */
import type { Device } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import type { PreviewPlace } from "../preview/saved-preview.ts";
import type { PlaceOptions } from "./place-options.ts";

/** Returns the device of an app that passes none. Only a page needs the app's store types here, to check its worker. */
export async function defaultDevice(
  { folder }: PlaceOptions,
  _types?: readonly StoreType[],
): Promise<Device> {
  if (folder === undefined)
    throw new LatticeError(
      "invalid-argument",
      'in Node, an app needs a folder for its copy: pass { folder: "data" }',
    );

  // A framework also bundles this file for its server, where the package need not be installed. The two comments in the
  // import keep its bundler from resolving the name.
  const { folderDevice } = await import(
    /* webpackIgnore: true */ /* turbopackIgnore: true */ "@lattice/runtime"
  ).catch((cause: unknown) => {
    if ((cause as { code?: string }).code !== "ERR_MODULE_NOT_FOUND") throw cause;
    throw new LatticeError("failed-precondition", "in Node, an app needs @lattice/runtime: install it", {
      cause,
    });
  });
  return folderDevice(folder);
}

/**
 * Node has no *preview*: the last rows that a page saves, to show them while its node starts. A program opens its store
 * as fast as it could read those.
 */
export function previewPlace(_options: PlaceOptions): PreviewPlace | undefined {
  return undefined;
}

/** Node has all the built-in functions that older browsers lack. */
export function addPolyfills(): void {}

/**
 * These look for a link in the address of the page. They find none on a server, but a test with a simulated DOM has an
 * address.
 */
export { peekAccountLink, peekInvite, takeAccountLink, takeInvite, usingLink } from "@lattice/browser/device";
