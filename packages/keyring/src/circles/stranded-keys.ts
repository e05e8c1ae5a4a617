/** Finds the keys of a circle that none of its present people seems to have. It opens none, so an outsider can ask. Core. */
import type { PubKey } from "@lattice/model";
import type { keys } from "@lattice/proto";
import type { SystemState } from "@lattice/systemstore";
import { wrapFor } from "../wraps.ts";
import type { CircleView } from "./circle-view.ts";

type Holding = Pick<CircleView, "offers" | "recipients">;

export function opensStrandedKey(identities: readonly PubKey[], view: Holding, system: SystemState): boolean {
  return strandedKeys(view, system).some((key) => hasWrapForAny(key, identities));
}

/** Only a holder sees what a key encloses. So this assumes that it encloses all earlier ones that its author's person has got. */
function strandedKeys({ offers, recipients }: Holding, system: SystemState): keys.Key[] {
  const sources = [...recipients];
  const stranded: keys.Key[] = [];
  for (const offer of offers) {
    const key = offer.read();
    if (!hasWrapForAny(key, sources)) stranded.push(key);
    else if (key.older.length > 0) sources.push(...system.keysOf(offer.author));
  }
  return stranded;
}

export function hasWrapForAny(key: keys.Key, identities: readonly PubKey[]): boolean {
  return identities.some((identity) => wrapFor(key, identity) !== undefined);
}
