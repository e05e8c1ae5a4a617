import type { Store } from "../../../packages/kernel/src/index.ts";
import { signerFromSeed, systemRandom, type PubKey } from "../../../packages/model/src/index.ts";
import { KeyKind, Role, signConsent } from "../../../packages/systemstore/src/index.ts";

export { KeyKind };

/** Adds a device, a recovery key or a ticket to the person of a store's author, as only nodes do. */
export async function addKey(store: Store, kind: KeyKind): Promise<PubKey> {
  const signer = signerFromSeed(systemRandom.bytes(32));
  const admit = {
    member: signer.publicKey,
    role: Role.WRITER,
    secretHash: new Uint8Array(0),
    name: "",
    consent: signConsent(signer, store.genesisHash, { person: store.roster.person, kind }),
    ...(kind === KeyKind.INVITE && { uses: 1 }),
  };
  await store.submitSystem({ oneofKind: "admit", admit });
  return signer.publicKey;
}
