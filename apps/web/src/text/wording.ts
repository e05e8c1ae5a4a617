/** What users of the page can do about advice. Other advice keeps its neutral words. */
import type { Wording } from "@lattice/model/errors";

export const PAGE_WORDING: Wording = {
  force: "select the checkbox to continue anyway",
  "list-stores": "the page Stores",
  "list-members": "see the tab Members",
  "change-role": "change its role in the tab Members",
  "name-owner": "first make another member an owner in the tab Members",
  export: "download a backup in the tab Settings",
  "choose-export": "a backup that Lattice has written",
  upgrade: "upgrade the store in the tab Settings",
  // The page has no control for this.
  "accept-ahead": 'accept the dates with "lattice store export FILE --accept-ahead"',
};
