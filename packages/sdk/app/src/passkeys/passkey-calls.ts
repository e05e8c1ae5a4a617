/**
 * Implements the calls of `app.account` that use a passkey. A passkey stands in for the recovery phrase: it gives a
 * secret, and that secret decrypts a copy of the phrase, which the account stores and the app's keeper hands out.
 *
 * Only the page can talk to the authenticator, so it gets the secret here. The node does the rest.
 */
import type { Problem } from "@lattice/handle";
import { checkOptions, equalBytes } from "@lattice/model";
import type { AccountAccess } from "../account/account-access.ts";
import type { Account } from "../account/account.ts";
import { invalid } from "../schema/table-schema.ts";
import type { PasskeyName } from "./authenticator.ts";

const NOT_SYNCED: Problem = {
  code: "passkey-not-synced",
  text: "this passkey may not work on your other devices: keep the phrase too",
  data: {},
  advice: [{ kind: "confirm-phrase", text: "keep the phrase too" }],
};

/** `accountSchema` returns the option `account` of the app, and `request` sends a call to the device's node. */
export function passkeyCalls({
  accountSchema,
  request,
}: AccountAccess): Pick<Account, "canUsePasskeys" | "addPasskey" | "phraseFromPasskey"> {
  /**
   * A passkey that was created, but that the keeper has not confirmed. The next attempt reuses it, so that the user
   * does not collect passkeys.
   */
  let unconfirmed: PasskeyName | undefined;

  async function findKeeper(): Promise<string> {
    // This is the address of the keeper that a new device asks for the encrypted phrase.
    const { keeper } = accountSchema();
    if (keeper === undefined)
      throw invalid("passkeys need a keeper: give defineApp the option account.keeper");
    return typeof keeper === "function" ? await keeper() : keeper;
  }

  return {
    canUsePasskeys,

    async addPasskey(options = {}) {
      checkOptions("addPasskey", options, { phrase: "string?", name: "string?" });
      const { phrase, name, signal } = options;
      // All that can fail without the user comes before the dialog, so that no useless passkey is created.
      // `preparePasskey` throws if the node would lack the phrase. `genesisHash` names the account.
      const [{ createPasskey, readPasskey }, { genesisHash, personName }, keeper] = await Promise.all([
        loadAuthenticator(),
        request("preparePasskey", phrase, signal),
        findKeeper(),
      ]);

      const label = name || defaultLabel(personName);
      const prompt = { domain: accountSchema().passkeyDomain, signal };
      const earlier = unconfirmed;
      // The user may have deleted the earlier passkey, so it gets only one chance.
      unconfirmed = undefined;
      // The device may have moved to another account since the earlier attempt.
      const canReuse = earlier !== undefined && equalBytes(earlier.genesisHash, genesisHash);
      const { descriptor, ...passkey } = canReuse
        ? await readPasskey(earlier, prompt)
        : await createPasskey(genesisHash, label, prompt);

      // The request resolves only when the keeper has given the phrase back for this passkey. If it throws,
      // `unconfirmed` stays set for the next attempt.
      unconfirmed = { genesisHash, descriptor };
      await request("addPasskey", { ...passkey, phrase, keeper }, signal);
      unconfirmed = undefined;
      return passkey.isSynced ? [] : [NOT_SYNCED];
    },

    async phraseFromPasskey({ keeper, signal } = {}) {
      const { choosePasskey } = await loadAuthenticator();
      const passkey = await choosePasskey({ domain: accountSchema().passkeyDomain, signal });
      // A device that has the account also has the encrypted phrase, and needs no keeper.
      return (
        (await request("openPasskeyHere", passkey, signal)) ??
        (await request("openPasskeyAtKeeper", { ...passkey, keeper: keeper ?? (await findKeeper()) }, signal))
      );
    },
  };
}

/**
 * Returns the name that the password manager shows. A person who gets a new phrase needs a new passkey, and the date
 * then tells the two apart.
 */
function defaultLabel(personName: string): string {
  const now = new Date().toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
  return `${personName || "Account"} (${now})`;
}

/**
 * Most visits use no passkey, so that code loads on demand. Throws if this page cannot use passkeys at all. The check
 * comes after the import only because its error is in that file.
 */
async function loadAuthenticator() {
  const { createPasskey, readPasskey, choosePasskey, unsupported } = await import("./authenticator.ts");
  if (!hasWebAuthn()) throw unsupported();
  return { createPasskey, readPasskey, choosePasskey };
}

async function canUsePasskeys(): Promise<boolean> {
  if (!hasWebAuthn()) return false;
  // A browser that does not report its capabilities may still have the extension `prf`, which computes the secret.
  const capabilities = await PublicKeyCredential.getClientCapabilities?.().catch(() => undefined);
  return capabilities?.["extension:prf"] !== false;
}

/** Matches the host name of a page at an IPv6 address, which is in brackets, or at an IPv4 address. */
const IP_ADDRESS = /^\[|^[\d.]+$/;

/** A passkey belongs to a domain, so a page at an IP address cannot have one. */
function hasWebAuthn(): boolean {
  return "PublicKeyCredential" in globalThis && !IP_ADDRESS.test(location.hostname);
}
