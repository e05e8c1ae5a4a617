import type { Store } from "@lattice/kernel";
import { coded, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";

/**
 * The warning for a node that *closes* an open invite without having synced. A closing revokes the invite, and lists
 * the uses that this node has seen. Anybody who has just joined through another node is missing there, and is out.
 */
export function unseenJoinsWarning(root: Store): Reason {
  const text =
    "this node could not sync, so closing an invite cuts the joins that it has not seen. If one turns up, this node warns, and you can readmit that member";
  return coded("members-offline", { team: teamName(root) }, text);
}
