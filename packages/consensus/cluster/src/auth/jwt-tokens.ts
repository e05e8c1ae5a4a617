/**
 * JSON Web Tokens (RFC 7519) with etcd's claims: `username`, the `revision` of users and roles, and `exp`. They are
 * not stored, so they survive restarts. Verification is synchronous, because it is part of every request.
 */
import {
  constants,
  createHmac,
  createPrivateKey,
  createPublicKey,
  sign,
  timingSafeEqual,
  verify,
  type KeyObject,
} from "node:crypto";
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { RequestUser } from "../machine/request.ts";
import { TOKEN_TTL_MS, VERIFIED_TOKENS_MAX } from "./limits.ts";

export const JWT_METHODS = [
  ...(["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"] as const),
  ...(["ES256", "ES384", "ES512", "HS256", "HS384", "HS512", "EdDSA"] as const),
] as const;

export type JwtMethod = (typeof JWT_METHODS)[number];

export interface JwtOptions {
  readonly method: JwtMethod;
  /** In PEM format, or the secret of an HS method. Without it, the member accepts tokens but issues none. */
  readonly privateKey?: Uint8Array | undefined;
  /** A key or a certificate in PEM format. */
  readonly publicKey?: Uint8Array | undefined;
  /** Default: 5 minutes. */
  readonly ttlMs?: number | undefined;
}

interface Signer {
  readonly sign: ((text: Buffer) => Buffer) | undefined;
  readonly verify: (text: Buffer, signature: Buffer) => boolean;
}

interface Claims {
  readonly user: RequestUser;
  readonly fromMs: number;
  readonly untilMs: number;
}

const CURVES: Readonly<Record<string, string>> = {
  ES256: "prime256v1",
  ES384: "secp384r1",
  ES512: "secp521r1",
};
const KEY_TYPES: Readonly<Record<string, string>> = { RS: "rsa", PS: "rsa", ES: "ec", Ed: "ed25519" };

/** Throws `invalid-argument` if the keys do not fit the method or each other. */
export function checkJwtOptions(options: JwtOptions): void {
  signerOf(options);
}

export class JwtTokens {
  readonly #method: JwtMethod;
  readonly #ttlMs: number;
  readonly #signer: Signer;
  readonly #now: () => number;
  /** Oldest first. */
  readonly #verified = new Map<string, Claims>();

  /** `now` returns milliseconds since 1970. */
  constructor(options: JwtOptions, now: () => number = Date.now) {
    this.#method = options.method;
    this.#ttlMs = options.ttlMs ?? TOKEN_TTL_MS;
    this.#signer = signerOf(options);
    this.#now = now;
  }

  /** Throws etcd's error if this member has no private key. */
  sign({ name: username, authRevision: revision }: RequestUser): string {
    if (this.#signer.sign === undefined) {
      throw new EtcdError(GrpcCode.UNKNOWN, "auth: token signing attempted with verify-only key");
    }
    const exp = Math.floor((this.#now() + this.#ttlMs) / 1000);
    const text = `${encodePart({ alg: this.#method, typ: "JWT" })}.${encodePart({ exp, revision, username })}`;
    return `${text}.${this.#signer.sign(Buffer.from(text)).toString("base64url")}`;
  }

  /** Returns undefined if the token is invalid or has expired. */
  verify(token: string): RequestUser | undefined {
    const claims = this.#verified.get(token) ?? this.#verifyAndRemember(token);
    const now = this.#now();
    return claims !== undefined && claims.fromMs <= now && now < claims.untilMs ? claims.user : undefined;
  }

  #verifyAndRemember(token: string): Claims | undefined {
    const [, header, payload, signature] = /^([\w-]+)\.([\w-]+)\.([\w-]+)$/.exec(token) ?? [];
    if (signature === undefined || decodePart(header!)["alg"] !== this.#method) return undefined;
    const signed = Buffer.from(`${header}.${payload}`);
    if (!this.#signer.verify(signed, Buffer.from(signature, "base64url"))) return undefined;
    const claims = claimsOf(decodePart(payload!));
    if (claims === undefined) return undefined;
    if (this.#verified.size >= VERIFIED_TOKENS_MAX)
      this.#verified.delete(this.#verified.keys().next().value!);
    this.#verified.set(token, claims);
    return claims;
  }
}

function claimsOf({
  username,
  revision,
  nbf = 0,
  exp = Infinity,
}: Record<string, unknown>): Claims | undefined {
  if (typeof username !== "string" || username === "") return undefined;
  if (typeof revision !== "number" || revision < 0) return undefined;
  if (typeof nbf !== "number" || typeof exp !== "number") return undefined;
  const user = { name: username, authRevision: Math.floor(revision) };
  return { user, fromMs: nbf * 1000, untilMs: exp * 1000 };
}

function encodePart(part: object): string {
  return Buffer.from(JSON.stringify(part)).toString("base64url");
}

/** An invalid part has no fields. */
function decodePart(text: string): Record<string, unknown> {
  try {
    return (JSON.parse(Buffer.from(text, "base64url").toString()) as Record<string, unknown> | null) ?? {};
  } catch {
    return {};
  }
}

function signerOf(options: JwtOptions): Signer {
  return options.method.startsWith("HS") ? secretSigner(options) : keyPairSigner(options);
}

function secretSigner({ method, privateKey }: JwtOptions): Signer {
  if (privateKey === undefined || privateKey.length === 0)
    throw invalid(`${method} needs a secret in priv-key`);
  const mac = (text: Buffer): Buffer =>
    createHmac(`sha${method.slice(2)}`, privateKey)
      .update(text)
      .digest();
  return {
    sign: mac,
    verify: (text, signature) => {
      const expected = mac(text);
      return signature.length === expected.length && timingSafeEqual(signature, expected);
    },
  };
}

function keyPairSigner(options: JwtOptions): Signer {
  const { method } = options;
  const { privateKey, publicKey } = keyPairOf(options);
  const hash = method === "EdDSA" ? null : `sha${method.slice(2)}`;
  const form = method.startsWith("PS")
    ? { padding: constants.RSA_PKCS1_PSS_PADDING }
    : { dsaEncoding: "ieee-p1363" as const };
  const saltLength = constants.RSA_PSS_SALTLEN_DIGEST;
  return {
    sign: privateKey && ((text) => sign(hash, text, { key: privateKey, ...form, saltLength })),
    verify: (text, signature) => verify(hash, text, { key: publicKey, ...form }, signature),
  };
}

function keyPairOf(options: JwtOptions): { privateKey: KeyObject | undefined; publicKey: KeyObject } {
  const { method } = options;
  const privateKey = readKey("priv-key", options.privateKey, createPrivateKey);
  const given = readKey("pub-key", options.publicKey, createPublicKey);
  const publicKey = privateKey === undefined ? given : createPublicKey(privateKey);
  if (publicKey === undefined) throw invalid(`${method} needs priv-key or pub-key`);
  const type = KEY_TYPES[method.slice(0, 2)];
  const curve = CURVES[method];
  const fits = (key: KeyObject): boolean =>
    key.asymmetricKeyType === type && key.asymmetricKeyDetails?.namedCurve === curve;
  if (!fits(publicKey)) throw invalid(`${method} needs a key of type ${curve ?? type}`);
  if (given !== undefined && !(fits(given) && given.equals(publicKey))) {
    throw invalid("pub-key does not belong to priv-key");
  }
  return { privateKey, publicKey };
}

function readKey(
  name: string,
  bytes: Uint8Array | undefined,
  create: (pem: Buffer) => KeyObject,
): KeyObject | undefined {
  try {
    return bytes && create(Buffer.from(bytes));
  } catch {
    throw invalid(`${name} must be such a key in PEM format, without a passphrase`);
  }
}

function invalid(text: string): LatticeError {
  return new LatticeError("invalid-argument", `the keys for tokens cannot be used: ${text}`);
}
