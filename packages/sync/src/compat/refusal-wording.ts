/**
 * The refusal of a join has a code and a text, but no field for advice. Newcomers print the text as it is, so it names the
 * commands that release 0.2 names.
 */
import type { Wording } from "@lattice/model";

export const REFUSAL_WORDING: Wording = {
  unarchive: 'run "store unarchive"',
  "invite-to-copy": "an invite to a copy (store copy)",
  "delete-copy": '"store delete"',
};
