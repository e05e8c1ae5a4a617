/** Only an app with store types of its own loads this file. */
import { windowMsOf, type Device } from "@lattice/handle";
import { isJsonStoreType, type StoreType } from "@lattice/store";
import type { TeamParts } from "../team-parts.ts";
import { OwnStore } from "./own-store.ts";
import { withTypes } from "./with-types.ts";

export interface AppTypes {
  readonly device: Device;
  /** Adds the stores to a team at once, and resolves when an admin has created them. */
  readonly addStores: (parts: TeamParts) => Promise<void>;
}

export function appTypes(device: Device, types: readonly StoreType[]): AppTypes {
  const jsonTypes = types.filter(isJsonStoreType);
  for (const { json } of jsonTypes) if (json.window !== undefined) windowMsOf(json.window);
  return {
    device: withTypes(device, types),
    addStores(parts) {
      for (const type of jsonTypes) parts.ownStores.set(type.type, new OwnStore(type, parts));
      return createStores(parts);
    },
  };
}

/** Writers cannot create a store, so this does not wait for an admin to use it. */
async function createStores({ people, ownStores }: TeamParts): Promise<void> {
  const { role } = people.me();
  // The tables work without them, and each use of a store tries again and reports the error.
  if (role === "admin" || role === "owner")
    await Promise.allSettled(Array.from(ownStores.values(), (each) => each.open()));
}
