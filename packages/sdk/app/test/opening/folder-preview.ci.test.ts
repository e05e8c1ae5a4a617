/** A program leaves its last rows in its folder, and shows them at its next start. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { LocalDevice } from "@lattice/handle/host";
import { LatticeError } from "@lattice/model";
import { folderDevice, openRuntime } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, type Live } from "../../src/index.ts";
import { LATE_PREVIEW_MS } from "../../src/limits.ts";
import { RELEASE } from "../../src/preview/read-folder-preview.ts";
import { seats } from "../types/seats.ts";
import {
  app,
  BY_TITLE,
  hasSecret,
  plant,
  plantedIn,
  previewFiles,
  SECRET,
  titles,
  visit,
  type Tasks,
} from "./folder-scene.ts";

const BOTH = ["a", SECRET];
const PROGRAM = ["--conditions=@lattice/source", join(import.meta.dirname, "start.program.ts")];
const planted = (): Promise<string> => plantedIn(temporaryDirectory());

async function during(folder: string, use: (team: Tasks) => Promise<unknown>): Promise<void> {
  const team = (await app.resume({ folder }))!;
  try {
    await use(team);
  } finally {
    await team.close();
  }
}

function failStarts() {
  const full = new LatticeError("failed-precondition", "the disk is full");
  const open = vi.spyOn(LocalDevice.prototype, "open").mockRejectedValue(full);
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => [open, warn].forEach((spy) => spy.mockRestore()));
  return { full, warn };
}

/** Keeps the node of the folder running until the returned function is called. */
async function holdNode(folder: string): Promise<[Tasks, () => Promise<void>]> {
  const team = (await app.resume({ device: folderDevice(folder) }))!;
  onTestFinished(team.close);
  return [team, team.close];
}

describe("a program", () => {
  it("shows its rows before it loads the node, keeps them for the next start, and ends", async ({
    signal,
  }) => {
    const cwd = temporaryDirectory();
    const folder = await plantedIn(join(cwd, "data"));
    const { stdout } = await promisify(execFile)(process.execPath, PROGRAM, { cwd, signal });
    expect(JSON.parse(stdout)).toEqual({ titles: BOTH, isPreview: true, isNodeLoaded: false });
    expect(await visit(folder)).toEqual({ preview: BOTH, current: BOTH });
  });

  it("leaves no preview if it is killed", async () => {
    const cwd = temporaryDirectory();
    const folder = await plantedIn(join(cwd, "data"));
    const program = spawn(process.execPath, [...PROGRAM, "stay"], {
      cwd,
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void program.kill("SIGKILL"));
    for await (const line of createInterface(program.stdout)) if (line === "deleted") break;
    program.kill("SIGKILL");
    await once(program, "exit");
    expect(previewFiles(folder)).toEqual([]);
    expect(await visit(folder)).toEqual({ preview: undefined, current: ["a"] });
  });

  it.skipIf(process.platform === "win32")(
    "closes its team while the owner of the folder is suspended",
    async () => {
      const cwd = temporaryDirectory();
      const folder = await plantedIn(join(cwd, "data"));
      const owner = spawn(process.execPath, [...PROGRAM, "stay"], {
        cwd,
        stdio: ["ignore", "pipe", "inherit"],
      });
      onTestFinished(() => void owner.kill("SIGKILL"));
      for await (const line of createInterface(owner.stdout)) if (line === "deleted") break;
      const team = (await app.resume({ folder }))!;
      await team.tables.tasks.query(BY_TITLE).ready();
      owner.kill("SIGSTOP");
      await expect(team.close()).resolves.toBeUndefined();
    },
  );

  it("calls a subscriber first with a ready value", async () => {
    await during(await planted(), async ({ tables: { tasks }, status }) => {
      const filter = ({ id }: { id: string }): boolean => id !== "a";
      const lives: Live<unknown>[] = [
        tasks.query(BY_TITLE),
        tasks.query({ ...BY_TITLE, filter }),
        tasks.row("a"),
        status,
      ];
      const firsts = lives.map((live) => new Promise((resolve) => void live.subscribe(resolve)));
      expect(lives[0]!.getSnapshot()).toMatchObject({ isPreview: true });
      // An own write changes the preview.
      const writing = tasks.insert({ title: "b" });
      expect((await Promise.all(firsts)).slice(0, 3)).toMatchObject(Array(3).fill({ isReady: true }));
      await writing;
    });
  });

  it("shows no saved rows once its node has run for a while", async () => {
    await during(await planted(), async (team) => {
      await team.tablesStore.client.delete({ table: "tasks", id: "secret" });
      const now = performance.now.bind(performance);
      const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + LATE_PREVIEW_MS);
      const { value } = team.tables.tasks.query(BY_TITLE).getSnapshot();
      clock.mockRestore();
      expect(value).toEqual([]);
    });
  });

  it("gets the cause of a start that fails after the preview, and has no preview then", async () => {
    const folder = await planted();
    const { full } = failStarts();
    const team = (await app.resume({ folder }))!;
    const { tasks } = team.tables;
    const lives: Live<unknown>[] = [tasks.query(BY_TITLE), team.me, team.members, team.status];
    const firsts = lives.map((live) => new Promise((resolve) => void live.subscribe(resolve)));
    await Promise.all(lives.map((live) => expect(live.ready()).rejects.toBe(full)));
    for (const first of await Promise.all(firsts)) {
      expect(first).toMatchObject({ isReady: false, error: full });
      expect(first).not.toHaveProperty("isPreview");
    }
    await expect(tasks.list()).rejects.toBe(full);
    await expect(tasks.count()).rejects.toBe(full);
    await expect(async () => await tasks.insert({ title: "b" })).rejects.toBe(full);
    await expect(team.close()).rejects.toBe(full);
    expect(previewFiles(folder)).toEqual([]);
    await expect(app.resume({ folder })).rejects.toBe(full);
  });

  it("hears of a failed start even if it closes at once, or calls nothing", async () => {
    const folders = [await planted(), await planted()];
    const { full, warn } = failStarts();
    await expect((await app.resume({ folder: folders[0]! }))!.close()).rejects.toBe(full);
    warn.mockClear();
    await app.resume({ folder: folders[1]! });
    await until(() => expect(warn.mock.calls).toEqual([[expect.stringContaining(full.message)]]));
  });

  it("takes no saved member for a current one, also in a row", async () => {
    const folder = await planted();
    const open = vi.spyOn(LocalDevice.prototype, "open");
    onTestFinished(() => open.mockRestore());
    open.mockImplementationOnce(async function (this: LocalDevice, ...args) {
      const store = await this.open(...args);
      await store.renamePerson("zed");
      // The members come later than rows would.
      const watchMembers = store.watchMembers.bind(store);
      vi.spyOn(store, "watchMembers").mockImplementationOnce(async function* (options) {
        for (let turn = 0; turn < 100; turn++) await new Promise(setImmediate);
        yield* watchMembers(options);
      });
      return store;
    });
    await during(folder, async ({ me, members, history, store, tables }) => {
      expect([me.getSnapshot().isPreview, history.getSnapshot().isReady]).toEqual([true, true]);
      const current = await Promise.all([
        me.ready(),
        new Promise((resolve) => void members.subscribe(({ value }) => resolve(value[0]))),
        tables.tasks.list(BY_TITLE).then(([row]) => row!.$author),
        (async () => {
          for await (const [first] of store.watchMembers()) return first!.person;
          return undefined;
        })(),
      ]);
      expect(current).toMatchObject(Array(4).fill({ name: "zed" }));
    });
  });

  it("has handles of the usual shape once the node runs", async () => {
    const shapeOf = (object: object) => ({
      keys: Object.keys(object),
      prototype: Object.getPrototypeOf(object) as unknown,
      found: ["status", "insert", "nope"].map((name) => [name in object, typeof Reflect.get(object, name)]),
    });
    const folder = await planted();
    await during(folder, async ({ store, tables }) => {
      const { client } = store;
      expect([tables.tasks.query(BY_TITLE).getSnapshot().isPreview, "status" in store]).toEqual([true, true]);
      expect((await store.status()).membership).toBe("member");
      const [usual] = await holdNode(folder);
      expect([store, client].map(shapeOf)).toEqual([usual.store, usual.store.client].map(shapeOf));
      expect((await store.status()).membership).toBe("member");
    });
  });

  it("has the new name of its team at once", async () => {
    const folder = await planted();
    const runtime = await openRuntime({ dataDirectory: folder });
    await runtime.close();
    const calls = vi.spyOn(Object.getPrototypeOf(runtime.node) as typeof runtime.node, "resolve");
    onTestFinished(() => calls.mockRestore());
    await during(folder, async (team) => {
      await team.tables.tasks.query(BY_TITLE).ready();
      const root = (calls.mock.contexts[0] as typeof runtime.node).open("flat");
      await root.submitSystem({ oneofKind: "setName", setName: { name: "house" } });
    });
    await during(folder, async (team) => {
      expect([team.name, team.tables.tasks.query(BY_TITLE).getSnapshot().isPreview]).toEqual(["house", true]);
    });
  });

  it("has the team's members at once, and can call the device before the node runs", async () => {
    const folder = await planted();
    const team = (await app.resume({ folder, store: "flat" }))!;
    const early = team.members.getSnapshot();
    expect(team.tables.tasks.query(BY_TITLE).getSnapshot()).toMatchObject({
      isPreview: true,
      isReady: false,
    });
    await team.destroy();
    expect(early).toMatchObject({ isReady: false, isPreview: true, value: [{ role: "owner" }] });
    expect(previewFiles(folder)).toEqual([]);
  });

  it("with an account and a type of its own uses both after a preview, which a sign-out deletes", async () => {
    const folder = temporaryDirectory();
    const rich = defineApp({ tables: app.schema.tables, types: [seats], account: {} }).on({ folder });
    const first = await rich.create("flat");
    await first.tables.tasks.insert({ title: SECRET });
    await first.storeOf(seats).ready();
    await first.tables.tasks.query().ready();
    await first.close();

    const team = (await rich.resume())!;
    expect(team.tables.tasks.query().getSnapshot().isPreview).toBe(true);
    expect(await team.storeOf(seats).ready()).toBe(0);
    await team.close();
    expect(hasSecret(folder)).toBe(true);
    await rich.account.signOut({ force: true });
    expect(previewFiles(folder)).toEqual([]);
    expect(await rich.resume()).toBeUndefined();
  });
});

describe("list", () => {
  it("continues from the saved rows without a query, and has all earlier writes", async () => {
    const folder = await planted();
    const runtime = await openRuntime({ dataDirectory: folder });
    const state = runtime.node.open("flat").state!;
    await runtime.close();
    const firstTwo = { ...BY_TITLE, limit: 2 };
    await during(folder, ({ tables }) => tables.tasks.list(firstTwo));
    const streams = vi.spyOn(Object.getPrototypeOf(state) as typeof state, "subscribe");
    onTestFinished(() => streams.mockRestore());

    for (const [title, expected] of [
      ["c", ["a", "c"]],
      ["b", ["a", "b"]],
    ] as const)
      await during(folder, async ({ tables: { tasks } }) => {
        await tasks.insert({ title });
        expect(titles(await tasks.list(firstTwo))).toEqual(expected);
        await tasks.insert({ title: `x${title}` });
      });
    const requests = streams.mock.calls.map(([, request]) => request as { queries?: unknown[] });
    expect(requests).not.toEqual([]);
    expect(requests.flatMap(({ queries = [] }) => queries)).toEqual([]);
  });

  it("asks again if too much has changed", async () => {
    const folder = await planted();
    await during(folder, async ({ tables: { tasks }, transaction }) => {
      await transaction(() => {
        for (let at = 0; at < 600; at++) void tasks.insert({ title: "b" });
      });
      expect(await tasks.list(BY_TITLE)).toHaveLength(602);
    });
  });

  it("alone does not make the start return before the node runs", async () => {
    const folder = await planted();
    await during(folder, ({ tables }) => tables.tasks.list(BY_TITLE));
    expect(hasSecret(folder)).toBe(true);
    await during(folder, async () => expect(previewFiles(folder)).toEqual([]));
  });
});

describe("the preview", () => {
  it.skipIf(process.platform === "win32")("is as private as the state", async () => {
    const modes = previewFiles(await planted()).map((file) => statSync(file).mode & 0o777);
    expect(modes).toEqual([0o600, 0o600]);
  });

  it("is read for the release of this package", () => {
    const manifest = readFileSync(join(import.meta.dirname, "../../package.json"), "utf8");
    expect(manifest, "set RELEASE in read-folder-preview.ts").toContain(`"version": "${RELEASE}.`);
  });

  it("is ignored after a move of the folder", async () => {
    const parent = temporaryDirectory();
    renameSync(await plantedIn(join(parent, "old")), join(parent, "new"));
    expect(await visit(join(parent, "new"))).toEqual({ preview: undefined, current: BOTH });
  });

  it("is ignored if a file is torn or damaged", async () => {
    const folder = await planted();
    const damages = [
      (text: string) => text.slice(0, -9),
      (text: string) => text.replaceAll("6", "7"),
      () => "null",
    ];
    for (const at of [0, 1])
      for (const damage of damages) {
        const file = previewFiles(folder)[at]!;
        writeFileSync(file, damage(readFileSync(file, "utf8")));
        expect(await visit(folder)).toEqual({ preview: undefined, current: BOTH });
      }
  });

  it("is ignored after a restore of the folder, or of its stores alone", async () => {
    const folder = await planted();
    const backup = temporaryDirectory();
    cpSync(folder, backup, { recursive: true, preserveTimestamps: true });
    await during(folder, (team) => team.tables.tasks.delete("secret"));
    for (const file of previewFiles(backup)) cpSync(file, file.replace(backup, folder));
    expect(await visit(folder)).toEqual({ preview: undefined, current: ["a"] });
    expect(await visit(backup)).toEqual({ preview: undefined, current: BOTH });
  });

  it("is not shown for another team, and hides no error of the start", async () => {
    const folder = await planted();
    expect(await app.resume({ folder, store: "work" })).toBeUndefined();
    await (await app.create("work", { folder })).close();
    await visit(folder, "flat");
    expect((await visit(folder, "flat")).preview).toEqual(BOTH);
    await expect(app.resume({ folder })).rejects.toMatchObject({ code: "ambiguous" });
    await visit(folder, "flat");
    expect(await visit(folder, "work")).toEqual({ preview: undefined, current: [] });
  });

  it.skipIf(process.platform === "win32")("does not hide that the identity is exposed", async () => {
    const folder = await planted();
    chmodSync(join(folder, "identity.key"), 0o644);
    await expect(app.resume({ folder })).rejects.toThrow("can be read by others");
  });

  it("does not hide that the team is gone", async () => {
    const folder = await planted();
    for (const name of ["meta.db", "meta.journal"]) rmSync(join(folder, name), { force: true });
    const team = await app.resume({ folder }).catch(() => undefined);
    expect(team?.tables.tasks.query(BY_TITLE).getSnapshot().isPreview).toBeUndefined();
    await team?.close();
  });

  it("is neither shown nor saved while another node serves the folder", async () => {
    const folder = await planted();
    await using _runtime = await openRuntime({ dataDirectory: folder });
    expect(await visit(folder)).toEqual({ preview: undefined, current: BOTH });
    expect(previewFiles(folder)).toEqual([]);
  });
});

describe("no preview has a planted text after", () => {
  const erase = async (team: Tasks): Promise<void> => {
    await team.tables.tasks.delete("secret");
    await team.tablesStore.erase({ force: true });
    expect(await team.tables.tasks.list({ where: { title: SECRET } })).toEqual([]);
    expect(await team.tables.tasks.list({ where: { title: { in: ["a", SECRET] } } })).toHaveLength(1);
  };

  it.each<[string, (team: Tasks) => Promise<unknown>]>([
    ["a delete", (team) => team.tables.tasks.delete("secret")],
    ["an erasure", erase],
    ["a sign-out", (team) => team.signOut({ force: true })],
    ["the end of the team", (team) => team.destroy()],
    ["the deletion of its copy", (team) => team.store.forget({ force: true })],
  ])("%s, before or after the app has closed", async (_, end) => {
    const folder = await planted();
    expect(hasSecret(folder)).toBe(true);
    await during(folder, async (team) => {
      await team.tables.tasks.list(BY_TITLE);
      await team.tables.tasks.query({ ...BY_TITLE, limit: 5 }).ready();
      await end(team);
    });
    expect(hasSecret(folder)).toBe(false);

    const shared = await planted();
    const [other, stop] = await holdNode(shared);
    await visit(shared);
    await end(other);
    await stop();
    expect(previewFiles(shared)).toEqual([]);
  });

  it.each<[string, (ann: Tasks, ben: Tasks) => Promise<unknown>]>([
    ["a removal", (ann, ben) => ann.remove(ben.me.getSnapshot().value.key, { force: true })],
    ["leaving", (_, ben) => ben.store.leave()],
  ])("%s", async (_, end) => {
    const dataDirectory = temporaryDirectory();
    const keeper = await openKeeper({
      dataDirectory,
      listen: [{ host: "127.0.0.1", port: 0 }],
      browsers: false,
    });
    onTestFinished(() => keeper.close());
    const token = keeperToken({ dataDirectory, account: "app" });
    const ann = await app.create({ name: "flat", token, folder: temporaryDirectory() });
    onTestFinished(ann.close);
    await plant(ann);
    const folder = temporaryDirectory();
    const ben = await app.join(await ann.invite(), { folder });
    onTestFinished(ben.close);
    await until(async () => expect(titles(await ben.tables.tasks.list(BY_TITLE))).toEqual(BOTH));

    await end(ann, ben);
    await until(async () => expect((await ben.store.status()).membership).not.toBe("member"));
    await ben.close();
    expect(previewFiles(folder)).toEqual([]);
  });
});
