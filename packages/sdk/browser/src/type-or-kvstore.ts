import { checkCalledType, type CalledType } from "@lattice/handle";
import { kvstore } from "@lattice/kvstore";
import type { StoreType } from "@lattice/store";

/** The store type of a call in a page, where the default is `kvstore`. */
export function typeOrKvstore<Client>(type: CalledType<Client> | undefined): CalledType<Client> {
  if (type === undefined) return kvstore as StoreType as StoreType<Client>;
  checkCalledType(type);
  return type;
}
