/** `pnpm build`: builds what changed. Prints nothing unless it fails. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { root, run, type Outcome } from "./run.ts";

/** package.json names no package manager. If turbo looked for one, it would see a single package, whose build is this script. */
export const TURBO_BUILD: readonly string[] = ["turbo", "--skip-infer", "run", "build"];

export async function build(): Promise<Outcome> {
  return await run([...TURBO_BUILD, "--ui=stream", "--output-logs=errors-only", "--log-order=grouped"]);
}

/** For what is published. Turbo restores a cached build over the files of another one, which would be included too. */
export async function buildAfresh(): Promise<void> {
  for (const app of ["cli", "web"]) rmSync(join(root, "apps", app, "dist"), { recursive: true, force: true });
  const { ok, output } = await build();
  if (ok) return;
  process.stderr.write(output);
  process.exit(1);
}

if (import.meta.main) {
  const { ok, output } = await build();
  if (!ok) {
    process.stderr.write(output);
    process.exitCode = 1;
  }
}
