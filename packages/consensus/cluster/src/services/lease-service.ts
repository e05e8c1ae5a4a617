/**
 * etcd's Lease service. Only the leader decides when leases expire, so it answers renewals and remaining
 * times.
 */
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import type { Answer, CallContext, StreamCall } from "@lattice/grpc-front";
import type { IMessageType } from "@protobuf-ts/runtime";
import type { AuthGate } from "../auth/auth-gate.ts";
import { LEASE_ITEMS_PER_PART, LEASE_TTL_MAX, RENEWALS_MAX } from "../limits.ts";
import { RequestKind, type RequestSession, type RequestUser } from "../machine/request.ts";
import { leaseIdOf, sessionOf } from "../sessions/session-metadata.ts";
import type { LeaderWatch } from "./leader-watch.ts";
import type { MemberPort, ServiceMethods } from "./member-port.ts";
import { StepTurns } from "./step-turns.ts";
import { asGrpcError, decodeMessage, unaryMethod, unaryMethodsOf } from "./unary-method.ts";

const method = unaryMethodsOf("etcdserverpb.Lease");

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

/** Reads in steps. Throws an `EtcdError` if the user may not see all keys of the leases. */
export interface LeaseReader {
  leases(user: RequestUser | undefined): Iterator<void, readonly bigint[]>;
  leaseKeys(lease: bigint, user: RequestUser | undefined): Iterator<void, readonly Uint8Array[]>;
}

export interface LeaseServiceOptions {
  readonly member: MemberPort;
  readonly gate: AuthGate;
  readonly leader: LeaderWatch;
  readonly clock: LeaseClock;
  readonly reader: LeaseReader;
  /** Identifies the caller. Rejects with an `EtcdError` if its token is invalid. */
  readonly permit: (call: StreamCall) => Promise<RenewalPermit>;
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
  yield [
    "/etcdserverpb.Lease/LeaseTimeToLive",
    unaryMethod({
      request: pb.LeaseTimeToLiveRequest,
      response: pb.LeaseTimeToLiveResponse,
      handle: (request, call) => service.timeToLive(request, call),
      encode: (response) => service.encodeList(pb.LeaseTimeToLiveResponse, response, "keys"),
    }),
  ];
  yield [
    "/etcdserverpb.Lease/LeaseLeases",
    unaryMethod({
      request: pb.LeaseLeasesRequest,
      response: pb.LeaseLeasesResponse,
      handle: (_, call) => service.list(call),
      encode: (response) => service.encodeList(pb.LeaseLeasesResponse, response, "leases"),
    }),
  ];
  yield ["/etcdserverpb.Lease/LeaseKeepAlive", { kind: "stream", handle: (call) => service.keepAlive(call) }];
}

class LeaseService {
  readonly #options: LeaseServiceOptions;
  readonly #turns = new StepTurns();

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
    const { member, gate, clock, reader } = this.#options;
    member.admit(call);
    await gate.admitKnown(call);
    const shown = keys ? await this.#read(call, (user) => reader.leaseKeys(id, user)) : [];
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
    const { member, reader } = this.#options;
    member.admit(call);
    const ids = await this.#read(call, (user) => reader.leases(user));
    return { header: member.header(), leases: ids.map((id) => ({ id })) };
  }

  /** Encodes a response in steps if its last field is a long list. */
  encodeList<F extends string, R extends Record<F, readonly unknown[]>>(
    type: IMessageType<R>,
    response: R,
    field: F,
  ): Answer {
    const list = response[field];
    if (list.length <= LEASE_ITEMS_PER_PART) return type.toBinary(response);
    function* encode(): Generator<Uint8Array> {
      for (let at = 0; at < list.length; at += LEASE_ITEMS_PER_PART) {
        const some = list.slice(at, at + LEASE_ITEMS_PER_PART);
        yield type.toBinary({ ...(at === 0 ? response : type.create()), [field]: some });
      }
    }
    return async () => {
      const parts: Uint8Array[] = [];
      for await (const part of this.#turns.parts(encode())) parts.push(part);
      return { length: parts.reduce((sum, { length }) => sum + length, 0), parts: this.#turns.parts(parts) };
    };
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

  async #read<T>(call: CallContext, read: (user: RequestUser | undefined) => Iterator<void, T>): Promise<T> {
    const { member, gate } = this.#options;
    await member.caughtUp();
    return await gate.asCaller(call, (user) => this.#turns.run(read(user), call.signal));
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
