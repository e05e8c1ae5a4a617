/** The TLS certificate for other devices: the owner's, or one that the node makes and keeps. */
import { createPrivateKey, KeyObject, X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import type { Certificate } from "@lattice/http";
import { isOutOfRoom, LatticeError, systemClock, systemErrorName } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { replaceFile } from "@lattice/storage";
import { system } from "@lattice/system";

/** Apple's systems refuse certificates that are valid for more than 825 days. */
const VALID_MS = 820 * DAY_MS;
const RENEW_BEFORE_MS = 7 * DAY_MS;
const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

export function readOwnersCertificate({
  certFile,
  keyFile,
}: {
  certFile: string;
  keyFile: string;
}): Certificate {
  const cert = readPem(certFile);
  const key = readPem(keyFile);
  if (parsed(cert, key) !== undefined) return { cert, key, isOwners: true };
  throw new LatticeError(
    "invalid-argument",
    `${certFile} and ${keyFile} are not a certificate and its private key: use PEM files without a passphrase`,
  );
}

/**
 * One file holds the key and the certificate, so that they always match. It stays when the machine's addresses
 * change, because a new fingerprint would teach people to ignore the browser's warning.
 */
export async function loadOwnCertificate(path: string, hosts: readonly string[]): Promise<Certificate> {
  let pem = existsSync(path) ? readOwn(path) : undefined;
  if (pem === undefined) {
    pem = await makeCertificate(hosts);
    try {
      replaceFile(path, pem);
    } catch (cause) {
      const code = isOutOfRoom(cause) ? "disk-full" : "failed-precondition";
      throw new LatticeError(code, `cannot write ${path}: error ${systemErrorName(cause)}`, { cause });
    }
  }
  return { cert: pem, key: pem, isOwners: false };
}

/** Returns undefined if the certificate needs to be renewed. */
function readOwn(path: string): string | undefined {
  const remedy = "delete it, and the next start creates a new one";
  if (!system.exposureOf(path).isPrivate)
    throw new LatticeError("failed-precondition", `${path} can be read by others: ${remedy}`);
  const pem = readPem(path);
  const certificate = parsed(pem, pem);
  if (certificate === undefined) throw new LatticeError("corrupt", `${path} is not a certificate: ${remedy}`);
  return Date.parse(certificate.validTo) - systemClock.now() > RENEW_BEFORE_MS ? pem : undefined;
}

function readPem(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch (cause) {
    throw new LatticeError("failed-precondition", `cannot read ${path}: error ${systemErrorName(cause)}`, {
      cause,
    });
  }
}

function parsed(cert: string, key: string): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(cert);
    return certificate.checkPrivateKey(createPrivateKey(key)) ? certificate : undefined;
  } catch {
    // The callers name the file, which helps more than the codes of OpenSSL.
    return undefined;
  }
}

async function makeCertificate(hosts: readonly string[]): Promise<string> {
  // The library needs this to be loaded first.
  await import("reflect-metadata");
  const x509 = await import("@peculiar/x509");
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  // The clock of another device may be behind.
  const fromMs = systemClock.now() - DAY_MS;
  const fields = {
    name: "CN=Lattice node",
    notBefore: new Date(fromMs),
    notAfter: new Date(fromMs + VALID_MS),
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(
        hosts.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value }) as const),
      ),
    ],
  };
  // Loading WebRTC replaces the library's default provider with one that refuses Node's keys.
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(fields, crypto);
  const key = KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" });
  return `${certificate.toString("pem")}\n${key.toString()}`;
}
