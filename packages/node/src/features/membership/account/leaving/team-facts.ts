/**
 * Reads what leaving-rules.ts needs to know before a person leaves a team: whether the account lists the team, whether
 * this device is still in it, and which other devices and phrases of the person would have to go. Only a member can
 * remove those, and a phrase that the user has lost may have to stay.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Hash, type PubKey } from "@lattice/model";
import { includesBytes } from "../../members/key-checks.ts";
import { presentKeys } from "../../people/grants.ts";
import { usableRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import type { ListedTeam } from "../own/notes.ts";
import { usableCopyOf } from "../teams/team-copies.ts";
import type { TeamFacts } from "./leaving-rules.ts";

export function teamFacts(own: OwnAccount, genesisHash: Hash): TeamFacts {
  const { departures } = own.ports;
  const listed = own.listed({ genesisHash });
  const root = own.storeOf(genesisHash);
  return {
    listing: listingState(listed),
    hasUsableCopy: listed !== undefined && usableCopyOf(own, listed) !== undefined,
    isActive: root !== undefined && own.isActive(root),
    isOutside: root !== undefined && departures.isOutside(root),
    // This device has begun to leave by itself, and members have confirmed that they hold all its writes.
    isHandedOver: root !== undefined && departures.isHandedOver(root),
    // If the person still has a phrase in the team, a removal may have hit only this device.
    hasRecoveryKey: root?.system.recoveryKeyOf(root.author) !== undefined,
    otherKeys: root === undefined ? [] : kindsOfOtherKeys(own, root),
  };
}

function listingState(listed: ListedTeam | undefined): TeamFacts["listing"] {
  if (listed === undefined) return "none";
  return listed.isGone ? "gone" : "present";
}

function kindsOfOtherKeys({ notes }: OwnAccount, root: Store): TeamFacts["otherKeys"] {
  // These are the keys that the account's phrase can sign for, directly or through a former phrase that it opens.
  const usable = usableRecoveryKeys(notes, root);
  return otherKeysIn(root).map((key) => {
    if (root.system.isMember(key)) return "device";
    return includesBytes(usable, key) ? "phrase" : "lost-phrase";
  });
}

/** The present keys of this node's person, except the node's own. Each is a device's or a recovery phrase's. */
export function otherKeysIn({ system, author }: Store): PubKey[] {
  return presentKeys(system, author).filter((key) => !equalBytes(key, author));
}
