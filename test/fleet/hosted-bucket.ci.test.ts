/** A keeper's engines on a bucket with the limits of hosted ones, and real PostgreSQL. */
import { beforeAll, describe, expect, it } from "vitest";
import { pagesOf, type Engines } from "../../packages/keeper-fleet/src/engines/engines.ts";
import { collectGarbage, findOrphans, upload } from "../../packages/keeper-fleet/src/engines/objects.ts";
import { readOverview } from "../../packages/keeper-fleet/src/engines/pulse.ts";
import { Postgres as Database, prepareEngines, S3Bucket } from "../../packages/keeper-fleet/src/index.ts";
import { RETENTION_MS } from "../../packages/keeper-fleet/src/limits.ts";
import { BucketFront, HAS_POSTGRES, Postgres } from "../harness/engines/index.ts";

const BUCKET_KEYS = { accessKeyId: "id", secretAccessKey: "secret" };
const KEYS = { identity: "aa", tokenKey: "bb" };
const PLACE = { team: "a".repeat(64), folder: "store", name: "chunk" };

describe.runIf(HAS_POSTGRES).concurrent("a keeper on a hosted bucket", () => {
  let postgres: Postgres;
  beforeAll(async () => {
    postgres = await Postgres.start();
    return () => postgres.close();
  });

  async function enginesAt(url: string, resources: AsyncDisposableStack): Promise<Engines> {
    const database = resources.adopt(new Database(await postgres.createDatabase()), (each) => each.close());
    return { database, bucket: new S3Bucket(url, BUCKET_KEYS) };
  }

  it("starts for the first time, and again and again at once", async () => {
    await using resources = new AsyncDisposableStack();
    const engines = await enginesAt(resources.use(await BucketFront.open()).url, resources);
    for (let count = 0; count < 3; count++) await prepareEngines(engines, KEYS, Date.now());
    expect(await readOverview(engines.database)).toMatchObject({ restored: null });
  });

  it("starts more processes at once than could write the same key in turn", async () => {
    await using resources = new AsyncDisposableStack();
    const engines = await enginesAt(resources.use(await BucketFront.open()).url, resources);
    await Promise.all(Array.from({ length: 25 }, () => prepareEngines(engines, KEYS, Date.now())));
    expect(await readOverview(engines.database)).toMatchObject({ restored: null });
  });

  it("deletes only its own orphans, if other keepers are beside it, above it and below it", async () => {
    await using resources = new AsyncDisposableStack();
    const { url } = resources.use(await BucketFront.open());
    const keepers = await Promise.all(
      ["/a", "/ab", "", "/a/b"].map((path) => enginesAt(url + path, resources)),
    );
    const nowMs = Date.now();
    await Promise.all(keepers.map((engines) => prepareEngines(engines, KEYS, nowMs)));
    const uploads = ({ bucket }: Engines) =>
      [1, 2, 3].map((byte) => upload(bucket, PLACE, Uint8Array.of(byte)));
    await Promise.all(keepers.flatMap(uploads));

    await findOrphans(keepers[0]!, nowMs + 2 * RETENTION_MS);
    await collectGarbage(keepers[0]!, nowMs + 4 * RETENTION_MS);
    const countObjects = async ({ bucket }: (typeof keepers)[number]) => {
      let count = 0;
      for await (const page of pagesOf(bucket, "teams/")) count += page.length;
      return count;
    };
    expect(await Promise.all(keepers.map(countObjects))).toEqual([0, 3, 3, 3]);
  });
});
