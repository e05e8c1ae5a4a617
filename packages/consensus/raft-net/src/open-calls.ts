/** The pending calls of a connection. */
import { LatticeError, TransientMap } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import { notSent, outcomeUnknown } from "./errors.ts";
import { OPEN_CALLS_MAX } from "./limits.ts";
import type { Packet } from "./packet.ts";

interface OpenCall {
  readonly resolve: (answer: Uint8Array) => void;
  readonly reject: (error: LatticeError) => void;
}

export interface CallRequest {
  readonly method: string;
  readonly request: Uint8Array;
  readonly signal: AbortSignal;
}

export class OpenCalls {
  readonly #onFull: (() => void) | undefined;
  readonly #to: MemberId;
  readonly #open = new TransientMap<number, OpenCall>();
  #nextNumber = 0;

  constructor(to: MemberId, onFull?: () => void) {
    this.#onFull = onFull;
    this.#to = to;
  }

  /** `send` returns false if it dropped the packet. */
  ask({ method, request, signal }: CallRequest, send: (packet: Packet) => boolean): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const number = this.#nextNumber++;
      const onAbort = () => {
        this.#open.take(number);
        reject(new LatticeError("cancelled", "the call was cancelled"));
      };
      if (signal.aborted) return onAbort();
      if (this.#open.size >= OPEN_CALLS_MAX) this.#onFull?.();
      if (this.#open.size >= OPEN_CALLS_MAX || !send({ kind: "call", number, method, request })) {
        return reject(notSent(this.#to, "too many calls to it are waiting; try again later"));
      }
      signal.addEventListener("abort", onAbort, { once: true });
      const end = () => signal.removeEventListener("abort", onAbort);
      this.#open.set(number, {
        resolve: (answer) => {
          end();
          resolve(answer);
        },
        reject: (error) => {
          end();
          reject(error);
        },
      });
      return undefined;
    });
  }

  received(packet: Packet): void {
    if (packet.kind !== "answer" && packet.kind !== "fault") return;
    const call = this.#open.take(packet.number);
    if (packet.kind === "answer") call?.resolve(packet.answer);
    else call?.reject(packet.error);
  }

  /** Rejects all calls after the connection was lost. */
  fail(why: string): void {
    for (const { reject } of this.#open.takeAll()) reject(outcomeUnknown(this.#to, why));
  }
}
