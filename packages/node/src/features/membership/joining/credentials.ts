/**
 * What a node that wants to join, the *newcomer*, shows to a member: a proof that it has an invite, or a recovery
 * phrase (people.md §3, §4). The member sees neither secret.
 *
 * The member answers with an *offer*, which names a role, a place in the log, and a *person* (the group of one user's
 * keys). The newcomer then *enrols*: it signs its own admission, with the invite's key, or with the *recovery key* that
 * its phrase decrypts. The member may lie, for example to make the newcomer one of its own devices. So each `enrol`
 * here checks the offer first, and returns undefined for a forged one.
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
import { boxTag } from "../people/recovery-keys.ts";
import type { Newcomer } from "../people/enrolment.ts";
import { keysOfPhrase, openBox } from "../people/phrase/phrase.ts";
import type { Credentials } from "./request-admission.ts";
import type { Recovering } from "./join-method.ts";
import { enrolByRecoveryKey, enrolByTicket, type Offer } from "./sign-enrolment.ts";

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

/** With the secret, a member could admit anybody. So the member sees only a proof, valid for this newcomer alone. */
export function inviteCredentials(token: InviteToken, newcomer: Newcomer): Credentials {
  const { secret, genesisHash } = token;
  const { signer, phraseKey } = newcomer;
  const proof = proveInvite(secret, { genesisHash, member: signer.publicKey });
  return {
    proof: { secretHash: inviteId(token), proof },
    enrol: async (offer) => enrolWithInvite(token, offer, newcomer),
    // The *tag* is a hash of the public key of the newcomer's phrase. By the tag, the member recognizes a person who
    // has left or was removed, and now asks from a new device.
    phraseTag: phraseKey && boxTag(phraseKey, genesisHash),
  };
}

function enrolWithInvite(token: InviteToken, offer: Offer, newcomer: Newcomer): Offered[] | undefined {
  const invite = inviteSigner(token.secret);
  // Anybody with the invite could make its key agree to belong to any person, so the offer must name the person in the
  // token. An empty person says that the newcomer founds one, and the offer must then name the invite's own key.
  const { person = NOTHING, genesisHash, role } = token;
  const isGenuine =
    equalBytes(offer.person, person.length > 0 ? person : invite.publicKey) &&
    offer.role === role &&
    hasConsented(invite.publicKey, { ...offer, genesisHash, kind: KeyKind.INVITE });
  return isGenuine ? enrolByTicket(invite, offer, newcomer) : undefined;
}

/**
 * The member finds the recovery key by the tag of the phrase, and offers that key's encrypted secret, its *box*, as
 * `sealed`. The member never sees the phrase. Throws `invalid-argument` if the phrase is mistyped.
 *
 * An invite's token states the role, but a phrase does not, so the offered role cannot be checked here. If it is too
 * low, `reconcilePerson` raises it after the first sync.
 */
export function phraseCredentials(
  { phrase, heads }: Recovering,
  genesisHash: Hash,
  newcomer: Newcomer,
): Credentials {
  const keys = keysOfPhrase(phrase);
  return {
    recoveryTag: boxTag(keys.publicKey, genesisHash),
    heads,
    enrol: async (offer) => {
      if (offer.lacksHeads === true) throw new LatticeError("unavailable", LACKS_HEADS);
      // The phrase does not open a forged box, nor that of somebody else's recovery key with a copy of the tag.
      const recovery = openBox(keys, offer.sealed, genesisHash);
      const isGenuine =
        recovery && hasConsented(recovery.publicKey, { ...offer, genesisHash, kind: KeyKind.RECOVERY });
      // `lacksHeads` is only the member's word. So the admission also names the `heads` as its parents, and then counts
      // only in a log that has them.
      return isGenuine ? enrolByRecoveryKey(recovery, { ...offer, heads }, newcomer) : undefined;
    },
  };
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
