/**
 * Lets a browser that is in several teams return to the one that it has used last.
 *
 * A device that is asked to open "the" team throws `ambiguous` if it has several, and a page that has just loaded
 * cannot know which one to name. So this wrapper notes the id of each team that it creates or joins, and in some cases
 * of one that it opens. After that error, it opens the team that it has noted last.
 */
import type { CreateOptions, Device, StoreHandle, TeamOptions } from "@lattice/handle";
import { LatticeError } from "@lattice/model";

/**
 * `key` names the entry that has the id. `storage` is a function, because even reading `localStorage` throws if it is
 * blocked.
 */
export function withLastTeam(
  device: Device,
  key: string,
  storage: () => Pick<Storage, "getItem" | "setItem">,
): Device {
  const remember = <Client>(store: StoreHandle<Client>): StoreHandle<Client> => {
    try {
      storage().setItem(key, store.id);
    } catch {
      // The storage is blocked or full. That matters only with a second team, when `open` needs a name or id.
    }
    return store;
  };
  const recall = (): string | null => {
    try {
      return storage().getItem(key);
    } catch {
      // The storage is blocked, so it has no last team.
      return null;
    }
  };

  return {
    ...device,
    // The two branches are the two overloads of `create`.
    create: async <Client>(first: string | TeamOptions<Client>, options?: CreateOptions<Client>) =>
      remember(await (typeof first === "object" ? device.create(first) : device.create(first, options!))),

    join: async (invite, options) => remember(await device.join(invite, options)),

    async open(store, options) {
      try {
        const opened = await device.open(store, options);
        // In an app with accounts, users switch between teams, so opening one counts too. Other apps leave the option
        // out. The test is for its presence and not its value, because `team.copy` passes it even in those apps, as
        // false, to have the copy remembered.
        return "isForAccount" in options ? remember(opened) : opened;
      } catch (error) {
        // If the caller has named a team and that name is ambiguous, the last team is not the answer.
        const isAmbiguous = store === undefined && LatticeError.from(error).code === "ambiguous";
        if (!isAmbiguous) throw error;
        const lastId = recall();
        if (!lastId) throw error;
        // If the device no longer has that team, the first error is the one to show.
        return await device.open(lastId, options).catch(() => Promise.reject(error));
      }
    },
  };
}
