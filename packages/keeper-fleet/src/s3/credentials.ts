/** Signs the requests to a bucket, and renews its keys when the server refuses them. It contacts no server itself. */
import { LatticeError, sha256, toHex } from "@lattice/model";
import { AwsV4Signer } from "aws4fetch";
import { S3Failure } from "./s3-failure.ts";

export interface BucketKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  /** Default: the region in the name of the host, or us-east-1. */
  readonly region?: string | undefined;
}

/** Returns the latest keys, which may still be the old ones. */
export type RenewKeys = () => BucketKeys | Promise<BucketKeys>;

export interface S3Request {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

/** Servers refuse expired or revoked keys with these. The codes in their answers differ. */
const REFUSAL_STATUSES: ReadonlySet<number | undefined> = new Set([400, 401, 403]);
const KEY_FIELDS = ["accessKeyId", "secretAccessKey", "sessionToken", "region"] as const;
const EMPTY_BODY = new Uint8Array(0);

export class Credentials {
  #keys: BucketKeys;
  readonly #renewKeys: RenewKeys | undefined;
  /** The signer derives keys from the secret, and caches them in this map across requests. */
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(keys: BucketKeys, renewKeys: RenewKeys | undefined) {
    this.#keys = checked(keys);
    this.#renewKeys = renewKeys;
  }

  /** Calls `send` with the signed headers. If the server refuses them and there are newer keys, it does so once more. */
  async sendSigned<Result>(request: S3Request, send: (headers: Headers) => Promise<Result>): Promise<Result> {
    const usedKeys = this.#keys;
    try {
      return await send(await this.#sign(request));
    } catch (error) {
      const failure = S3Failure.from(error);
      if (REFUSAL_STATUSES.has(failure.status)) await this.#renewAfter(failure);
      if (KEY_FIELDS.every((field) => this.#keys[field] === usedKeys[field])) throw failure;
    }
    return await send(await this.#sign(request)).catch((error: unknown) => {
      throw S3Failure.from(error);
    });
  }

  async #renewAfter({ why, diagnosis }: S3Failure): Promise<void> {
    if (this.#renewKeys === undefined) return;
    try {
      this.#keys = checked(await this.#renewKeys());
      this.#signingKeys.clear();
    } catch (error) {
      const advice = `${diagnosis.advice}; ${LatticeError.from(error).message}`;
      throw new S3Failure(why, { diagnosis: { ...diagnosis, advice } });
    }
  }

  async #sign({ method, url, headers: ownHeaders, body = EMPTY_BODY }: S3Request): Promise<Headers> {
    const { headers } = await new AwsV4Signer({
      ...this.#keys,
      service: "s3",
      method,
      url,
      // By default, the signer leaves the body unsigned. With its hash, the server refuses a damaged upload.
      headers: { ...ownHeaders, "x-amz-content-sha256": toHex(sha256(body)) },
      cache: this.#signingKeys,
    }).sign();
    return headers;
  }
}

/** These fields go into headers. The error for an invalid header would quote it, and requests would be repeated in vain. */
function checked(keys: BucketKeys): BucketKeys {
  const { accessKeyId, sessionToken = "", region = "" } = keys;
  const rules = [
    [/^[ -~]+$/.test(accessKeyId), "access key id: check AWS_ACCESS_KEY_ID"],
    [/^[ -~]*$/.test(sessionToken), "session token: check AWS_SESSION_TOKEN"],
    [/^[\w.-]*$/.test(region), "region: set AWS_REGION to a name like eu-west-1"],
  ] as const;
  const broken = rules.find(([holds]) => !holds);
  if (broken !== undefined)
    throw new LatticeError("invalid-argument", `the bucket has an invalid ${broken[1]}`);
  return keys;
}
