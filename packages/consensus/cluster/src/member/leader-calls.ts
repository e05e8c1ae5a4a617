/**
 * Calls that only the leader can answer. They run locally if this member leads, and otherwise on the leader.
 * An `EtcdError` there is thrown here too.
 */
import { EtcdError } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { NOBODY, PackReader, PackWriter, type MemberId } from "@lattice/raft";
import type { MonotonicClock, RaftNode } from "@lattice/raft-node";
import type { Outcome } from "../machine/outcome.ts";

export type LeaderHandler = (request: Uint8Array) => Promise<Uint8Array>;

export interface LeaderCallsOptions {
  readonly self: MemberId;
  readonly node: Pick<RaftNode<Outcome>, "leader" | "network">;
  readonly clock: MonotonicClock;
  readonly timeoutMs: number;
}

export class LeaderCalls {
  readonly #options: LeaderCallsOptions;
  readonly #handlers = new Map<string, LeaderHandler>();

  constructor(options: LeaderCallsOptions) {
    this.#options = options;
  }

  /** The handler must throw `notLeader` if this member does not lead. */
  handle(method: string, handler: LeaderHandler): void {
    this.#handlers.set(method, handler);
    this.#options.node.network.handle(method, async (request) => {
      try {
        return encodeAnswer(await handler(request));
      } catch (error) {
        if (error instanceof EtcdError) return encodeError(error);
        throw error;
      }
    });
  }

  /**
   * Rejects with an `EtcdError`. If the leader is lost during the call, the call may or may not have taken
   * effect.
   */
  async call(method: string, request: Uint8Array): Promise<Uint8Array> {
    const { self, node, clock, timeoutMs } = this.#options;
    const { leader, network } = node;
    if (leader === NOBODY) throw EtcdError.of("noLeader");
    if (leader === self) return this.#handlers.get(method)!(request);
    const overdue = new AbortController();
    const cancel = clock.after(timeoutMs, () => overdue.abort());
    let answer: Uint8Array;
    try {
      answer = await network.call(leader, method, request, { signal: overdue.signal });
    } catch (error) {
      throw callFailure(error);
    } finally {
      cancel();
    }
    return decodeAnswer(answer);
  }
}

function callFailure(error: unknown): EtcdError {
  const { code, details } = LatticeError.from(error);
  if (details["outcome"] === "not-sent") return EtcdError.of("noLeader");
  return EtcdError.of(code === "cancelled" || code === "timeout" ? "timeout" : "timeoutDueToLeaderFail");
}

const OK = 0;

function encodeAnswer(answer: Uint8Array): Uint8Array {
  const writer = new PackWriter();
  writer.uint(OK);
  writer.bin(answer);
  return writer.written;
}

function encodeError({ code, message }: EtcdError): Uint8Array {
  const writer = new PackWriter();
  writer.uint(code);
  writer.bin(Buffer.from(message, "utf8"));
  return writer.written;
}

function decodeAnswer(bytes: Uint8Array): Uint8Array {
  const reader = new PackReader(bytes);
  const code = reader.uint();
  const content = reader.bin();
  if (code !== OK) throw new EtcdError(code, Buffer.from(content).toString("utf8"));
  return content;
}
