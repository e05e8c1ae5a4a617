/** The usual states of a team on one device, for the tables of leaving and signing out. */
import type { TeamFacts } from "../../src/features/membership/account/leaving/leaving-rules.ts";

export const MEMBER: TeamFacts = {
  listing: "present",
  hasUsableCopy: true,
  isActive: true,
  isOutside: false,
  isHandedOver: false,
  hasRecoveryKey: true,
  otherKeys: ["phrase", "device"],
};
export const MISSING: TeamFacts = {
  ...MEMBER,
  hasUsableCopy: false,
  isActive: false,
  hasRecoveryKey: false,
  otherKeys: [],
};
/** The device has yet to be confirmed as out, or the team is destroyed. */
export const ENDING: TeamFacts = { ...MEMBER, isActive: false };
/** The team has removed this device, and the copy still shows the person's other keys. */
export const REMOVED: TeamFacts = { ...ENDING, isOutside: true };
/** The device has left by itself, and the person's phrase has stayed. */
export const STEPPED_DOWN: TeamFacts = { ...REMOVED, isHandedOver: true, otherKeys: ["phrase"] };
