/**
 * What a newcomer shows to a member when it asks to join: that it has an invite, or a recovery phrase
 * (people.md §3, §4).
 *
 * In a store with people, the newcomer *enrols*: it signs its own admission, with the key of its invite or with the
 * recovery key that its phrase opens. The member first sends an *offer*, which names the person, the role and the place
 * in the log. The member may lie, so each `enrol` here checks the offer. It returns undefined for a forged one.
 *
 * An invite is a plain secret below level 3. From level 3 on, its secret is the seed of a key (`isKey`). From level 4
 * on, that key is a ticket, which has a number of `uses`.
 */
import type { Offered } from "@lattice/kernel";
import { advice, coded, equalBytes, LatticeError, reason, type Hash, type PubKey } from "@lattice/model";
import {
  inviteId,
  inviteSigner,
  KeyKind,
  proveInvite,
  verifyConsent,
  type InviteToken,
} from "@lattice/systemstore";
import { boxTag } from "../people/boxes.ts";
import type { Newcomer } from "../people/enrolment.ts";
import { keysOfPhrase, openBox } from "../people/phrase/phrase.ts";
import type { CredentialsFor } from "./ask-admins.ts";
import type { Recovering } from "./join-method.ts";
import { enrolByInvite, enrolByRecoveryKey, enrolByTicket, type Offer } from "./sign-enrolment.ts";

const NOTHING = new Uint8Array(0);

/**
 * Why a recovery refuses a member, or this node's own copy, if it lacks one of the link's `heads`. Those are the ids of
 * the latest admissions and removals that the link's maker knew.
 */
export const LACKS_HEADS = coded(
  "member-behind",
  {},
  reason`it lacks changes of the members that the link knows, perhaps a removal: use a member that has them, or ${advice("force", "force it")} to accept its older state`,
);
const OUTDATED = "it runs an older Lattice, and must be updated before it can let you in";

/** Returns a function, because the newcomer asks several members, and shows admins more than others. */
export function inviteCredentials(token: InviteToken, newcomer: Newcomer): CredentialsFor {
  const { secret, genesisHash } = token;
  // This is the newcomer's own key. The proof is valid only for it.
  const member = newcomer.signer.publicKey;
  return ({ isAdmin }) => {
    // With the secret, a member could admit anybody. So only admins see it, and only if it is not the seed of a key.
    // The admin then writes the admission, and nothing is enrolled.
    if (isAdmin && token.isKey !== true) return { secret };

    const { phraseKey } = newcomer;
    return {
      // The type requires this field, but `requestJoin` neither sends nor uses it if there is a proof. So `NOTHING`
      // would do as well.
      secret,
      proof: { secretHash: inviteId(token), proof: proveInvite(secret, { genesisHash, member }) },
      enrol: async (offer) => enrolWithInvite(token, offer, newcomer),
      // The *tag* is a hash of the public key of the newcomer's phrase. By it, the member recognizes a former member on
      // a new device.
      phraseTag: phraseKey && boxTag(phraseKey, genesisHash),
    };
  };
}

function enrolWithInvite(token: InviteToken, offer: Offer, newcomer: Newcomer): Offered[] | undefined {
  const invite = inviteSigner(token.secret);
  // A member that does not mark its offer knows no tickets. `unavailable` makes the newcomer ask the next member.
  const isTicket = token.uses !== undefined;
  if (isTicket && offer.isTicket !== true)
    throw new LatticeError("unavailable", coded("member-outdated", {}, OUTDATED));

  // Anybody with the invite could make its key agree to belong to any person, so the offer must name the person in the
  // token. Tokens of older releases name none, so the default skips that comparison. An empty person says that the
  // newcomer founds one, and the offer must then name the invite's own key.
  const { person = offer.person, genesisHash, role } = token;
  const isGenuine =
    equalBytes(offer.person, person.length > 0 ? person : invite.publicKey) &&
    offer.role === role &&
    hasConsented(invite.publicKey, { ...offer, genesisHash, kind: KeyKind.INVITE });
  if (!isGenuine) return undefined;

  return isTicket ? enrolByTicket(invite, offer, newcomer) : enrolByInvite(invite, offer, newcomer);
}

/**
 * The member finds the recovery key by the tag of the phrase, and offers its sealed seed. It never sees the phrase.
 * Throws `invalid-argument` if the phrase is mistyped.
 */
export function phraseCredentials(
  { phrase, heads }: Recovering,
  genesisHash: Hash,
  newcomer: Newcomer,
): CredentialsFor {
  const keys = keysOfPhrase(phrase);
  return () => ({
    // A recovery has no invite, but the field is required.
    secret: NOTHING,
    recoveryTag: boxTag(keys.publicKey, genesisHash),
    heads,
    enrol: async (offer) => {
      if (offer.lacksHeads === true) throw new LatticeError("unavailable", LACKS_HEADS);
      // The phrase does not open a forged box, nor that of somebody else's recovery key with a copy of the tag.
      const recovery = openBox(keys, offer.sealed, genesisHash);
      const isGenuine =
        recovery && hasConsented(recovery.publicKey, { ...offer, genesisHash, kind: KeyKind.RECOVERY });
      // `lacksHeads` is only the member's word. So the admission also cites the `heads`, and then counts only in a log
      // that has them.
      return isGenuine ? enrolByRecoveryKey(recovery, { ...offer, heads }, newcomer) : undefined;
    },
  });
}

/**
 * Whether the key that will admit the newcomer has agreed to belong to the person of the offer. The newcomer is about
 * to agree to that too. Without this check, the member could claim the newcomer as a device of its own.
 */
function hasConsented(
  key: PubKey,
  { genesisHash, person, kind, consent = NOTHING }: Offer & { genesisHash: Hash; kind: KeyKind },
): boolean {
  return verifyConsent(key, genesisHash, { person, kind, signature: consent });
}
