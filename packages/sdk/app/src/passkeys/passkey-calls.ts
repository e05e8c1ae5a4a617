/** Implements the calls of an account that use a passkey. The page talks to the authenticator, and the node does the rest. */
import type { Argument, CallName, Problem, Reply } from "@lattice/handle";
import { checkOptions, equalBytes } from "@lattice/model";
import type { Account } from "../account/account.ts";
import { invalid } from "../schema/table-schema.ts";
import type { AccountSchema } from "../team.ts";
import type { PasskeyName } from "./authenticator.ts";

type Request = <Name extends CallName>(
  name: Name,
  argument: Argument<Name>,
  signal?: AbortSignal,
) => Promise<Reply<Name>>;

const NOT_SYNCED: Problem = {
  code: "passkey-not-synced",
  text: "this passkey may not work on your other devices: keep the phrase too",
  data: {},
  advice: [{ kind: "confirm-phrase", text: "keep the phrase too" }],
};

export function passkeyCalls(
  account: () => AccountSchema,
  request: Request,
): Pick<Account, "canUsePasskeys" | "addPasskey" | "phraseFromPasskey"> {
  /** One that the keeper has not confirmed. The next attempt goes on with it, so that the user does not collect passkeys. */
  let unconfirmed: PasskeyName | undefined;
  async function findKeeper(): Promise<string> {
    const { keeper } = account();
    if (keeper === undefined)
      throw invalid("passkeys need a keeper: give defineApp the option account.keeper");
    return typeof keeper === "function" ? await keeper() : keeper;
  }
  return {
    canUsePasskeys,
    async addPasskey(options = {}) {
      checkOptions("addPasskey", options, { phrase: "string?", name: "string?" });
      const { phrase, name, signal } = options;
      const [{ createPasskey, readPasskey }, { genesisHash, personName }, keeper] = await Promise.all([
        loadAuthenticator(),
        request("preparePasskey", phrase, signal),
        findKeeper(),
      ]);
      // After a new phrase, the date tells two passkeys of a person apart.
      const label =
        name ||
        `${personName || "Account"} (${new Date().toLocaleString([], { dateStyle: "medium", timeStyle: "short" })})`;
      const earlier = unconfirmed;
      const prompt = { domain: account().passkeyDomain, signal };
      // The user may have deleted that one, so it gets one chance.
      unconfirmed = undefined;
      const { descriptor, ...passkey } = await (earlier && equalBytes(earlier.genesisHash, genesisHash)
        ? readPasskey(earlier, prompt)
        : createPasskey(genesisHash, label, prompt));
      unconfirmed = { genesisHash, descriptor };
      await request("addPasskey", { ...passkey, phrase, keeper }, signal);
      unconfirmed = undefined;
      return passkey.isSynced ? [] : [NOT_SYNCED];
    },
    async phraseFromPasskey({ keeper, signal } = {}) {
      const { choosePasskey } = await loadAuthenticator();
      const passkey = await choosePasskey({ domain: account().passkeyDomain, signal });
      return (
        (await request("openPasskeyHere", passkey, signal)) ??
        (await request("openPasskeyAtKeeper", { ...passkey, keeper: keeper ?? (await findKeeper()) }, signal))
      );
    },
  };
}

async function loadAuthenticator() {
  const { createPasskey, readPasskey, choosePasskey, unsupported } = await import("./authenticator.ts");
  if (!hasWebAuthn()) throw unsupported();
  return { createPasskey, readPasskey, choosePasskey };
}

async function canUsePasskeys(): Promise<boolean> {
  if (!hasWebAuthn()) return false;
  // A browser that does not answer may still have it.
  const capabilities = await PublicKeyCredential.getClientCapabilities?.().catch(() => undefined);
  return capabilities?.["extension:prf"] !== false;
}

/** A passkey belongs to a domain, so a page at an IP address has none. */
function hasWebAuthn(): boolean {
  return "PublicKeyCredential" in globalThis && !/^\[|^[\d.]+$/.test(location.hostname);
}
