/** Only a page can use a passkey, so these calls are not in the table of operations. */
import type { Hash } from "@lattice/model";
import type { Handlers, PasskeySecret } from "../calls.ts";
import type { Host } from "./host.ts";

export function passkeyHandlers({ node }: Host) {
  const account = async () => {
    await node.whenAllReopened();
    return await node.account();
  };
  const passkeyOf = ({ genesisHash, secret, isSynced }: PasskeySecret) => ({
    genesisHash: genesisHash as Hash,
    secret,
    isSynced,
  });
  return {
    preparePasskey: async (phrase) => (await account()).passkeys.prepare(phrase),
    addPasskey: async (request, signal) =>
      await (await account()).passkeys.add(passkeyOf(request), { ...request, signal }),
    openPasskeyHere: async (request) => await (await account()).passkeys.openHere(passkeyOf(request)),
    openPasskeyAtKeeper: async (request, signal) =>
      await (await account()).passkeys.openAtKeeper(passkeyOf(request), { ...request, signal }),
  } satisfies Partial<Handlers>;
}
