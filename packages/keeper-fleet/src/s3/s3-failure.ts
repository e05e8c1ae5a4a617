/** Why a request to an S3 server has failed, and what the operator can do about it. */
import { LatticeError, type ErrorCode } from "@lattice/model";
import { ERROR_BYTES_MAX } from "../limits.ts";
import { rootOf, textOf } from "./xml.ts";

interface Diagnosis {
  readonly code: ErrorCode;
  readonly advice: string;
}

interface FailureDetails {
  /** The status of the answer, if there was one. */
  readonly status?: number | undefined;
  /** The pause that the server asks for. */
  readonly retryAfterMs?: number | undefined;
  /** Replaces the diagnosis that follows from the server's answer. */
  readonly diagnosis?: Diagnosis;
}

const OTHER_REGION: Diagnosis = {
  code: "invalid-argument",
  advice: "give the host of its region, or set AWS_REGION",
};
const EXPIRED: Diagnosis = {
  code: "permission-denied",
  advice: "renew its temporary keys, and check AWS_SESSION_TOKEN",
};
const LIMITED: Diagnosis = {
  code: "unavailable",
  advice: "it limits requests, so try again, or ask its provider for a higher limit",
};
const WRONG_CLOCK: Diagnosis = { code: "permission-denied", advice: "set the clock of this machine" };
const DIAGNOSIS_BY_S3_CODE: Readonly<Record<string, Diagnosis>> = {
  NoSuchBucket: { code: "not-found", advice: "create it, or correct its name in the URL" },
  InvalidAccessKeyId: { code: "permission-denied", advice: "check AWS_ACCESS_KEY_ID" },
  SignatureDoesNotMatch: { code: "permission-denied", advice: "check AWS_SECRET_ACCESS_KEY" },
  AccessDenied: { code: "permission-denied", advice: "let its key list, read, write and delete objects" },
  InvalidObjectState: {
    code: "permission-denied",
    advice: "restore its archived objects, and remove the rule that archives them",
  },
  RequestTimeTooSkewed: WRONG_CLOCK,
  ExpiredRequest: WRONG_CLOCK,
  AuthorizationHeaderMalformed: OTHER_REGION,
  IllegalLocationConstraintException: OTHER_REGION,
  ExpiredToken: EXPIRED,
  InvalidToken: EXPIRED,
  TokenRefreshRequired: EXPIRED,
  SlowDown: LIMITED,
};
export const TOO_MANY_REQUESTS = 429;
/** Providers have different codes for these, and some send none. */
const DIAGNOSIS_BY_STATUS: ReadonlyMap<number | undefined, Diagnosis> = new Map([
  [301, OTHER_REGION],
  [307, OTHER_REGION],
  [401, { code: "permission-denied", advice: "check its keys, and that they have not expired" }],
  [403, { code: "unavailable", advice: "ask its provider why it refuses the request" }],
  [TOO_MANY_REQUESTS, LIMITED],
  [500, { code: "unavailable", advice: "its server fails, so try again, or ask its provider" }],
]);
/** All other failures count as this one, and are retried. */
const UNAVAILABLE: Diagnosis = { code: "unavailable", advice: "check its URL, and that its server runs" };

export const NOT_LIKE_S3 = "it does not answer like S3";
/** Only the first bytes are compared, because a web page or an error that was cut off is not valid XML. */
const ERROR_PAGE = /^\s*(<[?!][^>]*>\s*)*<(Error|html)\b/i;

export class S3Failure extends Error {
  /** The server's code, such as "NoSuchKey", or else a few words. */
  readonly why: string;
  readonly status: number | undefined;
  readonly retryAfterMs: number;
  readonly diagnosis: Diagnosis;

  /**
   * A server or a proxy may send an error with the status of a success. A stored file may have the same text, but it
   * comes with an ETag.
   */
  static isIn({ ok, headers }: Response, body: Uint8Array): boolean {
    if (!ok) return true;
    return !headers.has("etag") && ERROR_PAGE.test(new TextDecoder().decode(body.subarray(0, 512)));
  }

  static ofAnswer({ ok, status, headers }: Response, body: Uint8Array): S3Failure {
    const s3Code = codeOf(body);
    // The header may also be a date, which counts as no pause.
    const retryAfterMs = 1_000 * (Number(headers.get("retry-after")) || 0);
    const why = s3Code ?? (ok ? NOT_LIKE_S3 : `status ${status}`);
    return new S3Failure(why, { status, retryAfterMs });
  }

  /** Any other error comes from `fetch`, which says only "fetch failed". Its cause says more, such as ECONNREFUSED. */
  static from(error: unknown): S3Failure {
    if (error instanceof S3Failure) return error;
    const { cause, message } = error as Error;
    const inner = cause as NodeJS.ErrnoException | undefined;
    return new S3Failure(inner?.code ?? inner?.message ?? message);
  }

  constructor(why: string, { status, retryAfterMs = 0, diagnosis }: FailureDetails = {}) {
    super(why);
    this.why = why;
    this.status = status;
    this.retryAfterMs = retryAfterMs;
    const known = Object.hasOwn(DIAGNOSIS_BY_S3_CODE, why) ? DIAGNOSIS_BY_S3_CODE[why] : undefined;
    this.diagnosis = diagnosis ?? known ?? DIAGNOSIS_BY_STATUS.get(status) ?? UNAVAILABLE;
  }

  /** The status alone does not show that, because a missing bucket has 404 too. */
  get isNoSuchKey(): boolean {
    return this.status === 404 && this.why === "NoSuchKey";
  }

  toError(bucketName: string): LatticeError {
    const { code, advice } = this.diagnosis;
    return new LatticeError(code, `cannot use ${bucketName} (${this.why}): ${advice}`, {
      details: { engine: "bucket" },
    });
  }
}

/** The code reaches the log, so it counts only if it is one short word. */
function codeOf(body: Uint8Array): string | undefined {
  const root = body.length > ERROR_BYTES_MAX ? undefined : rootOf(body);
  const code = root?.name === "Error" ? textOf(root, "Code").trim() : "";
  return /^\w{1,64}$/.test(code) ? code : undefined;
}
