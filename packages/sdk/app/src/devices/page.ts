/**
 * What the import `#device` means in a browser. `node.ts` has the same exports for Node, and `package.json` chooses
 * one.
 *
 * The device keeps its stores in IndexedDB, and runs its node in a worker. Two small things are in `localStorage`,
 * which a page can read at once: the id of the last team, and the *preview*, a copy of the last rows to show until the
 * node has started.
 */
import { pageDevice, previewKey, previewMark, removeRevivedPreview } from "@lattice/browser/device";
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

/** The same default as that of `pageDevice`. */
const DEFAULT_DATABASE = "lattice";

/** Returns the device of an app that passes none. `types` are the app's own store types. */
export async function defaultDevice(
  { database }: PlaceOptions,
  types?: readonly StoreType[],
): Promise<Device> {
  if (types) {
    // The worker must have these types in its own bundle. Only an app that has some loads the check.
    const { assertInWorker } = await import("./assert-in-worker.ts");
    assertInWorker(types);
  }

  const device = pageDevice({
    database,
    // Bundlers find a worker by exactly this form of expression. The name is that of the built file.
    worker: () => new Worker(new URL("./page-worker.js", import.meta.url), { type: "module" }),
    // The page needs the code of the types only if the worker fails.
    types: async () => (await import("./page-types.ts")).pageTypes(),
  });
  return withLastTeam(device, lastTeamKey(database), () => localStorage);
}

/**
 * Returns the entry for the preview of a database, which has room for one team. Undefined in a worker, which has no
 * `localStorage`. A `write` without a text removes the entry.
 */
export function previewPlace({ database = DEFAULT_DATABASE }: PlaceOptions): PreviewPlace | undefined {
  if (!("document" in globalThis)) return undefined;
  const key = previewKey(database);
  /** Rows that the node has not updated since a later erasure may be erased ones. */
  let markOfRows: number | undefined;
  const noteRows = (): void => {
    try {
      markOfRows = previewMark(database);
    } catch {
      // The storage is blocked, so nothing is saved.
    }
  };
  // A team without a live query has no step, but saves its members.
  noteRows();

  return {
    noteRows,

    async read(store) {
      try {
        if (localStorage.getItem(key) === null) return undefined;
        await removeRevivedPreview(database);
        const saved = parsePreview(localStorage.getItem(key));
        // The preview must be of the team that the node would open: the one that the app names, or else the last one.
        const wanted = store ?? localStorage.getItem(lastTeamKey(database));
        if (saved?.store.id === wanted || saved?.store.name === wanted) return saved;
      } catch {
        // The storage is blocked, or the browser cannot list its databases. The app then starts without a preview.
      }
      return undefined;
    },

    write(text) {
      try {
        if (text === undefined) localStorage.removeItem(key);
        else if (markOfRows === previewMark(database)) localStorage.setItem(key, text);
      } catch {
        // The storage is blocked or full, and the app works without a preview.
      }
    },
  };
}

export const CAN_LISTEN: boolean = false;

export const SYNCS_FIRST: boolean = false;

/** A page loads this check only with the other code of circles. So there, the app's first call reports a mistake. */
export function checkCircleTables(_app: object): void {}

/** A page draws what its subscribers get. */
export const SUBSCRIBERS_GET_PREVIEW: boolean = true;

function lastTeamKey(database = DEFAULT_DATABASE): string {
  return `lattice:team:${database}`;
}
