/**
 * Warns that the removal of a device does not reach the person's former accounts (accounts.md).
 *
 * A person who has lost their phrase *moves* each device to a new account. A removed device stays a member of the old
 * one, so it can still read the private rows of the devices that have not moved yet.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { includesBytes } from "../../members/key-checks.ts";
import { devicesInFormerAccounts } from "../leaving/former-links.ts";
import { MOVE_EACH_DEVICE } from "../move/move-warnings.ts";
import type { OwnAccount } from "../own-account.ts";
import { wasRemoved } from "./unwanted-keys.ts";
import type { RemovalPlan } from "./removal-plan.ts";

/** Call this before the teams change, because the removal may take an unmoved device out of them. */
export function unmovedDeviceWarnings(own: OwnAccount, plan: RemovalPlan): Reason[] {
  if (own.notes.formerPhrases.length === 0) return [];
  const teams = own.otherRoots();
  // The account's links to former accounts name their devices. But a move by release 0.5 has noted no link, and a
  // former account may have gained devices since. So the person's devices in the teams count too.
  const ofTeams = teams.flatMap(({ system, author }) => system.devicesOf(author));
  const known = new Map([...ofTeams, ...devicesInFormerAccounts(own)].map((key) => [bytesKey(key), key]));

  const hasMoved = (key: PubKey): boolean => own.rootOrThrow().system.admissionOf(key) !== undefined;
  const isGone = (key: PubKey): boolean =>
    includesBytes(plan.devices, key) || teams.some((team) => wasRemoved(team, key));
  const unmoved = [...known.values()].filter((key) => !hasMoved(key) && !isGone(key));
  if (unmoved.length === 0) return [];

  const devices = unmoved.map((key) => nameIn(teams, key)).join(", ");
  const text = reason`${plan.nameOf(plan.device)} may still read the private rows of ${devices}, which an earlier account of yours holds: ${MOVE_EACH_DEVICE}`;
  return [coded("devices-not-moved", { devices }, text)];
}

function nameIn(teams: readonly Store[], device: PubKey): string {
  return teams.map(({ system }) => system.deviceName(device)).find(Boolean) ?? shortForm(device);
}
