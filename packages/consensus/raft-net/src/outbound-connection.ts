/**
 * The outbound connection to another member, reopened whenever it is lost. It carries this member's messages
 * and calls, and the answers. The other member sends over a connection of its own.
 *
 *   idle ── dial ──▶ connecting ── connected, hello ──▶ greeting ── welcome ──▶ up
 *    ▲                   │                                 │                     │
 *    └──── retry delay ──┴──────── connection lost ────────┴─────────────────────┘
 *
 * The delay grows with each failed attempt. It ends early when the other member connects to this one.
 */
import type { Socket } from "node:net";
import { backOffMs } from "@lattice/model/internal/waiting";
import type { MemberId } from "@lattice/raft";
import { Connection } from "./connection.ts";
import { notSent } from "./errors.ts";
import { Lane, VERSION, Why, type RefusalNote } from "./hello.ts";
import { BULK_IDLE_MS, BULK_WAITING_MAX, FRAME_BYTES_MAX, HELLO_MS_MAX, RETRY_MS } from "./limits.ts";
import { OpenCalls, type CallRequest } from "./open-calls.ts";
import type { Packet } from "./packet.ts";
import type { ClusterId, PeerAddress, PeerLimit } from "./peer-network.ts";
import type { PeerTraffic } from "./peer-traffic.ts";
import { dial, type PeerCredentials } from "./tls.ts";

export interface OutboundConnectionOptions {
  readonly cluster: ClusterId;
  readonly from: MemberId;
  readonly to: MemberId;
  readonly lane: Lane;
  readonly limitMet: (limit: PeerLimit) => void;
  readonly addresses: readonly PeerAddress[];
  readonly credentials: PeerCredentials | undefined;
  readonly traffic: PeerTraffic;
  readonly roundTrip?: ((durationMs: number) => void) | undefined;
  readonly connected: () => void;
  /** An established connection was lost. */
  readonly lost: () => void;
  readonly refused: (note: RefusalNote) => void;
}

export class OutboundConnection {
  readonly #options: OutboundConnectionOptions;
  readonly #calls: OpenCalls;
  #addresses: readonly PeerAddress[];
  #socket: Socket | undefined;
  #connection: Connection | undefined;
  #isUp = false;
  /**
   * The connection was refused, or closed by this side. The other member may be alive, so `lost` is not
   * called.
   */
  #isGivenUp = false;
  #tries = 0;
  /** Why the current connection or attempt is ending. */
  #lastFailure: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Packets that wait for the bulk lane, which connects on demand. */
  #waiting: Packet[] = [];
  #usedAtMs = performance.now();
  #isClosed = false;

  constructor(options: OutboundConnectionOptions) {
    this.#options = options;
    this.#addresses = options.addresses;
    this.#calls = new OpenCalls(options.to, () => options.limitMet("peer-calls"));
    if (options.lane === Lane.STREAM) this.#dial();
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  setAddresses(addresses: readonly PeerAddress[]): void {
    if (sameAddresses(addresses, this.#addresses)) return;
    this.#addresses = addresses;
    this.#tries = 0;
    // The old address may belong to another member now.
    this.#isGivenUp = true;
    this.#connection?.destroy();
    this.#socket?.destroy();
    if (this.#options.lane === Lane.STREAM) this.wake();
  }

  /** Connects now, because the other member is reachable. */
  wake(): void {
    if (this.#isClosed || this.#socket !== undefined) return;
    if (this.#timer === undefined && this.#options.lane === Lane.BULK) return;
    this.#tries = 0;
    this.#dial();
  }

  /** Drops the packet if it cannot be sent. */
  send(packet: Packet): void {
    this.#usedAtMs = performance.now();
    if (this.#isUp && this.#connection!.send(packet)) return;
    if (!this.#isUp && this.#options.lane === Lane.BULK && this.#waiting.length < BULK_WAITING_MAX) {
      this.#waiting.push(packet);
      if (this.#socket === undefined && this.#timer === undefined) this.#dial();
    } else this.#options.traffic.sendFailures += 1;
  }

  call(request: CallRequest): Promise<Uint8Array> {
    const connection = this.#connection;
    if (!this.#isUp || connection === undefined)
      return Promise.reject(notSent(this.#options.to, "there is no connection to it"));
    return this.#calls.ask(request, (packet) => connection.send(packet));
  }

  flush(): void {
    this.#connection?.flush();
  }

  beat(nowMs: number): void {
    const isIdle = this.#options.lane === Lane.BULK && nowMs - this.#usedAtMs > BULK_IDLE_MS;
    if (isIdle && this.#isUp) this.#leave();
    else if (this.#isUp) this.#connection!.beat(nowMs);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#calls.fail("this member is closing");
    this.#leave();
  }

  #leave(): void {
    this.#isUp = false;
    this.#connection?.end();
    if (this.#connection === undefined) this.#socket?.destroy();
    this.#connection = undefined;
    this.#socket = undefined;
  }

  #dial(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const address = this.#addresses[this.#tries % this.#addresses.length];
    if (this.#isClosed || address === undefined) return;
    this.#tries += 1;
    this.#isGivenUp = false;
    this.#lastFailure = undefined;
    const { socket, isConnectedBy } = dial(address, this.#options.credentials);
    this.#socket = socket;
    const guard = setTimeout(() => socket.destroy(new Error("it did not answer in time")), HELLO_MS_MAX);
    socket.once("close", () => {
      clearTimeout(guard);
      this.#over(socket);
    });
    socket.once("error", (error: NodeJS.ErrnoException) => {
      this.#lastFailure ??= error.message || error.code;
      socket.destroy();
    });
    socket.once(isConnectedBy, () => this.#greet(socket, guard));
  }

  #greet(socket: Socket, guard: NodeJS.Timeout): void {
    const { cluster, from, to, lane, traffic, roundTrip } = this.#options;
    const connection = new Connection({
      socket,
      overflowed: () => this.#options.limitMet("peer-queue"),
      between: () => ({ from: to, to: from }),
      bytesMax: () => FRAME_BYTES_MAX,
      received: (packet) => {
        if (packet.kind === "welcome") clearTimeout(guard);
        this.#received(connection, packet);
      },
      closed: (error) => (this.#lastFailure ??= error?.message),
      roundTrip,
    });
    connection.traffic = traffic;
    this.#connection = connection;
    connection.send({ kind: "hello", hello: { version: VERSION, cluster, from, to, lane } });
    connection.flush();
  }

  #received(connection: Connection, packet: Packet): void {
    const { cluster, to } = this.#options;
    if (connection !== this.#connection) return;
    switch (packet.kind) {
      case "welcome":
        if (packet.welcome.cluster === cluster && packet.welcome.member === to) this.#up(connection);
        else connection.destroy();
        return;
      case "refusal":
        this.#lastFailure = `it refused the connection: ${packet.refusal.text}`;
        this.#isGivenUp = true;
        // Other causes last longer, so retry at the longest interval.
        if (packet.refusal.why !== Why.NOT_A_MEMBER && packet.refusal.why !== Why.BUSY) this.#tries += 8;
        this.#options.refused(packet.refusal);
        connection.destroy();
        return;
      default:
        this.#calls.received(packet);
    }
  }

  #up(connection: Connection): void {
    this.#isUp = true;
    this.#tries = 0;
    this.#usedAtMs = performance.now();
    if (this.#options.lane === Lane.STREAM) this.#options.traffic.isUp = true;
    this.#options.connected();
    for (const packet of this.#waiting.splice(0)) connection.send(packet);
    connection.flush();
  }

  #over(socket: Socket): void {
    if (socket !== this.#socket) return;
    const wasUp = this.#isUp;
    this.#isUp = false;
    this.#socket = undefined;
    this.#connection = undefined;
    this.#waiting = [];
    this.#calls.fail("the connection was lost");
    if (this.#isClosed) return;
    this.#countEnd(wasUp);
    if (this.#options.lane === Lane.STREAM || !wasUp) this.#retryLater();
    if (wasUp && !this.#isGivenUp) this.#options.lost();
  }

  #countEnd(wasUp: boolean): void {
    const { traffic, lane } = this.#options;
    if (!wasUp) traffic.sendFailures += 1;
    if (lane !== Lane.STREAM) return;
    if (wasUp) traffic.losses += 1;
    traffic.isUp = false;
    traffic.lastFailure = this.#lastFailure ?? "the connection was closed";
  }

  #retryLater(): void {
    const waitMs = backOffMs(Math.max(0, this.#tries - 1), RETRY_MS);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      const isWanted = this.#options.lane === Lane.STREAM || this.#waiting.length > 0;
      if (isWanted) this.#dial();
    }, waitMs);
    this.#timer.unref();
  }
}

function sameAddresses(a: readonly PeerAddress[], b: readonly PeerAddress[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ host, port, tls }, at) => {
      const other = b[at]!;
      return host === other.host && port === other.port && tls === other.tls;
    })
  );
}
