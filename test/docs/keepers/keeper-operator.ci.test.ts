/** Follows the pages of docs/run for a keeper's operator, with a real keeper. The test plays systemd. */
import { execSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { isAlive } from "../../../packages/storage/src/lock-owner.ts";
import {
  freePort,
  IN_PROCESS,
  newKeeper,
  startNode,
  temporaryDirectory,
} from "../../harness/daemons/index.ts";
import { BUCKET_KEYS, HAS_POSTGRES, Postgres, serveMemoryBucket } from "../../harness/engines/index.ts";
import { until } from "../../harness/until.ts";
import { patternOf, type ConsoleBlock } from "../console-blocks.ts";
import { blocksOf } from "../team-transcript.ts";

async function scene(page: string, data = "/var/lib/lattice-keeper") {
  const root = temporaryDirectory();
  const metrics = await freePort();
  const local = (text: string) =>
    text.replaceAll(/\/var\/lib|\/mnt\/backup/g, root).replace(":9100", `:${metrics}`);
  mkdirSync(local(data), { mode: 0o700 });
  const keeper = newKeeper({
    directory: local(data),
    flags: ["--backup", local("/mnt/backup/keeper"), "--metrics", `${metrics}`],
  });
  const [ann] = await Promise.all([startNode(IN_PROCESS), keeper.start()]);
  const blocks = blocksOf(`docs/run/${page}.md`);
  expect(blocks).not.toEqual([]);

  async function runSteps({ steps }: ConsoleBlock, { server = keeper, bucket = "" } = {}): Promise<void> {
    let last = "";
    for (const { prompt, command, answer } of steps) {
      const meanings: Record<string, string> = { "latticekeeper1…": last, GENERATION: last, BUCKET: bucket };
      const [program, ...words] = command.split(" ").map((word) => meanings[word] ?? local(word));
      const attempt = async (): Promise<void> => {
        const shown =
          program === "lattice"
            ? await (prompt === "ann" ? ann : server).answer(...words)
            : execSync([program, ...words].join(" "), { encoding: "utf8" });
        // The width of a column depends on the sizes in it.
        expect(shown.trim().replaceAll(/ +/g, " "), command).toMatch(
          patternOf(local(answer.join("\n")).replaceAll(/ +/g, " ")),
        );
        last = shown.trim().split(" ").at(-1)!;
      };
      if (program === "systemctl") await (words[0] === "start" ? keeper.start() : keeper.stop());
      else await (words.includes("list") ? until(attempt) : attempt());
    }
  }

  async function createTeam(): Promise<string> {
    await ann.answer("team", "create", "flat", "--keeper", await keeper.token());
    const invite = await ann.answer("peer", "invite");
    await ann.answer("put", "rent", "800", "--wait", "keeper");
    return invite;
  }

  /** Ann is offline, so a newcomer reads what the keeper has. */
  async function rentOnKeeper(invite: string): Promise<string> {
    await ann.stop();
    const ben = await startNode(IN_PROCESS);
    await ben.answer("team", "join", invite);
    return await ben.answer("get", "rent");
  }

  return { root, keeper, ann, blocks, runSteps, createTeam, rentOnKeeper };
}

it.each(["start-a-keeper", "monitor-a-keeper"])("%s prints what it says", async (page) => {
  const { blocks, runSteps } = await scene(page);
  for (const block of blocks) await runSteps(block);
});

it("back-up-a-keeper: a member sends what the backup lacks", async () => {
  const { root, keeper, blocks, runSteps, createTeam, rentOnKeeper } = await scene("back-up-a-keeper");
  const invite = await createTeam();
  for (const block of blocks.slice(0, -1)) await runSteps(block);
  // A copy of the whole backup has the lock file of a running process.
  cpSync(join(root, "keeper"), join(root, "whole"), { recursive: true });
  expect(await keeper.answer("keeper", "verify", "--data", join(root, "whole"))).toBe("ok");
  const copier = readFileSync(join(root, "keeper/lattice.lock"), "utf8");
  await keeper.kill();
  // Like systemd, wait for the child process that writes the backup.
  await until(() => !isAlive(copier));
  rmSync(keeper.dataDirectory, { recursive: true });
  await runSteps(blocks.at(-1)!);
  expect(await rentOnKeeper(invite)).toBe("900");
});

it.runIf(HAS_POSTGRES)("keeper-fleet: a team moves into a database and back", async () => {
  const postgres = await Postgres.start();
  onTestFinished(() => postgres.close());
  const s3 = await serveMemoryBucket();
  onTestFinished(() => s3[Symbol.dispose]());
  const { root, keeper, ann, blocks, runSteps, createTeam, rentOnKeeper } = await scene(
    "keeper-fleet",
    "/var/lib/old",
  );
  const invite = await createTeam();
  const bucket = s3.url;
  const env = { ...BUCKET_KEYS, LATTICE_KEEPER_DATABASE: await postgres.createDatabase() };
  const server = newKeeper({
    ...IN_PROCESS,
    directory: join(root, "lattice-keeper"),
    port: keeper.port,
    env,
  });
  for (const block of blocks.slice(0, -1)) await runSteps(block, { server, bucket });
  await server.start("--bucket", bucket);
  await until(async () => (await ann.answer("keeper", "list")).includes("online"));
  await ann.answer("put", "rent", "900", "--wait", "keeper");
  await Promise.all([ann.stop(), server.stop()]);
  await runSteps(blocks.at(-1)!, { server, bucket });
  await newKeeper({ ...IN_PROCESS, directory: join(root, "new"), port: keeper.port }).start();
  expect(await rentOnKeeper(invite)).toBe("900");
});
