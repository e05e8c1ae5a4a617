/** Follows "Use it in an app" of docs/build/store-types.md, with the packed `@lattice/app`. Needs a build. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { packOne } from "../../scripts/package/packages.ts";
import { tutorialFilesInApp } from "../../scripts/package/tutorial.ts";
import { packageFolder } from "../../scripts/workspace.ts";
import { freePort, newNode } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { outputOf } from "../platforms/run-to-end.ts";
import { describeInEngines } from "../web/engines/describe-in-engines.ts";
import { failure, run, type Tab } from "../web/in-tab.ts";
import { KeeperForPages } from "../web/keeper-for-pages.ts";
import { filesIn } from "../web/page-files.ts";
import { Site } from "../web/site.ts";

const root = join(import.meta.dirname, "../..");
const cwd = mkdtempSync(join(tmpdir(), "lattice-json-type-"));
const place = { cwd, env: { ...process.env, NODE_ENV: undefined, NODE_OPTIONS: "" } };
const VITE = "node_modules/vite/bin/vite.js";

/** Other packages are linked, from the folders of this repository that have them. */
const LINKED = {
  ".": "vitest fast-check",
  "packages/store": "@protobuf-ts",
  "packages/types/yjs": "yjs y-protocols lib0",
  "packages/sdk/app": "zod @standard-schema",
  "packages/sdk/vite": "vite",
};

const FILES = {
  "package.json": '{ "type": "module" }',
  "index.html": '<script type="module" src="/src/main.ts"></script>',
  "src/main.ts": `
    import { defineApp } from "@lattice/app";
    import { counter } from "@lattice/counter";
    import { addPoints, app } from "./scores.ts";
    import { score } from "./types.ts";
    const warnings: unknown[] = [];
    console.warn = (text) => warnings.push(text);
    Object.assign(globalThis, { app, addPoints, score, warnings, forgetful: defineApp({ tables: {}, types: [counter] }) });`,
  "src/program.ts": `
    import { inMemory } from "@lattice/app/memory";
    import { counter } from "@lattice/counter";
    import { addPoints, app } from "./scores.ts";
    import { score } from "./types.ts";
    await using memory = await inMemory(app, "ann");
    const [ann] = memory.members;
    // @ts-expect-error
    void (() => ann.storeOf(score).submit({ add: "1" }));
    await (await ann.store.child("visits", { type: counter, create: true })).close();
    const first = await app.create("flat", { folder: "data" });
    void first.storeOf(score).submit({ add: 5 });
    await first.close();
    const again = (await app.resume({ folder: "data" }))!;
    console.log([await addPoints(ann, 1), await addPoints(again, -2)].join());
    await again.close();`,
  "tsconfig.json": JSON.stringify({
    extends: join(root, "apps/create/template/tsconfig.json"),
    compilerOptions: { types: [] },
    include: ["src"],
  }),
};

function pathOf(file: string): string {
  mkdirSync(dirname(join(cwd, file)), { recursive: true });
  return join(cwd, file);
}

beforeAll(async () => {
  for (const [file, text] of Object.entries({ ...tutorialFilesInApp(), ...FILES }))
    writeFileSync(pathOf(file), text);
  for (const name of ["app", "counter"]) {
    const into = dirname(pathOf(`node_modules/@lattice/${name}/package.json`));
    await outputOf(["tar", "xf", await packOne(name, cwd), "--strip-components=1"], { cwd: into });
  }
  for (const name of ["runtime", "vite", "testkit"])
    symlinkSync(join(root, packageFolder(name)), pathOf(`node_modules/@lattice/${name}`));
  for (const [folder, names] of Object.entries(LINKED))
    for (const name of names.split(" "))
      symlinkSync(join(root, folder, "node_modules", name), pathOf(`node_modules/${name}`));
  await outputOf([process.execPath, VITE, "build"], place);
}, 300_000);
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

it("passes tsc", async () => {
  expect(await outputOf([join(root, "node_modules/.bin/tsc")], place)).toBe("");
});

it("passes the check of describeStore that it merges", async () => {
  const flags = ["--test-timeout=300000", "-t", "same state and rejections"];
  expect(await outputOf([join(root, "node_modules/.bin/vitest"), "run", ...flags], place)).toMatch(
    /Tests.*1 passed/,
  );
});

it("runs in memory and in a folder", async () => {
  expect(await outputOf([process.execPath, "src/program.ts"], place)).toBe("1,3");
});

it("runs in the command", async () => {
  const node = newNode();
  await node.start("--types", pathOf("src/types.ts"));
  await node.answer("store", "create", "score", "--root", "--type", "example:score");
  for (const field of ["add=5", "add=-2"]) await node.answer("submit", field);
  expect(await node.answer("read")).toBe("3");
});

it("builds the engine once for the worker, and once for browsers without one", () => {
  const engines = globSync("dist/assets/*.js", { cwd }).filter((file) =>
    readFileSync(join(cwd, file), "utf8").includes("this node does not know the store type"),
  );
  expect(engines).toHaveLength(2);
  for (const file of engines)
    expect(readFileSync(join(cwd, "dist/index.html"), "utf8")).not.toMatch(
      new RegExp(`(src=|modulepreload).*${file.slice(4)}`),
    );
});

describeInEngines("a JSON type", ({ open }) => {
  const built = () => filesIn(join(cwd, "dist"));
  const hers = new Site(built);
  const his = new Site(built);
  const keeper = new KeeperForPages();
  const create = (): string => `team = await app.create({ name: "flat", token: "${keeper.token()}" });`;

  async function visit(url: string): Promise<Tab> {
    const tab = await open(url);
    await until(() => run<boolean>(tab, 'return "app" in globalThis'));
    return tab;
  }

  it("syncs between built pages, in their workers", async () => {
    const ann = await visit(hers.url());
    const ben = await visit(his.url());
    const invite = await run<string>(
      ann,
      `${create()} await addPoints(team, 5); await team.confirmed(); return team.invite()`,
    );
    await run(ben, `await addPoints(await app.join("${invite}"), -2)`);
    await until(async () => expect(await run(ann, "return team.storeOf(score).ready()")).toBe(3));
    expect(await run(ann, "return warnings")).toEqual([]);
    await ann.close();
    expect(await run(await visit(hers.url()), "return addPoints(await app.resume(), 1)")).toBe(4);
    expect(await failure(ben, "forgetful.start()")).toContain('lattice({ types: "./src/types.ts" })');
  });

  it("runs in development", async () => {
    const port = String(await freePort());
    const vite = spawn(process.execPath, [VITE, "--port", port], place);
    const exit = once(vite, "exit");
    onTestFinished(async () => void (vite.kill() && (await exit)));
    const url = `http://localhost:${port}/`;
    await until(async () => (await fetch(url)).ok);
    expect(await run(await visit(url), `${create()} return [await addPoints(team, 5), warnings]`)).toEqual([
      5,
      [],
    ]);
  });
});
