/** Stands in for a browser's passkeys. The stories behind Caddy use Chromium's own. */
import { createHmac, randomBytes } from "node:crypto";
import { expect, onTestFinished, vi } from "vitest";

interface Request {
  publicKey: { user: { id: Uint8Array }; extensions: { prf: { eval: { first: Uint8Array } } } };
}

export function passwordManager() {
  const manager = {
    passkeys: [] as { id: string; key: Buffer; handle: Uint8Array }[],
    prf: "always" as "always" | "never" | "at sign-in" | "unstable",
    isSynced: true,
    refusesToRead: false,
  };
  const credential = ({ id, key, handle }: (typeof manager.passkeys)[number], input: unknown) => ({
    id,
    rawId: id,
    response: {
      userHandle: handle,
      authenticatorData: new Uint8Array(37).with(32, manager.isSynced ? 0x1d : 0x05),
    },
    getClientExtensionResults: () => ({
      prf: {
        enabled: manager.prf !== "never",
        results: input && {
          first:
            manager.prf === "unstable"
              ? randomBytes(32)
              : createHmac("sha256", key)
                  .update(input as Uint8Array)
                  .digest(),
        },
      },
    }),
  });
  vi.stubGlobal("location", { hostname: "app.example.org" });
  vi.stubGlobal("PublicKeyCredential", {
    signalUnknownCredential: async ({ credentialId }: { credentialId: string }) =>
      (manager.passkeys = manager.passkeys.filter(({ id }) => id !== credentialId)),
  });
  vi.stubGlobal("navigator", {
    credentials: {
      async create({ publicKey }: Request) {
        manager.passkeys.push({ id: crypto.randomUUID(), key: randomBytes(32), handle: publicKey.user.id });
        const input = manager.prf === "at sign-in" ? undefined : publicKey.extensions.prf.eval.first;
        return credential(manager.passkeys.at(-1)!, input);
      },
      async get({ publicKey }: Request) {
        const last = manager.passkeys.at(-1);
        if (last === undefined || manager.refusesToRead) throw new DOMException("", "NotAllowedError");
        // Another input would lock out all passkeys that exist.
        expect(Buffer.from(publicKey.extensions.prf.eval.first).toString()).toBe("lattice/passkey/1");
        return credential(last, publicKey.extensions.prf.eval.first);
      },
    },
  });
  onTestFinished(() => void vi.unstubAllGlobals());
  return manager;
}
