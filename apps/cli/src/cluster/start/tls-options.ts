/** The certificates of a member, for clients and for other members. */
import { createPrivateKey, randomBytes, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { createSecureContext } from "node:tls";
import type { ClientAddress, PeerEndpoint } from "@lattice/cluster";
import { UsageError } from "../../errors.ts";
import { readPemFile } from "../client.ts";
import type { Settings } from "./settings.ts";
import { tlsPolicy } from "./tls-policy.ts";

export async function clientTls(settings: Settings): Promise<ClientAddress["tls"]> {
  const policy = tlsPolicy(settings);
  const admits = allowedNames(settings, "client");
  const pair = readPair(settings, "") ?? (settings.has("auto-tls") ? await selfSigned() : undefined);
  const asks = settings.has("client-cert-auth") || settings.value("trusted-ca-file") !== undefined;
  if (pair === undefined) {
    // As in etcd, the scheme of each URL decides. `checkTlsIsUsed` judges those without TLS.
    if (!asks || settings.isLikeEtcd) return undefined;
    throw new UsageError("client certificates need TLS: add --cert-file and --key-file");
  }
  if (!asks) return { ...pair, policy };
  const clientCa = readPem(settings, "trusted-ca-file");
  if (clientCa === undefined) throw new UsageError("--client-cert-auth needs --trusted-ca-file");
  return { ...pair, clientCa, policy, admits };
}

export async function peerTls(settings: Settings): Promise<PeerEndpoint["tls"]> {
  const admits = allowedNames(settings, "peer");
  const pair = readPair(settings, "peer-");
  const asks = settings.has("peer-client-cert-auth") || settings.value("peer-trusted-ca-file") !== undefined;
  if (pair === undefined) {
    const isAutomatic = settings.has("peer-auto-tls");
    const needsFiles = asks || settings.value("peer-client-cert-file") !== undefined;
    if (needsFiles && (isAutomatic || !settings.isLikeEtcd)) {
      throw new UsageError("member certificates need TLS: add --peer-cert-file and --peer-key-file");
    }
    if (!isAutomatic) return undefined;
    return { ...(await selfSigned()), ...tlsPolicy(settings), dialing: { rejectUnauthorized: false } };
  }
  const ca = readPem(settings, "peer-trusted-ca-file");
  if (asks && ca === undefined) throw new UsageError("--peer-client-cert-auth needs --peer-trusted-ca-file");
  if (ca === undefined && !settings.isLikeEtcd) {
    throw new UsageError(
      "without --peer-trusted-ca-file, anyone could connect as a member: add the CA of the members' certificates",
    );
  }
  return { ...pair, ca, admits, ...tlsPolicy(settings), dialing: readPair(settings, "peer-client-") };
}

function readPair(settings: Settings, prefix: string): (KeyPair & { renewed: () => KeyPair }) | undefined {
  const cert = readPem(settings, `${prefix}cert-file`);
  const key = readPem(settings, `${prefix}key-file`);
  if (cert !== undefined && key !== undefined) {
    const paths = { cert: settings.value(`${prefix}cert-file`)!, key: settings.value(`${prefix}key-file`)! };
    return { cert, key, renewed: renewedPair({ cert, key }, paths) };
  }
  if (cert === undefined && key === undefined) return undefined;
  throw new UsageError(`use --${prefix}cert-file and --${prefix}key-file together`);
}

function readPem(settings: Settings, name: string): string | undefined {
  const path = settings.value(name);
  return path === undefined ? undefined : readPemFile(path, settings.origin(name));
}

/** Nobody can verify such a certificate, so any that does not expire will do. */
async function selfSigned(): Promise<KeyPair> {
  const { webRtcCertificate } = await import("@lattice/net/certificates");
  const { pem: cert, privateKey: key } = webRtcCertificate(randomBytes(32));
  return { cert, key };
}

type Admits = (certificate: X509Certificate | undefined) => boolean;

/**
 * Restricts the certificates that a member accepts to some names, beyond the check of their CA. Returns undefined if all
 * names are allowed.
 */
function allowedNames(settings: Settings, side: "client" | "peer"): Admits | undefined {
  const byName = `${side}-cert-allowed-cn`;
  const byHost = `${side}-cert-allowed-hostname`;
  settings.refuseBoth(byName, byHost);
  const names = settings.list(byName);
  const hosts = settings.list(byHost);
  if (names.length + hosts.length === 0) return undefined;
  const ca = side === "peer" ? "peer-trusted-ca-file" : "trusted-ca-file";
  if (settings.value(ca) === undefined) {
    throw new UsageError(`${settings.origin(names.length > 0 ? byName : byHost)} needs --${ca}`);
  }
  return (certificate) =>
    certificate !== undefined &&
    (names.some((name) => name === certificate.toLegacyObject().subject?.CN) ||
      hosts.some((host) => isFor(certificate, host)));
}

/** As in Go, only alternative names count. */
function isFor(certificate: X509Certificate, host: string): boolean {
  const found =
    isIP(host) === 0
      ? certificate.checkHost(host, { subject: "never", partialWildcards: false })
      : certificate.checkIP(host);
  return found !== undefined;
}

interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Reads the files at each call, so that a renewal needs no restart. While they are missing or do not match, the last good pair stays. */
function renewedPair(first: KeyPair, paths: KeyPair): () => KeyPair {
  let current = first;
  return () => {
    try {
      const cert = readFileSync(paths.cert, "utf8");
      if (cert === current.cert) return current;
      const pair = { cert, key: readFileSync(paths.key, "utf8") };
      // Node accepts empty texts, and a key of another type than the certificate's.
      if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(pair.key))) return current;
      createSecureContext(pair);
      current = pair;
    } catch {
      // The two files are rarely replaced at the same moment.
    }
    return current;
  };
}
