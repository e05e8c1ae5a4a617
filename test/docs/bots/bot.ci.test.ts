/** Runs the bot of docs/build/bots.md as a process, which is killed in the middle of a night. */
import {
  cpSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { folderDevice } from "../../../packages/runtime/src/index.ts";
import { keeperToken, openKeeper } from "../../../packages/runtime/src/keeper/index.ts";
import { defineApp, table, type App } from "../../../packages/sdk/app/src/index.ts";
import { inMemory } from "../../../packages/sdk/app/src/memory.ts";
import { temporaryDirectory } from "../../harness/daemons/index.ts";
import { CodeBlocks } from "../../harness/docs/code-blocks.ts";
import { until } from "../../harness/until.ts";
import { RunningProgram } from "../running-program.ts";

const root = join(import.meta.dirname, "../../..");
const page = readFileSync(join(root, "docs/build/bots.md"), "utf8");
const fileOf = (name: string): string => new RegExp(`^// ${name}\n[^]*?(?=^\`\`\`)`, "m").exec(page)![0];

/**
 * Replaces the bot's `app.js`. A minute passes with each line of input, and the process kills itself at the step that
 * `KILL` names.
 */
const INSTRUMENTED_APP = `
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { app as real } from "./real-app.js";

const pause = timers.setTimeout;
timers.setTimeout = (ms, ...rest) =>
  ms === 60_000 ? (console.log("waiting"), once(process.stdin, "data")) : pause(ms, ...rest);
syncBuiltinESMExports();

const step = (name) => name === process.env.KILL && process.kill(process.pid, "SIGKILL");
export const app = {
  resume: real.resume,
  async join(...given) {
    const team = await real.join(...given);
    const { messages, jobs } = team.tables;
    const upsert = (row) => (step("posted"), jobs.upsert(row));
    async function transaction(write) {
      const written = team.transaction(write);
      setImmediate(() => step("writing"));
      await written;
    }
    return { ...team, transaction, tables: { messages, jobs: { ...jobs, upsert } } };
  },
};`;

async function scene() {
  const folder = temporaryDirectory();
  const dataDirectory = join(folder, "keeper");
  const listen = [{ host: "127.0.0.1", port: 0 }];
  const keeper = await openKeeper({ dataDirectory, listen, browsers: false });
  onTestFinished(() => keeper.close());

  mkdirSync(join(folder, "node_modules/@lattice"), { recursive: true });
  symlinkSync(join(root, "packages/sdk/app"), join(folder, "node_modules/@lattice/app"));
  symlinkSync(join(root, "packages/sdk/app/node_modules/zod"), join(folder, "node_modules/zod"));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "real-app.js"), fileOf("app.js"));
  writeFileSync(join(folder, "app.js"), INSTRUMENTED_APP);
  writeFileSync(join(folder, "bot.js"), fileOf("bot.js"));

  const { z } = (await import(join(folder, "node_modules/zod/index.js"))) as { z: unknown };
  const blocks = new CodeBlocks("bots", { defineApp, table, z });
  const app = blocks.evaluate<App>(/defineApp\([^]*\)/.exec(blocks.find("// app.js"))![0]);
  const token = keeperToken({ dataDirectory, account: "ann" });
  const device = folderDevice(join(folder, "ann"), { listen: [], discovery: false, portMapping: false });
  const ann = await app.create({ name: "club", token, device });
  onTestFinished(ann.close);
  return { folder, keeper, blocks, ann, messages: ann.tables["messages"]!, jobs: ann.tables["jobs"]! };
}

it("the bot posts one summary for each night, wherever it is killed, and after a restore", async () => {
  const { folder, keeper, ann, messages, jobs } = await scene();
  const INVITE = await ann.invite();
  const start = (KILL = "", invite = INVITE) =>
    new RunningProgram([process.execPath, "--no-warnings", "bot.js"], {
      cwd: folder,
      env: { ...process.env, INVITE: invite, KILL },
    });
  const expected: string[] = [];
  const hasSummaries = () =>
    until(async () => {
      const posted = await messages.list({ orderBy: "$created", filter: ({ $author }) => !$author.isMe });
      expect(posted.map((message) => message["text"])).toEqual(expected);
    });
  /** Ann writes, and the last summary becomes yesterday's. */
  const passDay = async (messageCount: number): Promise<void> => {
    for (let at = 0; at < messageCount; at++) await messages.insert({ room: "hall", text: "Hello" });
    if (expected.length > 0) await jobs.update("summary", { day: "2020-01-01" });
    await ann.confirmed();
    expected.push(`New messages: ${messageCount}`);
  };
  /** Lets minutes pass until the bot has heard of the new day, and has posted. */
  const runNight = async (bot: RunningProgram): Promise<void> => {
    bot.input.on("error", () => undefined);
    const minutes = setInterval(() => bot.input.write("\n"), 50);
    const failure = bot.ended.then(() => Promise.reject(new Error(`the bot has ended: ${bot.errors}`)));
    await Promise.race([failure, hasSummaries()]).finally(() => clearInterval(minutes));
  };

  await passDay(1);
  let bot = start();
  await runNight(bot);
  await passDay(2);
  await runNight(bot);

  for (const [at, step] of ["posted", "writing"].entries()) {
    await bot.end("SIGKILL");
    await passDay(3 + at);
    const doomed = start(step);
    doomed.input.on("error", () => undefined);
    const minutes = setInterval(() => doomed.input.write("\n"), 50);
    expect(await doomed.ended.finally(() => clearInterval(minutes)), doomed.errors).toBeNull();
    const data = join(folder, "bot-data");
    const backup = join(folder, "backup");
    // This backup is from a moment when the summary is due.
    if (step === "posted")
      cpSync(data, backup, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
    bot = start();
    await runNight(bot);
    if (step !== "posted") continue;

    await bot.end("SIGKILL");
    await ann.confirmed();
    rmSync(data, { recursive: true });
    renameSync(backup, data);
    bot = start();
    await bot.prints((output) => output.includes("waiting"));
    await passDay(1);
    await runNight(bot);
  }
  await passDay(0);
  await runNight(bot);
  await hasSummaries();
  expect(bot.errors).toBe("");

  await bot.end("SIGKILL");
  await ann.close();
  await keeper.close();
  for (const invite of [INVITE, ""]) {
    bot = start("", invite);
    await bot.prints((output) => output.includes("waiting"));
    await bot.end("SIGKILL");
  }
});

it("the loop for a webhook sends a row again only if it has not saved the cursor", async () => {
  const { blocks, messages, jobs } = await scene();
  const sent: string[] = [];
  const runUntil = (last: string, synced = async (): Promise<unknown> => undefined) =>
    blocks.run("idempotencyKey", {
      team: { synced },
      messages,
      jobs,
      send(text: string) {
        sent.push(text);
        if (text === last) throw new Error("killed");
      },
    });
  const say = (text: string) => messages.insert({ room: "hall", text });
  const savedCursor = async () => (await jobs.get("webhook"))?.["cursor"];

  await say("old");
  const first = runUntil("two").catch((error: unknown) => error);
  await until(async () => (await savedCursor()) !== undefined);
  const start = await savedCursor();
  await say("one");
  await until(async () => (await savedCursor()) !== start);
  await say("two");
  expect(await first).toMatchObject({ message: "killed" });
  await expect(runUntil("two")).rejects.toThrow("killed");
  expect(sent).toEqual(["one", "two", "two"]);

  // A restored folder has an old cursor until it has synced.
  const cursor = await savedCursor();
  await jobs.update("webhook", { cursor: start });
  await expect(runUntil("two", () => jobs.update("webhook", { cursor }))).rejects.toThrow("killed");
  expect(sent.slice(3)).toEqual(["two"]);
});

it("the loop that misses no row handles one that comes only in a reset, and no other again", async () => {
  const rows = ["old", "late"].map((id) => ({ id, text: id }));
  const pages = [
    { added: rows.slice(0, 1), changed: [], cursor: "1" },
    { added: [], changed: rows, cursor: "2", isReset: true },
  ];
  const tables = { handled: table({}) };
  await using club = await inMemory(defineApp({ tables }), "bot");
  const [team] = club.members;
  const archived: string[] = [];
  await new CodeBlocks("bots", {}).run("handled.get", {
    team: { synced: () => undefined },
    handled: team.tables.handled,
    jobs: { get: () => undefined, upsert: () => undefined },
    messages: { changes: () => pages },
    archive: (id: string) => archived.push(id),
  });
  expect(archived).toEqual(["old", "late"]);
});
