/** TLS credentials, and how members connect. */
import { X509Certificate } from "node:crypto";
import { connect, isIP, type Socket } from "node:net";
import {
  checkServerIdentity,
  connect as connectTls,
  createServer,
  type ConnectionOptions as TlsOptions,
  type Server,
} from "node:tls";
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
  /** Returns the key and certificate for a new connection. They must match. */
  readonly renewed?: (() => { readonly key: string; readonly cert: string }) | undefined;
  /** Decides about the other member of a connection, whichever side opened it. Default: all are admitted. */
  readonly admits?: ((certificate: X509Certificate | undefined) => boolean) | undefined;
  /** Overrides for the connections that this member opens: another certificate, or no check of the other side. */
  readonly dialing?:
    | (Partial<Pick<PeerCredentials, "key" | "cert" | "renewed">> & Pick<TlsOptions, "rejectUnauthorized">)
    | undefined;
}

export function createTlsServer(credentials: PeerCredentials, welcome: (socket: Socket) => void): Server {
  const { ca, renewed, admits } = credentials;
  const isMutual = ca !== undefined;
  const options = { ...credentials, requestCert: isMutual, rejectUnauthorized: isMutual, noDelay: true };
  const server = createServer(options, (socket) => {
    if (admits === undefined || admits(socket.getPeerX509Certificate())) welcome(socket);
    else socket.destroy();
  });
  let current = credentials.cert;
  // This runs before the handshake.
  server.prependListener("connection", () => {
    const pair = renewed?.();
    if (pair === undefined || pair.cert === current) return;
    current = pair.cert;
    server.setSecureContext({ ...options, ...pair });
  });
  return server.on("tlsClientError", () => {});
}

/** The socket emits `isConnectedBy` when it is ready. */
export function dial(
  address: PeerAddress,
  credentials: PeerCredentials | undefined,
): { readonly socket: Socket; readonly isConnectedBy: "connect" | "secureConnect" } {
  const { host, port } = address;
  if (!address.tls) return { socket: connect({ host, port }), isConnectedBy: "connect" };
  const own = { ...credentials, ...credentials?.dialing };
  const options: TlsOptions = { host, port, ...own, ...own.renewed?.() };
  if (isIP(host) === 0) options.servername = host;
  const { admits } = own;
  if (admits !== undefined) {
    options.checkServerIdentity = (name, certificate) =>
      admits(new X509Certificate(certificate.raw))
        ? checkServerIdentity(name, certificate)
        : new Error("its certificate has none of the allowed names");
  }
  return { socket: connectTls(options), isConnectedBy: "secureConnect" };
}
