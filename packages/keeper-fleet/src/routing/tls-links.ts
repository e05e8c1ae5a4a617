/** `Links` as streams of HTTP/2, over TLS 1.3 with a pre-shared key that follows from the keeper's private key. */
import { hkdfSync } from "node:crypto";
import { once } from "node:events";
import { connect, createSecureServer, type ClientHttp2Session, type Http2Session } from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { LatticeError, signerFromSeed, systemErrorName } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { LEASE_MS, PING_MS } from "../limits.ts";
import type { Links } from "./links.ts";
import { StreamLink } from "./stream-link.ts";

/** OpenSSL uses such a key only with SHA-256. */
const TLS = { minVersion: "TLSv1.3", ciphers: "TLS_AES_128_GCM_SHA256" } as const;
/** One session carries the channels of thousands of clients, so the limits against hostile peers would be too low. */
const HTTP2 = {
  maxSessionMemory: 4_096,
  peerMaxConcurrentStreams: 1 << 20,
  streamResetBurst: 1 << 30,
  streamResetRate: 1 << 30,
  maxSessionInvalidFrames: 1 << 30,
  settings: { initialWindowSize: 256 << 10 },
} as const;
const SESSION_WINDOW_BYTES = 16 << 20;

export async function openTlsLinks(
  seed: Uint8Array,
  { host, port }: { host: string; port: number },
): Promise<Links> {
  const psk = Buffer.from(hkdfSync("sha256", seed, "", "lattice/keeper-link/1", 32));
  const peer = signerFromSeed(seed).publicKey;
  const sessions = new Map<string, ClientHttp2Session>();
  const sockets = new Set<Socket>();
  const note = <Each extends Socket>(socket: Each): Each => {
    sockets.add(socket);
    return socket.on("close", () => sockets.delete(socket));
  };
  let accept = (link: Channel): void => link.abort();
  // It has no certificate, so a handshake without the key fails.
  const server = createSecureServer({ ...TLS, ...HTTP2, handshakeTimeout: LEASE_MS, pskCallback: () => psk });
  server.on("connection", note).on("session", watch);
  server.on("stream", (stream) => {
    const link = new StreamLink(stream, { peer, outbound: false });
    if (!stream.closed) stream.respond();
    accept(link);
  });
  await once(server.listen(port, host), "listening").catch((cause: unknown) => {
    const why = systemErrorName(cause);
    const text = `cannot listen for other processes on ${host}:${port} (${why}): give an address of this machine with a free port`;
    throw new LatticeError(why === "EADDRINUSE" ? "in-use" : "invalid-argument", text, { cause });
  });
  const dial = (address: string): ClientHttp2Session => {
    const session = connect(`https://${address}`, {
      ...HTTP2,
      createConnection: (url) => note(connectWith(psk, url)),
    });
    sessions.set(address, watch(session));
    return session.on("close", () => sessions.get(address) === session && sessions.delete(address));
  };
  return {
    address: `${host.includes(":") ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`,
    handle: (handler) => void (accept = handler),
    async open(address) {
      if (!server.listening) throw new LatticeError("closed", "the keeper has stopped");
      const known = sessions.get(address);
      const session = known?.closed === false && !known.destroyed ? known : dial(address);
      return new StreamLink(session.request({ ":method": "POST" }), { peer, outbound: true });
    },
    async close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function connectWith(psk: Buffer, { hostname, port }: URL): Socket {
  return connectTls({
    ...TLS,
    host: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port || 443),
    ALPNProtocols: ["h2"],
    rejectUnauthorized: true,
    pskCallback: () => ({ psk, identity: "keeper" }),
    // A server with a certificate has not proved that it has the key.
    checkServerIdentity: (_, { raw }) => (raw === undefined ? undefined : new Error("it is not this keeper")),
  });
}

/** Ends a session whose peer is silent. It counts beats instead of time, so that a pause of this process does not count. */
function watch<Session extends Http2Session>(session: Session): Session {
  let missedCount = 0;
  const timer = setInterval(() => {
    if (++missedCount * PING_MS >= LEASE_MS) session.destroy();
    if (!session.destroyed) session.ping((error) => error === null && (missedCount = 0));
  }, PING_MS).unref();
  session.once("remoteSettings", () => session.destroyed || session.setLocalWindowSize(SESSION_WINDOW_BYTES));
  // Its streams end too, and their users report that.
  session.on("error", () => undefined).on("close", () => clearInterval(timer));
  return session;
}
