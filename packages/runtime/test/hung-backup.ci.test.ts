/** A keeper whose backup hangs. A named pipe in the place of a file blocks each call that opens it. */
import { execFileSync } from "node:child_process";
import { globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime } from "../src/index.ts";
import { keeperToken, openKeeper, verifyKeeper } from "../src/keeper/index.ts";

const host = "127.0.0.1";
const store = "team";

it.skipIf(process.platform === "win32").each(["accounts.json", "teams/ID.new/meta.db"])(
  "with %s, it serves, removes, stops and starts, and the backup catches up",
  async (hung) => {
    const top = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
    onTestFinished(() => rmSync(top, { recursive: true, force: true }));
    const dataDirectory = join(top, "data");
    const backupDirectory = join(top, "backup");
    const lines = [] as string[];
    const start = () =>
      openKeeper({
        dataDirectory,
        backupDirectory,
        listen: [{ host, port: 0 }],
        browsers: false,
        metrics: { port: 0 },
        log: (_, text) => void lines.push(text),
      });
    await using keeper = await start();
    await using ann = await openRuntime({
      dataDirectory: join(top, "ann"),
      listen: [{ host }],
      serve: false,
    });
    await ann.client.store.create({ name: store, encrypt: true });
    await ann.client.store.addKeeper({ store, token: keeperToken({ dataDirectory, account: "acme" }) });
    const { generation, problems } = await keeper.backUp();
    expect([problems, await verifyKeeper(generation!)]).toEqual([[], []]);

    const [id] = readdirSync(join(backupDirectory, "teams"));
    const pipes = ["keys.json", hung.replace("ID", id!)].map((name) => join(backupDirectory, name));
    for (const path of pipes) rmSync(path, { force: true });
    mkdirSync(dirname(pipes[1]!), { recursive: true });
    execFileSync("mkfifo", pipes);
    const failure = keeper.backUp().catch((error: unknown) => error);
    await ann.client.store.invite({ store });
    await ann.client.store.wait({ store, members: ["keeper"] });
    await keeper.deleteAccount("acme");
    expect(await failure).toMatchObject({ message: expect.stringContaining("does not answer") });
    expect(await keeper.unfinished("acme")).toEqual([
      expect.stringContaining("the backup gets it only when"),
    ]);
    expect(lines).toContain("the keeper goes on without its backup");
    expect(await (await fetch(keeper.metricsUrl!)).text()).toMatch(/^lattice_keeper_backup_stalled 1$/m);
    expect(await keeper.verify()).toEqual([{ team: "", text: expect.stringContaining("does not answer") }]);
    await keeper.close();

    await using again = await start();
    expect(again.figures().isBackupStalled).toBe(true);
    for (const path of pipes) rmSync(path);
    await until(() => expect(lines).toContain("the backup answers again"));
    await again.backUp();
    expect(globSync(`${backupDirectory}/**/team.json`)).toEqual([]);
    expect(readFileSync(join(generation!, "accounts.json"), "utf8")).toContain(id);
  },
);
