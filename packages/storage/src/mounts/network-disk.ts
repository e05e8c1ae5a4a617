/** The locks and memory maps of network file systems work only within one machine. */
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";
import { system } from "@lattice/system";

/** Throws `failed-precondition` if the path is on a network file system. The path need not exist. */
export function refuseNetworkDisk(path: string): void {
  const name = networkDiskOf(path);
  if (name === undefined) return;
  throw new LatticeError(
    "failed-precondition",
    `${path} is on a network file system (${name}), where data can be lost: choose a directory on a local disk`,
  );
}

function networkDiskOf(path: string): string | undefined {
  try {
    return system.networkDiskOf(path);
  } catch (error) {
    const above = dirname(path);
    if ((error as NodeJS.ErrnoException).code !== "ENOENT" || above === path) return undefined;
    return networkDiskOf(above);
  }
}
