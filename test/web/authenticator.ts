import type { CDPSession } from "playwright-core";

/** Gives a tab of Chromium a password manager that syncs its passkeys, and whose user agrees to everything. */
export async function addAuthenticator(session: CDPSession, { hasPrf }: { hasPrf: boolean }): Promise<void> {
  await session.send("WebAuthn.enable");
  await session.send("WebAuthn.addVirtualAuthenticator", {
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
}
