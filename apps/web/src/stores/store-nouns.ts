/** The manual calls an encrypted root store a team, and so does the page. */
import type { daemon } from "@lattice/proto";
import { countOf } from "../text/numbers.ts";

export type StoreNoun = "team" | "store";

export function nounOf(store: daemon.Store | undefined): StoreNoun {
  return store?.encrypted === true && store.parentId.length === 0 ? "team" : "store";
}

/** A new device begins with teams. */
export function listTitle(stores: readonly daemon.Store[]): "Teams" | "Stores" | "Teams and stores" {
  const { team, store } = rootsByNoun(stores);
  if (store === undefined) return "Teams";
  return team === undefined ? "Stores" : "Teams and stores";
}

/** What a plain "Create" makes. A device that has begun without teams goes on without them. */
export function usualNoun(stores: readonly daemon.Store[]): StoreNoun {
  return listTitle(stores) === "Stores" ? "store" : "team";
}

/** Such as "2 teams and 1 store". Child stores count as parts of their root. */
export function rootsText(stores: readonly daemon.Store[]): string {
  const roots = rootsByNoun(stores);
  return (["team", "store"] as const)
    .flatMap((noun) => (roots[noun] ? countOf(roots[noun].length, noun) : []))
    .join(" and ");
}

function rootsByNoun(stores: readonly daemon.Store[]): Partial<Record<StoreNoun, daemon.Store[]>> {
  return Object.groupBy(
    stores.filter(({ parentId }) => parentId.length === 0),
    nounOf,
  );
}
