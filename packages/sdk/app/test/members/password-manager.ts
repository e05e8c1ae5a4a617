/** Stands in for a browser's passkeys. The stories behind Caddy use Chromium's own. */
import { createHmac, randomBytes } from "node:crypto";
import { expect, onTestFinished, vi } from "vitest";

interface Request {
  publicKey: {
    user: { id: Uint8Array };
    allowCredentials?: { id: string }[];
    excludeCredentials?: { id: string }[];
    extensions: { prf: { eval: { first: Uint8Array } } };
  };
}

/** The flags of the authenticator data. Each says that the user is present and verified. */
const FLAGS = {
  done: 0x1d,
  "not yet": 0x0d,
  never: 0x05,
  /** Backed up, but not eligible for that. */
  invalid: 0x15,
};

export function passwordManager() {
  const manager = {
    passkeys: [] as { id: string; key: Buffer; handle: Uint8Array }[],
    prf: "always" as "always" | "never" | "at sign-in" | "unstable",
    backup: "done" as keyof typeof FLAGS,
    attachment: "platform" as "platform" | "cross-platform",
    /** The name of the error with which each read fails. */
    readError: undefined as string | undefined,
    readCount: 0,
  };
  const credential = ({ id, key, handle }: (typeof manager.passkeys)[number], input: unknown) => ({
    id,
    rawId: id,
    authenticatorAttachment: manager.attachment,
    response: {
      userHandle: handle,
      authenticatorData: new Uint8Array(37).with(32, FLAGS[manager.backup]),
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
  const among = (descriptors: readonly { id: string }[]) =>
    manager.passkeys.filter((passkey) => descriptors.some(({ id }) => id === passkey.id));
  vi.stubGlobal("location", { hostname: "app.example.org" });
  vi.stubGlobal("PublicKeyCredential", {
    signalUnknownCredential: async ({ credentialId }: { credentialId: string }) =>
      (manager.passkeys = manager.passkeys.filter(({ id }) => id !== credentialId)),
  });
  vi.stubGlobal("navigator", {
    credentials: {
      async create({ publicKey }: Request) {
        if (among(publicKey.excludeCredentials ?? []).length > 0)
          throw new DOMException("", "InvalidStateError");
        manager.passkeys.push({ id: crypto.randomUUID(), key: randomBytes(32), handle: publicKey.user.id });
        const input = manager.prf === "at sign-in" ? undefined : publicKey.extensions.prf.eval.first;
        return credential(manager.passkeys.at(-1)!, input);
      },
      async get({ publicKey }: Request) {
        manager.readCount += 1;
        if (manager.readError !== undefined) throw new DOMException("", manager.readError);
        const { allowCredentials = [] } = publicKey;
        const last = (allowCredentials.length > 0 ? among(allowCredentials) : manager.passkeys).at(-1);
        if (last === undefined) throw new DOMException("", "NotAllowedError");
        // Another input would lock out all passkeys that exist.
        expect(Buffer.from(publicKey.extensions.prf.eval.first).toString()).toBe("lattice/passkey/1");
        return credential(last, publicKey.extensions.prf.eval.first);
      },
    },
  });
  onTestFinished(() => void vi.unstubAllGlobals());
  return manager;
}
