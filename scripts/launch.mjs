// `node scripts/launch.mjs SCRIPT …` runs a script of this checkout, even in a fresh clone. pnpm first installs what is
// missing, which on Linux includes Node 24. Plain JavaScript, for every version of Node.
import { spawn, spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { constants } from "node:os";
import { delimiter, dirname } from "node:path";
import { fetchPnpm } from "./fetch-pnpm.mjs";

// `npm install` leaves this file, and removes packages of pnpm, which would not notice that.
const modules = new URL("../node_modules/", import.meta.url);
if (existsSync(new URL(".package-lock.json", modules))) rmSync(modules, { recursive: true });

if (!existsSync(new URL(".modules.yaml", modules))) console.error("Installing the dependencies…");
const pnpm = await fetchPnpm();
// Turbo and our scripts look for it there.
process.env.PATH = `${dirname(pnpm)}${delimiter}${process.env.PATH}`;

// `pnpm exec` would install too, but would go on after a failure.
const { status, error, stdout, stderr } = spawnSync(pnpm, ["install"], { encoding: "utf8" });
if (status !== 0) {
  console.error(
    `${error?.message ?? stdout + stderr}\nerror: cannot install the dependencies: fix the cause above, and try again`,
  );
  process.exit(1);
}

const node = ["node", "--import", new URL("need-node.mjs", import.meta.url).href];
const child = spawn(pnpm, ["exec", ...node, ...process.argv.slice(2)], { stdio: "inherit" });
// The terminal sends Ctrl-C to the script too, which decides whether to end.
process.on("SIGINT", () => {});
process.on("SIGTERM", () => child.kill());
child.on("exit", (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
