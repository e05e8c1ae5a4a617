import type { CDPSession } from "playwright-core";

export interface Authenticator {
  passkeyCount(): Promise<number>;
  setBackedUp(isBackedUp: boolean): Promise<void>;
  deletePasskeys(): Promise<void>;
}

/** Gives a tab of Chromium a password manager that syncs its passkeys, and whose user agrees to everything. */
export async function addAuthenticator(
  session: CDPSession,
  { hasPrf }: { hasPrf: boolean },
): Promise<Authenticator> {
  await session.send("WebAuthn.enable");
  const { authenticatorId } = await session.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      transport: "internal",
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      hasPrf,
      defaultBackupEligibility: true,
      defaultBackupState: true,
    },
  });
  const passkeys = async () =>
    (await session.send("WebAuthn.getCredentials", { authenticatorId })).credentials;
  return {
    passkeyCount: async () => (await passkeys()).length,
    async setBackedUp(backupState) {
      for (const { credentialId } of await passkeys())
        await session.send("WebAuthn.setCredentialProperties", {
          authenticatorId,
          credentialId,
          backupState,
        });
    },
    async deletePasskeys() {
      await session.send("WebAuthn.clearCredentials", { authenticatorId });
    },
  };
}
