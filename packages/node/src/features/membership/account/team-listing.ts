/** Writes a team into the account, and renews its link there (accounts.md). */
import type { Store } from "@lattice/kernel";
import { compareBytes, equalBytes, fromHex, toHex, type Hash, type PubKey } from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { LISTED_MEMBERS_MAX } from "../../../limits.ts";
import { teamName } from "../../../stores/store-name.ts";
import { revocationsIn } from "../members/revocations.ts";
import { isCovered, isKnownPhrase } from "../people/phrases.ts";
import type { OwnAccount } from "./own-account.ts";

/** `devices` are those that this node then admits. Without any, this only renews the link. */
export async function listTeam(own: OwnAccount, root: Store, devices: readonly PubKey[]): Promise<void> {
  const { admissions, people } = own.ports;
  const { phraseKey } = people.newcomer;
  // A phrase that the team has removed may have leaked.
  if (devices.length > 0 && phraseKey && !isCovered(root, phraseKey) && !isKnownPhrase(root, phraseKey))
    await people.cover(root);
  const { members: all, ...link } = decodeStoreLink(admissions.link(root))!;
  const keepers = own.encryption.keepers
    .listOf(root)
    .present.map(({ identity, addresses }) => ({ peer: identity, addresses, isKeeper: true }));
  const others = all.filter(({ isKeeper, addresses }) => isKeeper !== true && addresses.length > 0);
  const listing = {
    link: encodeStoreLink({ ...link, members: [...keepers, ...others.slice(0, LISTED_MEMBERS_MAX)] }),
    name: teamName(root),
    change: changeOf(own, root),
    devices: [...devices],
  };
  await own.write({ oneofKind: "listing", listing });
}

/** Whether a listing leads to the team's present keepers, and knows its latest removal. */
export function isListedAsItIs(own: OwnAccount, root: Store): boolean {
  const now = changeOf(own, root);
  return own.listed(root)?.listings.some(({ isCut, change }) => !isCut && equalBytes(change, now)) === true;
}

function changeOf(own: OwnAccount, root: Store): Uint8Array {
  const { changeId = new Uint8Array(0) } = own.encryption.keepers.listOf(root);
  return revocationsIn(root.system)
    .values()
    .reduce((latest: Uint8Array, { id }) => (compareBytes(id, latest) > 0 ? id : latest), changeId);
}

/** The teams that this node has begun to create or join. It lists them as soon as it is a member, also after a crash. */
export function entering({ ports }: OwnAccount): Hash[] {
  return (
    (ports.inventory.setting("account-entering") ?? "").match(/\w+/g)?.map((hex) => fromHex(hex) as Hash) ??
    []
  );
}

export function setEntering(own: OwnAccount, genesisHash: Hash, isEntering: boolean): Promise<void> {
  const others = entering(own).filter((each) => !equalBytes(each, genesisHash));
  const all = isEntering ? [...others, genesisHash] : others;
  return own.ports.inventory.putSetting("account-entering", all.map((each) => toHex(each)).join());
}

/** This device has taken its person out of a team, or waits for a readmission. */
type Absence = "left" | "asked-back" | "";

export function absenceOf({ ports }: OwnAccount, genesisHash: Hash): Absence {
  return (ports.inventory.setting(`account-absence/${toHex(genesisHash)}`) ?? "") as Absence;
}

export async function setAbsence(own: OwnAccount, genesisHash: Hash, absence: Absence): Promise<void> {
  if (absenceOf(own, genesisHash) === absence) return;
  await keepInvite(own, genesisHash, "");
  await own.ports.inventory.putSetting(`account-absence/${toHex(genesisHash)}`, absence);
}

/** The invite with which this device has asked to come back. Empty if there is none. */
export function keptInvite({ ports }: OwnAccount, genesisHash: Hash): string {
  return ports.inventory.setting(`account-invite/${toHex(genesisHash)}`) ?? "";
}

export async function keepInvite(own: OwnAccount, genesisHash: Hash, invite: string): Promise<void> {
  if (keptInvite(own, genesisHash) !== invite)
    await own.ports.inventory.putSetting(`account-invite/${toHex(genesisHash)}`, invite);
}
