/** A keeper that has lost a disk, a mount or a folder never goes on with an empty one in silence. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { system } from "@lattice/system";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { openRuntime } from "../../src/index.ts";
import {
  keeperToken,
  openKeeper,
  verifyKeeper,
  type OpenKeeperOptions,
  type RunningKeeper,
} from "../../src/keeper/index.ts";

const listen = [{ host: "127.0.0.1", port: 0 }];
const GONE = "is no longer this keeper's backup";

const top = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
const scene = join(top, "scene");
const data = join(scene, "data");
const backup = join(scene, "backup");
const away = join(scene, "away");
const saved = join(top, "saved");
let team: string;

function open(options: Partial<OpenKeeperOptions> = {}): Promise<RunningKeeper> {
  const usual = {
    dataDirectory: data,
    backupDirectory: backup,
    listen,
    browsers: false,
    metrics: { port: 0 },
  };
  return openKeeper({ ...usual, ...options });
}

function openWithoutBackup(): Promise<RunningKeeper> {
  for (const name of ["backed-up-to.json", "backed-up-to.json.spare"]) rmSync(join(data, name));
  return openKeeper({ dataDirectory: data, listen, browsers: false });
}

async function healthOf({ metricsUrl }: RunningKeeper): Promise<string> {
  return (await (await fetch(new URL("/health", metricsUrl))).text()).trim();
}

/** Leaves an empty folder, as the loss of a mount does. */
function unmount(path: string): void {
  renameSync(path, away);
  mkdirSync(path);
}

function mount(path: string): void {
  rmSync(path, { recursive: true });
  renameSync(away, path);
}

/** Each test begins with a stopped keeper that has two teams, a revoked token, and a backup of those. */
function setUp(): void {
  cpSync(saved, scene, { recursive: true });
  onTestFinished(() => rmSync(scene, { recursive: true }));
}

// Windows cannot rename a folder that has an open file.
describe.skipIf(process.platform === "win32")("a keeper", () => {
  beforeAll(async () => {
    {
      await using keeper = await open();
      await using ann = await openRuntime({ dataDirectory: join(top, "ann"), listen, serve: false });
      for (const store of ["one", "two"]) {
        await ann.client.store.create({ name: store, encrypt: true });
        await ann.client.store.addKeeper({
          store,
          token: keeperToken({ dataDirectory: data, account: "acme" }),
        });
        await ann.client.store.wait({ store, members: ["keeper"] });
      }
      await keeper.revoke("acme");
      await backUpSoon(keeper);
      team = (await keeper.teams())[0]!.id;
    }
    renameSync(scene, saved);
    return () => rmSync(top, { recursive: true });
  });

  it("whose disk turns read-only is unhealthy, until that is writable again", async () => {
    setUp();
    await using keeper = await open();
    {
      using _refusal = vi.spyOn(system, "openPrivate").mockImplementation(() => {
        throw Object.assign(new Error("read-only file system"), { code: "EROFS", syscall: "open" });
      });
      await expect(keeper.revoke("acme")).rejects.toThrow("read-only");
      await until(async () => (await healthOf(keeper)) === "the disk is full, read-only or gone");
    }
    await until(() => !keeper.figures().isDiskFull);
    expect(readdirSync(data)).not.toContain("probe.partial");
  });

  it("that is restored from an older generation still waits for its backup's disk", async () => {
    setUp();
    const generation = join(backup, "generations", readdirSync(join(backup, "generations"))[0]!);
    {
      await using keeper = await open();
      await backUpSoon(keeper);
    }
    rmSync(data, { recursive: true });
    cpSync(generation, data, { recursive: true });
    unmount(backup);
    await (await open()).close();
    await using keeper = await open();
    await until(async () => expect(await healthOf(keeper)).toBe("the backup fails: see the log"));
    await expect(keeper.backUp()).rejects.toThrow(GONE);
    expect(readdirSync(backup)).toEqual([]);

    mount(backup);
    expect(await keeper.backUp()).toMatchObject({ teamCount: 2, problems: [] });
  });

  it("begins a new backup if it is asked to, and then takes the old one for another", async () => {
    setUp();
    await using keeper = await open();
    await backUpSoon(keeper);
    unmount(backup);
    await expect(keeper.backUp()).rejects.toThrow(GONE);
    const { generation, teamCount } = await keeper.backUp({ isNew: true });
    expect([teamCount, await verifyKeeper(generation!)]).toEqual([2, []]);
    await keeper.sweep();

    mount(backup);
    await expect(keeper.backUp()).rejects.toThrow(GONE);
  });

  it("does not start without its backup, unless the operator gives that up", async () => {
    setUp();
    await expect(openKeeper({ dataDirectory: data, listen, browsers: false })).rejects.toThrow(
      `this keeper has a backup in ${backup}: start it with that`,
    );
    await (await openWithoutBackup()).close();
  });

  // The archive has the directories `data` and `backup` of a keeper with one team. It must never change.
  it("knows its backup and its teams in format 1, after both directories have moved", async () => {
    mkdirSync(scene);
    onTestFinished(() => rmSync(scene, { recursive: true }));
    execFileSync("tar", ["-xzf", join(import.meta.dirname, "keeper-with-backup-1.tar.gz"), "-C", scene]);
    await expect(openKeeper({ dataDirectory: data, listen, browsers: false })).rejects.toThrow(
      "in /mnt/backup",
    );
    rmSync(join(backup, "teams"), { recursive: true });
    expect(await verifyKeeper(backup)).toMatchObject([{ text: expect.stringContaining("is missing") }]);
    await using keeper = await open();
    expect(await backUpSoon(keeper)).toMatchObject({ teamCount: 1, problems: [] });
  });

  it("notices that a backup lacks one of two teams", async () => {
    setUp();
    const generation = join(backup, "generations", readdirSync(join(backup, "generations"))[0]!);
    for (const directory of [backup, generation]) {
      expect(await verifyKeeper(directory)).toEqual([]);
      rmSync(join(directory, "teams", team), { recursive: true });
      expect(await verifyKeeper(directory)).toEqual([{ team, text: expect.stringContaining("is missing") }]);
    }
  });

  it("does not start without its folder of teams, or without the operator's decisions", async () => {
    setUp();
    unmount(join(data, "teams"));
    await expect(open()).rejects.toThrow("all teams are missing");
    mount(join(data, "teams"));
    for (const name of ["accounts.json", "accounts.json.spare"]) rmSync(join(data, name));
    await expect(open()).rejects.toThrow("accounts.json is missing");
    expect(await verifyKeeper(data)).toEqual([{ team: "", text: expect.stringContaining("is missing") }]);
  });

  it("writes nothing in place of a directory that goes while it runs", async () => {
    setUp();
    await using keeper = await openWithoutBackup();
    for (const path of [data, join(data, "teams")]) {
      renameSync(path, away);
      await expect(keeper.suspend("acme")).rejects.toThrow("is gone or replaced");
      // This fails if the keeper has made anything at that path.
      renameSync(away, path);
    }
    await keeper.suspend("acme");
  });

  it("does not replace a backup that is newer than its data", async () => {
    setUp();
    {
      await using keeper = await open();
      await backUpSoon(keeper);
    }
    rmSync(data, { recursive: true });
    cpSync(join(saved, "data"), data, { recursive: true });
    await expect(open()).rejects.toThrow("is older than its backup");
    await expect(open({ dataDirectory: backup, backupDirectory: data })).rejects.toThrow("are swapped");
  });
});

/** A backup on a slow disk opens only after the start. */
async function backUpSoon(keeper: RunningKeeper): ReturnType<RunningKeeper["backUp"]> {
  await until(() => !keeper.figures().isBackupStalled);
  return await keeper.backUp();
}
