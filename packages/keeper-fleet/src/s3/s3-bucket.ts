/**
 * The `Bucket` of a fleet on any server that speaks S3. This file sends the requests, and the others in its folder
 * sign them, retry them, read listings and word the errors.
 *
 * It needs neither conditional writes nor versions of objects, because some servers get those wrong.
 */
import type { Bucket, GetOptions, PutOptions } from "../engines/engines.ts";
import { BUCKET_WAIT_MS, ERROR_BYTES_MAX, LISTING_BYTES_MAX, OBJECT_BYTES_MAX } from "../limits.ts";
import { parseBucketUrl } from "./bucket-url.ts";
import { checkChecksum, checksumHeaders, WrongBytes } from "./checksum.ts";
import { Credentials, type BucketKeys, type RenewKeys, type S3Request } from "./credentials.ts";
import { Lister } from "./lister.ts";
import { readBody } from "./read-body.ts";
import { withRetries } from "./retries.ts";
import { S3Failure } from "./s3-failure.ts";

export class S3Bucket implements Bucket {
  readonly name: string;
  readonly #url: string;
  readonly #credentials: Credentials;
  readonly #lister: Lister;

  /** `renewKeys` is called when the server refuses the present keys. */
  constructor(url: string, keys: BucketKeys, renewKeys?: RenewKeys) {
    const { base, scopes } = parseBucketUrl(url);
    this.name = `the bucket ${base}`;
    this.#url = base;
    this.#credentials = new Credentials(keys, renewKeys);
    this.#lister = new Lister(scopes, (page) => this.#send({ method: "GET", url: page }, LISTING_BYTES_MAX));
  }

  async get(key: string, { onMisread }: GetOptions = {}): Promise<Uint8Array | undefined> {
    let wasWrong = false;
    const bytes = await this.#retried(async () => {
      try {
        return await this.#send({ method: "GET", url: `${this.#url}/${key}` }, OBJECT_BYTES_MAX);
      } catch (error) {
        wasWrong ||= error instanceof WrongBytes;
        if (await this.#isMissing(key, S3Failure.from(error))) return undefined;
        throw error;
      }
    });
    if (wasWrong) onMisread?.();
    return bytes;
  }

  put(key: string, bytes: Uint8Array, { hasChecksum, isNeeded }: PutOptions = {}): Promise<void> {
    const headers = hasChecksum === true ? checksumHeaders(bytes) : {};
    return this.#retried(async (isRetry) => {
      if (isRetry && (await isNeeded?.()) === false) return;
      await this.#send({ method: "PUT", url: `${this.#url}/${key}`, headers, body: bytes });
    });
  }

  delete(key: string): Promise<void> {
    return this.#retried(async () => {
      try {
        await this.#send({ method: "DELETE", url: `${this.#url}/${key}` });
      } catch (error) {
        if (!S3Failure.from(error).isNoSuchKey) throw error;
      }
    });
  }

  list(range: Parameters<Bucket["list"]>[0]): Promise<string[]> {
    return this.#worded(this.#lister.list(range));
  }

  /** S3 denies the read of a missing object unless the access key may list the whole bucket, not only a prefix. */
  async #isMissing(key: string, failure: S3Failure): Promise<boolean> {
    if (failure.why !== "AccessDenied") return failure.isNoSuchKey;
    const [firstKey] = await this.#lister.list({ prefix: key, after: undefined });
    return firstKey !== key;
  }

  #retried<Result>(attempt: (isRetry: boolean) => Promise<Result>): Promise<Result> {
    return this.#worded(withRetries(attempt));
  }

  /** Resolves with the body of a successful answer. That of a write or a deletion is empty, or is an error. */
  #send(request: S3Request, bytesMax: number = ERROR_BYTES_MAX): Promise<Uint8Array> {
    const { method, url, body } = request;
    return this.#credentials.sendSigned(request, async (headers) => {
      const signal = AbortSignal.timeout(BUCKET_WAIT_MS);
      // A request is signed for its host, so a redirect is reported instead of followed.
      const response = await fetch(url, { method, headers, body, signal, redirect: "manual" });
      const bytes = await readBody(response, bytesMax);
      if (S3Failure.isIn(response, bytes)) throw S3Failure.ofAnswer(response, bytes);
      if (method === "GET") checkChecksum(response, bytes);
      return bytes;
    });
  }

  async #worded<Result>(result: Promise<Result>): Promise<Result> {
    try {
      return await result;
    } catch (error) {
      throw error instanceof S3Failure ? error.toError(this.name) : error;
    }
  }
}
