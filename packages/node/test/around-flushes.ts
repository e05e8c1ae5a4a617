import type { StorePlace } from "@lattice/kernel";
import type { Storage } from "@lattice/storage";
import type { NodeOptions } from "../src/index.ts";

/** Returns a `wrap` for a node of a mesh. `around` then runs in place of each flush of its storages. */
export function aroundFlushes(around: (flush: () => Promise<void>) => Promise<void>) {
  const watched = (storage: Storage): Storage => {
    const flush = storage.flush.bind(storage);
    return Object.assign(storage, { flush: () => around(flush) });
  };
  const watchedPlace = (place: StorePlace): StorePlace => {
    const openLog = place.openLog.bind(place);
    const openState = place.openState.bind(place);
    place.openLog = () => watched(openLog());
    place.openState = (...given) => watched(openState(...given));
    return place;
  };
  return ({ inventory, placeOf }: NodeOptions): Partial<NodeOptions> => ({
    inventory: watched(inventory),
    placeOf: (id) => watchedPlace(placeOf(id)),
  });
}
