/**
 * etcd's Lease service. Only the leader decides when leases expire, so it answers renewals and remaining
 * times.
 */
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import type { CallContext, Method, StreamCall } from "@lattice/grpc-front";
import type { IMessageType } from "@protobuf-ts/runtime";
import type { AuthGate } from "../auth/auth-gate.ts";
import { LEASE_TTL_MAX, RENEWALS_MAX } from "../limits.ts";
import { RequestKind, type RequestSession } from "../machine/request.ts";
import { leaseIdOf, sessionOf } from "../sessions/session-metadata.ts";
import type { LeaderWatch } from "./leader-watch.ts";
import type { MemberPort, ServiceMethods } from "./member-port.ts";
import { asGrpcError, decodeMessage, unaryMethod } from "./unary-method.ts";

/** Lease times from the leader. The methods reject with an `EtcdError`. */
export interface LeaseClock {
  /** Resolves with the TTL in seconds, or 0 if the lease does not exist. */
  renew(id: bigint): Promise<number>;
  /** Resolves with undefined if the lease does not exist. */
  timeToLive(
    id: bigint,
  ): Promise<{ readonly grantedSeconds: number; readonly leftSeconds: number } | undefined>;
}

/** Returns an error if the caller may not renew the lease now. */
export type RenewalPermit = (lease: bigint) => EtcdError | undefined;

export interface LeaseServiceOptions {
  readonly member: MemberPort;
  readonly gate: AuthGate;
  readonly leader: LeaderWatch;
  readonly clock: LeaseClock;
  /** The leases that this member knows. Rejects with an `EtcdError` if the caller may not see them all. */
  readonly leases: (call: CallContext) => Promise<readonly bigint[]>;
  /** Identifies the caller. Rejects with an `EtcdError` if its token is invalid. */
  readonly permit: (call: StreamCall) => Promise<RenewalPermit>;
  /** Rejects with an `EtcdError` if the caller may not see the keys of the lease. */
  readonly keysOf: (call: CallContext, id: bigint) => Promise<readonly Uint8Array[]>;
  /** The minimum TTL in seconds. */
  readonly ttlMin: bigint;
  readonly freshId: () => bigint;
  /** Throws an `EtcdError` if there is no space. */
  readonly checkRoom: (bytes: number) => void;
  /** Whether the request is a repetition of one that was already applied, so that it needs no space. */
  readonly wasDone: (session: RequestSession) => boolean;
}

const NO_LEASE = 0n;

export function* leaseService(options: LeaseServiceOptions): ServiceMethods {
  const service = new LeaseService(options);
  const pb = etcdserverpb;
  yield method("LeaseGrant", pb.LeaseGrantRequest, pb.LeaseGrantResponse, (request, call) =>
    service.grant(request, call),
  );
  yield method("LeaseRevoke", pb.LeaseRevokeRequest, pb.LeaseRevokeResponse, (request, call) =>
    service.revoke(request, call),
  );
  yield method("LeaseTimeToLive", pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse, (request, call) =>
    service.timeToLive(request, call),
  );
  yield method("LeaseLeases", pb.LeaseLeasesRequest, pb.LeaseLeasesResponse, (_, call) => service.list(call));
  yield ["/etcdserverpb.Lease/LeaseKeepAlive", { kind: "stream", handle: (call) => service.keepAlive(call) }];
}

class LeaseService {
  readonly #options: LeaseServiceOptions;

  constructor(options: LeaseServiceOptions) {
    this.#options = options;
  }

  async grant(
    request: etcdserverpb.LeaseGrantRequest,
    call: CallContext,
  ): Promise<etcdserverpb.LeaseGrantResponse> {
    const { member, gate, ttlMin, freshId, checkRoom, wasDone } = this.#options;
    member.admit(call);
    if (request.ttl > LEASE_TTL_MAX) throw EtcdError.of("leaseTtlTooLarge");
    const session = sessionOf(call.metadata);
    if (session === undefined || !wasDone(session)) checkRoom(0);
    const id = request.id !== NO_LEASE ? request.id : session === undefined ? freshId() : leaseIdOf(session);
    const ttl = request.ttl < ttlMin ? ttlMin : request.ttl;
    const body = etcdserverpb.LeaseGrantRequest.toBinary({ id, ttl });
    const { revision } = await gate.asCaller(call, (user) =>
      member.propose({ kind: RequestKind.LEASE_GRANT, body, user, session, call }),
    );
    return { header: member.header(revision), id, ttl, error: "" };
  }

  async revoke(
    request: etcdserverpb.LeaseRevokeRequest,
    call: CallContext,
  ): Promise<etcdserverpb.LeaseRevokeResponse> {
    const { member, gate } = this.#options;
    member.admit(call);
    const session = sessionOf(call.metadata);
    const body = etcdserverpb.LeaseRevokeRequest.toBinary(request);
    const { revision } = await gate.asCaller(call, (user) =>
      member.propose({ kind: RequestKind.LEASE_REVOKE, body, user, session, call }),
    );
    return { header: member.header(revision) };
  }

  async timeToLive(
    { id, keys }: etcdserverpb.LeaseTimeToLiveRequest,
    call: CallContext,
  ): Promise<etcdserverpb.LeaseTimeToLiveResponse> {
    const { member, gate, clock, keysOf } = this.#options;
    member.admit(call);
    await gate.admitKnown(call);
    const shown = keys ? await keysOf(call, id) : [];
    const left = await clock.timeToLive(id);
    const header = member.header();
    if (left === undefined) return { header, id, ttl: -1n, grantedTTL: 0n, keys: [] };
    return {
      header,
      id,
      ttl: BigInt(left.leftSeconds),
      grantedTTL: BigInt(left.grantedSeconds),
      keys: [...shown],
    };
  }

  async list(call: CallContext): Promise<etcdserverpb.LeaseLeasesResponse> {
    const { member, leases } = this.#options;
    member.admit(call);
    const ids = await leases(call);
    return { header: member.header(), leases: ids.map((id) => ({ id })) };
  }

  async keepAlive(call: StreamCall): Promise<void> {
    const { member, leader, gate } = this.#options;
    try {
      member.admit(call);
      await gate.admitKnown(call);
      const wantsLeader = call.metadata.get("hasleader") === "true";
      await leader.during(wantsLeader, () => this.#renewAll(call));
    } catch (error) {
      throw asGrpcError(error);
    }
  }

  async #renewAll(call: StreamCall): Promise<void> {
    const failed = Promise.withResolvers<never>();
    await Promise.race([this.#renewEach(call, failed.reject), failed.promise]);
  }

  /**
   * Renewals run concurrently: the leader confirms its leadership once for many of them, and none waits for
   * the others.
   */
  async #renewEach(call: StreamCall, fail: (error: unknown) => void): Promise<void> {
    const refusalOf = await this.#options.permit(call);
    const running = new Set<Promise<void>>();
    for await (const bytes of call.requests) {
      const { id } = decodeMessage(etcdserverpb.LeaseKeepAliveRequest, bytes);
      const refusal = refusalOf(id);
      if (refusal !== undefined) {
        // As in etcd, the error ends the stream, but earlier renewals get their answers.
        await Promise.all(running);
        throw refusal;
      }
      const renewal = this.#renew(call, id).catch(fail);
      running.add(renewal);
      void renewal.then(() => running.delete(renewal));
      if (running.size >= RENEWALS_MAX) await Promise.race(running);
    }
    await Promise.all(running);
  }

  async #renew(call: StreamCall, id: bigint): Promise<void> {
    const { member, clock } = this.#options;
    // Taken before the renewal, so that the revision is not ahead of it.
    const header = member.header();
    const ttl = BigInt(await clock.renew(id));
    const hasRoom = call.send(etcdserverpb.LeaseKeepAliveResponse.toBinary({ header, id, ttl }));
    if (!hasRoom) await call.drained();
  }
}

function method<Q extends object, R extends object>(
  name: string,
  request: IMessageType<Q>,
  response: IMessageType<R>,
  handle: (request: Q, call: CallContext) => Promise<R>,
): [path: string, method: Method] {
  return [`/etcdserverpb.Lease/${name}`, unaryMethod({ request, response, handle })];
}
