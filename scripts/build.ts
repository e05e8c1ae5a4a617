/** `pnpm build`: builds what changed. Prints nothing unless it fails. */
import { run, type Outcome } from "./run.ts";

/** package.json names no package manager. If turbo looked for one, it would see a single package, whose build is this script. */
export const TURBO_BUILD: readonly string[] = ["turbo", "--skip-infer", "run", "build"];

export async function build(): Promise<Outcome> {
  return await run([...TURBO_BUILD, "--ui=stream", "--output-logs=errors-only", "--log-order=grouped"]);
}

if (import.meta.main) {
  const { ok, output } = await build();
  if (!ok) {
    process.stderr.write(output);
    process.exitCode = 1;
  }
}
