/** What a newcomer shows to a member: an invite, or that it has a recovery phrase. */
import type { Hash, PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import {
  inviteId,
  inviteKey,
  KeyKind,
  proveInvite,
  verifyConsent,
  type InviteToken,
} from "@lattice/systemstore";
import { boxTag } from "../people/boxes.ts";
import { enrolByInvite, enrolByRecoveryKey, type Newcomer } from "../people/enrolment.ts";
import { loadPhraseCode } from "../people/load-phrase-code.ts";
import type { AskOptions, Credentials } from "./ask-admins.ts";

const NOTHING = new Uint8Array(0);

/** With the secret, a member could admit anybody. So only admins see it, and only if it is not the seed of a key. */
export function ofInvite(token: InviteToken, newcomer: Newcomer): AskOptions["credentials"] {
  const { secret, genesisHash } = token;
  const member = newcomer.signer.publicKey;
  return ({ isAdmin }) => {
    if (isAdmin && token.isKey !== true) return { secret };
    const proof = { secretHash: inviteId(token), proof: proveInvite(secret, { genesisHash, member }) };
    const enrol: Credentials["enrol"] = async (offer) =>
      hasConsented(inviteKey(secret), { ...offer, genesisHash, kind: KeyKind.INVITE })
        ? await enrolByInvite(secret, { ...offer, genesisHash }, newcomer)
        : undefined;
    return { secret, proof, enrol };
  };
}

/** Throws `invalid-argument` if the phrase is mistyped. */
export async function ofPhrase(
  phrase: string,
  genesisHash: Hash,
  newcomer: Newcomer,
): Promise<AskOptions["credentials"]> {
  const code = await loadPhraseCode();
  const keys = code.keysOfPhrase(phrase);
  return () => ({
    secret: NOTHING,
    recoveryTag: boxTag(keys.publicKey, genesisHash),
    enrol: async (offer) => {
      const recovery = code.openBox(keys, offer.sealed, genesisHash);
      const isTrue =
        recovery && hasConsented(recovery.publicKey, { ...offer, genesisHash, kind: KeyKind.RECOVERY });
      return isTrue ? enrolByRecoveryKey(recovery, { ...offer, genesisHash }, newcomer) : undefined;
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
