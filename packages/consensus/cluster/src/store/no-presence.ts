import { LatticeError } from "@lattice/model";
import type { Presence } from "@lattice/store";

function refuse(): never {
  throw new LatticeError("unimplemented", "a cluster has no presence: use a store of a node instead");
}

/** A cluster has no presence: all its clients are one author, and members exchange only the log. */
export const NO_PRESENCE: Presence = { set: refuse, list: () => [], changes: refuse };
