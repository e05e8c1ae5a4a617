import type { Wording } from "@lattice/model";

/** The refusal of a join has no field for advice, and newcomers print its text as it is. */
export const REFUSAL_WORDING: Wording = {
  unarchive: 'run "store unarchive"',
  "invite-to-copy": "an invite to a copy (store copy)",
  "delete-store": 'run "store delete"',
};
