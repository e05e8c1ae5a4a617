/**
 * Classifies the failure of an attempt, to decide about a retry.
 *
 *   not-done   the request was not applied; it can be sent again to any member
 *   unknown    it may have been applied; it can be sent again only if repeating it is harmless
 *   answered   the cluster refused it, and would do so again
 */
import { EtcdError, GrpcCode, isEtcdError } from "@lattice/etcd-proto";
import { isErrorCode, LatticeError } from "@lattice/model";

export type FailureKind = "not-done" | "unknown" | "answered";

/** Like etcd's errors, this one has only its text to be recognized by. */
const NO_SUCH_SESSION = "lattice: there is no such session";

export class CallFailure extends Error {
  override readonly name = "CallFailure";
  readonly kind: FailureKind;
  /** The error for the caller, if there is no retry. */
  readonly error: EtcdError | LatticeError;
  /** The cluster no longer knows the session of the request. */
  readonly isSessionForgotten: boolean;

  constructor(kind: FailureKind, error: EtcdError | LatticeError) {
    super(error.message, { cause: error });
    this.kind = kind;
    this.error = error;
    this.isSessionForgotten = error.message.startsWith(NO_SUCH_SESSION);
  }
}

/** A failed call, as a gRPC library reports it. */
export interface Status {
  readonly code: number;
  readonly details: string;
  readonly metadata?: { get(name: string): readonly (string | Buffer)[] };
}

/** A trailer with a Lattice error code, which is more specific than gRPC's. */
const LATTICE_CODE = "lattice-code";

/** In etcd's protocol, only this prefix tells an error of a member from one of the transport. */
const SAID_BY_SERVER = /^(etcdserver|lattice|auth|context|raft): ?/;
const REFUSED_UNDONE = ["noLeader", "notSupportedForLearner", "notCapable"] as const;
/** Errors that occur before a request is sent. The gRPC library gives them all the same code. */
const NOT_CONNECTED =
  /No connection established|ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|Name resolution failed/;

/** `where` is the endpoint. */
export function failureOf(status: Status, where: string): CallFailure {
  const { code, details } = status;
  const latticeCode = String(status.metadata?.get(LATTICE_CODE)[0] ?? "");
  if (isErrorCode(latticeCode)) {
    return new CallFailure(
      isAboutTheMember(code) ? "unknown" : "answered",
      new LatticeError(latticeCode, details),
    );
  }
  const cause = new EtcdError(code, details);
  if (isEtcdError(cause, ...REFUSED_UNDONE)) return new CallFailure("not-done", cause);
  if (SAID_BY_SERVER.test(details)) {
    return new CallFailure(isAboutTheMember(code) ? "unknown" : "answered", cause);
  }
  if (code === GrpcCode.DEADLINE_EXCEEDED) return tookTooLong(where);
  if (!isBroken(code, details)) return new CallFailure("answered", cause);
  if (NOT_CONNECTED.test(details)) return new CallFailure("not-done", nobodyAnswers(where, cause));
  return new CallFailure(
    "unknown",
    new LatticeError("unavailable", `the connection to ${where} was lost`, { cause }),
  );
}

/** Its details say that the request was not sent, so it had no effect. */
export function nobodyAnswers(where: string, cause: Error | undefined): LatticeError {
  return new LatticeError("unavailable", `no member answers at ${where}`, {
    cause,
    details: { outcome: "not-sent" },
  });
}

function tookTooLong(where: string): CallFailure {
  return new CallFailure("unknown", new LatticeError("timeout", `${where} did not answer in time`));
}

function isAboutTheMember(code: number): boolean {
  return code === GrpcCode.UNAVAILABLE || code === GrpcCode.DEADLINE_EXCEEDED;
}

/**
 * Errors of the transport. When a connection closes, gRPC may report that the other side cancelled the call.
 * The library has no code for a stream that was reset.
 */
function isBroken(code: number, details: string): boolean {
  const isTransport = code === GrpcCode.UNAVAILABLE || code === GrpcCode.CANCELLED;
  return isTransport || (code === GrpcCode.INTERNAL && details.includes("RST_STREAM"));
}
