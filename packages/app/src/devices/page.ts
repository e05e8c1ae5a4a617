/** The device of an app in a page. Its member runs in a worker, which bundlers find by the `new URL` below. */
import { pageDevice } from "@lattice/browser/device";
import type { Device } from "@lattice/handle";
import { withLastTeam } from "./last-team.ts";
import type { PlaceOptions } from "./place-options.ts";

export { takeInvite } from "@lattice/browser/device";

export function defaultDevice({ database }: PlaceOptions): Promise<Device> {
  const device = pageDevice({
    database,
    worker: () => new Worker(new URL("./page-worker.js", import.meta.url), { type: "module" }),
    types: async () => (await import("./page-types.ts")).types,
  });
  return Promise.resolve(withLastTeam(device, `lattice:team:${database ?? "lattice"}`, () => localStorage));
}
