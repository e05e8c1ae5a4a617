/** The interface of a member for its services. */
import type { etcdserverpb } from "@lattice/etcd-proto";
import type { CallContext, Method } from "@lattice/grpc-front";
import type { Done } from "../machine/outcome.ts";
import type { RequestKind, RequestSession, RequestUser } from "../machine/request.ts";

export interface ProposeOptions {
  readonly kind: RequestKind;
  readonly body: Uint8Array;
  readonly user: RequestUser | undefined;
  readonly session?: RequestSession | undefined;
  /** The client's call that waits for the result. */
  readonly call?: CallContext | undefined;
}

export interface MemberPort {
  /**
   * Resolves when this member has applied the request. Rejects with an `EtcdError`: the request failed, could
   * not be proposed, or its outcome is unknown.
   */
  propose(options: ProposeOptions): Promise<Done>;
  /**
   * Resolves when the state of this member includes everything that was acknowledged before this call.
   * Rejects like `propose`.
   */
  readBarrier(call?: CallContext): Promise<void>;
  /**
   * Resolves when the state includes all writes that this member has answered. A read without a barrier calls it.
   * Returns undefined unless such a write waits behind a long request, or the cluster is not founded yet.
   */
  caughtUp(): Promise<void> | undefined;
  /** Default: the current revision of the keys. */
  header(revision?: number): etcdserverpb.ResponseHeader;
  /**
   * Throws `noLeader` if the client requires a leader (`hasleader`) and this member knows none. On a learner,
   * throws unless `isServedByLearner` is set.
   */
  admit(call: CallContext, what?: { readonly isServedByLearner: boolean }): void;
}

/** Methods by path, such as "/etcdserverpb.KV/Put". */
export type ServiceMethods = Iterable<readonly [path: string, method: Method]>;
