/** A device that keeps its stores in a folder. */
import type { Device } from "@lattice/handle";
import { LocalDevice } from "@lattice/handle/host";
import { checkOptions, kindOf, LatticeError } from "@lattice/model";
import { realPath } from "@lattice/storage";
import { eraseIdentity } from "./data-directory.ts";
import { startRuntime, type Runtime } from "./open-runtime.ts";
import { checkRuntimeOptions, type RuntimeOptions } from "./runtime-options.ts";

/** The options of `openRuntime`, such as `listen`. */
export type FolderDeviceOptions = Omit<RuntimeOptions, "dataDirectory">;

/**
 * Opens nothing yet. The node starts with the first call, which throws as `openRuntime` does, and frees the folder when
 * the last handle closes. All devices without options share the node of their folder.
 */
export function folderDevice(folder: string, options: FolderDeviceOptions = {}): Device {
  if (typeof folder !== "string")
    throw new LatticeError(
      "invalid-argument",
      `folderDevice needs the path of a folder, not ${kindOf(folder)}`,
    );
  checkOptions("folderDevice", options, {});
  const all = { ...options, dataDirectory: folder };
  checkRuntimeOptions(all);
  const key = Object.keys(options).length === 0 ? () => realPath(folder) : undefined;
  return deviceIn(folder, () => startRuntime(all, { opensRootsLater: true }), key);
}

export function deviceIn(folder: string, start: () => Promise<Runtime>, key?: () => string): LocalDevice {
  return new LocalDevice({ key, start, erase: () => eraseIdentity(folder) });
}
