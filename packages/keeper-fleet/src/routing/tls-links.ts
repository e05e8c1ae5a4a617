/**
 * The real `Links`: the channels between the processes of a fleet, which is a keeper on several machines.
 *
 * Each link is a stream of HTTP/2, so all links from one process to another share a connection. That runs over TLS 1.3
 * with a pre-shared key, which is derived from the keeper's private key. So both sides prove that they belong to the
 * same keeper, and the operator needs no certificates.
 */
import { hkdfSync } from "node:crypto";
import { once } from "node:events";
import {
  connect,
  createSecureServer,
  type ClientHttp2Session,
  type Http2SecureServer,
  type Http2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { LatticeError, signerFromSeed, systemErrorName, type PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { LEASE_MS, PING_MS } from "../limits.ts";
import type { Links } from "./links.ts";
import { StreamLink } from "./stream-link.ts";

/** OpenSSL uses a pre-shared key only with a cipher that hashes with SHA-256. */
const TLS = { minVersion: "TLSv1.3", ciphers: "TLS_AES_128_GCM_SHA256" } as const;
const PSK_BYTES = 32;
/**
 * One session carries the channels of thousands of clients, so Node's default limits against hostile peers would be too
 * low. `maxSessionMemory` is in megabytes. `initialWindowSize` is how many bytes each stream may have in flight.
 */
const HTTP2 = {
  maxSessionMemory: 4_096,
  peerMaxConcurrentStreams: 1 << 20,
  streamResetBurst: 1 << 30,
  streamResetRate: 1 << 30,
  maxSessionInvalidFrames: 1 << 30,
  settings: { initialWindowSize: 256 << 10 },
} as const;
/**
 * All streams of a session share this window of flow control. The default of 64 KiB would be less than the window of
 * one stream.
 */
const SESSION_WINDOW_BYTES = 16 << 20;
/** A URL omits this port, so an empty `port` means this one. */
const HTTPS_PORT = 443;

/** Listens for the other processes. `seed` is the keeper's private key. Port 0 means any free one. */
export async function openTlsLinks(
  seed: Uint8Array,
  { host, port }: { host: string; port: number },
): Promise<Links> {
  const links = new TlsLinks(seed);
  const address = await links.listen(host, port);
  return {
    address,
    handle: (accept) => links.handle(accept),
    open: (other) => links.open(other),
    close: () => links.close(),
  };
}

class TlsLinks {
  readonly #psk: Buffer;
  /** All processes have the keeper's identity, so this is the peer of every link. */
  readonly #keeper: PubKey;
  readonly #server: Http2SecureServer;
  /** The sessions that this process has dialed. */
  readonly #sessionByAddress = new Map<string, ClientHttp2Session>();
  /** The sockets in both directions, which `close` destroys. */
  readonly #sockets = new Set<Socket>();
  /** The server listens before the process can answer, so links are aborted until `handle` is called. */
  #accept = (link: Channel): void => link.abort();

  constructor(seed: Uint8Array) {
    this.#psk = Buffer.from(hkdfSync("sha256", seed, "", "lattice/keeper-link/1", PSK_BYTES));
    this.#keeper = signerFromSeed(seed).publicKey;
    // The server has no certificate, so a handshake without the key fails.
    this.#server = createSecureServer({
      ...TLS,
      ...HTTP2,
      // After `LEASE_MS` of silence, a process counts as dead, here and for the pings below.
      handshakeTimeout: LEASE_MS,
      pskCallback: () => this.#psk,
    });
    this.#server.on("connection", (socket: Socket) => this.#track(socket));
    this.#server.on("session", superviseSession);
    this.#server.on("stream", (stream) => this.#acceptStream(stream));
  }

  /** Resolves with the address that the others must dial. */
  async listen(host: string, port: number): Promise<string> {
    await once(this.#server.listen({ host, port, exclusive: true }), "listening").catch((cause: unknown) => {
      const why = systemErrorName(cause);
      const text = `cannot listen for other processes on ${host}:${port} (${why}): give an address of this machine with a free port`;
      throw new LatticeError(why === "EADDRINUSE" ? "in-use" : "invalid-argument", text, { cause });
    });

    const isIpv6 = host.includes(":");
    const boundPort = (this.#server.address() as AddressInfo).port;
    return `${isIpv6 ? `[${host}]` : host}:${boundPort}`;
  }

  handle(accept: (link: Channel) => void): void {
    this.#accept = accept;
  }

  /** Does not wait for the connection. If that fails, the link ends. */
  async open(address: string): Promise<Channel> {
    // After `close`, nothing would end a new connection.
    if (!this.#server.listening) throw new LatticeError("closed", "the keeper has stopped");
    const known = this.#sessionByAddress.get(address);
    const isUsable = known !== undefined && !known.closed && !known.destroyed;
    const session = isUsable ? known : this.#dial(address);
    // For the default method, GET, Node would end the sending side of the stream at once.
    return new StreamLink(session.request({ ":method": "POST" }), { peer: this.#keeper, outbound: true });
  }

  async close(): Promise<void> {
    // This only stops listening. The connections would stay open, so they are destroyed.
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #acceptStream(stream: ServerHttp2Stream): void {
    const link = new StreamLink(stream, { peer: this.#keeper, outbound: false });
    // HTTP/2 needs the headers of a response before any data. The other side may have aborted the stream already.
    if (!stream.closed) stream.respond();
    this.#accept(link);
  }

  #dial(address: string): ClientHttp2Session {
    const createConnection = (url: URL): Socket => {
      const socket = connectWithKey(this.#psk, url);
      this.#track(socket);
      return socket;
    };
    const session = connect(`https://${address}`, { ...HTTP2, createConnection });
    superviseSession(session);

    this.#sessionByAddress.set(address, session);
    session.on("close", () => {
      // A newer session may have replaced this one.
      if (this.#sessionByAddress.get(address) === session) this.#sessionByAddress.delete(address);
    });
    return session;
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("close", () => this.#sockets.delete(socket));
  }
}

function connectWithKey(psk: Buffer, { hostname, port }: URL): Socket {
  return connectTls({
    ...TLS,
    // A URL has brackets around an IPv6 address.
    host: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port || HTTPS_PORT),
    ALPNProtocols: ["h2"],
    // This is the default, but an environment variable can change the default, which would also disable
    // `checkServerIdentity` below.
    rejectUnauthorized: true,
    // TLS needs a name for the key. The server has only one key, and ignores the name.
    pskCallback: () => ({ psk, identity: "keeper" }),
    // A server can ignore the key and show a certificate instead. Even a valid one does not prove that it is this
    // keeper. `raw` is undefined only if there is no certificate.
    checkServerIdentity: (_, { raw }) => (raw === undefined ? undefined : new Error("it is not this keeper")),
  });
}

/** Widens the window of a new session, and ends the session if its peer falls silent. */
function superviseSession(session: Http2Session): void {
  // Silence is counted in pings instead of time, so that a pause of this process does not count.
  let unansweredCount = 0;
  const ping = (): void => {
    unansweredCount += 1;
    if (unansweredCount * PING_MS >= LEASE_MS) session.destroy();
    // A ping on a destroyed session would throw.
    if (session.destroyed) return;
    session.ping((error) => {
      if (error === null) unansweredCount = 0;
    });
  };
  const timer = setInterval(ping, PING_MS).unref();

  // The window can be set only on a connected session, and the peer's first settings show that it is one.
  session.once("remoteSettings", () => {
    if (!session.destroyed) session.setLocalWindowSize(SESSION_WINDOW_BYTES);
  });
  // After an error the session's streams end too, and their users report that.
  session.on("error", () => undefined);
  session.on("close", () => clearInterval(timer));
}
