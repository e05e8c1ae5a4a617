/**
 * What users of the page can do about advice. The words replace a part of the node's sentence, so they keep its
 * grammar. Other advice keeps its neutral words, which name no command.
 */
import type { Wording } from "@lattice/model/errors";
import { shellWord } from "@lattice/model/internal/untrusted-text";

/** The inspector of an app has only these controls, and no command beside it. */
export const INSPECTOR_WORDING: Wording = {
  force: "select the checkbox to continue anyway",
  "list-stores": "the sidebar",
  "show-history": "the tab Activity",
  "list-members": "see the tab Members",
  "list-invites": "see the open invites under Members",
  "change-role": "change its role under Members",
  "name-owner": "first make another member an owner under Members",
  readmit: "readmit it under Members",
  "readmit-or-revoke": "readmit or remove it under Members",
  leave: "leave the store under Members",
  "diagnose-sync": "check the sync under Members",
  "remove-device": (device) => `remove ${device === "" ? "the device" : `"${device}"`} under Members`,
  "give-phrase": "enter your recovery phrase",
  "list-keepers": "the keepers under Settings",
};

export const PAGE_WORDING: Wording = {
  ...INSPECTOR_WORDING,

  invite: "invite another under Members",
  "make-link": 'send the "Link for returning members" from its tab Members',

  "add-device": 'choose "Add a device" under Members',
  recover: "import the backup again with your recovery phrase",
  "create-phrase": "set up a recovery phrase under You on the home page",

  "confirm-phrase": "write it down under You on the home page",
  "save-account": "choose “Save my account” under You on the home page",
  "link-device": "choose “Link a device” under You on the home page",
  "recover-account": "choose “Join” in the sidebar and recover with your phrase",
  // The page has no controls for these.
  "remove-from-account": (device) =>
    `run "lattice account remove-device${device && ` ${shellWord(device)}`}"`,
  "restore-account": 'run "lattice account restore DIR" with a backup',
  "delete-account": 'run "lattice account delete"',
  "bring-teams":
    'run "lattice account join LINK --bring-teams" or "lattice account recover ADDRESS --bring-teams"',
  "check-phrase": 'run "lattice account phrase --phrase"',
  "new-phrase": 'run "lattice account new-phrase"',
  "keep-account": 'run "lattice account save --keeper TOKEN"',
  "leave-team": 'run "lattice team leave TEAM"',
  "copy-store": 'make a copy with "lattice team copy TEAM NAME" or "lattice store copy NAME"',

  "add-keeper": "add a keeper's token under Settings",

  export: "download a backup under Settings",
  "choose-export": "a backup that Lattice has written",
  import: "import a backup under Settings",
  upgrade: "upgrade the store under Settings",
  "accept-changes": 'run "lattice store upgrade --accept-changes"',
  unarchive: (store) => `unarchive ${store === "" ? "it" : `"${store}"`} under Settings`,
  destroy: (team) => `destroy ${team === "" ? "the store" : `"${team}"`} under Settings`,
  "delete-store": "delete this copy under Settings",
  "end-root": "leave it under Members, or destroy it under Settings,",
  "choose-children": "choose its child stores under Settings",
  "fetch-children": "fetch the missing stores under Settings",
  "list-files": "the files under Settings",
  "free-files": "by freeing the space of files under Settings",
  verify: "verify the store under Settings, Advanced",
  rebuild: "rebuild the store under Settings, Advanced",
  // The page has no control for this.
  "accept-ahead": 'accept the dates with "lattice store export FILE --accept-ahead"',
};
