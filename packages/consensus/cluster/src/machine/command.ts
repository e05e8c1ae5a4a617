/** Decodes requests from the log. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { ImportStep } from "../gen/lattice/cluster/v1/import.ts";
import { decodeStoreRequest, type StoreRequest } from "../store/store-request.ts";
import { decodePut, decodeTxn } from "../wire/decode-request.ts";
import {
  decodeLeaseCheckpoints,
  decodeLeaseExpiry,
  type LeaseCheckpoints,
  type LeaseExpiry,
} from "./lease-decision.ts";
import { decodeMember, type MemberRow } from "./member-rows.ts";
import { RequestKind, type ClusterRequest } from "./request.ts";

export type Command =
  | { readonly kind: typeof RequestKind.PUT; readonly message: etcdserverpb.PutRequest }
  | { readonly kind: typeof RequestKind.DELETE_RANGE; readonly message: etcdserverpb.DeleteRangeRequest }
  | { readonly kind: typeof RequestKind.TXN; readonly message: etcdserverpb.TxnRequest }
  | { readonly kind: typeof RequestKind.COMPACT; readonly message: etcdserverpb.CompactionRequest }
  | { readonly kind: typeof RequestKind.LEASE_GRANT; readonly message: etcdserverpb.LeaseGrantRequest }
  | { readonly kind: typeof RequestKind.LEASE_REVOKE; readonly message: etcdserverpb.LeaseRevokeRequest }
  | { readonly kind: typeof RequestKind.LEASE_EXPIRE; readonly message: LeaseExpiry }
  | { readonly kind: typeof RequestKind.LEASE_CHECKPOINT; readonly message: LeaseCheckpoints }
  | { readonly kind: typeof RequestKind.ALARM; readonly message: etcdserverpb.AlarmRequest }
  | { readonly kind: typeof RequestKind.MEMBER; readonly message: MemberRow }
  | { readonly kind: typeof RequestKind.SWEEP; readonly message: undefined }
  | { readonly kind: typeof RequestKind.STORE; readonly message: StoreRequest }
  | { readonly kind: typeof RequestKind.IMPORT; readonly message: ImportStep }
  /** A request about users and roles. `AuthState` decodes it. */
  | { readonly kind: "auth"; readonly message: undefined };

const PUT = { fromBinary: decodePut };
const TXN = { fromBinary: decodeTxn };

/** Returns undefined if the request is invalid or unknown to this version. */
export function commandOf({ kind, body }: ClusterRequest): Command | undefined {
  switch (kind) {
    case RequestKind.PUT:
      return decoded(kind, PUT, body);
    case RequestKind.DELETE_RANGE:
      return decoded(kind, etcdserverpb.DeleteRangeRequest, body);
    case RequestKind.TXN:
      return decoded(kind, TXN, body);
    case RequestKind.COMPACT:
      return decoded(kind, etcdserverpb.CompactionRequest, body);
    case RequestKind.LEASE_GRANT:
      return decoded(kind, etcdserverpb.LeaseGrantRequest, body);
    case RequestKind.LEASE_REVOKE:
      return decoded(kind, etcdserverpb.LeaseRevokeRequest, body);
    case RequestKind.LEASE_EXPIRE:
      return readable(() => ({ kind, message: decodeLeaseExpiry(body) }));
    case RequestKind.LEASE_CHECKPOINT:
      return readable(() => ({ kind, message: decodeLeaseCheckpoints(body) }));
    case RequestKind.ALARM:
      return decoded(kind, etcdserverpb.AlarmRequest, body);
    case RequestKind.MEMBER:
      return readable(() => ({ kind, message: decodeMember(body) }));
    case RequestKind.SWEEP:
      return { kind, message: undefined };
    case RequestKind.STORE:
      return readable(() => ({ kind, message: decodeStoreRequest(body) }));
    case RequestKind.IMPORT:
      return decoded(kind, ImportStep, body);
    default:
      return isAboutUsers(kind) ? { kind: "auth", message: undefined } : undefined;
  }
}

function isAboutUsers(kind: RequestKind): boolean {
  return kind >= RequestKind.AUTH_ENABLE && kind <= RequestKind.ROLE_REVOKE_PERMISSION;
}

/** Undefined if the body is malformed. */
function decoded<K, T extends object>(
  kind: K,
  type: { fromBinary(bytes: Uint8Array): T },
  body: Uint8Array,
): { readonly kind: K; readonly message: T } | undefined {
  try {
    return { kind, message: type.fromBinary(body) };
  } catch {
    return undefined;
  }
}

/** Undefined if the request is malformed. */
function readable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
