/** Stands in for the passkeys of one person's browsers. */
import { concatBytes, sha256, toHex } from "@lattice/model";
import type { Prng } from "../prng.ts";

interface Passkey {
  readonly id: Uint8Array;
  readonly userHandle: Uint8Array;
  readonly isSynced: boolean;
  /** Some managers cannot find a passkey right after its creation. */
  isReadable: boolean;
}

interface Request {
  readonly publicKey: {
    readonly user: { readonly id: Uint8Array };
    readonly allowCredentials: readonly { readonly id: Uint8Array }[];
    readonly extensions: { readonly prf: { readonly eval: { readonly first: Uint8Array } } };
  };
}

/** The flags of Web Authentication: the user is present and verified, and the passkey may be and is backed up. */
const FLAGS = { bound: 0x05, synced: 0x1d };
const FLAGS_AT = 32;

export class PasswordManager {
  readonly #random: Prng;
  #passkeys: Passkey[] = [];
  /** Whether new passkeys outlast the person's devices. */
  syncs = true;
  failsFirstRead = false;

  constructor(random: Prng) {
    this.#random = random;
  }

  get hasPasskey(): boolean {
    return this.#passkeys.length > 0;
  }

  deleteAll(): void {
    this.#passkeys = [];
  }

  loseDevices(): void {
    this.#passkeys = this.#passkeys.filter(({ isSynced }) => isSynced);
  }

  /** Gives this process the globals of a browser with passkeys, until the returned function is called. */
  install(): () => void {
    const globals = {
      location: { hostname: "app.example.org" },
      navigator: {
        credentials: {
          create: async (request: Request) => this.#create(request),
          get: async (request: Request) => this.#get(request),
        },
      },
      PublicKeyCredential: {
        signalUnknownCredential: async ({ credentialId }: { credentialId: string }) => {
          this.#passkeys = this.#passkeys.filter(({ id }) => toHex(id) !== credentialId);
        },
      },
    };
    const real = Object.keys(globals).map((name) => ({
      name,
      descriptor: Object.getOwnPropertyDescriptor(globalThis, name),
    }));
    for (const [name, value] of Object.entries(globals))
      Object.defineProperty(globalThis, name, { value, configurable: true });
    return () => {
      for (const { name, descriptor } of real)
        if (descriptor === undefined) Reflect.deleteProperty(globalThis, name);
        else Object.defineProperty(globalThis, name, descriptor);
    };
  }

  #create(request: Request): object {
    const passkey = {
      id: this.#random.bytes(16),
      userHandle: request.publicKey.user.id,
      isSynced: this.syncs,
      isReadable: !this.failsFirstRead,
    };
    this.#passkeys.push(passkey);
    return credentialOf(passkey, request);
  }

  /** The person chooses their latest passkey. */
  #get(request: Request): object {
    const allowed = request.publicKey.allowCredentials.map(({ id }) => toHex(new Uint8Array(id)));
    const passkey = this.#passkeys.findLast(({ id }) => allowed.length === 0 || allowed.includes(toHex(id)));
    if (passkey?.isReadable === true) return credentialOf(passkey, request);
    if (passkey !== undefined) passkey.isReadable = true;
    throw new DOMException("no passkey was used", "NotAllowedError");
  }
}

function credentialOf({ id, userHandle, isSynced }: Passkey, { publicKey }: Request): object {
  const authenticatorData = new Uint8Array(37).with(FLAGS_AT, isSynced ? FLAGS.synced : FLAGS.bound);
  const first = sha256(concatBytes(id, publicKey.extensions.prf.eval.first));
  return {
    id: toHex(id),
    rawId: id,
    response: { userHandle, authenticatorData },
    getClientExtensionResults: () => ({ prf: { enabled: true, results: { first } } }),
  };
}
