/** Jobs that open a team in a folder, read, write and close, without any call that waits for a peer. */
import { execFile } from "node:child_process";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { defineJsonStore, type JsonStateReader } from "@lattice/store";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, table, type Table } from "../../src/index.ts";

const tables = { counters: table({ count: z.number() }) };
const score = defineJsonStore({
  type: "example:score",
  op: z.object({ add: z.int32() }),
  apply: (state, { add }) => state.set("total", Number(state.get("total") ?? 0) + add),
  read: (state) => Number(state.get("total") ?? 0),
});
const app = defineApp({ tables, account: { tables }, types: [score] });
const listen = [{ host: "127.0.0.1" }];

type Counters = Table<(typeof tables)["counters"]["fields"]>;

const appIn = (folder: string) => app.on({ folder, listen });

async function addOne(counters: Counters): Promise<number> {
  const count = ((await counters.get("runs"))?.count ?? 0) + 1;
  await counters.upsert({ id: "runs", count });
  return count;
}

/** Two devices of one account, whose team is on a keeper. Both are closed. */
async function twoDevices() {
  const dataDirectory = temporaryDirectory();
  const keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  const folders = [temporaryDirectory(), temporaryDirectory()] as const;
  const laptop = appIn(folders[0]);
  const team = await laptop.create({ name: "flat", token: keeperToken({ dataDirectory, account: "app" }) });
  await laptop.account.confirmPhrase((await laptop.account.showPhrase())!);
  await appIn(folders[1]).joinAccount(await laptop.account.link(), { name: "server" });
  await team.close();
  return { keeper, folders };
}

it("two jobs count in turns through a keeper, in the team's tables and in private ones", async () => {
  const { folders } = await twoDevices();
  const counts: number[][] = [];
  for (let run = 0; run < 5; run++) {
    const job = appIn(folders[run % 2]!);
    const team = (await job.resume())!;
    const own = (await job.account.open())!;
    counts.push([await addOne(team.tables.counters), await addOne(own.tables.counters)]);
    await Promise.all([own.close(), team.close()]);
  }
  expect(counts).toEqual([1, 2, 3, 4, 5].map((count) => [count, count]));
});

it("jobs whose code shows other results are warned in each run, until they agree", async () => {
  const { folders } = await twoDevices();
  const doubled = defineJsonStore({
    ...(score.json.definition as Parameters<typeof defineJsonStore>[0]),
    read: (state: JsonStateReader) => 2 * Number(state.get("total") ?? 0),
  } as never) as unknown as typeof score;
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const run = async (folder: string, type: typeof score): Promise<unknown[]> => {
    warn.mockClear();
    const job = defineApp({ tables, account: { tables }, types: [type] }).on({ folder, listen });
    const team = (await job.resume())!;
    await team.storeOf(type).submit({ add: 1 });
    await team.close();
    return warn.mock.calls.map(([text]) => text);
  };
  const warned = [expect.stringMatching(/example\.score.*the same writes but a different state/)];
  expect(await run(folders[0], score)).toEqual([]);
  expect(await run(folders[1], doubled)).toEqual(warned);
  // The other job's receipt lacks the last write, so this run compares nothing.
  expect(await run(folders[1], doubled)).toEqual(warned);
  expect(await run(folders[0], score)).toEqual(warned);
  expect([await run(folders[1], score), await run(folders[0], score)]).toEqual([[], []]);
});

it("the first call of a job sees the current state, whichever call it is", async () => {
  const { folders } = await twoDevices();
  const writer = appIn(folders[0]);
  const reader = appIn(folders[1]);
  const written = (await writer.resume())!;
  const own = (await writer.account.open())!;
  await Promise.all([addOne(written.tables.counters), addOne(own.tables.counters)]);
  await written.storeOf(score).submit({ add: 5 });
  await Promise.all([own.close(), written.close()]);

  const ownThere = (await reader.account.open())!;
  expect(await ownThere.tables.counters.get("runs")).toMatchObject({ count: 1 });
  await ownThere.close();

  const team = (await reader.resume())!;
  onTestFinished(() => team.close());
  const [total] = await Promise.all([
    team.storeOf(score).ready(),
    team.tables.counters.update("runs", { count: 2 }),
  ]);
  expect(total).toBe(5);
});

it("a job's first call has the role that its device got since the last run", async () => {
  const { folders } = await twoDevices();
  const owner = (await appIn(folders[0]).resume())!;
  onTestFinished(() => owner.close());
  const plain = defineApp({ tables }).on({ folder: temporaryDirectory(), listen });
  await (await plain.join(await owner.invite({ role: "reader" }), { name: "job" })).close();
  const runAs = async (role: "reader" | "writer" | "admin") => {
    await owner.synced();
    const job = (await owner.store.members()).find(({ name }) => name === "job")!;
    await owner.setRole(job.key, role);
    return (await plain.resume())!;
  };

  const asWriter = await runAs("writer");
  await asWriter.tables.counters.insert({ count: 1 });
  await asWriter.close();
  const asAdmin = await runAs("admin");
  await asAdmin.invite();
  await asAdmin.close();
  const asReader = await runAs("reader");
  onTestFinished(() => asReader.close());
  expect(await asReader.store.members()).toContainEqual(
    expect.objectContaining({ isMe: true, role: "reader" }),
  );
  const insert = () => asReader.tables.counters.insert({ count: 2 });
  await expect(insert()).rejects.toMatchObject({ code: "permission-denied" });
  await until(() => expect(asReader.me.getSnapshot().value.role).toBe("reader"));
  expect(insert).toThrow("may only read");
});

it("a team hands on its writes when it closes, although the list of teams keeps the node running", async () => {
  const { folders } = await twoDevices();
  const program = join(import.meta.dirname, "exit.program.ts");
  await promisify(execFile)(process.execPath, ["--conditions=@lattice/source", program, folders[0]]);
  const team = (await appIn(folders[1]).resume())!;
  onTestFinished(() => team.close());
  expect(await team.tables.counters.get("runs")).toMatchObject({ count: 1 });
});

it("a silent keeper holds up only awaited calls, and fails nothing", async () => {
  const { keeper, folders } = await twoDevices();
  const port = Number(/\/tcp\/(\d+)/.exec(keeper.addresses.join())![1]);
  await keeper.close();
  const silent = createServer((socket) => socket.on("error", () => undefined).resume()).listen(
    port,
    "127.0.0.1",
  );
  onTestFinished(() => void silent.close());

  const team = (await appIn(folders[0]).resume())!;
  const { counters } = team.tables;
  const order: string[] = [];
  await Promise.all([
    counters.count().then(() => order.push("read")),
    counters.insert({ count: 1 }).then(() => order.push("write")),
    Promise.all([counters.query().ready(), counters.trash().ready()]).then(([rows]) =>
      order.push(`${rows.length} live row`),
    ),
  ]);
  await team.close();
  expect(order).toEqual(["1 live row", expect.any(String), expect.any(String)]);
});
