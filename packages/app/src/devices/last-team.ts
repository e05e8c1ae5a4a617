import type { Device } from "@lattice/handle";
import { LatticeError } from "@lattice/model";

/** Lets a browser that is in several teams open the one that it has joined last, because a page has no way to ask for one. */
export function withLastTeam(
  device: Device,
  key: string,
  storage: () => Pick<Storage, "getItem" | "setItem">,
): Device {
  return {
    create: (name, options) => device.create(name, options),
    newPhrase: (options) => device.newPhrase(options),
    signOut: (options) => device.signOut(options),
    async join(invite, options) {
      const store = await device.join(invite, options);
      try {
        storage().setItem(key, store.id);
      } catch {
        // It is blocked or full. That matters only with a second team, and `open` then says what to do.
      }
      return store;
    },
    async open(store, options) {
      try {
        return await device.open(store, options);
      } catch (error) {
        const last =
          store === undefined && LatticeError.from(error).code === "ambiguous" && storage().getItem(key);
        if (!last) throw error;
        // If the page has forgotten that team, the first error is the one to show.
        return await device.open(last, options).catch(() => Promise.reject(error));
      }
    },
  };
}
