/**
 * The packed packages in Node for Windows, under Wine.
 *
 * Only soak runs this file, because it needs Wine.
 */
import { chmodSync, existsSync, globSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { answersOf } from "../docs/console-blocks.ts";
import { expectShown, sessions, startInNewDirectory } from "../docs/readme/readme-sessions.ts";
import { RunningProgram } from "../docs/running-program.ts";
import { freePort } from "../harness/free-port.ts";
import { suiteDirectory, temporaryDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import { installInto, packed } from "./packed.ts";
import { outputOf, runToEnd } from "./run-to-end.ts";
import { addPrograms, itRunsPrograms, LIBRARIES, lineOf } from "./shared-stories.ts";
import { adaptLmdb, WindowsMachine, windowsPath } from "./wine/windows-machine.ts";

const root = join(import.meta.dirname, "../..");
const folder = suiteDirectory();
const project = join(folder, "my project");
const onLinux = join(folder, "linux");
const windows = new WindowsMachine(folder);
const lattice = (...words: string[]) =>
  windows.node(join(project, "node_modules/@lattice/cli/dist/lattice.js"), ...words);

beforeAll(async () => {
  const libraries = await packed(folder, LIBRARIES);
  const { version } = JSON.parse(readFileSync(join(root, "node_modules/vitest/package.json"), "utf8"));
  const all = [...libraries, ...(await packed(folder, ["cli"])), `vitest@${version}`];
  await Promise.all([
    windows.install().then(() => windows.start()),
    installInto(project, ["--os=win32", "--cpu=x64", ...all]),
    installInto(onLinux, libraries),
  ]);
  adaptLmdb(project);
  for (const each of [project, onLinux]) addPrograms(each);
});
afterAll(() => windows.stop());

/** A user with a new data directory. */
function newUser() {
  const home = temporaryDirectory();
  const data = join(home, "dätä folder");
  const place = windows.in(home, { LATTICE_DATA: windowsPath(data) });
  return {
    home,
    data,
    start: (...words: string[]) => new RunningProgram(lattice(...words), place),
    run: (...words: string[]) => runToEnd(lattice(...words), place),
    answer: (...words: string[]) => outputOf(lattice(...words), place),
  };
}

describe("the command", () => {
  it.each(["first", "second"])(
    "runs the README's transcript as the %s device, with Linux as the other",
    async (own) => {
      const devices = [newUser().start("--embedded"), startInNewDirectory()];
      const [first, second] = (own === "first" ? devices : devices.toReversed()) as [
        RunningProgram,
        RunningProgram,
      ];
      const [inviting, joining] = sessions;
      for (const { command } of inviting!.steps) first.input.write(`${command}\r\n`);
      const invite = await lineOf(first, "lattice2");
      for (const { command } of joining!.steps)
        second.input.write(`${command.replace("lattice2…", invite)}\r\n`);
      second.input.end("put from second --wait all\r\n");
      expect([await second.ended, second.errors]).toEqual([0, expect.not.stringContaining("error")]);
      expectShown(second.output.trimEnd(), answersOf(joining!));
      first.input.end("get from\r\n");
      expect([await first.ended, first.output]).toEqual([0, expect.stringMatching(/\nsecond\n$/)]);
    },
  );

  it("runs a daemon with its page, which refuses a second one, survives a kill and stops at Ctrl-C", async () => {
    const { start, run, answer, data } = newUser();
    const web = ["--web", `${await freePort()}`];
    const daemon = start("--daemon", ...web);
    const link = (await lineOf(daemon, "lattice: web ")).split(" ")[2]!;
    expect(await (await fetch(link.split("#")[0]!)).text()).toContain("<title>");
    await answer("team", "create", "flat");
    await answer("put", "rent", "900");
    expect(await run("--daemon")).toMatchObject({ code: 1, errors: expect.stringContaining("is in use by") });
    await daemon.end("SIGKILL");
    expect((await run("get", "rent")).errors).toContain("no node is running");

    const next = start("--daemon", ...web);
    await lineOf(next, "lattice: node ");
    expect(await answer("get", "rent")).toBe("900");
    await next.end("SIGINT");
    expect([await next.ended, globSync("*.{sock,lock,held}", { cwd: data })]).toEqual([0, []]);
  });

  it("exports, imports, rebuilds, verifies and deletes a store, with paths of Windows", async () => {
    const { start, home } = newUser();
    writeFileSync(join(home, "photo"), Buffer.alloc(2 << 20, 7));
    const [photo, copy, backup] = ["photo", "copy", "backup.lattice"].map((name) =>
      windowsPath(join(home, name)),
    );
    const scripts = {
      first: [
        "store create team --root",
        `put photo @${photo}`,
        `store export ${backup}`,
        "store rebuild",
        "store verify",
      ],
      second: ["store import *.lattice", "store use team", `get photo --output ${copy}`],
    };
    scripts.first.push("store destroy team --yes", "store delete team --yes --force");
    for (const [data, lines] of Object.entries(scripts)) {
      const script = start("--embedded", "--data", data);
      script.input.end(lines.map((line) => `${line}\r\n`).join(""));
      expect([await script.ended, script.errors]).toEqual([0, expect.not.stringContaining("error")]);
    }
    // Only the account is left.
    expect(readdirSync(join(home, "first/stores"))).toHaveLength(1);
    expect(readFileSync(join(home, "copy")).equals(readFileSync(join(home, "photo")))).toBe(true);
  });

  it("refuses a key that others can read, and names the command that protects it", async () => {
    const { run, data } = newUser();
    expect((await run("--embedded", "node", "status")).code).toBe(0);
    // Wine derives the access list from the mode.
    chmodSync(join(data, "identity.key"), 0o644);
    expect((await run("--embedded", "node", "status")).errors).toMatch(
      /^error: .*identity\.key can be read by others \(open to S-1-1-0\): run icacls ".*" .* \/remove:g \*S-1-1-0\n$/,
    );
  });

  it("runs a member of a cluster, which survives a kill and restores a snapshot", async () => {
    const { start, answer, home } = newUser();
    const client = `127.0.0.1:${await freePort()}`;
    const peer = `127.0.0.1:${await freePort()}`;
    const member = (data: string) => ["--name", "n1", "--data", data, "--initial", `n1=${peer}`];
    const started = async (data: string) => {
      const program = start("cluster", "start", ...member(data), "--client", client, "--peer", peer);
      await lineOf(program, "lattice: member n1 ");
      return program;
    };
    const ask = (...words: string[]) => answer("cluster", ...words, "--endpoints", client);
    const first = await started("n1");
    await ask("put", "color", "red");
    await first.end("SIGKILL");
    const second = await started("n1");
    await ask("snapshot", "save", windowsPath(join(home, "snapshot")));
    await second.end("SIGINT");
    await answer("cluster", "snapshot", "restore", "snapshot", ...member("restored"));
    await started("restored");
    expect(await ask("get", "color")).toBe("red");
  });
});

describe("a program", () => {
  itRunsPrograms(
    { project, command: (...words) => windows.node(...words), place: (cwd) => windows.in(cwd) },
    onLinux,
  );
});

it("the contracts of the system and of storage hold", async () => {
  const suites = globSync(
    [
      "packages/wire/system/test/{contract,sockets}.test.ts",
      "packages/proof/testkit/test/lmdb-storage.ci.test.ts",
      "packages/storage/test/{background-merge,flush,lmdb-loader}{,.ci}.test.ts",
      "packages/consensus/raft-log/test/describe-raft-log.ci.test.ts",
      "packages/kernel/test/repair/{damaged-pages,rebuild}.test.ts",
      "test/platforms/wine/*.suite.ts",
    ],
    { cwd: root },
  );
  const entries = Object.fromEntries(
    suites.map((file) => [file.replace(/^.*\/|\..*/g, "") + ".test", join(root, file)]),
  );
  entries["merge-worker"] = join(root, "packages/storage/src/lmdb/merge-worker.ts");
  await bundle({ name: "suites", entries, outdir: join(project, "suites"), external: ["vitest"] });
  const flags = [
    "--dir=suites",
    "--testTimeout=600000",
    "--hookTimeout=600000",
    "--no-isolate",
    "--experimental.viteModuleRunner=false",
  ];
  const vitest = windows.node(join(project, "node_modules/vitest/vitest.mjs"), "run", ...flags);
  expect(await outputOf(vitest, windows.in(project))).toContain(`Test Files  ${suites.length} passed`);
});

it("the starter is created, builds a site that lists its files for offline use, and runs its keeper", async () => {
  const [create] = await packed(folder, ["create", "app", "react", "screens", "vite"]);
  const app = join(folder, "my-app");
  await outputOf(
    windows.npm("exec", "--yes", `--package=${windowsPath(create!)}`, "--", "create-lattice", "my-app"),
    windows.in(folder),
  );
  adaptLmdb(app);
  await outputOf(windows.npm("run", "build"), windows.in(app));
  const paths = JSON.parse(
    /"paths":(\[.*?\])/.exec(readFileSync(join(app, "dist/service-worker.js"), "utf8"))![1]!,
  );
  expect(paths.filter((path: string) => !existsSync(join(app, "dist", path)))).toEqual([]);
  expect(paths).toContainEqual(expect.stringMatching(/^assets\/.*\.js$/));

  const site = `http://127.0.0.1:${await freePort()}`;
  const dev = new RunningProgram(
    windows.npm("run", "dev", "--", "--host=127.0.0.1", `--port=${new URL(site).port}`),
    windows.in(app),
  );
  // npm's children outlive it, and would keep its output open.
  onTestFinished(() => windows.stop());
  await dev.prints((output) => output.includes(site));
  await until(async () =>
    expect(await (await fetch(`${site}/api/keeper`)).text()).toMatch(/^latticekeeper1/),
  );
  const [key] = globSync("{.*,.*/*}/keeper.key", { cwd: app });
  expect((await fetch(`${site}/${key!}`)).status).toBe(403);
});
