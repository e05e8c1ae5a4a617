/** Implements `MemberPort` with the Raft node of this member. */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import type { CallContext } from "@lattice/grpc-front";
import { reasonOf, type RaftNode } from "@lattice/raft-node";
import type { Founding } from "../founding/founding.ts";
import type { MemberCounts } from "../http/metrics/member-counts.ts";
import { isRefusedDuringImport, stillImporting } from "../import/target/import-errors.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Done, Outcome } from "../machine/outcome.ts";
import { encodeRequest, type RequestKind } from "../machine/request.ts";
import type { MemberPort, ProposeOptions } from "../services/member-port.ts";
import type { HeaderWriter } from "../wire/header-writer.ts";
import type { Leadership } from "./leadership.ts";
import type { MemberList } from "./membership/member-list.ts";
import { throwEtcdError } from "./node-errors.ts";

export interface RaftMemberPortOptions {
  readonly node: Pick<RaftNode<Outcome>, "propose" | "readBarrier" | "caughtUp">;
  readonly machine: Pick<EtcdMachine, "revision" | "isImporting">;
  readonly leadership: Leadership;
  readonly members: MemberList;
  readonly founding: Pick<Founding, "isFounded">;
  readonly headerWriter: HeaderWriter;
  readonly counts: MemberCounts;
  /** A request was refused because too many wait. */
  readonly onFull: () => void;
}

export class RaftMemberPort implements MemberPort {
  readonly #options: RaftMemberPortOptions;

  constructor(options: RaftMemberPortOptions) {
    this.#options = options;
  }

  propose({ kind, body, user, session }: ProposeOptions): Promise<Done> {
    const request = encodeRequest({ kind, body, user, session });
    const { node, counts } = this.#options;
    const timer = counts.requests.ofProposal(kind);
    const startedAtMs = performance.now();
    counts.pendingProposals += 1;
    return node.propose(request).then(
      (outcome) => {
        // As in etcd, a request that Raft has delivered counts as a success, even if it was then refused.
        timer.succeeded(startedAtMs);
        return this.#applied(outcome);
      },
      (error: unknown) => {
        timer.failed(startedAtMs);
        return this.#notApplied(error);
      },
    );
  }

  /** Proposes a request of the member itself, which needs no permission. */
  proposeOwn(kind: RequestKind, body: Uint8Array): Promise<Done> {
    return this.propose({ kind, body, user: undefined });
  }

  readBarrier(): Promise<void> {
    return this.#options.node.readBarrier().catch(this.#notConfirmed);
  }

  caughtUp(): Promise<void> | undefined {
    const { node, founding } = this.#options;
    // The empty state of a member that waits may stand in for a lost one, so even stale reads need a leader.
    return (founding.isFounded ? node.caughtUp() : node.readBarrier())?.catch(throwEtcdError);
  }

  header(revision = this.#options.machine.revision): etcdserverpb.ResponseHeader {
    const { headerWriter, leadership } = this.#options;
    return headerWriter.message(revision, leadership.term);
  }

  admit({ metadata, path }: CallContext, what?: { readonly isServedByLearner: boolean }): void {
    const { members, leadership, machine } = this.#options;
    if (machine.isImporting && isRefusedDuringImport(path)) throw stillImporting();
    if (what?.isServedByLearner !== true && members.isLearner) throw EtcdError.of("notSupportedForLearner");
    if (!leadership.hasLeader && metadata.get("hasleader") === "true") throw EtcdError.of("noLeader");
  }

  #applied(outcome: Outcome): Done {
    this.#options.counts.pendingProposals -= 1;
    if (outcome instanceof EtcdError) throw outcome;
    return outcome;
  }

  #notApplied(error: unknown): never {
    this.#options.counts.pendingProposals -= 1;
    this.#options.counts.failedProposals += 1;
    return this.#fail(error);
  }

  readonly #notConfirmed = (error: unknown): never => {
    this.#options.counts.failedReads += 1;
    return this.#fail(error);
  };

  #fail(error: unknown): never {
    if (reasonOf(error) === "too-many-requests") this.#options.onFull();
    return throwEtcdError(error);
  }
}
