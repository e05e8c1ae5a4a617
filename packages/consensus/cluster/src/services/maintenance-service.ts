/** etcd's Maintenance service: status, alarms, hashes, snapshots, and transfer of leadership. */
import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { etcdserverpb, EtcdError, GrpcCode } from "@lattice/etcd-proto";
import type { CallContext, StreamCall } from "@lattice/grpc-front";
import { varintBytes, writeVarint } from "@lattice/mvcc";
import type { AuthGate } from "../auth/auth-gate.ts";
import { SNAPSHOT_PIECE_BYTES } from "../limits.ts";
import { RequestKind } from "../machine/request.ts";
import type { MemberPort, ServiceMethods } from "./member-port.ts";
import { asGrpcError, unaryMethodsOf } from "./unary-method.ts";

const BLOB_TAG = 0x1a;
const NO_BYTES = new Uint8Array(0);
const { VALIDATE, ENABLE, CANCEL } = etcdserverpb.DowngradeRequest_DowngradeAction;
/** As in etcd, the patch number is optional. */
const SEMANTIC_VERSION = /^\d+\.\d+(\.\d+([-+][\w.+-]*)?)?$/;
const method = unaryMethodsOf("etcdserverpb.Maintenance");

export interface MaintenanceServiceOptions {
  readonly member: MemberPort;
  readonly gate: AuthGate;
  readonly status: () => Omit<etcdserverpb.StatusResponse, "header">;
  readonly defragment: () => Promise<void>;
  /** A hash of the whole state. */
  readonly hash: () => Promise<number>;
  /** Throws an `EtcdError` if the revision is not available. */
  readonly hashKeys: (revision: bigint) => Promise<{
    readonly hash: number;
    readonly compactRevision: number;
    readonly hashRevision: number;
  }>;
  readonly openSnapshot: (call: CallContext) => Promise<Snapshot>;
  /** Resolves when `to` is the leader. Rejects with an `EtcdError`. */
  readonly moveLeader: (to: bigint) => Promise<void>;
}

export interface Snapshot extends AsyncDisposable {
  /** Approximate size, for the progress display of clients. */
  readonly sizeBytes: number;
  /** Each piece takes one short step, and may overwrite the one before it. */
  pieces(): Iterable<Uint8Array>;
}

const { AlarmRequest_AlarmAction: Action } = etcdserverpb;

export function* maintenanceService(options: MaintenanceServiceOptions): ServiceMethods {
  const { member, gate } = options;
  const pb = etcdserverpb;
  yield method("Status", pb.StatusRequest, pb.StatusResponse, async (_, call) => {
    member.admit(call, { isServedByLearner: true });
    await gate.admitKnown(call);
    return { ...options.status(), header: member.header() };
  });
  yield method("Alarm", pb.AlarmRequest, pb.AlarmResponse, async (request, call) => {
    member.admit(call);
    await (request.action === Action.GET ? gate.admitKnown(call) : gate.admitAdministrator(call));
    const body = pb.AlarmRequest.toBinary(request);
    const done = await member.propose({ kind: RequestKind.ALARM, body, user: undefined, call });
    return { ...(done.response as etcdserverpb.AlarmResponse), header: member.header(done.revision) };
  });
  yield method("Defragment", pb.DefragmentRequest, pb.DefragmentResponse, async (_, call) => {
    await gate.admitAdministrator(call);
    await options.defragment();
    return { header: member.header() };
  });
  yield method("Hash", pb.HashRequest, pb.HashResponse, async (_, call) => {
    member.admit(call);
    await gate.admitAdministrator(call);
    const hash = await options.hash();
    return { header: member.header(), hash };
  });
  yield method("HashKV", pb.HashKVRequest, pb.HashKVResponse, async ({ revision }, call) => {
    member.admit(call);
    await gate.admitAdministrator(call);
    const { hash, compactRevision, hashRevision } = await options.hashKeys(revision);
    return {
      header: member.header(),
      hash,
      compactRevision: BigInt(compactRevision),
      hashRevision: BigInt(hashRevision),
    };
  });
  yield method("MoveLeader", pb.MoveLeaderRequest, pb.MoveLeaderResponse, async ({ targetID }, call) => {
    member.admit(call);
    await gate.admitAdministrator(call);
    await options.moveLeader(targetID);
    return { header: member.header() };
  });
  yield method("Downgrade", pb.DowngradeRequest, pb.DowngradeResponse, async (request, call) => {
    member.admit(call);
    await gate.admitAdministrator(call);
    throw refuseDowngrade(request);
  });
  yield [
    "/etcdserverpb.Maintenance/Snapshot",
    { kind: "stream", handle: (call) => sendSnapshot(options, call) },
  ];
}

/**
 * As in etcd, a snapshot file consists of whole sectors and their SHA-256. etcd's client checks the size;
 * ours checks both.
 */
const SECTOR_BYTES = 512;
const CHECKSUM_BYTES = 32;

async function sendSnapshot(
  { member, gate, openSnapshot }: MaintenanceServiceOptions,
  call: StreamCall,
): Promise<void> {
  try {
    member.admit(call, { isServedByLearner: true });
    await call.takeSlot();
    call.signal.throwIfAborted();
    await gate.admitAdministrator(call);
    await using snapshot = await openSnapshot(call);
    const sender = new SnapshotSender(member, call, snapshot.sizeBytes);
    for (const piece of snapshot.pieces()) {
      await sender.send(piece);
      await nextTurn();
    }
    await sender.end();
  } catch (error) {
    throw asGrpcError(error);
  }
}

class SnapshotSender {
  readonly #member: MemberPort;
  readonly #call: StreamCall;
  readonly #hash = createHash("sha256");
  readonly #expectedBytes: number;
  #sentBytes = 0;

  constructor(member: MemberPort, call: StreamCall, expectedBytes: number) {
    this.#member = member;
    this.#call = call;
    this.#expectedBytes = expectedBytes;
  }

  async send(piece: Uint8Array): Promise<void> {
    this.#hash.update(piece);
    for (let at = 0; at < piece.length; at += SNAPSHOT_PIECE_BYTES) {
      const blob = piece.subarray(at, at + SNAPSHOT_PIECE_BYTES);
      const sentBytes = this.#sentBytes + blob.length;
      await this.#sendBlob(blob, Math.max(CHECKSUM_BYTES, this.#expectedBytes - sentBytes));
    }
  }

  async end(): Promise<void> {
    const paddingBytes = (SECTOR_BYTES - (this.#sentBytes % SECTOR_BYTES)) % SECTOR_BYTES;
    if (paddingBytes > 0) await this.send(new Uint8Array(paddingBytes));
    await this.#sendBlob(this.#hash.digest(), 0);
  }

  async #sendBlob(blob: Uint8Array, remaining: number): Promise<void> {
    if (this.#call.signal.aborted) throw EtcdError.of("requestCancelled");
    this.#sentBytes += blob.length;
    const header = this.#member.header();
    const hasRoom = this.#call.send(
      encodeSnapshotResponse({ header, remainingBytes: BigInt(remaining), blob }),
    );
    if (!hasRoom) await this.#call.drained();
  }
}

/**
 * Answers etcd's Downgrade call. A member cannot become an older etcd, so no version is a valid target, and
 * no downgrade is ever in progress.
 */
function refuseDowngrade({ action, version }: etcdserverpb.DowngradeRequest): EtcdError {
  if (action === CANCEL) return EtcdError.of("noInflightDowngrade");
  if (action !== VALIDATE && action !== ENABLE)
    return new EtcdError(GrpcCode.UNKNOWN, "etcdserver: unknown method");
  return EtcdError.of(
    SEMANTIC_VERSION.test(version) ? "invalidDowngradeTargetVersion" : "wrongDowngradeVersionFormat",
  );
}

/** Encodes a `SnapshotResponse` with one copy of its blob, into memory that is not cleared first. */
function encodeSnapshotResponse(message: Omit<etcdserverpb.SnapshotResponse, "version">): Uint8Array {
  const { blob } = message;
  const start = etcdserverpb.SnapshotResponse.toBinary({ ...message, blob: NO_BYTES, version: "" });
  const out = Buffer.allocUnsafe(start.length + 1 + varintBytes(blob.length) + blob.length);
  out.set(start);
  out[start.length] = BLOB_TAG;
  out.set(blob, writeVarint(out, start.length + 1, blob.length));
  return out;
}
