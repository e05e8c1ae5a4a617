/**
 * Writes a *listing* into an account: a note with the name of a team and a link to it, through which the person's other
 * devices and a recovery find the team (accounts.md).
 *
 * A listing is renewed whenever the team changes its keepers or removes somebody. Its link then leads to the present
 * keepers, and lets a recovery refuse a peer that hides the removal.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, equalBytes, type PubKey } from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { LISTED_MEMBERS_MAX } from "../../../../limits.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { revocationsIn } from "../../members/revocations.ts";
import { isCovered, isKnownPhrase } from "../../people/phrases.ts";
import type { OwnAccount } from "../own-account.ts";

/**
 * Adds a team to the account, and the account's phrase to the team. This node then admits `devices` to it in the
 * background.
 */
export async function listTeam(own: OwnAccount, root: Store, devices: readonly PubKey[]): Promise<void> {
  const { people } = own.ports;
  // `cover` gives the phrase a recovery key in the team, which a mere renewal does not do. If the team takes no phrase,
  // it is listed anyway, and a finding says so.
  if (devices.length > 0 && shouldAddPhrase(root, people.newcomer.phraseKey)) await people.cover(root);
  const listing = {
    link: linkTo(own, root),
    name: teamName(root),
    change: latestChangeOf(own, root),
    devices: [...devices],
  };
  await own.write({ oneofKind: "listing", listing });
}

/** A listing without devices only renews the link. It does not bring back a team that the person has left. */
export function renewListing(own: OwnAccount, root: Store): Promise<void> {
  return listTeam(own, root, []);
}

/**
 * Whether a listing that counts leads to the team's present keepers, and knows its latest removal. A listing is cut,
 * and does not count, if the account has removed its author as of an earlier time.
 */
export function isListingCurrent(own: OwnAccount, root: Store): boolean {
  const latest = latestChangeOf(own, root);
  const listings = own.listed(root)?.listings ?? [];
  return listings.some(({ isCut, change }) => !isCut && equalBytes(change, latest));
}

/**
 * A phrase that the team has had and removed may have leaked, so it is not added again. `isKnownPhrase` finds both
 * present and former ones; `isCovered` only settles the usual case first.
 */
function shouldAddPhrase(root: Store, phraseKey: Uint8Array | undefined): boolean {
  return phraseKey !== undefined && !isCovered(root, phraseKey) && !isKnownPhrase(root, phraseKey);
}

/** Returns a link that names all keepers of the team, and then a few members that have an address. */
export function linkTo(own: OwnAccount, root: Store): string {
  const { members, ...link } = decodeStoreLink(own.ports.admissions.link(root))!;
  // An ordinary link has only a few addresses for each peer, as this node knows them. The keepers get those that the
  // team has published instead.
  const keepers = own.encryption.keepers
    .listOf(root)
    .present.map(({ identity, addresses }) => ({ peer: identity, addresses, isKeeper: true }));
  const others = members.filter(({ isKeeper, addresses }) => isKeeper !== true && addresses.length > 0);
  return encodeStoreLink({ ...link, members: [...keepers, ...others.slice(0, LISTED_MEMBERS_MAX)] });
}

/**
 * The id of the team's latest revocation or change of keepers; ids sort by time. It is empty if the team has had
 * neither.
 */
function latestChangeOf(own: OwnAccount, root: Store): Uint8Array {
  let latest: Uint8Array = own.encryption.keepers.listOf(root).changeId ?? new Uint8Array(0);
  for (const { id } of revocationsIn(root.system).values()) if (compareBytes(id, latest) > 0) latest = id;
  return latest;
}
