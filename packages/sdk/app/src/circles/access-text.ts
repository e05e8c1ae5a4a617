/** Words a circle's `access` for its user. */
import type { CircleAccess, KeyHolder } from "./circle-types.ts";

export const NOT_IN_TEAM = "You are no longer in this team.";
const EITHER = new Intl.ListFormat("en", { type: "disjunction" });
/** A phrase that was made while its person was outside the circle lacks the keys of the one before it. */
const ENTER_PHRASE = "enter your recovery phrase (or an earlier one)";
const THEIR_PHRASE = "their recovery phrase (or an earlier one)";
const LOST = "Some entries are lost, because nobody in this team has their key any more.";
const READMIT = "If a former member has it, an admin can readmit them";

export function accessText({ state, waitsFor }: Omit<CircleAccess, "text">, isNamed: boolean): string {
  if (state === "open") return "";
  if (state === "outside") return isNamed ? "You are not in this circle: an admin can add you." : NOT_IN_TEAM;
  if (state === "lost") return `${LOST} ${READMIT}${isNamed ? " and add them to this circle again" : ""}.`;
  return `Some entries are locked: ${remedy(waitsFor)}.`;
}

/** Names only the easiest ways, and one that the user can take alone comes first. */
function remedy(holders: readonly KeyHolder[]): string {
  const inside = holders.filter(({ isInside }) => isInside);
  const devices = inside.filter(({ isPhrase }) => !isPhrase);
  const wait = `wait until ${namesOf(devices)} is online`;
  if (inside.some(({ isPhrase, person }) => isPhrase && person.isMe))
    return devices.length > 0 ? `${ENTER_PHRASE}, or ${wait}` : ENTER_PHRASE;
  // A device that is listed may be gone for good, while its person is online with another one.
  const phrases = inside.filter(({ isPhrase }) => isPhrase);
  if (devices.length > 0)
    return phrases.length > 0 ? `${wait}, or ask ${namesOf(phrases)} to enter ${THEIR_PHRASE}` : wait;
  if (inside.length > 0) return `${namesOf(inside)} must enter ${THEIR_PHRASE}`;
  return `an admin must add ${namesOf(holders)} to this circle again`;
}

function namesOf(holders: readonly KeyHolder[]): string {
  const names = holders.map(({ person }) => (person.isMe ? `your device "${person.device}"` : person.name));
  return EITHER.format(new Set(names));
}
