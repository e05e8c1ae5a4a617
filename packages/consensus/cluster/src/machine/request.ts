/**
 * The requests in the log: a message, usually etcd's as the client sent it, with its user and session.
 *
 *   byte    kind (`RequestKind`)
 *   byte    flags: 1 a user follows, 2 a session follows
 *   user    name, and the auth revision at which it was admitted
 *   session id, and the number of the request in the session
 *   rest    the message
 *
 * Numbers and names are MessagePack (`PackWriter`). The message comes last, so that it can be read without
 * copying.
 */
import { LatticeError } from "@lattice/model";
import { PackReader, PackWriter } from "@lattice/raft";

/** These numbers are in logs, so they must never change. */
export const RequestKind = {
  PUT: 1,
  DELETE_RANGE: 2,
  TXN: 3,
  COMPACT: 4,
  LEASE_GRANT: 5,
  LEASE_REVOKE: 6,
  /** Saves the remaining time of leases, so that a new leader does not grant them their full TTL. */
  LEASE_CHECKPOINT: 7,
  ALARM: 8,
  /** Changes the name and addresses of a member. */
  MEMBER: 9,
  /** Removes some of the history that compactions made obsolete. */
  SWEEP: 10,
  /** The leader's decision that a lease has expired. Valid only in its term; needs no permission. */
  LEASE_EXPIRE: 11,

  AUTH_ENABLE: 32,
  AUTH_DISABLE: 33,
  /** Issues a token. It goes through the log, so that all members know the token. */
  AUTHENTICATE: 34,
  USER_ADD: 35,
  USER_DELETE: 36,
  USER_CHANGE_PASSWORD: 37,
  USER_GRANT_ROLE: 38,
  USER_REVOKE_ROLE: 39,
  ROLE_ADD: 40,
  ROLE_DELETE: 41,
  ROLE_GRANT_PERMISSION: 42,
  ROLE_REVOKE_PERMISSION: 43,

  /** A request for a typed store. */
  STORE: 96,

  /** A step of an import from etcd. Needs cluster version 2. */
  IMPORT: 112,
} as const;
export type RequestKind = (typeof RequestKind)[keyof typeof RequestKind];

/** The user of a request, and the auth revision at which its permissions were last checked. */
export interface RequestUser {
  readonly name: string;
  readonly authRevision: number;
}

/** Identifies a request that may be sent twice but must be applied once: see `../sessions/sessions.ts`. */
export interface RequestSession {
  /** 16 random bytes, chosen by the client. */
  readonly id: Uint8Array;
  /** Starts at 1 and increases. */
  readonly seq: number;
}

export interface ClusterRequest {
  readonly kind: RequestKind;
  readonly user: RequestUser | undefined;
  readonly session: RequestSession | undefined;
  /** A view of the message in the log entry. */
  readonly body: Uint8Array;
}

const HAS_USER = 1;
const HAS_SESSION = 2;

const writer = new PackWriter();

export function encodeRequest({ kind, user, session, body }: ClusterRequest): Uint8Array {
  if (user === undefined && session === undefined) return encodePlain(kind, body);
  writer.clear();
  if (user !== undefined) {
    writer.bin(Buffer.from(user.name, "utf8"));
    writer.uint(user.authRevision);
  }
  if (session !== undefined) {
    writer.bin(session.id);
    writer.uint(session.seq);
  }
  const head = writer.written;
  const bytes = Buffer.allocUnsafeSlow(2 + head.length + body.length);
  bytes[0] = kind;
  bytes[1] = (user === undefined ? 0 : HAS_USER) | (session === undefined ? 0 : HAS_SESSION);
  bytes.set(head, 2);
  bytes.set(body, 2 + head.length);
  return bytes;
}

function encodePlain(kind: RequestKind, body: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(2 + body.length);
  bytes[0] = kind;
  bytes[1] = 0;
  bytes.set(body, 2);
  return bytes;
}

/** Throws `corrupt`. The caller must handle unknown kinds. */
export function decodeRequest(bytes: Uint8Array): ClusterRequest {
  if (bytes.length < 2) throw new LatticeError("corrupt", "a request of less than two bytes");
  const kind = bytes[0] as RequestKind;
  const flags = bytes[1]!;
  if (flags === 0) return { kind, user: undefined, session: undefined, body: bytes.subarray(2) };
  const reader = new PackReader(bytes, 2);
  const user = (flags & HAS_USER) === 0 ? undefined : readUser(reader);
  const session = (flags & HAS_SESSION) === 0 ? undefined : readSession(reader);
  return { kind, user, session, body: bytes.subarray(reader.position) };
}

function readUser(reader: PackReader): RequestUser {
  return { name: Buffer.from(reader.bin()).toString("utf8"), authRevision: reader.uint() };
}

function readSession(reader: PackReader): RequestSession {
  return { id: reader.bin(), seq: reader.uint() };
}
