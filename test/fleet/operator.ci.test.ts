/** The command on real engines: mistakes at the start, the ways in and out, and the data of schema version 1. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { S3Bucket } from "../../packages/keeper-fleet/src/index.ts";
import { InProcessCommand } from "../harness/daemons/in-process-command.ts";
import { IN_PROCESS, newKeeper, startNode } from "../harness/daemons/index.ts";
import { BUCKET_KEYS, HAS_ENGINES, Postgres, Seaweed, sql } from "../harness/engines/index.ts";
import { freePort } from "../harness/free-port.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";

const KEYS = {
  accessKeyId: BUCKET_KEYS.AWS_ACCESS_KEY_ID,
  secretAccessKey: BUCKET_KEYS.AWS_SECRET_ACCESS_KEY,
};
const LOCAL = "--no-browsers --listen 127.0.0.1";

function keeper(line: string, env: NodeJS.ProcessEnv = BUCKET_KEYS) {
  const command = new InProcessCommand(["keeper", ...line.split(" ")], { env });
  const stop = () => {
    command.terminate();
    return command.answer;
  };
  onTestFinished(async () => void (await stop()));
  return { answer: command.answer, first: Promise.race([command.firstOutput, command.answer]), stop };
}

async function started(flags: string, port = 0, env?: NodeJS.ProcessEnv) {
  const { first, stop } = keeper(`${LOCAL}:${port} ${flags}`, env);
  expect(await first).toEqual(expect.stringContaining("ready"));
  return stop;
}

async function refusal(line: string, env?: NodeJS.ProcessEnv) {
  const { first, answer } = keeper(line.startsWith("--") ? `${LOCAL}:0 ${line}` : line, env);
  expect(await first).toMatchObject({
    code: expect.toBeOneOf([1, 2, 3]),
    err: expect.stringMatching(/^error: .*\n$/),
  });
  expect((await answer).err).not.toContain("-for-tests");
  return (await answer).err;
}

async function done(line: string) {
  const answer = await keeper(line).answer;
  expect(answer).toMatchObject({ code: 0, err: expect.not.stringContaining("error") });
  return answer.out.trim();
}

/** A new device with only the phrase. */
async function expectRecovery(port: number, folder: string, keys: string[]) {
  const node = await startNode(IN_PROCESS);
  await node.answer("account", "recover", `127.0.0.1:${port}`, "--phrase-file", join(folder, "phrase"));
  for (const key of keys) await until(async () => expect(await node.answer("get", key)).toBe("kept"));
  expect((await node.answer("get", "file")) === readFileSync(join(folder, "file"), "utf8")).toBe(true);
  return node;
}

describe.runIf(HAS_ENGINES)("a keeper with a database", () => {
  let servers: [Postgres, Seaweed];
  beforeAll(async () => {
    servers = await Promise.all([Postgres.start(), Seaweed.start()]);
    return () => Promise.all(servers.map((each) => each.close()));
  });

  async function newEngines() {
    const database = await servers[0].createDatabase();
    const bucket = await servers[1].createBucket();
    return { database, bucket, flags: `--database ${database} --bucket ${bucket}` };
  }

  it("names each mistake in one line, and starts once it is corrected", async () => {
    const { database, bucket, flags } = await newEngines();
    const at = temporaryDirectory();
    const closed = await freePort();
    const right = `--data ${at}/a ${flags}`;
    for (const [from, to, text] of [
      ["password-for", "wrong-for", "check the user and the password"],
      [new URL(database).host, `127.0.0.1:${closed}`, "ECONNREFUSED"],
      [bucket, `${bucket}x`, "(NoSuchBucket): create it"],
      [` --bucket ${bucket}`, "", "add --bucket"],
      [bucket, `${bucket} --backup ${at}/backup`, "back up the database instead"],
      [bucket, `${bucket} --peer 0.0.0.0:7430`, "give the private address"],
    ] as const)
      expect(await refusal(right.replace(from, to))).toContain(text);
    expect(await refusal(right, { ...BUCKET_KEYS, AWS_SECRET_ACCESS_KEY: "x" })).toContain(
      "check AWS_SECRET_ACCESS_KEY",
    );
    mkdirSync(`${at}/.aws`);
    const lines = `\uFEFF[default]\r\naws_access_key_id = ${KEYS.accessKeyId}\r\naws_secret_access_key = "${KEYS.secretAccessKey}"\r\n`;
    writeFileSync(`${at}/.aws/credentials`, lines);
    expect(await refusal(right, { HOME: at })).toContain("the bucket needs keys");
    const stop = await started(`${right} --bucket-keys ${at}/.aws/credentials`, 0, {});
    expect((await stop()).err).toContain("has no synchronous standby");
  });

  it("runs as a role that owns only its schema", async () => {
    const { database, flags } = await newEngines();
    const at = temporaryDirectory();
    const { pathname } = new URL(database);
    const asAdministrator = new URL(pathname, servers[0].url).href;
    await sql(asAdministrator, `alter database ${pathname.slice(1)} owner to postgres`);
    expect(await refusal(`--data ${at}/a ${flags}`)).toContain("or of a schema named lattice");
    await sql(asAdministrator, "create schema lattice authorization lattice");
    await started(`--data ${at}/a ${flags}`);
  });

  it("runs only with keys, a database and a bucket that belong together", async () => {
    const own = await newEngines();
    const other = await newEngines();
    const at = temporaryDirectory();
    const stop = await started(`--data ${at}/a ${own.flags}`);
    expect(await refusal(`--data ${at}/b ${own.flags}`)).toContain("copy keeper.key and token.key");
    cpSync(`${at}/a/keeper.key`, `${at}/b/keeper.key`);
    writeFileSync(`${at}/b/token.key`, randomBytes(32), { mode: 0o600 });
    expect(await refusal(`--data ${at}/b ${own.flags}`)).toContain("copy keeper.key and token.key");
    await stop();
    expect(await refusal(`--data ${at}/a`)).toContain("with --database and --bucket");
    expect(await refusal(`--data ${at}/a --database ${own.database} --bucket ${other.bucket}`)).toContain(
      "does not belong to",
    );
    expect(await refusal(`--data ${at}/a --database ${other.database} --bucket ${own.bucket}`)).toContain(
      "does not know",
    );
    expect(await refusal(`--data ${at}/a ${other.flags}`)).toContain("this keeper has had teams");
    expect((await (await started(`--data ${at}/b ${own.flags}`))()).err).toContain("earlier tokens are void");
    const retired = await refusal(`--data ${at}/a ${own.flags}`);
    expect(retired).toContain("may have leaked");

    const undo = /--undo-token-key \w+/.exec(retired)![0];
    const stopWrong = await started(`--data ${at}/b ${own.flags}`);
    expect(await refusal(`--data ${at}/a ${own.flags} ${undo}`)).toContain("stop all processes");
    await stopWrong();
    expect((await (await started(`--data ${at}/a ${own.flags} ${undo}`))()).err).toContain("valid again");
    expect((await (await started(`--data ${at}/a ${own.flags} ${undo}`))()).err).not.toContain("token.key");
    // The flag works only once, so it cannot bring back a key that leaks later.
    writeFileSync(`${at}/b/token.key`, randomBytes(32));
    await (
      await started(`--data ${at}/b ${own.flags}`)
    )();
    expect(await refusal(`--data ${at}/a ${own.flags} ${undo}`)).toContain("may have leaked");

    await sql(own.database, "update lattice.keeper set version = 2");
    expect(await refusal(`--data ${at}/a ${own.flags}`)).toContain("has schema version 2");
  });

  it("says that it has lost a key, while it runs and at the next start", async () => {
    const { flags } = await newEngines();
    const at = temporaryDirectory();
    const metrics = `127.0.0.1:${await freePort()}`;
    const stop = await started(`--data ${at} ${flags} --metrics ${metrics}`);
    rmSync(`${at}/keeper.key`);
    await until(async () =>
      expect(await (await fetch(`http://${metrics}/health`)).text()).toContain(
        "keeper.key is damaged or gone",
      ),
    );
    await stop();
    expect((await (await started(`--data ${at} ${flags}`))()).err).toContain("is restored from keys.json");
  });

  it("moves in from a backup and then from the directory, and out again", async () => {
    const { flags } = await newEngines();
    const at = temporaryDirectory();
    const port = await freePort();
    const fleet = `--data ${at}/fleet ${flags}`;
    let stop = await started(`--data ${at}/old --backup ${at}/backup`, port);
    let ann = await startNode(IN_PROCESS);
    await ann.answer("team", "create", "flat", "--keeper", await done(`token acme --data ${at}/old`));
    await ann.answer("account", "phrase", "--save-phrase", `${at}/phrase`);
    writeFileSync(`${at}/file`, "content.".repeat(65_600));
    await ann.answer("put", "file", `@${at}/file`, "--wait", "keeper");
    const { generation } = JSON.parse(await done(`backup --json --data ${at}/old`));
    expect(await done(`import ${generation} ${fleet}`)).toContain("imported 2 teams;");
    await ann.answer("put", "before", "kept", "--wait", "keeper");
    await done(`limit acme --teams 3 --data ${at}/old`);
    expect(await refusal(`import ${at}/old ${fleet}`)).toContain("in use");
    await Promise.all([ann.stop(), stop()]);
    expect(await refusal(fleet)).toContain("came from a backup");
    expect(await refusal(`--data ${at}/old ${(await newEngines()).flags}`)).toContain('run "keeper import');
    expect(await done(`import ${at}/old ${fleet}`)).toContain("imported 2 teams;");
    expect(await done(`import ${at}/old ${fleet}`)).toContain("2 of them unchanged");
    rmSync(`${at}/old`, { recursive: true });

    stop = await started(fleet, port);
    ann = await expectRecovery(port, at, ["before"]);
    await ann.answer("put", "inside", "kept", "--wait", "keeper");
    await ann.stop();
    expect([await done(`verify --data ${at}/fleet`), await done(`teams --data ${at}/fleet`)]).toEqual([
      "ok",
      expect.stringContaining("(guest)"),
    ]);
    expect((await keeper(`export ${at}/copy ${fleet}`).answer).err).toContain("only a backup");
    expect((await stop()).err).not.toContain("restored");
    expect(await keeper(`import ${generation} ${fleet}`).answer).toMatchObject({
      code: 1,
      out: expect.stringContaining("the database has later writes of it"),
    });

    expect(await done(`export ${at}/new ${fleet}`)).toContain("exported 2 teams");
    for (const name of ["copy", "new"]) expect(await done(`verify --data ${at}/${name}`)).toBe("ok");
    stop = await started(`--data ${at}/new`, port);
    await expectRecovery(port, at, ["before", "inside"]);
    expect(await done(`accounts --data ${at}/new`)).toContain("1 of 3");
    expect((await stop()).err).not.toMatch(/restored|warn/);
    expect(await keeper(`import ${at}/new ${fleet}`).answer).toMatchObject({
      code: 1,
      out: expect.stringContaining("import it into an empty database"),
    });
  });

  it("imports a directory in format 1 whole", async () => {
    const { flags } = await newEngines();
    const at = temporaryDirectory();
    execFileSync("tar", [
      "-xzf",
      join(import.meta.dirname, "../../packages/keeper/test/keeper-directory-1.tar.gz"),
      "-C",
      at,
    ]);
    cpSync(`${at}/keys/keeper`, `${at}/keeper/keeper.key`);
    expect(await done(`import ${at}/keeper --final --data ${at}/fleet ${flags}`)).toContain(
      "imported 1 team",
    );
    await started(`--data ${at}/fleet ${flags}`);
    expect(await done(`verify --data ${at}/fleet`)).toBe("ok");
  });

  // The archive has a dump, the objects, the keys and a phrase. It must never change.
  it("serves the snapshots, frames and files of schema version 1", async () => {
    const { database, bucket, flags } = await newEngines();
    const at = temporaryDirectory();
    const port = await freePort();
    execFileSync("tar", ["-xzf", join(import.meta.dirname, "keeper-engines-1.tar.gz"), "-C", at]);
    execFileSync("psql", ["--no-psqlrc", "--set=ON_ERROR_STOP=1", `--file=${at}/database.sql`, database]);
    for (const name of readdirSync(`${at}/bucket`))
      await new S3Bucket(bucket, KEYS).put(decodeURIComponent(name), readFileSync(`${at}/bucket/${name}`));
    await started(`--data ${at}/keys ${flags}`, port);
    await expectRecovery(port, at, ["before", "inside"]);
    expect(await done(`accounts --data ${at}/keys`)).toContain("1 of 3");
  });
});

it("a keeper with a directory loads none of that code", async () => {
  const preload = `(await import("node:module")).registerHooks({ load(url, context, next) {
    const loaded = next(url, context);
    for (const [word] of String(loaded.source).matchAll(/lattice\\.frames|SCRAM-SHA-256|AWS4-HMAC|keeper started/g)) console.error(word);
    return loaded;
  } })`;
  const alone = newKeeper({ preload });
  await alone.start();
  await alone.stop();
  expect(await alone.errors).toBe("keeper started\n");
});
