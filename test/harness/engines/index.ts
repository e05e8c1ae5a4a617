/**
 * The real servers behind a keeper on several machines.
 *
 *     const [postgres, seaweed] = await Promise.all([Postgres.start(), Seaweed.start()]);
 *     const flags = ["--database", await postgres.createDatabase(), "--bucket", await seaweed.createBucket()];
 *
 * Only a test of S3 itself needs SeaweedFS. Others take `serveMemoryBucket`. Nothing here needs vitest.
 */
import { HAS_POSTGRES } from "./postgres.ts";
import { HAS_SEAWEED } from "./seaweed.ts";

export { HONEST, refusing, slow, wrongBytes, type Behaviour } from "./bucket-behaviours.ts";
export { BucketFront } from "./bucket-front.ts";
export { serveMemoryBucket } from "./memory-bucket.ts";
export { startPgBouncer } from "./pgbouncer.ts";
export { HAS_POSTGRES, Postgres, sql } from "./postgres.ts";
export { BUCKET_KEYS, Seaweed } from "./seaweed.ts";

export const HAS_ENGINES: boolean = HAS_POSTGRES && HAS_SEAWEED;
