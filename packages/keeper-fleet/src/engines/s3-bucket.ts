/**
 * The `Bucket` of a fleet on any server that speaks S3: signs each request, retries it if the server is unavailable,
 * and turns errors into advice for the operator.
 *
 * It needs neither conditional writes nor versions of objects, because some servers get those wrong.
 */
import { LatticeError, sha256, toHex, type ErrorCode } from "@lattice/model";
import { backOffMs, foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { AwsV4Signer } from "aws4fetch";
import { BUCKET_ATTEMPTS_MAX, BUCKET_WAIT_MS, RETRY_MS } from "../limits.ts";
import type { Bucket } from "./engines.ts";

export interface BucketKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  /** Default: the region in the name of the host, or us-east-1. */
  readonly region?: string | undefined;
}

type Method = "GET" | "PUT" | "DELETE";

interface Diagnosis {
  readonly code: ErrorCode;
  readonly advice: string;
}

const OTHER_REGION: Diagnosis = {
  code: "invalid-argument",
  advice: "give the host of its region, or set AWS_REGION",
};
const DIAGNOSIS_BY_S3_CODE: Readonly<Record<string, Diagnosis>> = {
  NoSuchBucket: { code: "not-found", advice: "create it, or correct the end of its URL" },
  InvalidAccessKeyId: { code: "permission-denied", advice: "check AWS_ACCESS_KEY_ID" },
  SignatureDoesNotMatch: { code: "permission-denied", advice: "check AWS_SECRET_ACCESS_KEY" },
  AccessDenied: { code: "permission-denied", advice: "let its key list, read, write and delete objects" },
  RequestTimeTooSkewed: { code: "permission-denied", advice: "set the clock of this machine" },
  AuthorizationHeaderMalformed: OTHER_REGION,
  PermanentRedirect: OTHER_REGION,
};
/** All other failures count as this one, and are retried. */
const UNAVAILABLE: Diagnosis = { code: "unavailable", advice: "check its URL, and that its server runs" };

/** Matches `https://HOST/BUCKET` or its `http` form, without a user, a query or a longer path. */
const BUCKET_URL = /^https?:\/\/[^/@?#]+\/[\w.-]+\/?$/;
const EMPTY_BODY = new Uint8Array(0);

export class S3Bucket implements Bucket {
  readonly name: string;
  readonly #url: string;
  readonly #keys: BucketKeys;
  /** The signer derives keys from the secret, and caches them in this map across requests. */
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(url: string, keys: BucketKeys) {
    if (!BUCKET_URL.test(url) || !URL.canParse(url))
      throw new LatticeError(
        "invalid-argument",
        "the bucket needs a URL like https://HOST/BUCKET, such as https://s3.eu-west-1.amazonaws.com/my-keeper",
      );
    this.#url = url.replace(/\/$/, "");
    this.#keys = keys;
    this.name = `the bucket ${this.#url}`;
  }

  get(key: string): Promise<Uint8Array | undefined> {
    return this.#request("GET", `/${key}`);
  }

  async put(key: string, bytes: Uint8Array): Promise<void> {
    await this.#request("PUT", `/${key}`, bytes);
  }

  async delete(key: string): Promise<void> {
    await this.#request("DELETE", `/${key}`);
  }

  /** A pattern is enough to read the answer, because the keys of a fleet have no characters that XML escapes. */
  async list({ prefix, after }: Parameters<Bucket["list"]>[0]): Promise<string[]> {
    const query = new URLSearchParams({ "list-type": "2", prefix, ...(after && { "start-after": after }) });
    const text = new TextDecoder().decode(await this.#request("GET", `?${query.toString()}`));
    // Any web server may answer with success. Without this check, its page would pass for an empty bucket.
    if (!text.includes("<ListBucketResult")) throw this.#error("it does not answer like S3");
    return Array.from(text.matchAll(/<Key>([^<]*)<\/Key>/g), ([, key]) => key!);
  }

  /**
   * Resolves with the body of the answer, or with undefined if there is no such object. Each request is safe to repeat.
   */
  async #request(method: Method, path: string, body?: Uint8Array): Promise<Uint8Array | undefined> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#attempt(method, path, body);
      } catch (cause) {
        const error = cause instanceof LatticeError ? cause : this.#error(networkFailureOf(cause as Error));
        if (error.code !== "unavailable" || attempt === BUCKET_ATTEMPTS_MAX) throw error;
        // These timers keep the process running, which a command needs if it waits for nothing else. The few attempts
        // limit the pause, so it needs no maximum.
        await pause(foregroundTimers, backOffMs(attempt, { minMs: RETRY_MS, maxMs: Infinity }));
      }
    }
  }

  async #attempt(method: Method, path: string, body?: Uint8Array): Promise<Uint8Array | undefined> {
    const { url, headers } = await new AwsV4Signer({
      ...this.#keys,
      service: "s3",
      method,
      url: this.#url + path,
      // By default, the signer leaves the body unsigned. With its hash, the server refuses a damaged upload.
      headers: { "x-amz-content-sha256": toHex(sha256(body ?? EMPTY_BODY)) },
      cache: this.#signingKeys,
    }).sign();

    const signal = AbortSignal.timeout(BUCKET_WAIT_MS);
    // A request is signed for its host, so a redirect is reported instead of followed.
    const response = await fetch(url, { method, headers, body, signal, redirect: "manual" });
    const bytes = new Uint8Array(await response.arrayBuffer());
    if (response.ok) return bytes;

    const s3Code = /<Code>(\w+)</.exec(new TextDecoder().decode(bytes))?.[1];
    // The code is tested and not the status, because a missing bucket has 404 too. A `PUT` must never pass for done
    // this way.
    if (s3Code === "NoSuchKey" && method !== "PUT") return undefined;
    throw this.#error(s3Code ?? `status ${response.status}`);
  }

  #error(why: string): LatticeError {
    const { code, advice } = DIAGNOSIS_BY_S3_CODE[why] ?? UNAVAILABLE;
    return new LatticeError(code, `cannot use ${this.name} (${why}): ${advice}`, {
      details: { engine: "bucket" },
    });
  }
}

/** `fetch` itself only says "fetch failed". Its cause has the useful part, such as ECONNREFUSED. */
function networkFailureOf({ cause, message }: Error): string {
  const inner = cause as NodeJS.ErrnoException | undefined;
  return inner?.code ?? inner?.message ?? message;
}
