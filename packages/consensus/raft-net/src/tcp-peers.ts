/**
 * The network between members over TCP and TLS. Each member opens its own connections to all others: one for
 * messages and calls, and one for snapshots when needed.
 */
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { LatticeError } from "@lattice/model";
import { logIndex, NO_INDEX, type LogIndex, type MemberId, type Message } from "@lattice/raft";
import { notSent } from "./errors.ts";
import { InboundConnection, type InboundContext, type Method } from "./inbound-connection.ts";
import { judgeHello, Lane, VERSION, Why, type Hello, type RefusalNote } from "./hello.ts";
import { introduce } from "./introduction.ts";
import { BEAT_MS, STRANGERS_MAX } from "./limits.ts";
import { OutboundConnection } from "./outbound-connection.ts";
import type {
  CallHandler,
  CallOptions,
  ClusterId,
  HandleOptions,
  Introduction,
  PeerAddress,
  PeerEvents,
  PeerNetwork,
  RefusedBecause,
} from "./peer-network.ts";
import { PeerTraffic } from "./peer-traffic.ts";
import { createTlsServer, type PeerCredentials } from "./tls.ts";

export interface TcpPeersOptions {
  readonly cluster: ClusterId;
  readonly id: MemberId;
  /** Port 0 picks a free port. */
  readonly listen: readonly PeerAddress[];
  /** Required to listen with TLS, and used to connect. */
  readonly credentials?: PeerCredentials | undefined;
  readonly events: PeerEvents;
  /** Former members, which are refused for good with this text, however long their logs are. */
  readonly banned?: { readonly members: readonly MemberId[]; readonly text: string } | undefined;
  /** Called when a member of this cluster is refused, because it is neither among the peers nor banned. */
  readonly unknownCaller?: ((member: MemberId) => void) | undefined;
  /** Called about once a second for each connected member. */
  readonly roundTrip?: ((member: MemberId, durationMs: number) => void) | undefined;
}

/** Newer than any log entry, so the refusal is final. */
const LAST_INDEX = logIndex(Number.MAX_SAFE_INTEGER);
/** As final, and marks a ban. A new `Why` could not, because members reject those that they do not know. */
const BAN_INDEX = logIndex(LAST_INDEX - 1);

interface Outbound {
  readonly stream: OutboundConnection;
  readonly bulk: OutboundConnection;
}

/** Rejects with `in-use` if an address is taken, and with `invalid-argument` if it cannot be used. */
export async function listenTcpPeers(options: TcpPeersOptions): Promise<TcpPeers> {
  const peers = new TcpPeers(options);
  try {
    for (const address of options.listen) await peers.listen(address);
    return peers;
  } catch (error) {
    await peers.close();
    throw error;
  }
}

export class TcpPeers implements PeerNetwork {
  readonly #options: TcpPeersOptions;
  readonly #servers: Server[] = [];
  readonly #methods = new Map<string, Method>();
  readonly #outbounds = new Map<MemberId, Outbound>();
  readonly #traffic = new Map<MemberId, PeerTraffic>();
  readonly #inbounds = new Set<InboundConnection>();
  readonly #context: InboundContext;
  readonly #beat: NodeJS.Timeout;
  readonly #bound: PeerAddress[] = [];
  #asOf: LogIndex = NO_INDEX;
  #closed: Promise<void> | undefined;

  constructor(options: TcpPeersOptions) {
    this.#options = options;
    this.#context = {
      cluster: options.cluster,
      id: options.id,
      methods: this.#methods,
      traffic: this.#traffic,
      judge: (hello, inbound) => this.#judge(hello, inbound),
      limitMet: (limit) => options.events.limitMet?.(limit),
      received: (message) => options.events.received(message),
      arriving: (from) => options.events.arriving?.(from),
      left: (inbound) => this.#inbounds.delete(inbound),
    };
    this.#beat = setInterval(() => this.#lookAfter(), BEAT_MS);
    this.#beat.unref();
  }

  get cluster(): ClusterId {
    return this.#options.cluster;
  }

  /** The addresses with their actual ports. */
  get addresses(): readonly PeerAddress[] {
    return this.#bound;
  }

  get connected(): MemberId[] {
    return [...this.#outbounds].filter(([, { stream }]) => stream.isUp).map(([id]) => id);
  }

  /** For all other members, connected or not. */
  get traffic(): ReadonlyMap<MemberId, Readonly<PeerTraffic>> {
    return this.#traffic;
  }

  async listen(address: PeerAddress): Promise<void> {
    const server = this.#serverFor(address);
    this.#servers.push(server);
    await new Promise<void>((resolve, reject) => {
      server.once("error", (error) => reject(cannotListen(address, error)));
      server.listen({ host: address.host, port: address.port, exclusive: true }, resolve);
    });
    // Errors of single clients must not crash the process.
    server.on("error", () => {});
    this.#bound.push({ ...address, port: (server.address() as AddressInfo).port });
  }

  setPeers(peers: ReadonlyMap<MemberId, readonly PeerAddress[]>, asOf: LogIndex): void {
    if (this.#closed !== undefined) return;
    this.#asOf = asOf;
    for (const [id, outbound] of this.#outbounds) {
      if (peers.has(id)) continue;
      this.#outbounds.delete(id);
      this.#traffic.delete(id);
      outbound.stream.close();
      outbound.bulk.close();
    }
    for (const [id, addresses] of peers) {
      if (id === this.#options.id || this.#options.banned?.members.includes(id) === true) continue;
      const outbound = this.#outbounds.get(id);
      outbound?.stream.setAddresses(addresses);
      outbound?.bulk.setAddresses(addresses);
      if (outbound === undefined) this.#outbounds.set(id, this.#outboundTo(id, addresses));
    }
    for (const inbound of this.#inbounds) {
      if (!inbound.isStranger && !this.#outbounds.has(inbound.member))
        inbound.refuse(this.#notAMember(inbound.member));
    }
  }

  handle(method: string, handler: CallHandler, options: HandleOptions = {}): void {
    this.#methods.set(method, { handler, ...options });
  }

  send(message: Message): void {
    const outbound = this.#outbounds.get(message.to);
    (message.type === "snapshot" ? outbound?.bulk : outbound?.stream)?.send({ kind: "message", message });
  }

  dismiss(member: MemberId, text: string): boolean {
    const { cluster, id } = this.#options;
    const refusal = { version: VERSION, cluster, member: id, why: Why.NOT_A_MEMBER, asOf: LAST_INDEX, text };
    const inbounds = [...this.#inbounds].filter(
      (inbound) => !inbound.isStranger && inbound.member === member,
    );
    for (const inbound of inbounds) inbound.refuse(refusal);
    return inbounds.length > 0;
  }

  flush(): void {
    for (const { stream, bulk } of this.#outbounds.values()) {
      stream.flush();
      bulk.flush();
    }
  }

  call(to: MemberId, method: string, request: Uint8Array, { signal }: CallOptions): Promise<Uint8Array> {
    const outbound = this.#outbounds.get(to);
    if (outbound === undefined) return Promise.reject(notSent(to, "its address is not known"));
    return outbound.stream.call({ method, request, signal });
  }

  introduce(
    address: PeerAddress,
    method: string,
    request: Uint8Array,
    { signal }: CallOptions,
  ): Promise<Introduction> {
    return introduce(address, this.#options.credentials, { method, request, signal });
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    clearInterval(this.#beat);
    const closing = this.#servers.map(
      (server) => new Promise<void>((resolve) => server.close(() => resolve())),
    );
    for (const { stream, bulk } of this.#outbounds.values()) {
      stream.close();
      bulk.close();
    }
    this.#outbounds.clear();
    for (const inbound of [...this.#inbounds]) inbound.destroy();
    await Promise.all(closing);
  }

  #serverFor({ tls }: PeerAddress): Server {
    const welcome = (socket: Socket) => this.#welcome(socket);
    if (!tls) return createServer({ noDelay: true }, welcome);
    const { credentials } = this.#options;
    if (credentials === undefined)
      throw new LatticeError("invalid-argument", "TLS between members needs a certificate and its key");
    return createTlsServer(credentials, welcome);
  }

  #welcome(socket: Socket): void {
    const strangers = [...this.#inbounds].filter(({ isStranger }) => isStranger).length;
    if (strangers >= STRANGERS_MAX) this.#context.limitMet("peer-strangers");
    if (this.#closed !== undefined || strangers >= STRANGERS_MAX) socket.destroy();
    else this.#inbounds.add(new InboundConnection(socket, this.#context));
  }

  #judge(hello: Hello, inbound: InboundConnection): RefusalNote | undefined {
    const { cluster, id, banned } = this.#options;
    const isMember = (member: MemberId) => this.#outbounds.has(member);
    const refusal = judgeHello(hello, { cluster, id, asOf: this.#asOf, isMember });
    if (refusal?.why === Why.NOT_A_MEMBER && banned?.members.includes(hello.from) === true)
      return { ...refusal, asOf: BAN_INDEX, text: banned.text };
    if (refusal?.why === Why.NOT_A_MEMBER) this.#options.unknownCaller?.(hello.from);
    if (refusal !== undefined || hello.lane === Lane.INTRODUCTION) return refusal;
    for (const other of this.#inbounds) {
      // The member has reconnected, so its old connection is dead.
      if (other !== inbound && other.member === hello.from && other.lane === hello.lane) other.destroy();
    }
    const outbound = this.#outbounds.get(hello.from)!;
    outbound.stream.wake();
    outbound.bulk.wake();
    if (hello.lane === Lane.STREAM) this.#options.events.connected?.(hello.from);
    return undefined;
  }

  #notAMember(member: MemberId): RefusalNote {
    const { cluster, id } = this.#options;
    const hello = { version: VERSION, cluster, from: member, to: id, lane: Lane.STREAM };
    return judgeHello(hello, { cluster, id, asOf: this.#asOf, isMember: () => false })!;
  }

  #outboundTo(to: MemberId, addresses: readonly PeerAddress[]): Outbound {
    const { cluster, id: from, credentials, events, roundTrip } = this.#options;
    const traffic = new PeerTraffic();
    this.#traffic.set(to, traffic);
    const common = { cluster, from, to, addresses, credentials, traffic, limitMet: this.#context.limitMet };
    const refused = (note: RefusalNote) => this.#refused(note);
    const stream = new OutboundConnection({
      ...common,
      lane: Lane.STREAM,
      roundTrip: roundTrip && ((durationMs) => roundTrip(to, durationMs)),
      connected: () => events.connected?.(to),
      lost: () => events.lost(to),
      refused,
    });
    const nothing = () => {};
    const bulk = new OutboundConnection({
      ...common,
      lane: Lane.BULK,
      connected: nothing,
      lost: nothing,
      refused: nothing,
    });
    return { stream, bulk };
  }

  #refused({ member, why, asOf, text }: RefusalNote): void {
    const because = this.#reasonOf(why, asOf);
    if (because !== undefined) this.#options.events.refused(member, because, text);
  }

  /** Returns undefined if the cause may be temporary. */
  #reasonOf(why: Why, asOf: LogIndex): RefusedBecause | undefined {
    switch (why) {
      case Why.VERSION:
        return "wrong-version";
      case Why.CLUSTER:
        return "wrong-cluster";
      case Why.MEMBER:
        return "wrong-member";
      case Why.NOT_A_MEMBER:
        if (asOf === BAN_INDEX) return "banned";
        // A member whose log is behind may not know yet that this one has joined.
        return asOf > this.#asOf ? "removed" : undefined;
      default:
        return undefined;
    }
  }

  #lookAfter(): void {
    const nowMs = performance.now();
    for (const { stream, bulk } of this.#outbounds.values()) {
      stream.beat(nowMs);
      bulk.beat(nowMs);
    }
    for (const inbound of this.#inbounds) inbound.beat(nowMs);
  }
}

function cannotListen({ host, port }: PeerAddress, cause: NodeJS.ErrnoException): LatticeError {
  const code = cause.code === "EADDRINUSE" ? "in-use" : "invalid-argument";
  return new LatticeError(code, `cannot listen for members at ${host}:${port}: ${cause.message}`, {
    cause,
  });
}
