/** One connection of a guest to the owner of its folder. */
import { connect, type Socket } from "node:net";
import type { Call, ToCaller, ToLeader } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { system } from "@lattice/system";
import { encodeFrame, readFrames, type Hello, type ToGuest } from "./frames.ts";
import type { SavedWrites } from "./saved-writes.ts";

const UNKNOWN_OUTCOME = new LatticeError(
  "unavailable",
  "the program that ran the node of this folder ended before it answered, so the write may be saved or not: check before you repeat it",
  { details: { outcome: "unknown" } },
);

export class OwnerLink {
  readonly #socket: Socket;
  readonly #onWarning: ((text: string) => void) | undefined;
  readonly #hello = Promise.withResolvers<void>();
  /** The writes that the owner may have begun, by their ids. */
  readonly #writes = new Map<number, Call>();
  #wasAccepted = false;
  #version: string | undefined;
  /** The key of the node. */
  identity = "";
  /** Where the node listens for peers. */
  hosts: readonly string[] = [];
  /** Resolves when the connection has ended, and all writes that must not be sent again have failed. */
  readonly ended: Promise<void>;
  onAnswer: (message: ToCaller) => void = () => undefined;
  onSaved: (saved: SavedWrites) => void = () => undefined;

  /**
   * Waits while the owner starts or stops. Returns `gone` if it has ended meanwhile, `absent` if nobody listens, and
   * `other-version` if it runs another version of Lattice.
   */
  static async open(
    path: string,
    signal?: AbortSignal,
    onWarning?: (text: string) => void,
  ): Promise<OwnerLink | "gone" | "absent" | "other-version"> {
    using short = system.shortPath(path);
    let address: string;
    try {
      address = system.socketAddress(short.path);
    } catch (error) {
      // On Windows, the pipe is busy.
      if (LatticeError.from(error).code === "unavailable") return "absent";
      throw error;
    }
    const link = new OwnerLink(connect(address), onWarning);
    const close = (): void => link.close();
    if (signal?.aborted === true) close();
    signal?.addEventListener("abort", close);
    await Promise.race([link.#hello.promise, link.ended]);
    signal?.removeEventListener("abort", close);
    if (link.identity === "") return link.#wasAccepted ? "gone" : "absent";
    if (link.#version === VERSION) return link;
    link.close();
    return "other-version";
  }

  private constructor(socket: Socket, onWarning: ((text: string) => void) | undefined) {
    this.#onWarning = onWarning;
    this.#socket = socket;
    socket.once("connect", () => (this.#wasAccepted = true));
    // Each error is followed by `close`.
    socket.on("error", () => undefined);
    readFrames<ToGuest>(socket, (message) => this.#receive(message));
    this.ended = new Promise<void>((resolve) => socket.once("close", () => resolve())).then(() => {
      for (const call of this.#writes.values()) this.#fail(call, UNKNOWN_OUTCOME);
    });
  }

  send(message: ToLeader): void {
    if (!this.#socket.writable) return;
    try {
      this.#socket.write(encodeFrame(message));
    } catch (error) {
      return this.#fail(message, LatticeError.from(error));
    }
    // If the owner has ended before, the system refuses the frame at once, and the next owner gets it.
    if (message.kind === "call" && message.isWrite && this.#socket.errored === null)
      this.#writes.set(message.id, message);
    if (message.kind === "cancel") this.#writes.delete(message.id);
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(message: ToGuest): void {
    switch (message.kind) {
      case "hello":
        this.identity = message.identity;
        this.hosts = message.hosts;
        this.#version = message.version;
        this.#socket.write(encodeFrame({ kind: "hello", version: VERSION } satisfies Hello));
        return this.#hello.resolve();
      case "bye":
        for (const id of this.#writes.keys()) if (!message.unfinished.includes(id)) this.#writes.delete(id);
        return this.close();
      case "warning":
        return this.#onWarning?.(message.text);
      case "saved":
        return this.onSaved(message);
      case "done":
      case "failed":
      case "event":
        this.#writes.delete(message.id);
        return this.onAnswer(message);
      default:
    }
  }

  #fail({ tab, id, term }: ToLeader, { code, message, details }: LatticeError): void {
    this.onAnswer({ kind: "failed", tab, id, term, code, message, details });
  }
}
