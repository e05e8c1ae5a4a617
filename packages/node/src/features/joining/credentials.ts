/** What a newcomer shows to a member: an invite, or that it has a recovery phrase. */
import { LatticeError, type Hash } from "@lattice/model";
import { inviteId, proveInvite, type InviteToken } from "@lattice/systemstore";
import { boxTag } from "../people/boxes.ts";
import { enrolByInvite, enrolByRecoveryKey, type Newcomer } from "../people/enrolment.ts";
import { loadPhraseCode } from "../people/load-phrase-code.ts";
import type { AskOptions } from "./ask-admins.ts";

const NOTHING = new Uint8Array(0);

/** With the secret, a member could admit anybody. So only admins see it, and only if it is not the seed of a key. */
export function ofInvite(token: InviteToken, newcomer: Newcomer): AskOptions["credentials"] {
  const { secret, genesisHash } = token;
  const member = newcomer.signer.publicKey;
  return ({ isAdmin }) => {
    if (isAdmin && token.isKey !== true) return { secret };
    const proof = { secretHash: inviteId(token), proof: proveInvite(secret, { genesisHash, member }) };
    return { secret, proof, enrol: (offer) => enrolByInvite(secret, { ...offer, genesisHash }, newcomer) };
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
      if (recovery === undefined)
        throw new LatticeError("unavailable", "it has sent a box that the phrase does not open");
      return enrolByRecoveryKey(recovery, { ...offer, genesisHash }, newcomer);
    },
  });
}
