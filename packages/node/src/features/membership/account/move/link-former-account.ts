/**
 * Keeps the account that a device moves out of within reach, so that deleting the new one can destroy it too
 * (accounts.md). The former account gets the new recovery phrase, as each team does. The new account gets a note with a
 * link to the former one. Nothing leads the other way: a stranger may have found the former phrase, which must not open
 * the new account.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { includesBytes } from "../../members/key-checks.ts";
import { isKnownPhrase } from "../../people/add-phrase.ts";
import type { OwnAccount } from "../own-account.ts";
import { linkTo } from "../teams/team-listing.ts";

export async function linkFormerAccount(own: OwnAccount, former: Store, signal: AbortSignal): Promise<void> {
  const { people, custody } = own.ports;
  const { phraseKey, formerPhrases } = own.notesOf(former);
  // The links to all earlier accounts are passed on, except *cut* ones: those that a removed device has noted after its
  // theft. A copy by this device would make such a link look trustworthy.
  for (const earlier of formerPhrases)
    if (earlier.link && !earlier.isCut) await noteLink(own, earlier.phraseKey, earlier.link);
  if (phraseKey !== undefined) await noteLink(own, phraseKey, linkToHolders(own, former));

  // Only a member can add the phrase. If the former account has removed it before, it may have leaked, and stays out.
  if (!own.isActive(former) || isKnownPhrase(former, people.phraseKey!)) return;
  // `addPhraseTo` adds the new phrase. The move deletes this copy next, so it syncs now. It goes on even if no peer
  // gets the phrase. A later deletion then warns that it cannot enter the former account.
  if (await people.addPhraseTo(former)) await custody.catchUp(former, signal);
}

/**
 * The link names all that still hold the former account: its keepers and the devices that have not moved. Even devices
 * without an address are named, because a deletion takes an account for gone if its link names nobody.
 */
function linkToHolders(own: OwnAccount, former: Store): string {
  const link = decodeStoreLink(linkTo(own, former))!;
  const named = link.members.map(({ peer }) => peer);
  const unnamed = former.system.memberKeys().filter((key) => !includesBytes(named, key));
  const all = [...link.members, ...unnamed.map((peer) => ({ peer, addresses: [] }))];
  return encodeStoreLink({ ...link, members: all.filter(({ peer }) => !includesBytes(own.devices, peer)) });
}

async function noteLink(own: OwnAccount, phraseKey: Uint8Array, link: string): Promise<void> {
  const isNoted = own.notes.formerPhrases.some(
    (note) => note.link === link && equalBytes(note.phraseKey, phraseKey),
  );
  if (isNoted) return;
  await own.write({
    oneofKind: "formerPhrase",
    formerPhrase: { phraseKey, sealed: new Uint8Array(0), link },
  });
}
