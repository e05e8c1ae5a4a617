/**
 * Gets a secret from a passkey, with the `prf` extension of Web Authentication Level 3.
 *
 * No server checks a signature, so the challenge means nothing. The user handle is the account's genesis hash and random bytes,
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
  readonly genesisHash: Uint8Array;
  readonly secret: Uint8Array;
  readonly isSynced: boolean;
}

/** Names a passkey, and has no secret. */
export interface PasskeyName {
  readonly genesisHash: Uint8Array;
  readonly descriptor: PublicKeyCredentialDescriptor;
}

interface Prompt {
  /** Default: the page's. */
  readonly domain: string | undefined;
  readonly signal: AbortSignal | undefined;
}

const RANDOM_BYTES = 16;
const SECRET_BYTES = 32;
/** In the authenticator data. */
const FLAGS_AT = 32;
const USER_VERIFIED = 1 << 2;
const BACKED_UP = 1 << 4;
/** EdDSA, ES256 and RS256. */
const ALGORITHMS = [-8, -7, -257];
const extensions = { prf: { eval: { first: new Uint8Array(utf8("lattice/passkey/1")) } } };

/** Reads the new passkey back, because only that shows what a sign-in will get. */
export async function createPasskey(
  genesisHash: Uint8Array,
  name: string,
  prompt: Prompt,
): Promise<Passkey & PasskeyName> {
  const { domain = location.hostname, signal } = prompt;
  const publicKey: PublicKeyCredentialCreationOptions = {
    rp: { id: domain, name: domain },
    user: { id: new Uint8Array(concatBytes(genesisHash, random())), name, displayName: name },
    challenge: random(),
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: "public-key", alg })),
    authenticatorSelection: {
      residentKey: "required",
      requireResidentKey: true,
      userVerification: "required",
    },
    extensions,
  };
  const made = await ask(navigator.credentials.create({ publicKey, ...(signal && { signal }) }), prompt);
  try {
    if (made.getClientExtensionResults().prf?.enabled === false) throw unsupported();
    const transports = (
      made.response as AuthenticatorAttestationResponse
    ).getTransports?.() as AuthenticatorTransport[];
    const read = await readPasskey(
      { genesisHash, descriptor: { type: "public-key", id: made.rawId, transports } },
      prompt,
    );
    if (!equalBytes(read.secret, secretOf(made) ?? read.secret)) throw unsupported();
    return read;
  } catch (error) {
    // It opens nothing, so its manager should stop offering it. Not every browser can tell it that.
    void PublicKeyCredential.signalUnknownCredential?.({ rpId: domain, credentialId: made.id }).catch(
      () => undefined,
    );
    throw error;
  }
}

export async function readPasskey(name: PasskeyName, prompt: Prompt): Promise<Passkey & PasskeyName> {
  return { ...(await getAssertion([name.descriptor], prompt)), ...name };
}

/** The user chooses among their passkeys for this domain. */
export async function choosePasskey(prompt: Prompt): Promise<Passkey> {
  const passkey = await getAssertion([], prompt);
  if (passkey.genesisHash.length === HASH_BYTES) return passkey;
  const text = reason`this passkey belongs to another app: choose another one, or ${advice("give-phrase", "give the phrase")}`;
  throw new LatticeError("not-found", coded("passkey-unknown", {}, text));
}

export function unsupported(cause?: unknown): LatticeError {
  const text =
    "this browser or password manager cannot keep an account in a passkey: use the recovery phrase";
  return new LatticeError("failed-precondition", coded("passkey-unsupported", {}, text), { cause });
}

async function getAssertion(
  allowCredentials: PublicKeyCredentialDescriptor[],
  prompt: Prompt,
): Promise<Passkey> {
  const { domain: rpId = location.hostname, signal } = prompt;
  const publicKey = {
    rpId,
    challenge: random(),
    allowCredentials,
    userVerification: "required",
    extensions,
  } as const;
  const found = await ask(navigator.credentials.get({ publicKey, ...(signal && { signal }) }), prompt);
  const { authenticatorData, userHandle } = found.response as AuthenticatorAssertionResponse;
  const flags = new Uint8Array(authenticatorData)[FLAGS_AT] ?? 0;
  const secret = secretOf(found);
  if (secret?.length !== SECRET_BYTES || (flags & USER_VERIFIED) === 0) throw unsupported();
  const genesisHash = new Uint8Array(userHandle ?? []).slice(0, -RANDOM_BYTES);
  // Before iOS 18.4, a phone that has scanned a QR code computes another secret than it does for its own browser.
  const isLocal = found.authenticatorAttachment !== "cross-platform";
  return { genesisHash, secret, isSynced: isLocal && (flags & BACKED_UP) !== 0 };
}

async function ask(
  answer: Promise<Credential | null>,
  { domain, signal }: Prompt,
): Promise<PublicKeyCredential> {
  const credential = await answer.catch((cause: Error) => {
    signal?.throwIfAborted();
    if (cause.name === "SecurityError" && domain !== undefined)
      throw new LatticeError(
        "invalid-argument",
        `passkeyDomain must be ${location.hostname} or a domain above it`,
        { cause },
      );
    // For privacy, browsers do not say whether the user has cancelled or has no passkey.
    if (["NotAllowedError", "AbortError", "OperationError"].includes(cause.name)) return null;
    throw unsupported(cause);
  });
  if (credential !== null) return credential as PublicKeyCredential;
  const text = reason`no passkey was used: ${advice("retry", "try again")}, or use the recovery phrase`;
  throw new LatticeError("permission-denied", coded("passkey-cancelled", {}, text));
}

function secretOf(credential: PublicKeyCredential): Uint8Array | undefined {
  const output = credential.getClientExtensionResults().prf?.results?.first;
  if (!ArrayBuffer.isView(output)) return output && new Uint8Array(output);
  return new Uint8Array(output.buffer, output.byteOffset, output.byteLength).slice();
}

function random(): Uint8Array<ArrayBuffer> {
  return crypto.getRandomValues(new Uint8Array(RANDOM_BYTES));
}
