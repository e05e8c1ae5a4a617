/**
 * Compiled programs in Swift and Kotlin, a page and a real keeper. Each test of a group continues from the previous one.
 *
 * Only soak runs this file, because it needs Swift and Kotlin.
 */
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { folderDevice } from "../../packages/runtime/src/index.ts";
import { RunningProgram } from "../docs/running-program.ts";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import { run } from "../web/in-tab.ts";
import { KeeperForPages } from "../web/keeper-for-pages.ts";
import { bundled } from "../web/page-files.ts";
import { Profile } from "../web/profile.ts";
import { Site } from "../web/site.ts";
import { NativeMember } from "../harness/natives/native-member.ts";
import { todos } from "./todos.ts";
import {
  compileForArm,
  compileKotlin,
  compileSwift,
  unpack,
  type Programs,
} from "../harness/natives/toolchains.ts";

const LANGUAGES = ["Swift", "Kotlin"] as const;
/** Three chunks. */
const FILE_BYTES = 2_500_000;

const folder = suiteDirectory();
const keeper = new KeeperForPages();
/** All tests create their teams in one account of the keeper, and together need more than the default of 10. */
const token = (): string => keeper.token({ teamCountMax: 20 });
const programs = {} as Record<(typeof LANGUAGES)[number], Programs>;
const members: NativeMember[] = [];

function member(language: (typeof LANGUAGES)[number]): NativeMember {
  const own = join(folder, `member-${members.length}`);
  members.push(new NativeMember(own, () => [...programs[language].Member, own, token()]));
  return members.at(-1)!;
}

beforeAll(async () => {
  await unpack(folder);
  [programs.Swift, programs.Kotlin] = await Promise.all([compileSwift(folder), compileKotlin(folder)]);
}, 1_200_000);
/** A member in Swift keeps a core busy, which would slow down later tests. */
const killAll = () => Promise.all(members.map((each) => each.kill()));
afterAll(killAll);

it("builds Kotlin's library for the processor of a phone, with pages of 16 KiB", async () => {
  const library = await compileForArm(folder);
  expect(library).toMatch(/AArch64[^]*Java_lattice_Engine_receive/);
  expect(new Set(library.match(/(?<=LOAD .* )\w+$/gm))).toEqual(new Set(["0x4000"]));
}, 600_000);

describe("one team of Swift, Kotlin and a page", () => {
  const entryPoints = {
    main: join(import.meta.dirname, "page.program.ts"),
    "page-worker": join(import.meta.dirname, "../../packages/sdk/app/src/devices/page-worker.ts"),
  };
  const site = new Site(() => bundled({ entryPoints }));
  const browser = new Profile({ canGoOffline: true });
  const swift = member("Swift");
  const kotlin = member("Kotlin");
  const TITLES = `await team.synced(); return (await team.tables.todos.list({ orderBy: "title" })).map(({ title }) => title).join()`;
  let page: Page;
  afterAll(killAll);

  it("is created by Swift, and joined by the others", async () => {
    await swift.run("create", "secret-team", token());
    await swift.run("name", "Ann");
    await kotlin.run("join", await swift.run("invite"), "Ben");
    page = await browser.open(site.url());
    await run(page, `team = await app.join("${await swift.run("invite")}", { name: "Cara" })`);
    expect(await run(page, "return [team.name, team.isEncrypted]")).toEqual(["secret-team", true]);
    for (const each of [swift, kotlin])
      await until(async () => expect(await each.run("members", 3)).toBe("Ann,Ben,Cara"));
    expect(await swift.run("plan", "Ben")).toBe("writer");
  });

  it("agrees after each has written offline and was killed", async () => {
    await keeper.stop();
    await swift.run("add", "secret of Swift 🕊");
    await swift.kill();
    await kotlin.run("add", "secret of Kotlin é🤖");
    await kotlin.kill();
    await run(page, `await team.tables.todos.insert({ title: "secret of the page", done: false })`);
    await browser.kill();
    for (const each of [swift, kotlin]) {
      expect(await each.run("open")).toBe("secret-team");
      expect(await each.run("await", 1)).toMatch(/^secret of (Swift|Kotlin)/);
    }
    await keeper.start();
    for (const each of [swift, kotlin]) await each.run("resume");
    page = await browser.open(site.url());
    await run(page, "team = await app.resume(); await team.confirmed()");
    const all = "secret of Kotlin é🤖,secret of Swift 🕊,secret of the page";
    for (const each of [swift, kotlin]) expect(await each.run("await", 3)).toBe(all);
    expect(await run(page, TITLES)).toBe(all);
  });

  it("shares keys and files", async () => {
    await swift.run("set", "colour", "blue");
    await swift.run("confirmed");
    await kotlin.run("synced");
    expect(await kotlin.run("get", "colour")).toBe("blue");
    await kotlin.run("set", "size", "large");
    expect(await swift.run("get", "size")).toBe("large");
    for (const [writer, reader] of [
      [swift, kotlin],
      [kotlin, swift],
    ] as const) {
      const id = await writer.run("add", "photo");
      await writer.run("attach", id, FILE_BYTES);
      await writer.run("confirmed");
      await reader.run("synced");
      expect(await reader.run("read", id)).toBe(`${FILE_BYTES} true`);
      const size = `await team.synced(); return (await (await team.tables.todos.get("${id}")).photo.blob()).size`;
      expect(await run(page, size)).toBe(FILE_BYTES);
      await writer.run("delete", id);
    }
  });

  it("sends notices, and skips none of several that arrive at once", async () => {
    const titles = ["secret 1", "secret 2", "secret 3"];
    for (const [sender, from, recipient, to] of [
      [swift, "Ann", kotlin, "Ben"],
      [kotlin, "Ben", swift, "Ann"],
    ] as const) {
      for (const title of titles) await sender.run("notify", to, title);
      await sender.run("confirmed");
      await recipient.run("synced");
      expect(await recipient.run("notices", 3)).toBe(
        titles.map((title) => `${from} ${title} /todos -`).join(),
      );
    }
  });

  it("leaves out a row that fails the schema, and refuses such a write with its code", async () => {
    await run(page, `await team.tables.todos.insert({ title: 7, done: false }); await team.confirmed()`);
    for (const each of [swift, kotlin]) {
      await each.run("synced");
      await each.run("await", 3);
      const id = await each.run("add", "ranked");
      expect(await each.ask("spoil", id)).toBe("error invalid-argument: todos.done: expected a boolean");
      expect(await each.run("unrank", id)).toBe("0");
      expect(await each.ask("unrank", "missing")).toMatch(/^error not-found: /);
      await each.run("delete", id);
      await each.run("confirmed");
    }
    expect(await kotlin.ask("invite")).toMatch(/^error permission-denied: /);
  });

  it("goes on after a suspension, with or without a warning", async () => {
    for (const [at, each] of [swift, kotlin].entries()) {
      await each.run("suspend");
      await each.run("add", "suspended");
      expect(await each.run("cancel")).toBe("cancelled");
      await each.run("resume");
      await each.run("confirmed");
      each.signal("SIGSTOP");
      await keeper.stop();
      await keeper.start();
      await run(
        page,
        `await team.tables.todos.insert({ title: "missed", done: false }); await team.confirmed()`,
      );
      each.signal("SIGCONT");
      expect(await each.run("await", 5 + 2 * at)).toContain("missed");
    }
    expect(swift.errors + kotlin.errors).toBe("");
  });

  it("leaves no plain text on the keeper", () => {
    const files = readdirSync(keeper.dataDirectory, { recursive: true, withFileTypes: true }).filter((each) =>
      each.isFile(),
    );
    expect(
      files.filter(({ parentPath, name }) => readFileSync(join(parentPath, name)).includes("secret")),
    ).toEqual([]);
  });
});

describe.each(LANGUAGES)("%s", (language) => {
  const other = LANGUAGES.find((each) => each !== language)!;
  afterEach(killAll);

  it("links a device to its account, and returns with the phrase after a sign-out or a lost key", async () => {
    const phone = member(language);
    const tablet = member(other);
    const secrets = (): string[] =>
      readdirSync(phone.folder).filter((name) => /^lattice\.[\da-f]{64}$/.test(name));
    await phone.run("create", "home", token());
    await phone.run("add", "milk");
    await phone.run("note", "private");
    expect(await phone.ask("sign-out")).toMatch(/^error failed-precondition: /);
    const phrase = await phone.run("phrase");
    expect(await tablet.run("adopt", await phone.run("link"))).toBe("true");
    expect(await tablet.run("notes")).toBe("private");
    await tablet.kill();
    expect(await phone.run("saved")).toBe("home");
    const [secret] = secrets();
    await phone.run("sign-out");
    expect(secrets()).not.toContain(secret);
    expect(await phone.ask("add", "late")).toMatch(/^error closed: /);
    expect(await phone.run("recover", phrase)).toBe("");
    await phone.kill();
    rmSync(join(phone.folder, secrets()[0]!));
    expect([await phone.run("start-again"), await phone.run("open")]).toEqual(["identity-missing force", ""]);
    expect(await phone.run("recover", phrase)).toBe("");
    expect([await phone.run("open"), await phone.run("await", 1)]).toEqual(["home", "milk"]);
    const second = new NativeMember(join(phone.folder, "second"), () => [
      ...programs[other].Member,
      phone.folder,
      "",
    ]);
    members.push(second);
    expect(await second.ask("open")).toMatch(/^error in-use: /);
    await phone.run("close");
    await phone.run("close");
    expect(await phone.ask("open")).toMatch(/^error closed: /);
    expect(await second.run("open")).toBe("home");
  });

  it("copies a team, moves to another account, and does without a lost phrase", async () => {
    const phone = member(language);
    const tablet = member(language);
    await phone.run("create", "home", token());
    await phone.run("add", "milk");
    await tablet.run("join", await phone.run("invite"), "tablet");
    const oldPhrase = await tablet.run("phrase");
    expect(await tablet.run("leave")).toBe("keys-remain");
    await tablet.run("create", "club", token());
    await phone.run("copy", "next", token());
    expect(await phone.run("await", 1)).toBe("milk");
    const phrase = await phone.run("phrase");
    await tablet.run("move", await phone.run("link"), phrase, oldPhrase);
    expect(await phone.run("new-phrase")).toContain("devices-not-moved");
    await tablet.run("follow", await phone.run("phrase"));
    expect(await tablet.run("saved")).toBe("club,home,next");
    await phone.kill();
    // It gets past the missing phrase, but the tablet's first phrase is still a member there.
    expect(await tablet.ask("delete-account")).toContain('you are the only owner of "home"');
  });

  it("loses no acknowledged write in a kill", async () => {
    const phone = member(language);
    await phone.run("create", "kills", token());
    const ids: string[] = [];
    for (let round = 1; round <= 4; round++) {
      for (let count = 0; count < 2 * round; count++) ids.push(await phone.run("add", "row"));
      const unanswered = phone.ask("attach", ids[0]!, 100_000).catch(() => undefined);
      await phone.kill();
      await unanswered;
      await phone.run("open");
      for (const id of ids) await phone.run("unrank", id);
    }
    await phone.run("confirmed");
    expect((await phone.run("await", ids.length)).split(",")).toHaveLength(20);
  });
});

describe("a team of 10,000 rows", () => {
  const device = folderDevice(join(folder, "node"), { listen: [] });
  let team: Awaited<ReturnType<typeof todos.create>>;

  beforeAll(async () => {
    team = await todos.create({
      name: "large",
      token: token(),
      keeper: keeper.running.addresses[0],
      device,
    });
    for (let from = 0; from < 10_000; from += 100)
      await team.transaction(() => {
        for (let at = from; at < from + 100; at++)
          void team.tables.todos.insert({ title: `task ${at} of the large team`, done: false, rank: at });
      });
    // Writes a checkpoint, so that the hosts have parts to inflate.
    await team.tablesStore.erase();
    await team.confirmed();
    await team.synced();
  });
  afterAll(() => team.close());

  it.each(LANGUAGES)("is joined by %s, which then opens it with a part of that work", async (language) => {
    const phone = member(language);
    expect(await phone.run("join", await team.invite(), "phone")).toMatch(/^connecting,.*syncing/);
    await phone.run("synced");
    expect(await phone.run("show")).toBe("50");
    const joinSeconds = phone.processorSeconds;
    await phone.kill();
    // Foundation on Linux keeps a core busy while a WebSocket is open.
    await keeper.stop();
    onTestFinished(() => keeper.start());
    await phone.run("open");
    expect(await phone.run("show")).toBe("50");
    console.log(
      `${language}: join ${joinSeconds} s, open and show 50 ${phone.processorSeconds} s of processor time`,
    );
    expect(phone.processorSeconds).toBeLessThan(joinSeconds);
    await phone.kill();
  });

  it.each(LANGUAGES)("is shown by the example in %s", async (language) => {
    const small = await todos.create({
      name: language,
      token: token(),
      keeper: keeper.running.addresses[0],
      device,
    });
    const database = join(folder, `${language}.db`);
    const example = new RunningProgram(
      [...programs[language].Todos, database, "milk", await small.invite()],
      {},
    );
    await example.prints((output) => output.endsWith("milk\n"));
    await small.tables.todos.insert({ title: "bread", done: false });
    await example.prints((output) => output.endsWith("bread, milk\n"));
    await until(async () => expect(await small.tables.todos.count()).toBe(2));
    await small.close();
  });
});
