/** Only soak runs this file, because it needs Wine. */
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { version } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { installInto } from "./packed.ts";
import { outputOf } from "./run-to-end.ts";
import { WindowsMachine, windowsPath } from "./wine/windows-machine.ts";

const PROGRAM = join(import.meta.dirname, "wine/pack.program.ts");
const NAMES = ["cli", "kvstore"];

it("Windows packs the same files as Linux", { timeout: 900_000 }, async () => {
  const cwd = temporaryDirectory();
  const windows = new WindowsMachine(cwd);
  await Promise.all([
    windows.install(),
    installInto(join(cwd, "tools"), ["--force", `@esbuild/win32-x64@${version}`]),
  ]);
  onTestFinished(() => windows.stop());
  await windows.start();
  const env = {
    ESBUILD_BINARY_PATH: windowsPath(join(cwd, "tools/node_modules/@esbuild/win32-x64/esbuild.exe")),
  };
  const onWindows = join(cwd, "on windows");
  const onLinux = join(cwd, "on linux");
  await outputOf(windows.node(PROGRAM, windowsPath(onWindows), ...NAMES), windows.in(cwd, env));
  await outputOf([process.execPath, PROGRAM, onLinux, ...NAMES], { cwd });
  const tarballs = readdirSync(onLinux);
  expect(tarballs).toHaveLength(NAMES.length);
  // The tarballs themselves differ, because Windows has no modes.
  for (const tarball of tarballs) {
    const folders = [onWindows, onLinux].map((each) => join(each, `of-${tarball}`));
    for (const folder of folders) {
      mkdirSync(folder);
      await outputOf(["tar", "-xzf", `../${tarball}`], { cwd: folder });
    }
    expect(await outputOf(["diff", "-rq", ...folders], { cwd })).toBe("");
  }
});
