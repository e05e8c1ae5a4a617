/** An incoming connection. It receives Raft messages and answers calls. */
import type { Socket } from "node:net";
import { LatticeError } from "@lattice/model";
import { NOBODY, type MemberId, type Message } from "@lattice/raft";
import { Connection } from "./connection.ts";
import { noSuchMethod } from "./errors.ts";
import { Lane, VERSION, type Hello, type RefusalNote } from "./hello.ts";
import {
  FRAME_BYTES_MAX,
  HELLO_BYTES_MAX,
  HELLO_MS_MAX,
  INTRODUCTION_MS_MAX,
  OPEN_CALLS_MAX,
} from "./limits.ts";
import type { Packet } from "./packet.ts";
import type { CallHandler, ClusterId, HandleOptions, PeerLimit } from "./peer-network.ts";
import type { PeerTraffic } from "./peer-traffic.ts";

export interface Method extends HandleOptions {
  readonly handler: CallHandler;
}

/** Shared by all incoming connections. */
export interface InboundContext {
  readonly cluster: ClusterId;
  readonly id: MemberId;
  readonly methods: ReadonlyMap<string, Method>;
  readonly limitMet: (limit: PeerLimit) => void;
  readonly traffic: ReadonlyMap<MemberId, PeerTraffic>;
  /** Returns undefined to accept the connection. */
  readonly judge: (hello: Hello, inbound: InboundConnection) => RefusalNote | undefined;
  readonly received: (message: Message) => void;
  readonly arriving: (from: MemberId) => void;
  readonly left: (inbound: InboundConnection) => void;
}

export class InboundConnection {
  readonly #context: InboundContext;
  readonly #connection: Connection;
  #guard: NodeJS.Timeout | undefined;
  #hello: Hello | undefined;
  #openCalls = 0;

  constructor(socket: Socket, context: InboundContext) {
    this.#context = context;
    this.#connection = new Connection({
      socket,
      overflowed: () => context.limitMet("peer-queue"),
      between: () => ({ from: this.member, to: context.id }),
      bytesMax: () => (this.isStranger ? HELLO_BYTES_MAX : FRAME_BYTES_MAX),
      received: (packet) => this.#received(packet),
      arriving: () => {
        if (this.lane === Lane.STREAM) context.arriving(this.member);
      },
      closed: (error) => {
        const { traffic } = this.#connection;
        if (error !== undefined && traffic !== undefined) traffic.receiveFailures += 1;
        clearTimeout(this.#guard);
        context.left(this);
      },
    });
    this.#endIn(HELLO_MS_MAX);
  }

  /** `NOBODY` before the hello, and for non-members. */
  get member(): MemberId {
    return this.#hello?.from ?? NOBODY;
  }

  get lane(): Lane | undefined {
    return this.#hello?.lane;
  }

  /** True before the hello, and for non-members. */
  get isStranger(): boolean {
    return this.#hello === undefined || this.#hello.lane === Lane.INTRODUCTION;
  }

  refuse(refusal: RefusalNote): void {
    this.#connection.send({ kind: "refusal", refusal });
    this.#connection.end();
  }

  beat(nowMs: number): void {
    this.#connection.beat(nowMs);
  }

  destroy(): void {
    this.#connection.destroy();
  }

  #received(packet: Packet): void {
    if (this.#hello === undefined) {
      if (packet.kind !== "hello")
        throw new LatticeError("corrupt", "the first packet of a connection must be a hello");
      this.#greet(packet.hello);
      return;
    }
    if (packet.kind === "call") void this.#answer(packet);
    else if (packet.kind === "message" && !this.isStranger) this.#context.received(packet.message);
  }

  #greet(hello: Hello): void {
    const refusal = this.#context.judge(hello, this);
    if (refusal !== undefined) {
      this.refuse(refusal);
      return;
    }
    this.#hello = hello;
    clearTimeout(this.#guard);
    if (this.isStranger) this.#endIn(INTRODUCTION_MS_MAX);
    else this.#connection.traffic = this.#context.traffic.get(hello.from);
    const { cluster, id: member } = this.#context;
    this.#connection.send({ kind: "welcome", welcome: { version: VERSION, cluster, member } });
    this.#connection.flush();
  }

  #endIn(ms: number): void {
    this.#guard = setTimeout(() => this.#connection.destroy(), ms);
    this.#guard.unref();
  }

  /** Never rejects. */
  async #answer({ number, method, request }: Packet & { readonly kind: "call" }): Promise<void> {
    this.#openCalls += 1;
    try {
      const answer = await this.#call(method, request);
      this.#connection.send({ kind: "answer", number, answer });
    } catch (error) {
      this.#connection.send({ kind: "fault", number, error: LatticeError.from(error) });
    } finally {
      this.#openCalls -= 1;
    }
  }

  async #call(method: string, request: Uint8Array): Promise<Uint8Array> {
    const known = this.#context.methods.get(method);
    if (known === undefined) throw noSuchMethod(method);
    if (this.isStranger && known.isOpen !== true)
      throw new LatticeError("permission-denied", `only members of the cluster can call "${method}"`);
    if (this.#openCalls > OPEN_CALLS_MAX) {
      this.#context.limitMet("peer-calls");
      throw new LatticeError("resource-exhausted", "too many calls are in progress; try again later");
    }
    return known.handler(request, { member: this.member });
  }
}
