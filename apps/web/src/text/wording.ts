/** What users of the page can do about advice. Other advice keeps its neutral words. */
import type { Wording } from "@lattice/model/errors";

export const PAGE_WORDING: Wording = {
  force: "select the checkbox to continue anyway",
  "list-stores": "the page Stores",
  "list-members": "see the tab Members",
  "change-role": "change its role in the tab Members",
  "name-owner": "first make another member an owner in the tab Members",
  // The page has no controls for these.
  export: 'save them with "lattice store export"',
  upgrade: 'run "lattice store upgrade"',
};
