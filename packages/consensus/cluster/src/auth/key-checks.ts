/**
 * Permission checks for key requests. Services run them first, and they run again when a request is applied.
 * Each function returns an error, or undefined if the request is permitted.
 *
 * They cover nested transactions. A put within a transaction needs the same permissions for its lease and its
 * previous value as one outside.
 */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import type { RequestUser } from "../machine/request.ts";
import type { AuthState, UserPermissions } from "./auth-state.ts";
import type { KeyRange } from "./permissions.ts";

export interface KeyChecker {
  readonly auth: AuthState;
  /** The keys attached to a lease, in ascending order and starting at `from`. Empty if the lease does not exist. */
  readonly leaseKeys: (lease: bigint, from: Uint8Array) => Iterable<Uint8Array>;
}

type Caller = RequestUser | undefined;
type Refusal = EtcdError | undefined;

const SINGLE = new Uint8Array(0);

export function refuseRead({ auth }: KeyChecker, user: Caller, range: KeyRange): Refusal {
  return refuse(auth, user, ({ keys }) => keys.mayRead(range));
}

function refuseWrite({ auth }: KeyChecker, user: Caller, range: KeyRange): Refusal {
  return refuse(auth, user, ({ keys }) => keys.mayWrite(range));
}

/**
 * A put with a lease needs write permission for all keys of that lease: revoking the lease deletes them
 * together.
 */
export function refusePut(
  checker: KeyChecker,
  user: Caller,
  { key, lease, prevKv }: Pick<etcdserverpb.PutRequest, "key" | "lease" | "prevKv">,
): Refusal {
  if (!checker.auth.isEnabled) return undefined;
  const single = { key, rangeEnd: SINGLE };
  return (
    refuseWrite(checker, user, single) ??
    (lease === 0n ? undefined : refuseLeaseRevoke(checker, user, lease)) ??
    (prevKv ? refuseRead(checker, user, single) : undefined)
  );
}

export function refuseDeleteRange(
  checker: KeyChecker,
  user: Caller,
  range: Pick<etcdserverpb.DeleteRangeRequest, "key" | "rangeEnd" | "prevKv">,
): Refusal {
  return refuseWrite(checker, user, range) ?? (range.prevKv ? refuseRead(checker, user, range) : undefined);
}

/** Checks both branches, whichever will run. */
export function refuseTxn(
  checker: KeyChecker,
  user: Caller,
  { compare, success, failure }: etcdserverpb.TxnRequest,
): Refusal {
  if (!checker.auth.isEnabled) return undefined;
  return (
    firstRefusal(compare, (comparison) => refuseRead(checker, user, comparison)) ??
    firstRefusal(success, (operation) => refuseOperation(checker, user, operation)) ??
    firstRefusal(failure, (operation) => refuseOperation(checker, user, operation))
  );
}

function refuseOperation(checker: KeyChecker, user: Caller, { request }: etcdserverpb.RequestOp): Refusal {
  switch (request.oneofKind) {
    case "requestRange":
      return refuseRead(checker, user, request.requestRange);
    case "requestPut":
      return refusePut(checker, user, request.requestPut);
    case "requestDeleteRange":
      return refuseDeleteRange(checker, user, request.requestDeleteRange);
    case "requestTxn":
      return refuseTxn(checker, user, request.requestTxn);
    case undefined:
      return undefined;
  }
}

/** Revoking a lease deletes its keys, and renewing it keeps them. */
export function refuseLeaseRevoke({ auth, leaseKeys }: KeyChecker, user: Caller, lease: bigint): Refusal {
  return refuse(auth, user, ({ keys }) => keys.mayWriteAll((from) => leaseKeys(lease, from)));
}

/** A user sees leases, or their keys, only with read permission for all of those keys. */
export function refuseLeasesShown(
  { auth, leaseKeys }: KeyChecker,
  user: Caller,
  leases: readonly bigint[],
): Refusal {
  return refuse(auth, user, ({ keys }) =>
    leases.every((lease) => keys.mayReadAll((from) => leaseKeys(lease, from))),
  );
}

/** Permits any existing user, and everyone if authentication is disabled. */
export function refuseKnown(auth: AuthState, user: Caller): Refusal {
  return refuse(auth, user, () => true);
}

function refuse(
  auth: AuthState,
  user: Caller,
  isPermitted: (permissions: UserPermissions) => boolean,
): Refusal {
  if (!auth.isEnabled) return undefined;
  if (user === undefined) return EtcdError.of("userEmpty");
  if (user.authRevision < auth.revision) return EtcdError.of("authOldRevision");
  const permissions = auth.permissionsOf(user.name);
  const may = permissions !== undefined && (permissions.isRoot || isPermitted(permissions));
  return may ? undefined : EtcdError.of("permissionDenied");
}

function firstRefusal<T>(values: Iterable<T>, refuseOne: (value: T) => Refusal): Refusal {
  for (const value of values) {
    const refusal = refuseOne(value);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
