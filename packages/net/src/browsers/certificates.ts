/**
 * The self-signed certificates of the gateways, which pages know by their hashes. They follow from the node's seed and the
 * date, so they survive restarts without a file, and the next one is known in advance. Pure.
 */
import { createHash, createPrivateKey, createPublicKey, hkdfSync, X509Certificate } from "node:crypto";
import { p256 } from "@noble/curves/nist.js";
import { CERTIFICATE_PERIOD_MS, CERTIFICATE_SLACK_MS } from "../limits.ts";

export interface Certificate {
  readonly pem: string;
  readonly privateKey: string;
  /** Its multihash, as it appears in an address. */
  readonly certhash: string;
}

const TAGS = {
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  text: 0x0c,
  shortTime: 0x17,
  longTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  version: 0xa0,
  extensions: 0xa3,
} as const;
const ECDSA_WITH_SHA256 = der("sequence", der("oid", Buffer.from("2a8648ce3d040302", "hex")));
const COMMON_NAME = der("oid", Buffer.from("550403", "hex"));
const NAME = der("sequence", der("set", der("sequence", COMMON_NAME, der("text", Buffer.from("gateway")))));
const BASIC_CONSTRAINTS = der("oid", Buffer.from("551d13", "hex"));
/** Chromium refuses a certificate without extensions. This one says that it is not an authority. */
const EXTENSIONS = der(
  "extensions",
  der("sequence", der("sequence", BASIC_CONSTRAINTS, der("octets", der("sequence")))),
);
const SHA256_MULTIHASH = Buffer.of(0x12, 32);

export function periodAt(timeMs: number): number {
  return Math.floor(timeMs / CERTIFICATE_PERIOD_MS);
}

export function webTransportCertificate(seed: Uint8Array, period: number): Certificate {
  return derive(seed, `webtransport/${period}`, {
    fromMs: period * CERTIFICATE_PERIOD_MS - CERTIFICATE_SLACK_MS,
    toMs: (period + 1) * CERTIFICATE_PERIOD_MS + CERTIFICATE_SLACK_MS,
  });
}

/** WebRTC checks only the hash. So this one never changes, and a page finds its node after any time. */
export function webRtcCertificate(seed: Uint8Array): Certificate {
  return derive(seed, "webrtc", { fromMs: 0, toMs: Date.UTC(9999, 11, 31, 23, 59, 59) });
}

/** RFC 5280 §4.1. The signature is deterministic (RFC 6979), unlike those of Node. */
function derive(
  seed: Uint8Array,
  label: string,
  { fromMs, toMs }: { fromMs: number; toMs: number },
): Certificate {
  const { secretKey } = p256.keygen(
    new Uint8Array(hkdfSync("sha256", seed, "", `lattice/certificate/1/${label}`, 48)),
  );
  const point = p256.getPublicKey(secretKey, false);
  const [d, x, y] = [secretKey, point.subarray(1, 33), point.subarray(33)].map(base64url) as [
    string,
    string,
    string,
  ];
  const key = createPrivateKey({ format: "jwk", key: { kty: "EC", crv: "P-256", d, x, y } });
  const body = der(
    "sequence",
    der("version", der("integer", Buffer.of(2))),
    // Firefox refuses two certificates with the same issuer and serial number.
    der("integer", Buffer.of(1), point.subarray(1, 16)),
    ECDSA_WITH_SHA256,
    NAME,
    der("sequence", time(fromMs), time(toMs)),
    NAME,
    createPublicKey(key).export({ type: "spki", format: "der" }),
    EXTENSIONS,
  );
  const signature = p256.sign(body, secretKey, { format: "der" });
  const bytes = der("sequence", body, ECDSA_WITH_SHA256, der("bits", Buffer.of(0), signature));
  return {
    pem: new X509Certificate(bytes).toString(),
    privateKey: key.export({ type: "pkcs8", format: "pem" }).toString(),
    certhash: `u${base64url(Buffer.concat([SHA256_MULTIHASH, createHash("sha256").update(bytes).digest()]))}`,
  };
}

function time(ms: number): Buffer {
  const digits = `${new Date(ms).toISOString().slice(0, 19).replace(/\D/g, "")}Z`;
  return digits < "2050"
    ? der("shortTime", Buffer.from(digits.slice(2)))
    : der("longTime", Buffer.from(digits));
}

function der(tag: keyof typeof TAGS, ...parts: Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(TAGS[tag], ...size), content]);
}

function base64url(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("base64url");
}
