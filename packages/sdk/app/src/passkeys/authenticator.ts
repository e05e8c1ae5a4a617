/**
 * Gets a secret from a passkey, with the `prf` extension of Web Authentication Level 3. The extension computes the same
 * secret from a fixed input each time. The node uses it to encrypt and decrypt a copy of the account's recovery phrase.
 *
 * No server checks a signature, so the challenge means nothing. The passkey's *user handle* starts with the hash of the
 * account's first write, its genesis, so that a new device learns which account to ask for. Random bytes follow,
 * because a new passkey replaces one with the same handle.
 */
import { advice, coded, concatBytes, HASH_BYTES, LatticeError, reason, utf8 } from "@lattice/model";

export interface Passkey {
  /** Names the account. */
  readonly genesisHash: Uint8Array;
  readonly secret: Uint8Array;
  /** Whether the passkey would outlast the loss of the device that holds it. That can change at any time. */
  readonly isBackedUp: boolean;
  /** False for a security key, and for a phone that has scanned a QR code. */
  readonly isOnThisDevice: boolean;
}

export interface PasskeyUser {
  readonly genesisHash: Uint8Array;
  /** The password manager lists the passkey under this name. */
  readonly name: string;
}

/** All that is needed to ask for a passkey that this page has created. */
export interface NewPasskey {
  readonly genesisHash: Uint8Array;
  /** The id in `descriptor`, as base64url. */
  readonly id: string;
  readonly descriptor: PublicKeyCredentialDescriptor;
  /** Only some authenticators give the secret at the creation. */
  readonly secret: Uint8Array | undefined;
}

/** The options of the dialog that the browser shows. */
export interface Prompt {
  /** The domain that the passkey belongs to. Default: that of the page. */
  readonly domain: string | undefined;
  readonly signal: AbortSignal | undefined;
}

const RANDOM_BYTES = 16;
const SECRET_BYTES = 32;
/** The position of the byte with the flags in the authenticator data, and three of its bits. */
const FLAGS_AT = 32;
const USER_VERIFIED = 1 << 2;
const BACKUP_ELIGIBLE = 1 << 3;
const BACKUP_STATE = 1 << 4;
/** The COSE numbers of EdDSA, ES256 and RS256. A passkey must have a key pair, although nothing here uses it. */
const ALGORITHMS = [-8, -7, -257];
/**
 * Another input would give another secret, so this one must never change. The bytes are copied, like those of the user
 * handle, only because the types of the browser's API demand a plain `ArrayBuffer`.
 */
const extensions = { prf: { eval: { first: new Uint8Array(utf8("lattice/passkey/1")) } } };
/**
 * Only these errors say that another attempt cannot work. Any other may pass. For privacy, browsers do not even say
 * whether the user has cancelled or has no passkey.
 */
const UNSUPPORTED_ERRORS = ["NotSupportedError", "ConstraintError", "SecurityError", "TypeError"];

/** Creates a passkey, unless the password manager still has the `earlier` one. It then returns that. */
export async function createPasskey(
  { genesisHash, name }: PasskeyUser,
  earlier: NewPasskey | undefined,
  prompt: Prompt,
): Promise<NewPasskey> {
  const { domain = location.hostname, signal } = prompt;
  const publicKey: PublicKeyCredentialCreationOptions = {
    rp: { id: domain, name: domain },
    user: { id: new Uint8Array(concatBytes(genesisHash, randomBytes())), name, displayName: name },
    challenge: randomBytes(),
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: "public-key", alg })),
    excludeCredentials: earlier ? [earlier.descriptor] : [],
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
  // An authenticator that has an excluded passkey answers with `InvalidStateError`.
  const isExcluded = await answer.then(
    () => false,
    (error: Error) => error.name === "InvalidStateError",
  );
  if (earlier && isExcluded) return earlier;

  const created = await credentialFrom(answer, prompt);
  const passkey = {
    genesisHash,
    id: created.id,
    descriptor: descriptorOf(created),
    secret: secretOf(created),
  };
  // Only a clear "no" ends the attempt here. If the browser says nothing, reading the passkey shows whether it works.
  if (created.getClientExtensionResults().prf?.enabled !== false) return passkey;
  discardPasskey(passkey, prompt);
  throw unsupported();
}

/** Tells the password manager to delete a passkey that opens nothing. Not every browser has the call. */
export function discardPasskey({ id }: NewPasskey, { domain = location.hostname }: Prompt): void {
  void PublicKeyCredential.signalUnknownCredential?.({ rpId: domain, credentialId: id }).catch(
    // This is only a courtesy, whose failure must not replace the caller's error.
    () => undefined,
  );
}

/** Asks the user for one known passkey. Undefined if it answers, but gives no usable secret. */
export async function readPasskey(known: NewPasskey, prompt: Prompt): Promise<Passkey | undefined> {
  const passkey = await getAssertion([known.descriptor], prompt);
  // The answer to a request for a known passkey may lack the user handle.
  return passkey && { ...passkey, genesisHash: known.genesisHash };
}

/** Lets the user choose among their passkeys for this domain. */
export async function choosePasskey(prompt: Prompt): Promise<Passkey> {
  const passkey = await getAssertion([], prompt);
  if (passkey === undefined) throw unsupported();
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

/**
 * Asks for one of `allowCredentials`, or for any passkey of the domain if that list is empty. Undefined if the passkey
 * gives no usable secret.
 */
async function getAssertion(
  allowCredentials: PublicKeyCredentialDescriptor[],
  prompt: Prompt,
): Promise<Passkey | undefined> {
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
  // The specification forbids the state "backed up" for a passkey that is not eligible, so that is not believed.
  const isBackedUp = (flags & BACKUP_ELIGIBLE) !== 0 && (flags & BACKUP_STATE) !== 0;
  const secret = secretOf(credential);
  // The request has required that the user is verified, as by a PIN or a fingerprint. No server checks that the
  // authenticator has done so, so this does.
  if (secret?.length !== SECRET_BYTES || !isUserVerified) return undefined;

  const genesisHash = new Uint8Array(userHandle ?? []).slice(0, -RANDOM_BYTES);
  const isOnThisDevice = credential.authenticatorAttachment !== "cross-platform";
  return { genesisHash, secret, isBackedUp, isOnThisDevice };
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
    if (UNSUPPORTED_ERRORS.includes(cause.name)) throw unsupported(cause);
    return null;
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
