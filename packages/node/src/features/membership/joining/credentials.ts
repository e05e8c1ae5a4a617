/** What a newcomer shows to a member: an invite, or that it has a recovery phrase. */
import { advice, coded, equalBytes, LatticeError, reason, type Hash, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import {
  inviteId,
  inviteSigner,
  KeyKind,
  proveInvite,
  verifyConsent,
  type InviteToken,
  type StoreLink,
} from "@lattice/systemstore";
import { boxTag } from "../people/boxes.ts";
import type { Newcomer } from "../people/enrolment.ts";
import { keysOfPhrase, openBox } from "../people/phrase/phrase.ts";
import type { AskOptions, Credentials } from "./ask-admins.ts";
import { enrolByInvite, enrolByRecoveryKey, enrolByTicket } from "./sign-enrolment.ts";

const NOTHING = new Uint8Array(0);
export const LACKS_HEADS = coded(
  "member-behind",
  {},
  reason`it lacks changes of the members that the link knows, perhaps a removal: use a member that has them, or ${advice("force", "force it")} to accept its older state`,
);
const OUTDATED = "it runs an older Lattice, and must be updated before it can let you in";

/** With the secret, a member could admit anybody. So only admins see it, and only if it is not the seed of a key. */
export function ofInvite(token: InviteToken, newcomer: Newcomer): AskOptions["credentials"] {
  const { secret, genesisHash } = token;
  const member = newcomer.signer.publicKey;
  return ({ isAdmin }) => {
    if (isAdmin && token.isKey !== true) return { secret };
    const proof = { secretHash: inviteId(token), proof: proveInvite(secret, { genesisHash, member }) };
    const enrol: Credentials["enrol"] = async (offer) => {
      const invite = inviteSigner(secret);
      if (token.uses !== undefined && offer.isTicket !== true)
        throw new LatticeError("unavailable", coded("member-outdated", {}, OUTDATED));
      // Every holder of the invite can sign its consent to another person.
      const { person = offer.person } = token;
      if (!equalBytes(offer.person, person.length > 0 ? person : invite.publicKey)) return undefined;
      if (
        offer.role !== token.role ||
        !hasConsented(invite.publicKey, { ...offer, genesisHash, kind: KeyKind.INVITE })
      )
        return undefined;
      return (token.uses === undefined ? enrolByInvite : enrolByTicket)(invite, offer, newcomer);
    };
    const { phraseKey } = newcomer;
    return { secret, proof, enrol, phraseTag: phraseKey && boxTag(phraseKey, genesisHash) };
  };
}

/** Throws `invalid-argument` if the phrase is mistyped. */
export function ofPhrase(
  phrase: string,
  { genesisHash, heads = [] }: Pick<StoreLink, "heads"> & { readonly genesisHash: Hash },
  newcomer: Newcomer,
): AskOptions["credentials"] {
  const keys = keysOfPhrase(phrase);
  return () => ({
    secret: NOTHING,
    recoveryTag: boxTag(keys.publicKey, genesisHash),
    heads,
    enrol: async (offer) => {
      if (offer.lacksHeads === true) throw new LatticeError("unavailable", LACKS_HEADS);
      const recovery = openBox(keys, offer.sealed, genesisHash);
      const isTrue =
        recovery && hasConsented(recovery.publicKey, { ...offer, genesisHash, kind: KeyKind.RECOVERY });
      return isTrue ? enrolByRecoveryKey(recovery, { ...offer, heads }, newcomer) : undefined;
    },
  });
}

/** The newcomer is about to consent to the person of the offer, so the key that admits it must have done so too. */
function hasConsented(
  key: PubKey,
  { genesisHash, person, kind, consent = NOTHING }: sync.Enrol & { genesisHash: Hash; kind: KeyKind },
): boolean {
  return verifyConsent(key, genesisHash, { person, kind, signature: consent });
}
