/** A member as the program that started it sees it. */
import type { GrpcFront } from "@lattice/grpc-front";
import type { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import type { RaftNodeStatus } from "@lattice/raft-node";
import type { LocalMember } from "./local-member.ts";

/** Why a member has ended. */
export interface Ended {
  /** `stopped`: `stop` was called. `removed`: the cluster removed this member. `failed`: an error that does not pass. */
  readonly reason: "stopped" | "removed" | "failed";
  readonly message: string;
  readonly error?: LatticeError | undefined;
}

export interface ClusterMemberStatus extends RaftNodeStatus {
  /** Advice for the administrator. Undefined unless the cluster has had no leader for long. */
  readonly advice: string | undefined;
}

export interface ClusterMember extends AsyncDisposable {
  readonly id: MemberId;
  readonly clusterId: number;
  readonly name: string;
  readonly ports: { readonly client: number; readonly peer: number };
  status(): ClusterMemberStatus;
  /** Resolves when the cluster knows this member's addresses and it has a leader; with false if it stops first. */
  ready(): Promise<boolean>;
  /** Resolves when the member has ended, for any reason, and has released its directory and ports. Never rejects. */
  readonly ended: Promise<Ended>;
  /** Can be called twice. With `transfer`, a leader hands leadership over first. */
  stop(options?: { readonly transfer?: boolean }): Promise<void>;
}

/** How long open requests of clients may take when the member stops. */
const GRACE_MS = 1_000;

export interface RunningMemberOptions {
  readonly member: LocalMember;
  readonly front: GrpcFront;
  /** Resolves when the cluster knows the name and the client addresses of the member. */
  readonly published: Promise<void>;
  readonly peerPort: number;
  /** Resolves if the member must end by itself. */
  readonly over: Promise<Ended>;
}

export class RunningMember implements ClusterMember {
  readonly #options: RunningMemberOptions;
  readonly #ended = Promise.withResolvers<Ended>();
  #stopping: Promise<void> | undefined;

  constructor(options: RunningMemberOptions) {
    this.#options = options;
    void options.over.then((ended) => this.#end(ended, false));
  }

  get id(): MemberId {
    return this.#options.member.parts.id;
  }

  get clusterId(): number {
    return this.#options.member.parts.clusterId;
  }

  get name(): string {
    return this.#options.member.parts.name;
  }

  get ports(): ClusterMember["ports"] {
    return { client: this.#options.front.port, peer: this.#options.peerPort };
  }

  get ended(): Promise<Ended> {
    return this.#ended.promise;
  }

  status(): ClusterMemberStatus {
    return this.#options.member.status();
  }

  async ready(): Promise<boolean> {
    const { leadership, signal } = this.#options.member.parts;
    await this.#options.published;
    while (!leadership.hasLeader && !signal.aborted) await leadership.nextChange();
    return !signal.aborted;
  }

  stop({ transfer = false }: { readonly transfer?: boolean } = {}): Promise<void> {
    return this.#end({ reason: "stopped", message: "stopped" }, transfer);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #end(ended: Ended, transfer: boolean): Promise<void> {
    this.#stopping ??= (ended.error?.code === "corrupt" ? this.#stopAtOnce() : this.#stop(transfer)).finally(
      () => this.#ended.resolve(ended),
    );
    return this.#stopping;
  }

  async #stop(transfer: boolean): Promise<void> {
    const { member, front } = this.#options;
    member.drain();
    await front.close({ graceMs: GRACE_MS });
    await member.parts.node.stop({ transfer });
    member.close();
  }

  /** A damaged member finishes no answer, snapshot or entry. The others elect a leader when its connections close. */
  async #stopAtOnce(): Promise<void> {
    const { member, front } = this.#options;
    member.close();
    await Promise.all([front.close({ graceMs: 0 }), member.parts.node.stop()]);
  }
}
