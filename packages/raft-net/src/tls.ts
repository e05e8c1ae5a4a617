/** TLS credentials, and how members connect. */
import { readFile } from "node:fs/promises";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls, type ConnectionOptions as TlsOptions } from "node:tls";
import type { PeerAddress } from "./peer-network.ts";

/** In PEM format. */
export interface PeerCredentials extends Pick<TlsOptions, "ciphers" | "minVersion" | "maxVersion"> {
  readonly key: string | Buffer;
  readonly cert: string | Buffer;
  /**
   * The authority that signs the members' certificates. If given, members must present a certificate when they
   * connect, and are verified against it.
   */
  readonly ca?: string | Buffer | undefined;
  /** Overrides for the connections that this member opens: another certificate, or no check of the other side. */
  readonly dialing?: Pick<TlsOptions, "key" | "cert" | "rejectUnauthorized"> | undefined;
}

export async function readCredentials(files: {
  readonly keyFile: string;
  readonly certFile: string;
  readonly caFile?: string | undefined;
}): Promise<PeerCredentials> {
  const [key, cert, ca] = await Promise.all([
    readFile(files.keyFile),
    readFile(files.certFile),
    files.caFile === undefined ? undefined : readFile(files.caFile),
  ]);
  return { key, cert, ca };
}

/** The socket emits `isConnectedBy` when it is ready. */
export function dial(
  address: PeerAddress,
  credentials: PeerCredentials | undefined,
): { readonly socket: Socket; readonly isConnectedBy: "connect" | "secureConnect" } {
  const { host, port } = address;
  if (!address.tls) return { socket: connect({ host, port }), isConnectedBy: "connect" };
  const options: TlsOptions = { host, port, ...credentials, ...credentials?.dialing };
  if (isIP(host) === 0) options.servername = host;
  return { socket: connectTls(options), isConnectedBy: "secureConnect" };
}
