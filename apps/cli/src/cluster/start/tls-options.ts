/** The certificates of a member, for clients and for other members. */
import { randomBytes } from "node:crypto";
import type { ClientAddress, PeerEndpoint } from "@lattice/cluster";
import { UsageError } from "../../errors.ts";
import { readPemFile } from "../client.ts";
import type { Settings } from "./settings.ts";
import { tlsPolicy } from "./tls-policy.ts";

interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export async function clientTls(settings: Settings): Promise<ClientAddress["tls"]> {
  const policy = tlsPolicy(settings);
  const pair = readPair(settings, "") ?? (settings.has("auto-tls") ? await selfSigned() : undefined);
  const asks = settings.has("client-cert-auth") || settings.value("trusted-ca-file") !== undefined;
  if (pair === undefined) {
    // As in etcd, the scheme of each URL decides. Addresses without TLS get a warning.
    if (!asks || settings.isLikeEtcd) return undefined;
    throw new UsageError("client certificates need TLS: add --cert-file and --key-file");
  }
  if (!asks) return { ...pair, policy };
  const clientCa = readPem(settings, "trusted-ca-file");
  if (clientCa === undefined) throw new UsageError("--client-cert-auth needs --trusted-ca-file");
  return { ...pair, clientCa, policy };
}

export async function peerTls(settings: Settings): Promise<PeerEndpoint["tls"]> {
  const pair = readPair(settings, "peer-");
  const asks = settings.has("peer-client-cert-auth") || settings.value("peer-trusted-ca-file") !== undefined;
  if (pair === undefined) {
    const isAutomatic = settings.has("peer-auto-tls");
    if (asks && (isAutomatic || !settings.isLikeEtcd)) {
      throw new UsageError("member certificates need TLS: add --peer-cert-file and --peer-key-file");
    }
    if (!isAutomatic) return undefined;
    return { ...(await selfSigned()), ...tlsPolicy(settings), dialing: { rejectUnauthorized: false } };
  }
  const ca = readPem(settings, "peer-trusted-ca-file");
  if (asks && ca === undefined) throw new UsageError("--peer-client-cert-auth needs --peer-trusted-ca-file");
  return { ...pair, ca, ...tlsPolicy(settings), dialing: readPair(settings, "peer-client-") };
}

function readPair(settings: Settings, prefix: string): KeyPair | undefined {
  const [cert, key] = [readPem(settings, `${prefix}cert-file`), readPem(settings, `${prefix}key-file`)];
  if (cert !== undefined && key !== undefined) return { cert, key };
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
