import type { Bucket } from "../../../packages/keeper-fleet/src/index.ts";

/** A bucket without HTTP, for the rules above the client of S3. */
export function mapBucket(): Bucket {
  const objects = new Map<string, Uint8Array>();
  return {
    name: "the bucket",
    get: async (key) => objects.get(key)?.slice(),
    put: async (key, bytes) => void objects.set(key, Uint8Array.from(bytes)),
    delete: async (key) => void objects.delete(key),
    list: async ({ prefix, after = "" }) =>
      [...objects.keys()].filter((key) => key.startsWith(prefix) && key > after).toSorted(),
  };
}
