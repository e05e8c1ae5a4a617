/** Reads keys on behalf of a user. Throws an `EtcdError` if the user lacks permission. */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import type { CallContext, StreamCall } from "@lattice/grpc-front";
import type { LongRange, RangeResult } from "@lattice/mvcc";
import type { AuthGate } from "../auth/auth-gate.ts";
import {
  refuseLeaseRevoke,
  refuseLeasesShown,
  refuseRead,
  refuseTxn,
  type KeyChecker,
} from "../auth/key-checks.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { RequestUser } from "../machine/request.ts";
import type { KeyReader } from "../services/kv-service.ts";
import type { RenewalPermit } from "../services/lease-service.ts";
import type { WatchedRange, WatchPermit } from "../services/watch-service.ts";

type User = RequestUser | undefined;

export class AuthorizedReader implements KeyReader {
  readonly #machine: EtcdMachine;
  readonly #gate: AuthGate;
  readonly #checker: KeyChecker;

  constructor(machine: EtcdMachine, gate: AuthGate) {
    this.#machine = machine;
    this.#gate = gate;
    this.#checker = { auth: machine.auth, leaseKeys: (id) => machine.keys.leaseKeys(id) };
  }

  *range(
    request: etcdserverpb.RangeRequest,
    user: User,
    heldBytesMax: number,
  ): Generator<void, RangeResult | LongRange> {
    throwIf(refuseRead(this.#checker, user, request));
    const result = yield* this.#machine.keys.rangeInSteps(request, heldBytesMax);
    if (result instanceof EtcdError) throw result;
    // The read ran in steps, so permissions may have changed since the first check.
    throwIf(refuseRead(this.#checker, user, request));
    return result;
  }

  txn(request: etcdserverpb.TxnRequest, user: User): etcdserverpb.TxnResponse {
    throwIf(refuseTxn(this.#checker, user, request));
    const response = this.#machine.keys.readTxn(request);
    if (response instanceof EtcdError) throw response;
    return response;
  }

  async watchPermit(call: StreamCall, range: WatchedRange): Promise<WatchPermit> {
    const user = await this.#userOfStream(call);
    return () => refuseRead(this.#checker, user(), range);
  }

  async renewalPermit(call: StreamCall): Promise<RenewalPermit> {
    const user = await this.#userOfStream(call);
    return (lease) => refuseLeaseRevoke(this.#checker, user(), lease);
  }

  async leaseKeys(call: CallContext, lease: bigint): Promise<readonly Uint8Array[]> {
    return await this.#gate.asCaller(call, (user) => {
      throwIf(refuseLeasesShown(this.#checker, user, [lease]));
      return [...this.#checker.leaseKeys(lease)];
    });
  }

  async leases(call: CallContext): Promise<readonly bigint[]> {
    return await this.#gate.asCaller(call, (user) => {
      const leases = Array.from(this.#machine.keys.leases(), ({ id }) => id);
      throwIf(refuseLeasesShown(this.#checker, user, leases));
      return leases;
    });
  }

  /** A stream outlives its token: its user is identified once, and always has the current permissions. */
  async #userOfStream(call: StreamCall): Promise<() => User> {
    const { auth } = this.#machine;
    const name = await this.#gate.nameOf(call);
    return () => (name === undefined ? undefined : { name, authRevision: auth.revision });
  }
}

function throwIf(refusal: EtcdError | undefined): void {
  if (refusal !== undefined) throw refusal;
}
