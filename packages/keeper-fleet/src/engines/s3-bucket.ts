/** `Bucket` on any server that speaks S3. It needs no conditional writes and no versions. */
import { setTimeout } from "node:timers/promises";
import { LatticeError, sha256, toHex, type ErrorCode } from "@lattice/model";
import { AwsV4Signer } from "aws4fetch";
import { BUCKET_ATTEMPTS_MAX, BUCKET_WAIT_MS, RETRY_MS } from "../limits.ts";
import type { Bucket } from "./engines.ts";

export interface BucketKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  /** Default: that in the name of the host, or us-east-1. */
  readonly region?: string | undefined;
}

const OTHER_REGION = ["invalid-argument", "give the host of its region, or set AWS_REGION"] as const;
/** By S3's code. */
const REFUSALS: Readonly<Record<string, readonly [ErrorCode, string]>> = {
  NoSuchBucket: ["not-found", "create it, or correct the end of its URL"],
  InvalidAccessKeyId: ["permission-denied", "check AWS_ACCESS_KEY_ID"],
  SignatureDoesNotMatch: ["permission-denied", "check AWS_SECRET_ACCESS_KEY"],
  AccessDenied: ["permission-denied", "let its key list, read, write and delete objects"],
  RequestTimeTooSkewed: ["permission-denied", "set the clock of this machine"],
  AuthorizationHeaderMalformed: OTHER_REGION,
  PermanentRedirect: OTHER_REGION,
};
const NOTHING = new Uint8Array(0);

export class S3Bucket implements Bucket {
  readonly name: string;
  readonly #url: string;
  readonly #keys: BucketKeys;
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(url: string, keys: BucketKeys) {
    if (!/^https?:\/\/[^/@?#]+\/[\w.-]+\/?$/.test(url) || !URL.canParse(url))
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

  /** Our keys need no escapes in XML. */
  async list({ prefix, after }: Parameters<Bucket["list"]>[0]): Promise<string[]> {
    const query = new URLSearchParams({ "list-type": "2", prefix, ...(after && { "start-after": after }) });
    const text = new TextDecoder().decode(await this.#request("GET", `?${query.toString()}`));
    if (!text.includes("<ListBucketResult")) throw this.#error("it does not answer like S3");
    return Array.from(text.matchAll(/<Key>([^<]*)<\/Key>/g), ([, key]) => key!);
  }

  async #request(method: Method, path: string, body?: Uint8Array): Promise<Uint8Array | undefined> {
    for (let count = 1; ; count++) {
      try {
        return await this.#attempt(method, path, body);
      } catch (cause) {
        const error = cause instanceof LatticeError ? cause : this.#error(whyOf(cause as Error));
        if (error.code !== "unavailable" || count === BUCKET_ATTEMPTS_MAX) throw error;
        await setTimeout(RETRY_MS * 2 ** count);
      }
    }
  }

  async #attempt(method: Method, path: string, body?: Uint8Array): Promise<Uint8Array | undefined> {
    const { url, headers } = await new AwsV4Signer({
      ...this.#keys,
      service: "s3",
      method,
      url: this.#url + path,
      headers: { "x-amz-content-sha256": toHex(sha256(body ?? NOTHING)) },
      cache: this.#signingKeys,
    }).sign();
    const signal = AbortSignal.timeout(BUCKET_WAIT_MS);
    const response = await fetch(url, { method, headers, body, signal, redirect: "manual" });
    const bytes = new Uint8Array(await response.arrayBuffer());
    if (response.ok) return bytes;
    const code = /<Code>(\w+)</.exec(new TextDecoder().decode(bytes))?.[1];
    if (code === "NoSuchKey" && method !== "PUT") return undefined;
    throw this.#error(code ?? `status ${response.status}`);
  }

  #error(why: string): LatticeError {
    const [code, advice] = REFUSALS[why] ?? ["unavailable", "check its URL, and that its server runs"];
    return new LatticeError(code, `cannot use ${this.name} (${why}): ${advice}`, {
      details: { engine: "bucket" },
    });
  }
}

type Method = "GET" | "PUT" | "DELETE";

function whyOf({ cause, message }: Error): string {
  const inner = cause as NodeJS.ErrnoException | undefined;
  return inner?.code ?? inner?.message ?? message;
}
