/**
 * The owner's side of a shared folder. The program that has the lock is the *owner*, and runs the node. It answers the calls
 * of the other programs, its *guests*. Service.
 *
 * The socket exists for as long as the lock is held, so a guest can tell an owner that starts or stops from one that takes no
 * guests.
 */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import type { Call } from "@lattice/handle";
import {
  Answers,
  DEVICE_WORDS,
  handlersOf,
  StartGate,
  withCurrentMembers,
  withFirstCreations,
  type Handler,
} from "@lattice/handle/host";
import { LatticeError, toHex } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import type { Node } from "@lattice/node";
import { claimSocket, type SocketClaim } from "@lattice/system";
import { encodeFrame, readFrames, type ToGuest, type ToOwner } from "./frames.ts";
import { FAREWELL_WAIT_MS, FINISH_WAIT_MS } from "./limits.ts";
import { savedBy, type SavedWrites } from "./saved-writes.ts";

const OWNER = `process ${process.pid} runs the node of this folder`;
const OTHER_VERSION = `${OWNER}, with Lattice ${VERSION}: update this program to that version, or stop that process`;

export class Guests {
  readonly #server = createServer((socket) => this.#accept(socket));
  /** Undefined until the guest is greeted. */
  readonly #guests = new Map<Socket, Guest | undefined>();
  #claim: SocketClaim | undefined;
  /** Set while the node answers calls. */
  #greet: ((socket: Socket) => Guest) | undefined;
  #pauseCount = 0;
  #failure: string | undefined;
  /** Whether this program has got the lock. */
  hasBegun = false;
  /** Runs before a new guest is greeted. */
  onArrival: (() => void) | undefined;

  /** The number of those that are greeted. */
  get count(): number {
    return [...this.#guests].filter(([socket, guest]) => guest !== undefined && !socket.destroyed).length;
  }

  /** Follows the lock at once. Without a path, no guests come. */
  async listen(path: string | undefined): Promise<void> {
    this.hasBegun = true;
    if (path === undefined) return;
    this.#claim = await claimSocket(path, async (address) => {
      await once(this.#server.listen({ path: address, exclusive: true }), "listening");
    });
    // A connection that cannot be accepted is tried again by its guest.
    this.#server.on("error", () => undefined);
  }

  /** `more` has calls beside those of handles. `hosts` are those on which the node listens for peers. */
  serve(node: Node, more: object, hosts: readonly string[]): void {
    const handlerOf = handlersFor(node, more);
    this.#greet = (socket) => {
      const guest = new Guest(socket, { node, hosts, handlerOf });
      guest.warn(this.#failure);
      return guest;
    };
    this.#greetWaiting();
  }

  /** Warns all guests, and those that come while the failure lasts. */
  setFailure(text: string | undefined): void {
    this.#failure = text;
    for (const guest of this.#guests.values()) guest?.warn(text);
  }

  /** New guests wait until the result is called, or the node has stopped. */
  pause(): () => void {
    this.#pauseCount += 1;
    return () => {
      this.#pauseCount -= 1;
      this.#greetWaiting();
    };
  }

  /** Whether a program is connected. After `dismiss`, it waits for the lock. */
  get hasAny(): boolean {
    return this.#guests.size > 0;
  }

  /** Precedes the stop of the node. Begins no more calls, and finishes the writes that have begun. */
  async dismiss(): Promise<void> {
    this.#greet = undefined;
    await Promise.all([...this.#guests.values()].flatMap((guest) => guest?.dismiss() ?? []));
  }

  /** Precedes the release of the lock. */
  async close(): Promise<void> {
    await this.#claim?.release();
    this.#server.close();
    for (const socket of this.#guests.keys()) socket.destroy();
  }

  #accept(socket: Socket): void {
    // Each error is followed by `close`.
    socket.on("error", () => undefined);
    socket.once("close", () => void this.#forget(socket));
    this.#guests.set(socket, undefined);
    this.onArrival?.();
    this.#greetWaiting();
  }

  #greetWaiting(): void {
    if (this.#pauseCount > 0) return;
    for (const [socket, guest] of this.#guests) this.#guests.set(socket, guest ?? this.#greet?.(socket));
  }

  async #forget(socket: Socket): Promise<void> {
    await this.#guests.get(socket)?.noteGone();
    this.#guests.delete(socket);
  }
}

interface Owner {
  readonly node: Node;
  readonly hosts: readonly string[];
  readonly handlerOf: (call: Call) => Promise<Handler>;
}

class Guest {
  readonly #socket: Socket;
  readonly #answers: Answers;
  readonly #gone = Promise.withResolvers<void>();
  #isDismissed = false;
  /** Undefined until the guest has sent its hello. */
  #version: string | undefined;

  constructor(socket: Socket, { node, hosts, handlerOf }: Owner) {
    this.#socket = socket;
    const tellingSaved = async (call: Call): Promise<Handler> => {
      const handler = await handlerOf(call);
      return async (argument, signal) => {
        const reply: unknown = await handler(argument, signal);
        this.#tellSaved(savedBy(node, call));
        return reply;
      };
    };
    this.#answers = new Answers(
      async (call) => {
        if (this.#version !== VERSION) throw new LatticeError("in-use", OTHER_VERSION);
        return await (call.isWrite ? tellingSaved(call) : handlerOf(call));
      },
      (message) => this.#send(message),
    );
    readFrames<ToOwner>(
      socket,
      (message) => {
        if (message.kind === "hello") this.#version = message.version;
        // The guest sends an ignored call to the next owner.
        else if (!this.#isDismissed) this.#answers.receive(message);
      },
      (refusal) => this.#send(refusal),
    );
    this.#send({ kind: "hello", version: VERSION, identity: toHex(node.self), hosts });
  }

  warn(text: string | undefined): void {
    if (text !== undefined) this.#send({ kind: "warning", text: `${OWNER}, and ${text}` });
  }

  /** Ends its reads, and resolves when its writes are done. */
  noteGone(): Promise<void> {
    this.#gone.resolve();
    return this.#answers.finish();
  }

  async dismiss(): Promise<void> {
    this.#isDismissed = true;
    await waitAtMost(FINISH_WAIT_MS, this.#answers.finish());
    this.#send({ kind: "bye", unfinished: this.#answers.abort() });
    // A guest that writes to a closed socket loses the answers that it has not read yet.
    await waitAtMost(FAREWELL_WAIT_MS, this.#gone.promise);
  }

  #tellSaved(saved: SavedWrites | undefined): void {
    if (saved === undefined) return;
    // The answer follows in this tick, so both frames take one system call.
    this.#socket.cork();
    process.nextTick(() => this.#socket.uncork());
    this.#send({ kind: "saved", ...saved });
  }

  #send(message: ToGuest): void {
    if (this.#socket.writable) this.#socket.write(encodeFrame(message));
  }
}

function handlersFor(node: Node, more: object): (call: Call) => Promise<Handler> {
  const unknownType = (type: string): string =>
    `${OWNER}, and does not know the type ${type}: give that program the type when it starts, or stop it`;
  const unknownMethod = (type: string, method: string): string =>
    `${OWNER}, with a ${type} that lacks the method ${method}: use one version of the type`;
  const host = { node, words: { ...DEVICE_WORDS, unknownType, unknownMethod } };
  const common = withFirstCreations(node, withCurrentMembers(host, handlersOf(host)));
  const handlers = new Map(Object.entries({ ...common, ...more }) as [string, Handler][]);
  const gate = new StartGate();
  return async (call) => {
    await gate.whenReady(node, call);
    const handler = handlers.get(call.name);
    if (handler === undefined) throw new LatticeError("unimplemented", `no call named "${call.name}"`);
    // Code does not travel, so the type that a guest has passed may be missing here.
    const { type } = (call.argument ?? {}) as { type?: unknown };
    if (typeof type === "string" && !node.types.some((known) => known.type === type))
      throw new LatticeError("failed-precondition", unknownType(type));
    return handler;
  };
}

async function waitAtMost(limitMs: number, work: Promise<void>): Promise<void> {
  const { promise: late, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, limitMs);
  await Promise.race([work, late]).finally(() => clearTimeout(timer));
}
