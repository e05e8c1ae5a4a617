/**
 * `pnpm start`: builds if necessary, then starts a node with a prompt. It runs in this process, so it gets
 * the terminal and all signals, and sets the exit code.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "./build.ts";
import { root } from "./run.ts";

const TELL_AFTER_MS = 1500;

const telling = setTimeout(
  () => process.stderr.write("Building what has changed; the first time takes longest…\n"),
  TELL_AFTER_MS,
);
const { ok, output } = await build();
clearTimeout(telling);

if (ok) {
  const program = join(root, "apps/cli/dist/lattice.js");
  process.argv.splice(1, 1, program, "--embedded");
  await import(pathToFileURL(program).href);
} else {
  process.stderr.write(`${output}Lattice could not be built.\n`);
  process.exitCode = 1;
}
