/** Reads keys on behalf of a user. Throws an `EtcdError` if the user lacks permission. */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import type { StreamCall } from "@lattice/grpc-front";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import type { LongRange, RangeResult, Steps } from "@lattice/mvcc";
import type { AuthGate } from "../auth/auth-gate.ts";
import {
  refuseLeaseRevoke,
  refuseLeasesShown,
  refuseRead,
  refuseTxn,
  type KeyChecker,
} from "../auth/key-checks.ts";
import { LEASE_ITEMS_PER_PART } from "../limits.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { RequestUser } from "../machine/request.ts";
import type { KeyReader } from "../services/kv-service.ts";
import type { LeaseReader, RenewalPermit } from "../services/lease-service.ts";
import type { WatchedRange, WatchPermit } from "../services/watch-service.ts";

type User = RequestUser | undefined;

export class AuthorizedReader implements KeyReader, LeaseReader {
  readonly #machine: EtcdMachine;
  readonly #gate: AuthGate;
  readonly #checker: KeyChecker;

  constructor(machine: EtcdMachine, gate: AuthGate) {
    this.#machine = machine;
    this.#gate = gate;
    this.#checker = { auth: machine.auth, leaseKeys: (id, from) => machine.keys.leaseKeys(id, from) };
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

  *txn(request: etcdserverpb.TxnRequest, user: User, heldBytesMax: number): Steps<etcdserverpb.TxnResponse> {
    throwIf(refuseTxn(this.#checker, user, request));
    const response = yield* this.#machine.keys.readTxnInSteps(request, heldBytesMax);
    if (response instanceof EtcdError) throw response;
    throwIf(refuseTxn(this.#checker, user, request));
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

  *leaseKeys(lease: bigint, user: User): Steps<readonly Uint8Array[]> {
    throwIf(refuseLeasesShown(this.#checker, user, [lease]));
    const keys = yield* this.#machine.keys.leaseKeysInSteps(lease);
    // These are the keys of a revision, and the lease may have others by now.
    const leaseKeys = (_: bigint, from: Uint8Array) => keysFrom(keys, from);
    throwIf(refuseLeasesShown({ ...this.#checker, leaseKeys }, user, [lease]));
    return keys;
  }

  /** Leases that are granted or revoked meanwhile may be listed or not. */
  *leases(user: User): Steps<readonly bigint[]> {
    const all: bigint[] = [];
    for (;;) {
      const rows = Iterator.from(this.#machine.keys.leases(all.at(-1))).take(LEASE_ITEMS_PER_PART);
      const some = Array.from(rows, ({ id }) => id);
      throwIf(refuseLeasesShown(this.#checker, user, some));
      all.push(...some);
      if (some.length < LEASE_ITEMS_PER_PART) return all;
      yield;
    }
  }

  /** A stream outlives its token: its user is identified once, and always has the current permissions. */
  async #userOfStream(call: StreamCall): Promise<() => User> {
    const { auth } = this.#machine;
    const name = await this.#gate.nameOf(call);
    return () => (name === undefined ? undefined : { name, authRevision: auth.revision });
  }
}

/** Returns the first of the sorted keys that is not less than `from`, if there is one. */
function keysFrom(keys: readonly Uint8Array[], from: Uint8Array): readonly Uint8Array[] {
  const first = partitionPoint(0, keys.length, (at) => Buffer.compare(keys[at]!, from) < 0);
  return keys.slice(first, first + 1);
}

function throwIf(refusal: EtcdError | undefined): void {
  if (refusal !== undefined) throw refusal;
}
