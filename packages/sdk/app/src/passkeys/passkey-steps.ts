/**
 * The steps of the calls that use a passkey. A passkey stands in for the recovery phrase: it gives a secret, and that
 * secret decrypts a copy of the phrase, which the account stores and the app's keeper hands out.
 *
 * Only the page can talk to the authenticator, so it gets the secret here. The node does the rest.
 */
import { problemOf, type Problem } from "@lattice/handle";
import { advice, advises, coded, LatticeError, reason, reasonOf } from "@lattice/model";
import type { AccountAccess } from "../account/account-access.ts";
import type { Account } from "../account/account.ts";
import { invalid } from "../schema/table-schema.ts";
import { choosePasskey, unsupported, type Prompt } from "./authenticator.ts";
import { hasWebAuthn } from "./has-web-authn.ts";
import { PasskeyMaker } from "./passkey-maker.ts";

const NOT_SYNCED: Problem = {
  code: "passkey-not-synced",
  text: "this passkey may not work on your other devices: keep the phrase too",
  data: {},
  advice: [{ kind: "confirm-phrase", text: "keep the phrase too" }],
};

/** Each app has one, which remembers an unfinished passkey between the calls. */
const makers = new WeakMap<AccountAccess, PasskeyMaker>();

export async function addPasskey(
  access: AccountAccess,
  options: Parameters<Account["addPasskey"]>[0] = {},
): Promise<Problem[]> {
  const { phrase, name, signal } = options;
  const prompt = promptOf(access, signal);
  // All that can fail without the user comes before the dialog, so that no useless passkey is created.
  // `preparePasskey` throws if the node would lack the phrase. `genesisHash` names the account.
  const [{ genesisHash, personName }, keeper] = await Promise.all([
    access.request("preparePasskey", phrase, signal),
    findKeeper(access),
  ]);

  const maker = makers.get(access) ?? new PasskeyMaker();
  makers.set(access, maker);
  const passkey = await maker.make({ genesisHash, name: name || defaultLabel(personName) }, prompt);
  // A phone that has scanned a QR code does not count: before iOS 18.4, it computes another secret than it does for its
  // own browser.
  const isSynced = passkey.isBackedUp && passkey.isOnThisDevice;
  // The request resolves only when the keeper has given the phrase back for this passkey.
  await access.request(
    "addPasskey",
    { genesisHash, secret: passkey.secret, isSynced, phrase, keeper },
    signal,
  );
  maker.finish();
  return isSynced ? [] : [NOT_SYNCED];
}

export async function phraseFromPasskey(
  access: AccountAccess,
  { keeper, ofThisAccount, signal }: Parameters<Account["phraseFromPasskey"]>[0] = {},
): Promise<string> {
  const { request } = access;
  const { genesisHash, secret, isBackedUp } = await choosePasskey(promptOf(access, signal));
  // A passkey that is backed up outlasts its device, and the same kind of prompt then gets the same secret again.
  const passkey = { genesisHash, secret, isSynced: isBackedUp };
  // A device that has the account also has the encrypted phrase, and needs no keeper.
  const phrase =
    (await request("openPasskeyHere", passkey, signal)) ??
    (await request(
      "openPasskeyAtKeeper",
      { ...passkey, keeper: keeper ?? (await findKeeper(access)) },
      signal,
    ));
  // This request changes nothing, and throws unless the phrase is that of the device's account.
  if (ofThisAccount) await request("preparePasskey", phrase, signal);
  return phrase;
}

/**
 * Reads a passkey for a sign-out that the node has refused, because only a read shows that the user has not deleted it.
 * If this page or its password manager cannot do that, the `refusal` stands, which asks for the words.
 */
export async function phraseForSignOut(
  access: AccountAccess,
  refusal: unknown,
  signal: AbortSignal | undefined,
): Promise<string> {
  try {
    return await phraseFromPasskey(access, { ofThisAccount: true, signal });
  } catch (cause) {
    if (signal?.aborted === true) throw cause;
    throw problemOf(cause).code === "passkey-unsupported" ? refusal : withOtherWaysOut(cause);
  }
}

/** The words and `force` can sign out, whatever has gone wrong with the passkey. So the error advises both. */
function withOtherWaysOut(cause: unknown): LatticeError {
  const givePhrase = advice("give-phrase", "give the phrase");
  const force = advice("force", "force it");
  const { code } = problemOf(cause);
  if (code === "passkey-cancelled") {
    const text = reason`no passkey was used, and you need one or the phrase to come back: ${advice("retry", "try again")}, ${givePhrase}, or ${force}`;
    return new LatticeError("permission-denied", coded(code, {}, text), { cause });
  }
  const text = advises(cause, "give-phrase")
    ? reason`${reasonOf(cause)}, or ${force}`
    : reason`${reasonOf(cause)}; to sign out without this passkey, ${givePhrase}, or ${force}`;
  return new LatticeError(LatticeError.from(cause).code, text, { cause });
}

/** Throws if this page cannot use passkeys at all. */
function promptOf({ accountSchema }: AccountAccess, signal: AbortSignal | undefined): Prompt {
  if (!hasWebAuthn()) throw unsupported();
  return { domain: accountSchema().passkeyDomain, signal };
}

/** Returns the address of the keeper that a new device asks for the encrypted phrase. */
async function findKeeper({ accountSchema }: AccountAccess): Promise<string> {
  const { keeper } = accountSchema();
  if (keeper === undefined) throw invalid("passkeys need a keeper: give defineApp the option account.keeper");
  return typeof keeper === "function" ? await keeper() : keeper;
}

/**
 * Returns the name that the password manager shows. A person who gets a new phrase needs a new passkey, and the date
 * then tells the two apart.
 */
function defaultLabel(personName: string): string {
  const now = new Date().toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
  return `${personName || "Account"} (${now})`;
}
