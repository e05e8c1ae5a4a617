/**
 * What the import `#device` means in Node. `page.ts` has the same exports for browsers, and `package.json` chooses one.
 *
 * The device keeps its stores in a folder. Its code is in `@lattice/runtime`, which is an optional dependency and loads
 * at the device's first call. So a server that only renders the pages of an app does not need it, and a program can show
 * its preview first.
 */
import type { Device } from "@lattice/handle";
import type { LocalDevice } from "@lattice/handle/host";
import { LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { keepClosingPreview } from "../preview/closing-preview.ts";
import { readFolderPreview, removeFolderPreview } from "../preview/read-folder-preview.ts";
import type { Previews } from "../team-options.ts";
import { lateDevice } from "./late-device.ts";
import type { PlaceOptions } from "./place-options.ts";

export { checkCircleTables } from "../circles/check-circle-tables.ts";

export const CAN_LISTEN: boolean = true;

/** A program's first write waits for a sync, which may change the role of its device. */
export const SYNCS_FIRST: boolean = true;

/** Returns the device of an app that passes none. Only a page needs the app's store types here, to check its worker. */
export async function defaultDevice(
  { folder, listen }: PlaceOptions,
  _types?: readonly StoreType[],
): Promise<Device> {
  if (folder === undefined)
    throw new LatticeError(
      "invalid-argument",
      'in Node, an app needs a folder for its copy: pass { folder: "data" }',
    );

  const pathNow = anchored(folder);
  return lateDevice(() => loadDevice(pathNow, listen));
}

/** The *preview* is in the folder. Only the node writes it, because other programs share the folder. */
export function previewPlace({ folder, listen }: PlaceOptions): Previews | undefined {
  if (folder === undefined) return undefined;
  const pathNow = anchored(folder);
  return {
    read: async (store) => readFolderPreview(folder, store),
    write: () => removeFolderPreview(pathNow()),
    // Without a preview, `resume` would have thrown it.
    failsWithCause: true,
    // A program draws nothing, so its turn of the event loop is enough.
    headStartMs: 0,
    keep: (parts) =>
      // Devices of one folder share their node.
      keepClosingPreview(
        parts,
        async (ids) => await ((await loadDevice(pathNow, listen)) as LocalDevice).draftPreview(ids),
      ),
  };
}

/** Programs take the first call of a subscriber for the current rows. So only `getSnapshot` has their preview. */
export const SUBSCRIBERS_GET_PREVIEW: boolean = false;

async function loadDevice(pathNow: () => string, listen: PlaceOptions["listen"]): Promise<Device> {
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
  return folderDevice(pathNow(), listen && { listen });
}

/**
 * A program that has got its team may change its working directory before the node starts. Otherwise the path stays as
 * it is, for messages.
 */
function anchored(folder: string): () => string {
  const path = process.getBuiltinModule?.("node:path");
  const absolute = path?.resolve(folder);
  return () => (path?.resolve(folder) === absolute ? folder : absolute);
}

/** Node has all the built-in functions that older browsers lack. */
export function addPolyfills(): void {}

/**
 * These look for a link in the address of the page. They find none on a server, but a test with a simulated DOM has an
 * address.
 */
export { peekAccountLink, peekInvite, takeAccountLink, takeInvite, usingLink } from "@lattice/browser/device";
