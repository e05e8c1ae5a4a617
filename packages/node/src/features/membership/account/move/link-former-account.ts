/**
 * Keeps the account that a device moves out of within reach, so that deleting the new one can destroy it too
 * (accounts.md). The former account gets the new phrase, as each team does, and the new one gets a link to it.
 *
 * Nothing leads the other way: the former phrase may have been found, and must not open the new account.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { includesBytes } from "../../members/key-checks.ts";
import { isKnownPhrase } from "../../people/phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { linkTo } from "../teams/team-listing.ts";

export async function linkFormerAccount(own: OwnAccount, former: Store, signal: AbortSignal): Promise<void> {
  const { people, custody } = own.ports;
  const { phraseKey, formerPhrases } = own.notesOf(former);
  // The links to all accounts before it are passed on. A cut one is not, because it would then count as this device's.
  for (const earlier of formerPhrases)
    if (earlier.link && !earlier.isCut) await noteLink(own, earlier.phraseKey, earlier.link);
  if (phraseKey !== undefined) await noteLink(own, phraseKey, linkToHolders(own, former));

  if (!own.isActive(former) || isKnownPhrase(former, people.newcomer.phraseKey!)) return;
  // The move deletes this copy next. It goes on even if nobody has taken the phrase, and a deletion then reports that.
  if (await people.cover(former)) await custody.catchUp(former, signal);
}

/**
 * The link names the keepers and the devices that stay behind, even those without an address. A deletion concludes from
 * a link without any that the account is gone.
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
