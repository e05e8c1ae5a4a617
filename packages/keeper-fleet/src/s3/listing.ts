/** Reads one page of an S3 listing. */
import { NOT_LIKE_S3, S3Failure } from "./s3-failure.ts";
import { childrenOf, rootOf, textOf } from "./xml.ts";

export interface Listing {
  readonly keys: readonly string[];
  /** Set only if the page is empty, but is not the last. Otherwise the last key says where the next page begins. */
  readonly nextToken?: string;
}

/** Throws unless the answer is a whole listing of this prefix, because anything else could pass for an empty bucket. */
export function parseListing(body: Uint8Array, prefix: string): Listing {
  const root = rootOf(body);
  if (root?.name === "ListAllMyBucketsResult")
    throw new S3Failure("it lists buckets instead of objects", {
      diagnosis: { code: "invalid-argument", advice: "add the name of the bucket to its URL" },
    });
  if (root?.name !== "ListBucketResult") throw new S3Failure(NOT_LIKE_S3);

  const keys = childrenOf(root, "Contents").map((object) => textOf(object, "Key"));
  if (keys.some((key) => key === "" || !key.startsWith(prefix))) throw new S3Failure(NOT_LIKE_S3);

  const isTruncated = textOf(root, "IsTruncated").trim() === "true";
  if (keys.length > 0 || !isTruncated) return { keys };

  const nextToken = textOf(root, "NextContinuationToken");
  if (nextToken === "") throw new S3Failure("its listing is incomplete");
  return { keys, nextToken };
}
