/** The device of an app in Node. The node loads on first use, so a server that only renders pages does not need it. */
import type { Device } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import type { PreviewPlace } from "../preview/saved-preview.ts";
import type { PlaceOptions } from "./place-options.ts";

export async function defaultDevice(
  { folder }: PlaceOptions,
  _types?: readonly StoreType[],
): Promise<Device> {
  if (folder === undefined)
    throw new LatticeError(
      "invalid-argument",
      'in Node, an app needs a folder for its copy: pass { folder: "data" }',
    );
  // A framework also bundles this file for its server, where the package need not be installed.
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

/** A program opens its store as fast as it could read a preview. */
export function previewPlace(_options: PlaceOptions): PreviewPlace | undefined {
  return undefined;
}

/** Node lacks nothing. */
export function addPolyfills(): void {}

/** Finds nothing on a server. A test with a simulated DOM has an address, as a page does. */
export { peekAccountLink, peekInvite, takeAccountLink, takeInvite, usingLink } from "@lattice/browser/device";
