/** The device of an app in a page. Its member runs in a worker, which bundlers find by the `new URL` below. */
import { pageDevice, previewKey } from "@lattice/browser/device";
import type { Device } from "@lattice/handle";
import type { StoreType } from "@lattice/store";
import { parsePreview, type PreviewPlace } from "../preview/saved-preview.ts";
import { withLastTeam } from "./last-team.ts";
import type { PlaceOptions } from "./place-options.ts";

export {
  addPolyfills,
  peekAccountLink,
  peekInvite,
  takeAccountLink,
  takeInvite,
  usingLink,
} from "@lattice/browser/device";

export async function defaultDevice(
  { database }: PlaceOptions,
  types?: readonly StoreType[],
): Promise<Device> {
  if (types) (await import("./assert-in-worker.ts")).assertInWorker(types);
  const device = pageDevice({
    database,
    worker: () => new Worker(new URL("./page-worker.js", import.meta.url), { type: "module" }),
    types: async () => (await import("./page-types.ts")).types,
  });
  return withLastTeam(device, lastTeamKey(database), () => localStorage);
}

export function previewPlace({ database = "lattice" }: PlaceOptions): PreviewPlace | undefined {
  if (!("document" in globalThis)) return undefined;
  const key = previewKey(database);
  return {
    async read(store) {
      try {
        const saved = parsePreview(localStorage.getItem(key));
        const wanted = store ?? localStorage.getItem(lastTeamKey(database));
        if (saved === undefined || (saved.store.id !== wanted && saved.store.name !== wanted))
          return undefined;
        // A browser can delete the database alone.
        if ((await indexedDB.databases()).some(({ name }) => name === database)) return saved;
        localStorage.removeItem(key);
      } catch {
        // The storage is blocked.
      }
      return undefined;
    },
    write(text) {
      try {
        if (text === undefined) localStorage.removeItem(key);
        else localStorage.setItem(key, text);
      } catch {
        // It is blocked or full.
      }
    },
  };
}

function lastTeamKey(database = "lattice"): string {
  return `lattice:team:${database}`;
}
