import { systemClock, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { BucketBlobs } from "../src/cache/bucket-blobs.ts";
import { getExpected, getJson, type Bucket, type Database } from "../src/engines/engines.ts";
import type { Fence } from "../src/engines/fence.ts";
import { CountedEngines } from "../src/monitoring/counted-engines.ts";

/** Gives these answers in turn, and then repeats the last. */
function answering(...answers: (string | undefined)[]): Bucket {
  const get = async (): Promise<Uint8Array | undefined> => {
    const text = answers.length > 1 ? answers.shift() : answers[0];
    return text === undefined ? undefined : utf8(text);
  };
  return { name: "the bucket", get } as Partial<Bucket> as Bucket;
}

it("an object with JSON is missing only if the bucket says so twice", async () => {
  expect(await getJson(answering(undefined, "[12]"), "key")).toEqual([12]);
  expect(await getJson(answering(undefined), "key")).toBeUndefined();
});

it("a wrong answer that a second read corrects counts as a failed request", async () => {
  const counted = new CountedEngines({
    database: {} as Database,
    bucket: answering("wrong", "1", undefined, "1"),
  });
  const { database, bucket } = counted;
  for (let round = 0; round < 2; round++) {
    await getExpected(bucket, "key", ({ length }) => length === 1);
    await getJson(bucket, "key");
  }
  expect(counted.counts().bucket).toEqual({ requestCount: 6, errorCount: 2 });
  new BucketBlobs("store", {} as Fence, { database, bucket, clock: systemClock }).noteMisread();
  expect(counted.counts().bucket.errorCount).toBe(3);
});
