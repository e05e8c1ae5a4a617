/**
 * Prepares an app for the store types in its option `types`. Only such an app loads this file.
 *
 * The node must know all of those types. For each type from `defineJsonStore`, every team also gets one child store,
 * which the app reaches with `team.storeOf`. The app itself creates the stores of other types.
 */
import { windowMsOf, type Device } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { isJsonStoreType, typesAmong, type StoreType } from "@lattice/store";
import type { TeamParts } from "../team-parts.ts";
import { OwnStore } from "./own-store.ts";
import { withTypes } from "./with-types.ts";

export interface AppTypes {
  /** The app's device, wrapped so that its node knows the types. */
  readonly device: Device;
  /**
   * Adds the JSON stores to a team. It does so synchronously, because a page that shows the rows from before its reload
   * does not wait for the promise. On an admin's device, the promise resolves when the stores are created or have
   * failed.
   */
  readonly addStores: (parts: TeamParts) => Promise<void>;
}

export function appTypes(device: Device, types: readonly StoreType[]): AppTypes {
  const jsonTypes = types.filter(isJsonStoreType);
  const newest = typesAmong(jsonTypes);
  const earlier = jsonTypes.find((type) => !newest.includes(type));
  if (earlier !== undefined)
    throw new LatticeError(
      "invalid-argument",
      `types has two versions of ${earlier.type}: list only the newest`,
    );
  // A type's `window` says how long its store keeps old writes. It is parsed only to throw if it is invalid. That must
  // happen here, because `createStores` ignores errors.
  for (const { json } of jsonTypes) if (json.window !== undefined) windowMsOf(json.window);

  return {
    device: withTypes(device, types),
    addStores(parts) {
      for (const type of jsonTypes) parts.ownStores.set(type.type, new OwnStore(type, parts));
      return createStores(parts);
    },
  };
}

/**
 * Only admins can create a store. Their devices do so at once, so that writers need not wait until an admin uses it.
 */
async function createStores({ people, ownStores }: TeamParts): Promise<void> {
  const { role } = people.me();
  if (role !== "admin" && role !== "owner") return;
  // The tables work without these stores, and each use of a store tries again and reports the error.
  await Promise.allSettled(Array.from(ownStores.values(), (each) => each.open()));
}
