/**
 * What one device remembers across restarts about the teams of its account:
 *
 *   - which it is creating or joining,
 *   - which its person is out of, and the invites with which it has asked to come back,
 *   - which it has recovered from a keeper that had lost writes.
 *
 * Unlike the account's notes, these settings are not shared with other devices. A setting without a value is stored as
 * an empty text. Each team is named by its genesis hash.
 */
import { equalBytes, fromHex, toHex, type Hash } from "@lattice/model";
import type { Inventory } from "../../../../stores/inventory.ts";

/** Its value is a list of genesis hashes in hex, separated by commas. */
const ENTERING = "account-entering";

/** Why the person is out of a team. In each case, the device fetches the team again when the person is back in. */
type Absence =
  /** This device has taken the person out. */
  | "left"
  /** This device has tried to enter with the recovery phrase, and was told that the person is a former member. */
  | "refused"
  /** This device has asked to come back, and waits for an admin. */
  | "asked-back";

/**
 * The teams that this device has begun to create or join. A background task lists each in the account once the device
 * is a member, also after a crash.
 */
export function enteringTeams(inventory: Inventory): Hash[] {
  // Unlike `split`, this finds nothing in an empty text.
  const hexes = inventory.setting(ENTERING)?.match(/\w+/g) ?? [];
  return hexes.map((hex) => fromHex(hex) as Hash);
}

export function setEntering(inventory: Inventory, genesisHash: Hash, isEntering: boolean): Promise<void> {
  const others = enteringTeams(inventory).filter((each) => !equalBytes(each, genesisHash));
  const all = isEntering ? [...others, genesisHash] : others;
  return inventory.putSetting(ENTERING, all.map((each) => toHex(each)).join());
}

export function clearEntering(inventory: Inventory): Promise<void> {
  return inventory.putSetting(ENTERING, "");
}

export function absenceFrom(inventory: Inventory, team: Hash): Absence | undefined {
  return (inventory.setting(absenceSetting(team)) || undefined) as Absence | undefined;
}

/** Whether the team has last told this device that its whole person is a former member. */
export function isPersonOut(inventory: Inventory, team: Hash): boolean {
  const absence = absenceFrom(inventory, team);
  return absence === "refused" || absence === "asked-back";
}

/**
 * A kept invite belongs to one absence, so any change of the absence drops the invite. Nothing is written without a
 * change, because a background task clears the absence of each team in every run.
 */
export async function setAbsence(
  inventory: Inventory,
  team: Hash,
  absence: Absence | undefined,
): Promise<void> {
  if (absenceFrom(inventory, team) === absence) return;
  await setKeptInvite(inventory, team, undefined);
  await inventory.putSetting(absenceSetting(team), absence ?? "");
}

/**
 * The invite with which this device has asked to come back. Only an admin can readmit a former member, so the device
 * repeats its request with this invite until one answers.
 */
export function keptInvite(inventory: Inventory, team: Hash): string | undefined {
  return inventory.setting(inviteSetting(team)) || undefined;
}

/** The caller must set the absence first, because changing that drops the invite. */
export async function setKeptInvite(
  inventory: Inventory,
  team: Hash,
  invite: string | undefined,
): Promise<void> {
  if (keptInvite(inventory, team) !== invite) await inventory.putSetting(inviteSetting(team), invite ?? "");
}

/**
 * Whether the keeper from which this device has recovered the team said that it had lost writes, as in a restore. It
 * may have lost the person's removal too, so no keeper can confirm their role.
 */
export function cameFromLossyKeeper(inventory: Inventory, team: Hash): boolean {
  return Boolean(inventory.setting(lossSetting(team)));
}

export function noteLossyKeeper(inventory: Inventory, team: Hash): Promise<void> {
  return inventory.putSetting(lossSetting(team), "yes");
}

function lossSetting(team: Hash): string {
  return `account-keeper-loss/${toHex(team)}`;
}

function absenceSetting(team: Hash): string {
  return `account-absence/${toHex(team)}`;
}

function inviteSetting(team: Hash): string {
  return `account-invite/${toHex(team)}`;
}
