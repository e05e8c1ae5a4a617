/** The calls of `app.account` that use a passkey. Most visits use none, so their steps load on demand. */
import type { AccountAccess } from "../account/account-access.ts";
import type { Account } from "../account/account.ts";
import { hasWebAuthn } from "./has-web-authn.ts";

export function passkeyCalls(
  access: AccountAccess,
): Pick<Account, "canUsePasskeys" | "addPasskey" | "phraseFromPasskey"> {
  return {
    canUsePasskeys,

    async addPasskey(options) {
      const { addPasskey } = await import("./passkey-steps.ts");
      return await addPasskey(access, options);
    },

    async phraseFromPasskey(options) {
      const { phraseFromPasskey } = await import("./passkey-steps.ts");
      return await phraseFromPasskey(access, options);
    },
  };
}

async function canUsePasskeys(): Promise<boolean> {
  if (!hasWebAuthn()) return false;
  // A browser that does not report its capabilities may still have the extension `prf`, which computes the secret.
  const capabilities = await PublicKeyCredential.getClientCapabilities?.().catch(() => undefined);
  return capabilities?.["extension:prf"] !== false;
}
