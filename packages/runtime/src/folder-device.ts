/** A device that keeps its stores in a folder. */
import type { Device } from "@lattice/handle";
import { LocalDevice, type Home } from "@lattice/handle/host";
import { checkArguments } from "@lattice/model";
import { realPath } from "@lattice/storage";
import { eraseIdentity } from "./data-directory.ts";
import { checkRuntimeOptions, NODE_RULES, type RuntimeOptions } from "./runtime-options.ts";
import { Attachment } from "./sharing/attachment.ts";
import { enterFolder } from "./sharing/enter-folder.ts";
import { OwnerLink } from "./sharing/owner-link.ts";
import { runningOf } from "./sharing/running-of.ts";

/** The options of `openRuntime`, such as `listen`. */
export type FolderDeviceOptions = Omit<RuntimeOptions, "dataDirectory">;

/**
 * Opens nothing yet. The node starts with the first call, which throws as `openRuntime` does, and frees the folder when
 * the last handle closes. If another program runs the node of the folder, the device uses that one, and takes over when it
 * ends. The options apply only while this device runs the node.
 */
export function folderDevice(folder: string, options: FolderDeviceOptions = {}): Device {
  checkArguments("folderDevice", [folder, options], ["the path of the folder: string", NODE_RULES]);
  const all = { ...options, dataDirectory: folder };
  checkRuntimeOptions(all);
  // Equal devices share their node, because an app makes a new one for each call, and passes at most `listen`.
  const { listen, ...others } = options;
  const key = Object.keys(others).length === 0 ? () => JSON.stringify([realPath(folder), listen]) : undefined;
  const start: Home["start"] = async (usedTypes, signal) => {
    const choices = { opensRootsLater: true, startsNetworkLater: true, usedTypes };
    const entered = await enterFolder(all, { ...choices, signal });
    return entered instanceof OwnerLink ? new Attachment(entered, all, choices) : runningOf(entered);
  };
  return deviceIn(folder, start, key);
}

export function deviceIn(folder: string, start: Home["start"], key?: () => string): LocalDevice {
  return new LocalDevice({
    key,
    start,
    misses: () => missesIn(realPath(folder)),
    erase: () => eraseIdentity(folder),
  });
}

/** An app makes a new device for each call, so this outlasts them. */
const missesByFolder = new Map<string, Set<string>>();

function missesIn(folder: string): Set<string> {
  if (!missesByFolder.has(folder)) missesByFolder.set(folder, new Set());
  return missesByFolder.get(folder)!;
}
