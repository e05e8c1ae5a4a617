/**
 * `pnpm package`: builds the npm packages in `dist/`: the command (`cli`), the starter (`create`) and the libraries.
 *
 *     pnpm package [NAME …]         packs all packages, or some
 *     pnpm package --try [JOB …]    packs what the jobs need, installs it into empty folders, and uses it. Default: starter
 *
 * The job `starter` also type-checks the examples of the docs: see package/examples/contexts.md.
 */
import { parseArgs } from "node:util";
import { buildAfresh } from "./build.ts";
import { packAll, PACKAGES } from "./package/packages.ts";

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { try: { type: "boolean" } },
  });
  if (values.try) await tryJobs(positionals.length === 0 ? ["starter"] : positionals);
  else {
    assertKnown("package", positionals, PACKAGES);
    await buildAfresh();
    await packAll(positionals.length === 0 ? PACKAGES : positionals);
  }
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 1;
}

async function tryJobs(names: readonly string[]): Promise<void> {
  if (process.platform === "win32") throw new Error("--try needs a POSIX shell: use WSL, Linux or macOS");
  // The trials read the docs, which packing must not depend on.
  const { JOBS } = await import("./package/trials/trials.ts");
  const { tryPackages } = await import("./package/trials/try-packages.ts");
  assertKnown("job", names, Object.keys(JOBS));
  const trials = Object.entries(JOBS).flatMap(([name, some]) => (names.includes(name) ? some : []));
  const needed = trials.flatMap(({ packages }) => packages);
  if (needed.length > 0) await buildAfresh();
  if (!(await tryPackages(trials, await packAll(needed)))) process.exitCode = 1;
}

function assertKnown(kind: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`there is no ${kind} ${unknown}; available: ${known.join(", ")}`);
}
