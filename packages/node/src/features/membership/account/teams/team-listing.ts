/**
 * Writes a *listing* into an account: a note with the name of a team and a link to it (accounts.md). The person's other
 * devices find the team through it, and so does a recovery with the phrase.
 *
 * The link names some members, and the team's keepers. It also has the hashes of the team's latest changes of members.
 * A recovery refuses a peer whose copy lacks one of those.
 *
 * Say Ann removes her stolen phone from a team, and later recovers on a new laptop. The phone could offer the laptop a
 * copy from before the removal, but the link's hashes expose that. So a listing is renewed after each removal, and
 * after each change of keepers.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, equalBytes, type PubKey } from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { LISTED_MEMBERS_MAX } from "../../../../limits.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { revocationsIn } from "../../members/revocations.ts";
import { canRecoverWith, isKnownPhrase } from "../../people/add-phrase.ts";
import type { OwnAccount } from "../own-account.ts";

/**
 * Adds a team to the account, and the account's phrase to the team. This node then admits `devices` to it in the
 * background.
 */
export async function listTeam(own: OwnAccount, root: Store, devices: readonly PubKey[]): Promise<void> {
  const { people } = own.ports;
  // A listing without `devices` only renews the link, and adds no phrase. If the team refuses the phrase, it is listed
  // anyway, and the account's status warns of that.
  if (devices.length > 0 && shouldAddPhrase(root, people.phraseKey)) await people.addPhraseTo(root);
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
 * Whether a listing that counts leads to the team's present keepers, and knows its latest removal. A listing is *cut*,
 * and does not count, if its author was removed as of a time before it, as after a theft.
 */
export function isListingCurrent(own: OwnAccount, root: Store): boolean {
  const latest = latestChangeOf(own, root);
  const listings = own.listed(root)?.listings ?? [];
  return listings.some(({ isCut, change }) => !isCut && equalBytes(change, latest));
}

/**
 * A phrase is added only if the team has never had it, because one that was removed may have leaked. `isKnownPhrase`
 * alone decides that. `canRecoverWith`, which says that the phrase has a role now, only answers the usual case sooner.
 */
function shouldAddPhrase(root: Store, phraseKey: Uint8Array | undefined): boolean {
  return phraseKey !== undefined && !canRecoverWith(root, phraseKey) && !isKnownPhrase(root, phraseKey);
}

/** Returns a link that names all keepers of the team, and then a few members that have an address. */
export function linkTo(own: OwnAccount, root: Store): string {
  const { members, ...link } = decodeStoreLink(own.ports.admissions.link(root))!;
  // An ordinary link has only a few addresses for each peer, as this node knows them. For keepers, this link has the
  // addresses that the team has published instead.
  const keepers = own.encryption.keepers
    .listOf(root)
    .present.map(({ identity, addresses }) => ({ peer: identity, addresses, isKeeper: true }));
  const others = members.filter(({ isKeeper, addresses }) => isKeeper !== true && addresses.length > 0);
  // `link` still has the team's genesis, and the hashes of its latest changes of members.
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
