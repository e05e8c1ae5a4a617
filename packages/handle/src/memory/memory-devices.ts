/** Devices for tests, on a network of their own. */
import { checkArguments, LatticeError } from "@lattice/model";
import { MemoryNetwork } from "@lattice/net/internal";
import type { StoreType } from "@lattice/store";
import { checkType } from "../checks/check-type.ts";
import { Activity } from "./activity.ts";
import type { MemoryDevices } from "./device-group.ts";
import { devicesOn } from "./devices-on.ts";

export interface MemoryDevicesOptions {
  /** Store types whose stores sync before they are opened. */
  readonly types?: readonly StoreType[] | undefined;
}

/** Each device has its name in the lists of members. */
export function memoryDevices(names: readonly string[], options: MemoryDevicesOptions = {}): MemoryDevices {
  checkArguments("memoryDevices", [names, options], ["the names: array", { types: "array?" }]);
  const { types = [] } = options;
  for (const type of types) checkType(type);
  for (const name of names) checkArguments("memoryDevices", [name], ["the name of a device: string"]);
  if (new Set(names).size < names.length)
    throw new LatticeError("invalid-argument", "two devices have the same name: give each its own");
  const activity = new Activity();
  return devicesOn(new MemoryNetwork({ schedule: activity.schedule }), { names, types, activity });
}
