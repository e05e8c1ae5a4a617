/**
 * Gets a secret from a passkey, with the `prf` extension of Web Authentication Level 3. The extension computes the same
 * secret from a fixed input each time. The node uses it to encrypt and decrypt a copy of the account's recovery phrase.
 *
 * No server checks a signature, so the challenge means nothing. The passkey's *user handle* starts with the hash of the
 * account's first write, its genesis, so that a new device learns which account to ask for. Random bytes follow,
 * because a new passkey replaces one with the same handle.
 */
import {
  advice,
  coded,
  concatBytes,
  equalBytes,
  HASH_BYTES,
  LatticeError,
  reason,
  utf8,
} from "@lattice/model";

export interface Passkey {
  /** Names the account. */
  readonly genesisHash: Uint8Array;
  readonly secret: Uint8Array;
  /**
   * Whether the person's other devices can be expected to get the same secret. Otherwise the phrase must be kept too.
   */
  readonly isSynced: boolean;
}

/** All that is needed to ask for one passkey again. It has no secret. */
export interface PasskeyName {
  readonly genesisHash: Uint8Array;
  readonly descriptor: PublicKeyCredentialDescriptor;
}

/** The options of the dialog that the browser shows. */
interface Prompt {
  /** The domain that the passkey belongs to. Default: that of the page. */
  readonly domain: string | undefined;
  readonly signal: AbortSignal | undefined;
}

const RANDOM_BYTES = 16;
const SECRET_BYTES = 32;
/** The position of the byte with the flags in the authenticator data, and two of its bits. */
const FLAGS_AT = 32;
const USER_VERIFIED = 1 << 2;
const BACKED_UP = 1 << 4;
/** The COSE numbers of EdDSA, ES256 and RS256. A passkey must have a key pair, although nothing here uses it. */
const ALGORITHMS = [-8, -7, -257];
/**
 * Another input would give another secret, so this one must never change. The bytes are copied, like those of the user
 * handle, only because the types of the browser's API demand a plain `ArrayBuffer`.
 */
const extensions = { prf: { eval: { first: new Uint8Array(utf8("lattice/passkey/1")) } } };
/** For privacy, browsers do not say whether the user has cancelled or has no passkey. These errors mean either. */
const NO_PASSKEY_ERRORS = ["NotAllowedError", "AbortError", "OperationError"];

/**
 * Creates a passkey that the password manager lists as `name`. It then asks for the new passkey, because only that
 * shows which secret a sign-in will get.
 */
export async function createPasskey(
  genesisHash: Uint8Array,
  name: string,
  prompt: Prompt,
): Promise<Passkey & PasskeyName> {
  const { domain = location.hostname, signal } = prompt;
  const publicKey: PublicKeyCredentialCreationOptions = {
    rp: { id: domain, name: domain },
    user: { id: new Uint8Array(concatBytes(genesisHash, randomBytes())), name, displayName: name },
    challenge: randomBytes(),
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: "public-key", alg })),
    // A new device knows no id to ask for, so the passkey must be discoverable. `residentKey` asks for that, and so
    // does `requireResidentKey`, which is all that older browsers read.
    authenticatorSelection: {
      residentKey: "required",
      requireResidentKey: true,
      userVerification: "required",
    },
    extensions,
  };
  const answer = navigator.credentials.create({ publicKey, ...(signal && { signal }) });
  const created = await credentialFrom(answer, prompt);

  try {
    // Only a clear "no" ends the attempt here. If the browser says nothing, reading the passkey shows whether it works.
    if (created.getClientExtensionResults().prf?.enabled === false) throw unsupported();
    const passkey = await readPasskey({ genesisHash, descriptor: descriptorOf(created) }, prompt);
    // Only some authenticators give the secret at the creation. One whose secret varies is useless.
    const secretAtCreation = secretOf(created);
    if (secretAtCreation && !equalBytes(passkey.secret, secretAtCreation)) throw unsupported();
    return passkey;
  } catch (error) {
    // The new passkey opens nothing, so the password manager should stop offering it. That is only a courtesy: not
    // every browser has the call, and its failure must not replace the error.
    void PublicKeyCredential.signalUnknownCredential?.({ rpId: domain, credentialId: created.id }).catch(
      () => undefined,
    );
    throw error;
  }
}

/**
 * Asks the user for one known passkey. The answer to such a request may lack the user handle, so the `genesisHash` of
 * `name` replaces the one from the answer.
 */
export async function readPasskey(name: PasskeyName, prompt: Prompt): Promise<Passkey & PasskeyName> {
  return { ...(await getAssertion([name.descriptor], prompt)), ...name };
}

/** Lets the user choose among their passkeys for this domain. */
export async function choosePasskey(prompt: Prompt): Promise<Passkey> {
  const passkey = await getAssertion([], prompt);
  // Other apps of the domain make user handles of their own form.
  if (passkey.genesisHash.length === HASH_BYTES) return passkey;
  const text = reason`this passkey belongs to another app: choose another one, or ${advice("give-phrase", "give the phrase")}`;
  throw new LatticeError("not-found", coded("passkey-unknown", {}, text));
}

export function unsupported(cause?: unknown): LatticeError {
  const text =
    "this browser or password manager cannot keep an account in a passkey: use the recovery phrase";
  return new LatticeError("failed-precondition", coded("passkey-unsupported", {}, text), { cause });
}

/** Asks for one of `allowCredentials`, or for any passkey of the domain if that list is empty. */
async function getAssertion(
  allowCredentials: PublicKeyCredentialDescriptor[],
  prompt: Prompt,
): Promise<Passkey> {
  const { domain: rpId = location.hostname, signal } = prompt;
  const publicKey = {
    rpId,
    challenge: randomBytes(),
    allowCredentials,
    userVerification: "required",
    extensions,
  } as const;
  const answer = navigator.credentials.get({ publicKey, ...(signal && { signal }) });
  const credential = await credentialFrom(answer, prompt);

  const { authenticatorData, userHandle } = credential.response as AuthenticatorAssertionResponse;
  const flags = new Uint8Array(authenticatorData)[FLAGS_AT] ?? 0;
  const isUserVerified = (flags & USER_VERIFIED) !== 0;
  const isBackedUp = (flags & BACKED_UP) !== 0;
  const secret = secretOf(credential);
  // The request has required that the user is verified, as by a PIN or a fingerprint. No server checks that the
  // authenticator has done so, so this does.
  if (secret?.length !== SECRET_BYTES || !isUserVerified) throw unsupported();

  const genesisHash = new Uint8Array(userHandle ?? []).slice(0, -RANDOM_BYTES);
  // `cross-platform` means another device, such as a security key or a phone that has scanned a QR code. Its passkey
  // does not count as synced: before iOS 18.4, such a phone computes another secret than it does for its own browser.
  const isOnThisDevice = credential.authenticatorAttachment !== "cross-platform";
  return { genesisHash, secret, isSynced: isOnThisDevice && isBackedUp };
}

/** Waits for the browser's dialog, and turns its errors into those of Lattice. */
async function credentialFrom(
  answer: Promise<Credential | null>,
  { domain, signal }: Prompt,
): Promise<PublicKeyCredential> {
  const credential = await answer.catch((cause: Error) => {
    // An abort by the app also arrives as `AbortError`, and must not pass for the user's choice.
    signal?.throwIfAborted();
    // The browser refuses a domain that the page does not belong to. That is the app's mistake only if it has set one.
    if (cause.name === "SecurityError" && domain !== undefined)
      throw new LatticeError(
        "invalid-argument",
        `passkeyDomain must be ${location.hostname} or a domain above it`,
        { cause },
      );
    if (NO_PASSKEY_ERRORS.includes(cause.name)) return null;
    throw unsupported(cause);
  });
  if (credential !== null) return credential as PublicKeyCredential;

  const text = reason`no passkey was used: ${advice("retry", "try again")}, or use the recovery phrase`;
  throw new LatticeError("permission-denied", coded("passkey-cancelled", {}, text));
}

/** The transports tell the browser where to look for the passkey. Older browsers do not report them. */
function descriptorOf(created: PublicKeyCredential): PublicKeyCredentialDescriptor {
  const response = created.response as AuthenticatorAttestationResponse;
  const transports = response.getTransports?.() as AuthenticatorTransport[];
  return { type: "public-key", id: created.rawId, transports };
}

/**
 * The output of the extension may be a buffer, or a view of a part of one. The result has a buffer with only the
 * secret.
 */
function secretOf(credential: PublicKeyCredential): Uint8Array | undefined {
  const output = credential.getClientExtensionResults().prf?.results?.first;
  if (!ArrayBuffer.isView(output)) return output && new Uint8Array(output);
  return new Uint8Array(output.buffer, output.byteOffset, output.byteLength).slice();
}

function randomBytes(): Uint8Array<ArrayBuffer> {
  return crypto.getRandomValues(new Uint8Array(RANDOM_BYTES));
}
