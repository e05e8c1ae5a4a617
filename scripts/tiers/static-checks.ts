/** The checks that run no test, and the build that tests need. They change no file under version control. */
import { existsSync, globSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REFERENCE_FILES } from "../reference/files.ts";
import { root, run, type Outcome } from "../run.ts";
import { PACKAGE_PARENTS } from "../workspace.ts";
import type { Stage } from "./run-steps.ts";

/** `lint` and `build` read the files that `types` leaves behind. */
export const STATIC_CHECKS: readonly Stage[] = [
  [
    { name: "types", run: () => run(["tsc", "-b", "tsconfig.json"]) },
    { name: "format", run: () => run(["oxfmt", "--check", "."]) },
    { name: "plain English", run: () => run(["node", "scripts/plain-english.ts"]) },
    { name: "layers", run: () => run(["node", "scripts/layers.ts"]) },
    { name: "generated code", run: verifyGenerated },
  ],
  [
    { name: "lint", run: () => run(["oxlint", "--type-aware", "--deny-warnings"]) },
    { name: "unused code", run: () => run(["knip", "--no-progress"]) },
    { name: "build", run: buildBundles },
  ],
];

/** Builds the packages that need more than the compiler, which has run already. */
function buildBundles(): Promise<Outcome> {
  const filters = globSync(join(root, PACKAGE_PARENTS, "*/package.json"))
    .map((file) => JSON.parse(readFileSync(file, "utf8")) as { name: string; scripts?: { build?: string } })
    .filter(({ scripts }) => scripts?.build !== undefined && scripts.build !== "tsc -b")
    .map(({ name }) => `--filter=${name}`);
  return run(["pnpm", ...filters, "run", "build"]);
}

/** Checks that each committed generated file matches the generator's output. */
async function verifyGenerated(): Promise<Outcome> {
  using fresh = mkdtempDisposableSync(join(tmpdir(), "lattice-generated-"));
  const outcome = await run(["node", "scripts/generate.ts", "--into", fresh.path]);
  if (!outcome.ok) return outcome;
  const pattern = `${PACKAGE_PARENTS}/*/src/gen/**/*.ts`;
  const files = new Set([
    ...globSync(pattern, { cwd: root }),
    ...globSync(pattern, { cwd: fresh.path }),
    ...Object.values(REFERENCE_FILES),
  ]);
  const stale = [...files]
    .filter((file) => readIfAny(join(root, file)) !== readIfAny(join(fresh.path, file)))
    .sort();
  const lines = stale.map((file) => `${file}: not what \`pnpm generate\` gives\n`);
  return { ok: stale.length === 0, output: lines.join("") };
}

function readIfAny(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}
