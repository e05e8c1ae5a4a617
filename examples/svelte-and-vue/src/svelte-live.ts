import type { Live, Snapshot } from "@lattice/app";
import { readable, type Readable } from "svelte/store";

export function toStore<Shot extends Snapshot<unknown>>(live: Live<unknown, Shot>): Readable<Shot> {
  return readable(live.getSnapshot(), (set) => {
    set(live.getSnapshot());
    return live.subscribe(set);
  });
}
