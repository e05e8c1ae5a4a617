/** The database and the bucket that a fleet of each release has left. The README in `../data` tells their story. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { folderDevice } from "../../../packages/runtime/src/index.ts";
import { defineApp, file, table } from "../../../packages/sdk/app/src/index.ts";
import {
  expectRefusal,
  IN_PROCESS,
  newKeeper,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../../harness/daemons/index.ts";
import type { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { BUCKET_KEYS, BucketFront } from "../../harness/engines/index.ts";
import { HAS_POSTGRES, Postgres } from "../../harness/engines/postgres.ts";
import { freePort } from "../../harness/free-port.ts";
import { releasesFrom, unpackReleasedData } from "../../harness/releases/index.ts";

interface RecordedObject {
  readonly key: string;
  readonly headers: Record<string, string>;
  readonly base64: string;
}

const PUSH_HOST = "push.example.com";
/** The recorded subscription names a host outside this machine, so the keeper prints each push instead. */
const PRINT_PUSHES = `const real = fetch;
  globalThis.fetch = async (url, options) => {
    if (new URL(url).host !== "${PUSH_HOST}") return real(url, options);
    console.log("push to " + url);
    return new Response(null, { status: 201 });
  }`;

const app = defineApp({ tables: { scans: table({ scan: file() }) }, account: {} });

describe.runIf(HAS_POSTGRES)("a fleet that is updated", () => {
  let postgres: Postgres;

  beforeAll(async () => {
    postgres = await Postgres.start();
    return () => postgres.close();
  });

  it.each(releasesFrom("0.5"))("has all that %s has left in its database and bucket", async (release) => {
    const directory = temporaryDirectory();
    unpackReleasedData(`fleet-${release}`, directory);
    const [keeper, ann] = await Promise.all([keeperOn(directory, postgres), startNode(IN_PROCESS)]);
    expect(await keeper.answer("keeper", "verify")).toBe("ok");
    expect(await keeper.answer("keeper", "accounts")).toMatch(/acme +2 of 3/);

    const phrase = join(directory, "phrase.txt");
    await ann.answer("account", "recover", `127.0.0.1:${keeper.port}`, "--phrase-file", phrase);
    await expectWhole(ann);
    await ann.answer("--team", "flat", "put", "today", "written", "--wait", "keeper");
    expect(await keeper.answer("keeper", "verify")).toBe("ok");

    // The token has the keeper's former address.
    const revoked = readFileSync(join(directory, "revoked-token.txt"), "utf8");
    const add = ["keeper", "add", `127.0.0.1:${keeper.port}`, "--token", revoked, "--store", "club"];
    await ann.answer("store", "create", "club", "--root", "--encrypt");
    expectRefusal(await ann.run(add), "revoked");

    // Release 0.5 has no push.
    if (release !== "0.5") {
      const printed = keeper.nextOutput();
      await using client = await ann.connect();
      await client.store.notify({ store: "tracker/app-tables", to: ["ben"], title: "Hello" });
      expect(await printed).toBe(`push to https://${PUSH_HOST}/push/ben`);
    }
    await keeper.stop();
    expect(await keeper.errors).not.toMatch(/restored|error/);
  });
});

async function keeperOn(directory: string, postgres: Postgres): Promise<KeeperDaemon> {
  const database = await postgres.createDatabase();
  const dump = join(directory, "database.sql");
  execFileSync("psql", ["--no-psqlrc", "--set=ON_ERROR_STOP=1", `--file=${dump}`, database]);

  const bucket = await BucketFront.open();
  onTestFinished(() => bucket[Symbol.dispose]());
  const objects = JSON.parse(readFileSync(join(directory, "bucket.json"), "utf8")) as RecordedObject[];
  for (const { key, headers, base64 } of objects)
    await fetch(`${bucket.url}/${key}`, { method: "PUT", headers, body: Buffer.from(base64, "base64") });

  const keeper = newKeeper({ directory: join(directory, "keys"), env: BUCKET_KEYS, preload: PRINT_PUSHES });
  await keeper.start(
    `--database=${database}`,
    `--bucket=${bucket.url}`,
    `--peer=127.0.0.1:${await freePort()}`,
    "--push-contact=mailto:ops@example.com",
    `--push-host=${PUSH_HOST}`,
  );
  return keeper;
}

/** The key `last` and the row `a2` are only in frames, and the others in snapshots. */
async function expectWhole(node: Daemon): Promise<void> {
  await new SharedStore(node, "flat/team-data").shows(
    "list",
    /kept +by-cara\nlast +framed\nlater +new-key\nplan +secret/,
  );
  await new SharedStore(node, "tracker/app-tables").shows("list issues", /a1 +first [^]*a2 +second /);
  expect(await new SharedStore(node, "flat").answer("peer list")).toMatch(/cara +removed/);

  const device = folderDevice(node.dataDirectory, { listen: [{ host: "127.0.0.1" }] });
  const tracker = (await app.on({ device }).resume({ store: "tracker" }))!;
  const scans = await tracker.tables.scans.list();
  const contents = await Promise.all(scans.map(async ({ scan }) => (await scan!.blob()).text()));
  await tracker.close();
  expect(contents).toEqual(["content of s1", "content of s2"]);
  for (const team of ["flat", "tracker"]) await new SharedStore(node, team).answer("store verify");
}
