/** A bucket in memory. Its listings are as awkward as S3 allows: each page is short, and follows an empty one. */
import { createHash } from "node:crypto";
import type { Forward } from "./bucket-behaviours.ts";
import { listing, refusal, serveS3, type S3Answer, type S3Request, type S3Server } from "./s3-server.ts";

export const MEMORY_BUCKET_PATH = "/keeper";
const PAGE_KEYS_MAX = 2;

/** Serves an empty one on the loopback. It checks no signature, and costs a fraction of SeaweedFS. */
export async function serveMemoryBucket(): Promise<S3Server> {
  const server = await serveS3(memoryBucket());
  return { ...server, url: server.url + MEMORY_BUCKET_PATH };
}

export function memoryBucket(): Forward {
  const objects = new Map<string, S3Answer>();
  return (request) => Promise.resolve(answer(objects, request));
}

function answer(objects: Map<string, S3Answer>, { method, path, headers, body }: S3Request): S3Answer {
  const { pathname, searchParams } = new URL(path, "http://127.0.0.1");
  if (pathname === MEMORY_BUCKET_PATH) return pageOf([...objects.keys()], searchParams);
  if (!pathname.startsWith(`${MEMORY_BUCKET_PATH}/`)) return refusal(404, "NoSuchBucket");

  const key = pathname.slice(MEMORY_BUCKET_PATH.length + 1);
  if (method === "GET") return objects.get(key) ?? refusal(404, "NoSuchKey");
  // S3 answers with success if there is nothing to delete, but GCS does not.
  if (method === "DELETE") return objects.delete(key) ? { status: 204, body: "" } : refusal(404, "NoSuchKey");

  const etag = `"${createHash("md5").update(body).digest("hex")}"`;
  const metadata = Object.entries(headers).filter(([name]) => name.startsWith("x-amz-meta-"));
  objects.set(key, { status: 200, headers: { ...Object.fromEntries(metadata), etag }, body });
  return { status: 200, headers: { etag }, body: "" };
}

/** A token is the key after which the listing goes on, behind a sign that keeps it from being empty. */
function pageOf(keys: readonly string[], query: URLSearchParams): S3Answer {
  const after = query.get("continuation-token")?.slice(1);
  if (after === undefined) return listing([], `=${query.get("start-after") ?? ""}`);

  const prefix = query.get("prefix") ?? "";
  const later = keys.filter((key) => key.startsWith(prefix) && key > after).toSorted();
  const page = later.slice(0, PAGE_KEYS_MAX);
  return listing(page, later.length > page.length ? `=${page.at(-1)}` : undefined);
}
